// A complete service: it sums the numbers of each key, and a tombstone removes the key.
// usage: service INPUT SNAPSHOTS bootstrap.servers=HOST:PORT group.id=NAME [KEY=VALUE...]
#include <iostream>
#include <string>

#include "fencing/processor.h"

using namespace fencepost::fencing;

NewState add(KeyState sum, const InputRecord& record) {
  if (!record.value) return std::nullopt;
  const long long before = sum ? std::stoll(std::string(*sum)) : 0;
  return std::to_string(before + std::stoll(std::string(*record.value)));
}

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: service INPUT SNAPSHOTS KEY=VALUE...\n";
    return 2;
  }
  Processor sums({.input = argv[1], .snapshots = argv[2], .settings = {argv + 3, argv + argc}},
                 add);
  const auto result = sums.run();  // until SIGINT or SIGTERM
  if (!result) std::cerr << result.error().text << '\n';
  return result ? 0 : 1;
}
