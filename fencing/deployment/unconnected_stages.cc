#include "fencing/deployment/unconnected_stages.h"

#include <algorithm>

namespace fencepost::fencing {

namespace {

enum class ChainFate { judged, spared, retired };

// The stage, and all that are connected with it through any edges.
std::set<std::string> chain_around(const Shape& shape, const std::string& stage) {
  std::set<std::string> chain{stage};
  for (std::size_t size = 0; std::exchange(size, chain.size()) < chain.size();)
    for (const StageShape& it : shape.stages)
      for (const std::string& upstream : it.after)
        if (chain.contains(it.name) || chain.contains(upstream)) chain.insert({it.name, upstream});
  return chain;
}

// The unread input of a first stage is in a topic of the user, and is not the stage's to lose.
bool has_nothing_to_lose(const FoundStage& stage) {
  return stage.keys() == 0 && (!stage.shape.is_later() || stage.unread == 0);
}

ChainFate fate_of(const Survey& survey, const std::vector<FoundStage>& chain) {
  const auto all = [&chain](const auto& holds) { return std::ranges::all_of(chain, holds); };
  const bool is_unused = all([](const FoundStage& it) { return !it.may_have_read(); });
  const bool is_stopped = all([](const FoundStage& it) { return it.has_members == false; });
  const bool is_absent = all([&](const FoundStage& it) { return survey.is_absent(it); });
  const Shape own = survey.shape();
  const bool is_renamed =
      !all([&](const FoundStage& it) { return survey.successor_of(it) == nullptr; });
  const bool is_name_taken =
      !all([&](const FoundStage& it) { return own.find(it.shape.name) == nullptr; });
  // While others run, a canary may be about to join the empty groups.
  if (is_unused && is_stopped && !is_renamed && (is_name_taken || !survey.is_any_running()))
    return ChainFate::retired;
  const auto may_go = [&](const FoundStage& it) {
    return (!is_renamed && has_nothing_to_lose(it)) || survey.accepted.contains(it.shape.name);
  };
  if (is_absent && !is_name_taken && all(may_go)) return ChainFate::retired;
  if (is_renamed || is_name_taken) return ChainFate::judged;
  // An instance that adds nothing may start beside those that have the chain. Without a record,
  // nothing tells whether it has done so before.
  const bool is_rolling = (survey.is_any_running() || !survey.newest.is_recorded) &&
                          !own.loses_parts_in(survey.earlier[0]) &&
                          !own.gains_edges_in(survey.earlier[0]);
  return is_unused || is_absent || is_rolling ? ChainFate::spared : ChainFate::judged;
}

}  // namespace

void set_unconnected_stages_aside(Survey& survey) {
  if (survey.earlier.empty() || survey.earlier[0].is_inferred) return;
  const Survey before = survey;
  for (const StageShape& stage : before.earlier[0].stages) {
    const std::set<std::string> names = chain_around(before.earlier[0], stage.name);
    std::vector<FoundStage> chain;
    for (const FoundStage& it : before.gone)
      if (names.contains(it.shape.name) && before.stored(it) != nullptr) chain.push_back(it);
    const ChainFate fate = chain.size() < names.size() ? ChainFate::judged : fate_of(before, chain);
    if (fate == ChainFate::judged) continue;
    const auto is_same = [&stage](const StageShape& it) {
      return it.name == stage.name && it.input == stage.input;
    };
    std::erase_if(survey.gone, [&](const FoundStage& it) { return is_same(it.shape); });
    if (fate == ChainFate::spared) {
      survey.spared.push_back(stage);
      continue;
    }
    survey.retired.push_back(stage.name);
    for (Shape& it : survey.earlier) std::erase_if(it.stages, is_same);
  }
}

}  // namespace fencepost::fencing
