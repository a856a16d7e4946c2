// The situation that each kind of fault exists to create, as a pure function of the history. Right
// output proves nothing without it, so a trial passes only if it shows that of each of its faults.
// POSTCONDITIONS.md has the table for users, and a test keeps the two equal.
#pragma once

#include "tools/check/judge/scene.h"

namespace fencepost::check {

inline const Postcondition& postcondition_of(Action action) {
  return definition_of(action).postcondition;
}

enum class HoldEnd { limit, commit, exit, other_topic };
std::string_view name_of(HoldEnd end);

// How a fault went that lasts until the program gives up.
struct Held {
  Duration duration{};
  std::size_t attempts = 0;  // the requests that it refused or stalled
  HoldEnd end = HoldEnd::limit;
};

// What the history of one attempt shows.
struct Reach {
  std::vector<std::string> shown;  // the names of postconditions
  std::string missed;              // the first that it does not show; empty if there is none
  std::string advice;              // what was missing, and what would reach it
  bool can_try_harder = true;
  std::optional<Held> held;
  std::string stalled_file;
  std::vector<OffsetRange> in_flight;  // when the faults struck
  Faults idle;  // those that put no record at risk, such as the restart of an idle program

  [[nodiscard]] bool is_complete() const { return missed.empty(); }
  // Whether it shows every postcondition that the other shows, and as often.
  [[nodiscard]] bool includes(const Reach& other) const;
};

Reach judge_reach(const Evidence& run, const Faults& faults);
// For the latest fault in a history that is still growing.
bool shows_last_postcondition(const Evidence& run);

}  // namespace fencepost::check
