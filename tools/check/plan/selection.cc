#include "tools/check/plan/selection.h"

#include <fnmatch.h>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

// The name of an HTTP request also stands for the routes below it.
bool matches_any(const std::vector<std::string>& patterns, const Faults& faults) {
  const std::string name = name_of(faults);
  return std::ranges::any_of(patterns, [&](const std::string& it) {
    return fnmatch(it.c_str(), name.c_str(), 0) == 0 ||
           (it.find("-/") != std::string::npos &&
            fnmatch((it + "/*").c_str(), name.c_str(), 0) == 0);
  });
}

// Two points for each common statement, and one for a common table or path.
int likeness(const std::string& first, const std::string& second) {
  const auto object_of = [](const std::string& it) {
    return it.substr(std::min(it.find('-'), it.size()));
  };
  int points = 0;
  for (const std::string& one : split_at(first, ','))
    for (const std::string& other : split_at(second, ','))
      points += one == other                                                    ? 2
                : !object_of(one).empty() && object_of(one) == object_of(other) ? 1
                                                                                : 0;
  return points;
}

// A size names the last exchange of a batch.
const RecurringExchange* successor_of(const Fault& fault, const Point& point,
                                      const Profile& profile) {
  const DependencyError* error = fault.dependency_error;
  std::vector<const RecurringExchange*> candidates;
  for (const auto* exchanges : {&profile.lookups, &profile.exchanges})
    for (const RecurringExchange& it : *exchanges)
      if (it.dependency == point.dependency &&
          (error == nullptr || (error->protocol == it.protocol && error->fits(it.name))))
        candidates.push_back(&it);
  if (candidates.empty()) return nullptr;
  if (!is_readable_exchange(point.exchange) || candidates.size() == 1) return candidates.back();
  const RecurringExchange* best =
      std::ranges::max(candidates, {}, [&](const RecurringExchange* it) {
        return std::pair(likeness(point.exchange, it->name), it->occurrence == point.occurrence);
      });
  if (likeness(point.exchange, best->name) > 0) return best;
  // The fix has replaced the statement, as with a script. One with a table or path of its own may
  // only be rare, unless the program has a single request for its work.
  const std::string& last = candidates.back()->name;
  const bool has_rival = std::ranges::any_of(profile.exchanges, [&](const RecurringExchange& it) {
    return it.dependency == point.dependency && it.name != last;
  });
  if (has_rival && point.exchange.find('-') != std::string::npos) return nullptr;
  return *std::ranges::find(candidates, last, &RecurringExchange::name);
}

// State that is kept by partition needs more than a new partition, and a program that joins no
// group may have its partitions in its settings.
bool can_grow(const Options& options, const Profile& profile) {
  return profile.joins_group() &&
         std::ranges::any_of(options.inputs,
                             [](const auto& it) { return it.partition_count > 1; }) &&
         std::ranges::all_of(profile.own_topics(),
                             [&](const std::string& it) { return profile.may_commit(it); });
}

}  // namespace

bool applies(const Fault& fault, const Options& options, const Profile& profile) {
  // A source does its work right after it starts, so only a request can time a fault.
  if (options.is_source() && !fault.point) return false;
  if (options.has_plain_input && has_trait(fault.action, Trait::needs_input_markers)) return false;
  // Kafka refuses DeleteRecords for a compacted topic.
  const auto is_compacted = [](const minibroker::TopicSettings& topic) {
    const auto policy = topic.config.find("cleanup.policy");
    return policy != topic.config.end() && policy->second == "compact";
  };
  if (fault.action == Action::input_retention && std::ranges::any_of(options.inputs, is_compacted))
    return false;
  if (fault.point && fault.point->dependency.empty() && !profile.sends(fault.point->api))
    return false;
  if (has_trait(fault.action, Trait::needs_plain_fetch) && profile.is_share_consumer() &&
      !profile.sends(protocol::ApiKey::fetch))
    return false;
  if (has_trait(fault.action, Trait::needs_second_instance) && options.is_single_instance)
    return false;
  if (fault.action == Action::add_partition) return can_grow(options, profile);
  if (fault.action == Action::expire_transaction) return profile.sends(protocol::ApiKey::end_txn);
  return !has_trait(fault.action, Trait::changes_group) || profile.joins_group();
}

// After a fault, the program may send what no fault-free run shows, as when it restores its state.
Faults at_successors(Faults faults, const Profile& profile) {
  bool is_disturbed = false;
  for (Fault& fault : faults) {
    const Point point = fault.point.value_or(Point());
    if (!point.exchange.empty() && !(is_disturbed && is_readable_exchange(point.exchange)) &&
        !profile.seen_exchanges.contains({point.dependency, point.exchange}))
      if (const RecurringExchange* successor = successor_of(fault, point, profile))
        fault.point = point_at(*successor, point.phase);
    is_disturbed |= !has_trait(fault.action, Trait::opens_trial);
  }
  return faults;
}

void keep_selected(const Options& options, std::vector<Faults>& trials) {
  std::erase_if(trials, [&](const Faults& it) {
    return matches_any(options.skip, it) ||
           (!options.only.empty() && !matches_any(options.only, it));
  });
}

bool has_skipped_fault(const Options& options, const Faults& trial) {
  return std::ranges::any_of(trial, [&](const Fault& fault) {
    Fault first = fault;
    if (first.point) first.point->occurrence = 1;
    Fault anywhere = first;
    if (anywhere.point) anywhere.point->topic.clear();
    return matches_any(options.skip, {fault}) || matches_any(options.skip, {first}) ||
           matches_any(options.skip, {anywhere});
  });
}

void add_trials_by_name(const Options& options, const Profile& profile,
                        std::vector<Faults>& trials) {
  for (const std::string& name : options.only) {
    if (is_trial_pattern(name)) continue;
    const Faults faults = at_successors(parse_faults(name).value(), profile);
    if (std::ranges::count(trials, faults) == 0 && !matches_any(options.skip, faults))
      trials.push_back(faults);
  }
}

Faults draw_combination(const std::vector<Faults>& plan, Random& random) {
  std::vector<Faults> parts;
  Faults openings;
  for (Faults trial : plan) {
    if (has_trait(trial.front().action, Trait::opens_trial)) {
      // A program that rebuilds its state from the input would need the deleted records.
      // The other two need a particular next fault, or leave no warm-up for one.
      const Action action = trial.front().action;
      if (action != Action::input_retention && action != Action::overtake &&
          action != Action::add_partition)
        openings.push_back(trial.front());
      trial.erase(trial.begin());
    }
    if (!trial.empty() && !strikes_at_startup(trial.front()) &&
        !has_action(trial, Action::late_duplicate) && !has_trait(trial, Trait::is_held) &&
        !trial.back().is_slow_call() && !has_trait(trial.front().action, Trait::kills_repeatedly))
      parts.push_back(std::move(trial));
  }
  Faults faults;
  if (parts.empty()) return faults;
  if (!openings.empty() && random.below(4) == 0)
    faults.push_back(openings[random.below(openings.size())]);
  for (const std::size_t size = 2 + random.below(2); faults.size() < size;)
    for (Fault fault : parts[random.below(parts.size())]) {
      // Only a transactional id without an open transaction can have expired.
      const bool may_repeat = fault.error != protocol::ErrorCode::invalid_producer_id_mapping;
      if (may_repeat && fault.point && is_data_request(fault.point->api) && random.below(4) == 0)
        fault.point->occurrence = std::max(fault.point->occurrence, 2);
      faults.push_back(std::move(fault));
    }
  return faults;
}

bool is_trial_pattern(const std::string& text) {
  return text.find_first_of("*?[") != std::string::npos;
}

}  // namespace fencepost::check
