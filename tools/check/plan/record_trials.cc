#include "tools/check/plan/record_trials.h"

#include "tools/check/plan/selection.h"

namespace fencepost::check {

namespace {

// The first write to the first file is the first write to any.
std::vector<Faults> stalls_at_files(int count) {
  if (count == 0) return {};
  std::vector<Faults> trials = stall_trials({.dependency = file_target});
  for (int file = 1; count > 1 && file <= std::min(count, stalled_files_max); ++file) {
    const std::vector<Faults> own = stall_trials({.dependency = file_target, .file = file});
    trials.insert(trials.end(), own.begin() + (file == 1 ? 1 : 0), own.end());
  }
  return trials;
}

Faults poisons_for(const Options& options, const Profile& profile) {
  Faults poisons;
  for (const RecurringExchange& it : profile.exchanges)
    if (const DependencyError* error = passing_error_for(it);
        error != nullptr && it.occurrence == 1 && !is_commit_statement(it.name))
      poisons.push_back(
          {Action::poison, point_at(it, Phase::before), protocol::ErrorCode::none, error});
  for (const std::string& topic : profile.written_topics)
    if (options.is_output(topic) || profile.consumes(topic))
      poisons.push_back(
          {Action::poison, write_to(topic, profile), protocol::ErrorCode::unknown_server_error});
  std::erase_if(poisons, [&](const Fault& it) {
    return records_per_write(it.point.value_or(Point()), profile) == 0;
  });
  return poisons;
}

}  // namespace

const DependencyError* passing_error_for(const RecurringExchange& exchange) {
  for (const DependencyError* it :
       {&server_error, &deadlock, &mysql_deadlock, &out_of_memory, &not_primary})
    if (it->protocol == exchange.protocol && it->fits(exchange.name)) return it;
  return nullptr;
}

std::vector<Faults> stall_trials(Point point) {
  const Fault first{Action::slow_kill, point};
  ++point.occurrence;
  const Fault second{Action::slow_kill, point};
  return {{first}, {second}, {{Action::burst}, second}};
}

// A sink that was seen to write its records nowhere gets one file's trials all the same, so that
// the report says why they prove nothing.
std::vector<Faults> file_trials(const Options& options, const Profile& profile) {
  if (!options.judges_outside_state() || profile.committed_topics.empty()) return {};
  const WrittenFiles& files = profile.files;
  if (files.with_records > 0) return stalls_at_files(files.with_records);
  const bool writes_to_dependency = std::ranges::any_of(profile.exchanges, [&](const auto& it) {
    return may_write(it.name) && (!files.are_ids_telling || !is_readable_exchange(it.name) ||
                                  records_per_write(point_at(it, Phase::before), profile) > 0);
  });
  return stalls_at_files(writes_to_dependency ? 0 : std::max(files.count, 1));
}

bool may_stall_files(const Options& options) {
  std::vector<Faults> trials =
      stalls_at_files(options.judges_outside_state() ? stalled_files_max : 0);
  keep_selected(options, trials);
  add_trials_by_name(options, {}, trials);
  return !options.is_source() && std::ranges::any_of(trials, [](const Faults& it) {
    return std::ranges::any_of(it, &Fault::is_at_file);
  });
}

std::vector<Faults> poison_trials(const Options& options, const Profile& profile) {
  std::vector<Faults> trials;
  const Faults poisons = poisons_for(options, profile);
  for (const Fault& poison : poisons) {
    trials.push_back({poison});
    const Point point = poison.point.value_or(Point());
    const bool is_last_at_server =
        &poison == &poisons.back() ||
        (&poison + 1)->point.value_or(Point()).dependency != point.dependency;
    if (options.is_quick && !is_last_at_server) continue;
    for (const Action next : {Action::restart, Action::join, Action::kill})
      trials.push_back({poison, {next}});
    // A program that writes batches has a further one in hand only if it has a backlog.
    if (records_per_write(point, profile) > 1 && !profile.sends(protocol::ApiKey::end_txn))
      trials.push_back({{Action::burst}, poison, {Action::restart}});
  }
  return trials;
}

}  // namespace fencepost::check
