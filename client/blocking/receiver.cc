#include "client/blocking/receiver.h"

#include <algorithm>
#include <exception>
#include <utility>

#include "client/blocking/statuses.h"
#include "client/routing/explained.h"

namespace fencepost::client {

using protocol::ErrorCode;

namespace {

constexpr Duration missing_topic_interval = std::chrono::seconds(30);
// A coordinator has heard of a new topic or partition by then.
constexpr Duration new_partition_delay_max = std::chrono::seconds(2);

std::string topic_problems_of(const protocol::MetadataResponse& metadata) {
  std::string problems;
  for (const auto& topic : metadata.topics) {
    if (topic.error_code == ErrorCode::none) continue;
    if (!problems.empty()) problems += ", ";
    problems += "'" + topic.name.value_or("") + "' has " + explained(topic.error_code);
  }
  return problems;
}

}  // namespace

struct Receiver::Subscription {
  enum class Change { assigned, revoked, lost };
  struct Rebalance {
    Change change;
    std::vector<TopicPartition> partitions;
  };

  Subscription(Runtime& runtime, const GroupMembershipOptions& options, RebalanceListener given)
      : listener(std::move(given)),
        served(runtime.executor()),
        membership(
            runtime.group_cluster(), options,
            {callback(Change::assigned), callback(Change::revoked), callback(Change::lost)}) {}

  PartitionsCallback callback(Change change) {
    return [this, change](std::vector<TopicPartition> partitions) {
      pending = Rebalance{change, std::move(partitions)};
      if (!is_abandoned) served.reset();
      return served.wait();
    };
  }
  static asio::awaitable<void> run(std::shared_ptr<Subscription> self) {
    Result<void> result = co_await self->membership.run();
    self->end = std::move(result);
  }
  // The coordinator accepts any name, and just assigns nothing for one that it cannot find.
  static asio::awaitable<void> warn_of_missing(std::weak_ptr<Subscription> self,
                                               ClusterClient* cluster,
                                               std::vector<std::string> topics) {
    for (Duration delay = warning_grace;; delay = missing_topic_interval) {
      const Instant next = cluster->clock().now() + delay;
      co_await cluster->clock().sleep_until(next);
      if (self.expired()) co_return;
      const Result<protocol::MetadataResponse> metadata =
          co_await cluster->refresh_metadata(topics);
      if (!metadata || self.expired()) continue;
      const std::string problems = topic_problems_of(*metadata);
      if (problems.empty()) co_return;
      cluster->warn("subscription", "waiting for subscribed topics: " + problems);
    }
  }
  [[nodiscard]] bool has_news() const { return pending.has_value() || end.has_value(); }

  RebalanceListener listener;
  Event served;
  GroupMembership membership;
  std::optional<Rebalance> pending;
  std::optional<Change> in_callback;
  std::optional<Result<void>> end;
  bool is_abandoned = false;  // nobody serves its callbacks any more
};

namespace {

// A new member epoch is on its way in a heartbeat's response (KIP-848), so that commit is repeated.
ErrorCode commit_error_of(const protocol::OffsetCommitResponse& response) {
  const ErrorCode code = first_error(response);
  return code == ErrorCode::stale_member_epoch ? ErrorCode::coordinator_load_in_progress : code;
}

// " for in-0": the first partition that does not exist, if that is the error.
std::string missing_part_of(const protocol::OffsetCommitResponse& response) {
  for (const auto& topic : response.topics)
    for (const auto& it : topic.partitions)
      if (is_missing(it.error_code) && !topic.name.empty())
        return " for " + to_string(TopicPartition{topic.name, it.partition_index});
  return {};
}

ErrorCode only_error_of(const std::vector<FetchedOffset>& offsets) {
  return offsets.front().error_code;
}

Status lost_before_commit() {
  return failed(NextStep::poll,
                "the member lost its partitions before their positions were committed");
}

bool tells_of_rebalance(ErrorCode code) {
  return code == ErrorCode::rebalance_in_progress || code == ErrorCode::illegal_generation ||
         code == ErrorCode::unknown_member_id || code == ErrorCode::stale_member_epoch ||
         code == ErrorCode::fenced_member_epoch;
}

}  // namespace

Receiver::Receiver(Runtime& runtime)
    : runtime_(runtime),
      settings_(runtime.settings().receiver),
      assignment_(runtime),
      group_(runtime.cluster(), settings_.membership.member) {
  if (settings_.auto_commit_interval)
    auto_commit_at_ = runtime.clock().now() + *settings_.auto_commit_interval;
}

Status Receiver::may_rebalance() const {
  if (subscription_ == nullptr || !subscription_->in_callback.has_value()) return runtime_.status();
  return failed(NextStep::fix,
                "a rebalance callback has called poll(), subscribe(), assign() or close()");
}

Status Receiver::needs_group(const char* call) const {
  if (!runtime_.status() || !settings_.membership.member.group_id.empty()) return runtime_.status();
  return failed(NextStep::fix, std::string(call) + " needs the setting group.id");
}

Status Receiver::subscribe(Lock& lock, const std::vector<std::string>& topics,
                           RebalanceListener listener) {
  if (Status status = needs_group("subscribe()"); !status) return status;
  for (const std::string& topic : topics)
    if (topic.empty() || topic.starts_with('^'))
      return failed(NextStep::fix, "subscribe() takes topic names, not '" + topic + "'");
  if (Status left = assign(lock, {}); !left || topics.empty()) return left;
  GroupMembershipOptions options = settings_.membership;
  options.member.topics = topics;
  options.seed = runtime_.host().transport().entropy();
  subscription_ = std::make_shared<Subscription>(runtime_, options, std::move(listener));
  runtime_.spawn(Subscription::run(subscription_));
  runtime_.spawn(Subscription::warn_of_missing(subscription_, &runtime_.cluster(), topics));
  return {};
}

Status Receiver::assign(Lock& lock, const std::vector<TopicPartition>& partitions) {
  if (Status status = may_rebalance(); !status) return status;
  for (const TopicPartition& it : partitions)
    if (it.topic.empty() || it.partition < 0)
      return failed(NextStep::fix, "'" + to_string(it) + "' cannot be a partition");
  if (const Status left = leave(lock, settings_.api_timeout); !left)
    runtime_.cluster().warn("leaving", left.text);
  assignment_.add(partitions);
  return {};
}

Status Receiver::leave(Lock& lock, Duration timeout) {
  const Instant deadline = runtime_.clock().now() + timeout;
  Status status;
  if (subscription_ == nullptr && auto_commit_at_.has_value())
    status = commit_positions(lock, timeout);
  if (subscription_ != nullptr) subscription_->membership.stop();
  while (subscription_ != nullptr && !subscription_->end.has_value()) {
    const Duration left = deadline - runtime_.clock().now();
    if (!runtime_.monitor()->wait(lock, left, [this] { return subscription_->has_news(); })) {
      subscription_->is_abandoned = true;
      subscription_->served.set();
      runtime_.group_cluster().interrupt();
      if (status.ok())
        status = failed(NextStep::verify, "the consumer could not leave its group in time", {},
                        "the group will remove it when its session expires");
      break;
    }
    if (!subscription_->pending.has_value()) continue;
    if (Status served = serve_rebalance(lock, deadline - runtime_.clock().now()); status.ok())
      status = std::move(served);
  }
  subscription_ = nullptr;
  assignment_.remove(assignment_.partitions());
  return status;
}

Status Receiver::serve_rebalance(Lock& lock, Duration timeout) {
  using Change = Subscription::Change;
  const Subscription::Rebalance rebalance = *std::exchange(subscription_->pending, std::nullopt);
  const RebalanceListener& listener = subscription_->listener;
  const Change change = rebalance.change;
  const RebalanceListener::Callback& callback = change == Change::assigned  ? listener.on_assigned
                                                : change == Change::revoked ? listener.on_revoked
                                                                            : listener.on_lost;
  if (change == Change::assigned) assignment_.add(rebalance.partitions);
  Status status;
  if (change == Change::lost && auto_commit_at_.has_value() && !assignment_.positions(true).empty())
    status = lost_before_commit();
  if (change == Change::lost) assignment_.remove(rebalance.partitions);
  std::exception_ptr thrown;
  if (callback) {
    subscription_->in_callback = change;
    lock.unlock();
    try {
      callback(rebalance.partitions);
    } catch (...) {
      thrown = std::current_exception();
    }
    lock.lock();
    subscription_->in_callback.reset();
  }
  if (change == Change::revoked && auto_commit_at_.has_value() && !thrown)
    status = commit_positions(lock, timeout);
  if (change == Change::revoked) assignment_.remove(rebalance.partitions);
  subscription_->served.set();
  if (thrown) std::rethrow_exception(thrown);
  return status;
}

Status Receiver::poll(Lock& lock, Batch& batch, Duration timeout, std::size_t records_max) {
  BatchWriter writer(batch, records_max);
  if (Status status = may_rebalance(); !status) return status;
  if (subscription_ == nullptr && assignment_.is_empty())
    return failed(NextStep::fix, "poll() has no subscription and no assignment to read", {},
                  "call subscribe() or assign() first");
  const Instant deadline = runtime_.clock().now() + timeout;
  const auto has_news = [this] {
    return is_woken_ || assignment_.has_news() || (subscription_ && subscription_->has_news());
  };
  while (true) {
    if (!runtime_.status()) return runtime_.status();
    if (subscription_ != nullptr) {
      subscription_->membership.poll();
      if (subscription_->pending.has_value()) {
        if (const Status committed = serve_rebalance(lock, settings_.api_timeout); !committed)
          runtime_.cluster().warn("auto commit", "the automatic commit failed: " + committed.text);
        continue;
      }
      if (const auto& end = subscription_->end)
        return end->ok() ? closed_already() : failed(NextStep::close, end->error().text);
    }
    if (std::exchange(is_woken_, false)) return {};
    commit_if_due();
    if (Status drained = assignment_.drain(writer); !drained || !writer.is_empty()) return drained;
    const Duration left = deadline - runtime_.clock().now();
    if (left <= Duration()) return {};
    // A long wait is progress too, and must not hold up an automatic commit.
    const Duration slice =
        std::min(milliseconds(250), settings_.membership.member.rebalance_timeout / 3);
    runtime_.monitor()->wait(lock, std::min(left, slice), has_news);
  }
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

// The application is back in poll(), so it has finished with all records before the positions.
void Receiver::commit_if_due() {
  if (!auto_commit_at_.has_value() || is_committing_) return;
  const Instant now = runtime_.clock().now();
  if (now < *auto_commit_at_) return;
  auto_commit_at_ = now + *settings_.auto_commit_interval;
  std::vector<CommittedOffset> offsets = assignment_.positions(false);
  if (offsets.empty()) return;
  is_committing_ = true;
  runtime_.spawn(send_auto_commit(std::move(offsets)));
}

asio::awaitable<void> Receiver::send_auto_commit(std::vector<CommittedOffset> offsets) {
  const Status status = co_await send_commit(std::move(offsets), warning_grace);
  if (!status && status.next != NextStep::poll)
    runtime_.cluster().warn("auto commit", "the automatic commit failed: " + status.text);
}

Status Receiver::commit(Lock& lock, std::vector<CommittedOffset> offsets, Duration timeout) {
  if (Status status = needs_group("commit()"); !status || offsets.empty()) return status;
  for (const CommittedOffset& it : offsets)
    if (it.offset < 0)
      return failed(NextStep::fix, "the offset for " + to_string(it.partition) + " is negative");
  const Instant deadline = runtime_.clock().now() + timeout;
  if (runtime_.monitor()->wait(lock, timeout, [this] { return !is_committing_; })) {
    is_committing_ = true;
    const Duration left = deadline - runtime_.clock().now();
    if (auto status = runtime_.await(lock, send_commit(std::move(offsets), left), left))
      return std::move(*status);
  }
  return failed(NextStep::retry, "OffsetCommit got no response in time");
}

// A seek gets half of the time, so that one partition cannot prevent the commit of the others.
Status Receiver::commit_positions(Lock& lock, Duration timeout) {
  if (Status status = needs_group("commit()"); !status) return status;
  if (subscription_ != nullptr && subscription_->in_callback == Subscription::Change::lost)
    return lost_before_commit();
  const Instant deadline = runtime_.clock().now() + timeout;
  runtime_.monitor()->wait(lock, timeout / 2, [this] {
    return std::ranges::all_of(assignment_.unfinished_seeks(), &Assignment::Partition::is_ready);
  });
  Status sought;
  if (const auto unfinished = assignment_.unfinished_seeks(); !unfinished.empty()) {
    sought = unfinished.front()->problem;
    if (sought.ok())
      sought = failed(NextStep::retry,
                      "the seek in " + to_string(unfinished.front()->stream.partition()) +
                          " has not found its offset yet, so that is not committed");
  }
  const Status status =
      commit(lock, assignment_.positions(false), deadline - runtime_.clock().now());
  return status.ok() ? sought : status;
}

asio::awaitable<Status> Receiver::send_commit(std::vector<CommittedOffset> offsets,
                                              Duration patience) {
  const std::string subject = "group " + settings_.membership.member.group_id;
  RetryPolicy policy;
  policy.time_max = patience;
  // Only a partition that a leader has served is worth the wait for a restarted coordinator.
  for (const CommittedOffset& it : offsets) {
    const Assignment::Partition* assigned = assignment_.find(it.partition);
    if (assigned == nullptr || assigned->stream.high_watermark() < 0)
      policy.missing_max = new_partition_delay_max;
  }
  policy.repeat_unknown_outcome = true;
  policy.on_lasting_failure = warn_of_retries(runtime_.cluster(), "OffsetCommit", subject);
  const Attempt<protocol::OffsetCommitResponse> attempt = [this, &offsets](bool fresh_lookup) {
    return commit_once(offsets, fresh_lookup);
  };
  const Result<protocol::OffsetCommitResponse> response =
      co_await run_with_retries(runtime_.clock(), policy, 0, attempt, &commit_error_of);
  is_committing_ = false;
  if (!response) co_return failed(response.error());
  const ErrorCode code = first_error(*response);
  if (code == ErrorCode::none) {
    assignment_.note_committed(offsets);
    co_return Status();
  }
  const std::string step = "OffsetCommit of " + subject + missing_part_of(*response);
  if (tells_of_rebalance(code) && subscription_ != nullptr)
    co_return failed(NextStep::poll, error_of(step, code).text, code);
  co_return failed(step, code);
}

Task<protocol::OffsetCommitResponse> Receiver::commit_once(std::vector<CommittedOffset> offsets,
                                                           bool fresh_lookup) {
  MemberOverrides overrides;
  overrides.call.fresh_lookup = fresh_lookup;
  if (subscription_ == nullptr) {
    overrides.group_instance_id.emplace();
  } else {
    const GroupMetadata metadata = subscription_->membership.newest_metadata();
    overrides.generation = metadata.generation;
    overrides.member_id = metadata.member_id;
  }
  // An empty group would take a commit without a generation from a member that it has removed.
  if (overrides.generation == unknown_generation) {
    protocol::OffsetCommitResponse refusal;
    refusal.topics.emplace_back().partitions.emplace_back().error_code =
        ErrorCode::unknown_member_id;
    co_return refusal;
  }
  co_return co_await group_.offset_commit(std::move(offsets), overrides);
}

Status Receiver::committed(Lock& lock, const TopicPartition& partition, std::int64_t& offset) {
  if (Status status = needs_group("committed()"); !status) return status;
  RetryPolicy policy;
  policy.time_max = settings_.api_timeout;
  policy.repeat_unknown_outcome = true;
  const Attempt<std::vector<FetchedOffset>> attempt = [this, partition](bool fresh_lookup) {
    return read_stable_offsets(group_, {partition}, fresh_lookup);
  };
  const auto fetched =
      runtime_.await(lock, run_with_retries(runtime_.clock(), policy, 0, attempt, &only_error_of),
                     settings_.api_timeout);
  if (!fetched.has_value()) return failed(NextStep::retry, "OffsetFetch got no response in time");
  if (!*fetched) return failed(fetched->error());
  if (const ErrorCode code = only_error_of(**fetched); code != ErrorCode::none)
    return failed("OffsetFetch of " + to_string(partition), code);
  offset = (*fetched)->front().offset;
  return {};
}

}  // namespace fencepost::client
