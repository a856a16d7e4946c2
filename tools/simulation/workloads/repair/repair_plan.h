// What an operator does to the group and the topics of one stopped Processor, as a seed draws it.
// The steps are numbered like faults, so a failing history shrinks.
#pragma once

#include "tools/simulation/workloads/processor/plan.h"

namespace fencepost::simulation {

enum class RepairKind {
  run,
  reset_group,
  delete_group,
  rename_group,
  take_backup,
  restore_backup,
  move_snapshots,
  move_input,
  lose_key,
  trim_input,
};

struct RepairStep {
  int number = 0;
  RepairKind kind = RepairKind::run;
};

struct RepairPlan {
  Plan plan;
  bool is_sink = false;  // its fold keeps no state
  int partition = 0;     // gets the input; the others stay empty until the topic grows
  std::vector<RepairStep> steps = {};
};

RepairPlan repair_plan(std::uint64_t seed, const SimulationOptions& options);
std::string_view name_of(RepairKind kind);
void describe_repairs(const RepairPlan& plan, Failure& failure);

}  // namespace fencepost::simulation
