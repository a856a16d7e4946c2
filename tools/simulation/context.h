// What the parts of one simulated run share: its plan, its world, an agenda and the findings.
#pragma once

#include <fmt/format.h>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "tools/simulation/findings.h"
#include "tools/simulation/plan.h"
#include "tools/simulation/world.h"

namespace fencepost::simulation {

struct Context {
  const Plan& plan;
  const SimulationOptions& options;
  std::unique_ptr<scenario::World> world = scenario::make_simulated_world(cluster_settings(plan));
  minibroker::Cluster& cluster = *world->cluster();
  Instant start = now();
  Findings findings = {};
  // Actions by their time. A sleeper for each makes the world stop there.
  std::multimap<Instant, std::function<void()>> agenda = {};

  [[nodiscard]] Instant now() const { return world->clock().now(); }
  void after(Duration delay, std::function<void()> action) {
    const Instant time = now() + delay;
    agenda.emplace(time, std::move(action));
    asio::co_spawn(world->io(), world->clock().sleep_until(time), asio::detached);
  }
  void trace(const std::string& line) const {
    if (options.trace)
      options.trace(
          fmt::format("{:8.3f}s  {}", std::chrono::duration<double>(now() - start).count(), line));
  }
};

}  // namespace fencepost::simulation
