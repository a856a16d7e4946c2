// The expected values are the output of BuiltInPartitioner.partitionForKey() in Kafka 4.4.0.
#include "client/producer/partitioner.h"

#include <limits>
#include <vector>

#include "tests/catch.h"

TEST_CASE("A key goes to the partition that Java's producer chooses", "[client]") {
  struct Sample {
    std::string_view key;
    std::int32_t of_twelve;
    std::int32_t of_most;
  };
  const std::vector<Sample> samples = {
      {"", 9, 275646681},
      {"a", 4, 584102524},
      {"ab", 2, 316155434},
      {"abc", 3, 479470107},
      {"abcd", 8, 823834100},
      {"user-12345", 7, 1903992595},
      {"a somewhat longer key of 33 bytes", 10, 2057663722},
      {"\xc3\xbc\xe2\x82\xac", 7, 1453868851},
      {"\xc3\xbf\xc3\xbe\xc3\xbd\xe4\xb8\xad", 10, 1913904814},
  };
  using fencepost::client::partition_of_key;
  for (const Sample& it : samples) {
    CHECK(partition_of_key(it.key, 12) == it.of_twelve);
    CHECK(partition_of_key(it.key, std::numeric_limits<std::int32_t>::max()) == it.of_most);
  }
}
