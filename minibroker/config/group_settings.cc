#include "minibroker/config/group_settings.h"

#include <utility>

#include "protocol/base/text.h"

namespace fencepost::minibroker {

std::optional<MigrationPolicy> migration_policy(std::string_view name) {
  const std::string lower = lower_case(name);
  constexpr std::pair<std::string_view, MigrationPolicy> policies[] = {
      {"disabled", MigrationPolicy::disabled},
      {"upgrade", MigrationPolicy::upgrade},
      {"downgrade", MigrationPolicy::downgrade},
      {"bidirectional", MigrationPolicy::bidirectional},
  };
  for (const auto& [known, policy] : policies)
    if (known == lower) return policy;
  return std::nullopt;
}

}  // namespace fencepost::minibroker
