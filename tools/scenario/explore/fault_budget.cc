#include "tools/scenario/explore/fault_budget.h"

#include <algorithm>

#include "protocol/base/check.h"

namespace fencepost::scenario {

FaultLimits FaultLimits::of(const ExploreBounds& bounds) {
  FaultLimits limits{bounds};
  limits.all = std::min(limits.sum_of_kinds(), bounds.faults.value_or(limits.sum_of_kinds()));
  return limits;
}

int FaultLimits::sum_of_kinds() const {
  int sum = 0;
  for (const FaultKind& kind : fault_kinds) sum += kind.limit(*this);
  return sum;
}

const FaultKind& fault_kind_of(ChoiceKind fault) {
  if (fault == ChoiceKind::crash_now) fault = ChoiceKind::crash;
  const auto it = std::ranges::find(fault_kinds, fault, &FaultKind::choice);
  CHECK(it != fault_kinds.end());
  return *it;
}

FaultBudget::Expense FaultBudget::expense_of(const Choice& fault) {
  return {fault_kind_of(fault.kind).choice, fault.kind == ChoiceKind::clock ? fault.index : 0};
}

bool FaultBudget::allows(const Choice& fault) const {
  const int limit = fault.kind == ChoiceKind::clock ? 1 : fault_kind_of(fault.kind).limit(*limits_);
  return !is_spent() && std::ranges::count(spent_, expense_of(fault)) < limit;
}

void FaultBudget::spend(const Choice& fault) {
  CHECK(allows(fault));
  const Expense expense = expense_of(fault);
  spent_.insert(std::ranges::upper_bound(spent_, expense), expense);
}

int FaultBudget::spent_on(ChoiceKind kind) const {
  return static_cast<int>(std::ranges::count(spent_, kind, &Expense::first));
}

void FaultBudget::add_key(Digest& key) const {
  key.add(spent());
  for (const auto& [kind, index] : spent_) {
    key.add(static_cast<std::int64_t>(kind));
    key.add(index);
  }
}

}  // namespace fencepost::scenario
