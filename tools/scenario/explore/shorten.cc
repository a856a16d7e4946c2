#include "tools/scenario/explore/shorten.h"

#include <algorithm>

namespace fencepost::scenario {

namespace {

// Takes those of the choices that are possible, up to the first violation.
std::optional<Found> replayed(const Ground& ground, const Schedule& schedule) {
  Execution execution(ground.program, ground.limits, ground.cluster, ground.start);
  execution.keep_no_details();
  Schedule taken;
  for (const Choice& it : schedule) {
    if (execution.violation()) break;
    const Choice listed = it.kind == ChoiceKind::crash ? it.with(ChoiceKind::step) : it;
    if (std::ranges::count(execution.choices(), listed) == 0) continue;
    execution.take(it);
    taken.push_back(it);
  }
  if (!execution.violation() && execution.can_finish()) {
    execution.finish();
    // A schedule with all its turns is the better example of a broken invariant.
    if (execution.violation() && execution.property(execution.violation()->property).is_always())
      return std::nullopt;
  }
  if (!execution.violation()) return std::nullopt;
  return Found{execution.fault_count(), std::move(taken), *execution.violation()};
}

}  // namespace

Found shortened(const Ground& ground, Found found) {
  const std::optional<Found> first = replayed(ground, found.schedule);
  if (!first) return found;
  for (std::size_t before = 0; before != found.schedule.size();) {
    before = found.schedule.size();
    for (const std::ptrdiff_t width : {16, 8, 4, 3, 2, 1})
      for (std::ptrdiff_t at = 0; at + width <= std::ssize(found.schedule);) {
        Schedule fewer = found.schedule;
        fewer.erase(fewer.begin() + at, fewer.begin() + at + width);
        std::optional<Found> other = replayed(ground, fewer);
        if (other && other->violation.property == first->violation.property)
          found = std::move(*other);
        else
          at += std::max<std::ptrdiff_t>(width / 4, 1);
      }
  }
  return found;
}

}  // namespace fencepost::scenario
