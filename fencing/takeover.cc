#include "fencing/takeover.h"

#include <iostream>

#include "client/consumer/offset_lister.h"
#include "client/group/offset_reader.h"
#include "fencing/topic_check.h"

namespace fencepost::fencing {

namespace {

using client::Task;

// A program without a warning callback must still learn that its state is at risk.
void warn_of_risk(const PartitionOwnerOptions& options, const ProcessorEvent& event) {
  if (options.recovery.on_event || options.recovery.on_warning)
    options.recovery.notify(event);
  else
    std::clog << "fencepost: warning: " << to_string(event) << '\n';
}

Task<client::FetchedOffset> fetch_stable_offset(client::ClusterClient& cluster,
                                                const PartitionOwnerOptions& options,
                                                bool doubts_coordinator = false) {
  // The lookup provides the topic id for OffsetFetch.
  Result<std::shared_ptr<client::Connection>> leader = co_await cluster.leader_of(options.input);
  if (!leader) co_return leader.error();
  client::OffsetReading reading;
  reading.group_id = options.group_id;
  reading.partitions.push_back(options.input);
  reading.retries.time_max = options.recovery.stall_timeout;
  reading.retries.backoff_first = milliseconds(5);
  reading.retries.repeat_unknown_outcome = true;
  reading.retries.should_stop = options.recovery.should_stop;
  // A deposed coordinator may have no offset, and a start at the end would then skip input.
  reading.confirms_coordinator = doubts_coordinator || options.starts_at_end;
  bool is_warned = false;
  reading.on_unstable = [&] {
    if (std::exchange(is_warned, true)) return;
    options.recovery.notify(
        {EventCause::unstable_offset, "an open transaction holds the offset of group " +
                                          options.group_id + " on " + to_string(options.input) +
                                          ": reading has to wait for its end"});
  };
  const Result<std::vector<client::FetchedOffset>> fetched =
      co_await client::read_offsets(cluster, reading);
  if (!fetched) co_return fetched.error();
  co_return fetched->front();
}

Task<client::FoundStart> find_boundary(client::ClusterClient& cluster,
                                       const PartitionOwnerOptions& options, bool is_end,
                                       std::optional<std::int32_t> refusing_epoch) {
  return client::find_start_within(
      cluster, options.input, is_end ? client::latest_timestamp : client::earliest_timestamp,
      refusing_epoch, options.recovery.stall_timeout, options.recovery.should_stop);
}

Task<InputPosition> input_boundary(client::ClusterClient& cluster,
                                   const PartitionOwnerOptions& options, bool is_end) {
  const Result<client::FoundStart> found =
      co_await find_boundary(cluster, options, is_end, std::nullopt);
  if (!found) co_return found.error();
  co_return InputPosition(found->offset);
}

// After a truncation, a later leader's records have lower offsets than the lost ones.
bool is_later(const InputPosition& one, const InputPosition& other) {
  const bool epochs_decide =
      one.leader_epoch >= 0 && other.leader_epoch >= 0 && one.leader_epoch != other.leader_epoch;
  return epochs_decide ? one.leader_epoch > other.leader_epoch : one.offset > other.offset;
}

// Only a caller that verifies the state can tell whether the copy belongs to it.
std::optional<PositionCopy> usable_copy(const PartitionOwnerOptions& options,
                                        const TakenOver& taken) {
  std::optional<PositionCopy> copy = PositionCopy::parse(taken.recovery.position_copy);
  if (!copy || !options.verifies_state ||
      is_recreated(parse_offset_metadata(copy->metadata).input, taken.topic_ids.input))
    return std::nullopt;
  return copy;
}

// Such a stage has stored only watermarks.
bool has_never_folded(const Recovery& recovery) {
  const std::optional<PositionCopy> copy = PositionCopy::parse(recovery.position_copy);
  return copy && parse_committed_state(copy->metadata).value_or(CommittedState()).is_unused;
}

// A position below the start of the log is returned as it is, so that the first Fetch reports the
// deleted records to the policy on_data_loss.
Task<InputPosition> resume_without_offset(client::ClusterClient& cluster,
                                          const PartitionOwnerOptions& options, TakenOver& taken) {
  const std::optional<PositionCopy> copy = usable_copy(options, taken);
  const bool has_snapshots = taken.recovery.records_read > 0;
  UnsafeCondition condition;
  condition.cause = EventCause::missing_offset;
  condition.folded = folded_position(taken);
  condition.text = "group " + options.group_id + " has no committed offset for " +
                   to_string(options.input) + " (expired or deleted), but " +
                   to_string(options.snapshots);
  if (copy) {
    condition.folded = InputPosition(copy->offset, copy->leader_epoch);
    condition.text += " has a copy of offset " + std::to_string(copy->offset) + ", from which " +
                      (has_snapshots ? "the policy earliest" : "it") + " resumes";
  } else {
    condition.text += " has snapshots, so a replay can bring removed keys back";
  }
  if (has_snapshots && (options.safety.on_missing_offset != OffsetReset::earliest ||
                        !options.verifies_state || !taken.recovery.newest_source))
    co_return co_await reset_position(cluster, options, std::move(condition));
  if (copy) taken.offset_metadata = copy->metadata;
  ProcessorEvent event{condition.cause, condition.text,
                       has_snapshots ? EventAction::resumed : EventAction::reported,
                       options.input.partition, condition.folded.offset};
  event.topic = options.input.topic;
  warn_of_risk(options, event);
  co_return condition.folded;
}

Task<InputPosition> resume_position(client::ClusterClient& cluster,
                                    const PartitionOwnerOptions& options,
                                    const client::FetchedOffset& committed, TakenOver& taken) {
  UnsafeCondition condition;
  condition.folded = folded_position(taken);
  if (taken.starts_over) {
    warn_of_risk(options,
                 {EventCause::recreated_input,
                  "topic " + options.input.topic +
                      " has replaced an earlier input, of which nothing was folded into " +
                      to_string(options.snapshots) + "; the partition starts as a new one"});
    co_return co_await input_boundary(cluster, options, options.starts_at_end);
  }
  // The leader epochs of a copy are unrelated to those of the original.
  if (taken.is_input_recreated && taken.may_adopt) co_return InputPosition(committed.offset);
  if (taken.is_input_recreated) {
    condition.cause = EventCause::recreated_input;
    condition.text = "topic " + options.input.topic + " was recreated after the snapshots in " +
                     to_string(options.snapshots) + " were written";
    if (committed.offset < 0)
      condition.text +=
          ", and group " + options.group_id + " has no offset for it, which state.adopt needs";
  } else if (!taken.may_adopt && is_recreated(parse_offset_metadata(committed.metadata).snapshots,
                                              taken.topic_ids.snapshots)) {
    condition.cause = EventCause::recreated_snapshots;
    condition.text = "topic " + options.snapshots.topic +
                     " is not the snapshot topic for which group " + options.group_id +
                     " committed its offset: it was recreated or replaced";
    if (taken.recovery.records_read > 0) condition.text += ", and its snapshots may lack keys";
  } else if (committed.offset >= 0) {
    // The offset can lag: an operator may have rewound it, or the coordinator may be stale.
    const InputPosition position(committed.offset, committed.leader_epoch);
    if (!is_later(condition.folded, position)) co_return position;
    warn_of_risk(options, {EventCause::offset_behind, "the offset of group " + options.group_id +
                                                          " on " + to_string(options.input) +
                                                          " is " + std::to_string(position.offset) +
                                                          ", behind its snapshots; resuming at " +
                                                          std::to_string(condition.folded.offset)});
    co_return condition.folded;
  } else if (taken.recovery.records_read == 0 && !usable_copy(options, taken)) {
    co_return co_await input_boundary(cluster, options, options.starts_at_end);
  } else {
    // Another owner may have made the first commit while the snapshots were being read, or
    // the coordinator may have been cut off and replaced before that commit.
    Result<client::FetchedOffset> again = co_await fetch_stable_offset(cluster, options, true);
    if (!again) co_return again.error();
    if (again->offset >= 0)
      co_return Error{ErrorKind::stalled, "another owner committed during the takeover"};
    // Kafka removes a group's offsets with their topic. The next takeover names that cause.
    std::vector<TopicPartition> input(1, options.input);
    const bool is_deleted = co_await is_any_deleted(cluster, std::move(input));
    if (is_deleted || is_recreated(taken.topic_ids.input, cluster.topic_id(options.input.topic)))
      co_return Error{ErrorKind::stalled,
                      "topic " + options.input.topic + " was deleted during the takeover"};
    co_return co_await resume_without_offset(cluster, options, taken);
  }
  co_return co_await reset_position(cluster, options, std::move(condition));
}

Error refuse_format(const PartitionOwnerOptions& options, std::int64_t format) {
  return options.recovery.fail(
      ErrorKind::refused,
      {EventCause::newer_format,
       "the state in " + to_string(options.snapshots) + " has format " + std::to_string(format) +
           ", and this release reads formats up to " + std::to_string(newest_format) +
           "; run the release that wrote it, or a later one",
       EventAction::failed});
}

// The cleaner may drop a tombstone after delete.retention.ms, when the value before it has been
// read.
Task<Recovery> recover_from_compacted_topic(client::ClusterClient& cluster,
                                            const PartitionOwnerOptions& options,
                                            bool has_checksum) {
  Result<TopicCheck> check = co_await check_snapshot_topic(cluster, options.snapshots);
  if (!check) co_return check.error();
  const bool is_strict = options.safety.requires_compaction;
  if (!check->problem.empty() && is_strict)
    co_return options.recovery.fail(
        ErrorKind::refused, {EventCause::not_compacted, check->problem, EventAction::failed});
  if (!check->problem.empty()) warn_of_risk(options, {EventCause::not_compacted, check->problem});
  const Instant begin = cluster.clock().now();
  RecoveryOptions reading = options.recovery;
  if (has_checksum) reading.warns_of_log_start = false;
  Result<Recovery> recovery = co_await recover_snapshots(cluster, options.snapshots, reading);
  const std::int64_t elapsed_ms = to_milliseconds(cluster.clock().now() - begin);
  if (!recovery || elapsed_ms <= check->delete_retention_ms) co_return recovery;
  const std::string text = "the recovery of " + to_string(options.snapshots) +
                           " took longer than the topic's delete.retention.ms (" +
                           std::to_string(check->delete_retention_ms) +
                           ") and may have missed tombstones; raise that setting";
  if (is_strict)
    co_return options.recovery.fail(ErrorKind::stalled,
                                    {EventCause::slow_recovery, text, EventAction::failed});
  warn_of_risk(options, {EventCause::slow_recovery, text});
  co_return recovery;
}

}  // namespace

InputPosition folded_position(const TakenOver& taken) {
  const std::optional<SnapshotSource>& source = taken.recovery.newest_source;
  if (!source || is_recreated(source->topic_id, taken.topic_ids.input)) return 0;
  return {source->offset + 1, source->leader_epoch};
}

Task<InputPosition> committed_offset(client::ClusterClient& cluster,
                                     const PartitionOwnerOptions& options) {
  Result<client::FetchedOffset> committed = co_await fetch_stable_offset(cluster, options);
  if (!committed) co_return committed.error();
  if (committed->offset >= 0) co_return InputPosition(committed->offset, committed->leader_epoch);
  co_return co_await input_boundary(cluster, options, false);
}

Task<InputPosition> reset_position(client::ClusterClient& cluster,
                                   const PartitionOwnerOptions& options,
                                   UnsafeCondition condition) {
  const OffsetReset reset = condition.cause == EventCause::missing_offset
                                ? options.safety.on_missing_offset
                                : options.safety.on_data_loss;
  std::optional<client::FoundStart> boundary;
  if (const std::optional<UnsafeCondition::Refusal> refusal = condition.refusal) {
    const Result<client::FoundStart> found = co_await find_boundary(
        cluster, options, reset == OffsetReset::latest, refusal->leader_epoch);
    if (!found) co_return found.error();
    if (found->is_refusal_outdated) co_return refusal->position;
    boundary = *found;
  }
  ProcessorEvent event{condition.cause, condition.text, EventAction::refused,
                       options.input.partition};
  if (reset == OffsetReset::refuse) co_return options.recovery.fail(ErrorKind::refused, event);
  Result<InputPosition> position = InputPosition(boundary ? boundary->offset : 0);
  if (!boundary) position = co_await input_boundary(cluster, options, reset == OffsetReset::latest);
  if (!position) co_return position;
  if (condition.folded >= *position) position = condition.folded;
  if (condition.may_be_beyond_end) {
    Result<InputPosition> end = co_await input_boundary(cluster, options, true);
    if (!end) co_return end;
    if (*end <= *position) position = end;
  }
  event.action = EventAction::resumed;
  event.topic = options.input.topic;
  event.offset = position->offset;
  warn_of_risk(options, event);
  co_return position;
}

Task<TakenOver> read_partition_state(client::ClusterClient& cluster,
                                     const PartitionOwnerOptions& options) {
  Result<client::FetchedOffset> committed = co_await fetch_stable_offset(cluster, options);
  if (!committed) co_return committed.error();
  if (const std::int64_t format = parse_format(committed->metadata); format > newest_format)
    co_return refuse_format(options, format);
  TakenOver taken;
  taken.topic_ids.input = cluster.topic_id(options.input.topic);
  const std::optional<CommittedState> stored = parse_committed_state(committed->metadata);
  taken.may_adopt = options.verifies_state && options.adoption != 0 && committed->offset >= 0 &&
                    (!stored || stored->adoption != options.adoption);
  const bool has_checksum = options.verifies_state && stored;
  Result<Recovery> recovery = co_await recover_from_compacted_topic(cluster, options, has_checksum);
  if (!recovery) co_return recovery.error();
  if (recovery->format > newest_format) co_return refuse_format(options, recovery->format);
  taken.recovery = std::move(*recovery);
  taken.topic_ids.snapshots = cluster.topic_id(options.snapshots.topic);
  const TopicIds committed_ids = parse_offset_metadata(committed->metadata);
  Uuid last_input = committed_ids.input;
  if (last_input.is_zero() && taken.recovery.newest_source)
    last_input = taken.recovery.newest_source->topic_id;
  if (last_input.is_zero()) last_input = options.last_input_id;
  taken.is_input_recreated = is_recreated(last_input, taken.topic_ids.input);
  taken.starts_over = taken.is_input_recreated && committed->offset < 0 &&
                      options.last_input_id.is_zero() && has_never_folded(taken.recovery);
  if (committed->offset >= 0) taken.offset_metadata = committed->metadata;
  Result<InputPosition> position = co_await resume_position(cluster, options, *committed, taken);
  if (!position) co_return position.error();
  taken.position = *position;
  taken.committed_offset = committed->offset;
  const bool uses_copy = committed->offset < 0 && !taken.offset_metadata.empty();
  taken.is_offset_behind =
      !uses_copy &&
      is_later(folded_position(taken), InputPosition(committed->offset, committed->leader_epoch));
  const bool is_first_start =
      committed->offset < 0 && taken.recovery.records_read == 0 && !uses_copy;
  taken.needs_commit =
      is_first_start ? options.starts_at_end
                     : position->offset != committed->offset || committed_ids != taken.topic_ids;
  co_return taken;
}

}  // namespace fencepost::fencing
