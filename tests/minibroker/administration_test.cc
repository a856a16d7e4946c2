// What the administration APIs change, and what they refuse.
#include <algorithm>

#include "minibroker/config/configuration.h"
#include "protocol/messages/alter_configs.h"
#include "protocol/messages/api_versions.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/describe_configs.h"
#include "protocol/messages/describe_topic_partitions.h"
#include "protocol/messages/elect_leaders.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/metadata.h"
#include "protocol/messages/produce.h"
#include "protocol/messages/update_features.h"
#include "tests/minibroker/cluster_fixture.h"

#include "tests/catch.h"

namespace fencepost::minibroker {
namespace {

using namespace protocol;

constexpr std::int8_t topic_resource = 2, broker_resource = 4;
namespace op {  // of IncrementalAlterConfigs
constexpr std::int8_t set = 0, remove = 1, append = 2;
}

ClusterSettings one_broker() {
  ClusterSettings settings;
  settings.topics = {{"a", 3, 1, {}}, {"b", 2, 1, {}}};
  return settings;
}

class Administration : public ClusterFixture {
 public:
  explicit Administration(ClusterSettings settings = one_broker())
      : ClusterFixture(std::move(settings)) {}

  IncrementalAlterConfigsResponse::AlterConfigsResourceResponse alter(
      std::int8_t type, std::string resource, std::string key, std::int8_t operation,
      std::optional<std::string> value, bool is_validate_only = false) {
    IncrementalAlterConfigsRequest request;
    request.validate_only = is_validate_only;
    request.resources.push_back(
        {type, std::move(resource), {{std::move(key), operation, std::move(value), {}}}, {}});
    return call(1, request, 1).responses.at(0);
  }

  DescribeConfigsResponse::DescribeConfigsResourceResult described(std::int8_t type,
                                                                   std::string resource,
                                                                   std::string key) {
    DescribeConfigsRequest request;
    request.include_synonyms = true;
    request.resources.push_back({type, std::move(resource), {{std::move(key)}}, {}});
    return call(1, request, 4).results.at(0).configs.at(0);
  }

  ErrorCode produce(const std::string& topic, std::size_t bytes) {
    return error_of(call(1, produce_request(topic, std::string(bytes, 'x')), 9));
  }
};

using AskedTopics = std::vector<MetadataRequest::MetadataRequestTopic>;

std::vector<MetadataResponse::MetadataResponseTopic> ask_metadata(Administration& world,
                                                                  AskedTopics topics,
                                                                  std::int16_t version) {
  MetadataRequest request;
  request.topics = std::move(topics);
  return world.call(1, request, version).topics;
}

}  // namespace

TEST_CASE("Metadata by topic id passes over the empty name that Java sends with it",
          "[minibroker][administration]") {
  Administration world;
  const Uuid id = ask_metadata(world, AskedTopics{{{}, "a", {}}}, 13).at(0).topic_id;
  const Uuid unknown{{1}};
  const auto topics = ask_metadata(
      world, AskedTopics{{id, "", {}}, {id, "", {}}, {unknown, std::nullopt, {}}, {{}, "b", {}}},
      13);
  REQUIRE(topics.size() == 2);
  CHECK(topics[0].error_code == ErrorCode::unknown_topic_id);
  CHECK(topics[0].topic_id == unknown);
  CHECK(topics[1].name == "a");
  CHECK(topics[1].partitions.size() == 3);

  CHECK(ask_metadata(world, AskedTopics{{id, "a", {}}}, 11).at(0).error_code ==
        ErrorCode::invalid_request);
}

TEST_CASE("Metadata answers a topic that is asked for twice once", "[minibroker][administration]") {
  Administration world;
  const auto topics =
      ask_metadata(world, AskedTopics{{{}, "new", {}}, {{}, "a", {}}, {{}, "a", {}}}, 13);
  REQUIRE(topics.size() == 2);
  CHECK(topics[0].name == "a");
  CHECK(topics[1].name == "new");
}

TEST_CASE("A topic's max.message.bytes holds from the moment it is set until it is removed",
          "[minibroker][administration]") {
  Administration world;
  CHECK(world.produce("a", 1000) == ErrorCode::none);
  CHECK(world.alter(topic_resource, "a", "max.message.bytes", op::set, "500").error_code ==
        ErrorCode::none);
  CHECK(world.produce("a", 1000) == ErrorCode::message_too_large);
  CHECK(world.produce("b", 1000) == ErrorCode::none);
  CHECK(
      world.alter(topic_resource, "a", "max.message.bytes", op::remove, std::nullopt).error_code ==
      ErrorCode::none);
  CHECK(world.produce("a", 1000) == ErrorCode::none);
}

TEST_CASE("A broker's message.max.bytes gives the topics their default while it runs",
          "[minibroker][administration]") {
  Administration world;
  CHECK(world.alter(broker_resource, "", "message.max.bytes", op::set, "500").error_code ==
        ErrorCode::none);
  CHECK(world.produce("a", 1000) == ErrorCode::message_too_large);
  const auto config = world.described(topic_resource, "a", "max.message.bytes");
  CHECK(config.value == "500");
  CHECK(config.config_source == 3);
  REQUIRE(config.synonyms.size() == 2);
  CHECK(config.synonyms[1].value == "1048588");
  CHECK(world.alter(broker_resource, "1", "message.max.bytes", op::set, "2000").error_code ==
        ErrorCode::none);
  CHECK(world.produce("a", 1000) == ErrorCode::none);
}

TEST_CASE("What is only validated changes nothing", "[minibroker][administration]") {
  Administration world;
  const auto answer = world.alter(topic_resource, "a", "retention.ms", op::set, "5", true);
  CHECK(answer.error_code == ErrorCode::none);
  CHECK(world.described(topic_resource, "a", "retention.ms").value == "604800000");
}

TEST_CASE("A list grows by append from its default", "[minibroker][administration]") {
  Administration world;
  world.alter(topic_resource, "a", "cleanup.policy", op::append, "compact");
  CHECK(world.described(topic_resource, "a", "cleanup.policy").value == "delete,compact");
  world.alter(topic_resource, "a", "cleanup.policy", op::append, "compact");
  CHECK(world.described(topic_resource, "a", "cleanup.policy").value == "delete,compact");
}

TEST_CASE("Two lists that were appended to each other were too long for any answer",
          "[minibroker][administration]") {
  Administration world;
  const char* key = "follower.replication.throttled.replicas";
  const auto replicas_from = [](int first) {
    std::string list = std::to_string(first) + ":1";
    for (int i = first + 1; list.size() < 20'000; ++i) list += "," + std::to_string(i) + ":1";
    return list;
  };
  CHECK(world.alter(topic_resource, "a", key, op::append, replicas_from(0)).error_code ==
        ErrorCode::none);
  CHECK(world.alter(topic_resource, "a", key, op::append, replicas_from(100'000)).error_code ==
        ErrorCode::invalid_config);
}

TEST_CASE("A value that the answer could not repeat ended the whole cluster",
          "[minibroker][administration]") {
  Administration world;
  IncrementalAlterConfigsRequest request;
  request.resources.push_back(
      {topic_resource, "a", {{"retention.ms", op::set, std::string(32'750, 'x'), {}}}, {}});
  const ConnectionId connection = world.to(1);
  const std::int32_t sent = world.send(connection, request, 1);
  world.settle();
  CHECK_FALSE(world.is_answered(sent));
  CHECK(world.to(1) != connection);  // it was closed
  CHECK(world.produce("a", 100) == ErrorCode::none);
}

TEST_CASE("A client's id as long as can be is no reason for a longer member id",
          "[minibroker][administration]") {
  Administration world;
  REQUIRE(world.coordinator("g", CoordinatorType::group) == 1);
  JoinGroupRequest request;
  request.group_id = "g";
  request.session_timeout_ms = request.rebalance_timeout_ms = 10'000;
  request.protocol_type = "consumer";
  request.protocols.push_back({"range", SharedBytes(), {}});
  constexpr std::int32_t correlation_id = 1'000'000;
  world.cluster.receive(
      world.to(1), encode_request(request, 5, correlation_id, std::string(32'767, 'c')).flatten(),
      world.now);
  const auto answer = world.answer<JoinGroupResponse>(correlation_id, 5);
  CHECK(answer.error_code == ErrorCode::member_id_required);
  CHECK(answer.member_id.size() == 32'767);
}

TEST_CASE("One topic's missing partitions made room for a billion of another",
          "[minibroker][administration]") {
  Administration world;
  CreatePartitionsRequest request;
  request.timeout_ms = 1000;
  request.topics.push_back({"a", 1'000'000'000, std::nullopt, {}});
  request.topics.push_back({"b", -1'000'000'000, std::nullopt, {}});
  for (const auto& result : world.call(1, request, 3).results)
    CHECK(result.error_code == ErrorCode::policy_violation);
}

TEST_CASE("AlterConfigs removes what it does not name", "[minibroker][administration]") {
  Administration world;
  world.alter(topic_resource, "a", "retention.ms", op::set, "5");
  AlterConfigsRequest request;
  request.resources.push_back({topic_resource, "a", {{"segment.ms", "7", {}}}, {}});
  CHECK(world.call(1, request, 2).responses.at(0).error_code == ErrorCode::none);
  CHECK(world.described(topic_resource, "a", "segment.ms").value == "7");
  CHECK(world.described(topic_resource, "a", "retention.ms").config_source == 5);
}

TEST_CASE("transaction.version can be lowered while the cluster runs",
          "[minibroker][administration]") {
  Administration world;
  UpdateFeaturesRequest request;
  request.feature_updates.push_back({"transaction.version", 0, false, 2, {}});
  CHECK(world.call(1, request, 1).error_code == ErrorCode::none);
  ApiVersionsRequest ask;
  ask.client_software_name = ask.client_software_version = "test";
  const auto features = world.call(1, ask, 4).finalized_features;
  CHECK(std::ranges::none_of(features,
                             [](const auto& it) { return it.name == "transaction.version"; }));
}

TEST_CASE("Partitions come a page at a time, in the order of the topics' names",
          "[minibroker][administration]") {
  Administration world;
  DescribeTopicPartitionsRequest request;
  request.topics = {{"b", {}}, {"a", {}}};
  request.response_partition_limit = 4;
  request.cursor = std::nullopt;
  const auto first = world.call(1, request, 0);
  REQUIRE(first.topics.size() == 2);
  CHECK(first.topics[0].name == "a");
  CHECK(first.topics[0].partitions.size() == 3);
  REQUIRE(first.next_cursor.has_value());
  CHECK(first.next_cursor->topic_name == "b");
  CHECK(first.next_cursor->partition_index == 1);
  request.cursor = {"b", 1, {}};
  const auto second = world.call(1, request, 0);
  REQUIRE(second.topics.size() == 1);
  CHECK(second.topics[0].partitions.size() == 1);
  CHECK_FALSE(second.next_cursor.has_value());
}

// ---- configuration, nodes and logs

TEST_CASE("A shorter retention deletes what is older at the next look",
          "[minibroker][administration]") {
  Administration world;
  CHECK(world.produce("a", 1000) == ErrorCode::none);
  world.advance(std::chrono::hours(1));
  CHECK(world.cluster.partition("a", 0)->log_start_offset == 0);
  CHECK(world.alter(topic_resource, "a", "retention.ms", op::set, "60000").error_code ==
        ErrorCode::none);
  world.advance(std::chrono::minutes(6));
  CHECK(world.cluster.partition("a", 0)->log_start_offset == 1);
}

TEST_CASE("The first look for old records comes when log.initial.task.delay.ms has passed",
          "[minibroker][administration]") {
  ClusterSettings settings = one_broker();
  REQUIRE(configure(settings, "log.initial.task.delay.ms", "5000").ok());
  Administration world(settings);
  world.alter(topic_resource, "a", "retention.ms", op::set, "1");
  CHECK(world.produce("a", 1000) == ErrorCode::none);
  world.advance(std::chrono::seconds(4));
  CHECK(world.cluster.partition("a", 0)->log_start_offset == 0);
  world.advance(std::chrono::seconds(2));
  CHECK(world.cluster.partition("a", 0)->log_start_offset == 1);
}

TEST_CASE("A broker that was down follows the configuration that was set without it",
          "[minibroker][administration]") {
  ClusterSettings settings = one_broker();
  settings.broker_count = 2;
  settings.topics = {{"a", 1, 1, {}}};
  Administration world(settings);
  REQUIRE(world.cluster.partition("a", 0)->leader_id == 1);
  REQUIRE(world.cluster.crash(1, sim::Unsynced::kept, world.now));
  IncrementalAlterConfigsRequest request;
  request.resources.push_back(
      {topic_resource, "a", {{"max.message.bytes", op::set, "500", {}}}, {}});
  CHECK(world.call(2, request, 1).responses.at(0).error_code == ErrorCode::none);
  world.advance(std::chrono::seconds(20));
  REQUIRE(world.cluster.restart(1, world.now));
  CHECK(world.produce("a", 1000) == ErrorCode::message_too_large);
}

TEST_CASE("A broker that does not reach the controller changes no configuration",
          "[minibroker][administration]") {
  Administration world;
  world.cluster.cut(sim::Party::broker(1), sim::Party::controller(), world.now);
  CHECK(world.alter(topic_resource, "a", "retention.ms", op::set, "5").error_code ==
        ErrorCode::request_timed_out);
  UpdateFeaturesRequest request;
  request.feature_updates.push_back({"transaction.version", 0, false, 2, {}});
  CHECK(world.call(1, request, 1).error_code == ErrorCode::request_timed_out);
  CHECK(world.described(topic_resource, "a", "retention.ms").config_source == 5);
}

TEST_CASE("The preferred replica leads again when it is elected", "[minibroker][administration]") {
  ClusterSettings settings = one_broker();
  settings.broker_count = 3;
  settings.topics = {{"a", 1, 3, {}}};
  Administration world(settings);
  REQUIRE(world.cluster.crash(1, sim::Unsynced::kept, world.now));
  world.advance(std::chrono::seconds(20));
  ElectLeadersRequest request;
  request.topic_partitions.emplace().push_back({"a", std::vector<std::int32_t>{0}, {}});
  const auto elect = [&] {
    return world.call(2, request, 2)
        .replica_election_results.at(0)
        .partition_result.at(0)
        .error_code;
  };
  CHECK(elect() == ErrorCode::preferred_leader_not_available);
  REQUIRE(world.cluster.restart(1, world.now));
  world.advance(std::chrono::seconds(5));
  CHECK(world.cluster.partition("a", 0)->leader_id == 2);
  CHECK(elect() == ErrorCode::none);
  CHECK(world.cluster.partition("a", 0)->leader_id == 1);
}

// ---- what is refused

TEST_CASE("A wrong topic configuration is refused, and nothing is set",
          "[minibroker][administration]") {
  Administration world;
  const auto wrong = world.alter(topic_resource, "a", "retention.ms", op::set, "x");
  CHECK(wrong.error_code == ErrorCode::invalid_config);
  CHECK(wrong.error_message ==
        "Invalid value x for configuration retention.ms: Not a number of type LONG");
  CHECK(world.alter(topic_resource, "a", "nope", op::set, "1").error_code ==
        ErrorCode::invalid_config);
  CHECK(world.alter(topic_resource, "a", "retention.ms", op::append, "1").error_code ==
        ErrorCode::invalid_config);
  CHECK(world.alter(topic_resource, "a", "retention.ms", op::set, std::nullopt).error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(topic_resource, "none", "retention.ms", op::set, "1").error_code ==
        ErrorCode::unknown_topic_or_partition);
  CHECK(world.described(topic_resource, "a", "retention.ms").config_source == 5);
}

TEST_CASE("Values are kept as Kafka reads them", "[minibroker][administration]") {
  Administration world;
  const auto kept = [&](const std::string& key, const std::string& value) {
    REQUIRE(world.alter(topic_resource, "a", key, op::set, value).error_code == ErrorCode::none);
    return world.described(topic_resource, "a", key).value;
  };
  CHECK(kept("retention.ms", " +100 ") == "100");
  CHECK(kept("preallocate", "TRUE") == "true");
  CHECK(kept("cleanup.policy", " delete , compact,delete ") == "delete,compact");
  CHECK(kept("min.cleanable.dirty.ratio", "0.70") == "0.7");
  CHECK(kept("min.cleanable.dirty.ratio", "1") == "1.0");
  CHECK(world.alter(topic_resource, "a", "cleanup.policy", op::set, "delete,").error_message ==
        "Configuration 'cleanup.policy' values must not be empty.");
}

TEST_CASE("No record can wait longer for compaction than it may", "[minibroker][administration]") {
  Administration world;
  CHECK(world.alter(topic_resource, "a", "min.compaction.lag.ms", op::set, "100").error_code ==
        ErrorCode::none);
  CHECK(world.alter(topic_resource, "a", "max.compaction.lag.ms", op::set, "50").error_message ==
        "conflict topic config setting min.compaction.lag.ms (100) > max.compaction.lag.ms (50)");
}

TEST_CASE("A broker's log.retention.hours is the default of retention.ms",
          "[minibroker][administration]") {
  ClusterSettings settings = one_broker();
  REQUIRE(configure(settings, "log.retention.hours", "2").ok());
  Administration world(settings);
  CHECK(world.described(topic_resource, "a", "retention.ms").value == "7200000");
  world.alter(broker_resource, "", "log.retention.ms", op::set, "5000");
  const auto synonyms = world.described(topic_resource, "a", "retention.ms").synonyms;
  REQUIRE(synonyms.size() == 3);
  CHECK(synonyms[0].value == "5000");
  CHECK(synonyms[1].name == "log.retention.hours");
}

TEST_CASE("A key that Kafka does not know is described as a secret",
          "[minibroker][administration]") {
  Administration world;
  world.alter(broker_resource, "", "my.key", op::set, "my value");
  for (const char* broker : {"", "1"}) {
    const auto config = world.described(broker_resource, broker, "my.key");
    CHECK(config.is_sensitive);
    CHECK(config.value == std::nullopt);
  }
}

TEST_CASE("No name is refused by what it could stand for", "[minibroker][administration]") {
  Administration world;
  CHECK(world.alter(topic_resource, "", "retention.ms", op::set, "1").error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(topic_resource, "", "retention.ms", op::append, "1").error_code ==
        ErrorCode::invalid_config);
}

TEST_CASE("The root logger keeps a level, and threads grow by double at most",
          "[minibroker][administration]") {
  constexpr std::int8_t logger_resource = 8, unknown_operation = 9;
  Administration world;
  CHECK(world.alter(logger_resource, "1", "root", op::remove, std::nullopt).error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(logger_resource, "1", "root", unknown_operation, "INFO").error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(broker_resource, "1", "num.io.threads", unknown_operation, "8").error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(broker_resource, "1", "num.io.threads", op::set, "17").error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(broker_resource, "1", "num.io.threads", op::set, "3").error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(broker_resource, "1", "num.io.threads", op::set, "16").error_code ==
        ErrorCode::none);
}

TEST_CASE("Any piece of a log level passed as a level", "[minibroker][administration]") {
  constexpr std::int8_t logger_resource = 8;
  Administration world;
  for (const char* level : {"E", "BUG", " ", "DEBUG, ERROR", "debug", ""}) {
    INFO(level);
    CHECK(world.alter(logger_resource, "1", "root", op::set, level).error_code ==
          ErrorCode::invalid_config);
  }
  CHECK(world.alter(logger_resource, "1", "root", op::set, "DEBUG").error_code == ErrorCode::none);
}

TEST_CASE("All brokers want the same number of replicas in sync while there are eligible leaders",
          "[minibroker][administration]") {
  Administration world;
  const auto alter = [&](const char* broker, std::int8_t operation,
                         std::optional<std::string> value) {
    return world.alter(broker_resource, broker, "min.insync.replicas", operation, std::move(value))
        .error_code;
  };
  CHECK(alter("1", op::set, "2") == ErrorCode::invalid_config);
  CHECK(alter("", op::set, "2") == ErrorCode::none);
  CHECK(alter("", op::remove, std::nullopt) == ErrorCode::invalid_config);
  UpdateFeaturesRequest request;
  request.feature_updates.push_back({"eligible.leader.replicas.version", 0, false, 2, {}});
  REQUIRE(world.call(1, request, 1).error_code == ErrorCode::none);
  CHECK(alter("1", op::set, "2") == ErrorCode::none);
}

TEST_CASE("A broker's fixed keys, and keys of another broker, are refused",
          "[minibroker][administration]") {
  Administration world;
  CHECK(world.alter(broker_resource, "1", "num.partitions", op::set, "3").error_message ==
        "Cannot update these configs dynamically: [num.partitions]");
  CHECK(world.alter(broker_resource, "", "listeners", op::set, "x").error_code ==
        ErrorCode::invalid_request);
  CHECK(world.alter(broker_resource, "2", "message.max.bytes", op::set, "3").error_message ==
        "Unexpected broker id, expected 1, but received 2");
}

TEST_CASE("A feature is not lowered by an upgrade, nor raised above what brokers support",
          "[minibroker][administration]") {
  Administration world;
  UpdateFeaturesRequest request;
  request.feature_updates.push_back({"transaction.version", 1, false, 1, {}});
  CHECK(world.call(1, request, 1).error_code == ErrorCode::invalid_update_version);
  request.feature_updates = {{"transaction.version", 3, false, 1, {}}};
  CHECK(world.call(1, request, 1).error_code == ErrorCode::invalid_update_version);
  request.feature_updates = {{"kraft.version", 1, false, 2, {}}};
  CHECK(world.call(1, request, 1).error_code == ErrorCode::invalid_update_version);
  request.feature_updates = {{"transaction.version", 1, true, 1, {}}};
  CHECK(world.call(1, request, 0).error_code == ErrorCode::invalid_update_version);
}

TEST_CASE("Before Kafka 4 a wrong update of a feature does not spoil the others",
          "[minibroker][administration]") {
  ClusterSettings settings = one_broker();
  settings.era = era_3_9();
  Administration world(settings);
  UpdateFeaturesRequest request;
  request.feature_updates = {{"metadata.version", 21, false, 1, {}}, {"nonsense", 1, false, 1, {}}};
  const auto answer = world.call(1, request, 1);
  CHECK(answer.error_code == ErrorCode::none);
  REQUIRE(answer.results.size() == 2);
  CHECK(answer.results[0].error_code == ErrorCode::none);
  CHECK(answer.results[1].error_code == ErrorCode::invalid_update_version);
}

TEST_CASE("ApiVersions is not answered to a client whose name cannot be one",
          "[minibroker][administration]") {
  Administration world;
  ApiVersionsRequest request;
  request.client_software_version = "1.0-x";
  const auto ask = [&](std::string name) {
    request.client_software_name = std::move(name);
    return world.call(1, request, 3).error_code;
  };
  CHECK(ask("my.client-2") == ErrorCode::none);
  for (const char* name : {"", "my client", "-my", "my."})
    CHECK(ask(name) == ErrorCode::invalid_request);
}

TEST_CASE("No election is needed where the preferred replica leads",
          "[minibroker][administration]") {
  Administration world;
  ElectLeadersRequest request;
  request.topic_partitions = {{"a", {0, 9}, {}}};
  const auto results = world.call(1, request, 2).replica_election_results.at(0).partition_result;
  CHECK(results.at(0).error_code == ErrorCode::election_not_needed);
  CHECK(results.at(1).error_code == ErrorCode::unknown_topic_or_partition);
}

}  // namespace fencepost::minibroker
