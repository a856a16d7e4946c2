// How the evidence about a hanging transaction is weighed, including incomplete evidence.
#include "client/admin/decision.h"

#include "minibroker/base/internal_topics.h"
#include "protocol/coordinator_partition.h"
#include "tests/catch.h"

namespace fencepost::client {
namespace {

// One record of epoch 5, written at 10 s.
struct Evidence {
  Evidence() {
    hanging.reason = "it hangs";
    hanging.producer.producer_epoch = records.first_epoch = 5;
    hanging.producer.last_timestamp = records.first_timestamp_ms = 10'000;
    records.count = 1;
  }
  void log_commit(int epoch, std::int64_t time_ms, bool bumps_epoch = false) {
    history->decisions[hanging.partition].push_back({true, epoch, time_ms, bumps_epoch});
  }
  void log_abort(int epoch, std::int64_t time_ms, bool bumps_epoch = false) {
    history->decisions[hanging.partition].push_back({false, epoch, time_ms, bumps_epoch});
  }
  void only_state(const std::string& name, std::int64_t start_ms) {
    history = Error{ErrorKind::refused, "no ACL"};
    auto& state = hanging.described.emplace().state;
    state.transaction_state = name;
    state.producer_epoch = 5;
    state.transaction_start_time_ms = start_ms;
  }
  [[nodiscard]] std::string verdict(int transaction_version = 0) const {
    const DecisionFinding it = infer_decision(hanging, records, history, transaction_version);
    if (it.decision == Decision::unknown && it.may_be_committed) return "needs force";
    return std::string(to_string(it.decision));
  }

  HangingTransaction hanging;
  OpenRecords records;
  Result<ProducerHistory> history = ProducerHistory();
};

}  // namespace

TEST_CASE("Under transaction version 2 the epoch identifies the decision", "[decision]") {
  Evidence it;
  it.log_abort(5, 9'990, true);
  it.log_commit(6, 10'010, true);
  it.log_abort(7, 10'020, true);
  CHECK(it.verdict(2) == "committed");
}

TEST_CASE("Commits whose markers arrived do not count against an abort", "[decision]") {
  Evidence it;
  it.log_commit(5, 2'000);
  it.log_commit(5, 9'000);
  it.records.previous_marker = WrittenMarker{true, 9'005, 0};
  it.log_abort(6, 70'000);
  CHECK(it.verdict() == "probably aborted");
}

TEST_CASE("A leader's fast clock does not hide a lost commit", "[decision]") {
  Evidence it;
  it.log_commit(5, 9'900);
  it.records.previous_marker = WrittenMarker{true, 10'400, 0};
  it.log_commit(5, 10'010);
  it.log_abort(5, 40'000);
  CHECK(it.verdict() == "needs force");
}

TEST_CASE("A write after a delivered commit is not called committed", "[decision]") {
  Evidence it;
  it.log_commit(5, 9'900);
  it.records.previous_marker = WrittenMarker{true, 9'950, 0};
  CHECK(it.verdict() == "needs force");
  it.log_commit(5, 9'940);
  CHECK(it.verdict() == "needs force");
}

TEST_CASE("An abort in a compacted log proves nothing", "[decision]") {
  Evidence it;
  it.log_abort(6, 70'000, GENERATE(false, true));
  it.history->complete_since_ms = 60'000;
  CHECK(it.verdict() == "needs force");
}

TEST_CASE("Without the log only a matching commit counts as a decision", "[decision]") {
  Evidence it;
  it.only_state("CompleteCommit", 10'000);
  CHECK(it.verdict() == "probably committed");
  it.only_state("CompleteCommit", 60'000);
  CHECK(it.verdict() == "needs force");
  it.only_state("CompleteAbort", 10'000);
  CHECK(it.verdict() == "unknown");
  CHECK(it.verdict(2) == "needs force");
  it.history = Error{ErrorKind::stalled, "timeout"};
  CHECK(it.verdict() == "needs force");
}

TEST_CASE("Client and broker map a key to the same coordinator partition", "[decision]") {
  for (const char* key : {"", "uniform", "polygenelubricants", "é€😀"})
    CHECK(protocol::partition_for_key(key, 50) == minibroker::coordinator_partition(key, 50));
}

}  // namespace fencepost::client
