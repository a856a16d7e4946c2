// Runs or explores a scenario in this process, and returns the result as data.
#pragma once

#include "tools/course/grade/verdict.h"
#include "tools/scenario/explore/explorer.h"
#include "tools/scenario/run/engine.h"

namespace fencepost::grade {

struct RecordedRun {
  bool ok = false;
  std::vector<Json> records;  // what scenario::Report records; the summary is last
  std::string output;         // what `fencepost run` prints
};

RecordedRun record_run(const scenario::Scenario& world, const scenario::RunOptions& options = {});

// Describes the first step or property that failed, in a run that is not ok.
Finding first_failure(const RecordedRun& run);

// Gets the progress of a search, and returns false to stop it. May be empty.
using SearchObserver = decltype(scenario::ExploreOptions::go_on);

// Stops when one round of the search has seen more than `states_max` states.
scenario::ExploreResult explore_within(const scenario::Scenario& world,
                                       const scenario::Variant& variant, std::uint64_t states_max,
                                       const SearchObserver& observer,
                                       bool may_scripts_run_out = false);

std::optional<Counterexample> counterexample_of(const scenario::ExploreResult& result);

// "P.produce", and "P.produce {to: a-0, value: v}".
std::string step_name(const scenario::Step& step);
std::string step_text(const scenario::Step& step);

}  // namespace fencepost::grade
