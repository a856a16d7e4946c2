// YAML values as text, for comparing them and for writing submissions.
#pragma once

#include <string>

#include "tools/scenario/language/document.h"

namespace fencepost::grade {

// Returns the text as a double-quoted scalar.
std::string yaml_string(const std::string& text);

// Returns the same text for two values that differ only in layout, quoting or the order of keys.
std::string canonical_text(const scenario::Node& node);

}  // namespace fencepost::grade
