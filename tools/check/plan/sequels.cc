// The trials for a path that only a failure reveals.
#include "tools/check/plan/plan.h"

namespace fencepost::check {

namespace {

// A write that follows a failure after the work was stored cannot change the verdict.
std::vector<Faults> behind_failure(const Options& options, const Profile& profile,
                                   const Faults& revealing, const std::vector<std::string>& names,
                                   const Point& point) {
  std::vector<Faults> trials;
  if (revealing.size() != 1 || revealing.front().point.value_or(Point()).phase == Phase::after)
    return trials;
  const std::string request = ":" + name_of(point);
  for (const std::string& name : names)
    if (const Result<Faults> next = parse_faults(name + request);
        next && leads_to(revealing.front(), next->front(), profile))
      trials.push_back({revealing.front(), next->front()});
  keep_selected(options, trials);
  return trials;
}

}  // namespace

// A topic that is neither judged nor read cannot change the verdict.
std::vector<Faults> plan_sequels(const Options& options, const Profile& profile,
                                 const Faults& revealing, const std::string& topic) {
  if (!options.is_dead_letter(topic) && !options.is_output(topic) &&
      !profile.read_topics.contains(topic))
    return {};
  std::vector<std::string> names{"refuse=TOPIC_AUTHORIZATION_FAILED:before", "kill:before"};
  if (!options.is_quick)
    names.insert(names.end(), {"refuse=NOT_ENOUGH_REPLICAS:before", "kill:after",
                               "disconnect:after", "failing-restart:before"});
  return behind_failure(options, profile, revealing, names, {.topic = topic});
}

std::vector<Faults> plan_sequels(const Options& options, const Profile& profile,
                                 const Faults& revealing, const RecurringExchange& exchange) {
  std::vector<std::string> names{"outage:before", "kill:before"};
  if (!options.is_quick)
    names.insert(names.end(), {"kill:after", "disconnect:after", "failing-restart:before"});
  for (const DependencyError* error : dependency_errors)
    if (error->protocol == exchange.protocol && error->can_last && error->fits(exchange.name)) {
      names.push_back("refuse=" + std::string(error->code) + ":before");
      break;
    }
  return behind_failure(options, profile, revealing, names, point_at(exchange, Phase::before));
}

}  // namespace fencepost::check
