// The report of --json: one object on one line.
#include <array>
#include <nlohmann/json.hpp>

#include "protocol/base/terminal_text.h"
#include "tools/check/plan/record_lines.h"
#include "tools/check/report/report.h"

namespace fencepost::check {

namespace {

using nlohmann::ordered_json;

ordered_json finding_json(const Finding& finding) {
  constexpr std::array kinds{
      "aborted",  "lost", "duplicated", "unexpected", "reordered", "wrong_value", "wrong_header",
      "rejected", "hang", "crash_loop", "hang",       "hang",      "uncommitted"};
  ordered_json object{{"kind", kinds.at(static_cast<std::size_t>(finding.harm))}};
  if (concerns_record(finding.harm)) object["record"] = record_json(finding.record);
  if (!finding.detail.empty()) object["detail"] = finding.detail;
  return object;
}

ordered_json trial_json(const TrialResult& trial) {
  ordered_json object{
      {"name", trial.name}, {"fault", describe(trial.faults)}, {"status", name_of(trial.status)}};
  if (trial.status == Status::skipped) object["reason"] = trial.reason;
  if (trial.status == Status::not_run || trial.status == Status::skipped) return object;
  object["duration_ms"] = to_milliseconds(trial.duration);
  object["logs"] = trial.folder.string();
  object["injected"] = name_of(trial.injected);
  object["reached"] = trial.reach.shown;
  for (const OffsetRange& it : trial.reach.in_flight)
    object["in_flight"].push_back({{"topic", it.partition.topic},
                                   {"partition", it.partition.partition},
                                   {"first_offset", it.begin},
                                   {"last_offset", it.end - 1}});
  if (!trial.reach.is_complete())
    object["missed"] = {{"postcondition", trial.reach.missed}, {"advice", trial.reach.advice}};
  if (const std::optional<Held>& held = trial.reach.held)
    object["held"] = {{"duration_ms", to_milliseconds(held->duration)},
                      {"attempts", held->attempts},
                      {"until", name_of(held->end)}};
  if (!trial.restart_reasons.empty()) object["restarts"] = trial.restart_reasons;
  if (!trial.early_commit.empty()) object["early_commit"] = trial.early_commit;
  if (const std::optional<PoisonedRecord>& it = trial.poisoned) {
    object["poison"] = {{"record", place_text(it->record)},
                        {"fate", name_of(it->fate)},
                        {"refusals", it->refusals},
                        {"overtaken_by", it->overtakers}};
    if (!it->sent_to.empty()) object["poison"]["sent_to"] = it->sent_to;
  }
  for (const auto& [topic, it] : trial.surplus)
    object["surplus"][topic] = {{"repeats", it.repeats}, {"new_values", it.new_values}};
  if (trial.dead_letters > 0) object["dead_letters"] = trial.dead_letters;
  if (trial.replay.empty()) return object;
  object["summary"] = trial_summary(trial);
  object["replay"] = trial.replay;
  if (trial.last_refused) object["last_refused"] = entry_text(*trial.last_refused);
  if (!trial.log_lines.empty()) object["log_lines"] = trial.log_lines;
  if (trial.findings.empty()) return object;
  if (!trial.confirmation.empty()) object["confirm"] = trial.confirmation;
  const Diagnosis& cause = trial.diagnosis;
  object["cause"] = {
      {"id", cause.id}, {"text", cause.text}, {"lab", cause.lab}, {"is_shown", cause.is_shown}};
  if (!cause.stage.empty()) object["stage"] = cause.stage;
  object["record_history"] = cause.story;
  for (const Finding& finding : trial.findings) object["findings"].push_back(finding_json(finding));
  object["requests"] = ordered_json::array();
  for (const SharedEntry& entry : cause.evidence)
    object["requests"].push_back({{"at_ms", to_milliseconds(entry->at)},
                                  {"process", entry->process},
                                  {"text", entry_text(*entry)}});
  return object;
}

}  // namespace

std::string json_report(const CheckResult& result, const Options& options) {
  ordered_json object{{"verdict", name_of(result.verdict)},
                      {"summary", verdict_line(result)},
                      {"notes", result.notes},
                      {"warnings", result.warnings},
                      {"not_tried", untried_faults(result)},
                      {"not_tried_requests", untried_requests(result)},
                      {"unselected_trials", result.unselected_count()},
                      {"not_applicable", inapplicable_faults(result)},
                      {"burst_records", result.burst_records},
                      {"seed", options.seed},
                      {"duration_ms", to_milliseconds(result.duration)},
                      {"logs", options.logs.string()},
                      {"input_records", result.input_count},
                      {"outputs", ordered_json::object()},
                      {"trials", ordered_json::array()}};
  if (result.verdict == Status::inconclusive) object["reason"] = result.reason;
  if (!result.kafka_version.empty()) object["kafka"] = result.kafka_version;
  if (result.dead_letters) object["dead_letters"] = *result.dead_letters;
  const auto& [output, comparisons, topics, headers] = result.expectation;
  for (const auto& [topic, records] : output)
    object["outputs"][topic] = {
        {"records", records.size()},
        {"comparison", comparisons.empty()
                           ? "verify"
                           : comparison_names.at(static_cast<std::size_t>(comparisons.at(topic)))}};
  for (const auto& [topic, names] : headers) object["outputs"][topic]["headers"] = names;
  for (const TrialResult& trial : result.trials) object["trials"].push_back(trial_json(trial));
  return escape_json_controls(object.dump(-1, ' ', false, ordered_json::error_handler_t::replace)) +
         "\n";
}

}  // namespace fencepost::check
