// Finds what changed between two looks at a cluster, whether it is simulated or real.
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include "tools/scenario/view/cluster_state.h"

namespace fencepost::scenario {

// Replaces one kind of things in `state`, and adds the differences to `changes`.
template <class Thing, class Key>
void track_things(std::vector<Thing> now, std::vector<Thing> ClusterState::*kind, Key Thing::*key,
                  ClusterState& state, StateChanges& changes) {
  std::vector<Thing>& old = state.*kind;
  const auto [old_first, first] = std::mismatch(old.begin(), old.end(), now.begin(), now.end());
  const auto [old_last, last] = std::mismatch(old.rbegin(), std::make_reverse_iterator(old_first),
                                              now.rbegin(), std::make_reverse_iterator(first));
  std::map<Key, const Thing*> unmatched;
  for (auto it = old_first; it != old_last.base(); ++it) unmatched[(*it).*key] = &*it;
  for (auto it = first; it != last.base(); ++it) {
    const auto previous = unmatched.extract((*it).*key);
    if (!previous || *previous.mapped() != *it) (changes.changed.*kind).push_back(*it);
  }
  // A deposed coordinator and its successor can both list an id for a while.
  for (const auto& [name, it] : unmatched) {
    const auto other = std::ranges::find(now, name, key);
    if (other == now.end())
      (changes.gone.*kind).push_back(*it);
    else
      (changes.changed.*kind).push_back(*other);
  }
  old = std::move(now);
}

// Returns the index of the first batch that is new or that a new marker decided. `open` has the
// indexes of the undecided batches, by producer id.
std::size_t append_summaries(std::vector<minibroker::BatchSummary> added,
                             std::vector<minibroker::BatchSummary>& batches,
                             std::map<std::int64_t, std::vector<std::size_t>>& open);

// Notes that the batches changed from index `first` on. Returns the first index to report.
std::size_t note_log_change(const std::vector<minibroker::BatchSummary>& batches, std::size_t first,
                            bool reports_whole_log, LogDetails& details);

}  // namespace fencepost::scenario
