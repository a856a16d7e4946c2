// `--stalled-after`: how long each group's records may wait. Offsets cannot tell a standby group or
// a deliberate delay from a fault, so only the operator's words decide.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/base/time.h"
#include "tools/probe/name_filter.h"

namespace fencepost::tools::txn {

struct StallLimit {
  Duration length = std::chrono::minutes(10);
  bool is_standby = false;  // the group is judged only while it has members
};

class StallLimits {
 public:
  // Each of `values` is DURATION, REGEX=DURATION or REGEX=standby. Error invalid_argument: a value
  // has another form, or is shorter than `shortest`.
  static Result<StallLimits> parse(const std::vector<std::string>& values, Duration shortest);

  // The first pattern that matches the whole name decides.
  [[nodiscard]] StallLimit of(const std::string& group) const;
  // The values whose pattern decides for none of these groups.
  [[nodiscard]] std::set<std::string> unused(const std::vector<std::string>& groups) const;

 private:
  struct Rule {
    std::string text;
    NameFilter matches;
    std::optional<Duration> length;  // empty: standby
  };

  [[nodiscard]] const Rule* rule_for(const std::string& group) const;

  StallLimit usual_;
  std::vector<Rule> rules_;
};

}  // namespace fencepost::tools::txn
