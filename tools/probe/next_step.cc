#include "tools/probe/next_step.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "protocol/base/terminal_text.h"
#include "tools/probe/group_summary.h"
#include "tools/txn/suggested_commands.h"

namespace fencepost::tools::txn {

namespace {

using Steps = std::vector<std::vector<std::string>>;  // each a fact and its value

std::string probe_command(const ClusterOptions& connection, const GroupCheck& check,
                          const std::string& more) {
  return "fencepost probe" + option_text("--group", check.description.group) + more +
         connection_options(connection);
}

// Moves the rows about `subject` to `steps`, if their fact is wanted.
template <class Wanted>
void take_rows(Table& table, const std::string& subject, Wanted is_wanted, Steps& steps) {
  std::erase_if(table.rows, [&](const std::vector<tools::Cell>& row) {
    const std::string& fact = std::get<std::string>(row[1]);
    if (row[0] != tools::Cell(subject) || !is_wanted(fact)) return false;
    steps.push_back({fact, std::get<std::string>(row[2])});
    return true;
  });
}

// For a verdict whose partition has no rows of advice.
Steps usual_steps(const ClusterOptions& connection, const GroupCheck& check,
                  const GroupSummary& summary) {
  const auto advice = [](const std::string& text) { return Steps{{"advice", text}}; };
  switch (summary.verdict) {
    case GroupVerdict::no_member:
      return advice(
          "start the consumer, unless it uses assign() and so never joins, or this is a standby "
          "cluster to which MirrorMaker copies the group's offsets. If the consumer reads a topic "
          "that is not listed here, give it auto.offset.reset=earliest first");
    case GroupVerdict::rebalancing:
      return advice(
          "read the members' logs: they may exceed max.poll.interval.ms, or crash on one record, "
          "which tools/RUNBOOK.md shows how to give up");
    case GroupVerdict::falling_behind:
      return advice("speed the consumer up, or add members, before retention deletes its records");
    case GroupVerdict::waiting_for_replicas:
      return advice("restore the brokers that the `replicas` rows name, and probe again");
    case GroupVerdict::unknown:
      return advice("remove the obstacle that the `incomplete` row names, and probe again");
    case GroupVerdict::hanging_ahead:
      return {
          {"command", suggested_command(connection, "find-hanging --max-transaction-timeout 0")}};
    case GroupVerdict::caught_up:
    case GroupVerdict::behind:
      if (check.watch || (summary.verdict == GroupVerdict::caught_up && check.aborted.empty()))
        return {};
      return {{"command", probe_command(connection, check, " --watch 30s")}};
    default:
      return {};
  }
}

std::string verdict_line(const GroupCheck& check, const GroupSummary& summary) {
  std::string line =
      "group " + check.description.group + ": " + verdict_words(summary.verdict).text;
  if (summary.worst != nullptr) line += " (" + to_string(summary.worst->partition) + ")";
  if (summary.verdict == GroupVerdict::caught_up && !check.aborted.empty())
    line += ", but the last transactions on " + to_string(check.aborted.begin()->first) +
            " were aborted";
  return escape_controls(line) + "\n";
}

}  // namespace

std::string take_next_step(const ClusterOptions& connection, GroupCheck& check) {
  const GroupSummary summary = summarize_group(check);
  Steps steps;
  // Ending a transaction or restoring a broker needs no restart, so a reset can wait for it.
  const bool may_restart = summary.verdict <= GroupVerdict::rebalancing &&
                           summary.verdict != GroupVerdict::waiting_for_transaction;
  if (may_restart)
    take_rows(
        check.resets, "group " + check.description.group, [](auto&) { return true; }, steps);
  const auto is_step = [](const std::string& fact) {
    return fact == "first unread" || fact == "caution" || fact == "advice" ||
           fact.starts_with("command");
  };
  if (steps.empty() && summary.worst != nullptr)
    take_rows(check.advice, to_string(summary.worst->partition), is_step, steps);
  if (steps.empty()) steps = usual_steps(connection, check, summary);
  return verdict_line(check, summary) + aligned(steps, 2);
}

std::string next_step_of_all(const ClusterOptions& connection, const GroupChecks& checks) {
  if (checks.groups.empty()) return "";
  const GroupCheck& worst = checks.groups.front();
  const GroupSummary summary = summarize_group(worst);
  if (summary.verdict > GroupVerdict::abandoned)
    return "the worst is " + verdict_line(worst, summary) +
           aligned({{"command", probe_command(connection, worst, "")}}, 2);
  for (const GroupCheck& it : checks.groups)
    if (const GroupSummary own = summarize_group(it);
        own.verdict == GroupVerdict::caught_up && !it.aborted.empty())
      return verdict_line(it, own) + aligned(usual_steps(connection, it, own), 2);
  if (!checks.gaps.empty() || !checks.doubts().empty())
    return "no visible group is behind, but the check may have missed some\n";
  return summary.verdict == GroupVerdict::abandoned ? "all groups are caught up or abandoned\n"
                                                    : "all groups are caught up\n";
}

}  // namespace fencepost::tools::txn
