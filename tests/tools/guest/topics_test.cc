// The survey, and the creation and deletion of topics, judged by the brokers' own state.
#include "client/admin/topics.h"

#include "client/producer/transactional_session.h"
#include "client/routing/retry.h"
#include "tests/catch.h"
#include "tests/live_cluster.h"
#include "tests/tools/guest/drawn_clusters.h"
#include "tools/scenario/guest/cluster_survey.h"
#include "tools/scenario/guest/guest_cleanup.h"

namespace fencepost::tests {

namespace {

using minibroker::security::Operation;
using minibroker::security::ResourceType;
using std::chrono::hours;

std::vector<client::NewTopic> numbered_topics(std::size_t count, std::int16_t replicas = 1) {
  std::vector<client::NewTopic> topics;
  while (topics.size() < count)
    topics.push_back({tenant_prefix + std::to_string(topics.size()), 4, replicas});
  return topics;
}

template <class T>
std::string failure_of(const Result<T>& result) {
  return result.ok() ? "" : result.error().text;
}

TEST_CASE("The survey finds what works, and its topics are usable at once", "[guest][topics]") {
  for (const DrawnCluster& drawn : drawn_clusters(20)) {
    INFO(to_string(drawn));
    LiveCluster it(start_cluster(drawn));
    const scenario::ClusterWishes wishes{
        tenant_prefix, true, {hours(1)}, {milliseconds(5), hours(1)}, {}, drawn.topic_config};
    const auto offer = it.run(scenario::survey_cluster(it.client, wishes));
    REQUIRE(failure_of(offer) == "");
    REQUIRE(failure_of(offer->check_obstacles()) == "");
    CHECK(offer->transaction_timeout.max == drawn.settings.transaction_max_timeout);
    CHECK(offer->session_timeout.min == drawn.settings.group_min_session_timeout);
    CHECK(offer->session_timeout.max == drawn.settings.group_max_session_timeout);
    CHECK(offer->replication_factor >= drawn.settings.min_insync_replicas);
    CHECK(offer->transaction_version() == it.client.transaction_version());
    CHECK(contents_of(*it.world).empty());

    auto topics = numbered_topics(3, offer->replication_factor);
    for (client::NewTopic& topic : topics) topic.config = offer->topic_config;
    REQUIRE(failure_of(it.run(client::create_usable_topics(it.client, topics))) == "");
    CHECK(contents_of(*it.world).size() == 12);
    for (const auto& partition : it.world->cluster()->partitions(0))
      if (partition.topic.starts_with(tenant_prefix))
        CHECK(std::ssize(partition.in_sync_replicas) >= drawn.settings.min_insync_replicas);
    std::vector<minibroker::BrokerState> brokers = it.world->cluster()->brokers();
    std::erase_if(brokers, [&drawn](const auto& broker) { return broker.id == drawn.down_broker; });
    for (const auto& broker : brokers)
      CHECK(broker.metadata_version == brokers[0].metadata_version);

    const scenario::RunNames names{.prefix = tenant_prefix, .searches = true};
    CHECK(it.run(scenario::remove_run(it.client, names)).value() == std::vector<std::string>());
    CHECK(contents_of(*it.world).empty());
  }
}

TEST_CASE("A lost response does not make a topic's own change an error", "[guest][topics]") {
  LiveCluster it(start_cluster({}));
  for (const auto key : {protocol::ApiKey::create_topics, protocol::ApiKey::delete_topics})
    it.world->cluster()->faults().add(
        {.action = minibroker::sim::FaultAction::lose_reply, .api_key = key});
  CHECK(it.run(client::create_topics(it.client, numbered_topics(120))).value().empty());
  CHECK(it.run(client::create_topics(it.client, numbered_topics(121))).value().size() == 120);
  CHECK(it.run(client::delete_topics(it.client, {"team.0"})).value().empty());
  CHECK(it.run(client::delete_topics(it.client, {"team.0"})).value().size() == 1);
  CHECK_FALSE(it.world->cluster()->faults().has_active());
}

TEST_CASE("A topic that cannot be created gives the reason", "[guest][topics]") {
  const auto refusal = [](const DrawnCluster& drawn) {
    LiveCluster it(start_cluster(drawn));
    return failure_of(it.run(client::create_usable_topics(it.client, numbered_topics(2))));
  };
  CHECK(refusal({{}, {.policy_replicas = 3}}).ends_with("The replication factor must be 3"));
  const std::string quota = "controller_mutation_rate";
  CHECK(refusal({.settings = {}, .quotas = {{quota, 0.001}}}).find(quota) != std::string::npos);
}

TEST_CASE("A transaction whose markers cannot be written is named in every state",
          "[guest][topics]") {
  LiveCluster it(start_cluster({}));
  REQUIRE(
      it.run(client::create_usable_topics(it.client, {{"team.0", 1, 1}, {"other", 1, 1}})).ok());
  it.world->cluster()->faults().add({.action = minibroker::sim::FaultAction::drop,
                                     .api_key = protocol::ApiKey::write_txn_markers,
                                     .count = -1});
  for (const std::string id : {"team.abort", "team.commit", "team.open", "team.own"}) {
    client::TransactionalSession session(it.client, id);
    REQUIRE(it.run(client::run_with_retries<protocol::InitProducerIdResponse>(
                       it.client.clock(), {}, 1,
                       [&](bool) { return session.init_producer_id(std::chrono::minutes(10)); }))
                .ok());
    // The last one ends with the deletion of its topic.
    REQUIRE(
        it.run(session.add_partitions_to_txn({{id == "team.own" ? "team.0" : "other", 0}})).ok());
    if (id != "team.open") REQUIRE(it.run(session.end_txn(id == "team.commit")).ok());
  }
  const scenario::RunNames names{.prefix = tenant_prefix, .searches = true};
  const auto left = it.run(scenario::remove_run(it.client, names)).value();
  REQUIRE(left.size() == 3);
  CHECK(left[1].starts_with("cannot end the transaction team.commit: it stays in PrepareCommit"));
}

TEST_CASE("Each topic that cannot be removed is named", "[guest][topics]") {
  LiveCluster it(start_cluster(
      {.settings = {},
       .acls = allow(ResourceType::topic, tenant_prefix, {Operation::create, Operation::read})}));
  REQUIRE(it.run(client::create_usable_topics(it.client, numbered_topics(2))).ok());
  const scenario::RunNames names{tenant_prefix};
  const auto left = it.run(scenario::remove_run(it.client, names)).value();
  REQUIRE(left.size() == 2);
  CHECK(left[1].starts_with("cannot delete the topic team.1"));
  CHECK(left[1].ends_with("the ACL DELETE on Topic team.*"));
}

}  // namespace

}  // namespace fencepost::tests
