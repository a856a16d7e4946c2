// A SharedMap behaves as a std::map, and differences() names exactly what was touched.
#include "minibroker/base/shared_map.h"

#include <map>
#include <set>

#include "protocol/base/random.h"
#include "tests/catch.h"

namespace fencepost::minibroker {

TEST_CASE("Copies of a shared map keep their entries, and differ in what was touched",
          "[minibroker][metadata]") {
  const std::uint64_t keys = GENERATE(3U, 200U, 2000U);
  Random random(keys);
  SharedMap<std::uint64_t, int> map;
  std::map<std::uint64_t, int> model;
  for (int round = 0; round < 200; ++round) {
    const SharedMap<std::uint64_t, int> before = map;
    const std::map<std::uint64_t, int> model_before = model;
    std::set<std::uint64_t> touched;
    for (std::uint64_t count = random.below(round % 2 == 0 ? 3 : 300); count > 0; --count) {
      const std::uint64_t key = random.below(keys);
      touched.insert(key);
      if (random.below(50) < (round % 100 < 50 ? 10U : 50U)) {
        map.erase(key);
        model.erase(key);
      } else {
        map[key] = model[key] = round;
      }
      REQUIRE(map.contains(key) == model.contains(key));
    }
    std::erase_if(touched, [&](auto key) { return !model.contains(key) && !before.contains(key); });
    REQUIRE(std::ranges::equal(map, model));
    REQUIRE(map.size() == model.size());
    REQUIRE(std::ranges::equal(before, model_before));
    REQUIRE(std::ranges::equal(differences(before, map), touched));
  }
}

}  // namespace fencepost::minibroker
