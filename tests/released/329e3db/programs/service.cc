// A Processor, the simulation and an embedded cluster, as their manuals show them. Exits with 0 if
// all three work. Link it with the packages fencepost-simulation, fencepost-fencing and
// fencepost-minibroker.
#include <chrono>
#include <iostream>
#include <thread>

#include "fencing/processor.h"
#include "minibroker/server/cluster_control.h"
#include "tools/simulation/simulation.h"

using namespace fencepost;

fencing::NewState add(fencing::KeyState sum, const fencing::InputRecord& record) {
  if (!record.value) return std::nullopt;
  return std::to_string((sum ? std::stoll(std::string(*sum)) : 0) +
                        std::stoll(std::string(*record.value)));
}

int main() {
  const auto generate = [](Random& random) {
    return simulation::GeneratedRecord{"a", std::to_string(random.below(9))};
  };
  const simulation::SimulationReport report =
      simulation::simulate({.workload = {add, generate}, .runs = 20});
  if (!report.ok() || report.runs != 20) return std::cerr << to_string(report), 1;

  auto kafka = minibroker::server::Server::listen({}, {.port = 0}).value();
  std::thread serving([&] { kafka.run().value(); });
  minibroker::server::ClusterControl control(kafka);
  control
      .add_fault({.action = minibroker::sim::FaultAction::lose_reply,
                  .api_key = protocol::ApiKey::end_txn})
      .value();

  // A generic lambda must stay a valid fold. The topics do not exist, so run() must refuse.
  fencing::Processor sums(
      {.input = "in",
       .snapshots = "state",
       .settings = {"bootstrap.servers=" + control.bootstrap_servers(), "group.id=sums"},
       .flush = {.interval = std::chrono::milliseconds(10), .keys_max = 5},
       .safety = {.on_missing_offset = fencing::OffsetReset::earliest},
       .log = [](fencing::LogLevel, const std::string&) {},
       .stops_on_signals = false},
      [](auto state, const auto& record) { return add(state, record); });
  const Result<void> result = sums.run();
  kafka.stop();
  serving.join();
  return !result && result.error().kind == ErrorKind::refused && sums.counters().records == 0 ? 0
                                                                                              : 1;
}
