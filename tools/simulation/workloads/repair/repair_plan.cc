#include "tools/simulation/workloads/repair/repair_plan.h"

#include <algorithm>
#include <array>

#include "tools/simulation/search/dice.h"

namespace fencepost::simulation {

RepairPlan repair_plan(std::uint64_t seed, const SimulationOptions& options) {
  Dice dice(seed, "repairs");
  const Plan drawn = draw_plan(seed);
  RepairPlan repairs{{.seed = seed,
                      .era = minibroker::find_era("4.2").value(),
                      .protocol = drawn.protocol,
                      .workers = 1,
                      .partitions = dice.between(1, 3),
                      .compacts = dice.one_in(3),
                      .flush = drawn.flush},
                     dice.one_in(5)};
  repairs.partition = dice.between(0, repairs.plan.partitions - 1);
  for (int number = 1, count = dice.between(3, 14); number <= count; ++number) {
    auto kind = static_cast<RepairKind>(dice.between(1, static_cast<int>(RepairKind::trim_input)));
    if (dice.one_in(2))
      kind = dice.pick(std::array{RepairKind::run, RepairKind::run, RepairKind::run,
                                  RepairKind::reset_group, RepairKind::restore_backup});
    if (repairs.plan.compacts && dice.one_in(8)) kind = RepairKind::lose_key;
    if (!options.faults || std::ranges::count(*options.faults, number) > 0)
      repairs.steps.push_back({number, kind});
  }
  return repairs;
}

std::string_view name_of(RepairKind kind) {
  constexpr std::array names{"the Processor runs",   "the group is reset", "the group is deleted",
                             "the group is renamed", "a backup is taken",  "the backup is restored",
                             "the snapshots move",   "the input moves",    "a key is lost",
                             "input is deleted"};
  return names.at(static_cast<std::size_t>(kind));
}

void describe_repairs(const RepairPlan& plan, Failure& failure) {
  failure.world = fmt::format("{}; repairs of a Processor {} state", describe_world(plan.plan),
                              plan.is_sink ? "without" : "with");
  for (const RepairStep& step : plan.steps) failure.faults[step.number] = name_of(step.kind);
}

}  // namespace fencepost::simulation
