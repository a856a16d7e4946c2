// Routing: which broker is asked, and what is remembered of the answer.
#include "client/routing/cluster_client.h"

#include "client/consumer/reader.h"
#include "protocol/messages/end_txn.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/heartbeat.h"
#include "protocol/messages/list_offsets.h"
#include "protocol/messages/metadata.h"
#include "protocol/messages/sasl_authenticate.h"
#include "protocol/messages/sasl_handshake.h"
#include "tests/catch.h"
#include "tests/client/world.h"

using namespace fencepost;
using namespace fencepost::client;
using protocol::ApiKey;
using protocol::ErrorCode;
using protocol::FindCoordinatorRequest;
using protocol::ListOffsetsRequest;
using protocol::MetadataRequest;
using protocol::MetadataResponse;

namespace {

// Brokers 1 to 3 at b:1 to b:3; `leader` leads state-0.
std::optional<MetadataResponse> three_brokers(int leader) {
  MetadataResponse response;
  for (int node = 1; node <= 3; ++node) {
    auto& broker = response.brokers.emplace_back();
    broker.node_id = node;
    broker.host = "b";
    broker.port = node;
  }
  auto& topic = response.topics.emplace_back();
  topic.name = "state";
  auto& partition = topic.partitions.emplace_back();
  partition.leader_id = leader;
  if (leader < 0) partition.error_code = ErrorCode::leader_not_available;
  return response;
}

// The same in a cluster with topic ids.
MetadataResponse led_by(int leader, int epoch, const Uuid& id = Uuid{{7}}) {
  MetadataResponse response = three_brokers(leader).value();
  response.topics.front().topic_id = id;
  response.topics.front().partitions.front().leader_epoch = epoch;
  return response;
}

void answer_offset(ScriptedBroker& broker, ErrorCode code, std::int64_t offset) {
  broker.on<ListOffsetsRequest>([code, offset](const ListOffsetsRequest& request, int) {
    protocol::ListOffsetsResponse response;
    auto& topic = response.topics.emplace_back();
    topic.name = request.topics.at(0).name;
    auto& partition = topic.partitions.emplace_back();
    partition.partition_index = request.topics.at(0).partitions.at(0).partition_index;
    partition.error_code = code;
    partition.offset = offset;
    return std::optional(response);
  });
}

Result<ListedOffset> list_end(World& world, CallOptions options = {}) {
  return world.run(list_offset(world.cluster, state_0, latest_timestamp,
                               IsolationLevel::read_uncommitted, options));
}

Result<protocol::EndTxnResponse> end_transaction(World& world, CallOptions options = {}) {
  return world.run(world.cluster.call_coordinator(CoordinatorType::transaction, "t",
                                                  protocol::EndTxnRequest(), options));
}

}  // namespace

TEST_CASE("A request for a partition goes to its leader, looked up once", "[client]") {
  World world;
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(2); });
  answer_offset(world.broker, ErrorCode::none, 5);
  CHECK(list_end(world)->offset == 5);
  CHECK(list_end(world)->offset == 5);
  CHECK(world.broker.count(ApiKey::metadata) == 1);
  CHECK(world.broker.received.back().address == "b:2");
}

TEST_CASE("A fresh look-up finds the new leader", "[client]") {
  World world;
  int leader = 2;
  world.broker.on<MetadataRequest>([&leader](const auto&, int) { return three_brokers(leader); });
  answer_offset(world.broker, ErrorCode::not_leader_or_follower, -1);
  CHECK(list_end(world)->error_code == ErrorCode::not_leader_or_follower);
  leader = 3;
  CHECK(list_end(world).ok());
  CHECK(world.broker.received.back().address == "b:2");
  CallOptions fresh;
  fresh.fresh_lookup = true;
  CHECK(list_end(world, fresh).ok());
  CHECK(world.broker.received.back().address == "b:3");
}

TEST_CASE("A leader that cannot be connected to is looked up again", "[client]") {
  World world;
  int leader = 2;
  world.broker.on<MetadataRequest>([&leader](const auto&, int) { return three_brokers(leader); });
  answer_offset(world.broker, ErrorCode::none, 5);
  world.broker.unreachable.insert("b:2");
  CHECK(list_end(world).error().kind == ErrorKind::cannot_connect);
  leader = 3;
  CHECK(list_end(world)->offset == 5);
  CHECK(world.broker.received.back().address == "b:3");
}

TEST_CASE("A leader that has hung up is looked up again", "[client]") {
  World world;
  int leader = 2;
  world.broker.on<MetadataRequest>([&leader](const auto&, int) { return three_brokers(leader); });
  world.broker.on_raw(ApiKey::list_offsets, [](const ReceivedRequest&) {
    return Answer{std::nullopt, true};
  });
  CHECK(list_end(world).error().kind == ErrorKind::unknown_outcome);
  leader = 3;
  answer_offset(world.broker, ErrorCode::none, 5);
  CHECK(list_end(world)->offset == 5);
  CHECK(world.broker.received.back().address == "b:3");
}

TEST_CASE("A leader that has hung up is not the first to be asked who leads now", "[client]") {
  World world;
  ClusterClient cluster(world.transport, world.clock, {Address{"b", 2}});
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(2); });
  world.broker.on_raw(ApiKey::list_offsets, [](const ReceivedRequest&) {
    return Answer{std::nullopt, true};
  });
  for (int i = 0; i < 2; ++i)
    CHECK_FALSE(
        world.run(list_offset(cluster, state_0, latest_timestamp, IsolationLevel::read_uncommitted))
            .ok());
  std::vector<std::string> asked;
  for (const ReceivedRequest& request : world.broker.received)
    if (request.key == ApiKey::metadata) asked.push_back(request.address);
  CHECK(asked == std::vector<std::string>{"b:2", "b:1"});
}

TEST_CASE("A broker that has missed an election is not believed, and others are asked",
          "[client]") {
  World world;
  world.broker.on_raw(ApiKey::metadata, [](const ReceivedRequest& request) {
    const MetadataResponse response = request.address == "b:1" ? led_by(2, 2) : led_by(3, 3);
    return ScriptedBroker::framed(
        request, protocol::Codec<MetadataResponse>::encode(response, request.version).value());
  });
  answer_offset(world.broker, ErrorCode::none, 5);
  CallOptions fresh;
  fresh.fresh_lookup = true;
  for (const char* leader : {"b:2", "b:2", "b:3", "b:3", "b:3", "b:3"}) {
    CHECK(list_end(world, fresh).ok());
    CHECK(world.broker.received.back().address == leader);
  }
}

TEST_CASE("A topic that was made anew has a new leader, though its epochs begin anew", "[client]") {
  World world;
  MetadataResponse response = led_by(2, 5);
  world.broker.on<MetadataRequest>(
      [&response](const auto&, int) { return std::optional(response); });
  answer_offset(world.broker, ErrorCode::none, 5);
  CHECK(list_end(world).ok());
  response = led_by(3, 0, Uuid{{8}});
  CallOptions fresh;
  fresh.fresh_lookup = true;
  CHECK(list_end(world, fresh).ok());
  CHECK(world.broker.received.back().address == "b:3");
}

TEST_CASE("A partition without a leader is asked about until it has one", "[client]") {
  World world;
  int asked = 0;
  world.broker.on<MetadataRequest>(
      [&asked](const auto&, int) { return three_brokers(++asked < 4 ? -1 : 2); });
  answer_offset(world.broker, ErrorCode::none, 5);
  CHECK(list_end(world)->offset == 5);
  CHECK(asked == 4);
}

TEST_CASE("A partition that never has a leader is an error that says why", "[client]") {
  World world;
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(-1); });
  const auto result = list_end(world);
  CHECK(result.error().kind == ErrorKind::cannot_connect);
  CHECK(result.error().text == "Metadata of state-0 is answered with LEADER_NOT_AVAILABLE");
}

TEST_CASE("A topic that is refused for good is not asked for again", "[client]") {
  World world;
  world.broker.on<MetadataRequest>([](const auto&, int) {
    std::optional<MetadataResponse> response = three_brokers(1);
    response->topics.front().partitions.clear();
    response->topics.front().error_code = ErrorCode::topic_authorization_failed;
    return response;
  });
  const Result<ListedOffset> result = list_end(world);
  REQUIRE_FALSE(result.ok());
  CHECK(result.error().kind == ErrorKind::refused);
  CHECK(result.error().text ==
        "Metadata of state-0 is answered with TOPIC_AUTHORIZATION_FAILED (the user lacks an ACL "
        "for the topic)");
  CHECK(world.broker.count(ApiKey::metadata) == 1);
}

TEST_CASE("A partition that nobody has heard of for long is refused, and not waited for",
          "[client]") {
  const std::string missing = GENERATE("topic", "partition");
  World world;
  world.broker.on<MetadataRequest>([&missing](const auto&, int) {
    std::optional<MetadataResponse> response = three_brokers(1);
    auto& topic = response->topics.front();
    topic.partitions.front().partition_index = 1;
    if (missing == "topic") {
      topic.partitions.clear();
      topic.error_code = ErrorCode::unknown_topic_or_partition;
    }
    return response;
  });
  const Instant begin = world.clock.now();
  const Result<ListedOffset> result = list_end(world);
  CHECK(result.error().kind == ErrorKind::refused);
  CHECK(result.error().text ==
        "Metadata of state-0 is answered with UNKNOWN_TOPIC_OR_PARTITION (there is no such topic "
        "or partition)");
  CHECK(world.clock.now() - begin >= std::chrono::seconds(30));
  CHECK(world.clock.now() - begin < std::chrono::seconds(32));
}

TEST_CASE("A cluster that cannot be reached is an error with the address", "[client]") {
  World world;
  world.broker.unreachable = {"b:1"};
  CHECK(list_end(world).error().text == "cannot connect to b:1");
}

TEST_CASE("A user who was removed is refused when he has to authenticate again", "[client]") {
  World world;
  bool is_removed = false;
  world.broker.on<protocol::SaslHandshakeRequest>(
      [](const auto&, int) { return std::optional(protocol::SaslHandshakeResponse()); });
  world.broker.on<protocol::SaslAuthenticateRequest>([&is_removed](const auto&, int) {
    protocol::SaslAuthenticateResponse response;
    response.session_lifetime_ms = 10'000;
    if (is_removed) response.error_code = ErrorCode::sasl_authentication_failed;
    return std::optional(response);
  });
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(1); });
  answer_offset(world.broker, ErrorCode::none, 5);
  ClusterClientOptions options;
  options.connection.sasl = SaslOptions{"PLAIN", "alice", "secret"};
  ClusterClient cluster(world.transport, world.clock, {Address{"b", 1}}, options);
  const auto list = [&](bool fresh_lookup = false) {
    CallOptions call;
    call.fresh_lookup = fresh_lookup;
    return world.run(
        list_offset(cluster, state_0, latest_timestamp, IsolationLevel::read_uncommitted, call));
  };
  CHECK(list().ok());
  is_removed = true;
  CHECK(list().ok());
  world.clock.advance_to(world.clock.now() + std::chrono::seconds(10));
  const std::size_t before = world.broker.connected.size();
  const Result<ListedOffset> refused = list(true);
  CHECK(refused.error().kind == ErrorKind::refused);
  CHECK(refused.error().text.find("user 'alice' is refused") != std::string::npos);
  // The brokers share their users: the other two are not asked.
  CHECK(world.broker.connected.size() == before + 1);
}

TEST_CASE("A broker with an expired certificate does not keep the client from the others",
          "[client]") {
  World world;
  world.serve_topic("state", 1);
  world.broker.untrusted = {"b:1"};
  ClusterClient cluster(world.transport, world.clock, {{"b", 1}, {"b", 2}});
  CHECK(world.run(cluster.call_any(MetadataRequest())).ok());
  world.broker.untrusted.insert("b:2");
  cluster.close();
  CHECK(world.run(cluster.call_any(MetadataRequest())).error().kind == ErrorKind::untrusted);
}

TEST_CASE("An older cluster in the place of a newer one is not expected to add partitions",
          "[client]") {
  World world;
  world.serve_topic("state", 1);
  world.broker.set_feature("transaction.version", 2);
  REQUIRE(world.run(world.cluster.call_any(MetadataRequest())).ok());
  REQUIRE(world.cluster.transaction_version() == 2);
  world.cluster.close();
  world.broker.forget_features();
  world.broker.offer(ApiKey::produce, 0, 11);
  REQUIRE(world.run(world.cluster.call_any(MetadataRequest())).ok());
  CHECK(world.cluster.transaction_version() < 2);
}

TEST_CASE("A broker that has just started does not make the cluster look empty", "[client]") {
  World world;
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(2); });
  REQUIRE(world.run(world.cluster.refresh_metadata(std::nullopt)).ok());
  world.broker.on<MetadataRequest>(
      [](const auto&, int) { return std::optional<MetadataResponse>(std::in_place); });
  CHECK(world.run(world.cluster.refresh_metadata(std::nullopt)).error().kind == ErrorKind::stalled);
  CHECK(world.cluster.brokers().size() == 3);
}

TEST_CASE("Another known broker is asked when the first is gone", "[client]") {
  World world;
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(2); });
  answer_offset(world.broker, ErrorCode::none, 5);
  REQUIRE(list_end(world).ok());
  world.cluster.close();
  world.broker.unreachable = {"b:1"};
  CallOptions fresh;
  fresh.fresh_lookup = true;
  CHECK(list_end(world, fresh)->offset == 5);
}

TEST_CASE("The coordinator has a connection of its own, looked up once", "[client]") {
  World world;
  world.serve_topic("state", 1);
  world.broker.on<protocol::EndTxnRequest>(
      [](const auto&, int) { return std::optional(protocol::EndTxnResponse()); });
  REQUIRE(end_transaction(world).ok());
  REQUIRE(end_transaction(world).ok());
  CHECK(world.broker.count(ApiKey::find_coordinator) == 1);
  // One to ask for the coordinator, one to the coordinator, both at the same broker.
  CHECK(world.broker.connected == std::vector<std::string>{"b:1", "b:1"});
}

TEST_CASE("A call on a connection of its own opens another one", "[client]") {
  World world;
  world.serve_topic("state", 1);
  answer_offset(world.broker, ErrorCode::none, 5);
  REQUIRE(list_end(world).ok());
  CallOptions own;
  own.own_connection = true;
  REQUIRE(list_end(world, own).ok());
  CHECK(world.broker.connected.size() == 2);
}

TEST_CASE("A coordinator that is not available yet is asked for again", "[client]") {
  World world;
  int asked = 0;
  world.broker.on<FindCoordinatorRequest>([&asked](const FindCoordinatorRequest& request, int) {
    CHECK(request.key_type == 1);
    protocol::FindCoordinatorResponse response;
    auto& coordinator = response.coordinators.emplace_back();
    coordinator.host = "b";
    coordinator.port = 1;
    if (++asked < 3) coordinator.error_code = ErrorCode::coordinator_not_available;
    return std::optional(response);
  });
  world.broker.on<protocol::EndTxnRequest>(
      [](const auto&, int) { return std::optional(protocol::EndTxnResponse()); });
  CHECK(end_transaction(world).ok());
  CHECK(asked == 3);
}

TEST_CASE("A coordinator that hangs up, or cannot be connected to, is looked up again",
          "[client]") {
  World world;
  int coordinator = 2;
  world.broker.on<FindCoordinatorRequest>([&coordinator](const FindCoordinatorRequest&, int) {
    protocol::FindCoordinatorResponse response;
    auto& answer = response.coordinators.emplace_back();
    answer.host = "b";
    answer.port = coordinator;
    return std::optional(response);
  });
  world.broker.on_raw(ApiKey::end_txn, [](const ReceivedRequest&) {
    return Answer{std::nullopt, true};
  });
  CHECK(end_transaction(world).error().kind == ErrorKind::unknown_outcome);
  coordinator = 3;
  world.broker.unreachable.insert("b:3");
  CHECK(end_transaction(world).error().kind == ErrorKind::cannot_connect);
  coordinator = 4;
  world.broker.on<protocol::EndTxnRequest>([](const protocol::EndTxnRequest&, int) {
    return std::optional(protocol::EndTxnResponse());
  });
  CHECK(end_transaction(world).ok());
  CHECK(world.broker.received.back().address == "b:4");
}

TEST_CASE("A broker of FindCoordinator v3 is asked with a single key", "[client]") {
  World world;
  world.broker.offer(ApiKey::find_coordinator, 0, 3);
  world.broker.on<FindCoordinatorRequest>([](const FindCoordinatorRequest& request, int) {
    CHECK(request.key == "t");
    protocol::FindCoordinatorResponse response;
    response.error_code = ErrorCode::transactional_id_authorization_failed;
    return std::optional(response);
  });
  const auto result = end_transaction(world);
  CHECK(result.error().kind == ErrorKind::refused);
  CHECK(
      result.error().text ==
      "FindCoordinator of t is answered with TRANSACTIONAL_ID_AUTHORIZATION_FAILED (the user lacks "
      "an ACL for the transactional.id)");
}

TEST_CASE("Two calls to a broker that is not connected yet share one connection", "[client]") {
  World world;
  world.serve_topic("state", 1);
  answer_offset(world.broker, ErrorCode::none, 5);
  const auto first = world.start(
      list_offset(world.cluster, state_0, latest_timestamp, IsolationLevel::read_uncommitted));
  const auto second = world.start(
      list_offset(world.cluster, state_0, latest_timestamp, IsolationLevel::read_uncommitted));
  CHECK(world.finish(first).ok());
  CHECK(world.finish(second).ok());
  CHECK(world.broker.connected.size() == 1);
}

TEST_CASE("A broker that hangs holds up many callers no longer than one", "[client]") {
  World world;
  world.broker.on_raw(ApiKey::api_versions, [](const auto&) { return Answer{}; });
  const Instant begin = world.clock.now();
  std::vector<std::shared_ptr<std::optional<Result<MetadataResponse>>>> calls;
  for (int i = 0; i < 3; ++i)
    calls.push_back(world.start(world.cluster.call_any(MetadataRequest())));
  for (const auto& call : calls)
    CHECK(world.finish(call).error().kind == ErrorKind::cannot_connect);
  CHECK(world.clock.now() - begin == std::chrono::seconds(30));
}

// Virtual time stands still within a handler, but real time does not.
TEST_CASE("A broker may become slow between any two readings of the clock", "[client]") {
  struct JumpingClock : ManualClock {
    Instant now() const override {
      return ManualClock::now() + (--readings_left < 0 ? slow_response : Duration());
    }
    mutable int readings_left = 1'000'000;
  } clock;
  World world;
  world.broker.on_raw(ApiKey::metadata, [](const auto&) { return Answer{}; });
  ClusterClient cluster(world.transport, clock, {{"b", 1}, {"b", 2}, {"b", 3}});
  const auto silent = world.start(cluster.call_any(MetadataRequest()));
  world.settle();
  clock.readings_left = GENERATE(range(0, 20));
  const std::string chosen = world.run(cluster.any_connection()).value()->address();
  CHECK((chosen == "b:1" || chosen == "b:2"));
  cluster.close();
  CHECK(!world.finish(silent).ok());
}

TEST_CASE("A broker that two callers have found down is not the first to be asked next",
          "[client]") {
  World world;
  world.serve_topic("state", 1);
  world.broker.unreachable = {"b:1"};
  ClusterClient cluster(world.transport, world.clock, {{"b", 1}, {"b", 2}});
  const auto first = world.start(cluster.call_any(MetadataRequest()));
  const auto second = world.start(cluster.call_any(MetadataRequest()));
  REQUIRE(world.finish(first).ok());
  REQUIRE(world.finish(second).ok());
  cluster.close();
  world.broker.unreachable.clear();
  REQUIRE(world.run(cluster.call_any(MetadataRequest())).ok());
  CHECK(world.broker.connected == std::vector<std::string>{"b:2", "b:2"});
}

TEST_CASE("Fetch names the topic by its id where the cluster has ids, and by name where not",
          "[client]") {
  for (const bool has_ids : {true, false}) {
    World world;
    world.serve_topic("state", 1, has_ids ? Uuid{{7}} : Uuid());
    world.broker.on<protocol::FetchRequest>(
        [has_ids](const protocol::FetchRequest& request, int version) {
          CHECK(version == (has_ids ? 18 : 12));
          protocol::FetchResponse response;
          auto& topic = response.responses.emplace_back();
          topic.topic = request.topics.at(0).topic;
          topic.topic_id = request.topics.at(0).topic_id;
          topic.partitions.emplace_back().high_watermark = 9;
          return std::optional(response);
        });
    const auto fetched = world.run(fetch(world.cluster, state_0, 4));
    CHECK(fetched.value().high_watermark == 9);
    CHECK(fetched.value().position == 4);
  }
}

TEST_CASE("The name of a topic id is not forgotten while a broker does not know the topic",
          "[client]") {
  World world;
  Uuid id;
  id.bytes[15] = 7;
  bool is_known = true;
  world.broker.on<MetadataRequest>([&](const auto&, int) {
    std::optional<MetadataResponse> response = three_brokers(1);
    if (is_known) response->topics.front().topic_id = id;
    if (!is_known) response->topics.front().error_code = ErrorCode::unknown_topic_or_partition;
    return response;
  });
  for (const bool known : {true, false}) {
    is_known = known;
    REQUIRE(world.run(world.cluster.refresh_metadata(std::vector<std::string>{"state"})).ok());
    CHECK(world.cluster.topic_name(id) == "state");
    CHECK(world.cluster.topic_id("state").is_zero() == !known);
  }
}

TEST_CASE("An error of a fetch is handed back and does not move the position", "[client]") {
  World world;
  world.serve_topic("state", 1);
  world.broker.on<protocol::FetchRequest>([](const protocol::FetchRequest& request, int) {
    protocol::FetchResponse response;
    auto& topic = response.responses.emplace_back();
    topic.topic_id = request.topics.at(0).topic_id;
    topic.partitions.emplace_back().error_code = ErrorCode::offset_out_of_range;
    return std::optional(response);
  });
  const auto fetched = world.run(fetch(world.cluster, state_0, 4));
  CHECK(fetched.value().error_code == ErrorCode::offset_out_of_range);
  CHECK(fetched.value().position == 4);
}

TEST_CASE("An answer without the partition that was asked for is malformed", "[client]") {
  World world;
  world.serve_topic("state", 1);
  world.broker.on<ListOffsetsRequest>(
      [](const auto&, int) { return std::optional(protocol::ListOffsetsResponse()); });
  CHECK(list_end(world).error().kind == ErrorKind::malformed);
}

TEST_CASE("Closing the client ends every call", "[client]") {
  World world;
  world.serve_topic("state", 1);
  const auto waiting = world.start(
      list_offset(world.cluster, state_0, latest_timestamp, IsolationLevel::read_uncommitted));
  world.settle();
  world.cluster.close();
  world.settle();
  REQUIRE(waiting->has_value());
  CHECK((*waiting)->error().kind == ErrorKind::unknown_outcome);
}

TEST_CASE("Closing the client ends a look-up, which does not connect again", "[client]") {
  World world;
  world.broker.on<MetadataRequest>([](const auto&, int) { return three_brokers(-1); });
  world.broker.on<FindCoordinatorRequest>([](const FindCoordinatorRequest&, int) {
    protocol::FindCoordinatorResponse response;
    response.coordinators.emplace_back().error_code = ErrorCode::coordinator_not_available;
    return std::optional(response);
  });
  const auto leader = world.start(
      list_offset(world.cluster, state_0, latest_timestamp, IsolationLevel::read_uncommitted));
  const auto coordinator = world.start(
      world.cluster.call_coordinator(CoordinatorType::transaction, "t", protocol::EndTxnRequest()));
  world.settle();
  world.cluster.close();
  const std::size_t connections = world.broker.connected.size();
  CHECK(world.finish(leader).error().kind == ErrorKind::closed);
  CHECK(world.finish(coordinator).error().kind == ErrorKind::closed);
  CHECK(world.broker.connected.size() == connections);
}

TEST_CASE("Addresses are read as people write them", "[client]") {
  const auto both = parse_addresses("one:9092,[::1]:1").value();
  CHECK(both == std::vector<Address>{{"one", 9092}, {"::1", 1}});
  CHECK(parse_addresses(" one:9092 , [::1]:1").value() == both);
  CHECK(to_string(both.at(0)) == "one:9092");
  CHECK(to_string(both.at(1)) == "[::1]:1");
  for (const char* wrong :
       {"", "host", ":1", "host:", "host:0", "host:65536", "host:1x", "a:1,", "::1:9092"})
    CHECK(parse_addresses(wrong).error().kind == ErrorKind::invalid_argument);
}
