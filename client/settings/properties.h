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
  std::string value;                            // without the white space around it
  std::vector<std::string> continuations = {};  // its further lines, as they are written
  std::string parents = {};   // "a.b." if it is indented below "a:" and "b:", as in YAML
  bool has_separator = true;  // '=' or ':' follows the name
};

// The properties in the order of the text. '#' and '!' begin comments; an odd number of '\' at the
// end continues a line, though not a comment; '\n', '\t', '\u00e9' and the like are escapes, and
// before any other character '\' only protects it. Error invalid_argument, with the line, for a
// '\u' that is no character. Encodings and line ends are those of decode_text().
Result<std::vector<Property>> parse_properties(std::string_view text);

}  // namespace fencepost::client
