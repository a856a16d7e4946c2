// One example for each way in which a property can break, and the near misses that must not break
// it. Each is judged twice: from the brokers' memory, and through the observer.
#include "protocol/base/random.h"
#include "tests/tools/scenario/hidden_cluster.h"
#include "tools/scenario/explore/explorer.h"
#include "tools/scenario/parse/parser.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace ways {

// Steps are separated by ';', and a step's options by '|'.
Scenario scenario_of(const std::string& head, const std::string& steps) {
  std::string text =
      "title: t\nsettings: {offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: "
      "1}\n" +
      head + "\n";
  if (head.find("topics:") == std::string::npos)
    text += "topics: {in: {}, a: {}, b: {}, state: {cleanup.policy: compact}}\n";
  text += "steps:\n  - ";
  for (const char it : steps.substr(0, steps.size() - 1))
    text += it == ';' ? "\n  - " : it == '|' ? "\n    " : std::string(1, it);
  return parsed(text + "\n");
}

struct Judged {
  std::string property;

  void breaks(const std::string& why, const std::string& steps,
              const std::string& head = "") const {
    check(why, steps, head + "\nexpect: {broken: " + property + "}");
  }
  void holds(const std::string& steps, const std::string& head = "") const {
    check(property + ": holds", steps, head);
  }
  void check(const std::string& verdict, const std::string& steps, const std::string& head) const {
    const Scenario scenario = scenario_of(head + "\nfinally: " + property, steps);
    for (const Ran& ran : {run(scenario), run_observed(scenario)}) {
      INFO(ran.text << "wanted: " << verdict);
      CHECK((ran.text.find(verdict) != std::string::npos && ran.text.ends_with("all green\n")));
    }
  }
};

std::string put(const std::string& partition, const std::string& value,
                const std::string& more = "") {
  return "P.produce: {to: " + partition + ", key: k, value: " + value + more + "};";
}
std::string power_cut(const std::string& broker) {
  return "crash: {broker: " + broker + ", unsynced: lost};restart: " + broker +
         ";clock.advance: 15s;";
}

const std::string init = "P.init_producer_id: {transactional_id: t, transaction_timeout: 10m};";
const std::string commits = "P.end_txn: commit;", aborts = "P.end_txn: abort;";
const std::string opened = init + put("a-0", "v1") + put("b-0", "v2");
const std::string spread = init + put("a-0", "debit") + put("a-1", "credit");
const std::string stages = "P.txn_offset_commit: {group: g, offsets: {in-0: 1}};";
const std::string two_leaders = "brokers: 3\ntopics: {a: {partitions: 2}}";
const std::string replicated = "brokers: 3\ntopics: {a: {partitions: 2, replication_factor: 2}}";
const std::string reads_all = "R.read: {from: a-0, isolation: read_uncommitted};";

std::string marks(const std::string& partition, const std::string& result) {
  return "O.write_txn_markers: {to: " + partition + ", result: " + result +
         ", producer_id: 0, producer_epoch: 0};";
}

TEST_CASE("all_or_nothing breaks by a wrong marker and by a lost batch", "[tools][ways]") {
  const Judged it{"all_or_nothing"};
  it.breaks("a-0 is aborted; the transaction is committed, according to what P",
            opened + marks("a-0", "abort") + commits);
  it.breaks("a-0 is committed; the transaction is aborted, according to what P",
            opened + marks("a-0", "commit") + aborts);
  it.breaks("b-0 is aborted; the transaction is committed, according to offset 0",
            opened + marks("a-0", "commit") + marks("b-0", "abort"));
  it.breaks("a-1 is lost", spread + power_cut("2") + commits, two_leaders);
  it.breaks("a-1 is lost", spread + commits + power_cut("2"), two_leaders);
  it.breaks("a-1 is lost", spread + power_cut("2") + marks("a-0", "commit"), two_leaders);
  it.breaks("a-1 is lost",
            spread + power_cut("2") + "Q.produce: {to: a-1, key: k, value: credit};" + commits,
            two_leaders);
  it.breaks("a-1 is lost",
            "stop: 3;" + spread +
                "stop: 2;restart: 3;clock.advance: 5s;"
                "elect: {partition: a-1, broker: 3, kind: unclean};restart: 2;clock.advance: 5s;" +
                commits,
            replicated);
  it.breaks("a-0 is lost; the transaction is committed, according to what P",
            opened + commits + power_cut("1"));
  it.breaks("a-0 is lost",
            opened + put("a-0", "taken-for-a-duplicate", ", base_sequence: 0") + commits);
}

TEST_CASE("all_or_nothing holds if nothing committed is missing by accident", "[tools][ways]") {
  const Judged it{"all_or_nothing"};
  it.holds(spread + power_cut("2") + aborts, two_leaders);
  it.holds(spread + commits + power_cut("2"), replicated);
  it.holds(spread + commits + "stop: 2;restart: 2;clock.advance: 5s;", two_leaders);
  it.holds(opened + commits + "O.delete_records: {of: a-0, before: 2};");
  it.holds(opened + commits + "O.delete_topics: a;O.create_topics: a;");
  it.holds(opened + put("a-0", "v1", ", base_sequence: 0") + commits);
  it.holds(
      init + "P.produce: {to: a-0, records: [k=old, j=kept]};" + put("a-0", "older") + commits +
          put("a-0", "new") + commits +
          "clock.advance: 2s;Q.produce: {to: a-0, key: q, value: v};"
          "clock.advance: 1m;R.read: a-0|expect: {records: [j=kept, k=new, q=v]};",
      "topics: {a: {cleanup.policy: compact, min.cleanable.dirty.ratio: '0', segment.ms: 1s}}");
}

// The judge is a consumer, which shares no code with the property.
TEST_CASE("After drawn failures, all_or_nothing breaks exactly if a committed record is gone",
          "[tools][ways]") {
  int torn = 0, whole = 0;
  for (std::uint64_t seed = 1; seed <= 24; ++seed) {
    Random random(seed, "failures");
    const std::vector<std::string> faults{"",
                                          "sync: 2;",
                                          "sync: 3;",
                                          power_cut("2"),
                                          power_cut("3"),
                                          "crash: 2;restart: 2;clock.advance: 15s;",
                                          "stop: 3;restart: 3;clock.advance: 5s;"};
    std::string steps = init;
    for (const std::string& step : {put("a-1", "debit"), put("a-2", "credit"), commits})
      steps += step + faults[random.below(faults.size())];
    const Scenario scenario = scenario_of(
        "brokers: 3\nfinally: all_or_nothing\ntopics: {a: {partitions: 3, replication_factor: " +
            std::string(seed % 3 == 0 ? "2" : "1") + "}}",
        steps +
            "R.read: {from: a-1, isolation: read_uncommitted};R.read: {from: a-2, isolation: "
            "read_uncommitted};");
    for (const Ran& ran : {run(scenario), run_observed(scenario)}) {
      const bool is_whole =
          contains(ran, "receives [k=debit]") && contains(ran, "receives [k=credit]");
      ++(is_whole ? whole : torn);
      CHECK(contains(ran, is_whole ? "all_or_nothing: holds" : "all_or_nothing: broken"));
    }
  }
  CHECK(torn >= 8);
  CHECK(whole >= 8);
}

TEST_CASE("The properties of a log break in each of their ways", "[tools][ways]") {
  const Judged decisions{"decisions_are_final"};
  decisions.breaks("was committed, and is lost", opened + commits + power_cut("1"));
  decisions.breaks("was aborted, and is lost", opened + aborts + power_cut("1"));
  decisions.breaks("was committed, and is no longer so",
                   opened + "sync: 1;" + commits + power_cut("1"));
  decisions.holds(spread + commits + power_cut("2"), replicated);
  const Judged grows{"last_stable_offset_never_moves_back"};
  grows.breaks("from 1 to 0", put("a-0", "v") + power_cut("1"));
  grows.breaks("from 2 to 0", spread + "sync: 2;" + commits + power_cut("2"), two_leaders);
  grows.holds(spread + commits + "stop: 2;restart: 2;clock.advance: 5s;", two_leaders);
  const Judged waits{"last_stable_offset_waits_for_open_transactions"};
  waits.breaks("above the open", opened, "defect: stable_offset_past_transaction");
  waits.breaks("above the open", spread + "elect: {partition: a-0, broker: 2};clock.advance: 1s;",
               replicated + "\ndefect: new_leader_knows_no_transaction");
  const Judged sequence{"batches_are_in_sequence"};
  sequence.breaks("sequence 7, and 1", opened + put("a-0", "v", ", base_sequence: 7"),
                  "defect: sequence_unchecked");
  sequence.breaks("sequence 0, and 1", opened + put("a-0", "v1", ", base_sequence: 0"),
                  "defect: duplicates_appended");
  for (const std::string& end : {commits, aborts})
    Judged{"markers_come_once"}.breaks("has ended", opened + end, "defect: marker_sent_twice");
}

TEST_CASE("The properties of reads break in each of their ways", "[tools][ways]") {
  for (const char* read : {"R.read: a-0;", "R.recover: a-0;", "R.consume: {from: a-0, group: g};"})
    Judged{"aborted_records_stay_hidden"}.breaks("read as committed", opened + aborts + read,
                                                 "defect: aborted_transactions_unlisted");
  const Judged recovery{"recovery_is_complete"};
  const std::string blocks = "Q.init_producer_id: u;Q.produce: {to: a-0, key: q, value: w};";
  const std::string recovers = "R.recover: {from: a-0, bound: last_stable_offset};";
  recovery.breaks("missed k=v", blocks + put("a-0", "v") + recovers);
  recovery.breaks("found k=old instead of v",
                  put("a-0", "old") + blocks + put("a-0", "v") + recovers);
  recovery.breaks("missed the tombstone of k",
                  put("a-0", "old") + blocks + put("a-0", "null") + recovers);
  recovery.holds(put("a-0", "old") + put("a-0", "null") + recovers);
  const Judged linear{"operations_are_linearizable"};
  linear.breaks("after P was told offset 0", put("a-0", "v") + power_cut("1") + put("a-0", "w"));
  linear.breaks("does not show it", put("a-0", "v") + power_cut("1") + reads_all);
  linear.breaks("a later read does not return it",
                put("a-0", "v") + "R.read: a-0;" + power_cut("1") + "R.read: a-0;");
}

TEST_CASE("The properties of progress break in each of their ways", "[tools][ways]") {
  const Judged decided{"everything_is_decided"};
  decided.breaks("still in Ongoing", init + "P.add_partitions_to_txn: a-0;", "as_version: '3.9'");
  decided.breaks("still in PrepareCommit", opened + commits,
                 "defect: last_acknowledgement_unnoticed");
  decided.breaks("is stuck at 0", opened + commits, "defect: last_marker_missing");
  decided.breaks("a-1 has no leader", "stop: 2;", two_leaders);
  decided.breaks("neither committed nor aborted", init + stages);
  const Judged some{"some_transaction_commits"};
  for (const std::string& steps :
       {opened, opened + aborts, put("a-0", "v"), (init + stages).append(aborts)})
    some.breaks("no transaction has committed", steps);
  some.holds(init + stages + commits);
}

TEST_CASE("The properties of owners and snapshots break in each of their ways", "[tools][ways]") {
  const std::string joins = "P.join: {group: g, topics: in};";
  const Judged owners{"owners_are_not_refused"};
  const std::string commit_with = joins + init + "P.txn_offset_commit: {offsets: {in-0: 1}, ";
  owners.breaks("refused: ILLEGAL_GENERATION",
                commit_with + "generation: 0}|expect: ILLEGAL_GENERATION;");
  owners.breaks("refused: UNKNOWN_MEMBER_ID",
                commit_with + "member_id: x}|expect: UNKNOWN_MEMBER_ID;");
  owners.breaks(
      "refused: ILLEGAL_GENERATION",
      joins + "P.offset_commit: {offsets: {in-0: 1}, generation: 0}|expect: ILLEGAL_GENERATION;");
  owners.breaks(
      "refused: UNKNOWN_MEMBER_ID",
      "P.join: {group: g, topics: in, protocol: consumer};" + init +
          "P.txn_offset_commit: {offsets: {in-0: 1}, member_id: x}|expect: UNKNOWN_MEMBER_ID;");
  owners.holds(joins + init +
               "clock.advance: 1m;Q.join: {group: g, topics: in};"
               "P.txn_offset_commit: {offsets: {in-0: 1}}|expect: UNKNOWN_MEMBER_ID;");
  Judged{"one_epoch_one_writer"}.breaks(
      "used by P and also by Z",
      init + "Z.init_producer_id: t;" + put("a-0", "v") + "Z.produce: {to: b-0, key: k, value: z};",
      "defect: takeover_keeps_epoch");
  const Judged newest{"newest_snapshot_survives"};
  const std::string newer = "Q.produce: {to: state-0, key: k, value: s@150};";
  newest.breaks("a newer one, @150", newer + init + put("state-0", "s@100") + commits);
  newest.holds(newer + init + put("state-0", "s@100") + aborts);
  const Judged leads{"committed_offsets_never_lead_snapshots"};
  const std::string offset = joins + "P.offset_commit: {offsets: {in-0: 150}};";
  leads.breaks("ends at 100", put("state-0", "s@100") + offset);
  leads.breaks("ends at 0", init + put("state-0", "s@150") + offset);
  leads.breaks("ends at 0", init + put("state-0", "s@150") + aborts + offset);
}

TEST_CASE("The properties of a relay break in each of their ways", "[tools][ways]") {
  const std::string input = "I.produce: {to: a-0, key: k, value: v};";
  const std::string consumed = input + "P.consume: {from: a-0, group: g};";
  const std::string output = "P.transform: b-0;";
  const Judged once{"each_input_is_output_once"};
  once.breaks("2 times in topic b", consumed + output + output);
  once.breaks("0 times in topic a", consumed + output + "P.produce: {to: b-0, key: x, value: y};");
  once.breaks("offset has passed",
              consumed + init + output + aborts + "P.offset_commit: {offsets: consumed};");
  const Judged every{"every_input_is_output"};
  every.breaks("find it once", consumed + output + input);
  every.breaks("find it 0 times", consumed + init + output);
  every.breaks("find it 0 times", consumed + init + output + aborts);
  every.breaks("find it 0 times",
               "Q.init_producer_id: u;Q.produce: {to: b-0, key: q, value: w};" + consumed + output);
}

std::string explored(const std::string& head, const std::string& steps) {
  const Scenario scenario = scenario_of(head, steps);
  const ExploreResult result = explore_variant(scenario, scenario.variants.at(0), {});
  return result.violation ? result.violation->property : "none";
}

TEST_CASE("explore tears a transaction by a power cut, unless it is replicated", "[tools][ways]") {
  const std::string search =
      "\nfinally: all_or_nothing\nexplore: {crashes: 1, crash_at: between_steps, unsynced: lost}";
  CHECK(explored(two_leaders + search, spread + commits) == "all_or_nothing");
  CHECK(explored(replicated + search, spread + commits) == "none");
}

TEST_CASE("explore leaves a broker down until the file restarts it", "[tools][ways]") {
  const std::string head =
      "brokers: 2\ntopics: {a: {replication_factor: 2, min.insync.replicas: 2}}\n"
      "always: batches_are_in_sequence";
  const std::string write = "P.produce: {to: a-0, key: k, value: v}|require: ";
  for (const std::string down : {"stop: 2;", "crash: 2;clock.advance: 15s;"}) {
    CHECK(explored(head, down + write + "NOT_ENOUGH_REPLICAS;restart: 2;") == "none");
    CHECK(explored(head, down + write + "NONE;restart: 2;") == "require");
  }
  // The schedule goes on although no broker is up.
  CHECK(explored("always: decisions_are_final",
                 "crash: 1;restart: 1;clock.advance: 15s;" + write + "{offset: 7};") == "require");
}

const std::string plain_snapshots = put("state-0", "fresh") + put("state-0", "stale");
const std::string commits_150 = "P.offset_commit: {group: g, offsets: {in-0: 150}};";

ExploreResult search_of(const std::string& head, const std::string& steps,
                        const ExploreOptions& options = {}) {
  const Scenario scenario = scenario_of(head, steps);
  return explore_variant(scenario, scenario.variants.at(0), options);
}

// The verdict of the first variant is the same in `run`, through the observer, and in `explore`.
void check_everywhere(const std::string& verdict, const std::string& head,
                      const std::string& steps) {
  const Scenario scenario = scenario_of(head, steps);
  RunOptions first;
  first.variants = {scenario.variants.at(0).name};
  CHECK(contains(run(scenario, first), verdict));
  CHECK(contains(run_observed(scenario), verdict));
  const ExploreResult result = search_of(head, steps);
  CHECK(contains(
      result.violation ? "broken: " + result.violation->why : result.coverage_lines().at(0),
      verdict));
  CHECK(result.is_replayed == result.violation.has_value());
}

TEST_CASE("No property holds in a run that gives it nothing to judge", "[tools][evidence]") {
  for (const std::string& name : property_names())
    check_everywhere(name == "some_transaction_commits" ? "broken" : "not checked: it found no ",
                     "relay: {from: a, to: b}\nfinally: " + name, "R.read: a-0;");
}

TEST_CASE("A verdict says what was judged, or what the file has to add", "[tools][evidence]") {
  const std::string newest = "always: newest_snapshot_survives";
  check_everywhere("holds: 2 snapshots of 1 key", newest,
                   put("state-0", "s@1") + put("state-0", "s@2"));
  check_everywhere("not checked: k=fresh in state-0 does not say", newest, plain_snapshots);
  check_everywhere("not checked: k=stale", newest, put("state-0", "s@2") + put("state-0", "stale"));
  CHECK_FALSE(
      run(scenario_of(newest + "\nexpect: {broken: newest_snapshot_survives}", plain_snapshots))
          .ok);
  check_everywhere("not checked: records of a-0 were deleted", "finally: each_input_is_output_once",
                   "S.produce: {to: a-0, key: k, value: v};note: go;P.consume: {from: a-0, group: "
                   "g};P.transform: b-0;P.delete_records: {of: a-0, before: 1};");
}

TEST_CASE("Another variant's evidence counts, unless this one bypasses the property",
          "[tools][evidence]") {
  const std::string head = "variants: [{name: x}, {name: y}]\nalways: aborted_records_stay_hidden";
  const std::string steps = opened + aborts + "note: go;R.read: a-0|only: y;";
  check_everywhere("here; variant y has some", head, steps);
  check_everywhere("not checked", head, steps + reads_all);
}

TEST_CASE("Offsets are compared only with their own snapshots", "[tools][evidence]") {
  const std::string leads = "always: committed_offsets_never_lead_snapshots";
  const std::string saved = put("state-0", "s@150");
  check_everywhere("ends at 0", leads, commits_150 + saved);
  check_everywhere("holds: 1 committed offset", leads,
                   saved + commits_150 + "B.offset_commit: {group: other, offsets: {in-0: 900}};");
  const std::string two_inputs = saved + commits_150 + "P.offset_commit: {offsets: {a-0: 900}};";
  check_everywhere("say which offsets belong to it", leads, two_inputs);
  check_everywhere("holds", leads + "\nsnapshots: {topic: state, input: in, group: g}", two_inputs);
  check_everywhere("broken", leads + "\nsnapshots: {topic: state, input: a, group: g}", two_inputs);
  // The offset may pass the input's commit marker.
  check_everywhere("holds", leads,
                   init + put("in-0", "v") + commits + put("state-0", "s@1") +
                       "P.txn_offset_commit: {group: g, offsets: {in-0: 2}};" + commits);
  CHECK(contains(errors_of("  - note: x\n", "snapshots: a\n"), "cleanup.policy: compact"));
}

TEST_CASE("run judges the end after the timeouts, as explore does", "[tools][evidence]") {
  const std::string open =
      "F.init_producer_id: {transactional_id: f, transaction_timeout: 5s};F.produce: {to: state-0, "
      "key: f, value: f@1};";
  const std::string decided = "finally: everything_is_decided";
  check_everywhere("holds: 1 transactional id", decided, open + "F.crash: ;");
  check_everywhere("a newer one, @2", "finally: newest_snapshot_survives",
                   open + "note: go;" + put("state-0", "s@2") + put("state-0", "s@1"));
  // The timeout does not make a forgotten end_txn green.
  CHECK_FALSE(run(scenario_of(decided, open)).ok);
  CHECK(search_of(decided, open).unchecked_properties() == 1);
}

TEST_CASE("Restarts, compaction and a new topic of the same name break no property",
          "[tools][evidence]") {
  Judged{"all_or_nothing"}.holds(opened + "P.crash: ;" + opened + commits);
  const std::string cleaned =
      init + "P.produce: {to: a-0, key: j, value: kept};" + commits + put("a-0", "old") + commits +
      put("a-0", "new") + commits +
      "clock.advance: 2s;Q.produce: {to: a-0, key: q, value: v};clock.advance: 1m;R.read: "
      "a-0|expect: {records: [j=kept, k=new, q=v]};";
  for (const char* name : {"decisions_are_final", "batches_are_in_sequence", "markers_come_once"})
    Judged{name}.holds(cleaned,
                       "as_version: '3.9'\ntopics: {a: {cleanup.policy: compact, "
                       "min.cleanable.dirty.ratio: '0', segment.ms: 1s}}");
  const std::string recreated =
      opened + commits + reads_all + "O.delete_topics: a;O.create_topics: a;Q.read: a-0;";
  for (const char* name : {"decisions_are_final", "last_stable_offset_never_moves_back",
                           "operations_are_linearizable"})
    Judged{name}.holds(recreated);
}

TEST_CASE("A read_committed read has to show acknowledged plain writes", "[tools][evidence]") {
  Judged{"operations_are_linearizable"}.breaks("does not show it",
                                               put("a-0", "v") + power_cut("1") + "R.read: a-0;");
}

TEST_CASE("An actor's crash loses or duplicates a record, unless it uses a transaction",
          "[tools][actor_crash]") {
  Scenario scenario = from_file("scenarios/explore/relay-crash.yaml");
  for (const Variant& variant : scenario.variants) {
    const ExploreResult result = explore_variant(scenario, variant, {});
    CHECK(result.ok());
    CHECK(result.violation.has_value() == (variant.name != "transactional"));
    if (!result.violation) continue;
    CHECK(contains(result.file_text, "W.crash:"));
    CHECK(refusals(parsed(result.file_text)).empty());
    CHECK(contains(run_observed(parsed(result.file_text)), "(as the scenario expects)"));
  }
  scenario.explore->actor_crashes = 0;
  CHECK(contains(explore_variant(scenario, scenario.variants.at(0), {}).coverage_lines().back(),
                 "not tried: actor crashes (actor_crashes)"));
}

TEST_CASE("A relay is not checked with an unused group or an offset past its input",
          "[tools][evidence]") {
  const std::string head = "finally: each_input_is_output_once";
  const std::string copied =
      "S.produce: {to: in-0, key: k, value: v};note: go;P.consume: {from: in-0, group: "
      "g};P.transform: b-0;";
  check_everywhere("holds", head, copied + put("state-0", "s@1"));
  check_everywhere("past the end of in-0", head, copied + commits_150);
  check_everywhere("no step uses the group gg", head + "\nrelay: {from: in, to: b, group: gg}",
                   copied);
}

TEST_CASE("A fault is reported as tried only if it happened", "[tools][actor_crash]") {
  const std::string head = "always: all_or_nothing\nexplore: {actor_crashes: 1, crashing_actors: ";
  const std::string steps = opened + commits + reads_all;
  CHECK(search_of(head + "P}", steps).faults.at(0).was_tried);
  CHECK_FALSE(search_of(head + "R}", steps).faults.at(0).was_tried);
  CHECK(contains(errors_of("  - R.read: a-0\n", head + "Q}\n"), "no actor 'Q'"));
}

TEST_CASE("With actor crashes, reductions and jobs change no result", "[tools][actor_crash]") {
  const std::string head =
      "always: [all_or_nothing, aborted_records_stay_hidden]\nexplore: {actor_crashes: 2}";
  const std::string steps = opened + stages + commits + "R.read: a-0;";
  const ExploreResult reduced = search_of(head, steps);
  CHECK(contains(reduced.coverage_lines().at(1), "at least 1 read"));
  for (const ExploreResult& other :
       {search_of(head, steps, {.is_reduced = false}), search_of(head, steps, {.jobs = 2})}) {
    CHECK(other.schedules == reduced.schedules);
    CHECK(other.coverage_lines() == reduced.coverage_lines());
  }
}

}  // namespace ways
}  // namespace fencepost::scenario
