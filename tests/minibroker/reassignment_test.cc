// Moving replicas between brokers, seen through the admin APIs.
#include <memory>

#include "protocol/messages/alter_partition_reassignments.h"
#include "protocol/messages/end_txn.h"
#include "protocol/messages/list_partition_reassignments.h"
#include "tests/catch.h"
#include "tests/minibroker/cluster_fixture.h"
#include "tests/minibroker/log/memory_storage.h"

namespace fencepost::minibroker {
namespace {

using namespace protocol;
using BrokerIds = std::vector<int>;

// Three brokers; state-0 is on broker 1 only.
ClusterSettings movable_settings(const std::string& release = "4.4") {
  ClusterSettings settings = settings_of(3, find_era(release).value());
  settings.topics.front().replication_factor = 1;
  settings.transaction_state_log_num_partitions = 1;
  return settings;
}

struct MovingCluster : ClusterFixture {
  explicit MovingCluster(const ClusterSettings& settings = movable_settings())
      : ClusterFixture(settings) {}
  MovingCluster(const ClusterSettings& settings, const std::shared_ptr<Storage>& disk)
      : ClusterFixture(settings) {
    Disks disks;
    for (int id = 1; id <= settings.broker_count; ++id)
      disks[id] = std::make_shared<StorageFolder>(disk, "broker-" + std::to_string(id));
    cluster = Cluster::open(settings, disks, notes).value();
  }

  // No brokers cancels the move.
  ErrorCode move(std::optional<BrokerIds> brokers, const std::string& topic = "state",
                 bool may_change_factor = true) {
    AlterPartitionReassignmentsRequest request;
    request.allow_replication_factor_change = may_change_factor;
    request.topics.push_back({topic, {{0, std::move(brokers), {}}}, {}});
    const auto response = call(1, request, may_change_factor ? 0 : 1);
    advance(std::chrono::seconds(2));
    return response.responses.at(0).partitions.at(0).error_code;
  }
  auto ongoing() { return call(1, ListPartitionReassignmentsRequest(), 0).topics; }
  ErrorCode produce(int broker) {
    return error_of(call(broker, produce_request("state", "v", {}, now), 9));
  }
  void stop(int broker) {
    REQUIRE(cluster.crash(broker, sim::Unsynced::lost, now));
    advance(std::chrono::seconds(10));
  }

  std::vector<std::string> notes;
};

}  // namespace

TEST_CASE("A reassignment moves the records and the leadership", "[reassignment]") {
  MovingCluster world(movable_settings(GENERATE("2.8", "3.9", "4.4")));
  CHECK(world.produce(1) == ErrorCode::none);
  CHECK(world.move(BrokerIds{3, 2}) == ErrorCode::none);
  CHECK(world.ongoing().empty());
  CHECK(state_of(world).replicas == BrokerIds{3, 2});
  CHECK(world.produce(1) == ErrorCode::not_leader_or_follower);
  CHECK(world.produce(3) == ErrorCode::none);
  CHECK(state_of(world).high_watermark == 2);
}

TEST_CASE("A transaction commits after its partition and its coordinator moved", "[reassignment]") {
  MovingCluster world;
  const auto producer = world.call(world.coordinator("t"), init_request("t"), 4);
  ProduceRequest request = produce_request("state", "v", in_transaction_of(producer), world.now);
  request.transactional_id = "t";
  REQUIRE(error_of(world.call(1, request, 12)) == ErrorCode::none);
  CHECK(world.move(BrokerIds{2}) == ErrorCode::none);
  CHECK(world.move(BrokerIds{3, 2}, "__transaction_state") == ErrorCode::none);
  CHECK(state_of(world).last_stable_offset == 0);
  const EndTxnRequest commit{"t", producer.producer_id, producer.producer_epoch, true, {}};
  CHECK(world.call(1, commit, 5).error_code == ErrorCode::not_coordinator);
  CHECK(world.call(3, commit, 5).error_code == ErrorCode::none);
  world.settle();
  CHECK(state_of(world).last_stable_offset == 2);
}

TEST_CASE("A move to a broker that is down is listed and can be cancelled", "[reassignment]") {
  MovingCluster world;
  world.stop(3);
  CHECK(world.move(BrokerIds{3}) == ErrorCode::none);
  const auto listed = world.ongoing().at(0).partitions.at(0);
  CHECK(listed.replicas == BrokerIds{3, 1});
  CHECK(listed.adding_replicas == BrokerIds{3});
  CHECK(listed.removing_replicas == BrokerIds{1});
  CHECK(world.produce(1) == ErrorCode::none);
  CHECK(world.move(std::nullopt) == ErrorCode::none);
  CHECK(state_of(world).replicas == BrokerIds{1});
  CHECK(world.move(std::nullopt) == ErrorCode::no_reassignment_in_progress);
}

TEST_CASE("Only some releases wait for an old replica that is out of sync", "[reassignment]") {
  const std::string release = GENERATE("3.7", "4.2", "4.3");
  MovingCluster world(movable_settings(release));
  CHECK(world.move(BrokerIds{1, 2}) == ErrorCode::none);
  world.stop(2);
  CHECK(world.move(BrokerIds{1, 2, 3}) == ErrorCode::none);
  CHECK(world.ongoing().empty() == (release != "4.2"));
}

TEST_CASE("A reassignment continues after a restart from disk", "[reassignment][disk]") {
  ClusterSettings settings = movable_settings();
  settings.metadata_log_max_record_bytes_between_snapshots = GENERATE(1, 1 << 20);
  const auto disk = std::make_shared<MemoryStorage>();
  {
    MovingCluster world(settings, disk);
    CHECK(world.produce(1) == ErrorCode::none);
    world.stop(3);
    CHECK(world.move(BrokerIds{3}) == ErrorCode::none);
    REQUIRE(world.cluster.sync().ok());
    CHECK(disk->exists("broker-1/state-0/partition.metadata"));
  }
  for (int start = 0; start < 2; ++start) {
    MovingCluster world(settings, disk);
    world.advance(std::chrono::seconds(2));
    CHECK(world.notes.empty());
    CHECK(state_of(world).replicas == BrokerIds{3});
    CHECK(state_of(world).high_watermark == 1);
    REQUIRE(world.cluster.sync().ok());
    CHECK_FALSE(disk->exists("broker-1/state-0/partition.metadata"));
  }
}

TEST_CASE("A replica that moves away and back gets new files", "[reassignment][disk]") {
  const auto disk = std::make_shared<MemoryStorage>();
  {
    MovingCluster world(movable_settings(), disk);
    CHECK(world.produce(1) == ErrorCode::none);
    REQUIRE(world.cluster.sync().ok());
    CHECK(world.move(BrokerIds{2}) == ErrorCode::none);
    CHECK(world.produce(2) == ErrorCode::none);
    CHECK(world.move(BrokerIds{1}) == ErrorCode::none);
    REQUIRE(world.cluster.sync().ok());
  }
  const MovingCluster world(movable_settings(), disk);
  CHECK(state_of(world).log_end_offset == 2);
}

TEST_CASE("An invalid reassignment changes nothing", "[reassignment]") {
  MovingCluster world;
  for (const BrokerIds& brokers : {BrokerIds{}, BrokerIds{2, 2}, BrokerIds{9}, BrokerIds{-1}})
    CHECK(world.move(brokers) == ErrorCode::invalid_replica_assignment);
  CHECK(world.move(BrokerIds{2}, "missing") == ErrorCode::unknown_topic_or_partition);
  CHECK(world.move(BrokerIds{2, 3}, "state", false) == ErrorCode::invalid_replication_factor);
  CHECK(state_of(world).replicas == BrokerIds{1});
}

}  // namespace fencepost::minibroker
