// What a healthy cluster does to a client: quotas, restarts, loading coordinators and idleness.
// None of it may be fatal, and what lasts is reported without flooding the log.
#include "client/admin/log_scan.h"
#include "client/routing/retry.h"
#include "client/settings/configuration.h"
#include "protocol/messages/alter_client_quotas.h"
#include "protocol/messages/fetch.h"
#include "tests/catch.h"
#include "tests/client/world.h"
#include "tests/group_driver.h"
#include "tests/simulated_cluster.h"

using namespace fencepost;
using namespace fencepost::client;
using minibroker::sim::FaultAction;
using protocol::ApiKey;
using protocol::ErrorCode;
using std::chrono::seconds;

namespace {

struct LastingWorld : tests::SimulatedCluster {
  explicit LastingWorld(minibroker::ClusterSettings settings = tests::settings_of("4.4", 1,
                                                                                  milliseconds(1)))
      : SimulatedCluster(std::move(settings)),
        producer(world->io().get_executor(), client, {.transactional_id = "t"}) {
    listen_to(client);
  }
  void listen_to(ClusterClient& cluster) {
    cluster.set_warning_handler([this](const std::string& text) { warnings.push_back(text); });
  }
  void refuse(ApiKey key, ErrorCode code, int count = -1) {
    brokers().faults().add(
        {.action = FaultAction::error, .api_key = key, .count = count, .error = code});
  }
  void set_quota(const std::string& name, double value) {
    protocol::AlterClientQuotasRequest request;
    auto& entry = request.entries.emplace_back();
    entry.entity.emplace_back().entity_type = "client-id";
    entry.entity.back().entity_name = "fencepost";
    entry.ops.emplace_back().key = name;
    entry.ops.back().value = value;
    REQUIRE(run(client.call_any(request)).ok());
    world->advance(seconds(1));
  }
  // One transaction with an offset and a record. It is aborted if a step asks for that.
  asio::awaitable<ProducerOutcome> write(std::size_t bytes = 1) {
    ProducerOutcome outcome = co_await producer.begin();
    const GroupMetadata shown{"g"};
    const std::vector<CommittedOffset> offsets{{{"in", 0}, 1}};
    if (outcome.ok()) outcome = co_await producer.commit_offsets(shown, offsets);
    if (outcome.ok()) producer.append(state_0, tests::record("k", std::string(bytes, 'v')));
    if (outcome.ok()) outcome = co_await producer.commit();
    if (outcome.verdict == Verdict::abort) co_await producer.abort();
    co_return outcome;
  }
  [[nodiscard]] int warnings_with(const std::string& part) const {
    return static_cast<int>(std::ranges::count_if(
        warnings, [&](const std::string& it) { return it.find(part) != std::string::npos; }));
  }

  TransactionalProducer producer;
  std::vector<std::string> warnings;
};

GroupProtocol each_protocol() {
  return GENERATE(GroupProtocol::eager, GroupProtocol::cooperative, GroupProtocol::consumer);
}

ApiKey first_request_of(GroupProtocol protocol) {
  return protocol == GroupProtocol::consumer ? ApiKey::consumer_group_heartbeat
                                             : ApiKey::sync_group;
}

}  // namespace

TEST_CASE("Routine transactions and rebalances cause no warning", "[lasting]") {
  LastingWorld world;
  tests::Owners owners;
  const GroupProtocol protocol = each_protocol();
  REQUIRE(world.run(world.producer.init()).ok());
  for (int i = 0; i < 5; ++i) REQUIRE(world.run(world.write()).ok());
  tests::GroupDriver one(world, owners, "one", protocol);
  tests::GroupDriver two(world, owners, "two", protocol);
  for (tests::GroupDriver* member : {&one, &two}) {
    world.listen_to(member->client);
    member->start();
    world.world->advance(seconds(20));
  }
  CHECK(two.owned() > 0);
  two.stop_and_wait();
  one.stop_and_wait();
  CHECK(world.warnings == std::vector<std::string>());
}

TEST_CASE("A group without a coordinator was silent", "[lasting]") {
  LastingWorld world;
  tests::Owners owners;
  world.refuse(ApiKey::find_coordinator, ErrorCode::coordinator_not_available);
  tests::GroupDriver member(world, owners, "one", each_protocol());
  world.listen_to(member.client);
  member.start();
  world.world->advance(seconds(5));
  CHECK(world.warnings_with("offsets.topic.replication.factor") == 1);
  world.world->advance(seconds(115));
  CHECK((world.warnings.size() >= 4 && world.warnings.size() <= 8));
  member.stop_and_wait();
}

TEST_CASE("A member outlasts a coordinator that loads or fails, and reports it", "[lasting]") {
  LastingWorld world;
  tests::Owners owners;
  const GroupProtocol protocol = each_protocol();
  const ErrorCode code =
      GENERATE(ErrorCode::coordinator_load_in_progress, ErrorCode::unknown_server_error);
  world.refuse(first_request_of(protocol), code);
  tests::GroupDriver member(world, owners, "one", protocol);
  world.listen_to(member.client);
  member.start();
  world.world->advance(seconds(25));
  CHECK(world.warnings_with(to_string(code)) == 1);
  world.brokers().end_faults(world.now());
  world.world->advance(seconds(20));
  CHECK(member.owned() == 3);
  member.stop_and_wait();
}

TEST_CASE("Every step of a transaction reports retries that last", "[lasting]") {
  LastingWorld world(tests::settings_of("3.5", 1, milliseconds(1)));
  const ApiKey key =
      GENERATE(ApiKey::init_producer_id, ApiKey::add_offsets_to_txn, ApiKey::txn_offset_commit,
               ApiKey::add_partitions_to_txn, ApiKey::produce, ApiKey::end_txn);
  CAPTURE(protocol::to_string(key));
  world.refuse(key, ErrorCode::coordinator_load_in_progress, 20);
  REQUIRE(world.run(world.producer.init()).ok());
  REQUIRE(world.run(world.write()).ok());
  REQUIRE(world.warnings.size() == 1);
  CHECK(world.warnings[0].starts_with(protocol::to_string(key)));
}

TEST_CASE("One answer of a restarted broker was taken for a deleted topic", "[lasting]") {
  LastingWorld world;
  REQUIRE(world.run(world.producer.init()).ok());
  world.refuse(ApiKey::produce, ErrorCode::not_leader_or_follower, 45);
  world.refuse(ApiKey::produce, ErrorCode::unknown_topic_or_partition, 3);
  const Instant begin = world.now();
  CHECK(world.run(world.write()).ok());
  CHECK(world.now() - begin > seconds(30));
}

TEST_CASE("A lookup that ends at a restarted broker does not refuse the topic", "[lasting]") {
  World world;
  const Instant restart = world.clock.now() + seconds(GENERATE(0, 28));
  const bool has_outage = restart > world.clock.now();
  world.broker.on<protocol::MetadataRequest>([&](const auto&, int) {
    protocol::MetadataResponse response;
    response.brokers.push_back({.node_id = 1, .host = "b", .port = 1});
    response.topics.emplace_back().name = "state";
    response.topics.back().error_code = world.clock.now() < restart
                                            ? ErrorCode::leader_not_available
                                            : ErrorCode::unknown_topic_or_partition;
    return std::optional(response);
  });
  int warnings = 0;
  world.cluster.set_warning_handler([&warnings](const std::string&) { ++warnings; });
  CHECK(is_retriable(world.run(world.cluster.find_leader(state_0)).error()) == has_outage);
  CHECK(warnings == 1);
}

TEST_CASE("Answers that only report a rebalance or a restart abort a transaction", "[lasting]") {
  LastingWorld world;
  REQUIRE(world.run(world.producer.init()).ok());
  world.refuse(ApiKey::txn_offset_commit,
               GENERATE(ErrorCode::rebalance_in_progress, ErrorCode::broker_not_available), 1);
  CHECK(world.run(world.write()).verdict == Verdict::abort);
  CHECK(world.run(world.write()).ok());
}

TEST_CASE("A connection that is muted beyond the request timeout fails nothing", "[lasting]") {
  LastingWorld world;
  world.set_quota("producer_byte_rate", 1000);
  REQUIRE(world.run(world.producer.init()).ok());
  REQUIRE(world.run(world.write(50'000)).ok());
  const Instant begin = world.now();
  CHECK(world.run(world.write()).ok());
  CHECK(world.now() - begin > world.client.options().connection.request_timeout);
  CHECK(world.warnings_with("throttles this client") >= 1);
}

TEST_CASE("A throttled scan of a log was taken for malformed", "[lasting]") {
  LastingWorld world;
  REQUIRE(world.run(world.producer.init()).ok());
  REQUIRE(world.run(world.write(8000)).ok());
  world.set_quota("consumer_byte_rate", 1000);
  const Instant begin = world.now();
  for (int i = 0; i < 2; ++i)
    CHECK_FALSE(
        world.run(fetch_batches(world.client, state_0, 0, 1 << 20)).value().batches.empty());
  CHECK(world.now() - begin > seconds(5));
}

TEST_CASE("A producer works again after its ids expired and its connections closed", "[lasting]") {
  minibroker::ClusterSettings settings =
      tests::settings_of(GENERATE("3.5", "4.4"), 1, milliseconds(1));
  const bool does_id_expire = GENERATE(true, false);
  settings.producer_id_expiration = std::chrono::minutes(30);
  if (does_id_expire) settings.transactional_id_expiration = std::chrono::minutes(30);
  LastingWorld world(settings);
  REQUIRE(world.run(world.producer.init()).ok());
  REQUIRE(world.run(world.write()).ok());
  world.world->advance(std::chrono::hours(3));
  const Verdict verdict = world.run(world.write()).verdict;
  CHECK(verdict != Verdict::refused);
  CHECK((verdict == Verdict::fenced) == does_id_expire);
  if (does_id_expire) REQUIRE(world.run(world.producer.init()).ok());
  CHECK(world.run(world.write()).ok());
}

TEST_CASE("A request behind a long queue does not time out while the queue moves", "[lasting]") {
  LastingWorld world;
  ConnectionOptions options;
  options.request_timeout = seconds(10);
  ClusterClient cluster(world.world->network(), world.world->clock(), world.world->bootstrap(),
                        {options});
  // The broker keeps each of these for a second, and serves a connection in order.
  protocol::FetchRequest request;
  request.max_wait_ms = 1000;
  request.min_bytes = 1;
  request.topics.emplace_back().topic = "state";
  request.topics.back().partitions.emplace_back().partition_max_bytes = 1000;
  const Instant begin = world.now();
  std::vector<std::shared_ptr<std::optional<Result<protocol::FetchResponse>>>> calls(30);
  for (auto& call : calls) call = world.start(cluster.call_any(request, {.version_max = 12}));
  for (const auto& call : calls) CHECK(world.finish(call).ok());
  CHECK(world.now() - begin >= seconds(30));
}

TEST_CASE("Concurrent lookups share their Metadata requests", "[lasting]") {
  World world;
  world.serve_topic("state", 1000);
  std::vector<std::shared_ptr<std::optional<Result<Leader>>>> lookups(1000);
  for (std::size_t i = 0; i < lookups.size(); ++i)
    lookups[i] = world.start(world.cluster.find_leader({"state", static_cast<int>(i)}));
  for (const auto& lookup : lookups) REQUIRE(world.finish(lookup).ok());
  CHECK(world.broker.count(ApiKey::metadata) == 2);
  CHECK(world.cluster.partition_count("state") == 1000);
  CHECK(world.cluster.partition_count("other") == 0);
}

TEST_CASE("Only many concurrent calls to a coordinator use more connections", "[lasting]") {
  const auto [callers, connections] = GENERATE(std::pair(8U, 1U), std::pair(200U, 4U));
  World world;
  world.serve_topic("state", 1);
  REQUIRE(world.run(world.cluster.coordinator_of(CoordinatorType::group, "g")).ok());
  std::vector<std::shared_ptr<std::optional<Result<protocol::HeartbeatResponse>>>> calls(callers);
  for (auto& call : calls)
    call = world.start(
        world.cluster.call_coordinator(CoordinatorType::group, "g", protocol::HeartbeatRequest()));
  world.settle();
  CHECK(world.broker.connected.size() == 1 + connections);
  world.cluster.close();
  world.settle();
  for (const auto& call : calls) CHECK(call->has_value());
  CHECK(world.cluster.is_idle());
}

TEST_CASE("A connection is closed after connections.max.idle.ms without use", "[lasting]") {
  World world;
  world.serve_topic("state", 1);
  const auto wait = [&world](int time) {
    world.clock.advance_to(world.clock.now() + seconds(time));
    world.settle();
  };
  const std::shared_ptr<Connection> connection = world.connect({.idle_max = seconds(10)});
  wait(9);
  REQUIRE(world.run(connection->call(protocol::MetadataRequest())).ok());
  wait(9);
  const auto unanswered = world.start(connection->call(protocol::FetchRequest()));
  world.settle();
  const std::shared_ptr<Connection> unused = world.connect({.idle_max = seconds(10)});
  wait(10);
  CHECK_FALSE(unused->is_open());
  wait(15);
  CHECK_FALSE(unanswered->has_value());
}

TEST_CASE("The idle time and keepalive are read from the settings", "[lasting]") {
  Configuration configuration;
  CHECK(configuration.connection()->idle_max == std::chrono::minutes(9));
  CHECK_FALSE(configuration.connection()->enables_keepalive);
  REQUIRE(configuration.set("socket.keepalive.enable=true").ok());
  REQUIRE(configuration.set("connections.max.idle.ms=2000").ok());
  CHECK(configuration.connection()->idle_max == seconds(2));
  CHECK(configuration.connection()->enables_keepalive);
  REQUIRE(configuration.set("connections.max.idle.ms", GENERATE("0", "-1")).ok());
  CHECK_FALSE(configuration.connection()->idle_max.has_value());
  CHECK_FALSE(configuration.set("connections.max.idle.ms=soon").ok());
}
