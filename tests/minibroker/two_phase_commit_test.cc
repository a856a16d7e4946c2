// InitProducerId v6 (KIP-939), as Kafka 4.4.0 serves it.
#include "minibroker/config/configuration.h"
#include "protocol/messages/create_acls.h"
#include "tests/catch.h"
#include "tests/minibroker/cluster_fixture.h"

namespace fencepost::minibroker {
namespace {

using namespace protocol;

ClusterSettings two_phase_settings() {
  ClusterSettings settings = settings_of(1);
  settings.topics.front().config["retention.ms"] = "-1";
  settings.transaction_state_log_num_partitions = 1;
  settings.unstable_api_versions_enable = true;
  settings.transaction_two_phase_commit_enable = true;
  return settings;
}

InitProducerIdResponse init_two_phase(ClusterFixture& world, bool keeps_prepared = false) {
  InitProducerIdRequest request = init_request("t");
  request.transaction_timeout_ms = -1;  // not checked with Enable2Pc
  request.enable2_pc = true;
  request.keep_prepared_txn = keeps_prepared;
  return world.call(world.coordinator("t"), request, 6);
}

}  // namespace

TEST_CASE("InitProducerId v6 is an unstable version from 4.1 on", "[two_phase]") {
  CHECK(era_4_4().versions_of(ApiKey::init_producer_id, false).last == 5);
  CHECK(find_era("4.1").value().versions_of(ApiKey::init_producer_id, true).last == 6);
  CHECK(find_era("4.0").value().versions_of(ApiKey::init_producer_id, true).last == 5);
}

TEST_CASE("A two-phase transaction outlives a restart and every timeout", "[two_phase]") {
  ClusterFixture world(two_phase_settings());
  ProduceRequest request =
      produce_request("state", "v", in_transaction_of(init_two_phase(world)), world.now);
  request.transactional_id = "t";
  REQUIRE(error_of(world.call(1, request, 12)) == ErrorCode::none);
  REQUIRE(world.cluster.sync(1));
  REQUIRE(world.cluster.crash(1, sim::Unsynced::lost, world.now));
  REQUIRE(world.cluster.restart(1, world.now));
  world.advance(std::chrono::days(30));
  CHECK(init_two_phase(world, true).error_code == ErrorCode::unsupported_version);
  CHECK(world.cluster.transactions().at(0).state == "Ongoing");
  CHECK(state_of(world).last_stable_offset == 0);
}

TEST_CASE("Enable2Pc needs the broker setting", "[two_phase]") {
  ClusterSettings settings = two_phase_settings();
  settings.transaction_two_phase_commit_enable = false;
  ClusterFixture world(settings);
  CHECK(init_two_phase(world).error_code == ErrorCode::transactional_id_authorization_failed);
}

TEST_CASE("Enable2Pc needs the ACL operation TWO_PHASE_COMMIT", "[two_phase]") {
  ClusterSettings settings = two_phase_settings();
  settings.authorizer.is_enabled = true;
  REQUIRE(configure(settings, "allow.everyone.if.no.acl.found=true").ok());
  ClusterFixture world(settings);
  const auto init_with = [&](security::Operation operation) {
    constexpr std::int8_t transactional_id = 5, literal = 3, allow = 3;
    CreateAclsRequest request;
    request.creations.push_back({transactional_id,
                                 "t",
                                 literal,
                                 "User:*",
                                 "*",
                                 static_cast<std::int8_t>(operation),
                                 allow,
                                 {}});
    REQUIRE(world.call(1, request, 3).results.at(0).error_code == ErrorCode::none);
    return init_two_phase(world).error_code;
  };
  CHECK(init_with(security::Operation::write) == ErrorCode::transactional_id_authorization_failed);
  CHECK(init_with(security::Operation::two_phase_commit) == ErrorCode::none);
}

}  // namespace fencepost::minibroker
