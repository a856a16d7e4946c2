#include "fencing/partition/partition_recovery.h"

#include <algorithm>
#include <utility>

#include "fencing/steps/bad_steps.h"
#include "fencing/takeover.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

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
  if (options.deployment)
    for (const auto& [group, count] : options.deployment->first_partitions)
      if (group == options.owner.group_id && options.owner.input.partition >= count)
        options.owner.starts_at_end = false;
  RecoveryOptions& recovery = options.owner.recovery;
  recovery.fetcher = &services.fetcher;
  recovery.stall_timeout = options.recovery_timeout.value_or(recovery.stall_timeout);
  recovery.should_stop = [this] {
    return is_stopping_() ||
           (is_overdue() && services_.cluster.clock().now() >=
                                progress_at_ + *options_.recovery_timeout + diagnosis_time);
  };
  recovery.on_event = [this](const ProcessorEvent& it) { reporter_.note_recovery_event(it); };
  recovery.on_progress = [this](const RecoveryProgress& it) { note_progress(it); };
  recovery.on_record = nullptr;
  recovery.on_record_view = [this](const protocol::Record& snapshot) {
    state_.table.queue_restore(snapshot);
    if (is_position_record(snapshot))
      state_.has_position_record = snapshot.value.has_value();
    else
      ++restored_;
  };
}

void PartitionRecovery::begin() {
  furthest_offset_ = -1;
  progress_at_ = services_.cluster.clock().now();
  reporter_.set_phase(PartitionPhase::recovering);
}

const PartitionOwnerOptions& PartitionRecovery::prepare() {
  read_.reset();
  is_incremental_ = state_.log_offset >= 0 && state_.table.size() > 0;
  if (!is_incremental_) {
    state_.table.clear();
    state_.log_offset = -1;
    state_.flush_number = 0;
    state_.newest_source = 0;
    state_.position_copy.clear();
    state_.has_position_record = false;
  }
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
  state_.position_copy.clear();
  if (const std::optional<SnapshotSource>& source = read_->newest_source) {
    const bool is_stale =
        is_recreated(source->topic_id, services_.cluster.topic_id(options_.owner.input.topic));
    state_.newest_source = is_stale ? 0 : InputPosition(source->offset + 1, source->leader_epoch);
  }
}

client::Task<std::optional<TakenOver>> PartitionRecovery::attempt(StateStore& store) {
  Result<TakenOver> taken = co_await store.take_over();
  state_.table.finish_restore();
  services_.counters.restored += std::exchange(restored_, 0);
  if (!taken && is_stopping_() && store.is_transactional()) keep_what_was_read();
  if (!taken && (!is_incremental_ || is_retriable(taken.error()))) co_return taken.error();
  Verdict verdict;
  if (taken) {
    // A store that does not use the callbacks returns its snapshots here.
    for (const auto& [key, value] : taken->recovery.snapshots)
      state_.table.restore({.key = SharedBytes::copy_of(key), .value = value});
    state_.flush_number = std::max(state_.flush_number, state_.table.restored_flush_number());
    verdict = verify(*taken, store.is_transactional());
  }
  if (is_incremental_ && verdict.check != Check::verified) {
    state_.log_offset = furthest_offset_ = -1;
    co_return std::optional<TakenOver>();
  }
  if (Result<void> checked = check_deployment(*taken, verdict); !checked) co_return checked.error();
  if (Result<void> checked = check_partitions(*taken); !checked) co_return checked.error();
  if (verdict.check == Check::mismatch) {
    const Result<InputPosition> position = co_await accept_loss(store, *taken, verdict.reason);
    if (!position) co_return position.error();
    taken->position = *position;
  }
  // All that was ever forwarded to a stage is its input, so a later start of the log is a loss.
  if (verdict.check == Check::fresh && options_.deployment && options_.time.has_upstream() &&
      !options_.owner.starts_at_end && taken->position.offset > 0) {
    taken->position = 0;
    store.rewind(taken->position);
  }
  Result<void> adopted;
  const std::function<void()> read_values = [&] { adopted = adopt_headerless(*taken, verdict); };
  if (state_.table.has_headerless()) co_await job_.call("source_in_value", read_values);
  if (!adopted) co_return adopted.error();
  adopt(*taken, verdict);
  if (set_labels(*taken) || (verdict.check != Check::fresh && verdict.check != Check::verified))
    taken->needs_commit = taken->needs_commit || store.is_transactional();
  if (store.is_transactional()) state_.log_offset = taken->recovery.position;
  co_return std::optional(std::move(*taken));
}

PartitionRecovery::Verdict PartitionRecovery::verify(const TakenOver& taken,
                                                     bool is_transactional) const {
  const StateDigest& found = state_.table.digest();
  const bool has_offset = taken.committed_offset >= 0 || !taken.offset_metadata.empty();
  if (!has_offset && taken.recovery.records_read == 0 && found.keys == 0) return {Check::fresh};
  if (taken.starts_over && state_.application_keys() == 0) return {Check::fresh};
  if (!is_transactional)
    return {Check::unverified, "this store keeps no checksum", EventCause::no_checksum};
  if (!has_offset)
    return {Check::unverified, "the group has no offset", EventCause::missing_offset};
  if (std::optional<Verdict> adopted = verify_adoption(taken)) return std::move(*adopted);
  const std::optional<CommittedState> committed = parse_committed_state(taken.offset_metadata);
  if (!committed)
    return {Check::unverified, "the offset was committed without a checksum",
            EventCause::no_checksum};
  // The policy has been applied to that already.
  if (taken.is_input_recreated ||
      is_recreated(parse_offset_metadata(taken.offset_metadata).snapshots,
                   taken.topic_ids.snapshots))
    return {
        Check::unverified, "a topic was recreated",
        taken.is_input_recreated ? EventCause::recreated_input : EventCause::recreated_snapshots};
  if (taken.is_offset_behind || state_.flush_number > committed->flush_number)
    return {Check::unverified, "the offset is behind the snapshots", EventCause::offset_behind};
  if (state_.has_digest(committed->digest)) return {Check::verified};
  return {Check::mismatch, "the snapshots in " + to_string(options_.owner.snapshots) +
                               " do not match the checksum committed with offset " +
                               std::to_string(taken.position.offset) + ": expected " +
                               to_string(committed->digest) + ", found " + to_string(found) +
                               "; snapshots were lost, or written by another program"};
}

// Nothing if there is nothing to adopt.
std::optional<PartitionRecovery::Verdict> PartitionRecovery::verify_adoption(
    const TakenOver& taken) const {
  if (!taken.may_adopt) return std::nullopt;
  const std::optional<CommittedState> committed = parse_committed_state(taken.offset_metadata);
  const StateDigest& found = state_.table.digest();
  std::vector<std::string> changes;
  if (taken.is_input_recreated) changes.emplace_back("the input is another topic");
  if (is_recreated(parse_offset_metadata(taken.offset_metadata).snapshots,
                   taken.topic_ids.snapshots))
    changes.emplace_back("the snapshots are in another topic");
  if (committed && !state_.has_digest(committed->digest))
    changes.push_back("the offset was committed for " + to_string(committed->digest) +
                      ", and the snapshots have " + to_string(found));
  if (!committed && state_.table.has_headerless())
    changes.emplace_back("another program has written snapshots");
  if (changes.empty()) return std::nullopt;
  return Verdict{Check::adopted, join(changes, "; "), EventCause::adopted_state};
}

Result<void> PartitionRecovery::check_deployment(const TakenOver& taken,
                                                 const Verdict& verdict) const {
  const RecoveryOptions& recovery = options_.owner.recovery;
  const std::optional<CommittedState> committed = parse_committed_state(taken.offset_metadata);
  if (committed && options_.deployment && !taken.is_input_recreated &&
      options_.deployment->stamp.number < committed->deployment.oldest)
    return recovery.fail(ErrorKind::refused, replaced_deployment_event());
  // Only offsets tell which of the records above the group's offset have been folded.
  if (verdict.check == Check::adopted && taken.is_input_recreated &&
      !WaitingRange::parse(state_.table.find(watermark_key).state.value_or("")).is_empty())
    return recovery.fail(ErrorKind::refused,
                         {EventCause::recreated_input,
                          "state.adopt cannot tell which records were waiting in the original "
                          "topic; let the original deployment fold them, and copy it again",
                          EventAction::failed});
  return {};
}

// The TopicWatch finds the earlier count in the group's offsets, and a topology in its record.
Result<void> PartitionRecovery::check_partitions(const TakenOver& taken) const {
  const std::optional<CommittedState> copy = parse_committed_state(taken.offset_metadata);
  const std::int32_t count = services_.topics.input_partitions();
  if (taken.committed_offset >= 0 || options_.deployment || !copy ||
      copy->input_partitions >= count)
    return {};
  const PartitionOwnerOptions& owner = options_.owner;
  ProcessorEvent event{EventCause::added_partitions,
                       "topic " + owner.input.topic + " had " +
                           std::to_string(copy->input_partitions) + " of its " +
                           std::to_string(count) +
                           " partitions at the last commit, so keys move away from their state"};
  if (owner.safety.on_added_partitions == AddedPartitions::warn) {
    reporter_.warn(event);
    return {};
  }
  event.action = EventAction::refused;
  return owner.recovery.fail(ErrorKind::refused, event);
}

// A partition with nothing to adopt uses the label up too, or it would excuse a later loss.
bool PartitionRecovery::set_labels(const TakenOver& taken) {
  const CommittedState stored =
      parse_committed_state(taken.offset_metadata).value_or(CommittedState());
  state_.adoption = options_.owner.adoption != 0 ? options_.owner.adoption : stored.adoption;
  state_.deployment = options_.deployment ? options_.deployment->stamp : DeploymentStamp();
  // One copy in each stage is enough for an earlier release, or if the record is lost.
  if (state_.deployment.is_recorded && options_.owner.input.partition > 0)
    state_.deployment.shape.clear();
  return state_.adoption != stored.adoption || state_.deployment != stored.deployment;
}

// An owner that came after us may have committed between our reads of the offset and the snapshots.
client::Task<InputPosition> PartitionRecovery::accept_loss(StateStore& store,
                                                           const TakenOver& taken,
                                                           std::string reason) {
  const Result<void> confirmed = co_await store.confirm_ownership();
  if (!confirmed) co_return confirmed.error();
  ++services_.counters.state_mismatches;
  UnsafeCondition condition;
  condition.cause = EventCause::checksum_mismatch;
  condition.text = std::move(reason);
  condition.folded = folded_position(taken);
  Result<InputPosition> position =
      co_await reset_position(services_.cluster, options_.owner, std::move(condition));
  if (position) store.rewind(*position);
  co_return position;
}

Result<void> PartitionRecovery::adopt_headerless(const TakenOver& taken, const Verdict& verdict) {
  std::optional<InputPosition> fallback;
  if (verdict.check == Check::adopted)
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

void PartitionRecovery::adopt(const TakenOver& taken, const Verdict& verdict) {
  const std::optional<CommittedState> committed = parse_committed_state(taken.offset_metadata);
  if (committed) state_.flush_number = std::max(state_.flush_number, committed->flush_number);
  // Unless the offset belongs to these snapshots, the input resumes where they end.
  const bool has_own_time =
      committed && (verdict.check == Check::verified ||
                    (verdict.check == Check::adopted && !taken.is_offset_behind));
  state_.time = has_own_time ? committed->time : state_.table.restored_time();
  if (taken.starts_over) state_.time = {};
  const std::string_view upstream = state_.table.find(watermark_key).state.value_or("");
  state_.time.upstream = UpstreamTimes(options_.time.upstream_groups, upstream);
  state_.time.waiting = WaitingRange::parse(upstream);
  state_.flushed_time = state_.time;
  if (taken.recovery.newest_source) state_.newest_source = folded_position(taken);
  if (taken.recovery.newest_source || !taken.recovery.position_copy.empty())
    state_.position_copy = taken.recovery.position_copy;
  state_.is_unused = options_.deployment &&
                     (verdict.check == Check::fresh ||
                      (verdict.check == Check::verified && committed && committed->is_unused));
  state_.topic_ids = taken.topic_ids;
  if (!taken.is_input_recreated) options_.owner.last_input_id = taken.topic_ids.input;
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
  if (verdict.check == Check::unverified) line += "; the state is unverified: " + verdict.reason;
  if (verdict.check == Check::adopted) line += ", adopted";
  reporter_.info(
      {verdict.cause, line,
       verdict.check == Check::unverified ? EventAction::unverified : EventAction::reported});
}

}  // namespace fencepost::fencing
