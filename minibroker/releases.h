// The Kafka release lines that the minibroker emulates, as values of Era::release_column.
// tests/real-kafka/README.md names the patch release that each was compared with.
#pragma once

#include <cstddef>

namespace fencepost::minibroker {

constexpr std::size_t release_2_8 = 0;
constexpr std::size_t release_3_5 = 1;
constexpr std::size_t release_3_6 = 2;
constexpr std::size_t release_3_7 = 3;
constexpr std::size_t release_3_8 = 4;
constexpr std::size_t release_3_9 = 5;
constexpr std::size_t release_4_0 = 6;
constexpr std::size_t release_4_1 = 7;
constexpr std::size_t release_4_2 = 8;
constexpr std::size_t release_4_3 = 9;
constexpr std::size_t release_4_4 = 10;
constexpr std::size_t newest_release = release_4_4;

}  // namespace fencepost::minibroker
