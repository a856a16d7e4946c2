// The built-in guarantees hold on every emulated release, and find the injected defects through
// requests alone.
#include <algorithm>
#include <filesystem>
#include <set>

#include "tests/effort.h"
#include "tests/tools/scenario/hidden_cluster.h"
#include "tests/tools/scenario/missing_fences.h"
#include "tests/tools/scenario/scenario_text.h"
#include "tools/scenario/guest/cluster_offer.h"
#include "tools/scenario/run/world_choice.h"
#include "tools/scenario/stage/stage.h"
#include "tools/scenario/verdict/guarantee_verdict.h"

#include "tests/catch.h"

namespace fencepost::scenario {
namespace {

std::vector<VariantResult> results_of(const Scenario& file, const RunOptions& options = {}) {
  Report report(ReportMode::quiet, false, [](std::string_view) {});
  run_scenario(file, options, report);
  return report.results();
}

GuaranteeVerdict verdict_on(const Scenario& file, const RunOptions& options = {}) {
  return judge_guarantee(file, results_of(file, options));
}

Scenario guarantee_named(const std::string& name) {
  return from_file("scenarios/guarantees/" + name + ".yaml");
}

std::set<std::string> guarantee_names() {
  const std::filesystem::path folder = FENCEPOST_SOURCE_ROOT "/scenarios/guarantees";
  std::set<std::string> names;
  for (const auto& it : std::filesystem::recursive_directory_iterator(folder))
    if (it.path().extension() == ".yaml")
      names.insert(it.path().lexically_relative(folder).replace_extension());
  return names;
}

TEST_CASE("Only an expectation about the transaction can break a guarantee", "[guarantees]") {
  const auto judged = [](const std::string& error, const std::string& keys) {
    return verdict_on(in_a_small_world(
        "guarantee: {source: s, cost: harm}\n",
        (error.empty() ? "" : "  - error: {api: Produce, count: -1, error: " + error + "}\n") +
            "  - {P.produce: {to: a-0, value: v}, retry: false" + keys + "}\n"));
  };
  const std::string fenced = ", expect: INVALID_PRODUCER_EPOCH";
  CHECK(judged("INVALID_PRODUCER_EPOCH", fenced).standing == Standing::holds);
  CHECK(judged("", fenced).standing == Standing::broken);
  CHECK(judged("", fenced + ", note: Why").reason.ends_with("actual NONE. Why"));
  CHECK(judged("", fenced).cost == "harm");
  CHECK(judged("", ", expect: {offset: 7}").cost == "harm");
  CHECK(contains(judged("INVALID_RECORD", fenced).cost, "is rejected, but"));
  CHECK(contains(judged("INVALID_RECORD", ", expect: NONE").cost, "fails or stalls"));
  CHECK(judged("INVALID_RECORD", "").standing == Standing::not_checked);
  CHECK(judged("", fenced + ", premise: p").standing == Standing::not_checked);
  for (const char* error : {"TOPIC_AUTHORIZATION_FAILED", "NOT_ENOUGH_REPLICAS"})
    CHECK(judged(error, fenced).standing == Standing::not_checked);
}

TEST_CASE("A known bug excuses only its own result, in its own variant", "[guarantees]") {
  const auto judged = [](const std::string& keys, const std::string& later = "") {
    return verdict_on(in_a_small_world(
        "guarantee: {source: s, cost: c}\nvariants: [{name: x}, {name: y}]\n",
        "  - {P.produce: {to: a-0, value: v}, note: Why, " + keys + "}\n" + later));
  };
  const std::string bug = "expect: {offset: 7}, known_bug: {offset: 0}";
  CHECK(judged(bug).standing == Standing::known_bug);
  CHECK(judged(bug).reason.ends_with(". Why"));
  CHECK(judged(bug, "  - {R.read: a-0, expect: {records: []}}\n").standing == Standing::broken);
  CHECK(judged("expect: {offset: 0}, known_bug: NONE").standing == Standing::holds);
  CHECK(judged("expect: {offset: 7}, known_bug: {offset: 8}").standing == Standing::broken);
  const GuaranteeVerdict other = judged("expect: {offset: 7}, known_bug: {x: {offset: 0}}");
  CHECK(other.standing == Standing::broken);
  CHECK(other.variants == std::vector<std::string>{"y"});
  CHECK(contains(errors_of("  - {R.read: a-0, known_bug: NONE}\n"), "needs 'expect'"));
  CHECK(contains(errors_of("  - {R.read: a-0, expect: NONE, note: n, known_bug: {record: []}}\n"),
                 "records"));
}

TEST_CASE("The worst variant decides a guarantee, in either order", "[guarantees]") {
  const Scenario file = in_a_small_world("guarantee: {source: s, cost: c}\n", "  - note: n\n");
  using Kind = VariantResult::Failure::Kind;
  const std::vector<std::pair<VariantResult, Standing>> rows{
      {{.file = "f", .variant = "v", .skipped = "s", .is_offered = false}, Standing::not_offered},
      {{.file = "f", .variant = "v"}, Standing::holds},
      {{.file = "f", .variant = "v", .known_bug = "b"}, Standing::known_bug},
      {{.file = "f", .variant = "v", .skipped = "s"}, Standing::not_checked},
      {{.file = "f", .variant = "v", .unchecked = "u"}, Standing::not_checked},
      {{.file = "f", .variant = "v", .failure = {Kind::run}}, Standing::not_checked},
      {{.file = "f", .variant = "v", .failure = {Kind::property}}, Standing::broken}};
  for (std::size_t i = 0; i < rows.size(); ++i)
    for (std::size_t j = 0; j < rows.size(); ++j)
      CHECK(judge_guarantee(file, std::vector{rows[i].first, rows[j].first}).standing ==
            rows[std::max(i, j)].second);
  CHECK(judge_guarantee(file, {}).standing == Standing::not_checked);
}

std::string skipped_on(const std::string& cluster, const std::string& head,
                       const std::string& step = "note: n") {
  const auto file = [&step](const std::string& keys) {
    return parsed("title: t\ntopics: {a: {}}\n" + keys + "\nsteps:\n  - P.read: a-0\n  - " + step);
  };
  RunOptions options;
  options.bootstrap.emplace_back();
  options.offer =
      std::make_shared<ClusterOffer>(simulated_offer(cluster_settings(file(cluster), {}, {}, {})));
  const Scenario wanted = file(head);
  return skip_reason(wanted, wanted.variants[0], options).value_or("");
}

TEST_CASE("A variant runs on an existing cluster only if that matches it", "[guarantees]") {
  for (const minibroker::Era& real : minibroker::eras())
    for (const minibroker::Era& wanted : minibroker::eras())
      CHECK(skipped_on("as_version: " + real.name, "as_version: " + wanted.name).empty() ==
            (real.name == wanted.name));
  const std::string older = "features: {transaction.version: 1}";
  const std::string hour = "settings: {transaction.max.timeout.ms: 1h}";
  for (const std::string& head : {older, hour, std::string("brokers: 3")}) {
    CHECK(skipped_on(head, head).empty());
    CHECK(skipped_on(head, "").empty());
    CHECK(contains(skipped_on("", head), "it needs"));
  }
  CHECK(contains(skipped_on("settings: {transaction.max.timeout.ms: 5}", hour), "cluster has 5"));
  CHECK(contains(skipped_on(older, "as_version: 4.4"), "transaction.version 2"));
  CHECK(skipped_on("as_version: 3.9", "needs: {EndTxn: 4}").empty());
  CHECK(skipped_on("as_version: 3.9", "needs: {EndTxn: 5}") == "it needs EndTxn v5");
}

TEST_CASE("An existing cluster runs the fault rules that match only actors", "[guarantees]") {
  for (const std::string rule : {"EndTxn", "Fetch", "AddPartitionsToTxn, actor: P"})
    CHECK(skipped_on("", "", "drop: {api: " + rule + "}").empty());
  for (const std::string rule :
       {"WriteTxnMarkers", "AddPartitionsToTxn", "Fetch", "EndTxn, broker: 1"})
    CHECK(contains(skipped_on("brokers: 2", "brokers: 2", "drop: {api: " + rule + "}"), "--kafka"));
}

TEST_CASE("Mistakes in the keys of a guarantee are named", "[guarantees]") {
  CHECK(contains(errors_of("  - note: n\n", "needs: {EndTx: 3}\n"), "EndTxn"));
  CHECK(contains(errors_of("  - note: n\n", "needs: {EndTxn: new}\n"), "whole number"));
  CHECK(contains(errors_of("  - note: n\n", "needs: EndTxn\n"), "has to be a map"));
  CHECK(contains(errors_of("  - note: n\n", "guarantee: KIP-98\n"), "cost"));
}

TEST_CASE("No guarantee is broken on an emulated release", "[guarantees]") {
  const std::vector<minibroker::Era> eras = minibroker::eras();
  std::size_t turn = 0;
  for (const std::string& name : guarantee_names()) {
    const Scenario file = guarantee_named(name);
    for (const minibroker::Era& era : eras) {
      if (++turn % tests::stride() != 0) continue;
      RunOptions options;
      options.as_version = era.name;
      const GuaranteeVerdict verdict = verdict_on(file, options);
      INFO(name << " on " << era.name << ": " << verdict.reason);
      if (name == "20-zombie-offsets" && !era.has_new_group_coordinator)
        CHECK(verdict.standing == Standing::known_bug);
      else
        CHECK(verdict.standing <= Standing::holds);
      CHECK((verdict.standing == Standing::holds || !era.has_transaction_version));
    }
  }
}

TEST_CASE("Each variant of each guarantee is broken where its fence is missing", "[guarantees]") {
  for (const std::string& name : guarantee_names()) {
    Scenario file = guarantee_named(name);
    for (const Variant& variant : std::exchange(file.variants, {})) {
      INFO(name << " " << variant.name);
      file.variants = {variant};
      file.defect.reset();
      for (const MissingFence& it : missing_fences) {
        if (it.guarantee != name || (!it.variant.empty() && it.variant != variant.name)) continue;
        file.defect = it.defect;
        const std::vector<VariantResult> results = results_of(file);
        INFO(it.defect << ": " << results.at(0).failure.text);
        CHECK(judge_guarantee(file, results).standing == Standing::broken);
        CHECK(results.at(0).failure.step == it.step);
      }
      CHECK(file.defect.has_value());
    }
  }
}

// A proxy that lowers the API versions makes clients fall back like this.
TEST_CASE("What only the new transaction protocol promises is broken with the old",
          "[guarantees]") {
  int tested = 0;
  for (const std::string& name : guarantee_names()) {
    Scenario file = guarantee_named(name);
    if (file.variants.front().name != "tv2") continue;
    INFO(name);
    file.variants.front().transaction_protocol = 1;
    CHECK(verdict_on(file).standing == Standing::broken);
    ++tested;
  }
  CHECK(tested >= 5);
}

const std::set<std::string_view> defects_out_of_reach{
    // These need a delayed message between brokers.
    "verification_answers_reused", "guard_before_epoch", "next_transaction_not_held_back",
    "completed_before_markers",
    // These need a new leader, or a write that fails.
    "marker_coordinator_epoch_unchecked", "new_leader_knows_no_transaction",
    "end_txn_answered_early", "prepared_forgotten_at_load", "pending_kept_after_failed_write",
    "failed_fence_raises_epoch_again", "loading_group_knows_nothing", "static_member_not_written",
    // These need 32,766 epochs, or segments too large to be merged.
    "last_epoch_without_successor", "internal_epoch_handed_out", "cleaner_forgets_transactions"};

TEST_CASE("The guarantees find the defects that a guest can reach", "[guarantees]") {
  for (const minibroker::DefectInfo& defect : minibroker::defects()) {
    if (defects_out_of_reach.contains(defect.name)) continue;
    INFO(defect.name);
    const auto fence = std::ranges::find(missing_fences, defect.name, &MissingFence::defect);
    REQUIRE(fence != missing_fences.end());
    Scenario file = guarantee_named(fence->guarantee);
    if (!fence->variant.empty())
      std::erase_if(file.variants, [&](const Variant& it) { return it.name != fence->variant; });
    file.variants.resize(1);
    const Ran sound = run_observed(file);
    INFO(sound.text);
    CHECK(sound.ok);
    file.defect = defect.name;
    CHECK_FALSE(run_observed(file).ok);
  }
}

}  // namespace
}  // namespace fencepost::scenario
