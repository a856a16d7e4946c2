// The request history, the rule fields that aim a fault, and direct expiry, in virtual time.
#include "minibroker/sim/history.h"

#include "protocol/messages/end_txn.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/metadata.h"
#include "tests/minibroker/cluster_fixture.h"

#include "tests/catch.h"

namespace fencepost::minibroker::sim {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;
using Texts = std::vector<std::string>;

struct HistoryBench : ClusterFixture {
  HistoryBench() : ClusterFixture(settings_of(3)) { cluster.keep_history(1 << 20); }

  [[nodiscard]] int leader() const { return state_of(*this).leader_id; }
  void produce() {
    send(to(leader()), produce_request("state", "v"), 9);
    settle();
  }
  // Returns the request that would commit the transaction.
  protocol::EndTxnRequest open_transaction() {
    const auto producer = call(coordinator("t"), init_request("t"), 4);
    auto request = produce_request("state", "v", in_transaction_of(producer));
    request.transactional_id = "t";
    REQUIRE(error_of(call(leader(), request, 12)) == ErrorCode::none);
    return {"t", producer.producer_id, producer.producer_epoch, true, {}};
  }
  [[nodiscard]] RecordedRequest last(ApiKey api_key) const {
    std::optional<RecordedRequest> found;
    for (const HistoryEntry& entry : cluster.history()->entries())
      if (const auto* it = std::get_if<RecordedRequest>(&entry.content))
        if (it->request.api_key == api_key) found = *it;
    return found.value();
  }
  [[nodiscard]] Texts states() const {
    Texts found;
    for (const HistoryEntry& entry : cluster.history()->entries())
      if (const auto* it = std::get_if<RecordedTransaction>(&entry.content))
        found.push_back(it->state.state);
    return found;
  }
};

TEST_CASE_METHOD(HistoryBench, "The history has each request and state of a commit", "[history]") {
  call(coordinator("t"), open_transaction(), 5);
  settle();
  CHECK(states() == Texts{"Empty", "Ongoing", "PrepareCommit", "CompleteCommit"});
  CHECK(last(ApiKey::end_txn).request.producer_epoch == 0);
  CHECK(last(ApiKey::end_txn).response->producer_epoch == 1);
  CHECK(last(ApiKey::write_txn_markers).request.transactional_id == "t");
  CHECK(last(ApiKey::write_txn_markers).outcome == RequestOutcome::ok);
  CHECK(to_string(*last(ApiKey::produce).response) == "ok state-0@0");
  CHECK_THROWS(last(ApiKey::fetch));  // of the followers
}

TEST_CASE_METHOD(HistoryBench, "A coordinator crash neither hides nor repeats a state",
                 "[history]") {
  const auto commit = open_transaction();
  cluster.crash_at({GENERATE("replicated_prepare_commit", "after_markers")});
  send(to(coordinator("t")), commit, 5);
  advance(std::chrono::seconds(12));
  CHECK(states() == Texts{"Empty", "Ongoing", "PrepareCommit", "CompleteCommit"});
}

TEST_CASE_METHOD(HistoryBench, "An expired transaction aborts and cannot commit", "[history]") {
  CHECK_FALSE(cluster.expire_transaction("t", now));
  const auto commit = open_transaction();
  CHECK(cluster.expire_transaction("t", now));
  CHECK_FALSE(cluster.expire_transaction("t", now));
  settle();
  CHECK(states() == Texts{"Empty", "Ongoing", "PrepareAbort", "CompleteAbort"});
  CHECK(state_of(*this).batches.at(0).state == BatchState::aborted);
  const ErrorCode error = call(coordinator("t"), commit, 5).error_code;
  CHECK(error != ErrorCode::none);
  CHECK(last(ApiKey::end_txn).response->error == error);
}

TEST_CASE_METHOD(HistoryBench, "Each fault shows in the request's outcome", "[history]") {
  const auto row = GENERATE(table<FaultAction, RequestOutcome>({
      {FaultAction::hold, RequestOutcome::pending},
      {FaultAction::hold_reply, RequestOutcome::pending},
      {FaultAction::drop, RequestOutcome::dropped},
      {FaultAction::lose_reply, RequestOutcome::response_lost},
      {FaultAction::duplicate, RequestOutcome::ok},
      {FaultAction::error, RequestOutcome::error},
      {FaultAction::close, RequestOutcome::disconnected},
  }));
  cluster.faults().add({.action = std::get<0>(row),
                        .name = "n",
                        .api_key = ApiKey::produce,
                        .error = ErrorCode::not_enough_replicas});
  produce();
  CHECK(last(ApiKey::produce).fault == std::get<0>(row));
  CHECK(last(ApiKey::produce).outcome == std::get<1>(row));
}

TEST_CASE_METHOD(HistoryBench, "A request that outlives its client shows its effect", "[history]") {
  cluster.faults().add({.name = "late", .api_key = ApiKey::produce});
  produce();
  cluster.disconnect(to(leader()));
  CHECK(last(ApiKey::produce).outcome == RequestOutcome::disconnected);
  cluster.release("late", now);
  settle();
  CHECK(last(ApiKey::produce).outcome == RequestOutcome::response_lost);
}

TEST_CASE_METHOD(HistoryBench, "A nested error of any API is the request's error", "[history]") {
  protocol::MetadataRequest request;
  request.topics.emplace().emplace_back().name = "\"errorCode\":7";
  call(1, request, 9);
  CHECK(last(ApiKey::metadata).response->error == ErrorCode::invalid_topic_exception);
}

TEST_CASE_METHOD(HistoryBench, "The history stays in its bound and counts evictions", "[history]") {
  const std::size_t bound = GENERATE(1U, 8000U);
  cluster.keep_history(bound);
  for (int i = 0; i < 20; ++i) produce();
  const History& history = *cluster.history();
  CHECK(history.bytes() <= bound);
  CHECK(history.missed_after(0) > 0);
  CHECK(history.missed_after(0) + std::ssize(history.entries()) == history.last_id());
  CHECK(history.missed_after(history.last_id()) == 0);
}

TEST_CASE_METHOD(HistoryBench, "A partition rule sees into a fetch session", "[history]") {
  protocol::FetchRequest fetch;
  fetch.session_epoch = 0;
  fetch.topics.emplace_back().topic = "state";
  fetch.topics[0].partitions.emplace_back();
  fetch.session_id = call(leader(), fetch, 12).session_id;
  fetch.session_epoch = 1;
  fetch.topics.clear();
  const auto other = cluster.faults().add({.client_id = "test", .partition = 1});
  const auto same = cluster.faults().add({.client_id = "test", .partition = 0});
  send(to(leader()), fetch, 12);
  CHECK(cluster.faults().find(other)->hits == 0);
  CHECK(cluster.faults().find(same)->hits == 1);
}

TEST_CASE("Rules count the requests that they skip independently", "[history]") {
  FaultPlan plan;
  plan.add({.name = "a", .skip = 1});
  plan.add({.name = "b", .count = 2, .skip = 3});
  std::string taken;
  for (int i = 0; i < 6; ++i) taken += plan.take({}).value_or(FaultRule{.name = "-"}).name;
  CHECK(taken == "-a-bb-");
}

TEST_CASE("A pattern matches a whole id, and a partition its own topic", "[history]") {
  MessageFacts facts;
  facts.transactional_ids = {"relay-12"};
  facts.topics = {"a", "b"};
  facts.partitions = {{"a", 0}, {"b", 1}};
  CHECK(FaultRule{.transactional_id_pattern = *IdPattern::parse("relay-\\d+")}.matches(facts));
  CHECK_FALSE(FaultRule{.transactional_id_pattern = *IdPattern::parse("relay")}.matches(facts));
  CHECK_FALSE(FaultRule{.group_id_pattern = *IdPattern::parse(".*")}.matches(facts));
  CHECK(FaultRule{.topic = "b", .partition = 1}.matches(facts));
  CHECK_FALSE(FaultRule{.topic = "a", .partition = 1}.matches(facts));
}

}  // namespace
}  // namespace fencepost::minibroker::sim
