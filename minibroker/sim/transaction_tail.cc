#include "minibroker/sim/transaction_tail.h"

#include <algorithm>
#include <limits>

#include "minibroker/base/internal_topics.h"
#include "minibroker/transaction/transaction_log.h"

namespace fencepost::minibroker::sim {

std::vector<TransactionState> TransactionTail::read(int broker_id, const Replicas& replicas) {
  std::vector<TransactionState> states;
  const auto& all = replicas.all();
  const auto end =
      all.upper_bound({transaction_state_topic, std::numeric_limits<std::int32_t>::max()});
  for (auto it = all.lower_bound({transaction_state_topic, 0}); it != end; ++it) {
    const auto& [partition, replica] = *it;
    const PartitionLog& log = replica.log;
    if (replica.leader_id != broker_id || log.batches().empty()) continue;
    Position& position = positions_[partition.partition];
    if (replica.leader_epoch < position.leader_epoch) continue;
    // After an unclean election, offsets that were read are written again.
    if (replica.leader_epoch > position.leader_epoch)
      position = {replica.leader_epoch, std::min(position.offset, replica.leader_epoch_start)};
    if (position.offset >= log.high_watermark()) continue;
    const std::size_t last = log.batches().find(log.high_watermark());
    for (std::size_t i = log.batches().find(position.offset); i < last; ++i)
      read_batch(log.batches().bytes(i), states);
    position.offset = log.high_watermark();
  }
  return states;
}

void TransactionTail::read_batch(const SharedBytes& bytes, std::vector<TransactionState>& states) {
  using transaction::TransactionStatus;
  const auto records = protocol::RecordBatchView::open(bytes).value().records();
  if (!records) return;
  for (const protocol::Record& record : *records) {
    const auto entry = transaction::read_log_record(record);
    if (!entry || !*entry) continue;
    const auto& [transactional_id, values] = **entry;
    TransactionState& state = states.emplace_back();
    state.transactional_id = transactional_id;
    state.state = to_string(values ? values->status : TransactionStatus::dead);
    if (!values) continue;
    state.producer_id = values->producer_id;
    state.producer_epoch = values->producer_epoch;
    state.timeout = values->timeout;
    state.started = values->started;
    for (const TopicPartition& it : values->partitions) state.partitions.push_back(to_string(it));
    if (values->status == TransactionStatus::prepare_commit ||
        values->status == TransactionStatus::prepare_abort)
      prepared_[values->producer_id] = transactional_id;
    else
      prepared_.erase(values->producer_id);
  }
}

const std::string* TransactionTail::find_prepared(std::int64_t producer_id) const {
  const auto found = prepared_.find(producer_id);
  return found == prepared_.end() ? nullptr : &found->second;
}

}  // namespace fencepost::minibroker::sim
