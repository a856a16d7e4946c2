#include "fencing/partition/partition_recovery.h"

#include <algorithm>
#include <utility>

#include "fencing/partition/count_rule.h"
#include "fencing/steps/bad_steps.h"
#include "fencing/takeover.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

namespace {

// A read that stalls for the recovery timeout needs a moment to diagnose itself.
constexpr Duration diagnosis_time = std::chrono::seconds(2);

}  // namespace

PartitionRecovery::PartitionRecovery(PartitionTaskOptions& options, TaskServices& services,
                                     PartitionState& state, PartitionReporter& reporter,
                                     PartitionJob& job, std::function<bool()> is_stopping)
    : options_(options),
      services_(services),
      state_(state),
      reporter_(reporter),
      job_(job),
      is_stopping_(std::move(is_stopping)) {
  options.owner.verifies_state = true;
  options.owner.describe_state = [this] { return finish_restore(); };
  if (options.deployment) {
    PartitionOwnerOptions& owner = options.owner;
    for (const auto& [group, count] : options.deployment->first_partitions)
      if (group == owner.group_id && owner.input.partition >= count) owner.starts_at_end = false;
    owner.starts_at_zero = options.time.has_upstream();
    owner.deployment = options.deployment->stamp;
    // One copy in each stage is enough if the record is lost.
    if (owner.deployment.is_recorded && owner.input.partition > 0) owner.deployment.shape.clear();
  }
  RecoveryOptions& recovery = options.owner.recovery;
  recovery.fetcher = &services.fetcher;
  recovery.stall_timeout = options.recovery_timeout.value_or(recovery.stall_timeout);
  recovery.should_stop = [this] {
    return is_stopping_() ||
           (is_overdue() && services_.cluster.clock().now() >=
                                progress_at_ + *options_.recovery_timeout + diagnosis_time);
  };
  recovery.on_event = [this](const ProcessorEvent& it) {
    if (it.cause == EventCause::checksum_mismatch) ++services_.counters.state_mismatches;
    reporter_.note_recovery_event(it);
  };
  recovery.on_progress = [this](const RecoveryProgress& it) { note_progress(it); };
  recovery.shows_reserved_keys = true;
  recovery.on_record = nullptr;
  recovery.on_record_view = [this](const protocol::Record& snapshot) {
    state_.table.queue_restore(snapshot);
    note_copy(snapshot);
    has_read_key_ = has_read_key_ || !is_reserved_snapshot(snapshot);
    if (is_position_record(snapshot))
      state_.has_position_record = snapshot.value.has_value();
    else
      ++restored_;
  };
}

void PartitionRecovery::note_copy(const protocol::Record& snapshot) {
  const std::string_view key = snapshot.key ? snapshot.key->text() : std::string_view();
  if (key == carrier_key_) lasting_copy_.clear();
  if (!snapshot.value && !has_source(snapshot))
    has_stray_tombstone_ = true;
  else if (!snapshot.value && is_position_record(snapshot))
    state_.position_copy.clear();
  for (const protocol::RecordHeader& header : snapshot.headers) {
    if (header.key != position_header_name || !header.value) continue;
    // A recovery that continues after an interruption does not read the copy again.
    state_.position_copy = header.value->text();
    has_stray_tombstone_ = false;
    // Release 0.5.0 has kept the source of a flush's last tombstone only on that tombstone.
    if (!snapshot.value && !has_last_source_) lasting_copy_.clear();
    if (!snapshot.value) continue;
    lasting_copy_ = state_.position_copy;
    carrier_key_ = key;
    has_last_source_ = std::ranges::count(snapshot.headers, last_source_header_name,
                                          &protocol::RecordHeader::key) > 0;
  }
}

void PartitionRecovery::begin() {
  furthest_offset_ = -1;
  progress_at_ = services_.cluster.clock().now();
  reporter_.set_phase(PartitionPhase::recovering);
}

const PartitionOwnerOptions& PartitionRecovery::prepare() {
  read_.reset();
  has_stray_tombstone_ = false;
  is_incremental_ = state_.log_offset >= 0 && state_.table.size() > 0;
  if (!is_incremental_) {
    state_.table.clear();
    state_.log_offset = -1;
    state_.flush_number = 0;
    state_.newest_source = 0;
    state_.source_time = {};
    state_.position_copy.clear();
    state_.has_position_record = state_.owes_copy = false;
  }
  lasting_copy_ = state_.position_copy;
  carrier_key_.reset();
  options_.owner.recovery.start_offset = state_.log_offset;
  return options_.owner;
}

void PartitionRecovery::note_progress(const RecoveryProgress& progress) {
  services_.counters.restored += std::exchange(restored_, 0);
  reporter_.status().recovery_lag = std::max<std::int64_t>(progress.target - progress.position, 0);
  reporter_.status().keys = state_.application_keys();
  reporter_.status().state_bytes = static_cast<std::int64_t>(state_.table.memory_bytes());
  read_ = progress;
  const bool is_start = furthest_offset_ < 0;
  if (progress.position <= furthest_offset_) return;
  furthest_offset_ = progress.position;
  progress_at_ = services_.cluster.clock().now();
  if (is_start)
    reporter_.note_busy();
  else
    reporter_.note_progress();
}

bool PartitionRecovery::is_overdue() const {
  return options_.recovery_timeout &&
         services_.cluster.clock().now() >= progress_at_ + *options_.recovery_timeout;
}

std::optional<Error> PartitionRecovery::timeout_error() const {
  if (!is_overdue()) return std::nullopt;
  const std::string& reason = reporter_.status().last_error;
  return Error{ErrorKind::stalled, "the takeover made no progress within the recovery timeout of " +
                                       std::to_string(to_milliseconds(*options_.recovery_timeout)) +
                                       " ms" + (reason.empty() ? "" : ": " + reason)};
}

// An eager rebalance revokes every partition. If this one comes back, its recovery goes on here.
void PartitionRecovery::keep_what_was_read() {
  if (!read_) return;
  state_.log_offset = read_->position;
  if (!read_->newest_source) return;
  state_.newest_source =
      folded_position(read_->newest_source, services_.cluster.topic_id(options_.owner.input.topic));
  state_.source_time = state_.table.restored_time();
}

RestoredState PartitionRecovery::finish_restore() {
  StateTable& table = state_.table;
  table.finish_restore();
  state_.flush_number = std::max(state_.flush_number, table.restored_flush_number());
  return {
      .digest = table.digest(),
      .flush_number = state_.flush_number,
      .reserved_keys = options_.time.has_upstream() ? 1 : 0,
      .has_headerless = table.has_headerless(),
      .ends_in_format_1 = options_.source_in_value && table.ends_headerless(),
      .is_kept = is_incremental_,
      .has_stray_tombstone = has_stray_tombstone_,
      .has_position_record = state_.has_position_record,
      .has_had_keys = has_read_key_,
      .lasting_copy =
          PositionCopy::parse(lasting_copy_ == state_.position_copy ? lasting_copy_ : ""),
  };
}

client::Task<std::optional<TakenOver>> PartitionRecovery::attempt(StateStore& store) {
  Result<TakenOver> taken = co_await store.take_over();
  finish_restore();
  services_.counters.restored += std::exchange(restored_, 0);
  if (!taken && is_stopping_() && store.is_transactional()) keep_what_was_read();
  if (!taken && (!is_incremental_ || is_retriable(taken.error()))) co_return taken.error();
  if (is_incremental_ && (!taken || taken->verdict.action != TakeoverVerdict::Action::resume)) {
    state_.log_offset = furthest_offset_ = -1;
    co_return std::optional<TakenOver>();
  }
  // A store that does not use the callbacks returns its snapshots here.
  for (const auto& [key, value] : taken->recovery.snapshots)
    state_.table.restore({.key = SharedBytes::copy_of(key), .value = value});
  Result<void> checked = check_deployment(*taken);
  if (checked) checked = check_partitions(*taken);
  if (!checked) co_return checked.error();
  Result<void> adopted;
  const std::function<void()> read_values = [&] { adopted = adopt_headerless(*taken); };
  if (state_.table.has_headerless()) co_await job_.call("source_in_value", read_values);
  if (!adopted) co_return adopted.error();
  adopt(*taken);
  report(*taken);
  if (store.is_transactional()) state_.log_offset = taken->recovery.position;
  co_return std::optional(std::move(*taken));
}

Result<void> PartitionRecovery::check_deployment(const TakenOver& taken) const {
  const RecoveryOptions& recovery = options_.owner.recovery;
  const std::optional<CommittedState> committed = parse_committed_state(taken.offset_metadata);
  if (committed && options_.deployment && !taken.is_input_recreated &&
      options_.deployment->stamp.number < committed->deployment.oldest)
    return recovery.fail(ErrorKind::refused, replaced_deployment_event());
  // Only offsets tell which of the records above the group's offset have been folded.
  if (taken.verdict.check == Check::adopted && taken.is_input_recreated &&
      !WaitingRange::parse(state_.table.find(watermark_key).state.value_or("")).is_empty())
    return recovery.fail(ErrorKind::refused,
                         {EventCause::recreated_input,
                          "state.adopt cannot tell which records were waiting in the original "
                          "topic; let the original deployment fold them, and copy it again",
                          EventAction::failed});
  return {};
}

// The TopicWatch has checked the count, but it may have relied on an outdated offset, or have been
// unable to read this partition. A topology finds the earlier count in its record.
Result<void> PartitionRecovery::check_partitions(const TakenOver& taken) {
  const PartitionOwnerOptions& owner = options_.owner;
  const std::optional<CommittedState>& witness = taken.verdict.witness;
  if (options_.deployment || !witness || !taken.recovery.newest_source) return {};
  // The offsets of release 0.6.0 do not say that a partition has had keys.
  const bool is_emptied = has_read_key_ && witness->digest.keys == 0 && !witness->is_emptied;
  const bool is_moved = taken.is_input_recreated;
  if (is_moved ? state_.table.digest().keys == 0 : !taken.verdict.uses_copy && !is_emptied)
    return {};
  // The TopicWatch has no count yet if its lookup has failed.
  std::int32_t count = services_.topics.input_partitions();
  // Only another topic can have fewer partitions; otherwise the metadata is stale.
  if (count == 0 || is_moved) count = services_.cluster.partition_count(owner.input.topic);
  const std::int32_t before = witness->input_partitions;
  if (before == 0 || count == 0 || before == count || (before > count && !is_moved)) return {};
  ProcessorEvent event{EventCause::added_partitions,
                       describe_moved_keys(owner.input.topic, count, before)};
  if (owner.safety.on_added_partitions == AddedPartitions::warn) {
    reporter_.warn(event);
    return {};
  }
  event.action = EventAction::refused;
  return owner.recovery.fail(ErrorKind::refused, event);
}

Result<void> PartitionRecovery::adopt_headerless(const TakenOver& taken) {
  std::optional<InputPosition> fallback;
  if (taken.verdict.check == Check::adopted)
    fallback.emplace(taken.position.offset - 1, taken.position.leader_epoch);
  try {
    const std::optional<std::string> key =
        state_.table.adopt_headerless(options_.source_in_value, taken.is_input_recreated, fallback);
    if (!key) return {};
    has_foreign_snapshot_ = true;
    return malformed(
        "the value of key " + escape_controls(*key) + " in " + to_string(options_.owner.snapshots) +
        (options_.source_in_value
             ? " was not written by a Processor"
             : " has no fencepost.input header; set source_in_value to read such snapshots") +
        (taken.committed_offset >= 0
             ? ". If you have corrected it on purpose, set state.adopt to a new label"
             : ""));
  } catch (...) {
    return malformed("source_in_value failed: " + current_exception_text());
  }
}

void PartitionRecovery::adopt(const TakenOver& taken) {
  const TakeoverVerdict& verdict = taken.verdict;
  const std::optional<CommittedState> committed = parse_committed_state(taken.offset_metadata);
  if (committed) state_.flush_number = std::max(state_.flush_number, committed->flush_number);
  if (taken.recovery.newest_source) {
    state_.newest_source = folded_position(taken);
    state_.source_time = verdict.starts_over ? PartitionTime() : state_.table.restored_time();
  }
  state_.time = verdict.witness && !verdict.is_rewound ? verdict.witness->time : state_.source_time;
  if (verdict.moves_source) {
    state_.newest_source = taken.position;
    state_.source_time = state_.time;
  }
  const std::string_view upstream = state_.table.find(watermark_key).state.value_or("");
  state_.time.upstream = UpstreamTimes(options_.time.upstream_groups, upstream);
  state_.time.waiting = WaitingRange::parse(upstream);
  state_.flushed_time = state_.time;
  if (taken.recovery.newest_source || !taken.recovery.position_copy.empty())
    state_.position_copy = taken.recovery.position_copy;
  state_.is_unused =
      options_.deployment &&
      (verdict.check == Check::fresh ||
       (verdict.check == Check::verified && verdict.witness && verdict.witness->is_unused));
  const CommittedState stored = committed.value_or(CommittedState());
  state_.had_position_record = stored.has_position_record;
  // After a reset of the group, only the copy of the offset knows it.
  state_.had_keys = state_.table.digest().keys > 0 || stored.digest.keys > 0 || stored.is_emptied ||
                    has_read_key_ || (verdict.witness && verdict.witness->is_emptied);
  state_.owes_copy |= verdict.renews_copy;
  state_.adoption = verdict.witness.value_or(stored).adoption;
  if (options_.owner.adoption != 0) state_.adoption = options_.owner.adoption;
  state_.deployment = options_.owner.deployment;
  state_.topic_ids = taken.topic_ids;
  if (!taken.is_input_recreated) options_.owner.last_input_id = taken.topic_ids.input;
}

void PartitionRecovery::report(const TakenOver& taken) {
  const TakeoverVerdict& verdict = taken.verdict;
  ProcessorCounters& counters = services_.counters;
  ++counters.takeovers;
  if (verdict.check == Check::verified) ++counters.verified_takeovers;
  if (verdict.check == Check::unverified || verdict.check == Check::adopted)
    ++counters.unverified_takeovers;
  if (verdict.check == Check::adopted)
    reporter_.warn(
        {verdict.cause, "the state is adopted by state.adopt, although " + verdict.reason,
         EventAction::unverified},
        options_.owner.input.partition);
  reporter_.status().recovery_lag = 0;
  reporter_.status().is_verified =
      verdict.check == Check::fresh || verdict.check == Check::verified;
  std::string line = "taken over at offset " + std::to_string(taken.position.offset) + " with " +
                     std::to_string(state_.application_keys()) + " keys";
  if (verdict.check == Check::verified) line += ", verified by their checksum";
  if (const std::optional<PositionCopy> copy = PositionCopy::parse(state_.position_copy);
      verdict.check == Check::verified && verdict.uses_copy && copy &&
      copy->offset < taken.position.offset)
    line += " only as the state of offset " + std::to_string(copy->offset);
  if (verdict.check == Check::unverified) line += "; the state is unverified: " + verdict.reason;
  if (verdict.check == Check::adopted) line += ", adopted";
  reporter_.info(
      {verdict.check == Check::mismatch ? EventCause::none : verdict.cause, line,
       verdict.check == Check::unverified ? EventAction::unverified : EventAction::reported});
}

}  // namespace fencepost::fencing
