#include "tools/check/baseline.h"

#include <fmt/format.h>

#include "protocol/base/text.h"
#include "tools/check/judge/commits.h"
#include "tools/check/judge/deliveries.h"
#include "tools/check/judge/fields.h"
#include "tools/check/judge/learning.h"
#include "tools/check/trial/normalization.h"

namespace fencepost::check {

namespace {

Findings marker_copies_in(const Run& run, const Options& options) {
  Findings findings;
  for (const auto& [topic, records] : run.output)
    for (const TopicRecord& it : records)
      if (!options.has_plain_input && !options.is_source() && is_marker_copy(it))
        findings.push_back({Harm::unexpected, it, "a copy of a transaction marker"});
  return findings;
}

// Whether the program has handled some input, and has fetched the markers that follow the first
// wave.
bool has_met_markers(const Run& run, const Options& options, const Inputs& inputs) {
  if (options.has_plain_input || options.is_source()) return false;
  const bool has_worked =
      !run.profile.committed_topics.empty() ||
      std::ranges::any_of(run.output, [](const auto& it) { return !it.second.empty(); });
  for (const SharedEntry& entry : run.history)
    for (const FetchedRange& it : entry->fetched)
      if (has_worked && it.end > std::ranges::count(inputs.normal.front().records, it.partition,
                                                    &TopicRecord::partition))
        return true;
  return false;
}

std::string unreached_dependency(const Profile& profile, const Options& options) {
  for (const auto& [name, address] : options.dependencies)
    if (!profile.reached_dependencies.contains(name))
      return fmt::format(
          "nothing passed through --dependency {0}: the program must connect to {{{0}}}, and a "
          "server must listen at {1}",
          name, to_string(address));
  return "";
}

// Why the output of a fault-free run proves nothing; empty if it does. Notes the empty parts.
std::string missing_output(const Options& options, Baseline& baseline) {
  const Profile& profile = baseline.known.profile;
  const Output& output = baseline.known.normal.output;
  std::vector<std::string> missing;
  for (const auto& [topic, records] : output)
    if (topic == observed_topic && !profile.changes_observed_state)
      missing.emplace_back("the program changed nothing that --observe prints");
    else if (topic != observed_topic && records.empty())
      missing.push_back("the program committed nothing to topic " + topic);
  if (missing.empty() || missing.size() < output.size() ||
      (options.has_comparison(Comparison::copy) && profile.commits_all_offsets)) {
    baseline.notes = missing;
    return "";
  }
  if (profile.starts_at_log_end)
    missing.emplace_back("it skipped the first input, as auto.offset.reset=latest does");
  if (!profile.written_topics.empty())
    missing.push_back("it sent records to " + join(profile.written_topics, ", "));
  else if (options.is_source())
    missing.emplace_back("if it reads a topic, give it --input");
  else
    missing.emplace_back("if it needs particular input, give it --records");
  return join(missing, "; ");
}

// A command that prints an error and exits with 0 gives the same lines for any input. Only
// generated input has other records in its burst.
std::string constant_state(const Options& options, const Inputs& inputs,
                           const std::vector<SavedRun>& runs, Baseline& baseline) {
  const Output& output = baseline.known.normal.output;
  if (!output.contains(observed_topic) || output.at(observed_topic).empty()) return "";
  const RecordList& lines = output.at(observed_topic);
  const std::string first = record_text(lines.front());
  const std::size_t normal_count = committed_records(inputs.normal).size();
  const std::size_t burst_count = committed_records(inputs.burst).size();
  if (runs.size() < 3 || !options.verify_command.empty() || burst_count == normal_count ||
      !baseline.known.profile.changes_observed_state ||
      !compare_topic(lines, runs[2].run.compared.at(observed_topic), Comparison::any_order)
           .empty()) {
    if (lines.size() == 1) baseline.notes.push_back("--observe printed only this line: " + first);
    return "";
  }
  std::string problem = fmt::format(
      "--observe prints the same after {} and after {} records, so it cannot show a lost one; its "
      "first line is: {}",
      normal_count, burst_count, first);
  if (options.outputs.empty()) return problem;
  baseline.notes.push_back(std::move(problem));
  return "";
}

Result<void> learn_expectations(const Options& options, const Inputs& inputs,
                                const std::vector<SavedRun>& runs, Baseline& baseline) {
  Knowledge& known = baseline.known;
  const RecordList input = committed_records(inputs.normal);
  const Result<Lesson> lesson =
      learn(without_fields(input, options.ignored_fields), known.normal.output,
            runs[1].run.compared, options.comparisons);
  if (!lesson) return lesson.error();
  std::ranges::copy(lesson->notes, std::back_inserter(baseline.notes));
  known.normal = lesson->expectation;
  known.burst = {runs.back().run.compared, known.normal.comparisons, runs.back().run.topics,
                 known.normal.headers};
  for (const std::string& topic : options.outputs)
    if (options.comparisons.of(topic) == Comparison::copy) {
      expect_copies(without_ignored(input, topic, options), topic, known.normal);
      expect_copies(without_ignored(committed_records(inputs.burst), topic, options), topic,
                    known.burst);
    }
  known.normal.topics = runs[known.profile.starts_at_log_end ? 1 : 0].run.topics;
  const DeliveryJudge deliveries(options, input, known.normal);
  known.profile.may_overwrite = deliveries.has_overwrites() || deliveries.needs_snapshot();
  baseline.dead_letters = deliveries.count_dead_letters(known.normal.topics);
  if (options.is_ordered && !options.observe_command.empty() &&
      allows_repeats(options.comparisons.of(observed_topic)) &&
      !deliveries.can_trace(known.normal.output.at(observed_topic)))
    return invalid_argument(
        "--ordered cannot tell the input record of each line that --observe prints; let each line "
        "have its record's value or id");
  return {};
}

Findings findings_in(const Run& run, std::size_t index, const Options& options,
                     const Inputs& inputs, const Knowledge& known) {
  if (!options.verify_command.empty()) return run.findings;
  const RecordList input = committed_records(index < 2 ? inputs.normal : inputs.burst);
  Findings findings = DeliveryJudge(options, input, index < 2 ? known.normal : known.burst)
                          .judge(run.compared, run.topics, false);
  // One complete run cannot tell a wrong value from one that depends on the time.
  if (index == 0 && known.profile.starts_at_log_end && !options.has_comparison(Comparison::copy) &&
      std::ranges::count(findings, Harm::lost, &Finding::harm) < std::ssize(findings))
    return skipped_input(inputs.normal.front().records, known.profile);
  return findings;
}

}  // namespace

Baseline learn_baseline(const Options& options, const Inputs& inputs,
                        const std::vector<SavedRun>& runs,
                        const std::vector<std::optional<SavedRun>>& paused,
                        const std::function<bool()>& commits_plain_input) {
  Baseline baseline;
  Profile& profile = baseline.known.profile;
  profile = runs[0].run.profile;
  profile.files = runs[1].run.profile.files;
  for (const SavedRun& it : runs)
    profile.commit_interval = std::max(profile.commit_interval, it.run.profile.commit_interval);
  // Only the second run starts with empty topics, where there is nothing to skip.
  baseline.known.normal.output = runs[profile.starts_at_log_end ? 1 : 0].run.compared;
  baseline.obstacle = unreached_dependency(profile, options);
  if (baseline.obstacle.empty()) baseline.obstacle = missing_output(options, baseline);
  if (baseline.obstacle.empty())
    baseline.obstacle = constant_state(options, inputs, runs, baseline);
  if (baseline.obstacle.empty() && options.verify_command.empty())
    if (const Result<void> learned = learn_expectations(options, inputs, runs, baseline); !learned)
      baseline.obstacle = learned.error().text;
  Findings found = marker_copies_in(runs[0].run, options);
  if (!baseline.obstacle.empty() && !found.empty())
    baseline.obstacle +=
        "; the program has copied transaction markers to its output, so if no "
        "transactional producer writes to its input, add --plain-input";
  if (!baseline.obstacle.empty()) return baseline;
  for (std::size_t index = 0; index < runs.size(); ++index)
    for (const SavedRun* it : {&runs[index], paused[index] ? &*paused[index] : nullptr}) {
      if (it == nullptr) continue;
      Findings findings = findings_in(it->run, index, options, inputs, baseline.known);
      if (!findings.empty())
        baseline.wrong_runs.emplace_back(*it).run.findings = std::move(findings);
    }
  if (!baseline.wrong_runs.empty()) return baseline;
  const Profile& second = runs[1].run.profile;
  // The first commit of a slow timer can end at a marker too.
  if (Findings stopped = commits_stopped_at_marker(profile, second, inputs.normal);
      found.empty() && !stopped.empty() && commits_plain_input())
    found = std::move(stopped);
  if (!found.empty())
    baseline.wrong_runs.emplace_back(runs[0]).run.findings = std::move(found);
  else if (const std::string warning = warning_on_commits(profile, second); !warning.empty())
    baseline.warnings.push_back(warning);
  return baseline;
}

std::string advice_on_failure(const Run& run, const Options& options, const Inputs& inputs) {
  if (!is_stall(run.ending)) return "";
  std::string advice;
  if (const std::string unreached = unreached_dependency(run.profile, options); !unreached.empty())
    advice = "; " + unreached;
  if (has_met_markers(run, options, inputs))
    advice +=
        "; it handled its first input, which transaction markers follow, so if its client cannot "
        "read those, add --plain-input";
  else if (options.records_file.empty() && !options.is_source() &&
           run.ending != Ending::unfinished &&
           std::ranges::any_of(run.history, &Entry::has_fetched_records))
    advice += "; its input was generated, with records such as " +
              payload_text(inputs.normal.front().records.front().payload) +
              ", so if it needs other records, give it --records FILE";
  return advice;
}

}  // namespace fencepost::check
