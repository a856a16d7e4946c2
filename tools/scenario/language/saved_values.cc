#include "tools/scenario/language/saved_values.h"

#include <algorithm>
#include <cctype>

#include "protocol/base/text.h"
#include "tools/scenario/language/answer.h"
#include "tools/scenario/language/cluster_step_checks.h"
#include "tools/scenario/language/matching.h"
#include "tools/scenario/language/request/request_fields.h"
#include "tools/scenario/language/values.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

// The name that the text begins with; empty if there is none.
std::string leading_name(std::string_view text) {
  if (text.empty() || std::isalpha(static_cast<unsigned char>(text.front())) == 0) return {};
  const auto is_part = [](unsigned char it) { return std::isalnum(it) != 0 || it == '_'; };
  return {text.begin(), std::ranges::find_if_not(text, is_part)};
}

void add_references(std::string_view text, std::set<std::string>& names) {
  for (std::size_t at = text.find('$'); at != std::string::npos; at = text.find('$', at + 1))
    if (std::string name = leading_name(text.substr(at + 1)); !name.empty())
      names.insert(std::move(name));
}

std::string interpolated(std::string_view text, const SavedValues& values) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto value =
        text[at] == '$' ? values.find(leading_name(text.substr(at + 1))) : values.end();
    if (value == values.end()) {
      out += text[at];
    } else {
      out += to_string(value->second);
      at += value->first.size();
    }
  }
  return out;
}

// "$name" keeps the type of its value, and "$name+1" and "$name-1" count from a number.
Node filled_scalar(const std::string& text, const SavedValues& values) {
  const auto value =
      text.starts_with('$') ? values.find(leading_name(text.substr(1))) : values.end();
  if (value != values.end()) {
    std::string rest = text.substr(1 + value->first.size());
    if (rest.empty()) return value->second;
    std::erase(rest, ' ');
    const auto number = parse_number<std::int64_t>(value->second.text);
    const auto change = parse_number<std::int64_t>(rest.substr(rest.starts_with('+') ? 1 : 0));
    std::int64_t sum = 0;
    if (number && change && rest.find_first_of("+-") == 0 &&
        !__builtin_add_overflow(*number, *change, &sum))
      return number_node(sum);
  }
  return text_node(interpolated(text, values));
}

void fill_in_saved(Node& node, const SavedValues& values) {
  for (Node& item : node.items) fill_in_saved(item, values);
  for (Node::Entry& entry : node.entries) {
    entry.key = interpolated(entry.key, values);
    fill_in_saved(entry.value, values);
  }
  if (node.is_scalar()) node = filled_scalar(node.text, values);
}

// "$name.part" would become the text of the whole value, which equals nothing.
void check_no_parts_named(const Node& node, const std::string& field, const SavedValues& values,
                          Mistakes& mistakes) {
  for (const Node& item : node.items) check_no_parts_named(item, field, values, mistakes);
  for (const Node::Entry& it : node.entries)
    check_no_parts_named(it.value, is_condition(node) ? field : it.key, values, mistakes);
  if (!node.is_scalar()) return;
  for (const std::string& name : references_in(node)) {
    const Node& value = values.at(name);
    const auto has = [&](char next) {
      return node.text.find('$' + name + next) != std::string::npos;
    };
    if ((value.is_list() || value.is_map() || value.find("value") != nullptr) &&
        (has('.') || has('[')))
      mistakes.add(node.place,
                   in_quotes(field) + " cannot be compared with " + in_quotes(node.text) +
                       ": a name stands for the whole saved value, so put the path into 'save'");
  }
}

// By index, from the end if it is negative, or as the first with FIELD=VALUE.
const Node* chosen_element(const Node& list, const std::string& segment) {
  if (auto index = parse_number<std::int64_t>(segment)) {
    if (*index < 0) *index += std::ssize(list.items);
    return *index >= 0 && *index < std::ssize(list.items)
               ? &list.items[static_cast<std::size_t>(*index)]
               : nullptr;
  }
  const std::size_t sign = segment.find('=');
  const Node wanted = map_node({{segment.substr(0, sign), segment.substr(sign + 1)}});
  for (const Node& item : list.items)
    if (match_fields(wanted, item, Matching::in_part).holds()) return &item;
  return nullptr;
}

}  // namespace

void check_saves(const Node& saves, Mistakes& mistakes) {
  if (saves.entries.empty())
    mistakes.add(saves.place, "write save: {NAME: RESULT}, such as {e: producer_epoch}");
  for (const Node::Entry& entry : saves.entries) {
    if (entry.key.empty() || leading_name(entry.key) != entry.key)
      mistakes.add(entry.place,
                   in_quotes(entry.key) +
                       " cannot name a value; use a letter, and then letters, digits and _");
    if (path_segments(entry.value.text).empty())
      mistakes.add(entry.place,
                   in_quotes(entry.key) + " needs a path in the result, such as topics.0.name");
  }
}

std::vector<std::string> path_segments(std::string_view path) {
  std::vector<std::string> segments(1);
  bool is_bracketed = false;
  for (const char letter : path) {
    if (is_bracketed ? letter == ']' : letter == '.' || letter == '[') {
      is_bracketed = letter == '[';
      segments.emplace_back();
    } else {
      segments.back() += letter;
    }
  }
  std::erase(segments, "");
  return segments;
}

Result<Node> value_at(const Node& result, std::string_view path) {
  const Node* node = &result;
  for (const std::string& segment : path_segments(path)) {
    if (!node->is_list())
      node = find_field(*node, segment);
    else if (leading_name(segment) != segment)
      node = chosen_element(*node, segment);
    else if (node->items.size() == 1)
      node = find_field(node->items.front(), segment);
    else
      return invalid_argument("the list before " + in_quotes(segment) + " has " +
                              std::to_string(node->items.size()) +
                              " elements; a path chooses one by its index or with [FIELD=VALUE]");
    if (node == nullptr)
      return invalid_argument("the result has no " + in_quotes(segment) + " there");
  }
  return *node;
}

std::set<std::string> references_in(const Node& node) {
  std::set<std::string> names;
  add_references(node.text, names);
  for (const Node& item : node.items) names.merge(references_in(item));
  for (const Node::Entry& entry : node.entries) {
    add_references(entry.key, names);
    names.merge(references_in(entry.value));
  }
  return names;
}

bool refers_to(const Node& node, const std::set<std::string>& names) {
  return !names.empty() && std::ranges::any_of(references_in(node), [&](const std::string& it) {
    return names.contains(it);
  });
}

std::set<std::string> needed_values(const Step& step, const std::string& variant) {
  std::set<std::string> names = references_in(step.written);
  names.merge(references_in(step.saves));
  if (const Outcome* expected = step.expect ? step.expect->in(variant) : nullptr)
    names.merge(references_in(expected->values));
  return names;
}

Result<Step> with_saved_values(Step step, const SavedValues& values, const Scenario& scenario,
                               const std::string& variant) {
  for (const std::string& name : needed_values(step, variant))
    if (!values.contains(name))
      return invalid_argument("$" + name +
                              " is not saved yet; await or release the step that saves it");
  for (const ArgumentSpec& spec : step.verb->arguments) {
    Node argument = step.arguments.tree(std::string(spec.name));
    if (argument.is_null()) continue;
    fill_in_saved(argument, values);
    Result<ArgumentValue> value = parse_argument(spec, argument);
    if (!value) return value.error();
    step.arguments.set(std::string(spec.name), std::move(*value));
  }
  step.uses.clear();
  fill_in_saved(step.written, values);
  fill_in_saved(step.saves, values);
  if (!step.written.is_null()) step.source = to_string(step.written);
  Mistakes mistakes;
  if (step.expect) {
    if (const Outcome* expected = step.expect->in(variant))
      check_no_parts_named(expected->values, "", values, mistakes);
    if (step.expect->otherwise) fill_in_saved(step.expect->otherwise->values, values);
    for (auto& entry : step.expect->by_variant) fill_in_saved(entry.second.values, values);
  }
  if (step.verb->is_request()) step.request = outline_request(step, mistakes);
  if (is_cluster_step(*step.verb)) check_cluster_step(scenario, step, mistakes);
  if (!mistakes.empty()) return invalid_argument(mistakes.list().front().text);
  return step;
}

}  // namespace fencepost::scenario
