// Each rule for a cause, on a history that shows its condition and on a similar one that does not.
#include "protocol/base/random.h"
#include "protocol/base/text.h"
#include "protocol/frames.h"
#include "protocol/messages/list_offsets.h"
#include "protocol/messages/produce.h"
#include "tools/check/cause/diagnosis.h"
#include "tools/check/cause/rules.h"
// Last, because it replaces CHECK.
#include "tests/catch.h"

namespace fencepost::check {
namespace {

// A run with the one input record k=100001 at in-0@5. A step of its script has a process if that
// changes, a verb, and words for what is unusual.
class ScriptedRun {
 public:
  ScriptedRun(const std::string& setting, const std::string& script)
      : words_(split_at(setting, ' ')) {
    if (!has("source")) options_.inputs = {{"in", 1, 1}};
    options_.outputs = {"out"};
    topics_["in"] = {{{"in", 0}, payload_, 0, 5}};
    profile_.api_versions[Api::end_txn] = 3;
    if (!has("checkpoint")) profile_.api_versions[Api::txn_offset_commit] = 3;
    profile_.commits_one_too_low = has("one-too-low");
    profile_.commits_all_offsets = !profile_.commits_one_too_low;
    if (has("chain"))
      profile_.read_topics = profile_.written_topics = profile_.committed_topics = {"mid"};
    if (has("stateful")) {
      profile_.written_topics = {"out"};
      topics_["in"].push_back({{"in", 0}, {"k", "100000"}, 0, 4});
    }
    const Harm harm = has("lost")       ? Harm::lost
                      : has("twice")    ? Harm::duplicated
                      : has("aborted")  ? Harm::aborted
                      : has("rejected") ? Harm::rejected
                      : has("wrong")    ? Harm::wrong_value
                                        : Harm::reordered;
    findings_ = {{harm, {{has("row") ? observed_topic : "out", 0}, payload_}}};
    if (has("rejected")) findings_[0].record = {};
    if (has("stale")) {
      findings_[0].is_final = true;
      topics_["in"].insert(topics_["in"].begin(), {{"in", 0}, {"k", "100000"}, 0, 4});
      findings_[0].overtaken = std::exchange(findings_[0].record.payload, {{}, "k 100000"});
    }
    if (has("parked")) findings_[0].found_in = {"parked"};
    for (const std::string& step : split_at(script, ',')) add_step(trimmed(step));
  }

  [[nodiscard]] Violation violation() const {
    return {options_, profile_, faults_, findings_, history_, topics_};
  }

 private:
  using Api = protocol::ApiKey;

  [[nodiscard]] bool has(const std::string& word) const {
    return std::ranges::count(words_, word) > 0;
  }
  [[nodiscard]] TopicPartition partition_or(const char* usual) const {
    if (has("out-0") || has("out-1")) return {"out", has("out-1") ? 1 : 0};
    return {has("mid") ? "mid" : has("parked") ? "parked" : usual, 0};
  }

  void add_step(std::string_view step) {
    words_ = split_at(step, ' ');
    if (words_[0].size() == 2) process_ = words_[0];
    Entry& entry = *history_.emplace_back(std::make_shared<Entry>());
    entry.at = milliseconds(std::ssize(history_));
    entry.process = process_;
    entry.slot = process_[0] == 'A' ? Slot::a : Slot::b;
    entry.is_sigterm = has("sigterm");
    if (has("abandoned")) entry.abandoned_at = history_.front()->at;
    if (has("unsent") || has("unanswered")) entry.note_closed(has("unanswered"));
    if (has("fault")) faults_ = parse_faults(words_.back()).value();
    if (has("fault") || has("sigterm"))
      entry.kind = has("fault") ? EntryKind::fault : EntryKind::lifecycle;
    else if (has("call") || has("sql"))
      make_call(entry);
    else
      make_request(entry);
  }

  void make_call(Entry& entry) const {
    entry.kind = EntryKind::exchange;
    entry.dependency = "db";
    entry.exchange = has("sql") ? words_[1] : has("get") ? "GET-/a" : "POST-/a";
    entry.call = {.protocol = has("sql") ? Protocol::postgres : Protocol::http,
                  .data = has("other")   ? "100002"
                          : has("older") ? "100000"
                                         : "100001",
                  .effect = has("refused") ? Effect::refused
                            : has("open")  ? Effect::uncommitted
                                           : Effect::done};
  }

  void make_request(Entry& entry) {
    const std::map<std::string, Api> verbs{{"fetch", Api::fetch},
                                           {"write", Api::produce},
                                           {"commit", Api::offset_commit},
                                           {"offsets", Api::txn_offset_commit},
                                           {"end", Api::end_txn},
                                           {"position", Api::offset_fetch},
                                           {"lookup", Api::list_offsets},
                                           {"init", Api::init_producer_id},
                                           {"heartbeat", Api::heartbeat},
                                           {"join", Api::join_group},
                                           {"sync", Api::sync_group},
                                           {"acquire", Api::share_fetch},
                                           {"accept", Api::share_acknowledge},
                                           {"reject", Api::share_acknowledge}};
    auto& request = entry.request;
    auto& response = entry.response.emplace();
    request.api_key = verbs.at(words_[words_[0] == process_ ? 1 : 0]);
    request.partitions =
        response.partitions = {{partition_or(has("write") ? "out" : "in"),
                                parse_number<std::int64_t>(words_.back()).value_or(6)}};
    request.generation = has("unfenced") ? -1 : 1;
    request.is_read_committed = !has("uncommitted");
    if (has("txn") || has("offsets") || has("end") || has("init")) request.transactional_id = "t";
    if (has("end")) request.is_commit = !has("abort");
    if (has("refused")) response.error = protocol::ErrorCode::unknown_server_error;
    if (has("retriable")) response.error = protocol::ErrorCode::kafka_storage_error;
    if (has("expelled")) response.error = protocol::ErrorCode::unknown_member_id;
    if (has("anew")) response.error = protocol::ErrorCode::member_id_required;
    if (has("write")) response.partitions[0].error = response.error;
    if (has("other-group")) request.group_id = "other";
    if (has("idempotent")) {
      request.producer_id = has("renewed") ? 2 : 1;
      request.producer_epoch = has("bumped") ? 1 : 0;
      request.partitions[0].base_sequence = (has("midway") ? 5 : 0) + (has("other") ? 1 : 0);
    }
    if (has("out-of-range")) response.error = protocol::ErrorCode::offset_out_of_range;
    if (has("fetch")) request.partitions[0].offset = has("behind") ? 6 : 0;
    if (has("fetch") && entry.succeeded())
      entry.fetched = {{partition_or("in"), 0, response.partitions[0].offset.value_or(0)}};
    if (has("acquire") || has("accept") || has("reject")) make_share_request(entry);
    if (has("unstable")) entry.unstable = {{partition_or("in"), 2}};
    if (has("lookup")) {
      protocol::ListOffsetsRequest lookup;
      lookup.topics.emplace_back().name = partition_or("in").topic;
      lookup.topics[0].partitions.emplace_back().timestamp = has("earliest") ? -2 : -1;
      entry.frame = protocol::encode_request(lookup, 5, 0, "").flatten();
    }
    if (has("fetch")) profile_.read_topics.insert(partition_or("in").topic);
    if (has("write")) response.partitions[0].offset = write(entry);
    if (has("no-response")) entry.response.reset();
  }

  void make_share_request(Entry& entry) const {
    using enum protocol::AcknowledgeType;
    const std::int64_t offset = has("other") ? 6 : 5;
    entry.request.partitions.clear();
    if (has("acquire"))
      entry.fetched = {{{"in", 0}, offset, offset + 1}};
    else
      entry.acknowledged = {{{"in", 0}, offset, offset, has("accept") ? accept : reject}};
  }

  std::optional<std::int64_t> write(Entry& entry) {
    const Payload payload = has("other")   ? Payload{"j", "7"}
                            : has("older") ? Payload{"k", "100000"}
                            : has("total") ? Payload{"k", "7"}
                                           : payload_;
    const std::vector<protocol::NewRecord> records{
        {0, to_optional_bytes(payload.key), to_optional_bytes(payload.value), {}}};
    protocol::ProduceRequest request;
    request.topic_data.emplace_back().partition_data.push_back(
        {0, protocol::Records{protocol::build_batch({}, records)}, {}});
    entry.frame = protocol::encode_request(request, 8, 0, "").flatten();
    entry.acks = has("acks=1") ? 1 : -1;
    if (has("refused")) return std::nullopt;
    RecordList& log = topics_[partition_or("out").topic];
    if (has("gone")) return 99;
    log.push_back({partition_or("out"), payload, 0, std::ssize(log)});
    return log.back().offset;
  }

  Payload payload_{"k", "100001"};
  std::vector<std::string> words_;
  std::string process_ = "A1";
  Options options_;
  Profile profile_;
  Faults faults_;
  Findings findings_;
  History history_;
  Output topics_;
};

struct RuleExample {
  std::string_view id;
  const char* setting;
  std::string_view script;  // with [what shows the cause|what does not]

  [[nodiscard]] ScriptedRun run(bool shows_cause) const {
    const std::vector<std::string> head = split_at(script, '[');
    const std::vector<std::string> tail = split_at(head.at(1), ']');
    return {setting, head[0] + split_at(tail[0], '|').at(shows_cause ? 0 : 1) + tail.at(1)};
  }
};

const std::initializer_list<RuleExample> rule_examples = {
    {"late-end-txn", "lost", "fetch, write txn gone[, fault late-duplicate:before:EndTxn|]"},
    {"read-uncommitted", "aborted", "fetch[ uncommitted|]"},
    {"aborted-list-order", "aborted", "fault [unsorted-aborts|aborted-input], fetch"},
    {"aborted-records-delivered", "aborted", "fetch[| uncommitted]"},
    {"reset-skips-input", "lost", "fetch out-of-range, lookup [9|0]"},
    {"starts-at-latest", "lost", "position [-1|5], lookup 9"},
    {"offset-gaps", "lost", "fault compacted-input, [|fetch, ]commit"},
    {"offset-off-by-one", "twice one-too-low", "fetch, write, commit [5|4], A2 fetch, write"},
    {"offset-off-by-one", "lost", "fetch, A2 position 5, fetch [behind |]9, commit 9"},
    {"set-aside", "lost parked", "fetch, write parked, commit[|, fetch parked]"},
    {"unreplicated-write", "lost", "fetch, write acks=1 [gone|refused], commit"},
    {"batch-overtaken", "lost",
     "fetch, write idempotent refused retriable, write idempotent other[| renewed], commit"},
    {"batch-overtaken", "lost source",
     "write idempotent refused[ retriable|], write idempotent other"},
    {"acknowledged-before-work", "lost", "acquire, accept[| other], write unsent gone"},
    {"acknowledged-before-work", "lost row", "acquire, call[ refused|], accept"},
    {"record-rejected", "lost", "acquire, write refused, [reject|accept]"},
    {"delivery-limit", "lost", "acquire, write refused, acquire, write refused[|, accept]"},
    {"share-redelivery", "twice", "acquire, write, A2 acquire[| other], write"},
    {"commit-after-failed-send", "lost", "fetch, write txn refused, offsets, end[| abort]"},
    {"checkpoint-commit-refused", "lost checkpoint",
     "fetch, write txn gone, end refused[|, fetch]"},
    {"offsets-outside-transaction", "twice",
     "fetch, write txn, [|offsets, ]end, A2 fetch, write txn, end, commit"},
    {"no-rewind", "lost", "fetch, write txn gone, end abort, [|fetch, ]offsets, end"},
    {"dropped-rest-of-poll", "wrong row stale", "fetch, call older[ refused|], commit"},
    {"dropped-rest-of-poll", "lost row stateful",
     "fetch, call older refused, commit[|, A2 position]"},
    {"dropped-rest-of-poll", "lost row stateful",
     "fetch, call older refused, commit refused, [|fetch, ]commit"},
    {"dropped-rest-of-poll", "lost row stateful",
     "fetch, call older refused, [|call older, ]commit"},
    {"dropped-rest-of-poll", "lost row stateful",
     "fetch, call older refused, [write older parked|call older], commit"},
    {"dropped-rest-of-poll", "lost row stateful",
     "fetch, call older unanswered, [|call older, ]commit"},
    {"dropped-rest-of-poll", "lost", "fetch, commit [refused |]5, commit"},
    {"unacknowledged-output", "lost", "fetch, [write refused|sigterm], commit"},
    {"offsets-before-effect", "lost row", "fetch, [commit, call unsent|call unsent, commit]"},
    {"gave-up", "lost row", "fetch, call unsent, call unsent, [|call, ]commit"},
    {"gave-up", "lost row", "fetch, call refused, commit, call refused[ abandoned|]"},
    {"set-aside", "lost row parked", "fetch, call refused, write parked, [|call refused, ]commit"},
    {"error-ignored", "lost row", "fetch, call refused, [|call, ]commit"},
    {"error-ignored", "wrong row stale", "fetch, call other refused, [|call, ]commit"},
    {"effect-missing", "wrong row stale", "fetch, call older, [|call, ]sigterm, commit"},
    {"offsets-ahead-of-output", "lost",
     "fetch, offsets, end, write txn gone[ unsent|], A2 position"},
    {"request-lost", "lost row", "fetch, call unsent, [|fetch, ]commit"},
    {"separate-writes", "lost row",
     "fetch, sql INSERT-a[| open], sql INSERT-b unsent, A2 fetch, sql INSERT-a, commit"},
    {"skipped-on-redelivery", "lost",
     "fetch, write txn gone, A2 fetch, [|write txn refused, ]offsets, end"},
    {"skipped-on-redelivery", "lost",
     "fault [kill|burst+kill], fetch, call get other refused, A2 fetch, commit"},
    {"stale-write", "wrong row stale", "fetch, B1 fetch, call, A1 call older[| refused]"},
    {"stale-write", "wrong row stale", "fetch, call, call older, [|call, ]commit"},
    {"source-resends", "twice source", "write[| refused], A2 write"},
    {"response-lost", "twice row", "fetch, call [unanswered|unsent], call, commit"},
    {"send-repeated", "twice", "fetch, write unanswered, [|A2 fetch, ]write"},
    {"batch-repeated", "twice row", "fetch, call, call other[ refused|], call"},
    {"unfenced-writer", "twice", "fetch, [B1 fetch, write, A1 write|write, B1 fetch, write]"},
    {"unfenced-effect", "twice row", "fetch, [B1 fetch, call, A1 call|call, B1 fetch, call]"},
    {"no-transaction", "twice", "fetch, write[| txn, end], A2 fetch, write"},
    {"effect-repeated", "twice row", "fetch, call[| unsent], A2 fetch, call"},
    {"checkpoint-mismatch", "twice checkpoint",
     "fetch, write txn, end, [A2 fetch, |]write txn, end"},
    {"offsets-read-before-init", "twice",
     "fetch, B1 position 5, A1 write txn, offsets, end, B1 init, [|position 5, ]fetch, write txn, "
     "offsets, end"},
    {"output-without-offsets", "twice",
     "fetch, write txn, [|offsets, ]end, A2 fetch, write txn, offsets, end"},
    {"offsets-incomplete", "twice",
     "fetch, write txn, offsets [3|6], end, A2 fetch, write txn, offsets, end"},
    {"no-generation", "twice",
     "fetch, B1 fetch, write txn, offsets, end, A1 write txn, offsets[ unfenced|], end"},
    {"reset-despite-offset", "twice",
     "fetch, write txn, offsets, end, A2 position [6|-1], lookup 0, fetch, write txn, offsets, "
     "end"},
    {"commit-across-rebalance", "twice",
     "fetch, [write txn, sync|sync, write txn], offsets, end, fetch, write txn, offsets, end"},
    {"commit-outcome-unknown", "twice",
     "fetch, write txn, offsets, end unanswered, [|A2 fetch, ]write txn, offsets, end"},
    {"unstable-offsets", "twice",
     "fetch, write txn, offsets, [B1 position 5, A1 end|end, B1 position 5], B1 fetch, write txn, "
     "offsets, end"},
    {"reprocessed", "twice", "fetch, write txn, offsets, end, [fetch, |]write txn, offsets, end"},
    {"offsets-ahead-of-output", "lost", "fetch, [sigterm, commit|commit, sigterm]"},
    {"offsets-ahead-of-output", "lost", "[fetch, commit, sync|sync, fetch, commit]"},
    {"effect-missing", "lost row", "fetch, [|call, ]commit, A2 position"},
    {"reordered", "reordered", "fetch, [write refused, |]write"},
    {"read-uncommitted", "twice chain",
     "fetch, write mid txn gone, A2 fetch, write mid txn, offsets, end, fetch mid uncommitted "
     "[100|6], write, write"},
    {"read-uncommitted", "twice chain",
     "fetch, write mid txn, offsets, end, fault open-state:before:Produce, fetch mid unstable[ "
     "uncommitted|], write, write"},
    {"lookup-failed", "wrong", "fetch, call get other refused, [|call get other, ]write, commit"},
    {"restored-aborted", "rejected stateful",
     "fetch, write txn gone, A2 fetch, fetch out-0 uncommitted 100, [|fetch out-0 100, ]write "
     "total"},
    {"restored-aborted", "wrong stateful",
     "fetch, write txn gone, A2 fetch, fetch out-0 uncommitted [100|6], write total"},
    {"restore-ended-early", "rejected stateful",
     "write total, A2 fetch, lookup out-0 [|earliest ]0, write"},
    {"restore-ended-early", "wrong stateful",
     "write other, write total, A2 fetch, fetch out-0 1, [|fetch out-0 2, ]write"},
    {"restored-other-partition", "wrong stateful",
     "write total out-1, A2 fetch, fetch [out-0|out-1], write out-1"},
    {"restored-other-partition", "rejected stateful",
     "write total [out-1|out-0], A2 fetch, fetch out-0, fetch out-1, write"},
    {"state-not-restored", "rejected stateful",
     "B1 fetch out-0, write total, A1 fetch, [|fetch out-0, ]write"},
    {"state-not-restored", "wrong", "write other, [A2 |]fetch, write txn, offsets, end"},
};

TEST_CASE("a rule names its cause only if the history shows its condition", "[check]") {
  for (const CauseRule& rule : cause_rules) {
    INFO(rule.id);
    CHECK(std::ranges::count(rule_examples, rule.id, &RuleExample::id) > 0);
    for (const RuleExample& example : rule_examples) {
      if (example.id != rule.id) continue;
      CHECK(diagnose(example.run(true).violation()).id == std::string(rule.id));
      const ScriptedRun similar = example.run(false);
      const Violation violation = similar.violation();
      for (const Journey& journey : follow(violation))
        CHECK_FALSE(rule.explain(journey).has_value());
    }
  }
}

TEST_CASE("without evidence, the cause is unknown and the history is still told", "[check]") {
  const Diagnosis found = diagnose(ScriptedRun("lost", "fault kill, fetch, commit").violation());
  CHECK((found.id == unknown_cause && !found.is_shown));
  CHECK(join(found.story, "; ") ==
        "k=100001 at in-0@5; A1 fetched it; A1 committed offset 6, which passes it; no write or "
        "call with it was seen");
}

TEST_CASE("a rewind may be the client's only if an offset reset was pending", "[check]") {
  for (const auto& [start, fits] : {std::pair{"B1 position -1", true},
                                    {"B1 position -1, fetch mid", true},
                                    {"B1 position -1, fetch", false},
                                    {"B1 position mid -1", false},
                                    {"B1 position 0", false},
                                    {"A1 position -1", false}}) {
    const std::string script = std::string(start) +
                               ", A1 fetch, write txn, offsets, end, B1 position 6, lookup 0, "
                               "fetch, write txn, offsets, end";
    CAPTURE(script);
    const Diagnosis found = diagnose(ScriptedRun("twice", script).violation());
    CHECK(found.id == "reset-despite-offset");
    CHECK(found.fits_client_race == fits);
  }
}

TEST_CASE("a reset may be the client's if it outlives the consumer's membership", "[check]") {
  const char* const race = "heartbeat expelled, join anew, lookup 0";
  for (const auto& [start, thaw, fits] :
       {std::tuple{"position -1", race, true},
        {"position -1, fetch mid", race, true},
        {"position -1, fetch", race, false},
        {"position 0", race, false},
        {"position -1", "heartbeat expelled, lookup 0, fetch, join anew", false},
        {"position -1", "heartbeat expelled, join anew", false},
        {"position -1", "join anew, lookup 0", false},
        {"position -1", "heartbeat expelled other-group, join anew other-group, lookup 0",
         false}}) {
    const std::string script = std::string(start) + ", B1 fetch, write txn, offsets, end, A1 " +
                               thaw + ", fetch, sync, position 6, write txn, offsets, end";
    CAPTURE(script);
    const Diagnosis found = diagnose(ScriptedRun("twice", script).violation());
    CHECK((found.id == "reset-despite-offset") == fits);
    CHECK(found.fits_client_race == fits);
  }
}

TEST_CASE("a reordering blames the first batch only if the broker accepted a gap", "[check]") {
  for (const auto& [writes, has_gap] :
       {std::pair{"write idempotent refused, write idempotent other", true},
        {"write idempotent renewed refused, write idempotent refused, write idempotent other",
         true},
        {"write idempotent refused, write idempotent other unanswered no-response", true},
        {"write idempotent refused, write idempotent other unsent no-response gone", false},
        {"write idempotent midway refused, write idempotent midway other unanswered no-response "
         "gone",
         false},
        {"write idempotent bumped refused, write idempotent bumped other unanswered no-response "
         "gone",
         false},
        {"write idempotent refused, write idempotent other bumped", false},
        {"write idempotent refused, write idempotent other refused", false},
        {"write idempotent refused retriable, write idempotent, write idempotent other", false},
        {"write idempotent txn gone, write idempotent txn other gone, end abort", false},
        {"write refused, write other", false}}) {
    CAPTURE(writes);
    const std::string script = "fetch, " + std::string(writes) + ", A2 fetch, write";
    const Diagnosis found = diagnose(ScriptedRun("reordered", script).violation());
    CHECK(found.id == "reordered");
    CHECK((found.text.find("first delivery to each partition") != std::string::npos) == has_gap);
  }
}

TEST_CASE("a commit that left the record out is a part of its history", "[check]") {
  CHECK(diagnose(ScriptedRun("twice row", "fetch, commit 3, A2 fetch").violation()).story.at(2) ==
        "A1 committed offsets that do not pass it");
}

TEST_CASE("the results of two records are not taken for one that was repeated", "[check]") {
  for (const char* script :
       {"fetch, write txn total, offsets 5, end, A2 fetch, write txn total, offsets, end",
        "fetch, write txn total, write txn, offsets, end unanswered",
        "fetch, write txn other, write txn, offsets, end unanswered",
        "fetch, write total, A2 fetch, write total, commit"}) {
    CAPTURE(script);
    const Diagnosis found = diagnose(ScriptedRun("rejected stateful", script).violation());
    CHECK(found.id == unknown_cause);
    CHECK(join(found.story, "; ").find("times") == std::string::npos);
  }
}

TEST_CASE("a batch does not deliver its records before the fetch offset", "[check]") {
  const ScriptedRun run("lost", "fetch, commit, A2 fetch behind 9");
  CHECK(follow(run.violation()).at(0).fetches.size() == 1);
}

TEST_CASE("in a chain, the rules apply to the stage that went wrong", "[check]") {
  const auto blamed = [](const char* setting, const char* script) {
    const Diagnosis found = diagnose(ScriptedRun(setting, script).violation());
    return found.stage + ": " + found.id;
  };
  CHECK(blamed("lost chain", "fetch, write mid refused, commit") ==
        "in -> mid: unacknowledged-output");
  CHECK(blamed("lost chain",
               "fetch, write mid refused, write mid, commit, fetch mid, sigterm, commit mid") ==
        "mid -> out: offsets-ahead-of-output");
  CHECK(blamed("twice chain",
               "fetch, write mid, A2 fetch, write mid, commit, fetch mid, write txn, write txn, "
               "offsets mid, end") == "in -> mid: no-transaction");
  CHECK(blamed("twice chain",
               "fetch, write mid txn, offsets, end, fetch mid, write, A2 fetch mid, write, commit "
               "mid") == "mid -> out: no-transaction");
  // A zombie of the first stage aborts its copy after the second stage has got the record.
  CHECK(blamed("twice chain",
               "B1 fetch, write mid txn, offsets, end, fetch mid, write, A1 write mid txn gone, "
               "end abort, fetch mid, write, commit mid") == "mid -> out: no-transaction");
}

TEST_CASE("any history gets a diagnosis with its evidence in order", "[check]") {
  std::vector<std::string> steps{"write mid", "fetch mid", "commit mid"};
  for (const RuleExample& example : rule_examples)
    for (const std::string& step : split_at(example.script, ','))
      if (step.find_first_of("[|]") == std::string::npos) steps.push_back(step);
  Random random(1);
  for (int round = 0; round < 2000; ++round) {
    std::string script = "sync";
    for (auto count = random.below(12); count > 0; --count)
      script += "," + steps[random.below(steps.size())];
    const std::string setting =
        std::data(rule_examples)[random.below(rule_examples.size())].setting;
    CAPTURE(setting, script);
    const ScriptedRun run(setting + (round % 3 == 0 ? " chain" : ""), script);
    const Diagnosis found = diagnose(run.violation());
    REQUIRE(found.is_shown == (found.id != unknown_cause));
    REQUIRE(std::ranges::is_sorted(found.evidence, {}, &Entry::at));
  }
}

}  // namespace
}  // namespace fencepost::check
