// Emscripten's C++ library has no std::from_chars for floating-point numbers.
#pragma once

#include <cstdlib>
#include <string>

#include "protocol/base/text.h"

namespace fencepost {

template <>
inline std::optional<double> parse_number<double>(std::string_view text) {
  const std::string terminated(text);
  char* end = nullptr;
  const double number = std::strtod(terminated.c_str(), &end);
  if (text.empty() || end != terminated.c_str() + terminated.size()) return std::nullopt;
  return number;
}

}  // namespace fencepost
