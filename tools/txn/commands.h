// What each command of `fencepost txn` does. All answer an exit code: 0 what was asked held, 1 a
// broker refused it or something hangs, 2 wrong options, 3 the cluster could not be reached.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/admin/transaction_admin.h"
#include "tools/cli/cluster_command.h"

namespace fencepost::tools {

struct TxnOptions {
  ClusterOptions cluster;
  client::TransactionFilter filter;
  std::optional<std::string> transactional_id;
  std::vector<std::string> transactional_ids;
  std::optional<std::string> topic;
  std::optional<std::int32_t> partition;
  std::optional<std::int32_t> broker_id;
  std::optional<std::int64_t> start_offset;
  std::string age_min = "15";  // minutes, or with a unit
  std::string watch;
  bool is_confirmed = false;
  bool is_forced = false;  // override the safety checks
  bool is_json = false;
  bool is_prometheus = false;
  std::optional<std::int64_t> producer_id = std::nullopt;
  std::optional<std::int16_t> producer_epoch = std::nullopt;
  std::optional<std::int32_t> coordinator_epoch = std::nullopt;
};

int list_transactions(const TxnOptions& options);
int describe_transaction(const TxnOptions& options);
int describe_producers(const TxnOptions& options);
int find_hanging(const TxnOptions& options);
// By transactional.id: as fence. By partition and start offset: an abort marker with the epochs
// that the leader tells, if the transaction hangs.
int abort_transaction(const TxnOptions& options);
// Fences the producer of `transactional_id` if it has an ongoing transaction.
int abort_by_transactional_id(const TxnOptions& options);
// Writes the missing commit marker of a hanging transaction that the coordinator committed.
int commit_transaction(const TxnOptions& options);
// InitProducerId for each id, which aborts what its producer left open.
int fence_producers(const TxnOptions& options);

}  // namespace fencepost::tools
