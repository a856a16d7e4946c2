// Provides real clusters to the engine, which itself starts no process.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "tools/faults/fault_target.h"
#include "tools/scenario/language/scenario.h"
#include "tools/simulation/world.h"

namespace fencepost::scenario {

// The world of one variant.
struct OpenedWorld {
  std::unique_ptr<World> world;
  std::string description;        // "Kafka 4.4.0, 2 brokers"
  std::string name_prefix = {};   // for topics, groups and transactional ids
  FaultTarget* faults = nullptr;  // of a real cluster; lives as long as `world`
  bool has_topics = true;         // false: the engine creates the scenario's topics
};

class WorldSource {
 public:
  virtual ~WorldSource() = default;
  // Why the variant cannot run here, if it cannot.
  [[nodiscard]] virtual std::optional<std::string> skip_reason(const Scenario& scenario,
                                                               const Variant& variant) const = 0;
  // The emulated release that stands for the variant's cluster; nothing for the default one.
  [[nodiscard]] virtual std::optional<std::string> release(const Scenario&, const Variant&) const {
    return std::nullopt;
  }
  // The previous world must have been destroyed. An error means that no cluster is available.
  virtual Result<OpenedWorld> open(const Scenario& scenario, const Variant& variant) = 0;
};

}  // namespace fencepost::scenario
