// Each claim about a torture's output topic is broken here once.
#include "tools/torture/output_claims.h"

#include "client/producer/partitioner.h"
#include "tests/catch.h"

namespace fencepost::tools {

namespace {

using Sentences = std::vector<std::string>;

// Two events of one session, and a third after a gap.
std::vector<SeenPartition> three_events() {
  SeenPartition partition;
  partition.events = {{0, "k", "5", 0, 1'000}, {1, "k", "1", 0, 2'000}, {2, "k", "3", 0, 12'000}};
  partition.committed_offset = 3;
  partition.is_settled = true;
  return {partition};
}

std::vector<SeenOutput> their_tallies() {
  return {{0, 0, "k", "count=1 sum=5"}, {0, 1, "k", "count=2 sum=6"}, {0, 2, "k", "count=3 sum=9"}};
}

std::vector<SeenOutput> their_sessions() {
  return {{0, 0, "k", R"({"count":2,"sum":6,"first_ms":1000,"last_ms":2000})", 12'000},
          {0, 2, "k", R"({"count":1,"sum":3,"first_ms":12000,"last_ms":12000})", 22'000}};
}

std::string session_verdict(const std::vector<SeenOutput>& output) {
  return broken_session_output(three_events(), output).at(0);
}

}  // namespace

TEST_CASE("Output that is exactly once breaks no claim", "[torture]") {
  CHECK(broken_tally_output(three_events(), their_tallies()).empty());
  CHECK(broken_session_output(three_events(), their_sessions()).empty());
}

TEST_CASE("A tally that is repeated, missing or uncommitted is wrong", "[torture]") {
  std::vector<SeenOutput> output = their_tallies();
  output[1].value = output[0].value;
  CHECK(
      broken_tally_output(three_events(), output) ==
      Sentences{"out-0, offset 1: key k is 'count=1 sum=5', but the input gives 'count=2 sum=6'"});
  output.resize(1);
  CHECK(broken_tally_output(three_events(), output) ==
        Sentences{"the output lacks 'count=2 sum=6' for key k"});
  std::vector<SeenPartition> behind = three_events();
  behind[0].committed_offset = 2;
  CHECK(broken_tally_output(behind, their_tallies()) ==
        Sentences{"out-0, offset 2: key k is 'count=3 sum=9', but no committed event produced it"});
}

TEST_CASE("Output in another partition than its key's is wrong", "[torture]") {
  std::vector<SeenPartition> partitions = three_events();
  partitions.resize(2);
  std::vector<SeenOutput> output = their_tallies();
  for (SeenOutput& it : output) it.partition = client::partition_of_key("k", 2);
  CHECK(broken_tally_output(partitions, output).empty());
  output[2].partition = 1 - output[2].partition;
  CHECK_THAT(broken_tally_output(partitions, output).at(0),
             Catch::Contains("but it belongs in out-"));
}

TEST_CASE("A session that is repeated, missing, early or too long is wrong", "[torture]") {
  std::vector<SeenOutput> output = their_sessions();
  output.push_back(output.back());
  CHECK_THAT(session_verdict(output),
             Catch::EndsWith("but 0 input events remain for that session"));
  output.resize(1);
  CHECK(session_verdict(output) == "event 2 of key k is in no session");
  output[0].timestamp = 11'999;
  CHECK_THAT(session_verdict(output), Catch::EndsWith("written before its timer was due"));
  output[0].value = R"({"count":2,"sum":7,"first_ms":1000,"last_ms":2000})";
  CHECK_THAT(session_verdict(output), Catch::Contains("the input gives"));
  output[0].value = R"({"count":3,"sum":9,"first_ms":1000,"last_ms":12000})";
  CHECK_THAT(session_verdict(output), Catch::EndsWith("spans the gap before event 2"));
}

}  // namespace fencepost::tools
