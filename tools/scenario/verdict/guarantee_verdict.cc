#include "tools/scenario/verdict/guarantee_verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "protocol/error_code.h"
#include "tools/scenario/view/offer.h"

namespace fencepost::scenario {

namespace {

std::string_view standing_name(Standing standing) {
  constexpr std::array names{"not offered", "holds", "known bug", "not checked", "broken"};
  return names.at(static_cast<std::size_t>(standing));
}

// Whether the outcome is about the transaction, and not about the network, a missing permission or
// a cluster that is unavailable.
bool is_evidence(const std::string& outcome) {
  using enum protocol::ErrorCode;
  const auto code = protocol::parse_error_code(outcome);
  if (!code) return outcome == "STALLED" || outcome == "MALFORMED_ANSWER" || outcome == "TRUNCATED";
  // The step has retried these for a minute, so a transaction has failed to end.
  if (*code == concurrent_transactions || *code == unstable_offset_commit) return true;
  constexpr std::array denials{topic_authorization_failed,
                               group_authorization_failed,
                               cluster_authorization_failed,
                               transactional_id_authorization_failed,
                               policy_violation,
                               unsupported_compression_type,
                               unsupported_version};
  return !protocol::is_retriable(*code) && std::ranges::count(denials, *code) == 0;
}

GuaranteeVerdict judge_variant(const Scenario& scenario, const VariantResult& result) {
  using Kind = VariantResult::Failure::Kind;
  const VariantResult::Failure& failure = result.failure;
  const auto verdict = [&result](Standing standing, std::string reason, std::string cost = {}) {
    if (standing == Standing::not_checked && result.refusal == Refusal::connection)
      reason += ". A broker refused connections: it is down, or limits their number";
    return GuaranteeVerdict{standing,      {}, std::move(reason), std::move(cost), result.replay,
                            result.brokers};
  };
  if (!result.has_failed()) {
    if (!result.is_offered) return verdict(Standing::not_offered, result.skipped);
    const std::string& gap = result.skipped.empty() ? result.unchecked : result.skipped;
    if (!gap.empty()) return verdict(Standing::not_checked, gap);
    return verdict(result.known_bug.empty() ? Standing::holds : Standing::known_bug,
                   result.known_bug);
  }
  const std::string cost = scenario.guarantee.value_or(Guarantee{}).cost;
  if (failure.kind == Kind::run) return verdict(Standing::not_checked, failure.text);
  if (failure.kind == Kind::property) return verdict(Standing::broken, failure.text, cost);
  const Step& step = scenario.steps.at(static_cast<std::size_t>(failure.step - 1));
  const Outcome* expected = step.expect ? step.expect->in(result.variant) : nullptr;
  if (!step.premise.empty())
    return verdict(Standing::not_checked, failure.text + ". The test assumes: " + step.premise);
  if (expected == nullptr || !is_evidence(failure.outcome))
    return verdict(Standing::not_checked, failure.text);
  const std::string seen = failure.text + (step.note.empty() ? "" : ". " + step.note);
  const bool must_fail =
      !expected->errors.empty() && std::ranges::count(expected->errors, "NONE") == 0;
  // The wait for a connection can stall a step or time a transaction out, but opens no fence.
  if (result.refusal == Refusal::connection && !(must_fail && failure.outcome == "NONE"))
    return verdict(Standing::not_checked, failure.text);
  if (failure.outcome == "NONE") return verdict(Standing::broken, seen, cost);
  // The file's cost is that of a wrong effect, and a request that fails has none.
  return verdict(Standing::broken, seen,
                 must_fail ? "The request is rejected, but with an error that makes a client react "
                             "differently than on Kafka."
                           : "A correct application fails or stalls at this step.");
}

}  // namespace

GuaranteeVerdict judge_guarantee(const Scenario& scenario, std::span<const VariantResult> results) {
  GuaranteeVerdict verdict{Standing::not_checked, {}, "no variant ran"};
  for (const VariantResult& result : results) {
    const GuaranteeVerdict own = judge_variant(scenario, result);
    if (&result == &results.front() || own.standing > verdict.standing) verdict = own;
    if (own.standing == verdict.standing && !result.variant.empty())
      verdict.variants.push_back(result.variant);
  }
  BrokerCoverage& all = verdict.brokers;
  for (const VariantResult& result : results) {
    if (!result.is_offered) continue;
    const BrokerCoverage& own = result.brokers;
    std::erase_if(all.passed, [&own](int id) { return !own.passed.contains(id); });
    all.left_out.insert(own.left_out.begin(), own.left_out.end());
    if (judge_variant(scenario, result).standing == verdict.standing)
      all.failed.insert(own.failed.begin(), own.failed.end());
  }
  return verdict;
}

std::string coverage_text(const BrokerCoverage& brokers) {
  std::vector<std::string> parts;
  if (!brokers.failed.empty())
    parts.push_back("failed on " + brokers_text(brokers.failed));
  else if (!brokers.placement.empty())
    parts.push_back("failed with " + brokers.placement +
                    (brokers.is_cut_short
                         ? ", and the rounds that would name the broker could not run"
                         : ", and the other rounds single out no broker"));
  if (!brokers.passed.empty()) parts.push_back("passed on " + brokers_text(brokers.passed));
  return fencepost::join(parts, "; ");
}

std::string guarantee_text(const Scenario& scenario, const GuaranteeVerdict& verdict) {
  std::string remark = verdict.standing == Standing::not_offered
                           ? verdict.reason
                           : fencepost::join(verdict.variants, ", ");
  if (verdict.standing == Standing::holds && !verdict.brokers.passed.empty())
    remark += (remark.empty() ? "" : "; ") + brokers_text(verdict.brokers.passed);
  std::string text;
  const auto add = [&text](std::string_view head, std::string_view label, const std::string& rest) {
    if (!rest.empty())
      text += escape_controls(fmt::format("{:11}  {:7}  {}", head, label, rest)) + "\n";
  };
  add(verdict.standing == Standing::broken ? "BROKEN" : standing_name(verdict.standing),
      scenario.guarantee.value_or(Guarantee{}).source,
      scenario.title + (remark.empty() ? "" : " (" + remark + ")"));
  if (verdict.standing > Standing::holds) {
    add("", "cost", verdict.cost);
    add("", "seen", verdict.reason);
    add("", "brokers", coverage_text(verdict.brokers));
    add("", "replay", verdict.replay);
  }
  for (const std::string& it : verdict.brokers.left_out) add("", "omits", it);
  return text;
}

std::string guarantee_json(const Scenario& scenario, const GuaranteeVerdict& verdict) {
  return minibroker::server::to_text({{"file", scenario.file},
                                      {"guarantee", scenario.title},
                                      {"source", scenario.guarantee.value_or(Guarantee{}).source},
                                      {"verdict", standing_name(verdict.standing)},
                                      {"in_variants", verdict.variants},
                                      {"reason", verdict.reason},
                                      {"cost", verdict.cost},
                                      {"passed_on", verdict.brokers.passed},
                                      {"failed_on", verdict.brokers.failed},
                                      {"omits", verdict.brokers.left_out},
                                      {"replay", verdict.replay}}) +
         "\n";
}

std::string guarantee_summary(std::span<const Standing> standings) {
  const auto count = [standings](Standing it) { return std::ranges::count(standings, it); };
  const auto bugs = count(Standing::known_bug);
  return fmt::format("{} guarantee{}: {} hold{}, {}{} broken, {} not offered, {} not checked\n",
                     standings.size(), standings.size() == 1 ? "" : "s", count(Standing::holds),
                     count(Standing::holds) == 1 ? "s" : "",
                     bugs == 0 ? "" : fmt::format("{} with a known bug, ", bugs),
                     count(Standing::broken), count(Standing::not_offered),
                     count(Standing::not_checked));
}

}  // namespace fencepost::scenario
