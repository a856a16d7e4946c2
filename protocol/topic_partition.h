// A partition by its topic's name and its index.
#pragma once

#include <compare>
#include <cstdint>
#include <string>

namespace fencepost {

// GCC 12 copies the members of an aggregate bit by bit when braces create it inside a co_await
// expression, and then destroys both copies. [[no_unique_address]] makes it move the member
// instead. Every aggregate that a coroutine takes needs it on each member that owns memory. A
// constructor would also help, but would rule out designated initializers.
struct TopicPartition {
  [[no_unique_address]] std::string topic;
  std::int32_t partition = 0;
  auto operator<=>(const TopicPartition&) const = default;
};

inline std::string to_string(const TopicPartition& it) {
  return it.topic + "-" + std::to_string(it.partition);
}

}  // namespace fencepost
