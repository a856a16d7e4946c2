#include "tools/scenario/run/guarantee_rounds.h"

#include "protocol/base/text.h"
#include "tools/scenario/guest/guest_plan.h"

namespace fencepost::scenario {

namespace {

std::string broker_option(const std::vector<int>& brokers) {
  std::vector<std::string> ids;
  ids.reserve(brokers.size());
  for (const int id : brokers) ids.push_back(std::to_string(id));
  return " --broker " + fencepost::join(ids, ",");
}

// If the cluster chooses the leaders, a round that was meant for a sound broker can fail too.
void aim_replay_at_culprit(const std::vector<int>& planned, VariantResult& result) {
  const std::string option = broker_option(planned);
  const std::size_t at = result.replay.rfind(option);
  if (at != std::string::npos && !result.brokers.failed.empty())
    result.replay.replace(at, option.size(), broker_option({*result.brokers.failed.rbegin()}));
}

RunOptions round_options(RunOptions options, Round& round, int number) {
  options.round = &round;
  options.run_name += "-" + std::to_string(number);
  options.client_arguments += broker_option(round.plan.next_brokers());
  return options;
}

}  // namespace

bool run_in_rounds(const RunRequest& request, const RunOnce& run_once, Report& report) {
  const ClusterOffer& offer = *request.options.offer;
  const PlannedDuties planned = duties_in(request.scenario, request.variant);
  BrokerRounds plan(offer, tested_brokers(offer, request.options.brokers), planned.duties);
  Report chosen = report;
  std::vector<int> chosen_brokers;
  // Of two rounds that are not checked, the one that fails the command is worse.
  std::pair worst(Standing::not_offered, false);
  bool is_reachable = true;
  Duration duration{};
  bool is_cut_short = false;
  for (int number = 1; !plan.next_brokers().empty(); ++number) {
    Round round{plan};
    Report draft = report.draft();
    const bool was_reached = run_once(round_options(request.options, round, number), draft);
    if (round.state == Round::State::drawn_again) continue;
    const VariantResult result = draft.results().back();
    const Standing standing = judge_guarantee(request.scenario, {&result, 1}).standing;
    duration += result.duration;
    if (std::pair(standing, result.has_failed()) >= worst) {
      worst = {standing, result.has_failed()};
      chosen = std::move(draft);
      chosen_brokers = plan.next_brokers();
      is_reachable = was_reached;
    }
    // A limit or a setting says nothing about a broker, and would stop the other rounds too.
    const bool is_hindered = !result.skipped.empty() || result.refusal != Refusal::none;
    is_cut_short =
        round.state != Round::State::played || (standing == Standing::not_checked && is_hindered);
    if (is_cut_short) break;
    plan.add_round(round.actual, standing);
  }
  if (worst.first == Standing::holds && !plan.gap().empty()) {
    const std::string replay = chosen.results().back().replay;
    chosen = report.draft();
    chosen.begin(request.scenario, request.variant, "against " + request.options.bootstrap_text,
                 replay);
    chosen.failure(plan.gap());
    chosen.end(0, duration);
  }
  VariantResult result = chosen.results().back();
  result.duration = duration;
  result.brokers = plan.coverage();
  result.brokers.is_cut_short = is_cut_short;
  aim_replay_at_culprit(chosen_brokers, result);
  if (planned.has_others)
    result.brokers.left_out.insert(
        "the choice of a broker for topics and ids that the steps create or share with a group");
  report.adopt(std::move(chosen), std::move(result));
  return is_reachable;
}

}  // namespace fencepost::scenario
