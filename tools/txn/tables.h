// What `fencepost txn` prints: the columns of Kafka's own tool, from the answers of the brokers.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/admin/decision.h"
#include "client/admin/hanging_transactions.h"
#include "client/admin/transaction_admin.h"
#include "tools/cli/table.h"

namespace fencepost::tools {

Table list_table(const std::vector<client::CoordinatorTransactions>& coordinators);
// `now_ms` is the wall clock in Unix milliseconds.
Table describe_table(const std::vector<client::DescribedTransaction>& transactions,
                     std::int64_t now_ms);
Table producers_table(const client::PartitionProducers& partition);
// Kafka's columns, then the transactional.id if it is known, whether the transaction really hangs,
// and why.
Table hanging_table(const std::vector<client::HangingTransaction>& transactions,
                    std::int64_t now_ms);
// Appends the decision and the record count of one assessment to each row.
Table with_assessments(Table table, const std::vector<client::Assessment>& assessments);

// Why there is nothing to abort of a transaction that is not ongoing. One that is decided may still
// hold readers back.
std::string why_not_open(const client::DescribedTransaction& transaction);

}  // namespace fencepost::tools
