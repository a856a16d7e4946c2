#include "tests/generated_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>

#include "minibroker/behaviours.h"
#include "minibroker/config/configuration.h"
#include "minibroker/releases.h"
#include "protocol/base/random.h"
#include "protocol/frames.h"
#include "protocol/messages/alter_client_quotas.h"
#include "protocol/messages/create_acls.h"
#include "protocol/messages/delete_acls.h"

namespace fencepost::tests {

using minibroker::security::Acl;
using minibroker::security::Operation;
using minibroker::security::ResourceType;

namespace {

constexpr const char* cluster_owner = "User:owner";

struct ClusterDraw {
  Random random;
  DrawnCluster cluster = {};

  bool chance(std::uint64_t one_in) { return random.below(one_in) == 0; }
  int one_of(std::initializer_list<int> values) {
    return values.begin()[random.below(values.size())];
  }
  void set(const char* key, int value) {
    minibroker::configure(cluster.settings, key, std::to_string(value)).value();
  }

  void draw_replication() {
    const int brokers = cluster.settings.broker_count;
    const int replicas = std::min(brokers, one_of({2, 3, 3, 3, 4}));
    if (!chance(3)) set("default.replication.factor", replicas);
    if (replicas > 1 && !chance(4)) set("min.insync.replicas", 2);
    if (chance(3)) cluster.quirks.policy_replicas = replicas;
    set("offsets.topic.num.partitions", one_of({1, 3, 5}));
    set("transaction.state.log.num.partitions", one_of({1, 3, 5}));
    cluster.settings.share_state_topic_num_partitions = 2;
    cluster.settings.auto_create_topics_enable = chance(2);
  }

  void draw_limits() {
    if (chance(3)) set("transaction.max.timeout.ms", one_of({30'000, 60'000, 300'000}));
    if (chance(4)) set("group.min.session.timeout.ms", one_of({1000, 10'000}));
    if (chance(4)) set("group.max.session.timeout.ms", one_of({30'000, 300'000}));
    if (chance(2)) set("group.initial.rebalance.delay.ms", one_of({0, 6000}));
    if (chance(3))
      set("transaction.abort.timed.out.transaction.cleanup.interval.ms", one_of({1000, 60'000}));
    if (chance(3)) cluster.quotas["controller_mutation_rate"] = one_of({1, 5, 50}) / 10.0;
    if (chance(4))
      cluster.quotas["producer_byte_rate"] = cluster.quotas["consumer_byte_rate"] = 100'000;
  }

  void draw_network() {
    const minibroker::Era& era = cluster.settings.era;
    ClusterQuirks& quirks = cluster.quirks;
    cluster.settings.latency = milliseconds(one_of({1, 1, 5}));
    cluster.round_trip = milliseconds(one_of({2, 2, 30, 120, 300}));
    if (chance(2)) quirks.metadata_delay = milliseconds(one_of({400, 1500, 4000}));
    if (era.has(minibroker::behaviour::uses_zookeeper) ||
        (era.release_column < minibroker::release_4_0 && chance(2)))
      quirks.controller = cluster.settings.broker_count;
    quirks.garbles_version_refusal = chance(6);
    quirks.needs_fetch_wait = chance(6);
    if (era.release_column == 0 || !chance(4)) return;
    const minibroker::Era proxy = minibroker::eras().at(random.below(era.release_column));
    for (const protocol::Api& api : protocol::apis())
      quirks.version_caps[api.key] = proxy.versions_of(api.key).last;
  }

  void draw_sharing() {
    ClusterQuirks& quirks = cluster.quirks;
    const minibroker::ClusterSettings& settings = cluster.settings;
    if (chance(3)) quirks.withheld_percent = one_of({10, 35, 60});
    quirks.throttle_time = milliseconds(one_of({20, 100, 800}));
    if (chance(3)) minibroker::configure(cluster.settings, "log.cleanup.policy=compact").value();
    if (chance(4)) {
      quirks.policy_setting = "retention.ms";
      cluster.topic_config[quirks.policy_setting] = "86400000";
    }
    if (chance(3)) quirks.policy_partitions = 12;
    if (chance(4)) quirks.connections_max = 20;
    quirks.refuses_assignments = chance(4);
    // With ZooKeeper, the coordinators' topics could not be created while a broker is down.
    if (settings.broker_count >= 3 && !quirks.controller && quirks.policy_replicas != 2 &&
        chance(3))
      cluster.down_broker = one_of({1, 2, 3});
    quirks.places_at_random = quirks.refuses_assignments || cluster.down_broker || chance(2);
    quirks.delays_truncation = chance(3);
  }

  void draw_acls() {
    if (chance(2)) return;
    const auto grant = [this](ResourceType type, const std::vector<Operation>& operations) {
      for (const Acl& it : allow(type, tenant_prefix, operations)) cluster.acls.push_back(it);
    };
    grant(ResourceType::topic,
          {Operation::create, Operation::delete_, Operation::read, Operation::write});
    if (chance(2)) grant(ResourceType::topic, {Operation::describe_configs});
    grant(ResourceType::group, {Operation::read, Operation::delete_});
    grant(ResourceType::transactional_id, {Operation::write});
  }
};

template <class Request>
void send_as_owner(scenario::World& world, const Request& request) {
  minibroker::Cluster& cluster = *world.cluster();
  const std::vector<minibroker::BrokerState> brokers = cluster.brokers();
  const auto broker = std::ranges::find_if(brokers, [&cluster](const auto& it) {
    using minibroker::sim::Party;
    return it.state == minibroker::NodeState::up &&
           !cluster.links().is_cut(Party::broker(it.id), Party::controller());
  });
  CHECK(broker != brokers.end());
  const minibroker::ConnectionId connection =
      cluster.connect(broker->id, minibroker::security::Origin{.principal = cluster_owner});
  cluster.receive(connection, protocol::encode_request(request, 1, 1, "owner").flatten(),
                  world.clock().now());
  world.settle();
  cluster.disconnect(connection);
}

}  // namespace

DrawnCluster draw_cluster(std::uint64_t seed, std::optional<int> broker_count) {
  ClusterDraw draw{Random(seed, "cluster")};
  minibroker::ClusterSettings& settings = draw.cluster.settings;
  const std::vector<minibroker::Era> eras = minibroker::eras();
  settings.era = eras.at(draw.random.below(eras.size()));
  // An upgraded cluster keeps the older protocol until its operator raises the level.
  if (settings.era.bumps_epoch_at_end() && draw.chance(5)) settings.era.transaction_version = 0;
  settings.seed = seed;
  settings.start = Instant(std::chrono::seconds(1'767'225'600));
  settings.broker_count = broker_count.value_or(draw.one_of({1, 2, 3, 3, 3, 4, 6}));
  settings.connections_keep_order = settings.skips_idle_partitions = true;
  draw.draw_replication();
  draw.draw_limits();
  draw.draw_network();
  draw.draw_acls();
  return draw.cluster;
}

DrawnCluster draw_shared_cluster(std::uint64_t seed) {
  ClusterDraw draw{Random(seed, "sharing"), draw_cluster(seed)};
  draw.draw_sharing();
  return draw.cluster;
}

std::string to_string(const DrawnCluster& cluster) {
  const minibroker::ClusterSettings& settings = cluster.settings;
  const ClusterQuirks& quirks = cluster.quirks;
  std::string text = fmt::format(
      "seed {}: Kafka {}, transaction.version {}, {} brokers, round trip {} ms, metadata delay {} "
      "ms, {} ACLs",
      settings.seed, settings.era.name, settings.era.transaction_version, settings.broker_count,
      to_milliseconds(cluster.round_trip), to_milliseconds(quirks.metadata_delay),
      cluster.acls.size());
  for (const auto& [key, value] : settings.broker_config)
    text += fmt::format(", {}={}", key, value);
  for (const auto& [key, value] : cluster.quotas) text += fmt::format(", {}={}", key, value);
  if (quirks.policy_replicas)
    text += fmt::format(", policy of {} replicas", *quirks.policy_replicas);
  if (quirks.controller) text += fmt::format(", controller {}", *quirks.controller);
  if (quirks.version_caps.contains(protocol::ApiKey::fetch))
    text += fmt::format(", proxy with Fetch v{}", quirks.version_caps.at(protocol::ApiKey::fetch));
  if (quirks.garbles_version_refusal) text += ", garbled ApiVersions refusal";
  if (quirks.needs_fetch_wait) text += ", Fetch must wait";
  if (quirks.withheld_percent > 0)
    text += fmt::format(", {}% of fetches throttled for {} ms", quirks.withheld_percent,
                        to_milliseconds(quirks.throttle_time));
  if (!quirks.policy_setting.empty()) text += ", policy demands " + quirks.policy_setting;
  if (quirks.policy_partitions)
    text += fmt::format(", at most {} partitions", *quirks.policy_partitions);
  if (quirks.connections_max)
    text += fmt::format(", at most {} connections", *quirks.connections_max);
  if (quirks.delays_truncation) text += ", DeleteRecords times out";
  if (quirks.refuses_assignments) text += ", no replica assignments";
  if (cluster.down_broker) text += fmt::format(", broker {} down", *cluster.down_broker);
  return text;
}

std::unique_ptr<scenario::World> start_cluster(const DrawnCluster& cluster) {
  minibroker::ClusterSettings settings = cluster.settings;
  settings.authorizer.is_enabled = !cluster.acls.empty();
  settings.authorizer.super_users.insert(cluster_owner);
  std::unique_ptr<scenario::World> world = scenario::make_simulated_world(settings);
  if (!cluster.acls.empty()) set_acls(*world, cluster.acls);
  if (!cluster.quotas.empty()) {
    protocol::AlterClientQuotasRequest request;
    auto& entry = request.entries.emplace_back();
    entry.entity.push_back({"user", std::nullopt, {}});
    for (const auto& [key, value] : cluster.quotas) entry.ops.push_back({key, value, false, {}});
    send_as_owner(*world, request);
  }
  if (cluster.down_broker) {
    CHECK(world->cluster()->stop(*cluster.down_broker, world->clock().now()));
    world->advance(std::chrono::seconds(20));
  }
  if (cluster.round_trip > Duration())
    for (const int id : world->cluster()->broker_ids())
      world->cluster()->slow(minibroker::sim::Party::all_clients(),
                             minibroker::sim::Party::broker(id), cluster.round_trip / 2);
  return with_quirks(std::move(world), cluster.quirks);
}

std::vector<Acl> allow(ResourceType type, const std::string& prefix,
                       const std::vector<Operation>& operations) {
  namespace security = minibroker::security;
  Acl acl{type, security::PatternType::prefixed, prefix, security::anonymous, "*"};
  if (prefix.empty()) {
    acl.pattern_type = security::PatternType::literal;
    acl.resource_name = type == ResourceType::cluster ? security::cluster_name : security::wildcard;
  }
  std::vector<Acl> acls(operations.size(), acl);
  for (std::size_t i = 0; i < acls.size(); ++i) acls[i].operation = operations[i];
  return acls;
}

void set_acls(scenario::World& world, const std::vector<Acl>& acls) {
  constexpr std::int8_t any = 1;
  protocol::DeleteAclsRequest deletion;
  deletion.filters.push_back({any, std::nullopt, any, std::nullopt, std::nullopt, any, any, {}});
  send_as_owner(world, deletion);
  protocol::CreateAclsRequest creation;
  const auto code = [](auto it) { return static_cast<std::int8_t>(it); };
  for (const Acl& it : acls)
    creation.creations.push_back({code(it.resource_type),
                                  it.resource_name,
                                  code(it.pattern_type),
                                  it.principal,
                                  it.host,
                                  code(it.operation),
                                  code(it.permission),
                                  {}});
  send_as_owner(world, creation);
}

}  // namespace fencepost::tests
