#include "tools/check/report/coverage.h"

#include <fmt/format.h>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

using Sentences = std::vector<std::string>;

bool is_selected(const CheckResult& result, Action action) {
  return std::ranges::any_of(result.trials,
                             [&](const TrialResult& it) { return has_action(it.faults, action); });
}

bool is_in_any(const std::vector<Faults>& trials, Action action) {
  return std::ranges::any_of(trials, [&](const Faults& it) { return has_action(it, action); });
}

std::string first_few(Sentences names, std::size_t count) {
  if (names.size() <= count + 1) return join(names, ", ");
  const std::size_t rest = names.size() - count;
  names.resize(count);
  return fmt::format("{} and {} more", join(names, ", "), rest);
}

bool is_unproved(const CheckResult& result, Action action) {
  return result.hides_aborted_input && has_trait(action, Trait::writes_input_transaction);
}

Sentences proved(const CheckResult& result) {
  Sentences names;
  for (const TrialResult& trial : result.trials)
    for (std::string name : trial.reach.shown) {
      if (name == postcondition_of(Action::burst).name)
        name += fmt::format(" of {} records (--burst)", result.burst_records);
      if (trial.status == Status::passed && std::ranges::count(names, name) == 0 &&
          !is_unproved(result, trial.faults.front().action))
        names.push_back(name);
    }
  if (names.empty()) return {};
  return {"right output in these situations: " + join(names, ", ")};
}

Sentences held_faults(const CheckResult& result) {
  constexpr std::array endings{"the limit", "the program committed", "the program exited",
                               "the program wrote elsewhere"};
  Sentences lines;
  bool has_met_limit = false;
  for (const TrialResult& it : result.trials) {
    if (it.status != Status::passed || !it.reach.held) continue;
    const Held& held = *it.reach.held;
    has_met_limit |= held.end == HoldEnd::limit;
    const std::string attempts =
        held.attempts == 0
            ? ""
            : fmt::format(" and {} attempt{}", held.attempts, held.attempts == 1 ? "" : "s");
    lines.push_back(fmt::format("{} for {:.0f} s{}, until {}", it.name, to_seconds(held.duration),
                                attempts, endings.at(static_cast<std::size_t>(held.end))));
  }
  if (has_met_limit)
    lines.insert(lines.begin(), "raise --hold if the program gives up only after the limit:");
  return lines;
}

Sentences unreached(const CheckResult& result, std::size_t named_trials = 4) {
  std::map<std::string, Sentences> trials;
  for (const TrialResult& it : result.trials)
    if (it.status == Status::not_reached)
      trials[it.reason.empty() ? it.reach.advice : "the program stops at this input"].push_back(
          it.name);
  Sentences lines;
  for (const auto& [advice, names] : trials)
    lines.push_back(first_few(names, named_trials) + ": " + advice);
  return lines;
}

Sentences left_out(const CheckResult& result) {
  Sentences lines;
  for (const auto& group : result.unselected) {
    const Sentences kinds = fault_names(
        [&](Action it) { return is_in_any(group.second, it) && !is_selected(result, it); });
    lines.push_back(fmt::format("{} trial{} with {}{}{}", group.second.size(),
                                group.second.size() == 1 ? "" : "s", group.first,
                                kinds.empty() ? "" : ", so there was no ", join(kinds, ", ")));
  }
  return lines;
}

Sentences inapplicable(const CheckResult& result) {
  const Sentences kinds = inapplicable_faults(result);
  if (kinds.empty()) return {};
  Sentences lines{join(kinds, ", ")};
  if (result.profile.is_share_consumer())
    lines.back() += "; the program is a share consumer";
  else if (!result.profile.joins_group())
    lines.back() += "; the program joins no group";
  if (!result.profile.sends(protocol::ApiKey::end_txn))
    lines.back() += "; the program uses no transactions";
  return lines;
}

// The events of the chosen faults, each once.
Sentences events_of(const std::function<bool(Action)>& is_chosen) {
  Sentences events;
  for (std::size_t number = 0; number < action_count; ++number) {
    const FaultDefinition& it = definition_of(static_cast<Action>(number));
    if (!it.event.empty() && std::ranges::count(events, it.event) == 0 && is_chosen(it.action))
      events.emplace_back(it.event);
  }
  return events;
}

// Whether the trial is meant to show that event. Repeated kills feed the records of a burst in
// small waves.
bool aims_at(const TrialResult& trial, Action action) {
  return has_action(trial.faults, action) &&
         (action != Action::burst || !has_trait(trial.faults, Trait::kills_repeatedly));
}

// Whether the trial was judged after that fault had put a record at risk.
bool has_tested(const CheckResult& result, const TrialResult& trial, Action action) {
  if (trial.status >= Status::inconclusive || !aims_at(trial, action) ||
      is_unproved(result, action))
    return false;
  // Right output without the poisoned record shows only that its loss cannot be seen.
  if (action == Action::poison) return trial.poisoned && trial.poisoned->fate < RecordFate::skipped;
  return std::ranges::count(trial.faults, action, &Fault::action) >
         std::ranges::count(trial.reach.idle, action, &Fault::action);
}

// How the trials that aim at one event have ended.
struct EventTally {
  std::size_t survived = 0;
  std::size_t excused = 0;  // as a hole in Kafka or a defect of the client
  std::size_t missed = 0;   // not reached, or not possible
  Duration longest_hold{};
};

EventTally tally_of(const CheckResult& result, std::string_view event) {
  EventTally tally;
  for (const TrialResult& trial : result.trials) {
    bool is_aimed = false;
    bool is_tested = false;
    for (const Fault& it : trial.faults) {
      if (definition_of(it.action).event != event) continue;
      is_aimed |= aims_at(trial, it.action);
      is_tested |= has_tested(result, trial, it.action);
    }
    if (is_aimed && trial.status >= Status::not_reached) ++tally.missed;
    if (is_tested) ++(trial.status == Status::passed ? tally.survived : tally.excused);
    if (is_tested && trial.status == Status::passed && trial.reach.held)
      tally.longest_hold = std::max(tally.longest_hold, trial.reach.held->duration);
  }
  return tally;
}

Sentences survived(const CheckResult& result) {
  Sentences events;
  for (std::string it : events_of([](Action) { return true; })) {
    const EventTally tally = tally_of(result, it);
    if (it == definition_of(Action::burst).event)
      it += fmt::format(" of {} records (--burst)", result.burst_records);
    else if (it == definition_of(Action::outage).event &&
             tally.longest_hold >= std::chrono::seconds(1))
      it += fmt::format(" of up to {:.0f} s (--hold)", to_seconds(tally.longest_hold));
    if (tally.missed > 0)
      it = fmt::format("some {} ({} of {} trials)", it, tally.survived,
                       tally.survived + tally.missed);
    if (tally.survived > 0) events.push_back(it);
  }
  return events.empty() ? events : Sentences{join(events, ", ")};
}

// The summary has one trial for each write. A poison alone comes first, and lasts longest.
Sentences poisoned_records(const CheckResult& result, bool is_summary) {
  Sentences lines;
  std::set<std::string> writes;
  for (const TrialResult& it : result.trials) {
    if (it.status != Status::passed || !it.poisoned) continue;
    const Fault& poison = *std::ranges::find(it.faults, Action::poison, &Fault::action);
    if (writes.insert(name_of(Faults{poison})).second || !is_summary ||
        it.poisoned->fate == RecordFate::unknown)
      lines.push_back(describe(*it.poisoned) + " (" + it.name + ")");
  }
  return lines;
}

// A log with ids looks like data, so the user must be able to see that the data is among them.
Sentences stalled_files(const CheckResult& result) {
  std::set<std::string> names;
  for (const TrialResult& it : result.trials)
    if (it.status == Status::passed && !it.reach.stalled_file.empty())
      names.insert(it.reach.stalled_file);
  return names.empty() ? Sentences() : Sentences{join(names, ", ")};
}

Sentences untested(const CheckResult& result) {
  const Sentences inapplicable = inapplicable_faults(result);
  Sentences parts = events_of([&](Action it) {
    const EventTally tally = tally_of(result, definition_of(it).event);
    return tally.survived + tally.excused == 0 &&
           std::ranges::count(inapplicable, name_of(it)) == 0;
  });
  if (!parts.empty()) parts = {join(parts, ", ")};
  if (const Sentences requests = untried_requests(result); !requests.empty())
    parts.push_back("any fault at " + first_few(requests, 2));
  Sentences options;
  for (const auto& [option, trials] : result.unselected) options.push_back(option);
  if (const std::size_t count = result.unselected_count(); count > 0)
    parts.push_back(fmt::format("{} trial{} left out by {}", count, count == 1 ? "" : "s",
                                join(options, " and ")));
  std::map<std::string, Sentences> impossible;
  for (const TrialResult& it : result.trials)
    if (it.status == Status::skipped) impossible[it.reason].push_back(it.name);
  for (const auto& [reason, names] : impossible)
    parts.push_back(first_few(names, 1) + ": " + reason);
  return parts.empty() ? parts : Sentences{join(parts, "; ")};
}

}  // namespace

std::vector<ProofSection> summary_sections(const CheckResult& result) {
  Sentences missed = unreached(result, 1);
  missed.resize(std::min<std::size_t>(missed.size(), 2));
  return {{"Survived", survived(result)},
          {"Poison record", poisoned_records(result, true)},
          {"Stalled files", stalled_files(result)},
          {"Not reached", missed},
          {"Not tested", untested(result)}};
}

Sentences untried_faults(const CheckResult& result) {
  return fault_names([&](Action action) {
    return std::ranges::none_of(result.trials, [&](const TrialResult& it) {
      return it.status < Status::inconclusive && has_action(it.injected, action);
    });
  });
}

Sentences inapplicable_faults(const CheckResult& result) {
  // Without a plan, nothing is known about the program.
  if (result.trials.empty() || result.trials.front().faults.empty()) return {};
  return fault_names([&](Action action) {
    return !is_selected(result, action) &&
           std::ranges::none_of(result.unselected,
                                [&](const auto& it) { return is_in_any(it.second, action); });
  });
}

Sentences untried_requests(const CheckResult& result) {
  std::set<std::string> seen;
  for (const TrialResult& trial : result.trials)
    for (const Fault& it : trial.injected)
      if (it.point && trial.status < Status::inconclusive) seen.insert(name_of(*it.point));
  const Profile& profile = result.profile;
  Sentences names;
  for (const auto* exchanges : {&profile.exchanges, &profile.lookups, &profile.unaimed_exchanges})
    for (const RecurringExchange& it : *exchanges)
      if (std::string name = name_of(point_at(it, Phase::before)); seen.insert(name).second)
        names.push_back(std::move(name));
  return names;
}

std::vector<ProofSection> proof_sections(const CheckResult& result) {
  if (result.verdict != Status::passed) return {{"Not reached", unreached(result)}};
  Sentences requests = untried_requests(result);
  if (!requests.empty())
    requests = {fmt::format("{}; aim at one as in --only outage:before:{}", first_few(requests, 24),
                            requests.front())};
  return {{"Proved", proved(result)},
          {"Held", held_faults(result)},
          {"Poison record", poisoned_records(result, false)},
          {"Stalled files", stalled_files(result)},
          {"Not reached", unreached(result)},
          {"You skipped", left_out(result)},
          {"No fault at", requests},
          {"Do not apply", inapplicable(result)}};
}

}  // namespace fencepost::check
