// Works out whether the coordinator committed or aborted a hanging transaction. A wrong "aborted"
// makes an operator discard committed records, so conflicting evidence always gives "unknown".
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/admin/coordinator_log.h"
#include "client/admin/hanging_transactions.h"
#include "client/admin/open_records.h"

namespace fencepost::client {

enum class Decision { unknown, committed, probably_committed, probably_aborted, aborted };

std::string_view to_string(Decision decision);
bool favors_commit(Decision decision);

struct DecisionFinding {
  Decision decision = Decision::unknown;
  std::string evidence;
  // True for a commit, and for an unknown decision with signs of a commit.
  bool may_be_committed = false;
};

// Weighs the evidence. `history` is an error when the coordinator's log could not be read.
// `transaction_version` is the cluster's feature level.
DecisionFinding infer_decision(const HangingTransaction& hanging, const OpenRecords& records,
                               const Result<ProducerHistory>& history, int transaction_version);

struct Assessment {
  DecisionFinding finding;
  OpenRecords records;
};

// Assesses each transaction, in order, and reads each coordinator log at most once. A log that
// cannot be read weakens the findings and is no error.
Task<std::vector<Assessment>> assess_transactions(ClusterClient& cluster,
                                                  std::vector<HangingTransaction> transactions,
                                                  ReadBudget* budget = nullptr);

}  // namespace fencepost::client
