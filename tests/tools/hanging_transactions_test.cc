// Finding and ending hanging transactions, on simulated brokers of the releases that allow them.
#include "client/admin/hanging_transactions.h"
#include "minibroker/base/internal_topics.h"

#include "client/consumer/reader.h"
#include "client/producer/transactional_session.h"
#include "protocol/messages/create_acls.h"
#include "tests/catch.h"
#include "tests/live_cluster.h"
#include "tools/simulation/world.h"

namespace fencepost::client {
namespace {

using minibroker::security::ResourceType;
using protocol::ErrorCode;

const TopicPartition data_0{"data", 0};

minibroker::ClusterSettings cluster_of(const std::string& era) {
  minibroker::ClusterSettings settings;
  settings.era = minibroker::find_era(era).value();
  settings.topics.push_back({"data", 2, 1});
  return settings;
}

// Whose ACLs can be changed by everybody.
minibroker::ClusterSettings guarded_cluster() {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.authorizer.is_enabled = true;
  settings.authorizer.allows_everyone_if_no_acl_found = true;
  return settings;
}

// One producer that writes to data-0, and an operator who looks.
struct HangingWorld : tests::LiveCluster {
  explicit HangingWorld(const std::string& era) : HangingWorld(cluster_of(era)) {}
  explicit HangingWorld(const minibroker::ClusterSettings& settings)
      : LiveCluster(scenario::make_simulated_world(settings)), producer(client, "t") {
    REQUIRE(run(producer.init_producer_id(std::chrono::minutes(1))).error_code == ErrorCode::none);
    // AddPartitionsToTxn is what a client of that era sends; the brokers know no better one.
    add();
  }

  template <class T>
  Result<T> try_to(Task<T> task) {
    return LiveCluster::run(std::move(task));
  }
  template <class T>
  T run(Task<T> task) {
    Result<T> result = try_to(std::move(task));
    if (!result.ok()) FAIL(result.error().text);
    return std::move(*result);
  }

  void add() { run(producer.add_partitions_to_txn({data_0})); }
  void end(bool committed) {
    REQUIRE(run(producer.end_txn(committed)).error_code == ErrorCode::none);
    world->settle();
  }
  void produce(std::int64_t timestamp = protocol::no_timestamp) {
    ProduceCall call;
    call.partition = data_0;
    protocol::NewRecord record;
    record.key = SharedBytes::copy_of(std::string_view("k"));
    record.timestamp = timestamp;
    call.records.push_back(record);
    const auto produced = run(producer.produce(std::move(call)));
    REQUIRE(produced.responses.at(0).partition_responses.at(0).error_code == ErrorCode::none);
  }
  // The batch arrives after its transaction was aborted: nobody will end what it opens.
  void leave_hanging() {
    end(false);
    produce();
  }
  HangingSearch search(HangingScope scope = {}) {
    const auto now_ms = to_timestamp(world->clock().now());
    return run(find_hanging_transactions(client, scope, now_ms));
  }
  // That broker answers no such request any more.
  void silence(int broker_id, protocol::ApiKey key) {
    world->cluster()->faults().add({.action = minibroker::sim::FaultAction::close,
                                    .name = "silence",
                                    .api_key = key,
                                    .to_broker = broker_id,
                                    .count = -1});
  }
  // Nobody but User:admin may do anything with it from now on.
  void leave_to_admin(ResourceType type, const std::string& name) {
    protocol::CreateAclsRequest only_admin;
    auto& rule = only_admin.creations.emplace_back();
    rule.resource_type = static_cast<std::int8_t>(type);
    rule.resource_name = name;
    rule.resource_pattern_type = 3;
    rule.principal = "User:admin";
    rule.host = "*";
    rule.operation = static_cast<std::int8_t>(minibroker::security::Operation::all);
    rule.permission_type = 3;
    CHECK(run(client.call_any(only_admin)).results.at(0).error_code == ErrorCode::none);
    world->settle();
  }
  std::int64_t last_stable_offset() {
    return run(list_offset(client, data_0, latest_timestamp, IsolationLevel::read_committed))
        .offset;
  }

  TransactionalSession producer;
};

}  // namespace

TEST_CASE("A transaction that no coordinator holds is found once it is old enough",
          "[client][hanging]") {
  HangingWorld world("3.5");
  world.leave_hanging();

  CHECK(world.search().found.empty());
  CHECK(world.search().open_transactions == 1);
  world.world->advance(std::chrono::minutes(16));
  const HangingSearch search = world.search();

  REQUIRE(search.found.size() == 1);
  const HangingTransaction& hanging = search.found.front();
  CHECK(hanging.partition == data_0);
  CHECK(hanging.producer.producer_id == world.producer.identity().id);
  CHECK(hanging.producer.current_txn_start_offset == world.last_stable_offset());
  CHECK(hanging.transactional_id == "t");
  CHECK(hanging.reason == "its transaction is CompleteAbort and does not hold the partition");
}

TEST_CASE("An abort marker with the epochs that the leader tells ends a hanging transaction",
          "[client][hanging]") {
  HangingWorld world("3.5");
  world.leave_hanging();
  world.world->advance(std::chrono::minutes(16));
  const auto hanging = world.search().found.at(0);
  const std::int64_t pinned = world.last_stable_offset();

  AbortMarker marker;
  marker.partition = hanging.partition;
  marker.producer_id = hanging.producer.producer_id;
  marker.producer_epoch = static_cast<std::int16_t>(hanging.producer.producer_epoch);
  marker.coordinator_epoch = hanging.producer.coordinator_epoch;
  CHECK(world.run(write_abort_marker(world.client, marker)) == ErrorCode::none);

  CHECK(world.last_stable_offset() == pinned + 2);
  CHECK(world.search().found.empty());
}

TEST_CASE("A long transaction that its coordinator holds is not called hanging",
          "[client][hanging]") {
  HangingWorld world("3.5");
  world.produce();
  HangingScope scope;
  scope.age_min = std::chrono::seconds(5);
  world.world->advance(std::chrono::seconds(20));

  CHECK(world.search(scope).found.empty());
  CHECK(world.search(scope).open_transactions == 1);
}

TEST_CASE("A search asks only the partitions in its scope", "[client][hanging]") {
  HangingWorld world("3.5");
  world.leave_hanging();
  world.world->advance(std::chrono::minutes(16));
  HangingScope scope;
  scope.topic = "data";
  scope.partition = 1;

  CHECK(world.search(scope).found.empty());
  CHECK(world.search(scope).partitions_searched == 1);
}

TEST_CASE("A transaction from a clock that is far ahead is found", "[client][hanging]") {
  HangingWorld world("3.5");
  world.end(false);
  world.produce(to_timestamp(world.world->clock().now() + std::chrono::hours(24)));

  CHECK(world.search().found.size() == 1);
}

TEST_CASE("A partition without a leader does not end the search", "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.broker_count = 2;
  HangingWorld world(settings);
  minibroker::Cluster& brokers = *world.world->cluster();
  brokers.crash(2, minibroker::sim::Unsynced::kept, world.world->clock().now());
  world.world->advance(std::chrono::minutes(1));

  const Instant begin = world.world->clock().now();
  const HangingSearch search = world.search();
  CHECK(world.world->clock().now() - begin < std::chrono::seconds(1));
  CHECK(search.partitions_searched > 0);
  REQUIRE(search.could_not_ask.size() == 1);
  CHECK(search.could_not_ask.front().partition == TopicPartition{"data", 1});
  REQUIRE(search.could_not_ask.front().failure.has_value());
  CHECK(search.could_not_ask.front().failure->text == "data-1 has no leader");
}

TEST_CASE("A leader that does not answer does not end the search", "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.broker_count = 2;
  HangingWorld world(settings);
  world.produce();
  world.silence(2, protocol::ApiKey::describe_producers);
  HangingScope scope;
  scope.topic = "data";

  const HangingSearch search = world.search(scope);
  CHECK(search.partitions_searched == 1);
  CHECK(search.open_transactions == 1);
  REQUIRE(search.could_not_ask.size() == 1);
  CHECK(search.could_not_ask.front().partition == TopicPartition{"data", 1});
}

TEST_CASE("A transaction may not hang when its coordinator does not answer", "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.broker_count = 2;
  HangingWorld world(settings);
  world.produce();
  const int coordinator = world.run(describe_transaction(world.client, "t")).coordinator_id;
  world.silence(coordinator, protocol::ApiKey::list_transactions);
  HangingScope scope;
  scope.topic = "data";
  scope.age_min = Duration(0);

  const HangingTransaction hanging = world.search(scope).found.at(0);
  CHECK_FALSE(hanging.is_certain);
  CHECK(hanging.reason.starts_with("no coordinator lists the producer id, but one may know it"));
}

TEST_CASE("A leader that moves during the search leaves nothing known, not nothing hanging",
          "[client][hanging]") {
  HangingSearch search;
  search.found.push_back({data_0, ActiveProducer(), std::nullopt, "it hangs"});
  std::vector<PartitionProducers> now(1);
  now[0].partition = data_0;
  now[0].failure = Error{ErrorKind::stalled, "NOT_LEADER_OR_FOLLOWER"};

  keep_what_is_open(search, now);
  CHECK(search.found.empty());
  REQUIRE(search.could_not_ask.size() == 1);
  CHECK(search.could_not_ask.front().partition == data_0);
}

TEST_CASE("A search of a broker that there is not is refused", "[client][hanging]") {
  HangingWorld world("3.5");
  HangingScope scope;
  scope.broker_id = 9;

  const auto search = world.try_to(find_hanging_transactions(world.client, scope, 0));
  CHECK(search.error().kind == ErrorKind::refused);
  CHECK(search.error().text == "the cluster has no broker 9, or it is down");
}

TEST_CASE("A partition that another broker leads is there, and who leads it is told",
          "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.broker_count = 2;
  HangingWorld world(settings);
  HangingScope scope;
  scope.topic = "data";
  scope.partition = 0;
  scope.broker_id = 2;

  const auto search = world.try_to(find_hanging_transactions(world.client, scope, 0));
  CHECK(search.error().kind == ErrorKind::refused);
  CHECK(search.error().text == "data-0 is led by broker 1, not 2");
}

TEST_CASE("A coordinator that no longer knows the id leaves the transaction hanging",
          "[client][hanging]") {
  DescribedTransaction described;
  described.state.error_code = ErrorCode::transactional_id_not_found;

  CHECK(why_hanging(data_0, ActiveProducer(), described) ==
        "its coordinator no longer knows its transactional.id");
}

TEST_CASE("A transaction hangs for certain when its transactional.id has expired",
          "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.transactional_id_expiration = std::chrono::hours(1);
  HangingWorld world(settings);
  world.leave_hanging();
  world.world->advance(std::chrono::hours(3));

  const HangingTransaction hanging = world.search().found.at(0);
  CHECK(hanging.is_certain);
  CHECK(hanging.reason == "every coordinator answers, and none knows the producer id");
}

TEST_CASE("A transaction may not hang when its coordinator is down", "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.broker_count = 2;
  settings.topics.front().replication_factor = 2;
  settings.transaction_state_log_replication_factor = 1;
  settings.transaction_state_log_min_isr = 1;
  HangingWorld world(settings);
  world.produce();
  minibroker::Cluster& brokers = *world.world->cluster();
  const int index = brokers.coordinator_partition(minibroker::CoordinatorType::transaction, "t");
  const int coordinator = brokers.partition("__transaction_state", index)->leader_id;
  brokers.crash(coordinator, minibroker::sim::Unsynced::kept, world.world->clock().now());
  world.world->advance(std::chrono::minutes(16));
  HangingScope scope;
  scope.topic = "data";

  const HangingTransaction hanging = world.search(scope).found.at(0);
  CHECK_FALSE(hanging.is_certain);
  CHECK(hanging.reason.find(" has no leader") != std::string::npos);
  CHECK(hanging.missing_acl.empty());
}

TEST_CASE("A transaction may not hang when the user may not see all transactional.ids",
          "[client][hanging]") {
  HangingWorld world(guarded_cluster());
  world.produce();
  world.leave_to_admin(ResourceType::transactional_id, "*");
  HangingScope scope;
  scope.age_min = Duration(0);

  const HangingTransaction hanging = world.search(scope).found.at(0);
  CHECK_FALSE(hanging.is_certain);
  CHECK(hanging.reason.find("TRANSACTIONAL_ID_AUTHORIZATION_FAILED") != std::string::npos);
  CHECK(hanging.missing_acl == "DESCRIBE on TransactionalId");

  world.leave_to_admin(ResourceType::topic, "__transaction_state");
  CHECK(world.search(scope).found.at(0).missing_acl == "DESCRIBE on Topic __transaction_state");
}

TEST_CASE("A young transaction may not hang when no coordinator lists its producer",
          "[client][hanging]") {
  HangingWorld world(guarded_cluster());
  world.produce();
  world.leave_to_admin(ResourceType::transactional_id, "t");
  HangingScope scope;
  scope.includes_younger = true;

  const HangingTransaction hanging = world.search(scope).found.at(0);
  CHECK_FALSE(hanging.is_certain);
  CHECK(hanging.reason.find("the transaction is young") != std::string::npos);
}

TEST_CASE("A young transaction hangs when its coordinator says so", "[client][hanging]") {
  HangingWorld world("3.5");
  world.leave_hanging();
  HangingScope scope;
  scope.includes_younger = true;

  CHECK(world.search(scope).found.at(0).is_certain);
}

TEST_CASE("A search by a user who may see no topic is refused", "[client][hanging]") {
  HangingWorld world(guarded_cluster());
  world.leave_to_admin(ResourceType::topic, "*");

  const auto search = world.try_to(find_hanging_transactions(world.client, HangingScope(), 0));
  CHECK(search.error().kind == ErrorKind::refused);
  CHECK(search.error().text.find("this user may see no topic") != std::string::npos);
}

TEST_CASE("In a cluster without topics nothing hangs", "[client][hanging]") {
  minibroker::ClusterSettings settings = cluster_of("3.5");
  settings.topics.clear();
  tests::LiveCluster empty(scenario::make_simulated_world(settings));

  const auto search = empty.run(find_hanging_transactions(empty.client, HangingScope(), 0));
  REQUIRE(search.ok());
  CHECK(search->found.empty());
  CHECK(search->partitions_searched == 0);
}

TEST_CASE("A coordinator that gave the id a new producer id leaves the old one's hanging",
          "[client][hanging]") {
  DescribedTransaction described;
  described.state.producer_id = 8;
  ActiveProducer producer;
  producer.producer_id = 7;

  CHECK(why_hanging(data_0, producer, described) ==
        "its transactional.id has moved on to producer id 8");
}

TEST_CASE("Transactions are listed with their coordinator, and filtered by state",
          "[client][transaction_admin]") {
  HangingWorld world("3.9");
  world.produce();
  TransactionFilter ongoing;
  ongoing.states.push_back("Ongoing");
  TransactionFilter empty;
  empty.states.push_back("Empty");

  const auto listed = world.run(list_transactions(world.client, ongoing));
  REQUIRE(listed.size() == 1);
  REQUIRE(listed.front().transactions.size() == 1);
  CHECK(listed.front().transactions.front().transactional_id == "t");
  CHECK(world.run(list_transactions(world.client, empty)).at(0).transactions.empty());
}

TEST_CASE("A transaction is described with its coordinator and partitions",
          "[client][transaction_admin]") {
  HangingWorld world("3.9");
  const auto described = world.run(describe_transaction(world.client, "t"));

  CHECK(described.coordinator_id == 1);
  CHECK(described.state.transaction_state == "Ongoing");
  REQUIRE(described.state.topics.size() == 1);
  CHECK(described.state.topics.front().topic == "data");
}

}  // namespace fencepost::client
