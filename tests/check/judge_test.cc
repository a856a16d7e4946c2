// How `fencepost check` compares output, and what it learns from two fault-free runs.
#include <sstream>

#include "protocol/base/random.h"
#include "protocol/base/text.h"
#include "tools/check/judge/deliveries.h"
#include "tools/check/judge/fields.h"
#include "tools/check/judge/headers.h"
#include "tools/check/judge/learning.h"
#include "tools/check/judge/warnings.h"
#include "tools/check/program/log_excerpt.h"
#include "tools/check/report/report.h"
#include "tools/cli/markup.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

#include "tests/catch.h"

namespace fencepost::check {
namespace {

// "a=1 b=2 | c": a bar begins the next partition, and a key alone is a tombstone.
RecordList log_of(std::string_view text) {
  RecordList records;
  int partition = 0;
  for (const std::string& word : split_at(text, ' ')) {
    const std::vector<std::string> parts = split_at(word, '=');
    const Payload payload{parts[0], parts.size() > 1 ? Nullable(parts[1]) : std::nullopt};
    if (word == "|")
      ++partition;
    else
      records.push_back({{"out", partition}, payload, 0, std::ssize(records)});
  }
  return records;
}

std::string summary_of(Findings findings) {
  return trial_summary({.name = "", .faults = {}, .findings = std::move(findings)});
}

std::string judged(Comparison comparison, std::string_view actual, bool has_read_aborted = false) {
  return summary_of(
      compare_topic(log_of("a=1 b=2 a=3"), log_of(actual), comparison, has_read_aborted));
}

// The learned comparison, and what it finds in the second run.
std::string learned(std::string_view first, std::string_view second,
                    Comparison requested = Comparison::automatic) {
  const Output output{{"out", log_of(second)}};
  const Result<Lesson> lesson =
      learn(log_of("a=11 a=12 | b=13"), {{"out", log_of(first)}}, output, {requested});
  if (!lesson) return lesson.error().text;
  const auto index = static_cast<std::size_t>(lesson->expectation.comparisons.at("out"));
  return std::string(comparison_names.at(index)) + ":" +
         summary_of(compare(lesson->expectation, output, false));
}

RecordList rows_of(const std::vector<std::string>& lines) {
  RecordList rows;
  for (const std::string& line : lines)
    rows.push_back({{observed_topic, 0}, {std::nullopt, line}, 0, std::ssize(rows) + 1});
  return rows;
}

Findings changed(const std::vector<std::string>& expected, const std::vector<std::string>& actual,
                 Comparison comparison = Comparison::any_order) {
  return compare_topic(rows_of(expected), rows_of(actual), comparison);
}

std::string advice_on(const std::vector<std::string>& first,
                      const std::vector<std::string>& second) {
  return learn(log_of("a=11"), {{observed_topic, rows_of(first)}},
               {{observed_topic, rows_of(second)}}, {})
      .error()
      .text;
}

TEST_CASE("exact comparison wants each record once and in order per key", "[check]") {
  REQUIRE(judged(Comparison::exact, "b=2 a=1 a=3").empty());
  REQUIRE(judged(Comparison::exact, "a=3 | a=1 b=2").empty());
  REQUIRE(judged(Comparison::exact, "a=3 b=2 a=1") == "1 key out of order");
  REQUIRE(judged(Comparison::exact, "a=1 a=1 a=3") == "1 record lost, 1 record duplicated");
  REQUIRE(judged(Comparison::exact, "a=1 b=2 a=3 a=9") == "1 record not in the fault-free output");
  REQUIRE(judged(Comparison::any_order, "a=3 b=2 a=1").empty());
}

TEST_CASE("at-least-once allows duplicates, but neither loss nor aborted input", "[check]") {
  REQUIRE(judged(Comparison::at_least_once, "a=1 a=3 a=1 b=2").empty());
  REQUIRE(judged(Comparison::at_least_once, "a=1 a=1 a=1") == "2 records lost");
  REQUIRE(judged(Comparison::at_least_once, "a=9 a=1 b=2 a=3", true) ==
          "1 record copied from aborted input");
}

// Judges an at-least-once program that may also write to the topic "parked".
Findings delivered(const Options& options, std::string_view expected, std::string_view actual,
                   std::string_view parked = "|", std::string_view usually_parked = "|") {
  const RecordList input = log_of("a=10001 b=10002 a=10003");
  const Expectation expectation{{{"out", log_of(expected)}},
                                {{"out", Comparison::at_least_once}},
                                {{"parked", log_of(usually_parked)}}};
  return DeliveryJudge(options, input, expectation)
      .judge({{"out", log_of(actual)}}, {{"parked", log_of(parked)}}, false);
}

Findings restated(std::string_view expected, std::string_view actual,
                  Comparison comparison = Comparison::exact) {
  return DeliveryJudge({}, log_of("a=10001 a=10002 a=10003"),
                       {{{"out", log_of(expected)}}, {{"out", comparison}}})
      .judge({{"out", log_of(actual)}}, {}, false);
}

TEST_CASE("a wrong value is neither a loss nor a duplicate", "[check]") {
  const Findings totals = restated("a=10001 a=20003 a=30006", "a=10001 a=10002 a=20005");
  CHECK(summary_of(totals) == "2 records with a wrong value");
  CHECK(totals.at(0).detail == "expected a=20003");
  CHECK(is_irreparable(totals.at(0)));
  CHECK(summary_of(restated("a=10001", "a=20002")) == "1 record with a wrong value");
  CHECK(summary_of(restated("a=1 a=2 a=3", "a=1 a=1 a=2")) == "2 records with a wrong value");
  const Findings enriched = restated("a=10001,EUR", "a=10001,null", Comparison::at_least_once);
  CHECK(summary_of(enriched) == "1 record with a wrong value");
  CHECK(is_irreparable(enriched.at(0)));
  CHECK_FALSE(is_irreparable(restated("a=10001,EUR", "a=10001,null", Comparison::no_loss).at(0)));
}

TEST_CASE("at least once allows a repeat, and nothing else", "[check]") {
  const char* inflated = "a=1 b=2 a=3 a=3 a=4 a=5";
  CHECK(judged(Comparison::at_least_once, inflated) == "2 records not in the fault-free output");
  CHECK(judged(Comparison::no_loss, inflated).empty());
  CHECK(judged(Comparison::no_loss, "a=1 a=3 a=4") == "1 record lost");
  const Surplus surplus =
      accepted_surplus({{{"out", log_of("a=1 b=2 a=3")}}, {{"out", Comparison::no_loss}}},
                       {{"out", log_of(inflated)}})
          .at("out");
  CHECK(surplus.repeats == 1);
  CHECK(surplus.new_values == 2);
}

TEST_CASE("only the headers on which the fault-free runs agree are compared", "[check]") {
  const auto run = [](const char* records, const Nullable& type, const char* trace) {
    RecordList log = log_of(records);
    for (TopicRecord& it : log) it.headers = {{"trace", to_optional_bytes(trace)}};
    if (type) log.back().headers.push_back({"type", to_optional_bytes(type)});
    return Output{{"out", log}};
  };
  const auto comparison =
      GENERATE(Comparison::exact, Comparison::at_least_once, Comparison::last_value);
  const Expectation expected =
      learn({}, run("a=1 a=2", "paid", "x"), run("a=1 a=2", "paid", "y"), {comparison})
          ->expectation;
  CHECK(expected.headers.at("out") == std::set<std::string>{"type"});
  CHECK(compare_headers(expected, run("a=1 a=2", "paid", "z")).empty());
  CHECK(compare_headers(expected, run("a=1 a=2", "open", "z")).at(0).detail ==
        "header type is open, expected paid");
  CHECK(summary_of(compare_headers(expected, run("a=1 a=2", std::nullopt, "z"))) ==
        "1 record with a wrong header");
  CHECK(compare_headers(expected, run("a=1 a=2 a=2", "paid", "z")).empty() ==
        (comparison == Comparison::last_value));
}

TEST_CASE("real losses and duplicates are not called wrong values", "[check]") {
  CHECK(summary_of(restated("a=10001 a=10002", "a=10001 a=10001")) ==
        "1 record lost, 1 record duplicated");
  CHECK(summary_of(restated("a=1 a=2 a=3", "a=1 a=1 a=2 a=3")) == "1 record duplicated");
  CHECK(summary_of(restated("a=1 a=2 a=3", "a=1 a=3")) == "1 record lost");
}

TEST_CASE("naming wrong values changes no verdict, even for a run that did not finish", "[check]") {
  Random random(1);
  const auto draw = [&] {
    constexpr std::array words{"a=10001", "a=10002", "a=10001,x", "a=1", "a=2", "b=1", "a", "|"};
    std::string text = "b=2";
    for (auto count = random.below(5); count > 0; --count)
      text.append(" ").append(words.at(random.below(words.size())));
    return text;
  };
  for (int round = 0; round < 3000; ++round) {
    const std::string expected = draw();
    const std::string actual = draw();
    const auto comparison = static_cast<Comparison>(1 + round % 5);
    CAPTURE(expected, actual, comparison);
    const Findings before = compare_topic(log_of(expected), log_of(actual), comparison);
    const Findings after = restated(expected, actual, comparison);
    REQUIRE(before.empty() == after.empty());
    REQUIRE(std::ranges::any_of(before, is_irreparable) ==
            std::ranges::any_of(after, is_irreparable));
  }
}

TEST_CASE("a dead letter accounts for its own record and no other", "[check]") {
  Options options;
  const char* all = "a=10001 b=10002 a=10003";
  CHECK(delivered(options, all, "a=10001 a=10003", "b=10002").at(0).found_in.contains("parked"));
  CHECK(delivered(options, all, "a=10001 a=10003", all, all).at(0).found_in.empty());
  options.dead_letters = {"parked"};
  CHECK(delivered(options, all, "a=10001 a=10003", "x={failed:10002}").empty());
  CHECK(summary_of(delivered(options, all, "a=10001 a=10003", "a=10001")) == "1 record lost");
  CHECK(delivered(options, "a=x b=y a=z", "a=x a=z", "b=10002").empty());
  CHECK(summary_of(delivered(options, "a=x b=y a=z", "a=x", "b=10002 b=10002")) == "1 record lost");
  CHECK(summary_of(delivered(options, "a=10001", "a=10001", "|", "b=10002")) == "1 record lost");
}

// A sink that has kept the newest row of each key without faults.
struct UpsertSink {
  Options options{.dead_letters = {"dead"}};
  RecordList input = log_of("a=10001 b=10002 a=10003 b=10004 a=10005 b=10006");
  Expectation expected{{{observed_topic, rows_of({"a 10005", "b 10006"})}},
                       {{observed_topic, Comparison::any_order}}};

  [[nodiscard]] int first_to_hide(std::size_t fed, const std::vector<std::string>& rows,
                                  std::string_view dead = "|") const {
    const auto index =
        DeliveryJudge(options, input, expected)
            .first_to_hide(fed, {{observed_topic, rows_of(rows)}}, {{"dead", log_of(dead)}});
    return index ? static_cast<int>(*index) : -1;
  }
  [[nodiscard]] std::string verdict(const std::vector<std::string>& rows,
                                    std::string_view dead) const {
    const DeliveryJudge deliveries(options, input, expected);
    const Output topics{{"dead", log_of(dead)}};
    Findings findings = deliveries.judge({{observed_topic, rows_of(rows)}}, topics, false);
    return deliveries.remove_uncertain(topics, findings) ? "unknown" : summary_of(findings);
  }
};

TEST_CASE("input waits for a key whose newest record is neither stored nor set aside", "[check]") {
  UpsertSink sink;
  CHECK(sink.first_to_hide(4, {"a 10003", "b 10004"}) == -1);
  CHECK(sink.first_to_hide(4, {"a 10001", "b 10004"}) == 4);
  CHECK(sink.first_to_hide(4, {"a 10003"}) == 5);
  CHECK(sink.first_to_hide(4, {"a 10001", "b 10004"}, "a=10003") == -1);
  CHECK(sink.first_to_hide(4, {"b 10004"}, "a=10003") == 4);
  CHECK(sink.first_to_hide(6, {}) == -1);
  sink.input[2].payload.value.reset();
  CHECK(sink.first_to_hide(4, {"b 10004"}) == -1);
  CHECK(sink.first_to_hide(4, {"a 10001", "b 10004"}) == 4);
}

TEST_CASE("later input hides nothing in a log or in an aggregate", "[check]") {
  UpsertSink sink;
  sink.expected.output[observed_topic] =
      GENERATE(rows_of({"10001", "10002", "10003", "10004", "10005", "10006"}),
               rows_of({"a 30009", "b 30012"}));
  CHECK(sink.first_to_hide(4, {}) == -1);
}

TEST_CASE("a table needs a snapshot unless each record is a row or has a known successor",
          "[check]") {
  UpsertSink sink;
  sink.options.records_file = "records";
  const auto needs_snapshot = [&](const std::vector<std::string>& rows) {
    sink.expected.output[observed_topic] = rows_of(rows);
    return DeliveryJudge(sink.options, sink.input, sink.expected).needs_snapshot();
  };
  CHECK(!needs_snapshot({"a 10005", "b 10006"}));
  CHECK(!needs_snapshot({"u", "v", "w", "x", "y", "z"}));
  CHECK(needs_snapshot({"a paid", "b open"}));
  CHECK(needs_snapshot({"a 10005", "b open"}));
  for (TopicRecord& it : sink.input) it.payload.key.reset();
  CHECK(needs_snapshot({"10005", "10006"}));
  sink.options.records_file.clear();
  CHECK(!needs_snapshot({"a paid", "b open"}));
}

TEST_CASE("a stale row is right if every later record of its key is a dead letter", "[check]") {
  const UpsertSink sink;
  CHECK(sink.verdict({"a 10001", "b 10006"}, "a=10003 a=10005").empty());
  CHECK(sink.verdict({"a 10003", "b 10006"}, "a=10003 a=10005").empty());
  CHECK(sink.verdict({"a 10001", "b 10006"}, "a=10003") == "1 row wrong");
  CHECK(sink.verdict({"a 10001", "b 10006"}, "a=10005") == "unknown");
  CHECK(sink.verdict({"a 10003", "b 10006"}, "a=unreadable") == "unknown");
  CHECK(sink.verdict({"a 20004", "b 10006"}, "a=10005") == "unknown");
}

TEST_CASE("only the first deliveries of a key must be in order", "[check]") {
  Options options;
  const char* swapped = "a=10003 a=10001 a=10003";
  CHECK(delivered(options, "a=10001 a=10003", swapped).empty());
  options.is_ordered = true;
  CHECK(delivered(options, "a=10001 b=10002 a=10003", "b=10002 a=10001 a=10003 a=10001").empty());
  CHECK(summary_of(delivered(options, swapped, swapped)) == "1 key out of order");
  CHECK(summary_of(delivered(options, "a=x a=y", "a=y a=x a=y")) == "1 key out of order");
}

TEST_CASE("last-value ignores intermediate values and deleted keys", "[check]") {
  REQUIRE(judged(Comparison::last_value, "a=7 a=3 b=2 c=1 c").empty());
  REQUIRE(judged(Comparison::last_value, "a=3 b=2 a=1") == "1 record with a wrong value");
  REQUIRE(judged(Comparison::last_value, "a=3") == "1 record lost");
}

TEST_CASE("the comparison is relaxed for aggregates and merged partitions", "[check]") {
  REQUIRE(learned("a=11 b=13 a=12", "b=13 a=11 a=12") == "exact:");
  REQUIRE(learned("x=11 x=13 x=12", "x=13 x=11 x=12") == "any-order:");
  REQUIRE(learned("a=1 a=2 b=1", "b=1 a=2") == "last-value:");
  REQUIRE_THAT(learned("a=1 a=2", "a=2", Comparison::exact),
               Catch::Contains("try --compare last-value"));
}

TEST_CASE("a relay that fails without faults is not taken for an aggregate", "[check]") {
  REQUIRE(learned("a=11 a=12 b=13", "a=12 b=13") == "any-order:1 record lost");
  REQUIRE(learned("a=11 a=12 b=13", "a=11 a=12 a=12 b=13") == "any-order:1 record duplicated");
  REQUIRE(learned("a=11 a=12 b=13", "a=12 a=11 b=13") == "exact:1 key out of order");
}

TEST_CASE("output that depends on the time is no violation", "[check]") {
  REQUIRE_THAT(learned("a=11@5 a=12@5 b=13@5", "a=11@6 a=12@6 b=13@6"),
               Catch::StartsWith("two fault-free runs differ") && Catch::EndsWith("--verify"));
}

TEST_CASE("a changed row is wrong, and its finding has both values", "[check]") {
  const Findings findings = changed({"k1|5", "k2|7"}, {"k1|10", "k2|7"});
  REQUIRE(summary_of(findings) == "1 row wrong");
  REQUIRE(record_text(findings[0].record) == "k1|10");
  REQUIRE(findings[0].detail == "expected k1|5");
  REQUIRE(summary_of(changed({"k1 5"}, {"k1 9"}, Comparison::at_least_once)) == "1 row wrong");
  REQUIRE(summary_of(changed({"80"}, {"90"})) == "1 row wrong");
  REQUIRE(summary_of(changed({"5,k1", "6,k2"}, {"7,k1", "8,k2"})) == "2 rows wrong");
  REQUIRE(summary_of(changed({"a x 1", "a y 1", "b x 1"}, {"a x 2", "a y 1", "b x 1"})) ==
          "1 row wrong");
  REQUIRE(summary_of(changed({R"({"id":1,"sum":5})", R"({"id":2,"sum":5})"},
                             {R"({"id":1,"sum":5})", R"({"id":2,"sum":9})"})) == "1 row wrong");
}

TEST_CASE("rows with different keys are not taken for one changed row", "[check]") {
  REQUIRE(summary_of(changed({"pay k1 5", "pay k2 7"}, {"pay k3 9", "pay k2 7"})) ==
          "1 row lost, 1 row not in the fault-free output");
}

TEST_CASE("rows and records are counted apart", "[check]") {
  const Expectation expected{
      {{"out", log_of("a=1 b=2 c=3")}, {observed_topic, rows_of({"x", "y"})}},
      {{"out", Comparison::exact}, {observed_topic, Comparison::any_order}}};
  REQUIRE(summary_of(compare(expected, {{"out", log_of("a=1")}, {observed_topic, rows_of({"x"})}},
                             false)) == "2 records lost, 1 row lost");
}

TEST_CASE("an ignored field goes, and every other value stays as it is written", "[check]") {
  const auto kept = [](const std::string& value, const std::string& pattern) {
    return without_fields(Nullable(value), {pattern}).value();
  };
  REQUIRE(kept(R"({"n": 12345678901234567890123.50, "at": 1})", "at") ==
          R"({"n":12345678901234567890123.50})");
  REQUIRE(kept(R"({"id": 1, "meta": {"id": 2, "x": "}"}})", "meta.id") ==
          R"({"id":1,"meta":{"x":"}"}})");
  REQUIRE(kept(R"( [{"a": [ {"at": 1}, 2 , "]", [] ]}] )", "a.at") == R"([{"a":[{},2,"]",[]]}])");
  REQUIRE(kept(R"({"a.b": 1, "made_at": 2, "c": 3})", "*_at") == R"({"a.b":1,"c":3})");
  for (const std::string& other :
       std::vector<std::string>{"", "7", "at 5", R"({"at": )", std::string("{}\0\"", 4)})
    REQUIRE(kept(other, "at") == other);
  const std::string deep = std::string(5000, '[') + std::string(5000, ']');
  REQUIRE(kept(deep, "at") == deep);
}

TEST_CASE("runs that differ get the name of the field and the option for it", "[check]") {
  REQUIRE(
      advice_on({R"({"n":1,"at":5,"meta":{"id":"x"}})"}, {R"({"n":1,"at":6,"meta":{"id":"y"}})"})
          .ends_with("add --ignore-field at --ignore-field meta.id"));
  REQUIRE(advice_on({"k1|5|1700"}, {"k1|5|1800"})
              .find("word 3; if that is a time or a random id, remove it with --normalize") !=
          std::string::npos);
  REQUIRE(advice_on({R"({"sum":1})"}, {R"({"sum":2})"}).find("--ignore-field sum") ==
          std::string::npos);
}

TEST_CASE("a copy keeps the order of a key within each input partition", "[check]") {
  Expectation expected;
  expect_copies(log_of("a=1 a=2 b=3 | b=4"), "out", expected);
  const auto judge = [&](std::string_view actual) {
    return summary_of(compare(expected, {{"out", log_of(actual)}}, false));
  };
  REQUIRE(judge("b=4 b=3 | a=1 a=2").empty());
  REQUIRE(judge("a=2 a=1 b=3 b=4") == "1 key out of order");
  REQUIRE(judge("a=1 a=2 b=3") == "1 record lost");
}

TEST_CASE("generation -1 is worth a warning only for a member of a group", "[check]") {
  Profile profile;
  profile.api_versions[protocol::ApiKey::end_txn] = 3;
  profile.commits_without_generation = true;
  REQUIRE(warnings_about(profile, {}).empty());
  profile.api_versions[protocol::ApiKey::join_group] = 5;
  REQUIRE_THAT(warnings_about(profile, {}).at(0), Catch::Contains("generation -1"));
}

TEST_CASE("a replication factor that was given is not lowered in silence", "[check]") {
  Options options;
  options.cluster.broker_count = 3;
  const int factor = options.cluster.offsets_topic_replication_factor = GENERATE(3, 4);
  options.cluster.broker_config["offsets.topic.replication.factor"] = std::to_string(factor);
  CHECK(warnings_about({}, options).empty() == (factor == 3));
}

TEST_CASE("a shared transactional id is worth a warning only for members of a group", "[check]") {
  Profile profile;
  profile.contested_ids = {"relay"};
  REQUIRE(warnings_about(profile, {}).empty());
  profile.api_versions[protocol::ApiKey::join_group] = 5;
  REQUIRE(warnings_about(profile, {}).at(0).find("transactional.id relay") != std::string::npos);
}

TEST_CASE("a checkpoint is assumed only if Kafka's offsets are not the position", "[check]") {
  using protocol::ApiKey;
  Profile profile;
  profile.api_versions = {{ApiKey::end_txn, 3}, {ApiKey::offset_commit, 8}};
  profile.first_fetched_offsets = {{{"in", 0}, 0}, {{"in", 1}, 0}};
  REQUIRE(profile.commits_from_checkpoint());
  profile.api_versions[ApiKey::offset_fetch] = 8;
  profile.transactional_ids = {"job-0", "job-1"};
  REQUIRE_FALSE(profile.commits_from_checkpoint());
  profile.transactional_ids.insert("job-2");
  REQUIRE(profile.commits_from_checkpoint());
  profile.api_versions[ApiKey::txn_offset_commit] = 3;
  REQUIRE_FALSE(profile.commits_from_checkpoint());
}

TEST_CASE("a log is summed up by its errors, not by stack frames and braces", "[check]") {
  std::istringstream log(
      "started\nsend failed: fenced\n    at send (a.js:1)\n  errors: [\n  code: 90\n  retry: "
      "no\n}\n");
  const LogExcerpt excerpt = excerpt_of(log);
  REQUIRE(excerpt.headline == "send failed: fenced");
  REQUIRE(join(excerpt.lines, "|") == "send failed: fenced|code: 90|retry: no");
}

TEST_CASE("markup and characters that XML forbids are escaped", "[check]") {
  REQUIRE(escape_markup("<a \"&\">\n\x1b\xff\xef\xbf\xbf") ==
          "&lt;a &quot;&amp;&quot;&gt;\n\\x1b\\xff\\xef\\xbf\\xbf");
}

TEST_CASE("a value with tabs or line breaks is shown as text, and binary data is not", "[check]") {
  CHECK(payload_text({"k", "a\tb\n"}) == "k=a\\tb\\n");
  CHECK(payload_text({"k", "a\x01"}) == "k=0x6101");
}

}  // namespace
}  // namespace fencepost::check
