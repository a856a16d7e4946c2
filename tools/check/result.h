// The result of a check, from which every report is made.
#pragma once

#include "tools/check/cause/diagnosis.h"
#include "tools/check/cause/poisoned_record.h"
#include "tools/check/judge/postconditions.h"
#include "tools/check/judge/verdict.h"

namespace fencepost::check {

struct TrialResult {
  std::string name;
  Faults faults;
  Status status = Status::not_run;
  std::string reason = {};  // if inconclusive or skipped, or why the faults do not apply
  Duration duration{};
  std::filesystem::path folder = {};
  std::vector<std::string> restart_reasons = {};
  Faults injected = {};
  Reach reach = {};
  Profile profile = {};  // of this trial
  std::vector<RecurringExchange> revealed_exchanges = {};
  Surpluses surplus = {};
  std::size_t dead_letters = 0;
  std::string warning = {};       // about what disturbed an attempt
  std::string early_commit = {};  // "in-0@17", if a commit past that record led to a kill
  bool has_stopped_committing = false;
  std::optional<PoisonedRecord> poisoned = {};
  // For a violation, a hole, a client's defect or an inconclusive trial.
  Findings findings = {};
  Diagnosis diagnosis = {};
  History history = {};
  std::string replay = {};
  std::string confirmation = {};  // the same on real Kafka; empty if it ran there, or cannot
  // For a run that did not catch up.
  std::vector<std::string> log_lines = {};
  SharedEntry last_refused = {};
};

struct CheckResult {
  Status verdict = Status::inconclusive;  // passed, violation or inconclusive
  std::string reason;                     // if inconclusive
  std::string kafka_version;              // empty if the cluster was simulated
  std::vector<std::string> notes;
  std::set<std::string> minor_notes;  // those that the summary of a PASS leaves out
  std::vector<std::string> warnings;
  Profile profile;
  Expectation expectation;
  std::size_t input_count = 0;
  std::optional<std::size_t> dead_letters;  // without faults; none without --dead-letter
  bool is_ordered = false;
  std::vector<std::string> ignored_keys;  // as in Options
  bool hides_aborted_input = false;       // right output does not show that the program dropped it
  std::vector<TrialResult> trials;        // the smallest faults first
  // The trials of a full check that were left out, by the option that did it.
  std::map<std::string, std::vector<Faults>> unselected;
  std::size_t burst_records = 0;
  Duration duration{};

  [[nodiscard]] std::size_t count(Status status) const {
    return static_cast<std::size_t>(std::ranges::count(trials, status, &TrialResult::status));
  }
  [[nodiscard]] std::size_t unselected_count() const {
    std::size_t total = 0;
    for (const auto& [option, left_out] : unselected) total += left_out.size();
    return total;
  }
  [[nodiscard]] const TrialResult* first(Status status) const {
    const auto found = std::ranges::find(trials, status, &TrialResult::status);
    return found == trials.end() ? nullptr : &*found;
  }
};

}  // namespace fencepost::check
