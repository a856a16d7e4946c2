// Quotes the line of an error, and points at its place.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/scenario/language/document.h"

namespace fencepost::scenario {

class Excerpts {
 public:
  // The text must outlive this object.
  explicit Excerpts(std::string_view text);

  // The line, shortened and without control characters, and a line with the pointer. Nothing for an
  // empty file, or one in UTF-16.
  [[nodiscard]] std::vector<std::string> at(Place place) const;

 private:
  std::vector<std::string_view> lines_;
};

}  // namespace fencepost::scenario
