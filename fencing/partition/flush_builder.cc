#include "fencing/partition/flush_builder.h"

#include <algorithm>

namespace fencepost::fencing {

client::Task<FlushBuilder::Counts> FlushBuilder::count_output_partitions() {
  const Counts needed = steps_.output().partitions_needed();
  Counts counts;
  for (const std::string& topic : steps_.output().topics()) {
    const Result<std::int32_t> count =
        co_await services_.topics.output_partitions(topic, needed[counts.size()]);
    if (!count) co_return count.error();
    counts.push_back(*count);
  }
  co_return counts;
}

client::Task<void> FlushBuilder::add_watermarks(OutputRecords& output) {
  for (const std::string& topic : options_.time.downstream_topics) {
    const Result<std::int32_t> count = co_await services_.topics.output_partitions(topic, 1);
    if (!count) co_return count.error();
    if (*count == 0)
      co_return Error{ErrorKind::refused,
                      "topic " + topic + " of time.downstream.topics does not exist"};
    const std::int32_t own = options_.owner.input.partition;
    const WatermarkRecord watermark{
        options_.owner.group_id, own, std::max(services_.topics.input_partitions(), own + 1),
        steps_.downstream_watermark(),
        short_id(options_.owner.input.topic + to_string(state_.topic_ids.input))};
    const protocol::NewRecord record = watermark.encode();
    const bool is_for_all =
        !steps_.is_watermark_routine() || watermark.partitions != last_.input_partitions;
    for (TopicPartition to{topic, 0}; to.partition < *count; ++to.partition)
      if (is_for_all || are_partners({own, watermark.partitions}, {to.partition, *count}) ||
          services_.downstream.awaited_ms(to) <= watermark.watermark.reach_ms())
        output[to].push_back(record);
  }
  co_return Result<void>();
}

client::Task<void> FlushBuilder::call_hook(InputPosition position, std::int64_t offset) {
  Result<void> result;
  if (!options_.before_commit || (position == last_.position && steps_.size().steps == 0))
    co_return result;
  const std::function<void()> hook = [&] {
    try {
      result = options_.before_commit(options_.owner.input.partition, offset);
    } catch (...) {
      result = Error{ErrorKind::io, current_exception_text()};
    }
  };
  co_await job_.call("before_commit", hook);
  job_.report(position.offset);
  // Otherwise the slow hooks of other partitions would use up this one's flush interval.
  job_.match_turn_to_call(options_.flush.interval);
  co_return result;
}

// Before the commit, because the process may die before it learns the outcome.
asio::awaitable<void> FlushBuilder::log_skipped_steps() {
  std::vector<std::string> lines = steps_.skipped().lines();
  if (!lines.empty() && lines != logged_skips_) {
    logged_skips_ = lines;
    const std::int64_t total = services_.counters.bad_records + steps_.bad_steps();
    lines.back() += "; " + std::to_string(total) + " bad in this process so far";
    for (const std::string& line : lines) reporter_.info({.detail = line});
  }
  // A worker passes waiting lines to the application's log before it begins a job.
  const std::function<void()> nothing = [] {};
  if (options_.on_bad_record == BadRecordPolicy::skip && steps_.bad_steps() > 0)
    co_await job_.call("log", nothing);
}

CommittedState FlushBuilder::add_state(Checkpoint& checkpoint, ByteArena& arena, CopyNeed need) {
  carrier_key_.reset();
  std::vector<PackedRecord>& records = checkpoint.packed_snapshots = steps_.snapshots(arena);
  const bool has_keys = state_.table.digest().keys > 0;
  CommittedState committed{
      .digest = state_.table.digest(),
      .flush_number = state_.flush_number + (steps_.source_to_store() ? 1 : 0),
      .input_partitions = services_.topics.input_partitions(),
      .time = state_.time,
      .adoption = state_.adoption,
      .deployment = state_.deployment,
      .awaited_ms = steps_.awaited_ms(),
      .has_position_record = state_.has_position_record,
      .is_unused = state_.is_unused && !steps_.has_call(),
      .is_emptied = !has_keys && (state_.had_keys || !records.empty()),
      .is_count_accepted = services_.topics.is_count_accepted(),
      .ruled_out = services_.ruled_out.to_commit(),
  };
  std::string copy;
  if (need != CopyNeed::none) {
    committed.has_position_record =
        !has_keys && needs_position_record(checkpoint.position, committed);
    if (state_.has_position_record && !committed.has_position_record) {
      const protocol::RecordHeader source =
          source_header(state_.newest_source.offset - 1, state_.newest_source.leader_epoch,
                        to_string(state_.topic_ids.input));
      records.emplace(records.begin(), arena, protocol::no_timestamp, position_key, std::nullopt,
                      std::span(&source, 1));
    }
    const auto has_value = [](const PackedRecord& it) { return it.value().has_value(); };
    if (std::ranges::none_of(records, has_value) &&
        is_copy_due(checkpoint.position, committed, need))
      add_carrier(records, arena, committed.has_position_record);
    copy = copy_of(checkpoint.position, committed);
  }
  add_last_headers(records, arena, committed.flush_number, copy);
  checkpoint.offset_metadata = to_offset_metadata(state_.topic_ids, committed);
  return committed;
}

// It leaves out what a takeover sets anew, and the id of the topic that it is stored in.
std::string FlushBuilder::copy_of(InputPosition position, CommittedState committed) const {
  committed.deployment = {};
  committed.awaited_ms = 0;
  committed.ruled_out = 0;
  committed.has_position_record = false;
  committed.is_kept_exact = options_.owner.safety.on_missing_offset == OffsetReset::earliest;
  return PositionCopy{position.offset, position.leader_epoch,
                      to_offset_metadata({state_.topic_ids.input}, committed)}
      .text();
}

bool FlushBuilder::drop_refused_carrier(const WriteOutcome& outcome) {
  if (!carrier_key_ || !client::is_too_large(outcome.error_code) || outcome.refused_records.empty())
    return false;
  const client::RefusedRecord& refused = outcome.refused_records.front();
  if (refused.partition != options_.owner.snapshots ||
      PackedRecord::view(refused.record.key) != carrier_key_)
    return false;
  refused_carrier_bytes_ =
      carrier_key_->size() + PackedRecord::view(refused.record.value).value_or("").size();
  reporter_.warn({EventCause::flush_failed,
                  "an unchanged key is too large to carry the copy of the offset, so a tombstone "
                  "carries it, which compaction can remove; raise max.message.bytes or "
                  "segment.bytes, and restart: " +
                      outcome.text},
                 static_cast<int>(outcome.error_code));
  return true;
}

// Its empty value troubles other readers, so by default a partition that has read nothing has none.
bool FlushBuilder::needs_position_record(InputPosition position,
                                         const CommittedState& committed) const {
  return options_.owner.safety.on_missing_offset == OffsetReset::earliest || steps_.has_call() ||
         committed.flush_number > 0 ||
         ((state_.has_position_record || state_.had_position_record) && position.offset > 0);
}

bool FlushBuilder::is_copy_due(InputPosition position, const CommittedState& committed,
                               CopyNeed need) const {
  constexpr std::int64_t watermark_offsets_max = 1'000;
  // With the old count, a reset of the group would bring back a refusal that was overruled.
  const bool has_grown =
      last_.input_partitions > 0 && committed.input_partitions > last_.input_partitions;
  if (state_.owes_copy || has_grown) return true;
  if (!steps_.keeps_exact_copy()) return false;
  if (committed.has_position_record != state_.has_position_record) return true;
  if (committed.flush_number > state_.flush_number || steps_.has_call()) return true;
  const std::optional<PositionCopy> stored = PositionCopy::parse(state_.position_copy);
  if (!stored) return true;
  if (need == CopyNeed::routine)
    return position.offset - stored->offset >
           (options_.time.has_upstream() ? watermark_offsets_max : 0);
  // An offset reset drops the leader epoch.
  if (position.leader_epoch < 0) position.leader_epoch = stored->leader_epoch;
  return copy_of(position, committed) != state_.position_copy;
}

// Other programs decode the values of this topic, so a live key is written again if there is one.
void FlushBuilder::add_carrier(std::vector<PackedRecord>& records, ByteArena& arena,
                               bool is_position_record) {
  const StateTable& table = state_.table;
  StateTable::Slot carrier{.key = position_key};
  if (is_position_record) carrier.state = "";
  if (table.digest().keys > 0) {
    carrier = table.find(watermark_key);
    if (!carrier.state) carrier = table.find_small();
    if (carrier.key.size() + carrier.state.value_or("").size() < refused_carrier_bytes_)
      carrier_key_ = carrier.key;
    else
      carrier = {.key = takeover_probe_key};
  }
  if (!carrier.state && !records.empty()) return;
  std::vector<protocol::RecordHeader> headers;
  // A headerless value may be ahead of that source.
  if (!table.is_headerless(carrier.key)) headers.push_back(newest_source());
  if (carrier.timer_ms != StateTable::no_timer)
    headers.push_back(
        {std::string(timer_header_name), SharedBytes::copy_of(std::to_string(carrier.timer_ms))});
  records.emplace_back(arena, protocol::no_timestamp, carrier.key, carrier.state, headers);
}

// Compaction may remove a tombstone with its headers, so the last record with a value gets them
// too.
void FlushBuilder::add_last_headers(std::vector<PackedRecord>& records, ByteArena& arena,
                                    std::int64_t flush_number, const std::string& copy) const {
  protocol::NewRecord record;
  const auto add = [&record](std::string_view name, const std::string& value) {
    record.headers.push_back({std::string(name), SharedBytes::copy_of(value)});
  };
  for (auto it = records.rbegin(); it != records.rend() && !record.value; ++it) {
    it->unpack(record);
    if (!record.value && it != records.rbegin()) continue;
    const protocol::RecordHeader source = newest_source();
    const bool has_source =
        it == records.rbegin() && std::ranges::count(record.headers, source) > 0;
    if (flush_number > 0) add(flush_header_name, std::to_string(flush_number));
    if (options_.time.is_event_time)
      add(time_header_name, (steps_.source_to_store() ? state_.time : state_.source_time).text());
    if (!copy.empty()) add(position_header_name, copy);
    if (!has_source) record.headers.push_back({std::string(last_source_header_name), source.value});
    *it = PackedRecord(arena, record);
  }
}

// Input without an effect does not move it, because it limits how far an operator can rewind.
protocol::RecordHeader FlushBuilder::newest_source() const {
  const InputPosition& folded = state_.newest_source;
  const InputPosition source =
      steps_.source_to_store().value_or(InputPosition(folded.offset - 1, folded.leader_epoch));
  return source_header(source.offset, source.leader_epoch, to_string(state_.topic_ids.input));
}

}  // namespace fencepost::fencing
