// Topics as administrators create, delete and describe them: who is named twice, and what a broker
// that is down changes.
#include <algorithm>

#include "minibroker/config/configuration.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/create_topics.h"
#include "protocol/messages/delete_topics.h"
#include "protocol/messages/describe_cluster.h"
#include "protocol/messages/describe_quorum.h"
#include "protocol/messages/describe_topic_partitions.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "protocol/messages/metadata.h"
#include "tests/minibroker/cluster_fixture.h"

#include "tests/catch.h"

namespace fencepost::minibroker {
namespace {

using namespace protocol;
using Asked = std::vector<DeleteTopicsRequest::DeleteTopicState>;
using Deleted = std::vector<DeleteTopicsResponse::DeletableTopicResult>;

ClusterSettings brokers(int count) {
  ClusterSettings settings;
  settings.broker_count = count;
  settings.topics = {{"a", 2, 1, {}}, {"b", 3, 1, {}}};
  return settings;
}

class Topics : public ClusterFixture {
 public:
  explicit Topics(ClusterSettings settings = brokers(1)) : ClusterFixture(std::move(settings)) {}

  CreateTopicsResponse::CreatableTopicResult create(CreateTopicsRequest::CreatableTopic topic) {
    CreateTopicsRequest request;
    request.topics.push_back(std::move(topic));
    return call(1, request, 7).topics.at(0);
  }
  Deleted remove(Asked topics) {
    DeleteTopicsRequest request;
    request.topics = std::move(topics);
    return call(1, request, 6).responses;
  }
  MetadataResponse metadata(const std::string& topic) {
    MetadataRequest request;
    request.topics.emplace().emplace_back().name = topic;
    request.allow_auto_topic_creation = false;
    return call(1, request, 12);
  }
  Uuid id_of(const std::string& topic) { return metadata(topic).topics.at(0).topic_id; }
  ErrorCode add_partitions(const std::string& topic, int count,
                           std::optional<std::vector<std::vector<std::int32_t>>> replicas = {}) {
    CreatePartitionsRequest request;
    auto& asked = request.topics.emplace_back();
    asked.name = topic;
    asked.count = count;
    asked.assignments = std::nullopt;
    if (replicas) asked.assignments.emplace();
    if (replicas)
      for (auto& each : *replicas) asked.assignments->emplace_back().broker_ids = std::move(each);
    return call(1, request, 3).results.at(0).error_code;
  }
};

}  // namespace

TEST_CASE("The Metadata request that creates a topic does not describe it", "[topics]") {
  const std::string release = GENERATE("2.8", "3.5", "4.4");
  ClusterFixture world(settings_of(1, find_era(release).value()));
  MetadataRequest request;
  request.topics.emplace().emplace_back().name = "new";
  CHECK(
      world.call(1, request, 9).topics.at(0).error_code ==
      (release == "2.8" ? ErrorCode::leader_not_available : ErrorCode::unknown_topic_or_partition));
  CHECK(world.call(1, request, 9).topics.at(0).partitions.size() == 1);
}

TEST_CASE("A topic that is to be deleted twice is answered by what was asked for, and stays",
          "[minibroker][topics]") {
  Topics world;
  const Uuid id = world.id_of("a");
  const Deleted by_name = world.remove({{"a", {}, {}}, {"a", {}, {}}});
  REQUIRE(by_name.size() == 1);
  CHECK(by_name[0].error_message == "Duplicate topic name.");
  CHECK(by_name[0].topic_id == Uuid{});
  const Deleted by_id = world.remove({{std::nullopt, id, {}}, {std::nullopt, id, {}}});
  REQUIRE(by_id.size() == 1);
  CHECK(by_id[0].error_message == "Duplicate topic id.");
  CHECK_FALSE(by_id[0].name.has_value());
  const Deleted by_both = world.remove({{"a", {}, {}}, {std::nullopt, id, {}}});
  REQUIRE(by_both.size() == 1);
  CHECK(by_both[0].error_message ==
        "The provided topic name maps to an ID that was already supplied.");
  CHECK(world.remove({{"a", {}, {}}, {std::nullopt, id, {}}, {std::nullopt, id, {}}}).size() == 2);
  CHECK(world.remove({{"a", id, {}}, {"a", id, {}}}).size() == 2);
  CHECK(world.id_of("a") == id);
}

TEST_CASE("A topic that is named and identified at once is not deleted", "[minibroker][topics]") {
  Topics world;
  const Uuid id = world.id_of("a");
  CHECK(world.remove({{"a", id, {}}}).at(0).error_code == ErrorCode::invalid_request);
  CHECK(world.remove({{std::nullopt, id, {}}}).at(0).error_code == ErrorCode::none);
}

TEST_CASE("No topic is deleted where delete.topic.enable is false", "[minibroker][topics]") {
  ClusterSettings settings = brokers(1);
  REQUIRE(configure(settings, "delete.topic.enable", "false").ok());
  Topics world(settings);
  CHECK(world.remove({{"a", {}, {}}}).at(0).error_code == ErrorCode::topic_deletion_disabled);
  CHECK(world.metadata("a").topics.at(0).error_code == ErrorCode::none);
}

TEST_CASE("A wrong replication factor is told before a wrong number of partitions",
          "[minibroker][topics]") {
  Topics world;
  CHECK(world.create({"c", 0, 0, {}, {}, {}}).error_code == ErrorCode::invalid_replication_factor);
  CHECK(world.create({"c", 0, 1, {}, {}, {}}).error_code == ErrorCode::invalid_partitions);
}

TEST_CASE("A colliding name is told before a wrong configuration", "[minibroker][topics]") {
  Topics world;
  CHECK(world.create({"x.y", 1, 1, {}, {}, {}}).error_code == ErrorCode::none);
  CHECK(world.create({"x_y", 1, 1, {}, {{"nonsense", "1", {}}}, {}}).error_code ==
        ErrorCode::invalid_topic_exception);
}

TEST_CASE("A topic is not created with a gap, both counts and replicas, or too many partitions",
          "[minibroker][topics]") {
  Topics world;
  CHECK(world.create({"c", -1, -1, {{1, {1}, {}}}, {}, {}}).error_code ==
        ErrorCode::invalid_replica_assignment);
  CHECK(world.create({"c", -1, 1, {{0, {1}, {}}}, {}, {}}).error_code ==
        ErrorCode::invalid_request);
  CHECK(world.create({"c", 20'000, 1, {}, {}, {}}).error_code == ErrorCode::policy_violation);
}

TEST_CASE("A topic takes the settings of the brokers' release, and no others",
          "[minibroker][topics]") {
  const bool is_old = GENERATE(false, true);
  ClusterSettings settings = brokers(1);
  if (is_old) settings.era = era_3_9();
  Topics world(settings);
  const ErrorCode expected = is_old ? ErrorCode::none : ErrorCode::invalid_config;
  CHECK(world.create({"c", 1, 1, {}, {{"message.format.version", "3.0-IV1", {}}}, {}}).error_code ==
        expected);
  CHECK(world.create({"d", 1, 1, {}, {{"segment.bytes", "1000", {}}}, {}}).error_code == expected);
}

TEST_CASE("A new topic is not given to a broker that is down alone", "[minibroker][topics]") {
  Topics world(brokers(3));
  REQUIRE(world.cluster.crash(2, sim::Unsynced::kept, world.now));
  world.advance(std::chrono::seconds(20));
  REQUIRE(world.create({"c", 6, 1, {}, {}, {}}).error_code == ErrorCode::none);
  const MetadataResponse answer = world.metadata("c");
  for (const auto& partition : answer.topics.at(0).partitions) CHECK(partition.leader_id != 2);
  CHECK(world.create({"d", -1, -1, {{0, {2}, {}}}, {}, {}}).error_code ==
        ErrorCode::invalid_replica_assignment);
  CHECK(world.create({"d", -1, -1, {{0, {2, 3}, {}}}, {}, {}}).error_code == ErrorCode::none);
}

TEST_CASE("New partitions get as many replicas as the topic has", "[minibroker][topics]") {
  Topics world(brokers(2));
  CHECK(world.add_partitions("a", 3, {{{1, 2}}}) == ErrorCode::invalid_replica_assignment);
  CHECK(world.add_partitions("a", 3, {{{2}}}) == ErrorCode::none);
  CHECK(world.add_partitions("a", 10'004) == ErrorCode::policy_violation);
}

TEST_CASE("A full page of partitions ends before a topic that is not there",
          "[minibroker][topics]") {
  Topics world;
  DescribeTopicPartitionsRequest request;
  request.topics = {{"a", {}}, {"nowhere", {}}};
  request.response_partition_limit = 2;
  request.cursor = std::nullopt;
  const auto page = world.call(1, request, 0);
  CHECK(page.topics.size() == 1);
  REQUIRE(page.next_cursor.has_value());
  CHECK(page.next_cursor->topic_name == "nowhere");
}

TEST_CASE("A replica that is eligible to lead is described until min.insync.replicas changes",
          "[minibroker][topics]") {
  ClusterSettings settings = brokers(2);
  settings.topics = {{"a", 1, 2, {{"min.insync.replicas", "2"}}}};
  Topics world(settings);
  REQUIRE(world.cluster.crash(2, sim::Unsynced::kept, world.now));
  world.advance(std::chrono::seconds(20));
  const auto eligible = [&world] {
    DescribeTopicPartitionsRequest request;
    request.topics.emplace_back().name = "a";
    request.cursor = std::nullopt;
    return world.call(1, request, 0).topics.at(0).partitions.at(0).eligible_leader_replicas;
  };
  CHECK(eligible() == std::vector<std::int32_t>{2});
  IncrementalAlterConfigsRequest request;
  request.resources.push_back({2, "a", {{"min.insync.replicas", 0, "1", {}}}, {}});
  REQUIRE(world.call(1, request, 1).responses.at(0).error_code == ErrorCode::none);
  CHECK(eligible() == std::vector<std::int32_t>{});
}

TEST_CASE("A broker that is down is described to who asks for it", "[minibroker][topics]") {
  Topics world(brokers(2));
  REQUIRE(world.cluster.crash(2, sim::Unsynced::kept, world.now));
  world.advance(std::chrono::seconds(20));
  DescribeClusterRequest request;
  CHECK(world.call(1, request, 2).brokers.size() == 1);
  request.include_fenced_brokers = true;
  const auto brokers = world.call(1, request, 2).brokers;
  REQUIRE(brokers.size() == 2);
  CHECK_FALSE(brokers[0].is_fenced);
  CHECK(brokers[1].is_fenced);
}

TEST_CASE("While the first broker was down clients were sent to it for the controller",
          "[minibroker][topics]") {
  Topics world(brokers(2));
  REQUIRE(world.cluster.crash(1, sim::Unsynced::kept, world.now));
  world.advance(std::chrono::seconds(20));
  CHECK(world.call(2, MetadataRequest{}, 12).controller_id == 2);
  CHECK(world.call(2, DescribeClusterRequest{}, 2).controller_id == 2);
}

TEST_CASE("Metadata tells of no operations on a topic that has no name", "[minibroker][topics]") {
  Topics world;
  MetadataRequest request;
  request.topics = {{Uuid{{1}}, std::nullopt, {}}};
  request.include_topic_authorized_operations = true;
  CHECK(world.call(1, request, 12).topics.at(0).topic_authorized_operations ==
        MetadataResponse::MetadataResponseTopic{}.topic_authorized_operations);
  request.topics = {{{}, std::nullopt, {}}};
  CHECK(world.call(1, request, 12).topics.at(0).error_code == ErrorCode::unknown_server_error);
  CHECK(world.metadata("__consumer_offsets").topics.at(0).is_internal);
}

TEST_CASE("Clients that asked for a new topic were told what the controller has against it",
          "[minibroker][topics]") {
  Topics world(brokers(2));
  REQUIRE(world.create({"a.b", 1, 1, {}, {}, {}}).error_code == ErrorCode::none);
  MetadataRequest request;
  request.topics.emplace().emplace_back().name = "a_b";
  CHECK(world.call(1, request, 12).topics.at(0).error_code ==
        ErrorCode::unknown_topic_or_partition);
  request.topics->at(0).name = "new";
  world.cluster.cut(sim::Party::broker(2), sim::Party::controller(), world.now);
  CHECK(world.call(2, request, 12).topics.at(0).error_code ==
        ErrorCode::unknown_topic_or_partition);
}

TEST_CASE("A quorum is described alone", "[minibroker][topics]") {
  Topics world;
  DescribeQuorumRequest request;
  request.topics = {{"__cluster_metadata", {{0, {}}}, {}}};
  CHECK(world.call(1, request, 2).topics.at(0).partitions.at(0).error_code == ErrorCode::none);
  request.topics[0].partitions.push_back({1, {}});
  CHECK(world.call(1, request, 2).topics.at(0).partitions.at(0).error_code ==
        ErrorCode::unknown_topic_or_partition);
}

TEST_CASE("The quorum had a leader and no voter while the first broker was down",
          "[minibroker][topics]") {
  Topics world(brokers(2));
  REQUIRE(world.cluster.crash(1, sim::Unsynced::kept, world.now));
  world.advance(std::chrono::seconds(20));
  DescribeQuorumRequest request;
  request.topics = {{"__cluster_metadata", {{0, {}}}, {}}};
  const auto quorum = world.call(2, request, 2).topics.at(0).partitions.at(0);
  REQUIRE(quorum.current_voters.size() == 1);
  CHECK(quorum.current_voters[0].replica_id == quorum.leader_id);
  CHECK(quorum.observers.size() == 1);
}

TEST_CASE("An unknown kind of coordinator is refused with a reason", "[minibroker][topics]") {
  Topics world;
  FindCoordinatorRequest request;
  request.key_type = 7;
  request.coordinator_keys = {"g"};
  const auto coordinator = world.call(1, request, 4).coordinators.at(0);
  CHECK(coordinator.error_code == ErrorCode::invalid_request);
  CHECK_FALSE(coordinator.error_message->empty());
}

}  // namespace fencepost::minibroker
