// The first error in a response to an operator's request, wherever that API keeps it.
#pragma once

#include "protocol/messages/alter_partition_reassignments.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_topics.h"
#include "protocol/messages/describe_configs.h"
#include "protocol/messages/elect_leaders.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "protocol/messages/list_partition_reassignments.h"
#include "protocol/messages/list_transactions.h"
#include "protocol/messages/update_features.h"

namespace fencepost::scenario {

struct OperatorError {
  protocol::ErrorCode code = protocol::ErrorCode::none;
  std::string message;

  // Searches a response or a part of one, unless an error is known already.
  template <class Part>
  void find_in(const Part& part) {
    if (code != protocol::ErrorCode::none) return;
    if constexpr (requires { part.error_code; }) code = part.error_code;
    if constexpr (requires { part.error_message; }) {
      if (code != protocol::ErrorCode::none) message = part.error_message.value_or("");
    }
    if constexpr (requires { part.responses; }) find_in(part.responses);
    if constexpr (requires { part.results; }) find_in(part.results);
    if constexpr (requires { part.partitions; }) find_in(part.partitions);
    if constexpr (requires { part.replica_election_results; })
      find_in(part.replica_election_results);
    if constexpr (requires { part.partition_result; }) find_in(part.partition_result);
  }

  template <class Part>
  void find_in(const std::vector<Part>& parts) {
    for (const Part& part : parts) find_in(part);
  }
};

}  // namespace fencepost::scenario
