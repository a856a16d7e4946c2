// What a fault-free run shows beside its output: offsets that stay behind, and copied markers.
#include "tools/check/judge/commits.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

Input generated_input() {
  Options options;
  options.inputs = {{"in", 2, 1}};
  return generate_inputs(options, 0).normal;
}

Profile committed_up_to(std::int64_t first, std::int64_t second) {
  Profile profile;
  profile.committed_topics = {"in"};
  profile.uncommitted = {{{"in", 0}, {first, 45}}, {{"in", 1}, {second, 45}}};
  return profile;
}

TEST_CASE("commits have stopped only if both runs end at the first marker", "[check]") {
  const auto has_stopped = [](const Profile& first, const Profile& second) {
    return !commits_stopped_at_marker(first, second, generated_input()).empty();
  };
  CHECK(has_stopped(committed_up_to(5, 5), committed_up_to(5, 5)));
  CHECK_FALSE(has_stopped(committed_up_to(5, 5), committed_up_to(0, 5)));
  CHECK_FALSE(has_stopped(committed_up_to(25, 25), committed_up_to(25, 25)));  // a batch size
  CHECK_FALSE(has_stopped(committed_up_to(0, 0), committed_up_to(0, 0)));
  CHECK_FALSE(has_stopped(committed_up_to(5, 5), {}));
}

TEST_CASE("offsets that stay behind in either run get a warning", "[check]") {
  Profile behind = committed_up_to(25, 30);
  CHECK_THAT(warning_on_commits(behind, behind),
             Catch::Contains("in-0 up to offset 45, but committed only offset 25"));
  CHECK_FALSE(warning_on_commits({}, behind).empty());
  CHECK(warning_on_commits({}, {}).empty());
  behind.commits_one_too_low = true;
  CHECK_THAT(warning_on_commits(behind, behind), Catch::Contains("plus one"));
  behind.committed_topics.clear();  // it keeps its offsets elsewhere
  CHECK(warning_on_commits(behind, behind).empty());
}

TEST_CASE("a program that seeks back to retry has not stopped committing", "[check]") {
  const auto fetch = [](std::int64_t begin, std::int64_t end, const char* process = "A1") {
    auto entry = std::make_shared<Entry>();
    entry->process = process;
    entry->request.api_key = protocol::ApiKey::fetch;
    entry->response.emplace().partitions.emplace_back().record_count = 1;
    entry->fetched = {{.partition = {"in", 0}, .begin = begin, .end = end, .records_end = end}};
    return entry;
  };
  const auto commit = std::make_shared<Entry>();
  commit->request.api_key = protocol::ApiKey::offset_commit;
  Profile fault_free;
  fault_free.commits_all_offsets = true;
  const auto has_stopped = [&](const History& history) {
    return has_stopped_committing(history, committed_up_to(25, 25), fault_free);
  };
  CHECK(has_stopped({fetch(0, 25), commit, fetch(25, 45)}));
  CHECK(has_stopped({commit, fetch(25, 30), fetch(25, 45)}));
  CHECK(has_stopped({commit, fetch(25, 45), fetch(25, 45, "A2")}));
  CHECK_FALSE(has_stopped({commit, fetch(25, 45), fetch(25, 45)}));
  CHECK_FALSE(has_stopped({fetch(25, 45), commit, fetch(25, 45)}));
  CHECK_FALSE(has_stopped({fetch(25, 45), commit}));
}

TEST_CASE("a copy of a marker is told from a record with an integer key", "[check]") {
  using namespace std::string_literals;
  const auto is_copy = [](const std::string& key, const std::string& value) {
    return is_marker_copy({{"out", 0}, {key, value}});
  };
  CHECK(is_copy("\0\0\0\0"s, "\0\0\0\0\0\7"s));
  CHECK(is_copy("\0\0\0\1"s, "\0\0\0\0\0\0"s));
  CHECK_FALSE(is_copy("\0\0\0\0"s, "100001"));
  CHECK_FALSE(is_copy("\0\0\0\2"s, "\0\0\0\0\0\0"s));
}

}  // namespace
}  // namespace fencepost::check
