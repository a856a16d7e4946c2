// The edge of the blocking interface: a Problem becomes a next step, and a text that ends with it.
#pragma once

#include "client/routing/problem.h"
#include "client/status.h"
#include "protocol/topic_partition.h"

namespace fencepost::client {

NextStep next_step_of(const Problem& problem);
Status status_of(const Failure& failure);
// The refusals of the three rules in client/TRANSACTIONS.md.
Problem voided_records();
Problem unfinished_loop(const TopicPartition& partition);
Problem seek_behind_commit(const TopicPartition& partition, std::int64_t committed);
// For the result of close(): a problem that only an open client could overcome gets this remedy.
Failure after_closing(Failure failure, const char* remedy);

}  // namespace fencepost::client
