#include "minibroker/faults/id_pattern.h"

#include <re2/re2.h>

namespace fencepost::minibroker::sim {

Result<IdPattern> IdPattern::parse(const std::string& text) {
  auto compiled = std::make_shared<const re2::RE2>(text, re2::RE2::Quiet);
  if (!compiled->ok())
    return invalid_argument("is not a valid regular expression (an example is relay-.*): " +
                            compiled->error());
  return IdPattern(std::move(compiled));
}

bool IdPattern::matches(const std::string& id) const {
  return re2::RE2::FullMatch(id, *compiled_);
}

const std::string& IdPattern::text() const {
  return compiled_->pattern();
}

}  // namespace fencepost::minibroker::sim
