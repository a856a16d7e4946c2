// Words for the standard error. Whatever becomes of them, as on a full disk, must not end a server,
// nor take the place of an exit code: fmt::print() would throw.
#pragma once

#include <fmt/format.h>

#include <cstdio>
#include <string>
#include <string_view>
#include <type_traits>

#include "protocol/base/terminal_text.h"

namespace fencepost::tools {

// Escapes the control characters of a string, and passes any other value through.
template <class Argument>
decltype(auto) escape_argument(const Argument& argument) {
  if constexpr (std::is_convertible_v<const Argument&, std::string_view>)
    return escape_controls(argument);
  else
    return argument;
}

// Arguments may come from a cluster and are escaped, so line breaks belong in the format.
template <class... Arguments>
void complain(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
  const std::string text =
      fmt::format(fmt::runtime(fmt::string_view(format)), escape_argument(arguments)...);
  std::fwrite(text.data(), 1, text.size(), stderr);
}

}  // namespace fencepost::tools
