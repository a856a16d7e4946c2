// Scenario files: any text is either parsed or refused with a message.
#include <cstdint>
#include <string>

#include "protocol/base/check.h"
#include "tools/scenario/parse/parser.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace fencepost::scenario;
  const ParsedScenario parsed = parse_scenario("fuzz.yaml", std::string(data, data + size));
  for (const Mistake& mistake : parsed.mistakes) CHECK(!mistake.text.empty());
  return 0;
}
