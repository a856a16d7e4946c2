// The report for a terminal.
#include <fmt/format.h>

#include <array>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/check/report/outputs.h"
#include "tools/check/report/report.h"

namespace fencepost::check {

namespace {

constexpr std::size_t shown_findings = 3;  // per harm
constexpr std::size_t shown_trials = 12;
constexpr std::size_t wrap_column = 86;

std::string labelled(std::string_view label, const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines)
    text += fmt::format("  {:14}{}\n", std::exchange(label, ""), escape_controls(line));
  return text;
}

std::vector<std::string> wrapped(const std::string& text) {
  std::vector<std::string> lines;
  if (text.empty()) return lines;
  for (const std::string& word : split_at(text, ' ')) {
    if (lines.empty() || lines.back().size() + word.size() >= wrap_column)
      lines.push_back(word);
    else
      lines.back() += " " + word;
  }
  return lines;
}

std::vector<std::string> at_most(std::size_t count, std::vector<std::string> lines) {
  if (lines.size() <= count + 1) return lines;
  lines[count] = fmt::format("and {} more", lines.size() - count);
  lines.resize(count + 1);
  return lines;
}

struct HarmWords {
  std::string_view label;
  std::string_view noun;
  std::string_view predicate;
};

HarmWords record_words(Harm harm) {
  switch (harm) {
    case Harm::aborted:
      return {"From aborted", "record", "copied from aborted input"};
    case Harm::lost:
      return {"Lost", "record", "lost"};
    case Harm::duplicated:
      return {"Duplicated", "record", "duplicated"};
    case Harm::unexpected:
      return {"Unexpected", "record", "not in the fault-free output"};
    case Harm::reordered:
      return {"Out of order", "key", "out of order"};
    case Harm::wrong_value:
      return {"Wrong value", "record", "with a wrong value"};
    case Harm::wrong_header:
      return {"Wrong header", "record", "with a wrong header"};
    case Harm::hang:
      return {"Hang", "", "the program hangs after the fault, in both attempts"};
    case Harm::crash_loop:
      return {"Crash loop", "",
              "the program crashes again and again after the fault, in both attempts"};
    case Harm::consumer_stopped:
      return {"Stopped", "", "the program's consumer stops for good after the fault"};
    case Harm::client_defect:
      return {"Hang", "",
              "the program hangs until a restart, at a known defect of its client library"};
    case Harm::commits_stopped:
      return {"Not committed", "", "the program's commits stop for good"};
    case Harm::rejected:
      break;
  }
  return {"Rejected", "run", "rejected by --verify"};
}

// A harm, and whether it concerns rows that --observe printed. Those are counted apart from
// records.
using HarmKind = std::pair<Harm, bool>;

HarmWords harm_words(const HarmKind& kind) {
  HarmWords words = record_words(kind.first);
  if (!kind.second) return words;
  words.noun = "row";
  if (kind.first == Harm::wrong_value) words.predicate = "wrong";
  if (kind.first == Harm::aborted) words.predicate = "with data from aborted input";
  return words;
}

std::map<HarmKind, std::vector<std::string>> finding_lines(const Findings& findings) {
  std::map<HarmKind, std::vector<std::string>> lines;
  for (const auto& [harm, record, detail, overtaken, found_in, is_final] : findings)
    lines[{harm, record.partition.topic == observed_topic}].push_back(
        !concerns_record(harm)
            ? detail
            : fmt::format("{} {} {}{}{}", record_text(record),
                          record.offset < 0 ? "is missing from" : "at", place_text(record),
                          detail.empty() ? "" : ", ", detail));
  return lines;
}

// Without `shown`, which has a section of its own.
std::vector<std::string> trial_names(const CheckResult& result, Status status,
                                     const TrialResult* shown = nullptr) {
  std::vector<std::string> names;
  for (const TrialResult& it : result.trials)
    if (it.status == status && &it != shown) names.push_back(it.name);
  return at_most(shown_trials, names);
}

std::string follow_up_text(const TrialResult& trial) {
  const std::string& lab = trial.diagnosis.lab;
  const bool can_confirm = !trial.confirmation.empty() && !trial.findings.empty();
  return (lab.empty() ? "" : labelled("Lab", {"fencepost run " + lab})) +
         labelled("Replay", {trial.replay}) +
         (can_confirm ? labelled("On real Kafka", {trial.confirmation}) : "") +
         labelled("Logs", {trial.folder.string()});
}

std::string tried_text(const CheckResult& result) {
  std::map<Action, int> counts;
  std::set<std::string> requests;
  for (const TrialResult& trial : result.trials) {
    if (trial.faults.empty() || trial.injected != trial.faults ||
        trial.status >= Status::not_reached)
      continue;
    const Fault& last = trial.faults.back();
    ++counts[last.action];
    if (!last.point) continue;
    const Point& point = *last.point;
    if (point.dependency.empty())
      requests.emplace(to_string(point.api));
    else
      requests.insert(point.dependency + (point.exchange.empty() ? "" : "/" + point.exchange));
  }
  std::vector<std::string> faults;
  faults.reserve(counts.size());
  for (const auto& [action, count] : counts)
    faults.push_back(fmt::format("{}({})", name_of(action), count));
  return labelled("Tried", wrapped(join(faults, ", "))) +
         labelled("At requests", wrapped(join(requests, ", ")));
}

std::string sections_text(const std::vector<ProofSection>& sections) {
  std::string text;
  for (const auto& [label, sentences] : sections) {
    std::vector<std::string> lines;
    for (const std::string& it : at_most(shown_trials, sentences))
      std::ranges::copy(wrapped(it), std::back_inserter(lines));
    text += labelled(label, lines);
  }
  return text;
}

std::string dead_letter_text(const CheckResult& result) {
  if (!result.dead_letters) return "";
  std::vector<std::string> lines{counted(*result.dead_letters, "record") + " without faults"};
  for (const TrialResult& it : result.trials)
    if (it.dead_letters > *result.dead_letters)
      lines.push_back(counted(it.dead_letters, "record") + " in " + it.name);
  return labelled("Dead letters", at_most(shown_trials, lines));
}

// For a result that fails the check only with --strict.
std::string excused_text(const CheckResult& result, Status status, std::string_view title) {
  const TrialResult* trial = result.first(status);
  if (trial == nullptr) return "";
  const bool is_hole = status == Status::kafka_hole;
  return fmt::format("\n{}, which fails the program only with --strict: {}\n", title,
                     concerns_record(trial->findings.front().harm) || is_hole
                         ? trial_summary(*trial)
                         : trial->findings.front().detail) +
         labelled(is_hole ? "Cause" : "What to do", wrapped(trial->diagnosis.text)) +
         follow_up_text(*trial) + labelled("Also in", trial_names(result, status, trial));
}

std::string compared_text(const CheckResult& result) {
  std::string text = labelled("Compared", compared_outputs(result));
  if (result.verdict == Status::passed) text += labelled("Repeated", repeated_outputs(result));
  if (!result.kafka_version.empty())
    text += labelled("Cluster", {"real Kafka " + result.kafka_version});
  return text;
}

// Any trial can meet an early commit. So after a loss, the kill comes first, unless a planned fault
// has struck a write too.
std::string fault_text(const TrialResult& trial) {
  const std::vector<std::string> planned = wrapped(describe(trial.injected));
  if (trial.early_commit.empty()) return labelled("Fault", planned);
  const std::string killed = labelled(
      "Killed",
      {"when it had committed past " + trial.early_commit + ", which it had yet to write"});
  const auto is_at_write = [](const Fault& it) {
    return it.point && it.point->api == protocol::ApiKey::produce;
  };
  if (!std::ranges::contains(trial.findings, Harm::lost, &Finding::harm) ||
      std::ranges::any_of(trial.injected, is_at_write))
    return labelled("Fault", planned) + killed;
  return labelled("Fault", {"kill the program between a commit and a write that it covers"}) +
         killed + labelled("In the trial", planned);
}

std::string closing_line(const CheckResult& result) {
  return fmt::format(
      "\nRan {} of {} in {:.0f} s.\n",
      result.trials.size() - result.count(Status::not_run) - result.count(Status::skipped),
      counted(result.trials.size(), "trial"), to_seconds(result.duration));
}

}  // namespace

std::string_view name_of(Status status) {
  constexpr std::array names{"passed",       "violation",   "kafka_hole", "client_defect",
                             "inconclusive", "not_reached", "not_run",    "skipped"};
  return names.at(static_cast<std::size_t>(status));
}

std::string trial_summary(const TrialResult& trial) {
  std::vector<std::string> parts;
  for (const auto& [harm, lines] : finding_lines(trial.findings)) {
    const HarmWords words = harm_words(harm);
    parts.push_back(words.noun.empty()
                        ? std::string(words.predicate)
                        : fmt::format("{} {}", counted(lines.size(), words.noun), words.predicate));
  }
  if (trial.status == Status::not_reached && trial.reason.empty())
    return escape_controls(trial.reach.advice);
  return parts.empty() ? escape_controls(trial.reason) : join(parts, ", ");
}

std::string trial_details(const TrialResult& trial) {
  std::string text = fault_text(trial);
  if (trial.poisoned) text += labelled("Poison record", wrapped(describe(*trial.poisoned)));
  Faults missed = trial.faults;
  for (const Fault& it : trial.injected) missed.erase(std::ranges::find(missed, it));
  if (!missed.empty()) text += labelled("Not injected", {name_of(missed)});
  for (const auto& [harm, lines] : finding_lines(trial.findings))
    text +=
        labelled(harm_words(harm).label, harm.first >= Harm::hang ? wrapped(lines.front())
                                                                  : at_most(shown_findings, lines));
  std::vector<std::string> requests;
  requests.reserve(trial.diagnosis.evidence.size());
  for (const SharedEntry& entry : trial.diagnosis.evidence) requests.push_back(entry_line(*entry));
  const Diagnosis& cause = trial.diagnosis;
  text += labelled("Stage", wrapped(cause.stage)) + labelled("One record", cause.story) +
          labelled("Requests", requests) +
          labelled(cause.is_shown              ? "Likely cause"
                   : cause.id == unknown_cause ? "Cause"
                                               : "What to check",
                   wrapped(cause.text));
  if (trial.last_refused) text += labelled("Last refused", {entry_line(*trial.last_refused)});
  text += labelled("Program log", trial.log_lines);
  return text + follow_up_text(trial);
}

std::string early_report(const TrialResult& trial) {
  return "A trial has failed: " + trial_summary(trial) + "\n" + fault_text(trial) +
         (trial.diagnosis.is_shown ? labelled("Likely cause", wrapped(trial.diagnosis.text)) : "") +
         labelled("Replay", {trial.replay}) +
         "The check goes on; Ctrl-C prints the report at once.\n";
}

std::string verdict_line(const CheckResult& result) {
  if (const TrialResult* failed = result.first(Status::violation))
    return "FAIL: " + trial_summary(*failed);
  if (result.verdict != Status::passed) return "INCONCLUSIVE: " + escape_controls(result.reason);
  std::vector<std::string> exceptions;
  if (const std::size_t count = result.count(Status::kafka_hole); count > 0)
    exceptions.push_back(counted(count, "trial") + " had wrong output through a hole in Kafka");
  if (const std::size_t count = result.count(Status::client_defect); count > 0)
    exceptions.push_back(counted(count, "trial") + " met a known defect of the client library");
  if (const std::size_t count = result.count(Status::not_reached); count > 0)
    exceptions.push_back("the fault did not reach the program in " + std::to_string(count) +
                         " more");
  if (!result.profile.files.refusal.empty())
    exceptions.emplace_back("ptrace was refused, so writes to files were not tested");
  const std::size_t passed = result.count(Status::passed);
  return (passed == 0 ? "PASS: no trial blames the program"
                      : "PASS: the output was right in " + counted(passed, "trial")) +
         (exceptions.empty() ? "" : ", but " + join(exceptions, ", and "));
}

std::string coverage_text(const CheckResult& result) {
  std::string text = compared_text(result) + dead_letter_text(result);
  for (const TrialResult& it : result.trials)
    if (it.status == Status::skipped)
      text += labelled("Not possible", wrapped(it.name + ": " + it.reason));
  for (const std::string& note : result.notes) text += labelled("Note", wrapped(note));
  for (const std::string& warning : result.warnings) text += labelled("Warning", wrapped(warning));
  if (result.verdict == Status::violation) return text;
  return text + tried_text(result) + sections_text(proof_sections(result));
}

std::string full_report(const CheckResult& result, const Options& options) {
  std::string text = verdict_line(result) + "\n";
  const TrialResult* shown =
      result.verdict == Status::passed ? nullptr : result.first(result.verdict);
  if (shown != nullptr) text += trial_details(*shown);
  text += labelled("Also failed", trial_names(result, Status::violation, shown)) +
          labelled("Inconclusive", trial_names(result, Status::inconclusive, shown)) +
          coverage_text(result) + labelled("Timeline", {options.logs / timeline_file_name});
  text += excused_text(result, Status::kafka_hole, "A hole in Kafka") +
          excused_text(result, Status::client_defect, "A known defect of the client library");
  return text + closing_line(result);
}

std::string text_report(const CheckResult& result, const Options& options) {
  if (result.verdict != Status::passed) return full_report(result, options);
  std::string text =
      verdict_line(result) + "\n" + compared_text(result) + sections_text(summary_sections(result));
  std::size_t set_aside = 0;
  for (const TrialResult& it : result.trials) set_aside = std::max(set_aside, it.dead_letters);
  if (set_aside > 0)
    text += labelled("Dead letters",
                     {fmt::format("up to {} in a trial, and {} without faults",
                                  counted(set_aside, "record"), result.dead_letters.value_or(0))});
  for (const Status status : {Status::kafka_hole, Status::client_defect})
    if (const TrialResult* trial = result.first(status))
      text +=
          labelled("With --strict", wrapped(trial->name + " would fail: " + trial_summary(*trial)));
  for (const std::string& note : result.notes)
    if (!result.minor_notes.contains(note)) text += labelled("Note", wrapped(note));
  for (const std::string& warning : result.warnings) text += labelled("Warning", wrapped(warning));
  return text + labelled("Details", {options.logs / report_file_name}) + closing_line(result);
}

}  // namespace fencepost::check
