// How a Sender adds a consumer's offsets to its transaction, and what it checks because the brokers
// do not.
#include <algorithm>

#include "client/blocking/committer.h"
#include "client/blocking/sender.h"
#include "client/blocking/statuses.h"
#include "client/group/offset_topics.h"

namespace fencepost::client {

namespace {

constexpr const char* rewind_advice =
    "call abort() and Consumer::rewind(), and discard what was computed from the records";

}  // namespace

Problem Sender::unfinished_batch() {
  Problem problem{Scope::transaction, Cause::aborted,
                  "the consumer's last batch may be unfinished"};
  problem.remedy =
      "call abort(); commit a finished batch before subscribe() or assign(), or call close()";
  return problem;
}

// The coordinator checks neither who owns a partition, nor a commit without a generation.
Failure Sender::adopt(std::vector<CommittedOffset>& offsets, const ConsumerGroupMetadata& group,
                      GroupMetadata& member) {
  if (member.group_id.empty() || group.commits_automatically_)
    return wrong_call(
        "send_offsets() needs a consumer with a group.id and enable.auto.commit=false");
  for (CommittedOffset& it : offsets) {
    if (it.offset < 0)
      return wrong_call("the offset for " + to_string(it.partition) + " is negative");
    if (const auto owned = group.partitions_.find(it.partition); owned != group.partitions_.end()) {
      member.generation = std::min(member.generation, owned->second.generation);
      if (it.topic_id.is_zero()) it.topic_id = owned->second.topic_id;
    } else {
      return Problem{Scope::transaction, Cause::rebalanced,
                     to_string(it.partition) + " is not assigned to the consumer"};
    }
  }
  if (group.is_subscribed_ && member.generation == unknown_generation)
    return Problem{Scope::transaction, Cause::rebalanced, "the member has lost its partitions"};
  return {};
}

Failure Sender::send_offsets(Lock& lock, std::vector<CommittedOffset> offsets,
                             const ConsumerGroupMetadata& group, const Meanwhile& meanwhile) {
  inputs_.clear();
  for (const auto& [id, it] : group.partitions_) inputs_.emplace_back(it.checkpoint)->claim();
  if (Failure failure = take_turn(lock, runtime_.now() + step_time_max_)) return failure;
  Failure failure = need_transaction("send_offsets()");
  if (!is_open_) return failure;
  GroupMetadata member = group.member();
  if (!failure) failure = adopt(offsets, group, member);
  const std::uint64_t output = transaction_.first_output;
  if (!failure && group.resumed_at_ > (output != 0 ? output : runtime_.host().event_number()))
    failure = voided_records();
  if (!failure && group.is_amid_batch_) failure = unfinished_batch();
  if (!failure && producer_.may_commit_offsets_late())
    failure = Problem{
        Scope::transaction, Cause::aborted,
        "an earlier TxnOffsetCommit got no response, and could still replace these offsets"};
  if (!failure) {
    std::vector<PartitionOffset> unfenced;
    for (const CommittedOffset& it : offsets) {
      const std::shared_ptr<Checkpoint>& checkpoint = group.partitions_.at(it.partition).checkpoint;
      transaction_.offsets.push_back(
          {it.partition, {it.offset, it.leader_epoch}, checkpoint, group.loops_});
      checkpoint->stage(it.offset);
      group.loops_->note_offset(*checkpoint, it.offset);
      if (checkpoint->needs_check(fence_event_)) unfenced.push_back(transaction_.offsets.back());
    }
    for (const auto& [id, it] : group.partitions_)
      if (group.commits_stored_offsets_ && offsets.empty() &&
          it.checkpoint->state().work.is_uncommitted())
        transaction_.has_unstored_input = true;
    if (meanwhile && !offsets.empty()) pipeline_.expect_records();
    const int late = producer_.late_offset_commits();
    failure = run_in_transaction(
        lock, stage(std::move(member), std::move(offsets), std::move(unfenced)), false, meanwhile);
    if (producer_.late_offset_commits() != late || is_step_running_) *group.must_rejoin_ = true;
  }
  // Only now is the group's offset known for a seek that came before its lookup.
  for (const PartitionOffset& it : transaction_.offsets)
    if (const auto committed = it.checkpoint->passed_commit(); committed && !failure)
      failure = seek_behind_commit(it.partition, *committed);
  if (!failure) return {};
  // The rewind then looks up the offsets, and with them the topic that may have been recreated.
  if (failure->cause == Cause::missing) transaction_.offsets.clear();
  if (next_step_of(*failure) == NextStep::abort && !group.is_amid_batch_)
    failure->remedy = rewind_advice;
  return *failure_ = failure;
}

// Until InitProducerId, a predecessor could commit the records that the consumer has read. A
// deposed coordinator still tells old offsets, so only one that then accepts a write is believed.
asio::awaitable<ProducerOutcome> Sender::stage(GroupMetadata member,
                                               std::vector<CommittedOffset> offsets,
                                               std::vector<PartitionOffset> unfenced) {
  if (unfenced.empty())
    co_return co_await producer_.commit_offsets(std::move(member), std::move(offsets));
  const std::string group_id = member.group_id;
  const std::uint64_t event = std::max(runtime_.host().event_number(), fence_event_ + 1);
  ProducerOutcome outcome = co_await read_group(group_id, unfenced);
  const auto witness = runtime_.cluster().known_coordinator(CoordinatorType::group, group_id);
  if (outcome.ok())
    outcome = co_await producer_.commit_offsets(std::move(member), std::move(offsets));
  if (!outcome.ok()) co_return outcome;
  if (witness != runtime_.cluster().known_coordinator(CoordinatorType::group, group_id)) {
    outcome.verdict = Verdict::abort;
    outcome.text = "the coordinator of group " + group_id + " moved while its offsets were checked";
    co_return outcome;
  }
  for (const PartitionOffset& it : unfenced) {
    if (it.checkpoint->check(it.position, event)) continue;
    outcome.verdict = Verdict::abort;
    outcome.text = "the consumer read the offset of " + to_string(it.partition) +
                   " before Producer::init(), before another consumer's commit or from a deposed "
                   "coordinator, and the group is at " +
                   std::to_string(it.position.offset);
  }
  co_return outcome;
}

asio::awaitable<ProducerOutcome> Sender::read_group(std::string group_id,
                                                    std::vector<PartitionOffset>& offsets) {
  ClusterClient& cluster = runtime_.cluster();
  GroupMemberOptions options;
  options.group_id = group_id;
  GroupMember group(cluster, options);
  std::vector<TopicPartition> partitions;
  partitions.reserve(offsets.size());
  for (const PartitionOffset& it : offsets) partitions.push_back(it.partition);
  const Attempt<std::vector<FetchedOffset>> attempt = [&](bool fresh_lookup) {
    return read_stable_offsets(cluster, group, partitions, {.fresh_lookup = fresh_lookup});
  };
  RetryPolicy policy = within_request_timeout(cluster);
  policy.on_lasting_failure = warn_of_retries(cluster, "OffsetFetch", "group " + group_id);
  const auto fetched = co_await run_with_retries(runtime_.clock(), policy, cluster.seed(), attempt,
                                                 &first_offset_error);
  const std::string step = "OffsetFetch of group " + group_id;
  if (!fetched) co_return outcome_of(step, fetched.error(), false);
  for (std::size_t i = 0; i < offsets.size(); ++i)
    offsets[i].position = {(*fetched)[i].offset, (*fetched)[i].leader_epoch};
  co_return outcome_of(step, first_offset_error(*fetched));
}

// The record in hand may have none, some or all of its output in the transaction.
Failure Sender::check_loops() const {
  for (const PartitionOffset& it : transaction_.offsets)
    if (it.checkpoint->state().work.is_in_doubt ||
        it.position.offset > it.loops->first_unfinished(*it.checkpoint).value_or(INT64_MAX))
      return unfinished_loop(it.partition);
  return {};
}

// After an unknown outcome, the offsets stay staged.
void Sender::report_commit(const Failure& failure) {
  if (failure && !failure->may_have_happened) return;
  for (const PartitionOffset& it : std::exchange(transaction_.offsets, {}))
    if (!failure) it.checkpoint->note_commit(it.position, fence_event_);
}

void Sender::report_abort() {
  for (const PartitionOffset& it : std::exchange(transaction_.offsets, {}))
    it.checkpoint->stage(std::nullopt);
  for (const std::shared_ptr<Checkpoint>& it : inputs_) it->note_abort();
}

}  // namespace fencepost::client
