// Membership, assignment and administration of share groups.
#include "minibroker/group/share/share_group.h"

#include "protocol/base/random.h"
#include "protocol/messages/alter_share_group_offsets.h"
#include "protocol/messages/create_acls.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_share_group_offsets.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/list_groups.h"
#include "protocol/messages/read_share_group_state.h"
#include "protocol/messages/share_group_describe.h"
#include "tests/minibroker/share/share_fixture.h"

namespace fencepost::minibroker {

using namespace protocol;

TEST_CASE("Share members get a partition once its state exists, until they expire", "[share]") {
  ShareBench it(share_cluster(1, "group.share.max.size=2"));
  const auto joined = it.heartbeat("a", 0);
  CHECK(joined.assignment.value().topic_partitions.empty());
  const auto assigned = it.heartbeat("a", joined.member_epoch);
  CHECK(assigned.assignment.value().topic_partitions.size() == 1);
  CHECK(it.heartbeat("a", joined.member_epoch).member_epoch == assigned.member_epoch);
  CHECK(it.heartbeat("a", 9).error_code == ErrorCode::fenced_member_epoch);
  it.advance(std::chrono::seconds(30));
  CHECK(it.heartbeat("b", 0).assignment.value().topic_partitions.size() == 1);
  CHECK(it.heartbeat("c", 0).error_code == ErrorCode::group_max_size_reached);
  it.advance(std::chrono::seconds(15));
  CHECK(it.heartbeat("a", assigned.member_epoch).error_code == ErrorCode::unknown_member_id);
  CHECK(it.cluster.expire_member("g", "b", it.now));
  CHECK(it.cluster.groups().at(0).state == "Empty");
}

TEST_CASE("The share assignor leaves no member and no partition out, and is stable", "[share]") {
  for (std::int32_t count = 1; count <= 12; ++count) {
    Random random(static_cast<std::uint64_t>(count));
    TopicDirectory topics;
    topics.update({{"x", TopicFacts{Uuid{{1}}, count}}, {"y", TopicFacts{Uuid{{2}}, 2}}}, 1);
    ShareGroup group;
    for (const auto& [name, topic] : topics.topics())
      for (std::int32_t i = 0; i < topic.partition_count; ++i)
        group.initialized[topic.id].insert(i);
    for (int step = 0; step < 40; ++step) {
      const std::string id = std::to_string(random.below(16));
      if (group.members.erase(id) == 0) group.members[id].metadata.topics.insert("x");
      if (group.members.contains(id) && random.below(8) > 0)
        group.members[id].metadata.topics.insert("y");
      assign_shares(group, topics);
      ShareGroup again = group;
      assign_shares(again, topics);
      Assignment assigned, subscribed;
      for (const auto& [member_id, member] : group.members) {
        REQUIRE(!member.target.empty());
        REQUIRE(bool(member.target == again.members[member_id].target));
        for (const std::string& name : member.metadata.topics)
          subscribed.insert(*group.initialized.find(topics.find(name)->id));
        for (const auto& [topic_id, partitions] : member.target) {
          REQUIRE(member.metadata.topics.contains(*topics.name_of(topic_id)));
          assigned[topic_id].insert(partitions.begin(), partitions.end());
        }
      }
      REQUIRE(bool(assigned == subscribed));
    }
  }
}

TEST_CASE("A new coordinator has the share group as it was", "[share]") {
  ShareBench it(share_cluster(3));
  it.begin();
  it.heartbeat("b", 0);
  it.heartbeat("a", -1);
  const auto before = it.ask(ShareGroupDescribeRequest{{"g"}}, 1);
  REQUIRE(before.groups.at(0).members.size() == 1);
  const int next = it.coordinator("g", CoordinatorType::group) % 3 + 1;
  REQUIRE(it.cluster.move_coordinator(CoordinatorType::group, "g", next, it.now) ==
          ErrorCode::none);
  CHECK(bool(it.ask(ShareGroupDescribeRequest{{"g"}}, 1) == before));
  CHECK(it.lag() == -1);
}

TEST_CASE("Altering share offsets needs an empty group, and fences the old state", "[share]") {
  const std::string release = GENERATE("4.2", "4.3");
  ShareBench it(settings_of(1, find_era(release).value()));
  it.begin({5});
  it.fetch("a");
  AlterShareGroupOffsetsRequest request{"g"};
  request.topics.push_back({"state", {{0, 3}}});
  CHECK(it.ask(request, 0).error_code == ErrorCode::non_empty_group);
  it.heartbeat("a", -1);
  CHECK(it.ask(request, 0).error_code == ErrorCode::none);
  CHECK(it.acknowledge("a", 0, 4) == ErrorCode::not_leader_or_follower);
  CHECK(it.lag() == (release == "4.2" ? -1 : 2));
  CHECK(it.fetch("a") == "3-4x1");
}

TEST_CASE("Altering share offsets creates a group for a known topic, and raises no epoch",
          "[share]") {
  ShareBench it;
  AlterShareGroupOffsetsRequest request{"g"};
  request.topics.push_back({"nowhere", {{0, 0}}});
  it.ask(request, 0);
  CHECK(it.cluster.groups().empty());
  request.topics[0].topic_name = "state";
  it.ask(request, 0);
  CHECK(it.cluster.groups().at(0).generation == 1);
}

TEST_CASE("A share group starts over after a deletion", "[share]") {
  ShareBench it;
  it.begin({2});
  it.fetch("a");
  it.acknowledge("a", 0, 1);
  it.disconnect("a");
  const DeleteGroupsRequest deletion{{"g"}};
  CHECK(it.ask(deletion, 2).results.at(0).error_code == ErrorCode::non_empty_group);
  it.heartbeat("a", -1);
  SECTION("of its offsets") {
    DeleteShareGroupOffsetsRequest request{"g"};
    request.topics.push_back({"state"});
    CHECK(it.ask(request, 0).responses.at(0).error_code == ErrorCode::none);
    CHECK(it.ask(ListGroupsRequest{}, 5).groups.at(0).group_type == "share");
  }
  SECTION("of the group, which first finds no share coordinator") {
    it.cluster.faults().add({.action = sim::FaultAction::close,
                             .api_key = ApiKey::delete_share_group_state,
                             .count = -1});
    CHECK(it.ask(deletion, 2).results.at(0).error_code == ErrorCode::coordinator_not_available);
    it.cluster.end_faults(it.now);
    CHECK(it.ask(deletion, 2).results.at(0).error_code == ErrorCode::none);
    CHECK(it.ask(ListGroupsRequest{}, 5).groups.empty());
  }
  CHECK(!it.lag());
  it.heartbeat("a", 0);
  CHECK(it.fetch("a") == "0-1x1");
}

TEST_CASE("A group id belongs to a share group or to another kind", "[share]") {
  JoinGroupRequest join{"g", 10000, 10000};
  join.protocol_type = "consumer";
  join.protocols.push_back({"range"});
  ShareBench it;
  SECTION("share first") {
    it.begin();
    CHECK(it.ask(join, 3).error_code == ErrorCode::inconsistent_group_protocol);
  }
  SECTION("classic first") {
    it.ask(join, 3);
    CHECK(it.heartbeat("a", 0).error_code == ErrorCode::group_id_not_found);
  }
}

TEST_CASE("Share groups are a preview in Kafka 4.1, and on from 4.2", "[share]") {
  CHECK(find_era("4.0")->versions_of(ApiKey::share_fetch).is_empty());
  CHECK(find_era("4.2")->share_version == 1);
  ClusterSettings settings = settings_of(1, find_era("4.1").value());
  CHECK(ShareBench(settings).heartbeat("a", 0).error_code == ErrorCode::unsupported_version);
  REQUIRE(set_feature(settings, "share.version=1").ok());
  ShareBench it(settings);
  it.begin({1});
  CHECK(it.heartbeat("a", 1).assignment.value().topic_partitions.size() == 1);
  it.version = 1;
  CHECK(it.fetch("a") == "0-0x1");
  CHECK(it.acknowledge("a", 0, 0) == ErrorCode::none);
}

TEST_CASE("Share requests need their ACLs", "[share]") {
  ClusterSettings settings = share_cluster();
  settings.authorizer = {.is_enabled = true, .allows_everyone_if_no_acl_found = true};
  ShareBench it(settings);
  it.begin({1});
  it.fetch("a");
  // A resource with an ACL is closed to everybody else.
  const auto reserve = [&](security::ResourceType type, const char* name) {
    CreateAclsRequest request;
    request.creations.push_back({static_cast<std::int8_t>(type), name, 3, "User:other", "*", 2, 3});
    REQUIRE(it.call(1, request, 3).results.at(0).error_code == ErrorCode::none);
  };
  FindCoordinatorRequest find;
  find.key_type = static_cast<std::int8_t>(CoordinatorType::share);
  find.coordinator_keys = {to_string(ShareKey{"g:h", it.topic_id, 0}), "g"};
  CHECK(it.call(1, find, 6).coordinators.at(0).node_id == 1);
  CHECK(it.call(1, find, 6).coordinators.at(1).error_code == ErrorCode::invalid_request);
  reserve(security::ResourceType::topic, "state");
  CHECK(it.fetch("a") == "TOPIC_AUTHORIZATION_FAILED");
  CHECK(it.acknowledge("a", 0, 0) == ErrorCode::topic_authorization_failed);
  CHECK(it.heartbeat("b", 0).error_code == ErrorCode::topic_authorization_failed);
  CHECK(!it.lag());
  reserve(security::ResourceType::group, "g");
  CHECK(it.fetch("a") == "GROUP_AUTHORIZATION_FAILED");
  reserve(security::ResourceType::cluster, "kafka-cluster");
  CHECK(it.call(1, find, 6).coordinators.at(0).error_code ==
        ErrorCode::cluster_authorization_failed);
  ReadShareGroupStateRequest read{"g"};
  read.topics.push_back({it.topic_id, {{0, 0}}});
  CHECK(it.call(1, read, 0).results.at(0).partitions.at(0).error_code ==
        ErrorCode::cluster_authorization_failed);
}

}  // namespace fencepost::minibroker
