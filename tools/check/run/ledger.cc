#include "tools/check/run/ledger.h"

#include <utility>

#include "fencing/stored_positions.h"

namespace fencepost::check {

namespace {

// Where several groups read a partition, the slowest counts. A group without members counts only
// if no other has any, because it may have been abandoned.
Offsets committed_offsets(const std::vector<minibroker::GroupState>& groups) {
  Offsets active;
  Offsets inactive;
  for (const minibroker::GroupState& group : groups)
    for (const minibroker::CommittedOffset& it : group.offsets) {
      if (it.is_pending) continue;
      Offsets& offsets = group.members.empty() ? inactive : active;
      std::int64_t& offset = offsets.try_emplace({it.topic, it.partition}, it.offset).first->second;
      offset = std::min(offset, it.offset);
    }
  active.merge(inactive);
  return active;
}

}  // namespace

bool Ledger::update(Brokers& cluster, const std::set<std::string>& consumed) {
  // First, so that the output of every finished record is read too.
  const std::vector<minibroker::PartitionState> partitions = cluster.partitions();
  for (const minibroker::PartitionState& state : partitions)
    if (state.topic == minibroker::share_group_state_topic) read_share_state(cluster, state);
  for (const minibroker::PartitionState& state : partitions) {
    const bool is_consumed = options_.is_input(state.topic) || consumed.contains(state.topic);
    if (minibroker::is_internal_topic(state.topic)) continue;
    const TopicPartition partition{state.topic, state.index};
    const Log& log = logs_[partition];
    const auto batches = protocol::open_batches(cluster.replicated_batches(state, log.next_offset));
    for (const protocol::RecordBatchView& batch : *batches) read_batch(partition, batch);
    if (is_consumed) ends_[partition] = log.end;
  }
  const Offsets previous = std::exchange(committed_, committed_offsets(cluster.groups()));
  for (const auto& [partition, log] : logs_)
    if (const auto position = shares_.position(partition, log.committed)) {
      std::int64_t& offset = committed_.try_emplace(partition, *position).first->second;
      offset = std::min(offset, *position);
    }
  for (const auto& [partition, offset] : committed_) committed_topics_.insert(partition.topic);
  return std::exchange(has_new_value_, false) || previous != committed_;
}

void Ledger::read_share_state(Brokers& cluster, const minibroker::PartitionState& state) {
  std::int64_t& next_offset = logs_[{state.topic, state.index}].next_offset;
  const auto batches = protocol::open_batches(cluster.replicated_batches(state, next_offset));
  for (const protocol::RecordBatchView& batch : *batches) {
    next_offset = batch.header().last_offset() + 1;
    if (const auto records = batch.records())
      for (const protocol::Record& it : *records)
        shares_.read(it, [&cluster](const Uuid& id) { return cluster.topic_name(id); });
  }
}

bool Ledger::set_observed(RecordList lines, bool is_initial) {
  const bool has_changed =
      !std::ranges::equal(lines, observed_, {}, &TopicRecord::payload, &TopicRecord::payload);
  observed_ = std::move(lines);
  if (has_changed) ++observed_changes_;
  has_observed_change_ |= has_changed && !is_initial;
  return has_changed;
}

void Ledger::read_batch(const TopicPartition& partition, const protocol::RecordBatchView& batch) {
  Log& log = logs_[partition];
  const protocol::RecordBatchHeader& header = batch.header();
  log.next_offset = header.last_offset() + 1;
  if (header.is_control_batch()) {
    const std::optional<protocol::EndTransactionMarker> marker = read_marker(batch).value();
    if (marker && marker->type == protocol::ControlType::commit)
      for (const TopicRecord& record : log.open[header.producer_id]) commit(log, record);
    log.open.erase(header.producer_id);
    return;
  }
  const Result<std::vector<protocol::Record>> records = batch.records();
  if (!records) return;
  for (const protocol::Record& it : *records) {
    // How often a Processor writes its position depends on timing, so that is no result.
    if (is_superseded(it) || fencing::is_position_record(it)) continue;
    TopicRecord record{partition,
                       {to_nullable(it.key), to_nullable(it.value)},
                       it.timestamp,
                       it.offset,
                       it.headers};
    if (header.is_transactional())
      log.open[header.producer_id].push_back(std::move(record));
    else
      commit(log, record);
  }
}

void Ledger::commit(Log& log, const TopicRecord& record) {
  log.end = std::max(log.end, record.offset + 1);
  log.committed.emplace(record.offset, record);
  if (options_.is_dead_letter(record.partition.topic)) ++dead_letter_count_;
  if (!options_.is_output(record.partition.topic)) return;
  ++output_count_;
  const auto& [key, value] = record.payload;
  has_new_value_ |= std::exchange(log.last_values[key], value) != value;
}

Output Ledger::output() const {
  Output output;
  for (const std::string& topic : options_.outputs) output[topic];
  if (!options_.observe_command.empty()) output[observed_topic] = observed_;
  for (const auto& [partition, log] : logs_)
    if (options_.is_output(partition.topic))
      for (const auto& [offset, record] : log.committed) output[partition.topic].push_back(record);
  return output;
}

Output Ledger::topics() const {
  Output topics;
  for (const auto& [partition, log] : logs_)
    for (const auto& [offset, record] : log.committed) topics[partition.topic].push_back(record);
  return topics;
}

RecordList Ledger::last_records(const std::string& topic) const {
  RecordList records;
  for (const auto& [partition, log] : logs_)
    if (partition.topic == topic && !log.committed.empty())
      records.push_back(log.committed.rbegin()->second);
  return records;
}

bool Ledger::has_lag(const std::string& topic) const {
  for (const auto& [partition, log] : logs_)
    if (partition.topic == topic &&
        log.end > (committed_.contains(partition) ? committed_.at(partition) : 0))
      return true;
  return false;
}

Offsets Ledger::lags() const {
  Offsets lags;
  for (const auto& [partition, end] : ends_)
    if (end > 0)
      lags[partition] = end - (committed_.contains(partition) ? committed_.at(partition) : 0);
  return lags;
}

bool Ledger::are_offsets_complete() const {
  const Offsets all = lags();
  return !all.empty() && std::ranges::all_of(all, [](const auto& it) { return it.second <= 0; });
}

}  // namespace fencepost::check
