#include "minibroker/group/consumer/assignors/java_order.h"

namespace fencepost::minibroker {

namespace {

// Where the key is in a tree of 32 branches, by five bits of its hash at a time, lowest first.
std::uint64_t scala_path(const std::string& key) {
  std::uint32_t hash = java_hash(key);
  hash += ~(hash << 9);
  hash ^= hash >> 14;
  hash += hash << 4;
  hash ^= hash >> 10;
  std::uint64_t path = 0;
  for (int shift = 0; shift < 32; shift += 5) path = path << 5 | (hash >> shift & 31U);
  return path;
}

}  // namespace

void sort_as_scala_hash_map(std::vector<std::string>& keys) {
  std::sort(keys.begin(), keys.end(), [](const std::string& a, const std::string& b) {
    return scala_path(a) < scala_path(b);
  });
}

std::size_t grown_java_table(std::size_t key_count, std::size_t first_size) {
  std::size_t size = first_size;
  while (key_count > size * 3 / 4) size *= 2;
  return size;
}

std::size_t copied_java_table(std::size_t key_count) {
  const std::size_t wanted = key_count * 4 / 3 + 1;
  std::size_t size = default_java_table;
  while (size < wanted) size *= 2;
  return size;
}

}  // namespace fencepost::minibroker
