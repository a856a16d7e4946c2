#include "client/blocking/receiver.h"

#include <algorithm>

namespace fencepost::client {

namespace {

using Change = Subscription::Change;

Problem lost_before_commit() {
  return {Scope::call, Cause::rebalanced,
          "the member lost its partitions before their positions were committed"};
}

}  // namespace

Receiver::Receiver(Runtime& runtime)
    : runtime_(runtime),
      settings_(runtime.settings().receiver),
      assignment_(runtime),
      committer_(runtime) {
  if (settings_.auto_commit_interval)
    auto_commit_at_ = runtime.now() + *settings_.auto_commit_interval;
}

Failure Receiver::may_rebalance() const {
  if (subscription_ == nullptr || !subscription_->in_callback.has_value())
    return runtime_.failure();
  return wrong_call("a rebalance callback has called poll(), subscribe(), assign() or close()");
}

Failure Receiver::needs_group(const char* call) const {
  if (runtime_.failure() || !settings_.membership.member.group_id.empty())
    return runtime_.failure();
  return wrong_call(std::string(call) + " needs the setting group.id");
}

Failure Receiver::subscribe(Lock& lock, const std::vector<std::string>& topics,
                            RebalanceListener listener) {
  if (Failure failure = needs_group("subscribe()")) return failure;
  for (const std::string& topic : topics) {
    if (Failure failure = check_topic_name(topic)) return failure;
    if (topic.starts_with('^'))
      return wrong_call("subscribe() takes topic names, not '" + topic + "'");
  }
  if (Failure failure = assign(lock, {}); failure || topics.empty()) return failure;
  subscription_ = Subscription::start(runtime_, topics, std::move(listener));
  return {};
}

Failure Receiver::assign(Lock& lock, const std::vector<TopicPartition>& partitions) {
  if (Failure failure = may_rebalance()) return failure;
  for (const TopicPartition& it : partitions)
    if (check_topic_name(it.topic) || it.partition < 0)
      return wrong_call("'" + to_string(it) + "' cannot be a partition");
  if (const Failure failure = leave(lock, settings_.api_timeout))
    runtime_.cluster().warn("leaving", failure->detail);
  assignment_.add(partitions, false);
  return {};
}

Failure Receiver::leave(Lock& lock, Duration timeout) {
  const Instant deadline = runtime_.now() + timeout;
  Failure failure;
  if (subscription_ != nullptr) {
    Subscription& it = *subscription_;
    it.membership.poll();
    it.membership.stop();
    while (runtime_.wait(lock, deadline, [&it] { return it.has_news(); }) && !it.end)
      serve_rebalance(lock, deadline);
    if (!it.end) {
      it.is_abandoned = true;
      it.served.set();
      runtime_.group_cluster().interrupt();
      it.pending = Subscription::Rebalance{Change::lost, assignment_.partitions()};
      if (!assignment_.is_empty()) serve_rebalance(lock, deadline);
      failure = Problem{.detail = "the consumer could not leave its group in time",
                        .remedy = "the group will remove it when its session expires",
                        .may_have_happened = true};
    }
    if (it.commit_failure) failure = it.commit_failure;
  } else if (auto_commit_at_.has_value()) {
    failure = commit_positions(lock, deadline);
  }
  subscription_ = nullptr;
  assignment_.remove(assignment_.partitions());
  return failure;
}

void Receiver::serve_rebalance(Lock& lock, Instant deadline) {
  Subscription& it = *subscription_;
  auto [change, partitions] = *std::exchange(it.pending, std::nullopt);
  // The session may have ended while the revocation waited for the application.
  if (change == Change::revoked && it.membership.newest_metadata().generation == unknown_generation)
    change = Change::lost;
  const RebalanceListener::Callback& callback = change == Change::assigned ? it.listener.on_assigned
                                                : change == Change::revoked ? it.listener.on_revoked
                                                                            : it.listener.on_lost;
  if (change == Change::assigned) assignment_.add(partitions, true);
  if (change == Change::lost) {
    if (auto_commit_at_ && !assignment_.positions(true).empty())
      it.commit_failure = lost_before_commit();
    assignment_.remove(partitions);
    ++it.losses;
  }
  std::exception_ptr thrown;
  if (callback) {
    it.in_callback = change;
    lock.unlock();
    try {
      callback(partitions);
    } catch (...) {
      thrown = std::current_exception();
    }
    lock.lock();
    it.in_callback.reset();
  }
  if (change == Change::revoked && auto_commit_at_.has_value() && !thrown) {
    it.commit_failure = await_seeks(lock, deadline);
    runtime_.spawn(
        finish_revocation(subscription_, send_commit(assignment_.positions(false), member(),
                                                     runtime_.now() + settings_.api_timeout)));
  } else {
    it.served.set();
  }
  if (change == Change::revoked) assignment_.remove(partitions);
  if (thrown) std::rethrow_exception(thrown);
}

asio::awaitable<void> Receiver::finish_revocation(std::shared_ptr<Subscription> subscription,
                                                  asio::awaitable<Failure> commit) {
  Failure failure = co_await std::move(commit);
  if (failure) subscription->commit_failure = std::move(failure);
  subscription->served.set();
}

bool Receiver::may_deliver() const {
  return assignment_.has_news() &&
         (subscription_ == nullptr || subscription_->membership.is_confirmed());
}

Failure Receiver::poll(Lock& lock, Batch& batch, Duration timeout, std::size_t records_max) {
  BatchWriter writer(batch, records_max);
  if (Failure failure = may_rebalance()) return failure;
  Subscription* const it = subscription_.get();
  if (it == nullptr && assignment_.is_empty())
    return wrong_call("poll() has no subscription and no assignment to read",
                      "call subscribe() or assign() first");
  const Instant deadline = runtime_.now() + timeout;
  const auto has_news = [this, it] {
    return is_woken_ || may_deliver() || (it && (it->has_news() || it->denial));
  };
  while (!runtime_.monitor()->is_closed()) {
    if (it != nullptr) {
      it->membership.poll();
      if (const Failure failure = std::exchange(it->commit_failure, std::nullopt))
        runtime_.cluster().warn("auto commit", "the automatic commit failed: " + failure->detail);
      if (it->pending.has_value()) {
        serve_rebalance(lock, std::min(deadline, runtime_.now() + milliseconds(100)));
        continue;
      }
      if (it->end)
        return Problem{Scope::client, Cause::closed,
                       it->end->ok() ? "the consumer has left its group" : it->end->error().text,
                       nullptr, it->membership.refusal()};
      if (it->denial) return std::exchange(it->denial, std::nullopt);
    }
    if (std::exchange(is_woken_, false)) return {};
    commit_if_due();
    if (may_deliver())
      if (Failure failure = assignment_.drain(writer); failure || !writer.is_empty())
        return failure;
    const Instant now = runtime_.now();
    if (now >= deadline) return {};
    // A long wait is progress too, and must not hold up an automatic commit.
    Instant until = now + settings_.membership.member.rebalance_timeout / 3;
    if (auto_commit_at_)
      until = std::min(until, std::max(*auto_commit_at_, now + milliseconds(250)));
    runtime_.wait(lock, std::min(deadline, until), has_news);
  }
  return runtime_.failure();
}

void Receiver::wake() {
  is_woken_ = true;
  runtime_.monitor()->notify();
}

GroupMetadata Receiver::metadata_for(const std::vector<CommittedOffset>& offsets) const {
  const GroupMembership& membership = subscription_->membership;
  GroupMetadata metadata = membership.newest_metadata();
  for (const CommittedOffset& it : offsets)
    metadata.generation =
        std::min(metadata.generation, membership.metadata_for(it.partition).generation);
  return metadata;
}

// A commit that began before a loss must not go on in a later generation.
Committer::Member Receiver::member() const {
  if (subscription_ == nullptr) return {};
  return [it = subscription_, losses = subscription_->losses] {
    return it->losses == losses ? it->membership.newest_metadata() : GroupMetadata();
  };
}

asio::awaitable<Failure> Receiver::send_commit(std::vector<CommittedOffset> offsets,
                                               Committer::Member as, Instant deadline) {
  if (offsets.empty()) co_return Failure();
  Failure failure = co_await committer_.commit(offsets, std::move(as), deadline);
  if (!failure) assignment_.note_committed(offsets);
  co_return failure;
}

// The application is back in poll(), so it has finished with all records before the positions.
void Receiver::commit_if_due() {
  if (!auto_commit_at_.has_value() || is_auto_committing_) return;
  const Instant now = runtime_.now();
  if (now < *auto_commit_at_) return;
  auto_commit_at_ = now + *settings_.auto_commit_interval;
  is_auto_committing_ = true;
  runtime_.spawn(warn_unless_committed(
      send_commit(assignment_.positions(false), member(), now + warning_grace)));
}

asio::awaitable<void> Receiver::warn_unless_committed(asio::awaitable<Failure> commit) {
  const Failure failure = co_await std::move(commit);
  is_auto_committing_ = false;
  if (failure && failure->cause != Cause::rebalanced)
    runtime_.cluster().warn("auto commit", "the automatic commit failed: " + failure->detail);
}

Failure Receiver::await_commit(Lock& lock, std::vector<CommittedOffset> offsets, Instant deadline) {
  if (offsets.empty()) return {};
  const Instant begin = runtime_.now();
  const auto result =
      runtime_.await(lock, send_commit(std::move(offsets), member(), deadline), deadline);
  return result ? *result : runtime_.timed_out("OffsetCommit got no response in time", begin);
}

Failure Receiver::commit(Lock& lock, std::vector<CommittedOffset> offsets) {
  if (Failure failure = needs_group("commit()")) return failure;
  for (CommittedOffset& it : offsets) {
    if (it.offset < 0)
      return wrong_call("the offset for " + to_string(it.partition) + " is negative");
    const Assignment::Partition* assigned = assignment_.find(it.partition);
    if (it.topic_id.is_zero() && assigned != nullptr) it.topic_id = assigned->delivered_topic_id;
  }
  return await_commit(lock, std::move(offsets), runtime_.now() + settings_.api_timeout);
}

// A seek gets half of the time, so that one partition cannot prevent the commit of the others.
Failure Receiver::await_seeks(Lock& lock, Instant deadline) {
  runtime_.wait(lock, deadline - (deadline - runtime_.now()) / 2, [this] {
    return std::ranges::all_of(assignment_.unfinished_seeks(), &Assignment::Partition::is_ready);
  });
  const auto unfinished = assignment_.unfinished_seeks();
  if (unfinished.empty()) return {};
  return unfinished.front()->problem.value_or(
      Problem{Scope::partition, Cause::passing,
              "the seek in " + to_string(unfinished.front()->stream.partition()) +
                  " has not found its offset yet, so that is not committed"});
}

Failure Receiver::commit_positions(Lock& lock, Instant deadline) {
  if (Failure failure = needs_group("commit()")) return failure;
  if (subscription_ != nullptr && subscription_->in_callback == Change::lost)
    return lost_before_commit();
  if (!are_positions_trusted_)
    return wrong_call("nothing was committed: an exception may have interrupted the last batch");
  const Failure sought = await_seeks(lock, deadline);
  const Failure failure = await_commit(lock, assignment_.positions(false), deadline);
  return failure ? failure : sought;
}

Failure Receiver::committed(Lock& lock, const TopicPartition& partition, std::int64_t& offset) {
  if (Failure failure = needs_group("committed()")) return failure;
  if (Failure failure = check_topic_name(partition.topic)) return failure;
  const Instant begin = runtime_.now();
  const Instant deadline = begin + settings_.api_timeout;
  const auto found = std::make_shared<std::int64_t>(offset);
  const auto result = runtime_.await(lock, committer_.read(partition, found, deadline), deadline);
  offset = *found;
  return result ? *result : runtime_.timed_out("OffsetFetch got no response in time", begin);
}

}  // namespace fencepost::client
