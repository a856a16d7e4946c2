// Property files as java.util.Properties reads them: every tool of Kafka takes its settings from
// one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/result.h"

namespace fencepost::client {

struct Property {
  int line = 0;  // where it begins, from 1
  std::string name;
  std::string value;                             // without the white space around it
  std::vector<std::string> continued_keys = {};  // what its further lines would have as keys
  bool has_escape = false;
};

// The properties in the order of the text. '#' and '!' begin comments; an odd number of '\' at the
// end continues a line, though not a comment; '\n', '\t', '\u00e9' and the like are escapes, and
// before any other character '\' only protects it. Error invalid_argument, with the line, for a
// '\u' that is no character, and for a property that is not UTF-8.
Result<std::vector<Property>> parse_properties(std::string_view text);

// Error invalid_argument names the two lines, but not their text, if a key has two values.
Result<void> check_one_value_each(const std::vector<Property>& properties);

}  // namespace fencepost::client
