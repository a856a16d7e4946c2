#include "tools/scenario/verbs/tables.h"

#include <algorithm>

#include "tools/scenario/properties/snapshots.h"

namespace fencepost::scenario {

std::map<std::string, std::string> Tables::rows(const TopicPartition& table) const {
  const auto at = rows_.find(table);
  return at == rows_.end() ? std::map<std::string, std::string>() : at->second;
}

std::optional<std::string> Tables::write(const TableWrite& change) {
  const auto [table, is_new] = rows_.try_emplace(change.table);
  std::map<std::string, std::string>& stored = table->second;
  for (const auto& [key, position] : change.positions_max)
    if (const auto at = stored.find(key);
        at != stored.end() && snapshot_offset(at->second) > position)
      return key + "=" + at->second;
  Logs logs = logs_ == nullptr ? Logs() : *logs_;
  auto log = logs.begin() + std::distance(rows_.begin(), table);
  if (is_new)
    log = logs.insert(log, {.topic = change.table.topic, .index = change.table.partition});
  minibroker::BatchSummary& batch = log->batches.emplace_back();
  batch.base_offset = log->log_end_offset;
  for (const KeyValue& row : change.rows) {
    if (row.value)
      stored[*row.key] = *row.value;
    else
      stored.erase(*row.key);
    batch.records.push_back(*row.key + "=" + row.value.value_or("null"));
    batch.last_offset = log->log_end_offset++;
  }
  log->last_stable_offset = log->high_watermark = log->log_end_offset;
  logs_ = std::make_shared<const Logs>(std::move(logs));
  return std::nullopt;
}

}  // namespace fencepost::scenario
