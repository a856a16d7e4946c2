// The evidence that times a kill, on generated histories and on the cases that they leave out.
#include "tools/check/judge/early_commits.h"

#include "protocol/base/random.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

// The input is 20 records in one partition. Record n has the value 500000 + n, and one of 4 keys.
struct WatchedSink {
  History history;
  EarlyCommits watch{input()};

  static Input input() {
    Wave wave;
    for (int index = 0; index < 20; ++index)
      wave.records.push_back(
          {{"in", 0}, {std::to_string(index % 4), std::to_string(500000 + index)}});
    return {wave};
  }
  static SharedEntry call(int record, const char* name = "POST-/rows", const char* process = "A1") {
    auto entry = std::make_shared<Entry>();
    entry->kind = EntryKind::exchange;
    entry->process = process;
    entry->exchange = name;
    entry->call = {.connection = 1, .data = record < 0 ? "" : std::to_string(500000 + record)};
    return entry;
  }
  Entry& commit(int offset, protocol::ApiKey api = protocol::ApiKey::offset_commit) {
    Entry& entry = *history.emplace_back(std::make_shared<Entry>());
    entry.process = "A1";
    entry.request.api_key = api;
    entry.request.partitions = {{{"in", 0}, offset}};
    entry.response.emplace();
    return entry;
  }
  bool is_killed_at(const SharedEntry& write) {
    watch.read(history);
    return watch.passed_record_in(write) != nullptr;
  }
};

TEST_CASE("a write is evidence exactly if its record is committed and not stored", "[check]") {
  Random random(1);
  std::set<bool> answers;
  for (int round = 0; round < 100; ++round) {
    WatchedSink sink;
    std::set<int> stored;
    int committed = 0;
    for (int step = 0; step < 40; ++step) {
      const int record = static_cast<int>(random.below(20));
      const SharedEntry write = WatchedSink::call(record);
      const bool is_exposed = record < committed && !stored.contains(record);
      REQUIRE(sink.is_killed_at(write) == is_exposed);
      answers.insert(is_exposed);
      const auto event = random.below(6);
      if (event < 4) sink.history.push_back(write);
      if (event < 2) stored.insert(record);
      if (event == 1 || event == 2) write->note_closed(event == 1);
      if (event == 3) write->call.effect = Effect::refused;
      if (event == 4) sink.commit(committed = record);
      if (event == 5) sink.commit(record).response->error = protocol::ErrorCode::illegal_generation;
    }
  }
  CHECK(answers.size() == 2);
}

TEST_CASE("a read stores nothing, and a successor that has the record is spared", "[check]") {
  WatchedSink sink;
  sink.history.push_back(WatchedSink::call(3, "GET-/rows"));
  sink.commit(5);
  CHECK(sink.is_killed_at(WatchedSink::call(3)));
  CHECK_FALSE(sink.is_killed_at(WatchedSink::call(3, "GET-/rows")));
  CHECK_FALSE(sink.is_killed_at(WatchedSink::call(3, "POST-/rows", "A2")));
}

TEST_CASE("a statement is a completed write only after its COMMIT", "[check]") {
  WatchedSink sink;
  sink.history.emplace_back(WatchedSink::call(3, "INSERT-a"))->call.effect = Effect::uncommitted;
  const SharedEntry end = WatchedSink::call(-1, "COMMIT");
  CHECK_FALSE(sink.is_killed_at(end));
  sink.commit(5);
  CHECK(sink.is_killed_at(end));
  sink.history.emplace_back(end)->call.effect = GENERATE(Effect::done, Effect::rolled_back);
  CHECK(sink.is_killed_at(WatchedSink::call(3)) == (end->call.effect != Effect::done));
}

TEST_CASE("offsets in a transaction pass a record when it commits", "[check]") {
  WatchedSink sink;
  sink.commit(5, protocol::ApiKey::txn_offset_commit);
  CHECK_FALSE(sink.is_killed_at(WatchedSink::call(3)));
  const bool is_commit = GENERATE(false, true);
  sink.commit(0, protocol::ApiKey::end_txn).request.is_commit = is_commit;
  CHECK(sink.is_killed_at(WatchedSink::call(3)) == is_commit);
}

TEST_CASE("a share consumer passes only the records that it acknowledges", "[check]") {
  WatchedSink sink;
  sink.commit(0, protocol::ApiKey::share_acknowledge).acknowledged = {{{"in", 0}, 3, 4}};
  CHECK(sink.is_killed_at(WatchedSink::call(3)));
  CHECK_FALSE(sink.is_killed_at(WatchedSink::call(2)));
}

TEST_CASE("a write is overwritten once a newer record of its key has been fed", "[check]") {
  WatchedSink sink;
  CHECK_FALSE(sink.watch.is_overwritten(WatchedSink::call(3), 7));
  CHECK(sink.watch.is_overwritten(WatchedSink::call(3), 8));
  CHECK(count_until_key_recurs(WatchedSink::input()[0], 5, {{{"in", 0}, "3"}}) == 2);
}

TEST_CASE("a poisoned record has a later one in its partition, which does not hide it", "[check]") {
  WatchedSink sink;
  for (std::size_t fed = 4; fed <= 20; ++fed) {
    const auto is_chosen = [&](bool may_overwrite, bool needs_follower) {
      return sink.watch.record_to_poison(WatchedSink::call(3), fed, may_overwrite,
                                         needs_follower) != nullptr;
    };
    CHECK(is_chosen(false, true) == (fed > 4));
    CHECK(is_chosen(true, false) == (fed < 8));
    CHECK(is_chosen(true, true) == (fed > 4 && fed < 7));
  }
  CHECK(sink.watch.record_to_poison(WatchedSink::call(-1), 20, false, false) == nullptr);
}

TEST_CASE("searches, reads and rare writes are no carriers of records", "[check]") {
  WatchedSink sink;
  sink.history = {WatchedSink::call(0, "POST-/rare")};
  for (int record = 0; record < 20; ++record)
    sink.history.insert(sink.history.end(),
                        {WatchedSink::call(-1, "POST-/search"),
                         WatchedSink::call(record, "GET-/rows"), WatchedSink::call(record)});
  for (const SharedEntry& it : sink.history) it->dependency = "api";
  sink.watch.read(sink.history);
  CHECK((sink.watch.carriers() ==
         std::map<std::string, std::size_t>{{"api", 1}, {"api/POST-/rows", 1}}));
}

TEST_CASE("a second write counts for each record only if every record needs it", "[check]") {
  WatchedSink sink;
  sink.history = {WatchedSink::call(0, "POST-/audit")};
  for (int record = 0; record < 20; ++record)
    sink.history.insert(sink.history.end(), {WatchedSink::call(record), WatchedSink::call(record),
                                             WatchedSink::call(record, "POST-/audit")});
  for (const SharedEntry& it : sink.history) it->dependency = "api";
  sink.watch.read(sink.history);
  CHECK((sink.watch.writes_per_record() ==
         std::map<std::string, int>{{"api", 3}, {"api/POST-/audit", 1}, {"api/POST-/rows", 2}}));
}

}  // namespace
}  // namespace fencepost::check
