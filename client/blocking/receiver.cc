#include "client/blocking/receiver.h"

#include <algorithm>

#include "client/blocking/statuses.h"

namespace fencepost::client {

namespace {

using Change = Subscription::Change;

Failure check_partitions(const std::vector<TopicPartition>& partitions) {
  for (const TopicPartition& it : partitions)
    if (check_topic_name(it.topic) || it.partition < 0)
      return wrong_call("'" + to_string(it) + "' cannot be a partition");
  return {};
}

Problem end_of(const Subscription& it) {
  return {Scope::client, Cause::closed,
          it.end->ok() ? "the consumer has left its group" : it.end->error().text, nullptr,
          it.membership.refusal()};
}

}  // namespace

Receiver::Receiver(Runtime& runtime)
    : runtime_(runtime),
      settings_(runtime.settings().receiver),
      assignment_(runtime),
      committer_(runtime, [this] { return assignment_.partitions(); }) {
  runtime.host().note_receiver(*this, runtime.settings());
  if (settings_.auto_commit_interval)
    auto_commit_at_ = runtime.now() + *settings_.auto_commit_interval;
}

Failure Receiver::may_rebalance() const {
  if (!is_in_callback() && !commits_.is_in_callback()) return runtime_.failure();
  return wrong_call(
      "a rebalance or commit callback has called poll(), subscribe(), assign() or close()");
}

Failure Receiver::needs_group(const char* call) const {
  if (runtime_.failure() || !settings_.membership.member.group_id.empty())
    return runtime_.failure();
  return wrong_call(std::string(call) + " needs the setting group.id");
}

Failure Receiver::subscribe(Lock& lock, const std::vector<std::string>& topics,
                            RebalanceListener listener) {
  if (Failure failure = needs_group("subscribe()")) return failure;
  for (const std::string& topic : topics)
    if (Failure failure = check_subscribed(topic)) return failure;
  if (Failure failure = assign(lock, {}); failure || topics.empty()) return failure;
  subscription_ = Subscription::start(runtime_, topics, std::move(listener));
  return {};
}

Failure Receiver::assign(Lock& lock, const std::vector<TopicPartition>& partitions) {
  if (Failure failure = may_rebalance()) return failure;
  if (Failure failure = check_partitions(partitions)) return failure;
  if (const Failure failure = leave(lock, settings_.api_timeout))
    runtime_.cluster().warn("leaving", failure->detail, WarningCause::closing);
  assignment_.add(partitions, false);
  return {};
}

Failure Receiver::change_assignment(Lock& lock, const std::vector<TopicPartition>& partitions,
                                    bool adds) {
  if (Failure failure = may_rebalance()) return failure;
  if (subscription_ != nullptr)
    return wrong_call("the group assigns the partitions of a consumer that has subscribed");
  if (Failure failure = check_partitions(partitions)) return failure;
  for (const TopicPartition& it : partitions)
    if ((assignment_.find(it) != nullptr) == adds)
      return wrong_call(to_string(it) + (adds ? " is assigned already" : " is not assigned"));
  if (adds) {
    assignment_.add(partitions, false);
    return {};
  }
  commit_before_unassign(lock, {partitions.begin(), partitions.end()});
  assignment_.remove(partitions);
  return {};
}

Failure Receiver::leave(Lock& lock, Duration timeout) {
  const Instant deadline = runtime_.now() + timeout;
  Failure failure;
  if (subscription_ != nullptr) {
    Subscription& it = *subscription_;
    stop_membership(lock, deadline);
    while (runtime_.wait(lock, deadline, [&it] { return it.has_news(); }) && !it.end)
      serve_rebalance(lock, deadline);
    if (!it.end) {
      it.is_abandoned = true;
      it.served.set();
      runtime_.group_cluster().interrupt();
      it.pending = Subscription::Rebalance{Change::lost, assignment_.partitions()};
      serve_rebalance(lock, deadline);
      failure = Problem{.detail = "the consumer could not leave its group in time",
                        .remedy = "the group will remove it when its session expires",
                        .may_have_happened = true};
      if (commits_.has_offsets()) {
        failure->detail = "the consumer could not commit its offsets and leave its group in time";
        failure->remedy = "the records since the last commit may be delivered again";
      }
    }
    if (it.commit_failure) failure = it.commit_failure;
    assignment_.warn_of_stranded();
  } else if (auto_commit_at_.has_value()) {
    failure = commit_positions(lock, deadline, true);
  }
  subscription_ = nullptr;
  assignment_.remove(assignment_.partitions());
  commits_.finish_async(lock, deadline);
  return failure;
}

// The last commits of a member that is rejoining may need the generation of that round. So it gives
// up its partitions first, and the round goes on for up to half of the time.
void Receiver::stop_membership(Lock& lock, Instant deadline) {
  subscription_->membership.poll();
  if (subscription_->membership.is_rejoining()) {
    apply(lock, {Change::revoked, assignment_.partitions()}, deadline,
          [](Subscription& it) { it.stop(); });
    runtime_.wait(lock, deadline - (deadline - runtime_.now()) / 2,
                  [this] { return !commits_.has_offsets(); });
  }
  subscription_->stop();
}

void Receiver::serve_rebalance(Lock& lock, Instant deadline) {
  CHECK(subscription_->pending.has_value());
  apply(lock, *std::exchange(subscription_->pending, std::nullopt), deadline,
        [](Subscription& it) { it.served.set(); });
}

void Receiver::apply(Lock& lock, Subscription::Rebalance rebalance, Instant deadline,
                     void (*then)(Subscription&)) {
  Subscription& it = *subscription_;
  auto& [change, partitions] = rebalance;
  if (change != Change::assigned)
    std::erase_if(partitions, [this](const TopicPartition& id) { return !assignment_.find(id); });
  // The session may have ended while the revocation waited for the application.
  if (change == Change::revoked && it.membership.newest_metadata().generation == unknown_generation)
    change = Change::lost;
  const RebalanceListener::Callback& callback = change == Change::assigned ? it.listener.on_assigned
                                                : change == Change::revoked ? it.listener.on_revoked
                                                                            : it.listener.on_lost;
  for (const TopicPartition& id : partitions)
    runtime_.logger().debug("cgrp", to_string(id) + (change == Change::assigned  ? " is assigned"
                                                     : change == Change::revoked ? " is revoked"
                                                                                 : " is lost"));
  if (change == Change::assigned) {
    // The broker that has assigned the partitions has their offsets. A separate lookup could find a
    // deposed coordinator, whose offsets are outdated.
    runtime_.cluster().adopt_coordinators_of(runtime_.group_cluster());
    assignment_.add(partitions, true);
  }
  if (change == Change::lost) {
    if (auto_commit_at_ && !assignment_.positions(true).empty())
      it.commit_failure = lost_before_commit();
    assignment_.remove(partitions);
    if (!partitions.empty()) assignment_.note_loss();
    ++it.losses;
    commits_.seal();
  }
  std::exception_ptr thrown;
  if (callback && !partitions.empty()) {
    it.in_callback = change;
    bool& is_unfinished = runtime_.monitor()->current_thread()->has_unfinished_batch;
    // After an exception, the batch may be that of another consumer.
    const bool outer =
        std::exchange(is_unfinished, has_thrown_ || (!auto_commit_at_ && is_amid_batch()));
    thrown = run_unlocked(lock, [&callback, &given = partitions] { callback(given); });
    is_unfinished = outer;
    it.in_callback.reset();
  }
  if (change == Change::revoked) {
    const bool commits = auto_commit_at_.has_value() && !thrown;
    if (const Failure failure = commits ? await_seeks(lock, deadline) : Failure())
      it.commit_failure = failure;
    std::vector<CommittedOffset> offsets;
    if (commits) offsets = assignment_.automatic_offsets();
    assignment_.remove(partitions);
    if (!settings_.auto_commit_interval) offsets = assignment_.handover_offsets(partitions);
    const auto commit = commits_.add(offsets, member(), runtime_.now() + settings_.api_timeout);
    commit->on_result = [waiting = subscription_, then](const Failure& failure) {
      if (failure) waiting->commit_failure = failure;
      then(*waiting);
    };
  } else {
    then(it);
  }
  if (thrown) std::rethrow_exception(thrown);
}

bool Receiver::may_deliver() const {
  return assignment_.has_news() &&
         (subscription_ == nullptr || subscription_->membership.is_confirmed());
}

bool Receiver::has_news() const {
  return is_woken_ || commits_.has_due_callback() || may_deliver() ||
         (subscription_ != nullptr && (subscription_->has_news() || subscription_->denial));
}

// A long wait is progress too, and must not hold up an automatic commit.
Instant Receiver::next_poll() const {
  const Instant time = polled_at_ + settings_.membership.member.rebalance_timeout / 3;
  return auto_commit_at_
             ? std::min(time, std::max(*auto_commit_at_, polled_at_ + milliseconds(250)))
             : time;
}

bool Receiver::needs_poll() const {
  return (subscription_ != nullptr || !assignment_.is_empty()) &&
         (has_news() || runtime_.now() >= next_poll());
}

asio::awaitable<void> Receiver::watch_poll_time() {
  while (true)
    co_await runtime_.clock().sleep_until(
        std::max(next_poll(), runtime_.now() + milliseconds(100)));
}

// Before Kafka 4.0, a coordinator that refuses a late TxnOffsetCommit for its producer epoch also
// forgets the pending offsets of that producer's current transaction. It checks the member first,
// so a new member id makes the late request harmless.
Failure Receiver::fence_late_offsets(Lock& lock) {
  if (!must_rejoin_->exchange(false) || subscription_ == nullptr ||
      settings_.membership.protocol == GroupProtocol::consumer)
    return {};
  runtime_.cluster().warn(
      "late offsets",
      "joining the group again, because a TxnOffsetCommit without a response may still arrive",
      WarningCause::transaction);
  const std::shared_ptr<Subscription> old = subscription_;
  return subscribe(lock, old->topics, old->listener);
}

Failure Receiver::poll(Lock& lock, BatchWriter& writer, Duration timeout) {
  if (Failure failure = may_rebalance()) return failure;
  assignment_.return_to_unfinished();
  if (Failure failure = fence_late_offsets(lock)) return failure;
  Subscription* const it = subscription_.get();
  if (it == nullptr && assignment_.is_empty())
    return wrong_call("poll() has no subscription and no assignment to read",
                      "call subscribe() or assign() first");
  const Instant deadline = runtime_.now() + timeout;
  while (!runtime_.monitor()->is_closed()) {
    polled_at_ = runtime_.now();
    commits_.serve(lock);
    assignment_.note_poll();
    if (it != nullptr) {
      it->membership.poll();
      if (const Failure failure = std::exchange(it->commit_failure, std::nullopt))
        warn_of_auto_commit(*failure);
      if (it->pending.has_value()) {
        serve_rebalance(lock, std::min(deadline, runtime_.now() + milliseconds(100)));
        continue;
      }
      if (!commits_.has_offsets()) assignment_.warn_of_stranded();
      if (it->end) return end_of(*it);
      if (it->denial) return std::exchange(it->denial, std::nullopt);
    }
    if (std::exchange(is_woken_, false)) return {};
    commit_if_due();
    if (Failure failure = may_deliver() ? assignment_.drain(writer) : Failure();
        failure || !writer.is_empty()) {
      runtime_.host().note_batch(settings_.membership.member.group_id, writer.batch());
      return failure;
    }
    if (runtime_.now() >= deadline) return {};
    runtime_.wait(lock, std::min(deadline, next_poll()), [this] { return has_news(); });
  }
  return runtime_.failure();
}

Failure Receiver::read_ahead(Lock& lock, BatchWriter& writer,
                             const std::function<bool()>& is_over) {
  const Instant deadline = runtime_.now() + std::chrono::seconds(1);
  while (runtime_.wait(lock, deadline, [&] { return is_over() || has_news(); })) {
    if (is_over() || !may_deliver() || subscription_->has_news()) break;
    // What is still ready does not fit into this batch.
    if (Failure failure = assignment_.drain(writer); failure || assignment_.has_news())
      return failure;
  }
  return {};
}

void Receiver::wake() {
  is_woken_ = true;
  runtime_.monitor()->notify();
}

void Receiver::add_to(Health& health) {
  assignment_.add_to(health);
  if (health.status) health.status = status_of(assignment_.lasting_obstacle());
  if (subscription_ == nullptr) return;
  if (subscription_->pending) health.has_backlog = true;
  const GroupMetadata member = subscription_->membership.newest_metadata();
  health.generation = member.generation;
  if (subscription_->end) {
    health.membership = Membership::ended;
    health.status = status_of(end_of(*subscription_));
  } else if (subscription_->membership.is_confirmed()) {
    health.membership = Membership::member;
    if (health.status && assignment_.is_empty())
      health.status = status_of(subscription_->check_topics(runtime_.cluster().metadata()));
  } else {
    health.membership =
        member.generation == unknown_generation ? Membership::joining : Membership::unconfirmed;
    if (health.status)
      health.status = status_of(Problem{
          .detail =
              "the coordinator of group " + member.group_id + " has not confirmed this member" +
              runtime_.group_cluster().last_failure(runtime_.now() - WarningLimiter::interval)});
  }
}

}  // namespace fencepost::client
