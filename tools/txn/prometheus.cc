#include "tools/txn/prometheus.h"

#include <algorithm>

#include "client/admin/log_scan.h"
#include "tools/cli/prometheus_text.h"

namespace fencepost::tools::txn {

client::Task<Backlogs> measure_backlogs(client::ClusterClient& cluster,
                                        client::HangingSearch* search, std::int64_t now_ms) {
  std::map<TopicPartition, client::ActiveProducer> oldest;
  for (const client::HangingTransaction& it : all_open(*search)) {
    client::ActiveProducer& known = oldest.try_emplace(it.partition, it.producer).first->second;
    if (it.producer.current_txn_start_offset < known.current_txn_start_offset) known = it.producer;
  }
  Backlogs backlogs;
  for (const auto& entry : oldest) {
    const Result<client::FetchedBatches> fetched = co_await client::fetch_batches(
        cluster, entry.first, entry.second.current_txn_start_offset, 1);
    if (!fetched) {
      search->could_not_ask.push_back({entry.first, fetched.error(), {}});
      continue;
    }
    std::int64_t began_ms = entry.second.last_timestamp;
    if (!fetched->batches.empty())
      began_ms = std::min(began_ms, fetched->batches.front().header().max_timestamp);
    backlogs[entry.first] = {began_ms < 0 ? 0 : std::max<std::int64_t>(now_ms - began_ms, 0),
                             fetched->high_watermark - fetched->last_stable_offset};
  }
  co_return backlogs;
}

std::string to_prometheus(const client::HangingSearch& search, const Backlogs& backlogs) {
  using namespace prometheus;
  Samples lags;
  Samples hanging;
  std::int64_t oldest_age_ms = 0;
  for (const auto& [partition, backlog] : backlogs) {
    lags[partition_labels(partition)] = static_cast<double>(backlog.unstable_offsets);
    hanging[partition_labels(partition)] = 0;
    oldest_age_ms = std::max(oldest_age_ms, backlog.oldest_age_ms);
  }
  for (const client::HangingTransaction& it : search.found)
    if (it.is_certain) ++hanging[partition_labels(it.partition)];
  const auto certain = std::ranges::count_if(search.found, &client::HangingTransaction::is_certain);
  return gauge("open_transactions", "Open transactions, counted once per partition.",
               unlabelled(search.open_transactions)) +
         gauge("hanging_transactions", "Open transactions that no coordinator will end.",
               unlabelled(certain)) +
         gauge("undetermined_transactions", "Old transactions whose coordinator was not checked.",
               unlabelled(std::ssize(search.found) - certain)) +
         gauge("oldest_open_transaction_age_seconds", "Age of the oldest open transaction.",
               unlabelled(static_cast<double>(oldest_age_ms) / 1000)) +
         gauge("searched_partitions", "Partitions whose leader responded.",
               unlabelled(search.partitions_searched)) +
         gauge("unchecked_partitions", "Partitions that could not be checked.",
               unlabelled(search.could_not_ask.size())) +
         gauge("partition_hanging_transactions", "Hanging transactions of a partition.", hanging) +
         gauge("partition_last_stable_offset_lag", "High watermark minus last stable offset.",
               lags);
}

}  // namespace fencepost::tools::txn
