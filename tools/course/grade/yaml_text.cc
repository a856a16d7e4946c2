#include "tools/course/grade/yaml_text.h"

#include <algorithm>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/text.h"

namespace fencepost::grade {

std::string yaml_string(const std::string& text) {
  return minibroker::server::to_text(text);
}

std::string canonical_text(const scenario::Node& node) {
  if (node.is_null()) return "null";
  if (node.is_scalar()) return yaml_string(node.text);
  std::vector<std::string> parts;
  parts.reserve(node.items.size() + node.entries.size());
  for (const scenario::Node& item : node.items) parts.push_back(canonical_text(item));
  if (node.is_list()) return "[" + join(parts, ",") + "]";
  for (const scenario::Node::Entry& entry : node.entries)
    parts.push_back(yaml_string(entry.key) + ":" + canonical_text(entry.value));
  std::ranges::sort(parts);
  return "{" + join(parts, ",") + "}";
}

}  // namespace fencepost::grade
