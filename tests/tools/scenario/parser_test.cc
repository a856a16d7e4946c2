// Scenario files: what a good one becomes, and how each kind of mistake is reported.
#include "tools/scenario/parse/parser.h"

#include "tests/tools/scenario/scenario_text.h"

#include "tests/catch.h"

using namespace fencepost;
using namespace fencepost::scenario;

namespace {

const std::string head = "title: t\ntopics: {state: {cleanup.policy: compact}, in: {}}\nsteps:\n";

// The mistakes of a file, one a line.
std::string mistakes_in(const std::string& text) {
  std::string lines;
  for (const Mistake& mistake : parse_scenario("x.yaml", text).mistakes)
    lines += to_string("x.yaml", mistake) + "\n";
  return lines;
}

std::string mistakes_in_steps(const std::string& steps) {
  return mistakes_in(head + steps);
}

}  // namespace

TEST_CASE("A step has its actor, verb, arguments and expectation", "[tools][scenario]") {
  const Scenario scenario = parsed(head +
                                   "  - P1.init_producer_id: {transactional_id: x, "
                                   "transaction_timeout: 90s}\n"
                                   "    expect: {producer_epoch: 0}\n"
                                   "  - P1.produce: {to: state-0, key: k1, value: null}\n"
                                   "    hold: late\n"
                                   "  - P1.end_txn: abort\n"
                                   "    expect: [PRODUCER_FENCED, INVALID_PRODUCER_EPOCH]\n");
  REQUIRE(scenario.steps.size() == 3);
  const Step& init = scenario.steps[0];
  CHECK(init.actor == "P1");
  CHECK(init.verb->name == "init_producer_id");
  CHECK(init.place == Place{4, 5});
  CHECK(init.arguments.duration("transaction_timeout") == Duration(std::chrono::seconds(90)));
  REQUIRE(init.expect->in("") != nullptr);
  CHECK(init.expect->in("")->values.find("producer_epoch")->text == "0");
  CHECK(scenario.steps[1].arguments.is_null("value"));
  CHECK(scenario.steps[1].hold == "late");
  CHECK(scenario.steps[2].arguments.text("result") == "abort");
  CHECK(scenario.steps[2].expect->in("")->errors.size() == 2);
}

TEST_CASE("A null that an argument takes can stand alone", "[tools][scenario]") {
  const Scenario scenario = parsed(head + "  - P.init_producer_id: null\n");
  CHECK(scenario.steps[0].arguments.is_null("transactional_id"));
  CHECK(contains(mistakes_in_steps("  - P.read: null\n"), "'read' needs 'from'"));
}

TEST_CASE("Expectations differ by variant", "[tools][scenario]") {
  const Scenario scenario = parsed(
      "title: t\nvariants: [{name: old, as_version: '3.5'}, {name: new}]\n"
      "topics: {a: {}}\nsteps:\n"
      "  - P.produce: {to: a-0, key: k, value: v}\n"
      "    expect: {old: {offset: 0}, otherwise: INVALID_TXN_STATE}\n"
      "  - P.read: a-0\n    only: old\n");
  const Step& produce = scenario.steps[0];
  CHECK(produce.expect->in("old")->errors.empty());
  CHECK(produce.expect->in("new")->errors == std::vector<std::string>{"INVALID_TXN_STATE"});
  CHECK(scenario.steps[1].runs_in("old"));
  CHECK_FALSE(scenario.steps[1].runs_in("new"));
  CHECK(scenario.variants[0].as_version == "3.5");
}

TEST_CASE("A variant cannot have the name of something that is expected", "[tools][scenario]") {
  for (const std::string name : {"high_watermark", "leader", "error", "broken", "otherwise"})
    CHECK(contains(mistakes_in("title: t\nvariants: [{name: " + name + "}]\nsteps: [{note: x}]\n"),
                   "a variant cannot be called '" + name + "'"));
  CHECK(mistakes_in("title: t\nvariants: [{name: leader_alone}]\nsteps: [{note: x}]\n").empty());
}

TEST_CASE("A scenario without variants runs in one unnamed world", "[tools][scenario]") {
  const Scenario scenario = parsed(head + "  - note: hello\n");
  REQUIRE(scenario.variants.size() == 1);
  CHECK(scenario.variants[0].name.empty());
}

TEST_CASE("Hold is an option beside a verb and a verb of its own", "[tools][scenario]") {
  const Scenario scenario =
      parsed(head +
             "  - hold: {api: WriteTxnMarkers, topic: state, as: markers}\n"
             "  - P.produce: {to: state-0, key: k, value: v}\n    hold: late\n"
             "  - release: markers\n  - release: late\n    expect: INVALID_TXN_STATE\n");
  CHECK(scenario.steps[0].verb->name == "hold");
  CHECK(scenario.steps[0].arguments.text("api") == "WriteTxnMarkers");
  CHECK(scenario.steps[1].hold == "late");
}

// ---- mistakes

TEST_CASE("Bad YAML is reported with its place", "[tools][scenario]") {
  CHECK(contains(mistakes_in("title: t\nsteps: [a, b\n"), "x.yaml:3:1: not valid YAML"));
  CHECK(contains(mistakes_in("title: t\nquestion: caf\xe9?\n"),
                 "x.yaml:2:14: this character is not UTF-8"));
  CHECK(contains(mistakes_in(""), "x.yaml:1:1: the file is empty"));
  CHECK(contains(mistakes_in("- a\n"), "a scenario is a map"));
  CHECK(contains(mistakes_in("title: a\ntitle: b\nsteps: []\n"), "x.yaml:2:1: 'title' is given"));
}

TEST_CASE("An alias that unfolds without bound is refused", "[tools][scenario]") {
  std::string text = "a0: &a0 [x, x, x, x, x, x, x, x, x, x]\n";
  for (int i = 1; i < 12; ++i) {
    const std::string before = "*a" + std::to_string(i - 1);
    text += "a" + std::to_string(i) + ": &a" + std::to_string(i) + " [";
    for (int j = 0; j < 10; ++j) text += (j == 0 ? "" : ", ") + before;
    text += "]\n";
  }
  CHECK(contains(mistakes_in(text), "too large or too deep"));
}

TEST_CASE("No file makes the parser use memory without bound", "[tools][scenario]") {
  CHECK(contains(mistakes_in(","), "a second document"));
  CHECK(contains(mistakes_in(std::string((4 << 20) + 1, '#')), "larger than 4 MiB"));
  CHECK(contains(mistakes_in(std::string(5000, '[')), "too large or too deep"));
  std::string aliases = "a: &a " + std::string(100000, 'x') + "\nb:\n";
  for (int i = 0; i < 1000; ++i) aliases += "- *a\n";
  CHECK(contains(mistakes_in(aliases), "too large or too deep"));
}

TEST_CASE("A syntax error names invisible whitespace", "[tools][scenario]") {
  CHECK(mistakes_in("title: t\rsteps: []\r") == mistakes_in("title: t\nsteps: []\n"));
  CHECK(contains(mistakes_in("steps:\n\t- x\n"), "not tabs"));
  CHECK(contains(mistakes_in("title:\xc2\xa0t\nsteps: []\n"), "non-breaking spaces"));
}

TEST_CASE("An unknown verb names the nearest one", "[tools][scenario]") {
  CHECK(mistakes_in_steps("  - P.prodcue: {to: state-0, key: a, value: b}\n") ==
        "x.yaml:4:5: no verb 'prodcue'; did you mean produce\n");
  CHECK(contains(mistakes_in_steps("  - awiat: x\n"), "no verb 'awiat' without an actor"));
  CHECK(contains(mistakes_in_steps("  - produce: {to: state-0}\n"), "write ACTOR.produce"));
  CHECK(contains(mistakes_in_steps("  - clock.advanec: 1s\n"), "did you mean advance"));
}

TEST_CASE("Steps that befall the cluster are checked before anything runs", "[tools][scenario]") {
  CHECK(contains(mistakes_in_steps("  - crash_at: after_prepare_comit\n"),
                 "did you mean after_prepare_commit"));
  CHECK(contains(mistakes_in_steps("  - crash: 2\n"),
                 "there is no broker 2; the broker ids are 1 to 1"));
  CHECK(contains(mistakes_in_steps("  - drop: {api: EndTxm}\n"), "did you mean EndTxn"));
  CHECK(contains(mistakes_in_steps("  - answer_with: {api: EndTxn, error: NOT_CORDINATOR}\n"),
                 "did you mean NOT_COORDINATOR"));
  CHECK(contains(mistakes_in_steps("  - answer_with: {api: CreateAcls, error: NOT_CONTROLLER}\n"),
                 "has no single error code"));
  CHECK(contains(mistakes_in_steps("  - partition: {between: broker-1}\n"), "'partition' needs"));
  CHECK(contains(mistakes_in_steps("  - heal: {between: broker-1}\n"), "a link needs two sides"));
  CHECK(contains(mistakes_in_steps("  - P.crash: 1\n"), "'crash' takes"));
}

TEST_CASE("A fault can only aim at what the file has", "[tools][scenario]") {
  const std::string producer = "  - P.init_producer_id: t\n";
  CHECK(contains(mistakes_in_steps("  - drop: {api: Produce, topic: sate}\n"),
                 "x.yaml:4:5: the scenario has no topic 'sate'; did you mean state"));
  CHECK(contains(mistakes_in_steps(producer + "  - drop: {api: EndTxn, transactional_id: tt}\n"),
                 "no transactional id 'tt'"));
  CHECK(contains(mistakes_in_steps(producer + "  - lose_reply: {api: EndTxn, actor: Q}\n"),
                 "no actor 'Q'"));
  CHECK(contains(mistakes_in_steps("  - partition: {between: brokr-1, and: controller}\n"),
                 "no node 'brokr-1'; did you mean broker-1"));
  CHECK(mistakes_in_steps(producer + "  - slow: {between: P, and: broker-1, latency: 5ms}\n" +
                          "  - drop: {api: EndTxn, actor: P, topic: state, transactional_id: t}\n")
            .empty());
}

TEST_CASE("A client and a broker crash by the same word", "[tools][scenario]") {
  const Scenario scenario = parsed(head + "  - P.crash:\n  - crash: {broker: 1, unsynced: lost}\n");
  CHECK(scenario.steps.at(0).verb->kind == VerbKind::actor);
  CHECK(scenario.steps.at(1).verb->kind == VerbKind::world);
  CHECK(scenario.steps.at(1).arguments.text("unsynced") == "lost");
}

TEST_CASE("Unknown keys are reported wherever they stand", "[tools][scenario]") {
  CHECK(contains(mistakes_in("title: t\nquestoin: q\nsteps: [{note: x}]\n"),
                 "x.yaml:2:1: a scenario has no 'questoin'; did you mean question"));
  CHECK(contains(mistakes_in_steps("  - P.produce: {to: state-0, kye: a, value: b}\n"),
                 "'produce' has no argument 'kye'; did you mean key"));
  CHECK(contains(mistakes_in_steps("  - P.read: state-0\n    expcet: NONE\n"), "a step is one"));
  CHECK(contains(mistakes_in("title: t\ntopics: {a: {cleanup.polcy: x}}\nsteps: [{note: x}]\n"),
                 "did you mean cleanup.policy"));
  CHECK(contains(mistakes_in("title: t\nsettings: {num.partition: 3}\nsteps: [{note: x}]\n"),
                 "did you mean num.partitions"));
  CHECK(contains(mistakes_in("title: t\nsettings: {num.io.threads: 3}\nsteps: [{note: x}]\n"),
                 "num.io.threads has no effect here"));
}

TEST_CASE("A file with many mistakes gets the first twenty and a count", "[scenario][parse]") {
  std::string text = "title: t\nsteps:\n";
  for (int step = 0; step < 1000; ++step) text += "  - P.prodoce: x\n";
  const std::vector<Mistake> mistakes = parse_scenario("f", text).mistakes;
  REQUIRE(mistakes.size() == 21);
  CHECK(mistakes.back().text == "980 more mistakes from here on");
}

TEST_CASE("Wrong types and units are reported", "[tools][scenario]") {
  CHECK(contains(mistakes_in_steps("  - clock.advance: 71\n"), "'71' has no unit; write 500ms"));
  CHECK(contains(mistakes_in_steps("  - clock.advance: 71sec\n"), "no valid unit"));
  CHECK(contains(mistakes_in_steps("  - clock.advance: soon\n"), "is not a duration"));
  CHECK(contains(mistakes_in("title: t\nsettings: {simulated.first.producer.epoch: 32767}\n"
                             "steps: [{note: x}]\n"),
                 "has to be an integer from 0 to 32766, not '32767'"));
  CHECK(contains(mistakes_in("title: t\nsettings: {simulated.coordinator.load.ms: soon}\n"
                             "steps: [{note: x}]\n"),
                 "is not a duration"));
  CHECK(contains(mistakes_in_steps("  - P.read: state\n"), "has to be a partition such as"));
  CHECK(contains(mistakes_in_steps("  - P.fetch: {from: state-0, offset: x}\n"), "whole number"));
  CHECK(contains(mistakes_in_steps("  - P.init_producer_id: a\n  - P.end_txn: comit\n"),
                 "'comit' is not a value of 'result'; did you mean commit"));
  CHECK(contains(mistakes_in("title: t\nbrokers: many\nsteps: [{note: x}]\n"), "from 1 to 9"));
  CHECK(contains(mistakes_in("title: t\nas_version: '3.4'\nsteps: [{note: x}]\n"),
                 "no brokers of version '3.4'"));
}

TEST_CASE("A forgotten value is no tombstone", "[tools][scenario]") {
  const auto mistakes = [](const std::string& record) {
    return mistakes_in_steps("  - P.produce: {to: state-0, " + record + "}\n");
  };
  CHECK(mistakes("key: k") ==
        "x.yaml:4:5: 'produce' needs a value (null for a tombstone), or records\n");
  CHECK(contains(mistakes("transactional: false"), "'produce' needs a value"));
  CHECK(contains(mistakes("value: v, records: [k=v]"), "give key and value, or records"));
  for (const char* record : {"key: k, value: null", "value: v", "records: [k=v, k]"})
    CHECK(mistakes(record).empty());
}

TEST_CASE("A topic that was never declared is reported", "[tools][scenario]") {
  CHECK(contains(mistakes_in_steps("  - P.read: stat-0\n"),
                 "topic 'stat' is not declared; did you mean state"));
  CHECK(contains(mistakes_in_steps("  - P.read: state-1\n"), "there is no state-1"));
  CHECK(contains(mistakes_in_steps("  - P.offset_fetch: {group: g, partitions: [in-0, im-0]}\n"),
                 "topic 'im' is not declared"));
  CHECK(mistakes_in_steps("  - P.create_topics: fresh\n  - P.read: fresh-0\n").empty());
}

TEST_CASE("Names have to be started or held before they are used", "[tools][scenario]") {
  CHECK(contains(mistakes_in_steps("  - R.recover: state-0\n    as: recovery\n"
                                   "  - await: recovry\n"),
                 "no earlier step was started as 'recovry'; did you mean recovery"));
  CHECK(contains(mistakes_in_steps("  - release: x\n"), "nothing is held as 'x'"));
}

TEST_CASE("An actor cannot use what it was never given", "[tools][scenario]") {
  CHECK(contains(mistakes_in_steps("  - P.end_txn: commit\n"), "'P' has no producer id here"));
  CHECK(contains(mistakes_in_steps("  - P.init_producer_id: x\n  - P.crash:\n"
                                   "  - P.end_txn: commit\n"),
                 "x.yaml:6:5: 'P' has no producer id here"));
  CHECK(contains(mistakes_in_steps("  - C.heartbeat:\n"), "'C' has no group here"));
  CHECK(mistakes_in_steps("  - Z.end_txn: {result: commit, transactional_id: x, producer_id: 1, "
                          "producer_epoch: 0}\n")
            .empty());
}

TEST_CASE("Expectations are checked against the verb's answer", "[tools][scenario]") {
  CHECK(contains(mistakes_in_steps("  - P.read: state-0\n    expect: PRODUCER_FENCD\n"),
                 "did you mean PRODUCER_FENCED"));
  CHECK(contains(mistakes_in_steps("  - P.read: state-0\n    expect: {recrods: []}\n"),
                 "the answer of 'read' has no 'recrods'; did you mean records"));
  CHECK(contains(mistakes_in_steps("  - P.read: state-0\n    expect: {records: 3}\n"),
                 "'records' is a list"));
  CHECK(contains(mistakes_in_steps("  - R.recover: state-0\n    as: r\n"
                                   "  - await: r\n    expect: {offset: 3}\n"),
                 "the answer of 'recover' has no 'offset'"));
}

TEST_CASE("Several mistakes are reported at once, in order of place", "[tools][scenario]") {
  const std::string lines = mistakes_in_steps(
      "  - P.produce: {to: stat-0, key: a, value: b}\n"
      "  - P.raed: state-0\n"
      "  - clock.advance: 5\n");
  CHECK(lines ==
        "x.yaml:4:5: topic 'stat' is not declared; did you mean state\n"
        "x.yaml:5:5: no verb 'raed'; did you mean read\n"
        "x.yaml:6:20: '5' has no unit; write 500ms, 60s, 2m or 1h\n");
}

TEST_CASE("A property shown broken has to be watched", "[tools][scenario]") {
  CHECK(contains(mistakes_in("title: t\nexpect: {broken: one_epoch_one_writer}\n"
                             "steps: [{note: x}]\n"),
                 "in neither 'always' nor 'finally'"));
  CHECK(contains(mistakes_in("title: t\nfinally: newest_snapshot_survive\nsteps: [{note: x}]\n"),
                 "did you mean newest_snapshot_survives"));
  const Scenario scenario = parsed(
      "title: t\nvariants: [{name: a}, {name: b}]\nfinally: one_epoch_one_writer\n"
      "expect: {a: {broken: one_epoch_one_writer}}\nsteps: [{note: x}]\n");
  CHECK(scenario.broken.at("a").size() == 1);
  CHECK(scenario.broken.count("b") == 0);
}

TEST_CASE("A property of snapshots is refused where no topic holds any", "[tools][scenario]") {
  const auto mistakes = [](const std::string& topic, const std::string& properties) {
    return mistakes_in("title: t\ntopics: {state: " + topic + "}\n" + properties +
                       "\nsteps: [{note: x}]\n");
  };
  CHECK(mistakes("{}", "finally: newest_snapshot_survives") ==
        "x.yaml:3:10: 'newest_snapshot_survives' checks topics with cleanup.policy: compact, and "
        "there is none\n");
  CHECK(contains(mistakes("{}", "always: committed_offsets_never_lead_snapshots"), "x.yaml:3:9:"));
  CHECK(mistakes("{cleanup.policy: compact}", "finally: newest_snapshot_survives").empty());
  CHECK(mistakes("{}", "finally: decisions_are_final").empty());
}

TEST_CASE("Topics that the brokers would not make are reported", "[tools][scenario]") {
  const auto mistakes = [](const std::string& topics, const std::string& head = "") {
    return mistakes_in("title: t\ntopics: {a: {}, " + topics + "}\n" + head +
                       "steps: [{note: x}]\n");
  };
  CHECK(contains(mistakes("b: {replication_factor: 3}"),
                 "x.yaml:2:17: Unable to replicate the partition 3 time(s)"));
  CHECK(mistakes("b: {replication_factor: 3}", "brokers: 3\n").empty());
  CHECK(contains(mistakes("b: {replication_factor: 3}",
                          "brokers: 3\nvariants: [{name: all}, {name: few, brokers: 2}]\n"),
                 "(variant 'few')"));
  CHECK(contains(mistakes("my topic: {}"), "x.yaml:2:17: Topic name is invalid"));
  CHECK(contains(mistakes("x.b: {}, x_b: {}"),
                 "x.yaml:2:26: Topic 'x_b' collides with existing topic: x.b"));
  CHECK(contains(mistakes("b: {cleanup.policy: comapct}"), "x.yaml:2:17: Invalid value comapct"));
  CHECK(mistakes("b: {message.timestamp.after.max.ms: 1h, preallocate: true}").empty());
}

TEST_CASE("An expectation that would never be compared is reported", "[tools][scenario]") {
  const std::string write = "  - P.produce: {to: in-0, key: a, value: b}\n";
  const std::string held = write + "    hold: late\n    expect: INVALID_TXN_STATE\n";
  CHECK(mistakes_in_steps(held) ==
        "x.yaml:6:13: nobody releases or awaits 'late', so its result is never checked\n");
  CHECK(mistakes_in_steps(held + "  - release: late\n").empty());
  CHECK(mistakes_in_steps(held + "  - release: late\n    expect: NONE\n") ==
        "x.yaml:8:13: the answer of 'late' is expected in line 6 already\n");
  CHECK(contains(mistakes_in_steps("  - hold: {api: Produce, as: x}\n" + write +
                                   "  - release: x\n    expect: NONE\n"),
                 "x.yaml:7:13: 'x' is a hold rule"));
}

TEST_CASE("A name is given once in a variant", "[tools][scenario]") {
  const std::string variants = "title: t\ntopics: {in: {}}\nvariants: [{name: a}, {name: b}]\n";
  const std::string read = "  - P.read: in-0\n    as: r\n    only: ";
  const std::string steps = "steps:\n";
  CHECK(mistakes_in(variants + steps + read + "a\n" + read + "b\n").empty());
  CHECK(contains(mistakes_in(variants + steps + read + "a\n" + read + "[a, b]\n"),
                 "the name 'r' is taken already"));
}

TEST_CASE("What rules hold has names like everything else", "[tools][scenario]") {
  const std::string variants = "title: t\ntopics: {in: {}}\nvariants: [{name: a}, {name: b}]\n";
  const std::string rule = "  - hold: {api: Produce, as: x}\n";
  const std::string write = "  - P.produce: {to: in-0, key: a, value: b}\n";
  CHECK(
      mistakes_in(variants + "steps:\n" + rule + "    only: a\n" + rule + "    only: b\n").empty());
  CHECK(
      contains(mistakes_in_steps(rule + write + "    hold: x\n"), "the name 'x' is taken already"));
}

TEST_CASE("What is released or awaited once more is reported", "[tools][scenario]") {
  const std::string write = "  - P.produce: {to: in-0, key: a, value: b}\n";
  const std::string release = "  - release: x\n";
  CHECK(mistakes_in_steps(write + "    hold: x\n" + release + release) ==
        "x.yaml:7:5: 'x' was already released or awaited in line 6\n");
  CHECK(contains(mistakes_in_steps(write + "    as: x\n  - await: x\n  - await: x\n"),
                 "'x' was already released or awaited"));
}

TEST_CASE("A topic that is there already keeps its partitions", "[tools][scenario]") {
  const std::string topics = "title: t\ntopics: {a: {partitions: 3}}\nsteps:\n";
  const std::string create = "  - A.create_topics: a\n    expect: TOPIC_ALREADY_EXISTS\n";
  CHECK(mistakes_in(topics + create + "  - P.read: a-2\n").empty());
  CHECK(mistakes_in_steps("  - A.create_topics: {name: b, partitions: -1}\n  - P.read: b-0\n")
            .empty());
}

TEST_CASE("A budget of crashes that can never come is reported", "[tools][scenario]") {
  const auto mistakes = [](const std::string& faults) {
    return mistakes_in("title: t\nexplore: {crashes: 1, " + faults + "}\nsteps: [{note: x}]\n");
  };
  CHECK(contains(mistakes("crash_at: []"), "'crash_at' has to name something; one of cut_points"));
  CHECK(contains(mistakes("unsynced: []"), "'unsynced' has to name something"));
}

TEST_CASE("What a step cannot heed is reported", "[tools][scenario]") {
  const std::string crash = "  - P.read: in-0\n  - P.crash:\n    ";
  CHECK(contains(mistakes_in_steps(crash + "expect: PRODUCER_FENCED\n"), "has no result"));
  CHECK(contains(mistakes_in_steps(crash + "as: x\n"), "'as' is allowed only"));
  CHECK(contains(mistakes_in_steps("  - clock.advance: 1s\n    retry: false\n"),
                 "'retry' is allowed only"));
  CHECK(contains(mistakes_in_steps("  - drop: {api: Produce, count: 0}\n"), "'count' must be"));
  CHECK(contains(mistakes_in_steps("  - crash_at: {point: before_markers, skip: -1}\n"),
                 "'skip' must not be negative"));
}

TEST_CASE("A file without variants is not told to name one", "[tools][scenario]") {
  CHECK(mistakes_in_steps("  - P.read: in-0\n    only: old\n") ==
        "x.yaml:5:11: no variant 'old'\n");
}

TEST_CASE("What only the classic protocol asks a member is refused of the other",
          "[tools][scenario]") {
  const std::string join = "  - C.join: {group: g, topics: in, protocol: consumer, ";
  CHECK(contains(mistakes_in_steps(join + "session_timeout: 10s}\n"),
                 "x.yaml:4:5: 'session_timeout' applies only to the classic"));
  CHECK(contains(mistakes_in_steps(join + "owned: in-0}\n"), "'owned' applies only to"));
  CHECK(mistakes_in_steps(join + "rebalance_timeout: 10s}\n").empty());
}

TEST_CASE("A number that its request cannot carry is reported", "[tools][scenario]") {
  const std::string zombie =
      "  - Z.end_txn: {result: commit, transactional_id: x, producer_id: 1, ";
  CHECK(contains(mistakes_in_steps(zombie + "producer_epoch: 65536}\n"),
                 "'producer_epoch' has to be a whole number from -32768 to 32767, not '65536'"));
  CHECK(mistakes_in_steps(zombie + "producer_epoch: 32767}\n").empty());
  CHECK(contains(mistakes_in_steps("  - P.create_topics: {name: x, replication_factor: 65537}\n"),
                 "from -32768 to 32767"));
  CHECK(contains(mistakes_in_steps("  - P.init_producer_id: {transactional_id: t, "
                                   "transaction_timeout: 30d}\n"),
                 "'transaction_timeout' can be 24d at most"));
}

TEST_CASE("What would keep a run busy for minutes is refused", "[tools][scenario]") {
  const std::string month = "steps: [{clock.advance: 30d}]\n";
  CHECK(mistakes_in("title: t\n" + month).empty());
  CHECK(contains(mistakes_in("title: t\nbrokers: 3\n" + month), "at most 14d can pass in a step"));
  CHECK(contains(mistakes_in("title: t\nbrokers: 3\nexplore: {clock: 30d}\nsteps: [{note: x}]\n"),
                 "x.yaml:3:10: with more than one broker at most 14d"));
  CHECK(contains(mistakes_in("title: t\nsettings: {transaction.state.log.num.partitions: "
                             "50000}\nsteps: [{note: x}]\n"),
                 "has to be a whole number from 1 to 1000"));
}
