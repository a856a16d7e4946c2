#include "tools/simulation/workloads/processor/checkers/revocation_checker.h"

#include <fmt/format.h>

#include "protocol/messages/add_offsets_to_txn.h"
#include "protocol/messages/add_partitions_to_txn.h"
#include "protocol/messages/end_txn.h"
#include "protocol/messages/init_producer_id.h"
#include "protocol/messages/produce.h"
#include "protocol/messages/txn_offset_commit.h"
#include "tools/simulation/frames.h"

namespace fencepost::simulation {

namespace {

constexpr Duration revocation_time_max = std::chrono::seconds(7);
constexpr Duration stop_time_max = std::chrono::seconds(15);

// Empty for a request that is no part of a transaction.
std::string transactional_id_in(const SharedBytes& request) {
  switch (api_key_in(request)) {
    case protocol::ApiKey::init_producer_id:
      return request_in<protocol::InitProducerIdRequest>(request).transactional_id.value_or("");
    case protocol::ApiKey::add_partitions_to_txn:
      return request_in<protocol::AddPartitionsToTxnRequest>(request).v3_and_below_transactional_id;
    case protocol::ApiKey::add_offsets_to_txn:
      return request_in<protocol::AddOffsetsToTxnRequest>(request).transactional_id;
    case protocol::ApiKey::txn_offset_commit:
      return request_in<protocol::TxnOffsetCommitRequest>(request).transactional_id;
    case protocol::ApiKey::produce:
      return request_in<protocol::ProduceRequest>(request).transactional_id.value_or("");
    case protocol::ApiKey::end_txn:
      return request_in<protocol::EndTxnRequest>(request).transactional_id;
    default:
      return {};
  }
}

}  // namespace

void RevocationChecker::check_request(const HostedProcessor& process, const SharedBytes& request,
                                      Findings& findings) {
  const std::string id = transactional_id_in(request);
  if (id.empty()) return;
  for (const auto& [input, task] : process.processor().tasks())
    if (id.ends_with(fmt::format("-{}", input.partition)) && !task->is_abandoned()) return;
  findings.violate(fmt::format("{} sends {} for {} after it has given that partition up",
                               process.name(), to_string(api_key_in(request)), id));
}

void RevocationChecker::observe(const HostedProcessor& process, Instant now, Findings& findings) {
  if (process.has_ended()) return;
  if (process.is_paused() || process.is_stalled()) *this = {};
  if (process.processor().is_stopping()) {
    stopping_since_ = stopping_since_.value_or(now);
    if (now > *stopping_since_ + stop_time_max)
      findings.violate(process.name() + " does not end in time after stop()");
    return;
  }
  const auto before = std::exchange(revoked_since_, {});
  for (const auto& [input, task] : process.processor().tasks()) {
    if (!task->is_stopping()) continue;
    const Instant since = revoked_since_[input] = before.contains(input) ? before.at(input) : now;
    if (now > since + revocation_time_max)
      findings.violate(process.name() + " holds a rebalance up for " + to_string(input));
  }
}

}  // namespace fencepost::simulation
