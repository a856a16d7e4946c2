#include "tools/scenario/language/mistakes.h"

#include <algorithm>

#include "protocol/base/text.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

void Mistakes::check_keys(const Node& map, const std::vector<std::string>& names,
                          const std::string& where) {
  for (const Node::Entry& entry : map.entries)
    if (std::find(names.begin(), names.end(), entry.key) == names.end())
      add(entry.place, where + " has no '" + entry.key + "'" + key_suggestion(entry.key, names));
}

std::optional<std::string> Mistakes::text_of(const Node& node, const std::string& name) {
  if (node.is_scalar()) return node.text;
  add(node.place, "'" + name + "' has to be a text");
  return std::nullopt;
}

std::optional<std::int64_t> Mistakes::integer_of(const Node& node, const std::string& name,
                                                 std::int64_t min, std::int64_t max) {
  const std::optional<std::int64_t> number = parse_number<std::int64_t>(node.text);
  if (node.is_scalar() && number && *number >= min && *number <= max) return number;
  add(node.place, "'" + name + "' has to be a whole number from " + std::to_string(min) + " to " +
                      std::to_string(max) + ", not '" + to_string(node) + "'");
  return std::nullopt;
}

std::optional<bool> Mistakes::boolean_of(const Node& node, const std::string& name) {
  const std::optional<bool> flag = parse_boolean(lower_case(node.text));
  if (node.is_scalar() && flag) return flag;
  add(node.place, "'" + name + "' has to be true or false, not '" + to_string(node) + "'");
  return std::nullopt;
}

std::vector<std::string> Mistakes::texts_of(const Node& node, const std::string& name) {
  if (node.is_scalar()) return {node.text};
  std::vector<std::string> texts;
  for (const Node& item : node.items)
    if (const auto text = text_of(item, name)) texts.push_back(*text);
  if (!node.is_list()) add(node.place, "'" + name + "' has to be a text or a list of texts");
  return texts;
}

}  // namespace fencepost::scenario
