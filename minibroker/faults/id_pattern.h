// A regular expression for a whole id, in the RE2 syntax that Kafka uses for its own id patterns
// (KIP-1152). Copies share the compiled expression.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "protocol/base/result.h"

namespace re2 {
class RE2;
}

namespace fencepost::minibroker::sim {

class IdPattern {
 public:
  // Errors: invalid_argument, with what is wrong in the expression.
  static Result<IdPattern> parse(const std::string& text);

  [[nodiscard]] bool matches(const std::string& id) const;
  [[nodiscard]] const std::string& text() const;

 private:
  explicit IdPattern(std::shared_ptr<const re2::RE2> compiled) : compiled_(std::move(compiled)) {}

  std::shared_ptr<const re2::RE2> compiled_;
};

}  // namespace fencepost::minibroker::sim
