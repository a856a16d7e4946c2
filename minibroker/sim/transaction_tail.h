// Follows __transaction_state up to its high watermark. Every state of a transaction passes through
// that log, so none is missed, however short it lasts and even if the coordinator fails over.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "minibroker/broker/replicas.h"
#include "minibroker/events.h"

namespace fencepost::minibroker::sim {

class TransactionTail {
 public:
  // The states that are new since the last call, in the partitions that this broker leads.
  std::vector<TransactionState> read(int broker_id, const Replicas& replicas);
  // The transactional.id that waits for this producer's markers; null if none was seen.
  [[nodiscard]] const std::string* find_prepared(std::int64_t producer_id) const;

 private:
  struct Position {
    std::int32_t leader_epoch = -1;
    std::int64_t offset = 0;
  };

  void read_batch(const SharedBytes& bytes, std::vector<TransactionState>& states);

  std::map<std::int32_t, Position> positions_;
  std::map<std::int64_t, std::string> prepared_;
};

}  // namespace fencepost::minibroker::sim
