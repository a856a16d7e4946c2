#include "tools/scenario/guest/coordinator_search.h"

#include "client/admin/concurrently.h"
#include "client/routing/retry.h"
#include "protocol/messages/find_coordinator.h"
#include "tools/scenario/view/broker_links.h"

namespace fencepost::scenario {

namespace {

// With 50 partitions in the internal topic, 512 names miss a given one in 1 of 30,000 searches.
constexpr int candidates_max = 512;
constexpr int candidates_per_lookup = 32;

struct CoordinatorLookup {
  client::ClusterClient& cluster;
  BrokerRole role;
  std::string prefix;
  std::string name;
  int tried = 0;
  std::map<std::string, std::string> tags = {};  // of the current candidates, by their whole names
  std::map<int, std::string> found = {};         // a tag for each coordinator
  Result<void> last_failure = {};

  void take(const std::string& key, protocol::ErrorCode code, int broker) {
    if (code != protocol::ErrorCode::none)
      last_failure = error_from(protocol::ApiKey::find_coordinator, code);
    else if (tags.contains(key))
      found.emplace(broker, tags[key]);
  }

  asio::awaitable<void> ask(client::Connection& broker, protocol::FindCoordinatorRequest request) {
    request.key_type = static_cast<std::int8_t>(role == BrokerRole::group_coordinator
                                                    ? client::CoordinatorType::group
                                                    : client::CoordinatorType::transaction);
    const auto response = co_await broker.call(request);
    if (!response) {
      last_failure = response.error();
      co_return;
    }
    take(request.key, response->error_code, response->node_id);
    for (const auto& it : response->coordinators) take(it.key, it.error_code, it.node_id);
  }

  client::Task<void> ask_for_all() {
    constexpr int batches_since = 4;
    const auto broker = co_await cluster.any_connection();
    if (!broker) co_return broker.error();
    const bool batches =
        (*broker)->versions_of(protocol::ApiKey::find_coordinator).last >= batches_since;
    std::vector<std::string> keys;
    keys.reserve(tags.size());
    for (const auto& [key, tag] : tags) keys.push_back(key);
    const client::IndexedJob job = [&](std::size_t i) {
      protocol::FindCoordinatorRequest request;
      if (batches)
        request.coordinator_keys = keys;
      else
        request.key = keys[i];
      return ask(**broker, request);
    };
    last_failure = {};
    co_await client::run_concurrently(batches ? 1 : keys.size(), job);
    // One partition without a leader does not keep the others from being used.
    co_return found.empty() ? last_failure : Result<void>();
  }

  client::Task<void> try_more_names() {
    tags.clear();
    while (std::ssize(tags) < candidates_per_lookup) {
      const std::string tag = "c" + std::to_string(++tried) + "-";
      tags[prefix + tag + name] = tag;
    }
    return client::run_with_retries<void>(cluster.clock(), client::within_request_timeout(cluster),
                                          cluster.seed(), [this](bool) { return ask_for_all(); });
  }
};

}  // namespace

asio::awaitable<std::set<int>> coordinating_brokers(client::ClusterClient& cluster, BrokerRole role,
                                                    std::string prefix, std::size_t count) {
  CoordinatorLookup lookup{cluster, role, std::move(prefix), "survey"};
  std::set<int> brokers;
  while (lookup.found.size() < count && lookup.tried < candidates_max) {
    const Result<void> asked = co_await lookup.try_more_names();
    if (!asked) co_return brokers;
  }
  for (const auto& [id, tag] : lookup.found) brokers.insert(id);
  co_return brokers;
}

client::Task<void> choose_coordinator(client::ClusterClient& cluster, BrokerDuty& duty,
                                      Naming& naming) {
  CoordinatorLookup lookup{cluster, duty.role, naming.real(std::string()), duty.name};
  const int wanted = std::exchange(duty.broker, -1);
  do {
    const Result<void> asked = co_await lookup.try_more_names();
    if (!asked || lookup.found.empty()) co_return asked;
  } while (wanted >= 0 && !lookup.found.contains(wanted) && lookup.tried < 2 * candidates_max);
  duty.broker = lookup.found.contains(wanted) ? wanted : lookup.found.begin()->first;
  naming.add_tag(duty.name, lookup.found[duty.broker]);
  co_return Result<void>();
}

}  // namespace fencepost::scenario
