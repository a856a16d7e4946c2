#include "tools/scenario/report/timeline/log_change.h"

#include <fmt/format.h>

#include <set>

#include "minibroker/base/internal_topics.h"
#include "minibroker/broker/replicas.h"
#include "minibroker/log/own_batches.h"
#include "minibroker/transaction/transaction_log.h"
#include "protocol/base/utf8.h"

namespace fencepost::scenario {

namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t event_batches_max = 60;
constexpr std::size_t batch_records_max = 3;
constexpr std::size_t record_text_max = 80;

std::string_view meaning_of(minibroker::transaction::TransactionStatus status) {
  using enum minibroker::transaction::TransactionStatus;
  switch (status) {
    case empty:
      return "no transaction is open";
    case ongoing:
      return "the transaction is open";
    case prepare_commit:
      return "the decision is to commit, and markers come next";
    case prepare_abort:
      return "the decision is to abort, and markers come next";
    case complete_commit:
    case complete_abort:
      return "the transaction is over for the coordinator";
    case dead:
    case prepare_epoch_fence:
      break;
  }
  return "the id is not in use";
}

void add_coordinator_entries(const protocol::RecordBatchView& batch, Json& entries,
                             TimelineEvent& event) {
  const auto records = batch.records();
  if (!records) return;
  for (const protocol::Record& record : *records) {
    const auto read = minibroker::transaction::read_log_record(record);
    if (!read || !*read) continue;
    const auto& [id, values] = **read;
    event.label = values ? to_string(values->status) : "Expired";
    event.text = fmt::format("The coordinator logs {} for {}: {}.", event.label, id,
                             values ? meaning_of(values->status) : "it forgets the id");
    Json& entry = entries.emplace_back();
    entry["offset"] = record.offset;
    entry["state"] = event.label;
    entry["id"] = id;
    if (!values) continue;
    entry["producer"] = values->producer_id;
    entry["epoch"] = values->producer_epoch;
    for (const TopicPartition& it : values->partitions)
      entry["partitions"].push_back(to_string(it));
  }
}

void describe_marker(const protocol::RecordBatchView& batch, const TopicPartition& partition,
                     Json& entry, TimelineEvent& event) {
  entry["state"] = "other_control";
  const auto marker = protocol::read_marker(batch);
  if (!marker || !*marker) return;
  const bool is_commit = (*marker)->type == protocol::ControlType::commit;
  const bool is_offsets = partition.topic == minibroker::consumer_offsets_topic;
  const char* name = is_commit ? "COMMIT" : "ABORT";
  entry["state"] = is_commit ? "commit_marker" : "abort_marker";
  event.label = fmt::format("{} in {}", name, is_offsets ? "offsets log" : to_string(partition));
  event.text = fmt::format("The leader of {} appends the {} marker at offset {}.",
                           to_string(partition), name, batch.header().base_offset);
}

void add_batch_entry(const protocol::RecordBatchView& batch, const TopicPartition& partition,
                     Json& entries, TimelineEvent& event) {
  const protocol::RecordBatchHeader& header = batch.header();
  Json& entry = entries.emplace_back();
  entry["offset"] = header.base_offset;
  if (header.last_offset() != header.base_offset) entry["last"] = header.last_offset();
  if (header.has_producer_id()) {
    entry["producer"] = header.producer_id;
    entry["epoch"] = header.producer_epoch;
  }
  if (header.is_control_batch()) return describe_marker(batch, partition, entry, event);
  entry["state"] = header.is_transactional() && header.has_producer_id() ? "open" : "plain";
  if (minibroker::is_internal_topic(partition.topic)) return;
  if (header.has_producer_id()) entry["sequence"] = header.base_sequence;
  event.is_minor = true;
  event.label = "Append to " + to_string(partition);
  event.text =
      fmt::format("The leader of {} appends {} record{} at offset {}.", to_string(partition),
                  header.record_count, header.record_count == 1 ? "" : "s", header.base_offset);
  const auto records = batch.records();
  if (!records) return;
  for (std::size_t i = 0; i < std::min(records->size(), batch_records_max); ++i)
    entry["records"].push_back(clipped(readable_or_null((*records)[i].key), record_text_max) + "=" +
                               clipped(readable_or_null((*records)[i].value), record_text_max));
  if (records->size() > batch_records_max) entry["more"] = records->size() - batch_records_max;
}

// These hold the last stable offset back, so they are listed however old they are.
std::set<std::size_t> first_open_batches(const minibroker::PartitionLog& log) {
  std::set<std::size_t> indexes;
  for (const auto& [producer_id, entry] : log.producers())
    if (const auto first = entry.transaction_first_offset;
        first && *first >= log.log_start_offset())
      indexes.insert(log.batches().find(*first));
  return indexes;
}

void describe_rewrite(const ChangedReplica& changed, TimelineEvent& event) {
  const std::int64_t end = changed.replica->log.log_end_offset();
  const std::string name = to_string(changed.partition);
  event.is_minor = false;
  if (end < changed.previous_end) {
    event.label = name + " truncated";
    event.text = fmt::format("Broker {} loses everything in {} from offset {} on.",
                             changed.broker_id, name, end);
  } else {
    event.label = name + " cleaned";
    event.text = fmt::format("Broker {} removes records from {}.", changed.broker_id, name);
  }
}

}  // namespace

TimelineEvent log_change(const ChangedReplica& changed, bool is_leader) {
  TimelineEvent event{TimelineEvent::Kind::log};
  event.key = fmt::format("{}:{}", to_string(changed.partition), changed.broker_id);
  if (changed.replica == nullptr) return event;
  const minibroker::PartitionLog& log = changed.replica->log;
  const minibroker::BatchStore& batches = log.batches();
  const std::string& topic = changed.partition.topic;
  const bool is_coordinator_log = topic == minibroker::transaction_state_topic;
  const std::size_t first =
      batches.find(changed.is_rewritten ? log.log_start_offset() : changed.previous_end);
  const std::size_t count = std::min(batches.size() - first, event_batches_max);
  Json entries = Json::array();
  if (first + count < batches.size())
    for (const std::size_t i : first_open_batches(log))
      if (i < batches.size() - count)
        add_batch_entry(minibroker::open_own(batches.bytes(i)), changed.partition, entries, event);
  for (std::size_t i = batches.size() - count; i < batches.size(); ++i) {
    const protocol::RecordBatchView batch = minibroker::open_own(batches.bytes(i));
    if (is_coordinator_log)
      add_coordinator_entries(batch, entries, event);
    else
      add_batch_entry(batch, changed.partition, entries, event);
  }
  event.value["end"] = log.log_end_offset();
  event.value["high"] = log.high_watermark();
  event.value["stable"] = log.last_stable_offset();
  event.value["synced"] = changed.replica->synced_offset;
  event.value["added"] = std::move(entries);
  if (changed.is_rewritten || first + count < batches.size()) event.value["replaces"] = true;
  if (!is_leader) event.label = event.text = "";
  if (changed.is_rewritten) describe_rewrite(changed, event);
  const char* role = topic == minibroker::consumer_offsets_topic ? "groups" : "leader";
  if (is_coordinator_log) role = "transactions";
  if (!event.label.empty())
    event.lane = fmt::format("{}:{}", is_leader ? role : "broker", changed.broker_id);
  return event;
}

}  // namespace fencepost::scenario
