// Whether a fault has reached the program, on histories that differ in one event.
#include <fstream>
#include <sstream>

#include "protocol/base/text.h"
#include "tools/check/decide/pacing.h"
#include "tools/check/judge/postconditions.h"
#include "tools/check/plan/plan.h"
#include "tools/check/report/report.h"
#include "tools/check/time_estimate.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

using protocol::ApiKey;
using protocol::ErrorCode;
using std::chrono::seconds;

// Each event takes a second.
struct Script {
  Options options;
  Profile profile;
  History history;
  Faults faults;
  std::string process = "A1";

  Script() { options.inputs = {{"in", 2, 1}}; }

  Entry& add(EntryKind kind) {
    Entry& it = *history.emplace_back(std::make_shared<Entry>());
    it.kind = kind;
    it.at = seconds(history.size());
    it.process = process;
    it.slot = process[0] == 'A' ? Slot::a : Slot::b;
    return it;
  }
  void mark(Mark mark) { add(EntryKind::lifecycle).mark = mark; }
  Entry& send(ApiKey api, ErrorCode error = ErrorCode::none) {
    Entry& it = add(EntryKind::request);
    it.request.api_key = api;
    it.response.emplace().error = error;
    it.delivered_at = it.at;
    return it;
  }
  // A marker follows the records.
  void fetch(std::int64_t end) {
    Entry& it = send(ApiKey::fetch);
    it.response.emplace().partitions = {{{"in", 0}, 0, end}};
    it.fetched = {{{"in", 0}, 0, end + 1, end}};
  }
  Entry& commit(std::int64_t offset, ApiKey api = ApiKey::offset_commit) {
    Entry& it = send(api);
    it.request.partitions = {{{"in", 0}, offset}};
    return it;
  }
  Entry& strike(const Fault& fault) {
    Entry& it = add(EntryKind::fault);
    it.fault = faults.emplace_back(fault);
    return it;
  }
  Entry& strike(const char* name) { return strike(parse_faults(name).value().front()); }
  // Returns the request.
  Entry& strike_at(const char* name, ApiKey api) {
    Entry& announcement = strike(name);
    send(api);
    return *(announcement.target = history.back());
  }
  [[nodiscard]] Reach reach() const {
    return judge_reach({history, options, profile, 1200}, faults);
  }
  [[nodiscard]] bool is_reached() const { return reach().is_complete(); }
};

TEST_CASE("no fault is reached in a program that works on undisturbed", "[check]") {
  for (std::size_t number = 0; number < action_count; ++number) {
    Script it;
    it.fetch(5);
    it.commit(5);
    Entry& announcement = it.strike(Fault{static_cast<Action>(number)});
    announcement.target = it.history.front();
    it.fetch(9);
    it.commit(9);
    INFO(name_of(it.faults));
    CHECK(it.reach().missed == postcondition_of(it.faults[0].action).name);
  }
}

TEST_CASE("the manual has the postcondition of every fault", "[check]") {
  std::ostringstream page;
  page << std::ifstream(POSTCONDITIONS_PAGE).rdbuf();
  const std::vector<std::string> lines = split_at(page.str(), '\n');
  for (std::size_t number = 0; number < action_count; ++number) {
    const auto action = static_cast<Action>(number);
    const Postcondition& wanted = postcondition_of(action);
    const std::string rest =
        "| `" + std::string(wanted.name) + "` | " + std::string(wanted.situation) + " |";
    INFO(name_of(action) << rest);
    CHECK(std::ranges::any_of(lines, [&](const std::string& it) {
      return it.ends_with(rest) &&
             it.find("`" + std::string(name_of(action)) + "`") != std::string::npos;
    }));
  }
}

TEST_CASE("a share consumer is busy until it accepts or rejects each record", "[check]") {
  using enum protocol::AcknowledgeType;
  const protocol::AcknowledgeType middle = GENERATE(accept, release, reject, renew);
  Script it;
  it.strike("busy");
  it.send(ApiKey::share_fetch).fetched = {{{"in", 0}, 0, 5, 5}};
  it.send(ApiKey::share_acknowledge).acknowledged = {{{"in", 0}, 3, 4}, {{"in", 1}, 0, 4}};
  it.send(ApiKey::share_fetch).acknowledged = {{{"in", 0}, 0, 1}, {{"in", 0}, 2, 2, middle}};
  it.strike("kill");
  it.mark(Mark::started);
  CHECK(it.is_reached() == (middle == release || middle == renew));
}

TEST_CASE("a rebalance is busy only if work is open when the program learns of it", "[check]") {
  Script it;
  it.strike("busy");
  it.fetch(5);
  it.strike("join");
  bool is_busy = false;
  SECTION("it has committed a part") {
    it.commit(4);
    is_busy = true;
  }
  SECTION("it has committed all but a marker") {
    it.commit(5);
  }
  SECTION("its offsets wait in a transaction") {
    it.commit(5, ApiKey::txn_offset_commit);
    is_busy = true;
  }
  SECTION("that transaction has committed") {
    it.commit(5, ApiKey::txn_offset_commit);
    it.send(ApiKey::end_txn).request.is_commit = true;
  }
  SECTION("more input came while it waited for its commit") {
    it.commit(5).delivered_at = seconds(99);
    it.fetch(9);
  }
  SECTION("the machine was starved") {
    it.mark(Mark::starved);
  }
  CHECK_FALSE(it.is_reached());
  it.send(ApiKey::heartbeat, ErrorCode::rebalance_in_progress);
  CHECK(it.is_reached() == is_busy);
  it.commit(9).queued_for = milliseconds(1500);  // behind that heartbeat
  CHECK_FALSE(it.is_reached());
}

TEST_CASE("a refusal counts once the program has given up, or at the limit", "[check]") {
  Script it;
  it.fetch(5);
  it.strike_at("refuse=NOT_ENOUGH_REPLICAS:before:Produce", ApiKey::produce).is_obstructed = true;
  for (int attempt = 1; attempt < 3; ++attempt)
    it.send(ApiKey::produce, ErrorCode::not_enough_replicas).is_obstructed = true;
  it.commit(4);
  it.mark(Mark::completed);
  CHECK_FALSE(it.is_reached());
  it.history.pop_back();
  const HoldEnd end = GENERATE(HoldEnd::limit, HoldEnd::commit, HoldEnd::exit);
  if (end == HoldEnd::limit) it.options.hold = seconds(5);
  if (end == HoldEnd::commit) it.commit(5);
  if (end == HoldEnd::exit) it.mark(Mark::ended);
  it.mark(Mark::completed);
  CHECK(it.is_reached());
  const Held held = it.reach().held.value_or(Held());
  CHECK((held.end == end && held.attempts == 3 && held.duration >= seconds(5)));
}

TEST_CASE("a poison needs a refusal, and a record that is unfinished at the next fault",
          "[check]") {
  const bool is_refused = GENERATE(false, true);
  const std::int64_t committed = GENERATE(2, 3);
  const bool is_retried = GENERATE(false, true);
  Script it;
  it.fetch(5);
  Entry& write = it.strike_at("poison=UNKNOWN_SERVER_ERROR:before:Produce", ApiKey::produce);
  write.poisoned = std::make_shared<TopicRecord>(TopicRecord{{"in", 0}, {}, 0, 2});
  write.is_obstructed = true;
  if (is_refused) write.response.emplace().error = ErrorCode::unknown_server_error;
  it.commit(committed);
  it.strike("kill");
  it.mark(Mark::started);
  it.send(ApiKey::produce).is_obstructed = is_retried;
  CHECK(it.is_reached() == (is_refused && (committed == 2 || is_retried)));
}

TEST_CASE("a stalled write to a file is reached only if it may carry a record", "[check]") {
  const std::string file = GENERATE("", "rows");
  Script it;
  it.fetch(5);
  it.add(EntryKind::fault).stalled_file = file;
  it.strike("slow-kill:before:File");
  it.mark(Mark::started);
  CHECK(it.reach().missed == (file.empty() ? "work-in-flight" : ""));
}

TEST_CASE("a crash is survived only with a record at risk, and only as far as tried", "[check]") {
  const bool is_idle = GENERATE(false, true);
  Script it;
  it.fetch(5);
  it.commit(is_idle ? 5 : 4);
  it.strike("kill");
  it.mark(Mark::started);
  REQUIRE(it.is_reached());
  CheckResult result;
  result.trials.push_back(
      {.name = "kill", .faults = it.faults, .status = Status::passed, .reach = it.reach()});
  const auto section = [&](std::string_view label) {
    const std::vector<ProofSection> all = summary_sections(result);
    return join(std::ranges::find(all, label, &ProofSection::label)->sentences, "\n");
  };
  CHECK(section("Survived") == (is_idle ? "" : "crashes"));
  CHECK(section("Not tested") == (is_idle ? "crashes" : ""));
  result.trials.push_back(
      {"stall", parse_faults("slow-kill:before:File").value(), Status::skipped, "no ptrace"});
  CHECK(section("Survived") == (is_idle ? "" : "some crashes (1 of 2 trials)"));
  CHECK(section("Not tested").ends_with("stall: no ptrace"));
}

TEST_CASE("a stall that the client sits out is no timeout", "[check]") {
  Script it;
  it.fetch(5);
  Entry& request = it.strike_at("timeout:after:EndTxn", ApiKey::end_txn);
  it.mark(Mark::completed);
  CHECK(it.reach().advice.ends_with("raise --hold above that timeout"));
  request.note_closed(true);
  CHECK(it.is_reached());
}

TEST_CASE("a fault at a commit or an exchange counts only with a record in flight", "[check]") {
  const bool is_exchange = GENERATE(false, true);
  const std::int64_t committed = GENERATE(3, 5);
  Script it;
  it.fetch(5);
  it.commit(committed);
  Entry& request = it.strike_at(
      is_exchange ? "disconnect:after:db" : "disconnect:after:OffsetCommit", ApiKey::offset_commit);
  request.request.partitions = {{{"in", 0}, 5}};
  if (is_exchange) request.kind = EntryKind::exchange;
  request.note_closed(true);
  it.fetch(9);
  const Reach reach = it.reach();
  CHECK(reach.missed == (committed == 5 ? "work-in-flight" : ""));
  REQUIRE(reach.in_flight.size() == (committed == 5 ? 0 : 1));
  for (const OffsetRange& range : reach.in_flight) CHECK((range.begin == 3 && range.end == 5));
  it.profile.lookups = {{"db", "SELECT-schemas"}};
  CHECK(it.is_reached() == (is_exchange || committed == 3));
}

TEST_CASE("a request that carries a committed record is still work", "[check]") {
  const Input input{Wave{{{{"in", 0}, {"k", "100001"}}}}};
  Script it;
  it.fetch(1);
  it.commit(1);
  Entry& request = it.strike_at("disconnect:before:db", ApiKey::produce);
  request.kind = EntryKind::exchange;
  request.note_closed(false);
  request.call.data = GENERATE("PING", "SET k 100001");
  CHECK(judge_reach({it.history, it.options, it.profile, 0, &input}, it.faults).is_complete() ==
        (request.call.data != "PING"));
}

TEST_CASE("a source is at work between two of its writes", "[check]") {
  const bool has_earlier = GENERATE(false, true);
  const bool has_later = GENERATE(false, true);
  Script it;
  it.options.inputs.clear();
  if (has_earlier) it.send(ApiKey::produce);
  Entry& request = it.strike_at("disconnect:before:db", ApiKey::produce);
  request.kind = EntryKind::exchange;
  request.note_closed(false);
  if (has_later) it.send(ApiKey::produce);
  CHECK(it.is_reached() == (has_earlier && has_later));
}

TEST_CASE("an outage has done its part when the record goes to another topic", "[check]") {
  Script it;
  it.fetch(5);
  it.strike_at("outage:before:db", ApiKey::produce).is_obstructed = true;
  it.mark(Mark::completed);
  Entry& letter = it.strike_at("disconnect:before:Produce/dead", ApiKey::produce);
  letter.note_closed(false);
  CHECK(it.reach().missed == "retries-outlasted");
  letter.sent_at = milliseconds(3500);
  CHECK((it.is_reached() && it.reach().held.value_or(Held()).end == HoldEnd::other_topic));
}

TEST_CASE("a successor that waits for a lock has not taken over", "[check]") {
  Script it;
  it.profile.commits_all_offsets = true;
  it.strike("freeze");
  it.process = "B1";
  it.fetch(5);
  const bool has_committed = GENERATE(false, true);
  if (has_committed) it.commit(5);
  it.mark(Mark::completed);
  CHECK(it.is_reached() == has_committed);
}

TEST_CASE("a restore must meet committed records behind the open transaction", "[check]") {
  Script it;
  it.strike_at("open-state:before:Produce/state", ApiKey::produce).request.transactional_id = "t";
  const bool is_commit = GENERATE(false, true);
  it.send(ApiKey::end_txn).request.is_commit = is_commit;
  it.mark(Mark::killed);
  it.process = "A2";
  it.send(ApiKey::list_offsets).request.topics = {"in"};
  CHECK_FALSE(it.is_reached());
  it.send(ApiKey::list_offsets).request.topics = {"state"};
  CHECK(it.is_reached() == is_commit);
}

TEST_CASE("the number of records that a burst asks for is just enough", "[check]") {
  for (const std::size_t count : {100UL, 1259UL, 1260UL}) {
    Script it;
    it.options.records_file = "file";
    it.strike("burst");
    const Input burst = inputs_from(RecordList(count)).burst;
    CHECK(committed_records(burst).size() == count);
    it.add(EntryKind::input).input_count = burst[1].records.size();
    it.fetch(5);
    CHECK(it.is_reached() == (count == 1260));
    CHECK(it.reach().advice.starts_with("--records needs 1260 records") == (count < 1260));
  }
}

TEST_CASE("input shrinks for a slow handler, but not for a slow timer", "[check]") {
  Options options = Script().options;
  const auto sizes = [&](Duration for_ten, Duration for_fifty) {
    Throughput measured;
    measured.note_batch(10, for_ten);
    measured.note_batch(50, for_fifty);
    const Inputs inputs = generate_inputs(options, 0, measured.record_time());
    return std::vector{committed_records(inputs.normal).size(), inputs.burst_needed};
  };
  CHECK(sizes(seconds(5), seconds(25)) == std::vector<std::size_t>{38, 40});
  CHECK(sizes(seconds(30), seconds(30)) == std::vector<std::size_t>{80, 1200});
  CHECK(sizes(milliseconds(10), seconds(30)) == std::vector<std::size_t>{80, 1200});
  options.is_burst_given = true;
  CHECK(sizes(seconds(5), seconds(25)).back() == 1200);
}

TEST_CASE("input flows from the start of a fault to its end", "[check]") {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    InputFlow flow(seed, {});
    Duration last{};
    std::set<std::size_t> sizes;
    for (Duration now{}; now < seconds(60); now += milliseconds(10))
      if (const std::size_t count = flow.take_due(now, 10)) {
        CHECK(now <= 3 * last + milliseconds(110));
        last = now;
        sizes.insert(count);
      }
    CHECK((last > seconds(20) && sizes.size() > 1));
  }
}

TEST_CASE("waits overlap in the estimate unless --jobs forbids it", "[check]") {
  const TimeEstimate estimate(seconds(10));
  const std::vector<UnfinishedTrial> trials(4, {seconds(60), {}});
  CHECK(estimate.time_left(trials, {2, 8, 64}) == seconds(70));
  CHECK(estimate.time_left(trials, JobLimit::exactly(1)) == seconds(280));
}

TEST_CASE("a report keeps the three reasons for a missing fault apart", "[check]") {
  Options options = Script().options;
  options.skip = {"*freeze*"};
  CheckResult result;
  result.verdict = Status::passed;
  for (const Faults& it : plan_trials(options, {}))
    result.trials.push_back(
        {name_of(it), it, name_of(it) == "burst" ? Status::not_reached : Status::passed});
  result.unselected = unselected_trials(options, {});
  std::map<std::string_view, std::string> text;
  for (const ProofSection& it : proof_sections(result)) text[it.label] = join(it.sentences, "\n");
  CHECK(text["Not reached"].starts_with("burst: "));
  CHECK(text["You skipped"] == "1 trial with --skip, so there was no freeze");
  CHECK(text["Do not apply"].find("join, leave, slow") != std::string::npos);
  CHECK(verdict_line(result).ends_with("did not reach the program in 1 more"));
}

}  // namespace
}  // namespace fencepost::check
