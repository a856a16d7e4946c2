// The way through a file: YAML, header, steps, and what must fit between them.
#include "tools/scenario/parse/parser.h"

#include <algorithm>

#include "protocol/base/text.h"
#include "tools/scenario/language/cluster_step_checks.h"
#include "tools/scenario/language/indentation.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::scenario {

namespace {

// A step's key that has lost all its indentation is valid YAML.
void name_outdented_keys(const Node& root, Mistakes& mistakes) {
  for (const Node::Entry& entry : root.entries)
    if (is_key_of_step(entry.key))
      mistakes.add(entry.place,
                   "wrong indentation: '" + entry.key + "' belongs to a step, so indent it");
}

}  // namespace

bool is_key_of_step(const std::string& key) {
  if (std::ranges::count(scenario_keys(), key) != 0) return false;
  const std::size_t dot = key.find('.');
  return std::ranges::count(step_options(), key, &StepOption::name) != 0 ||
         (dot != std::string::npos && find_actor_verb(key.substr(dot + 1)) != nullptr);
}

ParsedScenario parse_scenario_tree(const std::string& file, const Node& root,
                                   TargetCluster target) {
  ParsedScenario parsed;
  parsed.scenario.target = target;
  parsed.scenario.file = file;
  Mistakes mistakes;
  if (!root.is_map()) {
    mistakes.add(root.place, "a scenario is a map with title, topics and steps");
  } else {
    parse_header(root, parsed.scenario, mistakes);
    const auto worker_steps = std::ssize(parsed.scenario.steps);
    name_outdented_keys(root, mistakes);
    const Node* steps = root.find("steps");
    if (steps != nullptr)
      parse_steps(*steps, parsed.scenario, mistakes);
    else if (worker_steps > 0)
      supply_input(parsed.scenario, mistakes);
    else if (root.find("workers") == nullptr || mistakes.empty())
      mistakes.add(root.place, "a scenario needs 'steps'");
    std::vector<Step>& list = parsed.scenario.steps;
    std::rotate(list.begin(), list.begin() + worker_steps, list.end());
    note_scripted_failures(parsed.scenario);
    check_workers(parsed.scenario, mistakes);
    check_pipelines(parsed.scenario, mistakes);
    check_steps(parsed.scenario, mistakes);
    infer_coordinator_types(parsed.scenario);
    parse_relays(root, parsed.scenario, mistakes);
    parse_snapshots(root, parsed.scenario, mistakes);
    check_crashing_actors(parsed.scenario, mistakes);
    if (mistakes.empty()) warn_of_idle_steps(parsed.scenario, mistakes);
  }
  parsed.warnings.assign(mistakes.warnings().begin(), mistakes.warnings().end());
  std::vector<Mistake>& all = parsed.mistakes = std::move(mistakes.list());
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());  // of repeated steps
  if (const std::optional<Node> text =
          all.empty() ? with_wider_input(root, parsed.scenario) : std::nullopt)
    if (ParsedScenario wider = parse_scenario_tree(file, *text, target); wider.mistakes.empty())
      parsed.scenario.wider = std::make_shared<const Scenario>(std::move(wider.scenario));
  return parsed;
}

ParsedScenario parse_scenario(const std::string& file, const std::string& text,
                              TargetCluster target) {
  ParsedScenario parsed;
  parsed.scenario.file = file;
  const Node root = parse_document(text, parsed.mistakes);
  if (parsed.mistakes.empty()) parsed = parse_scenario_tree(file, root, target);
  std::vector<Mistake>& all = parsed.mistakes;
  name_wrong_indentation(text, all);
  std::sort(all.begin(), all.end());
  constexpr std::size_t shown_max = 20;
  if (all.size() > shown_max + 1) {
    all[shown_max].text = std::to_string(all.size() - shown_max) + " more mistakes from here on";
    all.resize(shown_max + 1);
  }
  return parsed;
}

std::string to_string(const std::string& file, const Mistake& mistake) {
  return file + ":" + std::to_string(mistake.place.line) + ":" +
         std::to_string(mistake.place.column) + ": " + mistake.text;
}

std::vector<std::string> local_outcome_names() {
  return {"NONE",           "UNKNOWN_OUTCOME", "REFUSED_LOCALLY", "REFUSED", "STALLED",
          "CANNOT_CONNECT", "FALLEN_OVER",     "TRUNCATED",       "CONFLICT"};
}

}  // namespace fencepost::scenario
