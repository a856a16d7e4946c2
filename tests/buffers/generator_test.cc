// The record generator has the variety that the other tests rely on.
#include <map>
#include <nlohmann/json.hpp>

#include "tests/buffers/sweep.h"

#include "tests/catch.h"

namespace fencepost::tests {

TEST_CASE_METHOD(Sweep, "Generated JSON is valid and has the requested size", "[generator]") {
  for (std::size_t size = 1; size < 400; ++size) {
    const std::string text = generator.json(size);
    CAPTURE(text);
    REQUIRE(text.size() == size);
    REQUIRE(nlohmann::json::accept(text));
  }
}

TEST_CASE("A seed gives the same records, of every kind and with skewed keys", "[generator]") {
  simulation::RecordGenerator generator(sweep_seed(), {.value_bytes_max = 2'000, .key_count = 20});
  simulation::RecordGenerator twin(sweep_seed(), {.value_bytes_max = 2'000, .key_count = 20});
  std::map<std::string, int> counts;
  for (int i = 0; i < 5'000; ++i) {
    const simulation::DrawnRecord record = generator.next();
    REQUIRE((record == twin.next()));
    ++counts[record.key.value_or("null key")];
    for (const auto& header : record.headers) ++counts[header.value ? "header" : "null header"];
    const std::string value = record.value.value_or("");
    REQUIRE(value.size() <= 2'000);
    if (value.empty()) ++counts[record.value ? "empty" : "null value"];
    if (value.size() >= 1'960) ++counts[value.starts_with("{\"") ? "large JSON" : "large binary"];
  }
  for (int i = 0; i < 200; ++i) ++counts[std::string(to_string(generator.codec()))];
  for (const char* kind : {"null key", "key-19", "header", "null header", "empty", "null value",
                           "large JSON", "large binary", "none", "gzip", "snappy", "lz4", "zstd"}) {
    CAPTURE(sweep_seed(), kind);
    CHECK(counts[kind] > 0);
  }
  CHECK(counts["key-20"] == 0);
  CHECK(counts["key-0"] > 5 * counts["key-19"]);
}

}  // namespace fencepost::tests
