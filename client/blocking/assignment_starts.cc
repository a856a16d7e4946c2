// Finds where the partitions of an Assignment start: at the group's offset, or at an end of the
// log. The topic id is taken before the offset, so a recreation in between makes the partition
// start over.
#include "client/blocking/assignment.h"
#include "client/blocking/committer.h"
#include "client/group/offset_topics.h"

namespace fencepost::client {

using protocol::ErrorCode;

asio::awaitable<void> Assignment::look_up_end(Pointer partition) {
  ClusterClient& cluster = runtime_.cluster();
  const std::uint64_t moves = partition->moves;
  const TopicPartition id = partition->stream.partition();
  const std::int64_t timestamp =
      partition->start == Start::earliest ? earliest_timestamp : latest_timestamp;
  Backoff backoff({.backoff_first = milliseconds(20)}, runtime_.now(), cluster.seed());
  const std::optional<std::int64_t> refused = partition->out_of_range;
  std::optional<std::int32_t> refusing_epoch;
  if (refused) refusing_epoch = partition->stream.leader().epoch;
  std::optional<std::int64_t> since;
  if (settings_.reset_age_ms && partition->start == Start::latest && !partition->is_sought)
    since = std::max<std::int64_t>(
        to_timestamp(runtime_.clock().wall_time()) - *settings_.reset_age_ms, 0);
  for (bool fresh_lookup = partition->is_sought; moves == partition->moves; fresh_lookup = true) {
    Result<FoundStart> listed =
        co_await lister_.find_start(id, timestamp, refusing_epoch, fresh_lookup);
    if (since && listed.ok() && listed->error_code == ErrorCode::none) {
      // If no record is that recent, the end from before this request skips none that follows.
      const Result<FoundStart> recent = co_await lister_.find_start(id, *since, {}, false);
      if (!recent || recent->error_code != ErrorCode::none)
        listed = recent;
      else if (recent->offset >= 0)
        listed->offset = std::min(listed->offset, recent->offset);
    }
    if (moves != partition->moves) co_return;
    if (listed.ok() && listed->error_code == ErrorCode::none) {
      if (refused && listed->is_refusal_outdated)
        co_return move(*partition, Start::known, *refused, partition->stream.leader_epoch());
      if (partition->is_sought || partition->topic_id.is_zero())
        partition->topic_id = listed->topic_id;
      co_return take_end(partition, listed->offset);
    }
    const Result<ErrorCode> result = listed.ok() ? Result(listed->error_code) : listed.error();
    if (Failure problem = lasting_problem("ListOffsets", id, result))
      co_return make_ready(partition, std::move(problem));
    note_retry(*partition, "ListOffsets", result);
    cluster.warn_if_lasting(
        backoff.begin(), "ListOffsets",
        "ListOffsets of " + to_string(id) + " keeps failing, retrying: " +
            (listed.ok() ? explained(listed->error_code) : listed.error().text));
    partition->changed.reset();
    co_await wait_until(partition->changed, runtime_.clock(), backoff.next(runtime_.now()));
  }
}

void Assignment::take_end(const Pointer& partition, std::int64_t offset) {
  const TopicPartition& id = partition->stream.partition();
  if (runtime_.cluster().metadata().is_recreated(id.topic, partition->topic_id))
    return move(*partition, Start::committed);
  // The end is looked up first, so that the records of a slow confirmation are not skipped.
  if (partition->needs_confirmation && offset > 0) {
    partition->first_end = offset;
    return move(*partition, Start::committed);
  }
  if (const std::optional<std::int64_t> lost = partition->out_of_range) {
    const std::string cause = "offset " + std::to_string(*lost) + " of " + to_string(id);
    if (settings_.is_exactly_once && offset < *lost)
      return make_ready(
          partition,
          Problem{Scope::partition, Cause::invalid, cause + " is beyond the end of the log",
                  "reset the group's offset", ErrorCode::offset_out_of_range});
    // A new group that has read nothing is no worse off than one that starts now.
    const bool has_started = partition->commit_floor >= 0 || partition->progress.last_batch >= 0;
    if (settings_.stops_at_deleted_input && has_started && offset > *lost)
      return make_ready(
          partition,
          Problem{Scope::partition, Cause::invalid,
                  "the input from " + cause + " was deleted before it was processed, and the log " +
                      "now starts at " + std::to_string(offset),
                  "to continue without it, reset the group's offset, or set auto.offset.reset",
                  ErrorCode::offset_out_of_range});
    // The log has lost its end and not its start, so the next refusal follows auto.offset.reset.
    if (offset < *lost && std::exchange(partition->rewound_end, -1) > *lost)
      return move(*partition, Start::known, *lost, partition->stream.leader_epoch());
    runtime_.cluster().warn("offset reset",
                            cause + " is out of range; continuing at " + std::to_string(offset),
                            WarningCause::offset_reset);
  } else if (partition->is_sought) {
    partition->checkpoint->note_found(offset);
  } else if (partition->start == Start::earliest) {
    partition->committed = offset;  // a successor would start here too
  }
  if (partition->is_sought || partition->out_of_range)
    partition->commit_floor = std::min(partition->commit_floor, offset);
  if (!partition->is_sought)
    partition->checkpoint->note_reset(offset, partition->start != Start::earliest);
  move(*partition, Start::known, offset);
}

// One request serves all partitions that wait.
asio::awaitable<void> Assignment::look_up_committed() {
  ClusterClient& cluster = runtime_.cluster();
  const std::string group_id = settings_.membership.member.group_id;
  Backoff backoff({.backoff_first = milliseconds(5), .backoff_max = milliseconds(500)},
                  runtime_.now(), cluster.seed());
  // With `none`, the application chooses the start if there is no offset, and may choose the end.
  const auto read =
      settings_.offset_reset == OffsetReset::none ? read_confirming_absence : read_stable_offsets;
  // After a rebalance, the confirmation costs nothing unless a retry leads to another coordinator.
  CallOptions call{.confirms_coordinator = settings_.offset_reset != OffsetReset::earliest &&
                                           cluster.has_confirmed_coordinator(group_id)};
  while (true) {
    std::vector<TopicPartition> ids;
    std::vector<std::pair<Pointer, std::uint64_t>> waiting;
    for (const auto& [id, partition] : partitions_) {
      if (partition->start != Start::committed || partition->is_ready ||
          runtime_.now() < partition->not_before)
        continue;
      if (partition->first_end) call.confirms_coordinator = true;
      ids.push_back(id);
      waiting.emplace_back(partition, partition->moves);
    }
    if (ids.empty()) break;
    const Result<void> confirmed = co_await confirm_topic_ids(cluster, ids);
    for (const auto& [partition, moves] : waiting) {
      const std::string& topic = partition->stream.partition().topic;
      const Uuid id = cluster.topic_id(topic);
      if (moves != partition->moves || id.is_zero() || partition->topic_id == id) continue;
      if (cluster.metadata().is_recreated(topic, topic_ids_[topic])) warn_of_recreation(topic);
      topic_ids_[topic] = id;
      if (!std::exchange(partition->topic_id, id).is_zero()) forget_offsets(*partition);
    }
    Result<std::vector<FetchedOffset>> fetched = std::vector<FetchedOffset>(ids.size());
    if (!confirmed) fetched = confirmed.error();
    if (fetched.ok() && !group_id.empty()) fetched = co_await read(cluster, group_, ids, call);
    std::string problem;
    call.fresh_lookup = !fetched;
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const Pointer& partition = waiting[i].first;
      if (waiting[i].second != partition->moves) continue;
      const ErrorCode code = fetched.ok() ? (*fetched)[i].error_code : ErrorCode::none;
      if (protocol::reaction_of(code) == protocol::Reaction::find_coordinator)
        call.fresh_lookup = true;
      if (fetched.ok() ? is_worth_retrying(code) : is_retriable(fetched.error())) {
        note_retry(*partition, "OffsetFetch", fetched.ok() ? Result(code) : fetched.error());
        problem =
            fetched.ok() ? explained(code) + " for " + to_string(ids[i]) : fetched.error().text;
      } else if (!fetched) {
        make_ready(partition, problem_of(Scope::partition, fetched.error()));
      } else {
        take_committed(partition, (*fetched)[i], call.confirms_coordinator || group_id.empty());
      }
    }
    if (problem.empty()) continue;
    if (backoff.is_lasting(runtime_.now()))
      warn_of_retries(cluster, "OffsetFetch", "group " + group_id)(problem);
    co_await runtime_.clock().sleep_until(backoff.next(runtime_.now()));
  }
  is_looking_up_committed_ = false;
}

void Assignment::take_committed(const Pointer& partition, const FetchedOffset& fetched,
                                bool is_confirmed) {
  const std::string name = to_string(partition->stream.partition());
  if (fetched.error_code != ErrorCode::none)
    return make_ready(partition,
                      problem_of(Scope::partition, "OffsetFetch of " + name, fetched.error_code));
  const Checkpoint::Position resume =
      partition->checkpoint->start_from({fetched.offset, fetched.leader_epoch});
  if (fetched.offset >= 0 && resume.offset >= fetched.offset) {
    partition->commit_floor = std::max(partition->commit_floor, fetched.offset);
    partition->committed = fetched.offset;
  }
  if (resume.offset != Checkpoint::nowhere) {
    go_to(*partition, resume);
  } else if (settings_.offset_reset == OffsetReset::none) {
    make_ready(partition, Problem{Scope::partition, Cause::invalid,
                                  name + " has no committed offset, and auto.offset.reset is none",
                                  "seek, or commit an offset for the group"});
  } else if (settings_.offset_reset == OffsetReset::earliest) {
    move(*partition, Start::earliest);
  } else if (partition->first_end) {
    take_end(partition, *partition->first_end);
  } else {
    move(*partition, Start::latest);
    partition->needs_confirmation = !is_confirmed;
  }
  recover_stranded(*partition, fetched.offset);
}

}  // namespace fencepost::client
