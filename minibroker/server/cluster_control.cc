#include "minibroker/server/cluster_control.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "minibroker/server/control/api.h"
#include "minibroker/server/control/checks.h"

namespace fencepost::minibroker::server {

namespace {

template <class Value>
Result<Value> result_on_loop(Server& server,
                             const std::function<Result<Value>(ControlledCluster&)>& work) {
  std::optional<Result<Value>> result;
  const Result<void> called = server.call([&](ControlledCluster& it) { result.emplace(work(it)); });
  if (!called) return called.error();
  return std::move(*result);
}

Error unknown_rule(std::uint64_t id) {
  return invalid_argument("there is no fault rule " + std::to_string(id));
}

}  // namespace

Result<std::uint64_t> ClusterControl::add_fault(const sim::FaultRule& rule) {
  if (const Result<void> checked = check_fault_rule(rule); !checked) return checked.error();
  return result_on_loop<std::uint64_t>(
      server_, [&](ControlledCluster& it) -> Result<std::uint64_t> {
        const std::vector<int> ids = it.cluster().broker_ids();
        for (const std::optional<int>& id : {rule.from_broker, rule.to_broker})
          if (id && std::ranges::find(ids, *id) == ids.end())
            return invalid_argument("there is no broker " + std::to_string(*id));
        return it.cluster().faults().add(rule);
      });
}

Result<int> ClusterControl::fault_hits(std::uint64_t id) {
  return result_on_loop<int>(server_, [&](ControlledCluster& it) -> Result<int> {
    if (const sim::FaultRule* rule = it.cluster().faults().find(id)) return rule->hits;
    return unknown_rule(id);
  });
}

Result<void> ClusterControl::remove_fault(std::uint64_t id) {
  return result_on_loop<void>(server_, [&](ControlledCluster& it) -> Result<void> {
    if (it.cluster().faults().remove(id)) return {};
    return unknown_rule(id);
  });
}

Result<void> ClusterControl::release(const std::string& name) {
  return result_on_loop<void>(server_, [&](ControlledCluster& it) -> Result<void> {
    if (it.cluster().release(name, it.now())) return {};
    return invalid_argument("nothing is held as '" + name + "'");
  });
}

Result<void> ClusterControl::crash(int broker_id, sim::Unsynced unsynced) {
  return result_on_loop<void>(server_, [&](ControlledCluster& it) -> Result<void> {
    if (it.cluster().crash(broker_id, unsynced, it.now())) return {};
    return invalid_argument("there is no running broker " + std::to_string(broker_id));
  });
}

Result<void> ClusterControl::restart(int broker_id) {
  return result_on_loop<void>(server_, [&](ControlledCluster& it) -> Result<void> {
    if (it.cluster().restart(broker_id, it.now())) return {};
    return invalid_argument("there is no crashed broker " + std::to_string(broker_id));
  });
}

Result<void> ClusterControl::reset() {
  return with_cluster([](Cluster& cluster, Instant time) { cluster.end_faults(time); });
}

Result<Instant> ClusterControl::now() {
  return result_on_loop<Instant>(server_, [](ControlledCluster& it) { return it.now(); });
}

Result<void> ClusterControl::advance_clock(Duration duration) {
  return result_on_loop<void>(server_, [&](ControlledCluster& it) -> Result<void> {
    if (!it.has_manual_clock())
      return invalid_argument("the clock is real; set ServerSettings::has_manual_clock");
    Result<void> checked = check_clock_advance(it.now(), duration);
    if (checked) it.advance(duration);
    return checked;
  });
}

Result<void> ClusterControl::with_cluster(
    const std::function<void(Cluster& cluster, Instant now)>& work) {
  return server_.call([&](ControlledCluster& it) { work(it.cluster(), it.now()); });
}

}  // namespace fencepost::minibroker::server
