// Which requests a run may send to an existing cluster. tests/interop/guest_run.py runs files on
// one.
#include "protocol/frames.h"
#include "protocol/messages/alter_share_group_offsets.h"
#include "protocol/messages/delete_share_group_offsets.h"
#include "protocol/messages/delete_topics.h"
#include "protocol/messages/elect_leaders.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "protocol/messages/metadata.h"
#include "protocol/messages/produce.h"
#include "protocol/messages/share_fetch.h"
#include "protocol/messages/share_group_heartbeat.h"
#include "protocol/messages/update_features.h"
#include "tools/scenario/guest/guest_ledger.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

template <class Request>
bool is_admitted(GuestLedger& ledger, const Request& request, int version) {
  const Frame body = protocol::Codec<Request>::encode(request, version).value();
  return ledger.admit(protocol::api_key_of<Request>, version, body.flatten()).ok();
}

TEST_CASE("A topic id is admitted only if it belongs to the run", "[tools][guest]") {
  GuestLedger ledger("run-");
  protocol::MetadataResponse metadata;
  metadata.topics.resize(2);
  metadata.topics[0].name = "run-a";
  metadata.topics[0].topic_id = Uuid{{1}};
  metadata.topics[1].name = "theirs";
  metadata.topics[1].topic_id = Uuid{{2}};
  ledger.learn(protocol::ApiKey::metadata, 12, SharedBytes(),
               protocol::encode_response(metadata, 12, 1).value().flatten());
  for (const Uuid& id : {Uuid{{1}}, Uuid{{2}}, Uuid{{3}}}) {
    protocol::ProduceRequest produce;
    produce.topic_data.emplace_back().topic_id = id;
    CHECK(is_admitted(ledger, produce, 13) == (id == Uuid{{1}}));
    protocol::FetchRequest fetch;
    fetch.topics.emplace_back().topic_id = id;
    CHECK(is_admitted(ledger, fetch, 13) == (id == Uuid{{1}}));
    protocol::ShareFetchRequest acquisition;
    acquisition.group_id = "run-g";
    acquisition.topics.emplace_back().topic_id = id;
    CHECK(is_admitted(ledger, acquisition, 1) == (id == Uuid{{1}}));
    protocol::DeleteTopicsRequest deletion;
    deletion.topics.emplace_back().topic_id = id;
    CHECK(is_admitted(ledger, deletion, 6) == (id == Uuid{{1}}));
  }
}

TEST_CASE("Requests about the whole cluster are refused", "[tools][guest]") {
  GuestLedger ledger("run-");
  CHECK_FALSE(is_admitted(ledger, protocol::UpdateFeaturesRequest(), 1));
  protocol::ElectLeadersRequest everywhere;
  everywhere.topic_partitions.reset();
  CHECK_FALSE(is_admitted(ledger, everywhere, 2));
  protocol::IncrementalAlterConfigsRequest broker;
  broker.resources.emplace_back().resource_type = 4;
  broker.resources.back().resource_name = "run-1";
  CHECK_FALSE(is_admitted(ledger, broker, 1));
}

TEST_CASE("Only the run's own share groups can be changed", "[tools][guest]") {
  const auto check_group_of = [](auto request) {
    GuestLedger ledger("run-");
    for (const std::string group : {"theirs", "run-g"}) {
      request.group_id = group;
      CHECK(is_admitted(ledger, request, request.info.valid_versions.last) == (group == "run-g"));
    }
    CHECK(ledger.groups() == std::set<std::string>{"run-g"});
  };
  check_group_of(protocol::ShareGroupHeartbeatRequest());
  check_group_of(protocol::ShareFetchRequest());
  check_group_of(protocol::ShareAcknowledgeRequest());
  check_group_of(protocol::AlterShareGroupOffsetsRequest());
  check_group_of(protocol::DeleteShareGroupOffsetsRequest());
}

TEST_CASE("A share session without a group is refused", "[tools][guest]") {
  GuestLedger ledger("run-");
  protocol::ShareFetchRequest request;
  request.group_id.reset();
  CHECK_FALSE(is_admitted(ledger, request, 1));
}

TEST_CASE("A guest cannot look for a share coordinator", "[tools][guest]") {
  GuestLedger ledger("run-");
  protocol::FindCoordinatorRequest request;
  for (request.key_type = 0; request.key_type <= 2; ++request.key_type)
    CHECK(is_admitted(ledger, request, 6) == (request.key_type != 2));
}

TEST_CASE("Metadata may ask about any topic, but create only those of the run", "[tools][guest]") {
  GuestLedger ledger("run-");
  protocol::MetadataRequest request;
  request.topics.emplace().emplace_back().name = "theirs";
  CHECK_FALSE(is_admitted(ledger, request, 3));
  request.allow_auto_topic_creation = false;
  CHECK(is_admitted(ledger, request, 12));
}

}  // namespace
}  // namespace fencepost::scenario
