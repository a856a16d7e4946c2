// The first start of a topology on drawn clusters.
#include "client/admin/topics.h"
#include "client/producer/transactional_session.h"
#include "client/routing/response_error.h"
#include "tests/catch.h"
#include "tests/simulated_cluster.h"
#include "tests/tools/guest/drawn_clusters.h"
#include "tools/scenario/guest/cluster_survey.h"
#include "tools/simulation/host/hosted_topology.h"

namespace fencepost::tests {

namespace {

fencing::Topology two_stage_topology(const scenario::ClusterOffer& offer) {
  using fencing::Context, fencing::InputRecord, fencing::KeyState;
  const auto forward = [](KeyState, const InputRecord& it, Context& context) {
    context.forward(it.key, it.value);
    return fencing::NewState();
  };
  const auto emit = [](KeyState, const InputRecord& it, Context& context) {
    context.emit("team.out", it.key, it.value);
    return fencing::NewState("seen");
  };
  return {.name = "team.app",
          .stages = {{"first", "team.in", {}, forward}, {"second", "", {"first"}, emit}},
          .settings = {"bootstrap.servers=" + offer.brokers.begin()->second.address,
                       "session.timeout.ms=30000", "transaction.timeout.ms=30000",
                       "transactional.id.prefix=team.app"},
          .replication_factor = offer.replication_factor};
}

TEST_CASE("A topology creates its topics and processes a record", "[guest][topology]") {
  for (DrawnCluster drawn : drawn_clusters(8)) {
    drawn.quirks.policy_setting.clear();  // a topology chooses the settings of its own topics
    INFO(to_string(drawn));
    LiveCluster it(start_cluster(drawn));
    const auto offer = it.run(scenario::survey_cluster(it.client, {tenant_prefix})).value();
    const std::int16_t replicas = offer.replication_factor;
    REQUIRE(it.run(client::create_usable_topics(
                       it.client, {{"team.in", 2, replicas}, {"team.out", 1, replicas}}))
                .ok());
    client::TransactionalSession producer(it.client);

    const simulation::HostedTopology topology(*it.world, {two_stage_topology(offer), {}}, 1);
    const auto has_output = [&it] {
      return it.world->cluster()->partition("team.out", 0, 0)->last_stable_offset > 0;
    };
    // A later stage folds a record when event time has passed it in every partition.
    for (int i = 0; i < 100 && !topology.has_ended() && !has_output(); ++i) {
      client::ProduceCall call;
      call.partition = {"team.in", i % 2};
      call.records.push_back(record("k" + std::to_string(i), "v"));
      REQUIRE(to_string(client::first_error(it.run(producer.produce(call)).value())) == "NONE");
      it.world->advance(std::chrono::seconds(3));
    }
    const std::string error =
        topology.result() && !topology.result()->ok() ? topology.result()->error().text : "";
    INFO(error);
    CHECK(has_output() == offer.shows_topic_settings);
    CHECK((has_output() || error.find("DescribeConfigs") != std::string::npos));
  }
}

}  // namespace

}  // namespace fencepost::tests
