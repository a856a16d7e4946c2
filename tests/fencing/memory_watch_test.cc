// The warning before the state outgrows the memory.
#include "fencing/runtime/memory_watch.h"

#include "fencing/health/status_board.h"

#include "tests/catch.h"

namespace fencepost::fencing {

TEST_CASE("Memory is reported once for each tenth from 70% of its limit", "[memory]") {
  MemoryWatch watch;
  std::vector<int> warned;
  for (const int used : {10, 69, 70, 79, 65, 75, 91, 85, 59, 72})
    if (watch.check({used, 100})) warned.push_back(used);
  CHECK(warned == std::vector{70, 91, 72});
  CHECK_FALSE(watch.check({1'000, 0}));
}

TEST_CASE("Growing state is looked at, and its largest partition is named", "[memory]") {
  StatusBoard board;
  std::vector<std::string> texts;
  board.watch_growth([&] { texts.push_back(describe_state_size("in", board.read({}))); });
  StatusBoard::Row row;
  row.status.keys = 7;
  for (const int bytes : {2 << 20, 100, 5 << 20}) {
    ++row.status.partition;
    row.status.state_bytes = bytes;
    board.post(row);
  }
  REQUIRE(texts.size() == 2);
  CHECK(texts[1] ==
        "the state takes 7 MiB, and its largest partition is in-3 with 5 MiB in 7 keys");
}

}  // namespace fencepost::fencing
