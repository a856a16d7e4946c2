// Which offsets a Receiver commits, and as which member.
#include "client/blocking/receiver.h"
#include "client/blocking/statuses.h"

namespace fencepost::client {

Problem Receiver::lost_before_commit() {
  return {Scope::call, Cause::rebalanced,
          "the member lost its partitions before their positions were committed"};
}

// A commit that began before a loss must not go on in a later generation.
Committer::Member Receiver::member() const {
  if (subscription_ == nullptr) return {};
  return [it = subscription_, losses = subscription_->losses] {
    return it->losses == losses ? it->membership.newest_metadata() : GroupMetadata();
  };
}

void Receiver::warn_of_auto_commit(const Problem& problem) {
  runtime_.cluster().warn("auto commit", "the automatic commit failed: " + problem.detail,
                          WarningCause::commit_failed);
}

// The application is back in poll(), so it has finished with all records before the positions.
void Receiver::commit_if_due() {
  if (!auto_commit_at_.has_value() || is_auto_committing_) return;
  const Instant now = runtime_.now();
  if (now < *auto_commit_at_) return;
  auto_commit_at_ = now + *settings_.auto_commit_interval;
  is_auto_committing_ = true;
  const auto commit = commits_.add(assignment_.automatic_offsets(), member(), now + warning_grace);
  commit->on_result = [this](const Failure& failure) {
    is_auto_committing_ = false;
    // Its time is short, and a reconnect can use that up. So the next poll retries it once.
    if (!std::exchange(has_auto_commit_failed_, failure.has_value()) && failure &&
        failure->cause == Cause::passing && auto_commit_at_)
      auto_commit_at_ = runtime_.now();
    else if (failure && failure->cause != Cause::rebalanced)
      warn_of_auto_commit(*failure);
  };
}

Failure Receiver::await_commit(Lock& lock, const std::vector<CommittedOffset>& offsets,
                               Instant deadline) {
  if (offsets.empty()) return {};
  const Instant begin = runtime_.now();
  const auto commit = commits_.add(offsets, member(), deadline);
  runtime_.wait(lock, deadline, [&commit] { return commit->result.has_value(); });
  return commit->result ? *commit->result
                        : runtime_.timed_out("OffsetCommit got no response in time", begin);
}

void Receiver::commit_before_unassign(Lock& lock, const std::set<TopicPartition>& partitions) {
  if (!auto_commit_at_) return;
  std::vector<CommittedOffset> offsets = assignment_.automatic_offsets();
  std::erase_if(offsets, [&](const auto& it) { return !partitions.contains(it.partition); });
  if (const Failure failure = await_commit(lock, offsets, runtime_.now() + settings_.api_timeout))
    warn_of_auto_commit(*failure);
}

Failure Receiver::adopt(std::span<CommittedOffset> offsets) const {
  for (CommittedOffset& it : offsets) {
    if (it.offset < 0)
      return wrong_call("the offset for " + to_string(it.partition) + " is negative");
    const Assignment::Partition* assigned = assignment_.find(it.partition);
    if (it.topic_id.is_zero() && assigned != nullptr) it.topic_id = assigned->delivered_topic_id;
  }
  return needs_group("a commit");
}

std::vector<CommittedOffset> Receiver::positions() {
  if (settings_.commits_stored_offsets) return assignment_.positions(false);
  assignment_.return_to_unfinished();
  std::vector<CommittedOffset> offsets = assignment_.positions(false);
  return is_in_callback() ? assignment_.finished_part(std::move(offsets), false) : offsets;
}

void Receiver::abandon_batch(bool has_thrown) {
  has_thrown_ = has_thrown;
  if (auto_commit_at_ && !settings_.commits_stored_offsets && !has_thrown &&
      assignment_.has_open_batch())
    runtime_.logger().warn(WarningCause::closing,
                           "the consumer is destroyed without close(), so its last batch is not "
                           "committed, and comes again");
}

Failure Receiver::may_commit(std::vector<CommittedOffset>& offsets) {
  if (Failure failure = adopt(offsets)) return failure;
  const auto passing = std::ranges::mismatch(offsets, assignment_.finished_part(offsets, true)).in1;
  return passing == offsets.end() ? Failure() : unfinished_loop(passing->partition);
}

Failure Receiver::commit(Lock& lock, std::vector<CommittedOffset> offsets) {
  if (Failure failure = may_commit(offsets)) return failure;
  return await_commit(lock, offsets, runtime_.now() + settings_.api_timeout);
}

Failure Receiver::commit_async(std::optional<std::vector<CommittedOffset>> offsets,
                               CommitCallback callback) {
  if (Failure failure = offsets ? may_commit(*offsets) : may_commit_positions()) return failure;
  commits_.add_async(offsets ? std::move(*offsets) : reached_positions(), member(),
                     std::move(callback));
  return {};
}

Failure Receiver::store(CommittedOffset offset) {
  if (Failure failure = adopt({&offset, 1})) return failure;
  if (!settings_.commits_stored_offsets)
    return wrong_call("store_offset() needs enable.auto.offset.store=false");
  Assignment::Partition* assigned = assignment_.find(offset.partition);
  if (assigned == nullptr)
    return Problem{Scope::partition, Cause::rebalanced,
                   to_string(offset.partition) + " is not assigned to this consumer"};
  has_stored_ = true;
  assigned->checkpoint->note_finished(offset.offset);
  assigned->stored = std::move(offset);
  assigned->is_stored_before_seek = false;
  return {};
}

// A seek gets half of the time, so that one partition cannot prevent the commit of the others.
// After that, a commit waits only for one retry backoff, so that a caller's loop does not spin.
Failure Receiver::await_seeks(Lock& lock, Instant deadline) {
  Instant until = runtime_.now() + settings_.membership.retry_backoff;
  for (const Assignment::Partition* it : assignment_.unfinished_seeks())
    until = std::max(until, it->sought_at + settings_.api_timeout / 2);
  runtime_.wait(lock, std::min(until, deadline - (deadline - runtime_.now()) / 2), [this] {
    return std::ranges::all_of(assignment_.unfinished_seeks(), &Assignment::Partition::is_ready);
  });
  const auto unfinished = assignment_.unfinished_seeks();
  if (unfinished.empty()) return {};
  return unfinished.front()->problem.value_or(
      Problem{Scope::partition, Cause::passing,
              "the seek in " + to_string(unfinished.front()->stream.partition()) +
                  " has not found its offset yet, so that is not committed"});
}

Failure Receiver::may_commit_positions(bool is_automatic) const {
  if (Failure failure = needs_group("commit()")) return failure;
  if (subscription_ != nullptr && subscription_->in_callback == Subscription::Change::lost)
    return lost_before_commit();
  if (has_thrown_ && !is_automatic && !settings_.commits_stored_offsets)
    return wrong_call("nothing was committed: an exception may have interrupted the last batch");
  return {};
}

Failure Receiver::commit_positions(Lock& lock, Instant deadline, bool is_automatic) {
  if (Failure failure = may_commit_positions(is_automatic)) return failure;
  const Failure sought = await_seeks(lock, deadline);
  const Failure failure = await_commit(
      lock, is_automatic ? assignment_.automatic_offsets() : reached_positions(), deadline);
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
  if (const Assignment::Partition* assigned = assignment_.find(partition);
      assigned && result && !*result)
    assigned->checkpoint->note_shown({offset});
  return result ? *result : runtime_.timed_out("OffsetFetch got no response in time", begin);
}

Failure Receiver::join_transaction() {
  if (const Failure failure = runtime_.failure())
    return wrong_call("the transaction's consumer cannot be used: " + failure->detail);
  assignment_.claim();
  if (settings_.membership.member.group_id.empty() || settings_.auto_commit_interval)
    return wrong_call(
        "a transaction needs a consumer with a group.id and enable.auto.commit=false");
  return {};
}

ConsumerGroupMetadata Receiver::group_metadata() const {
  ConsumerGroupMetadata group;
  group.member_.group_id = settings_.membership.member.group_id;
  group.is_subscribed_ = subscription_ != nullptr;
  if (group.is_subscribed_) group.member_ = subscription_->membership.newest_metadata();
  for (const TopicPartition& id : assignment_.partitions()) {
    Assignment::Partition& partition = *assignment_.find(id);
    assignment_.note_position(partition);
    group.partitions_[id] = {group.is_subscribed_
                                 ? subscription_->membership.metadata_for(id).generation
                                 : unknown_generation,
                             partition.delivered_topic_id, partition.checkpoint};
  }
  group.loops_ = assignment_.loops();
  group.resumed_at_ = assignment_.resumed_at();
  group.commits_automatically_ = settings_.auto_commit_interval.has_value();
  group.commits_stored_offsets_ = settings_.commits_stored_offsets;
  group.is_amid_batch_ = is_amid_batch();
  group.must_rejoin_ = must_rejoin_;
  return group;
}

}  // namespace fencepost::client
