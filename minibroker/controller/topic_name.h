// When two topics cannot be beside each other in one cluster; controller.h has the rule for one.
#pragma once

#include <algorithm>
#include <string_view>

namespace fencepost::minibroker {

// Whether Kafka takes the two names for one: its metrics write a dot as an underscore.
inline bool do_names_collide(std::string_view topic, std::string_view other) {
  const auto flat = [](char letter) { return letter == '.' ? '_' : letter; };
  return std::ranges::equal(topic, other, {}, flat, flat);
}

}  // namespace fencepost::minibroker
