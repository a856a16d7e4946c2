// The decisions to strike, to stop and to call the output final, as tables.
#include "tools/check/decide/aim.h"
#include "tools/check/wire/exchange_names.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

using namespace std::chrono_literals;
using protocol::ApiKey;

// A trial of a relay with a latency of one second, which has just written and committed all input.
// --timeout is 60 s, and --settle 2 s.
struct Moment {
  Options options;
  Profile known;
  Standing it{options, &known};

  Moment() {
    options.inputs = {{"in", 2, 1}};
    known.latency = 1s;
    known.commits_all_offsets = true;
    it.feed = {.records = 10, .is_fetched = true, .has_output = true};
    it.instances.has_connected = it.are_offsets_complete = it.has_read_all = true;
  }
};

using Change = void (*)(Moment&);
constexpr Change as_it_is = [](Moment&) {};
constexpr Change uncommitted = [](Moment& m) { m.it.are_offsets_complete = false; };
constexpr Change unread = [](Moment& m) { m.it.has_read_all = false; };
constexpr Change no_output = [](Moment& m) { m.it.feed.has_output = false; };
constexpr Change fault_free = [](Moment& m) { m.it.known = nullptr; };
constexpr Change as_source = [](Moment& m) { m.options.inputs.clear(); };
constexpr Change in_transaction = [](Moment& m) { m.it.has_open_transaction = true; };
constexpr Change outdated = [](Moment& m) { m.it.is_outdated = true; };
constexpr Change restarting = [](Moment& m) { m.it.instances.is_changing = true; };
constexpr Change finished = [](Moment& m) { m.it.instances.has_finished = true; };
constexpr Change unconnected = [](Moment& m) { m.it.instances.has_connected = false; };
constexpr Change with_second = [](Moment& m) { m.it.instances.has_second = true; };
constexpr Change after_fatal_error = [](Moment& m) { m.it.instances.has_fatal_error = true; };
constexpr Change backing_off = [](Moment& m) { m.it.progress.retry_pause = 30s; };
constexpr Change retry_waits = [](Moment& m) { m.it.pending_topic = "retry"; };
constexpr Change keeps_own_offsets = [](Moment& m) { m.known.commits_all_offsets = false; };
template <int Count>
constexpr Change exited = [](Moment& m) { m.it.instances.exit_count = Count; };

constexpr Duration never_due = Duration::max();

struct QuietRow {
  std::vector<Change> changes;
  Duration from;  // the quiet after which the decision is true, and stays so
};

void require_times(bool (*decide)(const Standing&), const std::vector<QuietRow>& rows) {
  for (const QuietRow& row : rows) {
    Moment moment;
    for (const Change change : row.changes) change(moment);
    for (Duration now{}; now <= 300s; now += 100ms) {
      moment.it.now = moment.it.instances.age = now;
      if (decide(moment.it) != (now >= row.from))
        FAIL("row " << &row - rows.data() + 1 << " at " << to_seconds(now) << " s");
    }
    SUCCEED();
  }
}

TEST_CASE("a program is settled when its offsets or its silence say so", "[check]") {
  require_times([](const Standing& it) { return it.is_settled(); },
                {
                    {{as_it_is}, 0s},
                    {{in_transaction}, never_due},
                    {{outdated, finished}, never_due},
                    {{restarting}, never_due},
                    {{restarting, uncommitted, finished}, 0s},
                    {{uncommitted}, 700ms},
                    {{uncommitted, unread}, never_due},
                    {{uncommitted, no_output}, 3s},
                    {{fault_free, no_output}, 6s},
                    {{fault_free, no_output, uncommitted}, 36s},
                    {{as_source}, 1700ms},
                    {{as_source, no_output}, 36s},
                });
}

TEST_CASE("right output is final once nothing can follow it", "[check]") {
  require_times([](const Standing& it) { return is_trial_output_final(it, Damage::none); },
                {
                    {{as_it_is}, 0s},
                    {{uncommitted}, 3s},
                    {{uncommitted, retry_waits}, 36s},
                    {{in_transaction}, never_due},
                });
}

TEST_CASE("missing output is final only after a commit past it, and a silence", "[check]") {
  require_times([](const Standing& it) { return is_trial_output_final(it, Damage::reparable); },
                {
                    {{as_it_is}, 6s},
                    {{backing_off}, 36s},
                    {{uncommitted}, never_due},
                    {{outdated}, never_due},
                });
  require_times(is_idle_without_offsets,
                {{{uncommitted}, never_due}, {{uncommitted, keeps_own_offsets}, 30s}});
}

TEST_CASE("input ends for a missing record only when its loss would be final", "[check]") {
  require_times([](const Standing& it) { return state_of_unstored(it) == Unstored::is_final; },
                {
                    {{as_it_is}, 6s},
                    {{backing_off}, 36s},
                    {{outdated}, never_due},
                    {{uncommitted}, never_due},
                    {{uncommitted, keeps_own_offsets}, 30s},
                });
  require_times([](const Standing& it) { return state_of_unstored(it) != Unstored::may_come; },
                {{{uncommitted}, 6s}, {{uncommitted, unread}, never_due}});
}

TEST_CASE("a snapshot waits for the offsets, or for as long as a retry may take", "[check]") {
  require_times(is_snapshot_due, {
                                     {{as_it_is}, 0s},
                                     {{outdated}, never_due},
                                     {{uncommitted}, 6s},
                                     {{uncommitted, backing_off}, 36s},
                                     {{uncommitted, keeps_own_offsets}, 3s},
                                 });
}

TEST_CASE("progress names what holds a run up", "[check]") {
  const auto awaited = [](Change change) {
    Moment moment;
    moment.options.observe_command = "true";
    change(moment);
    return std::string(awaited_event(moment.it));
  };
  CHECK(awaited(as_it_is) == "the output to stay quiet (--settle)");
  CHECK(awaited(outdated) == "--observe to finish");
  CHECK(awaited(backing_off) == "the program's backoff to end");
  CHECK(awaited(uncommitted) == "the program to finish its input");
  CHECK(awaited(unconnected) == "the program to connect");
}

TEST_CASE("surplus output is final as soon as the program is settled", "[check]") {
  require_times([](const Standing& it) { return is_trial_output_final(it, Damage::irreparable); },
                {{{backing_off}, 0s}, {{uncommitted}, 700ms}, {{in_transaction}, never_due}});
}

TEST_CASE("a fault-free run waits longest where nothing shows its end", "[check]") {
  require_times([](const Standing& it) { return is_fault_free_output_final(it, false); },
                {
                    {{fault_free}, 2s},
                    {{fault_free, uncommitted}, 6s},
                    {{fault_free, retry_waits}, 36s},
                    {{fault_free, uncommitted, as_source}, 36s},
                    {{fault_free, uncommitted, as_source, finished}, 6s},
                });
}

TEST_CASE("a wait ends at the timeout, which a backoff extends", "[check]") {
  require_times([](const Standing& it) { return state_of_wait(it) == Waiting::stalled; },
                {{{as_it_is}, 60s}, {{backing_off}, 90s}, {{with_second, exited<3>}, never_due}});
  require_times([](const Standing& it) { return state_of_wait(it) != Waiting::goes_on; },
                {{{as_it_is}, 18100ms}, {{fault_free}, 60s}, {{with_second, exited<3>}, 0s}});
}

TEST_CASE("only a fatal error with unfinished input earns a restart", "[check]") {
  require_times(has_stopped_at_fatal_error,
                {
                    {{after_fatal_error, uncommitted}, 13s},
                    {{after_fatal_error, uncommitted, backing_off}, 43s},
                    {{after_fatal_error}, never_due},
                    {{uncommitted}, never_due},
                });
}

TEST_CASE("a run stops for the first reason that applies", "[check]") {
  constexpr Change port_taken = [](Moment& m) { m.it.instances.has_port_conflict = true; };
  constexpr Change refused = [](Moment& m) { m.it.instances.has_login_problem = true; };
  const std::vector<std::tuple<std::vector<Change>, Duration, Stop>> rows{
      {{as_it_is}, 240s, Stop::none},
      {{as_it_is}, 241s, Stop::endless_output},
      {{[](Moment& m) { m.it.output_count = 101'001; }}, 0s, Stop::endless_output},
      {{exited<7>}, 0s, Stop::none},
      {{exited<8>}, 0s, Stop::crash_loop},
      {{exited<8>, with_second}, 0s, Stop::none},
      {{unconnected, exited<3>}, 0s, Stop::exits_unconnected},
      {{unconnected}, 29s, Stop::none},
      {{unconnected}, 30s, Stop::never_connects},
      {{unconnected, backing_off}, 74s, Stop::none},
      {{port_taken, refused}, 0s, Stop::none},
      {{port_taken, refused, fault_free}, 0s, Stop::port_taken},
      {{refused, fault_free, exited<8>}, 0s, Stop::login_failed},
  };
  for (const auto& row : rows) {
    Moment moment;
    for (const Change change : std::get<0>(row)) change(moment);
    moment.it.now = moment.it.instances.age = std::get<1>(row);
    INFO("row " << &row - rows.data() + 1);
    CHECK(reason_to_stop(moment.it) == std::get<2>(row));
  }
}

// Each letter is an event. Returns the events with the one that the fault strikes in brackets.
//   w  a Produce request to "out"      x  a refused one       d  one to "dead"     b  one of B
//   e  an empty Fetch response         f  one with records    s  a login to "db"   q  a query
std::string struck(const char* name, const std::string& events, Change change = as_it_is) {
  Moment moment;
  change(moment);
  const Fault fault = parse_faults(name).value().front();
  Aim aim(fault, moment.options, moment.known);
  Feed feed;
  std::string text;
  for (const char event : events) {
    Entry entry;
    entry.slot = event == 'b' ? Slot::b : Slot::a;
    entry.request.api_key = event == 'e' || event == 'f' ? ApiKey::fetch : ApiKey::produce;
    entry.request.topics = {event == 'd' ? "dead" : "out"};
    auto& response = entry.response.emplace();
    if (event == 'x') response.error = protocol::ErrorCode::not_enough_replicas;
    if (event == 'f') response.partitions = {{{"in", 0}, 0, 5}};
    if (event == 's' || event == 'q') {
      entry.kind = EntryKind::exchange;
      entry.dependency = "db";
      entry.exchange = event == 's' ? session_exchange : "SELECT";
    }
    const bool is_struck =
        aim.strikes(entry, Phase::before, feed) || aim.strikes(entry, Phase::after, feed);
    text += is_struck ? std::string{'[', event, ']'} : std::string{event};
    feed.is_fetched |= event == 'f';
    feed.has_output |= event == 'w';
  }
  return text;
}

TEST_CASE("a fault strikes once, at the request that its name says", "[check]") {
  CHECK(struck("kill:before:Produce", "ebxww") == "eb[x]ww");
  CHECK(struck("kill:after:Produce", "ebxww") == "ebx[w]w");
  CHECK(struck("kill:after:Produce@2", "wxbww") == "wxb[w]w");
  CHECK(struck("kill:before:Produce/dead", "wwdd") == "ww[d]d");
  CHECK(struck("kill:before:Fetch", "ef") == "[e]f");
  CHECK(struck("kill:after:Fetch", "ef") == "e[f]");
  CHECK(struck("kill:after:db", "qfsqq") == "qfs[q]q");
  CHECK(struck("kill:after:db/INSERT", "fqq") == "fqq");
  CHECK(struck("kill:after:db", "sqwq", as_source) == "s[q]wq");
  CHECK(struck("kill:after:db", "sqwq", [](Moment& m) {
          as_source(m);
          m.known.works_in_rounds = true;
        }) == "sqw[q]");
  CHECK(struck("kill:after:db/SELECT", "sqf", [](Moment& m) {
          m.known.lookups = {{"db", "SELECT"}};
        }) == "s[q]f");
}

TEST_CASE("a fault waits for its request as long as a client may need for it", "[check]") {
  static const auto misses = [](const char* name, const Standing& it) {
    return Aim(parse_faults(name).value().front(), it.options, *it.known).has_missed(it, 1);
  };
  require_times([](const Standing& it) { return misses("kill:after:OffsetCommit", it); },
                {{{as_it_is}, 3500ms}, {{uncommitted}, 36s}, {{in_transaction}, never_due}});
  require_times([](const Standing& it) { return misses("kill:after:Heartbeat", it); },
                {{{as_it_is}, 16s}});
}

}  // namespace
}  // namespace fencepost::check
