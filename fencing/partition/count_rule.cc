#include "fencing/partition/count_rule.h"

#include <algorithm>
#include <optional>

namespace fencepost::fencing {

namespace {

// What an offset or its copy says.
struct CountWitness {
  CountWitness(const std::string& metadata, const CountFacts& facts)
      : state(parse_committed_state(metadata).value_or(CommittedState())),
        is_of_other_input(is_recreated(parse_offset_metadata(metadata).input, facts.input_id)),
        agrees(state.input_partitions == facts.partitions),
        differs(!agrees && state.input_partitions > 0) {}

  CommittedState state;
  bool is_of_other_input;
  bool agrees;
  bool differs;
};

// Keys got there only after this check, so one partition with keys speaks for all. The lowest one
// is asked, because an accepted shrink leaves the keys in the highest ones behind.
std::optional<CountVerdict> judge_copies(const CountFacts& facts) {
  std::optional<CountVerdict> verdict;
  for (const auto& [partition, metadata] : facts.copies) {
    const CountWitness copy(metadata, facts);
    const std::int32_t earlier = copy.state.input_partitions;
    CountVerdict moved{CountCheck::moves_keys,
                       describe_moved_keys(facts.input, facts.partitions, earlier)};
    if (!copy.is_of_other_input && copy.agrees && copy.state.is_count_accepted)
      return CountVerdict{CountCheck::accepted};
    if (copy.state.digest.keys > 0) {
      if (!copy.differs) return CountVerdict{CountCheck::fits};
      if (copy.is_of_other_input || earlier < facts.partitions) return moved;
      return CountVerdict{CountCheck::unknown, moved.reason + ", unless the metadata is stale"};
    }
    // Only the group's offsets show that a partition has never had keys.
    if (facts.offsets.empty() && !copy.is_of_other_input && copy.differs &&
        earlier < facts.partitions && copy.state.flush_number > 0)
      verdict = moved;
  }
  return verdict;
}

// An offline partition must not hold up a restart or a first start, so other evidence stands in.
bool may_skip_unread(const CountFacts& facts) {
  if (facts.copies.empty()) return false;
  if (!facts.is_used) return true;
  bool is_confirmed = !facts.offsets.empty();
  for (const std::string& metadata : facts.all_offsets) {
    const CountWitness offset(metadata, facts);
    if (offset.differs && offset.state.digest.keys > 0) return false;
    is_confirmed |= offset.agrees;
  }
  for (const auto& [partition, metadata] : facts.copies) {
    // No takeover renews the copy of a partition that the input lacks.
    if (partition >= facts.partitions && !facts.offsets.empty()) continue;
    const CountWitness copy(metadata, facts);
    if (copy.differs && (copy.is_of_other_input || facts.offsets.empty())) return false;
    is_confirmed |= copy.agrees;
  }
  return is_confirmed;
}

}  // namespace

CountVerdict judge_count(const CountFacts& facts) {
  if (std::ranges::any_of(facts.offsets, &CommittedState::is_count_accepted))
    return {CountCheck::accepted};
  // These keys would have stopped a move to another count. The offsets tell of added partitions.
  if (std::ranges::any_of(facts.offsets, [](const auto& it) { return it.digest.keys > 0; }))
    return {CountCheck::fits};
  if (const std::optional<CountVerdict> verdict = judge_copies(facts)) return *verdict;
  if (facts.unread.empty() && !facts.copies.empty()) return {CountCheck::fits};
  if (may_skip_unread(facts))
    return {facts.offsets.empty() ? CountCheck::assumed : CountCheck::fits};
  return {CountCheck::unknown, "cannot tell whether the state was committed for the " +
                                   std::to_string(facts.partitions) + " partitions of topic " +
                                   facts.input + ", because " + facts.unread};
}

std::string describe_moved_keys(const std::string& input, std::int32_t partitions,
                                std::int32_t earlier) {
  return "topic " + input + " has " + std::to_string(partitions) +
         " partitions, and the state was committed for " + std::to_string(earlier) +
         ", so keys move away from their state";
}

}  // namespace fencepost::fencing
