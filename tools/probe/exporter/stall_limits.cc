#include "tools/probe/exporter/stall_limits.h"

#include <fmt/format.h>

#include <utility>

#include "tools/cli/scalars.h"
#include "tools/probe/group_summary.h"

namespace fencepost::tools::txn {

Result<StallLimits> StallLimits::parse(const std::vector<std::string>& values, Duration shortest) {
  StallLimits limits;
  bool has_usual = false;
  for (const std::string& value : values) {
    const auto refuse = [&value](const std::string& why) {
      return invalid_argument(fmt::format("--stalled-after '{}': {}", value, why));
    };
    const std::size_t sign = value.rfind('=');
    const bool names_groups = sign != std::string::npos;
    const std::string text = names_groups ? value.substr(sign + 1) : value;
    std::optional<Duration> length;
    if (!names_groups || text != "standby") {
      const Result<Duration> parsed = parse_duration(text);
      if (!parsed)
        return refuse(parsed.error().text + "; write DURATION, REGEX=DURATION or REGEX=standby");
      length = *parsed;
      if (length < shortest)
        return refuse("it has to be at least --watch, which is " +
                      span_text(to_milliseconds(shortest)));
      if (!names_groups && std::exchange(has_usual, true))
        return refuse("only one value may be without groups");
      if (!names_groups) limits.usual_.length = *parsed;
    }
    if (!names_groups) continue;
    if (sign == 0) return refuse("name the groups before '='");
    const Result<NameFilter> groups = make_name_filter({{value.substr(0, sign)}, {}});
    if (!groups) return refuse(groups.error().text);
    limits.rules_.push_back({value, *groups, length});
  }
  return limits;
}

const StallLimits::Rule* StallLimits::rule_for(const std::string& group) const {
  for (const Rule& it : rules_)
    if (it.matches(group)) return &it;
  return nullptr;
}

StallLimit StallLimits::of(const std::string& group) const {
  const Rule* rule = rule_for(group);
  return rule == nullptr ? usual_ : StallLimit{rule->length.value_or(usual_.length), !rule->length};
}

std::set<std::string> StallLimits::unused(const std::vector<std::string>& groups) const {
  std::set<std::string> values;
  for (const Rule& it : rules_) values.insert(it.text);
  for (const std::string& group : groups)
    if (const Rule* rule = rule_for(group)) values.erase(rule->text);
  return values;
}

}  // namespace fencepost::tools::txn
