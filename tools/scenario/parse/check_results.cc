// Checks what a step expects and saves against the results that its verb has.
#include "protocol/base/text.h"
#include "tools/scenario/language/matching.h"
#include "tools/scenario/language/request/expected_fields.h"
#include "tools/scenario/language/saved_values.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

bool has_shape(const Node& node, Shape shape, const std::set<std::string>& saved) {
  if (node.is_scalar() && refers_to(node, saved)) return true;
  if (shape != Shape::map && is_condition(node))
    return std::ranges::all_of(node.entries, [&](const Node::Entry& it) {
      return has_shape(it.value, it.key == "not" ? shape : Shape::number, saved);
    });
  switch (shape) {
    case Shape::number:
      return node.is_scalar() && parse_number<std::int64_t>(node.text).has_value();
    case Shape::text:
      return node.is_scalar() || node.is_null();
    case Shape::boolean:
      return node.is_scalar() && parse_boolean(lower_case(node.text)).has_value();
    case Shape::list:
      return node.is_list();
    case Shape::map:
      return node.is_map();
  }
  return false;
}

std::string shape_name(Shape shape) {
  switch (shape) {
    case Shape::number:
      return "a whole number";
    case Shape::text:
      return "a text";
    case Shape::boolean:
      return "true or false";
    case Shape::list:
      return "a list [a, b]";
    case Shape::map:
      return "a map {a: b}";
  }
  return {};
}

const ReturnSpec* checked_return(const VerbSpec& verb, const std::string& name, Place place,
                                 std::vector<std::string> names, Mistakes& mistakes) {
  if (const ReturnSpec* spec = verb.find_return(name)) return spec;
  for (const ReturnSpec& it : verb.returns) names.emplace_back(it.name);
  mistakes.add(place, "the answer of " + in_quotes(verb.name) + " has no " + in_quotes(name) +
                          suggestion(name, names));
  return nullptr;
}

bool check_verb_shape(const Step& step, const VerbSpec& verb, const Node::Entry& entry,
                      Mistakes& mistakes) {
  const ReturnSpec* spec = checked_return(verb, entry.key, entry.place, {"error"}, mistakes);
  if (spec == nullptr) return false;
  if (has_shape(entry.value, spec->shape, step.uses)) return true;
  mistakes.add(entry.value.place, in_quotes(entry.key) + " is " + shape_name(spec->shape) +
                                      ", not " + in_quotes(to_string(entry.value)));
  return false;
}

std::vector<Node::Entry> expected_entries(const Step& step) {
  std::vector<Node::Entry> entries;
  const auto add = [&entries](const Outcome& it) {
    entries.insert(entries.end(), it.values.entries.begin(), it.values.entries.end());
  };
  const auto add_all = [&add](const Expectation& it) {
    if (it.otherwise) add(*it.otherwise);
    for (const auto& [variant, outcome] : it.by_variant) add(outcome);
  };
  if (step.expect) add_all(*step.expect);
  if (step.known_bug) add_all(*step.known_bug);
  std::erase_if(entries, [](const Node::Entry& it) { return it.key == "error"; });
  return entries;
}

}  // namespace

void check_results(const Step& step, const Step& answering, Mistakes& mistakes) {
  const VerbSpec& verb = *answering.verb;
  std::vector<Node::Entry> expected = expected_entries(step);
  if (!verb.is_request())
    std::erase_if(expected, [&](const Node::Entry& it) {
      return !check_verb_shape(step, verb, it, mistakes);
    });
  resolve_expected(expected, verb, answering.request.versions, step.uses, mistakes);
  if (verb.is_request()) return check_saved_paths(step, answering, mistakes);
  for (const Node::Entry& entry : step.saves.entries)
    if (const auto path = path_segments(entry.value.text); !path.empty())
      checked_return(verb, path.front(), entry.value.place, {}, mistakes);
}

void check_expected_variants(const Scenario& scenario, Mistakes& mistakes) {
  // By place, because the steps of different variants may share one expectation through an alias.
  std::map<std::pair<Place, std::string>, bool> is_used;
  for (const Step& step : scenario.steps)
    if (step.expect)
      for (const auto& [variant, outcome] : step.expect->by_variant)
        is_used[{step.expect->place, variant}] |= step.runs_in(variant);
  for (const auto& [where, runs] : is_used)
    if (!runs)
      mistakes.add(where.first, "the step does not run in variant " + in_quotes(where.second) +
                                    ", so what it expects there is never checked");
}

void check_saved_names(const Scenario& scenario, Mistakes& mistakes) {
  // In a file that saves nothing, $ is an ordinary character.
  if (std::ranges::all_of(scenario.steps, &Node::is_null, &Step::saves)) return;
  for (const Variant& variant : scenario.variants) {
    std::set<std::string> saved;
    for (const Step& step : scenario.steps) {
      if (!step.runs_in(variant.name)) continue;
      for (const std::string& name : needed_values(step, variant.name))
        if (!saved.contains(name))
          return mistakes.add(
              step.place,
              "no earlier step saves " + in_quotes(name) +
                  (variant.name.empty() ? "" : " in variant " + in_quotes(variant.name)) +
                  suggestion(name, {saved.begin(), saved.end()}));
      for (const Node::Entry& entry : step.saves.entries) saved.insert(entry.key);
    }
  }
}

}  // namespace fencepost::scenario
