// Members that keep themselves alive, by all three protocols: who owns what, in which order it
// changes hands, and what is shown with a commit meanwhile.
#include "client/group/group_membership.h"

#include <stdexcept>

#include "client/group/sticky_assignor.h"
#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/create_topics.h"
#include "tests/client/world.h"
#include "tests/group_driver.h"
#include "tests/simulated_cluster.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::client;
using minibroker::sim::FaultAction;
using protocol::ApiKey;
using tests::GroupDriver;
using tests::Owners;

namespace {

struct MembershipWorld : tests::SimulatedCluster {
  explicit MembershipWorld(const std::string& migration = "bidirectional")
      : SimulatedCluster(settings(migration)) {}
  static minibroker::ClusterSettings settings(const std::string& migration) {
    minibroker::ClusterSettings settings = tests::settings_of("4.4", 1, milliseconds(1));
    settings.group_initial_rebalance_delay = Duration();
    settings.group_consumer_session_timeout = std::chrono::seconds(10);
    settings.group_consumer_heartbeat_interval = std::chrono::seconds(1);
    settings.group_consumer_migration_policy = migration;
    return settings;
  }
  void wait(int seconds) { world->advance(std::chrono::seconds(seconds)); }
  Owners owners;
};

GroupProtocol any_protocol() {
  return GENERATE(GroupProtocol::eager, GroupProtocol::cooperative, GroupProtocol::consumer);
}

asio::awaitable<void> sleep(Clock* clock, Duration duration) {
  co_await clock->sleep_until(clock->now() + duration);
}

asio::awaitable<void> sleep_and_stop(Clock* clock, GroupMembership* membership) {
  co_await clock->sleep_until(clock->now() + std::chrono::seconds(10));
  membership->stop();
}

asio::awaitable<void> find_no_space() {
  throw std::runtime_error("the disk is full");
  co_return;
}

}  // namespace

TEST_CASE("Members divide the partitions, and no partition ever has two owners",
          "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  one.start();
  world.wait(3);
  CHECK(one.owned() == 3);
  CHECK(one.membership->metadata().generation > 0);
  GroupDriver two(world, world.owners, "two", protocol);
  two.start();
  world.wait(20);
  CHECK(one.owned() + two.owned() == 3);
  CHECK(two.owned() >= 1);
  GroupDriver three(world, world.owners, "three", protocol);
  three.start();
  world.wait(20);
  CHECK(three.owned() == 1);
  CHECK(world.owners.double_owned == 0);
  for (const auto& [partition, names] : world.owners.by_partition) CHECK(names.size() == 1);
  three.stop_and_wait();
  two.stop_and_wait();
  world.wait(20);
  CHECK(one.owned() == 3);
  one.stop_and_wait();
  CHECK(one.owned() == 0);
  CHECK(one.membership->metadata().generation == unknown_generation);
  CHECK(world.owners.double_owned == 0);
}

TEST_CASE("Partitions that are added to a topic get an owner, though nobody joins",
          "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  one.start();
  world.wait(3);
  protocol::CreatePartitionsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = "in";
  topic.count = 5;
  topic.assignments = std::nullopt;
  REQUIRE(world.run(world.client.call_any(request)).value().results.at(0).error_code ==
          protocol::ErrorCode::none);
  world.wait(310);
  CHECK(one.owned() == 5);
  one.stop_and_wait();
}

TEST_CASE("Members with the same options are different members", "[client][membership]") {
  GroupMembershipOptions options;
  options.protocol = GroupProtocol::consumer;
  options.member.group_id = "g";
  options.member.topics = {"in"};
  MembershipWorld world;
  GroupMembership one(world.client, options, {});
  GroupMembership two(world.client, options, {});
  const auto first = world.start(one.run());
  const auto second = world.start(two.run());
  world.wait(20);
  CHECK(one.metadata().member_id != two.metadata().member_id);
  CHECK(one.owned().size() + two.owned().size() == 3);
  one.stop();
  two.stop();
  CHECK(world.finish(first).ok());
  CHECK(world.finish(second).ok());
}

TEST_CASE("A topic that is made after its members have joined gets an owner within seconds",
          "[client][membership]") {
  GroupMembershipOptions options;
  options.protocol = GENERATE(GroupProtocol::eager, GroupProtocol::cooperative);
  options.member.group_id = "g";
  options.member.topics = {"in", "later"};
  MembershipWorld world;
  GroupMembership membership(world.client, options, {});
  const auto running = world.start(membership.run());
  world.wait(3);
  CHECK(membership.owned().size() == 3);
  protocol::CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = "later";
  topic.num_partitions = 2;
  topic.replication_factor = 1;
  REQUIRE(world.run(world.client.call_any(request)).value().topics.at(0).error_code ==
          protocol::ErrorCode::none);
  world.wait(10);
  CHECK(membership.owned().size() == 5);
  membership.stop();
  CHECK(world.finish(running).ok());
}

TEST_CASE("An eager rebalance gives up everything, a cooperative one only what moves",
          "[client][membership]") {
  const auto [protocol, given_up] =
      GENERATE(std::pair(GroupProtocol::eager, std::string("revoked in-0 in-1 in-2")),
               std::pair(GroupProtocol::cooperative, std::string("revoked in-2")));
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  one.start();
  world.wait(3);
  GroupDriver two(world, world.owners, "two", protocol);
  two.start();
  world.wait(20);
  REQUIRE(one.log.size() >= 2);
  CHECK(one.log.at(1) == given_up);
  one.stop_and_wait();
  two.stop_and_wait();
}

TEST_CASE("Nobody gets a partition before its owner's teardown has ended", "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  Clock* clock = &world.world->clock();
  one.on_revoked = [clock](auto) { return sleep(clock, std::chrono::seconds(15)); };
  one.start();
  world.wait(3);
  GroupDriver two(world, world.owners, "two", protocol);
  two.start();
  // Longer than the session: the heartbeats during the teardown keep the member in the group.
  world.wait(12);
  CHECK(two.owned() == 0);
  world.wait(20);
  CHECK(two.owned() >= 1);
  CHECK(world.owners.double_owned == 0);
  CHECK(one.log.back().find("lost") == std::string::npos);
  one.on_revoked = nullptr;
  one.stop_and_wait();
  two.stop_and_wait();
}

TEST_CASE("A callback that throws ends its membership, and the group does not wait for it",
          "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  one.on_assigned = [](auto) { return find_no_space(); };
  one.start();
  world.wait(3);
  REQUIRE(one.running->has_value());
  REQUIRE_FALSE((*one.running)->ok());
  CHECK((*one.running)->error().text ==
        "a rebalance callback of group g has failed: the disk is full");
  CHECK(one.owned() == 0);
  GroupDriver two(world, world.owners, "two", protocol);
  two.start();
  world.wait(3);
  CHECK(two.owned() == 3);
  CHECK(world.owners.double_owned == 0);
  two.stop_and_wait();
}

TEST_CASE("A member that is stopped while it gives its partitions up does not join again",
          "[client][membership]") {
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", GroupProtocol::eager);
  GroupDriver two(world, world.owners, "two", GroupProtocol::eager);
  Clock* clock = &world.world->clock();
  one.on_revoked = [clock](auto) { return sleep(clock, std::chrono::seconds(3)); };
  one.start();
  world.wait(3);
  const int joins = one.gate.count(ApiKey::join_group);
  two.start();
  world.wait(2);
  one.membership->stop();
  world.wait(4);
  CHECK(one.running->has_value());
  CHECK(one.gate.count(ApiKey::join_group) == joins);
  CHECK(two.owned() == 3);
  two.stop_and_wait();
}

TEST_CASE("Heartbeats during a callback ask for a coordinator that has moved",
          "[client][membership]") {
  const GroupProtocol protocol = GENERATE(GroupProtocol::eager, GroupProtocol::cooperative);
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  Clock* clock = &world.world->clock();
  one.on_assigned = [clock](auto) { return sleep(clock, std::chrono::seconds(10)); };
  one.start();
  world.wait(2);
  const int asked = one.gate.count(ApiKey::find_coordinator);
  world.brokers().faults().add({.action = FaultAction::error,
                                .api_key = ApiKey::heartbeat,
                                .error = protocol::ErrorCode::not_coordinator});
  world.wait(4);
  CHECK(one.gate.count(ApiKey::find_coordinator) == asked + 1);
  one.stop_and_wait();
}

TEST_CASE("Heartbeats of the consumer protocol ask for a coordinator that has moved, too",
          "[client][membership]") {
  World world;
  world.serve_topic("in", 1);
  int beats = 0;
  world.broker.on<protocol::ConsumerGroupHeartbeatRequest>([&beats](const auto&, int) {
    protocol::ConsumerGroupHeartbeatResponse response;
    response.member_epoch = 1;
    response.heartbeat_interval_ms = 1000;
    auto& topic = response.assignment.emplace().topic_partitions.emplace_back();
    topic.topic_id = Uuid{{7}};
    topic.partitions.push_back(0);
    if (++beats == 3) response.error_code = protocol::ErrorCode::not_coordinator;
    return std::optional(response);
  });
  GroupMembershipOptions options;
  options.protocol = GroupProtocol::consumer;
  options.member.group_id = "g";
  options.member.topics = {"in"};
  std::unique_ptr<GroupMembership> membership;
  RebalanceCallbacks callbacks;
  callbacks.on_assigned = [&](auto) { return sleep_and_stop(&world.clock, membership.get()); };
  membership = std::make_unique<GroupMembership>(world.cluster, options, callbacks);
  CHECK(world.run(membership->run()).ok());
  CHECK(beats > 3);
  CHECK(world.broker.count(ApiKey::find_coordinator) == 2);
}

TEST_CASE("A member whose session has ended learns that it has lost everything",
          "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", protocol);
  one.start();
  world.wait(3);
  const std::uint64_t rule = world.brokers().faults().add(
      {.action = FaultAction::drop, .name = "deaf", .client_id = "one", .count = -1});
  world.wait(15);
  world.brokers().faults().remove(rule);
  world.wait(20);
  CHECK(std::ranges::find(one.log, "lost in-0 in-1 in-2") != one.log.end());
  CHECK(one.owned() == 3);
  one.stop_and_wait();
}

TEST_CASE("A static member that comes back keeps its place", "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  MembershipWorld world;
  GroupDriver other(world, world.owners, "other", protocol, "b");
  other.start();
  auto first = std::make_unique<GroupDriver>(world, world.owners, "first", protocol, "a");
  first->start();
  world.wait(20);
  const std::vector<TopicPartition> before = first->membership->owned();
  const int joins = other.membership->joins();
  first->stop_and_wait();
  GroupDriver again(world, world.owners, "again", protocol, "a");
  again.start();
  world.wait(8);
  CHECK(again.membership->owned() == before);
  CHECK(other.membership->joins() == joins);
  again.stop_and_wait();
  other.stop_and_wait();
}

TEST_CASE("A member leaves at once, also while a join round waits for another that is gone",
          "[client][membership]") {
  const GroupProtocol protocol = any_protocol();
  const std::optional<std::string> instance_id =
      GENERATE(std::optional<std::string>(), std::optional<std::string>("static"));
  MembershipWorld world;
  GroupDriver gone(world, world.owners, "gone", protocol);
  GroupDriver one(world, world.owners, "one", protocol, instance_id);
  gone.start();
  one.start();
  world.wait(8);
  world.brokers().faults().add(
      {.action = FaultAction::drop, .name = "deaf", .client_id = "gone", .count = -1});
  GroupDriver two(world, world.owners, "two", protocol);
  two.start();
  world.wait(3);
  one.membership->stop();
  world.wait(1);
  CHECK(one.running->has_value());
  CHECK(one.owned() == 0);
  two.membership->stop();
  world.wait(1);
  CHECK(two.running->has_value());
  gone.membership->stop();
  world.wait(20);
  CHECK(gone.running->has_value());
}

TEST_CASE("A member that has not heard of its joining leaves the group all the same",
          "[client][membership]") {
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", GroupProtocol::consumer);
  const std::uint64_t rule =
      world.brokers().faults().add({.action = FaultAction::lose_reply,
                                    .name = "unheard",
                                    .api_key = ApiKey::consumer_group_heartbeat,
                                    .client_id = "one",
                                    .count = -1});
  one.start();
  world.wait(2);
  REQUIRE(world.hits(rule) > 0);
  one.membership->stop();
  world.brokers().faults().remove(rule);
  world.wait(1);
  REQUIRE(one.running->has_value());
  GroupDriver two(world, world.owners, "two", GroupProtocol::consumer);
  two.start();
  // Sooner than the session of the other would end.
  world.wait(3);
  CHECK(two.owned() == 3);
  two.stop_and_wait();
}

TEST_CASE("What the coordinator refuses for good ends the membership with its code",
          "[client][membership]") {
  MembershipWorld world;
  GroupMembershipOptions options;
  options.member.group_id = "g";
  options.member.topics = {"in"};
  options.member.session_timeout = milliseconds(5);
  GroupMembership membership(world.client, options, {});
  const Result<void> ended = world.run(membership.run());
  REQUIRE_FALSE(ended.ok());
  CHECK(ended.error().text ==
        "JoinGroup of group g is answered with INVALID_SESSION_TIMEOUT (the timeout is outside the "
        "brokers' group.min and group.max.session.timeout.ms)");
}

TEST_CASE("A member whose coordinator is refused does not ask for it for ever",
          "[client][membership]") {
  GroupMembershipOptions options;
  options.protocol = any_protocol();
  options.member.group_id = "g";
  options.member.topics = {"in"};
  MembershipWorld world;
  world.brokers().faults().add({.action = FaultAction::error,
                                .name = "refusal",
                                .api_key = ApiKey::find_coordinator,
                                .count = -1,
                                .error = protocol::ErrorCode::group_authorization_failed});
  GroupMembership membership(world.client, options, {});
  const Result<void> ended = world.run(membership.run());
  REQUIRE_FALSE(ended.ok());
  CHECK(ended.error().text ==
        "FindCoordinator of g is answered with GROUP_AUTHORIZATION_FAILED (the user lacks an ACL "
        "for the group)");
}

TEST_CASE("A member of the other protocol than its group's is refused, and asks once",
          "[client][membership]") {
  MembershipWorld world("disabled");
  GroupDriver classic(world, world.owners, "classic", GroupProtocol::eager);
  classic.start();
  world.wait(3);
  GroupMembershipOptions options;
  options.protocol = GroupProtocol::consumer;
  options.member.group_id = "g";
  options.member.topics = {"in"};
  GroupMembership membership(world.client, options, {});
  const Instant begin = world.now();
  const Result<void> ended = world.run(membership.run());
  CHECK(world.now() - begin < std::chrono::seconds(1));
  REQUIRE_FALSE(ended.ok());
  CHECK(ended.error().kind == ErrorKind::refused);
  CHECK(ended.error().text ==
        "ConsumerGroupHeartbeat of group g is answered with GROUP_ID_NOT_FOUND (the group does not "
        "exist, or uses the other group protocol)");
  classic.stop_and_wait();
}

TEST_CASE("A refused member leaves the group, and nobody waits for its session",
          "[client][membership]") {
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", GroupProtocol::eager);
  GroupDriver two(world, world.owners, "two", GroupProtocol::eager);
  one.start();
  two.start();
  world.wait(8);
  world.brokers().faults().add({.action = FaultAction::error,
                                .api_key = ApiKey::heartbeat,
                                .client_id = "one",
                                .error = protocol::ErrorCode::group_authorization_failed});
  world.wait(5);
  CHECK(one.running->has_value());
  CHECK(two.owned() == 3);
  two.stop_and_wait();
}

TEST_CASE("The sticky assignor keeps what is owned and gives nothing away that is still owned",
          "[client][membership]") {
  const std::map<std::string, int> counts{{"t", 4}};
  const std::vector<TopicPartition> all{{"t", 0}, {"t", 1}, {"t", 2}, {"t", 3}};
  Subscriber a{"a", std::nullopt, {"t"}, all, 1};
  Subscriber b{"b", std::nullopt, {"t"}, {}, -1};
  const auto moving = assign_cooperatively({a, b}, counts);
  CHECK(moving.at("a") == std::vector<TopicPartition>{{"t", 0}, {"t", 1}});
  CHECK(moving.at("b").empty());
  a.owned = moving.at("a");
  a.generation = 2;
  const auto moved = assign_cooperatively({a, b}, counts);
  CHECK(moved.at("a") == a.owned);
  CHECK(moved.at("b") == std::vector<TopicPartition>{{"t", 2}, {"t", 3}});
}

TEST_CASE("Of two who claim a partition the newer generation owns it", "[client][membership]") {
  const std::map<std::string, int> counts{{"t", 2}};
  const Subscriber stale{"a", std::nullopt, {"t"}, {{"t", 0}, {"t", 1}}, 1};
  const Subscriber owner{"b", std::nullopt, {"t"}, {{"t", 1}}, 2};
  const auto assigned = assign_cooperatively({stale, owner}, counts);
  CHECK(assigned.at("a") == std::vector<TopicPartition>{{"t", 0}});
  CHECK(assigned.at("b") == std::vector<TopicPartition>{{"t", 1}});
}

TEST_CASE("A subscription carries its generation where Java 2.8 to 3.3 reads it",
          "[client][membership]") {
  const std::string topics = "00000001000174";
  const std::string user_data = "0000000400000007";
  CHECK(to_hex(encode_subscription({"t"}, {}, 7).view()).starts_with("0003" + topics + user_data));
  const ByteVector version_1{0, 1, 0, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 7, 0, 0, 0, 0};
  CHECK(decode_subscription(SharedBytes(version_1))->generation == 7);
}

TEST_CASE("A revoked partition keeps the generation that last assigned it",
          "[client][membership]") {
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", GroupProtocol::cooperative);
  one.start();
  world.wait(3);
  std::vector<std::int32_t> shown;
  one.on_revoked = [&](auto) {
    shown = {one.membership->metadata_for({"in", 0}).generation,
             one.membership->metadata_for({"in", 2}).generation,
             one.membership->metadata().generation};
    return world.world->clock().sleep_until(world.now());
  };
  GroupDriver two(world, world.owners, "two", GroupProtocol::cooperative);
  two.start();
  world.wait(20);
  CHECK(shown == std::vector<std::int32_t>{2, 1, 1});
  CHECK(one.membership->metadata().generation == 3);
  CHECK(one.membership->metadata_for({"in", 2}).generation == 1);
  CHECK(two.membership->metadata_for({"in", 0}).generation == unknown_generation);
  one.stop_and_wait();
  two.stop_and_wait();
}

TEST_CASE("A member that stops polling loses its partitions until it polls again",
          "[client][membership]") {
  GroupMembershipOptions options{.member = {"g", {"in"}}, .protocol = any_protocol(), .seed = 1};
  options.max_poll_interval = std::chrono::seconds(20);
  const bool is_stuck_in_callback = GENERATE(false, true);
  MembershipWorld world;
  const Instant stuck_until = world.now() + std::chrono::seconds(is_stuck_in_callback ? 180 : 0);
  RebalanceCallbacks callbacks;
  callbacks.on_assigned = [&](auto) { return world.world->clock().sleep_until(stuck_until); };
  GroupMembership member(world.client, options, callbacks);
  const auto running = world.start(member.run());
  const auto members_after_90s = [&](bool polls) {
    for (int i = 0; i < 9; ++i) {
      if (polls) member.poll();
      world.wait(10);
    }
    return world.brokers().groups().at(0).members.size();
  };
  CHECK(members_after_90s(true) == 1);
  CHECK(members_after_90s(false) == 0);
  CHECK(members_after_90s(true) == 1);
  CHECK(member.joins() == 2);
  member.stop();
  CHECK(world.finish(running).ok());
}

TEST_CASE("A static member that restarted during a revocation left the partition unassigned",
          "[client][membership]") {
  MembershipWorld world;
  GroupDriver one(world, world.owners, "one", GroupProtocol::cooperative, "a");
  one.on_revoked = [&](auto) {
    one.membership->stop();
    return world.world->clock().sleep_until(world.now());
  };
  one.start();
  world.wait(3);
  GroupDriver two(world, world.owners, "two", GroupProtocol::cooperative, "b");
  two.start();
  REQUIRE(world.finish(one.running).ok());
  GroupDriver restarted(world, world.owners, "restarted", GroupProtocol::cooperative, "a");
  restarted.start();
  world.wait(20);
  CHECK(restarted.owned() + two.owned() == 3);
  restarted.stop_and_wait();
  two.stop_and_wait();
}
