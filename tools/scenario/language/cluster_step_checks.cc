#include "tools/scenario/language/cluster_step_checks.h"

#include <algorithm>
#include <set>

#include "minibroker/base/internal_topics.h"
#include "minibroker/handlers/error_answers.h"
#include "protocol/error_code.h"
#include "tools/faults/vocabulary.h"
#include "tools/scenario/language/words.h"

namespace fencepost::scenario {

namespace {

void check_name(const Step& step, const std::string& what, const std::string& name,
                const std::set<std::string>& known, Mistakes& mistakes) {
  if (!known.contains(name))
    mistakes.add(step.place, "the scenario has no " + what + " '" + name + "'" +
                                 suggestion(name, {known.begin(), known.end()}));
}

// What rules and links aim at; what nobody is called they would never meet.
void check_aims(const Scenario& scenario, int brokers, const Step& step, Mistakes& mistakes) {
  std::set<std::string> topics{minibroker::consumer_offsets_topic,
                               minibroker::transaction_state_topic,
                               minibroker::share_group_state_topic};
  std::set<std::string> ids;
  std::set<std::string> actors;
  for (const minibroker::TopicSettings& topic : scenario.topics) topics.insert(topic.name);
  for (const Step& it : scenario.steps) {
    if (it.verb->kind == VerbKind::world) continue;
    actors.insert(it.actor);
    topics.insert(it.request.topics.begin(), it.request.topics.end());
    ids.insert(it.request.transactional_ids.begin(), it.request.transactional_ids.end());
    if (it.verb->id == Verb::create_topics) topics.insert(it.arguments.text("name").value_or(""));
    if (const auto id = it.arguments.text("transactional_id")) ids.insert(*id);
  }
  const Arguments& arguments = step.arguments;
  if (const auto name = arguments.text("topic")) check_name(step, "topic", *name, topics, mistakes);
  if (const auto name = arguments.text("actor")) check_name(step, "actor", *name, actors, mistakes);
  if (const auto name = arguments.text("transactional_id"))
    check_name(step, "transactional id", *name, ids, mistakes);
  std::set<std::string> parties = actors;
  parties.insert({"controller", "clients"});
  for (int id = 1; id <= brokers; ++id) parties.insert("broker-" + std::to_string(id));
  for (const char* side : {"between", "and"})
    for (const std::string& name : arguments.texts(side))
      check_name(step, "node", name, parties, mistakes);
}

}  // namespace

void infer_coordinator_types(Scenario& scenario) {
  std::set<std::string> groups;
  std::set<std::string> ids;
  for (const Step& it : scenario.steps) {
    groups.insert(it.request.groups.begin(), it.request.groups.end());
    ids.insert(it.request.transactional_ids.begin(), it.request.transactional_ids.end());
    if (const auto id = it.arguments.text("group")) groups.insert(*id);
    if (const auto id = it.arguments.text("transactional_id")) ids.insert(*id);
  }
  for (Step& it : scenario.steps) {
    if (it.verb->id != Verb::move_coordinator || it.arguments.has("type")) continue;
    const std::string id = it.arguments.text("of").value_or("");
    if (groups.contains(id) && !ids.contains(id)) it.arguments.set("type", std::string("group"));
  }
}

void check_cluster_step(const Scenario& scenario, const Step& step, Mistakes& mistakes) {
  const bool is_error =
      tools::find_message_fault(step.verb->name) == minibroker::sim::FaultAction::error;
  if (const auto name = step.arguments.text("api")) {
    const protocol::Api* api = protocol::find_api(*name);
    std::vector<std::string> names;
    for (const protocol::Api& it : protocol::apis()) names.emplace_back(it.name);
    if (api == nullptr)
      mistakes.add(step.place, "unknown API '" + *name + "'" + suggestion(*name, names));
    else if (is_error && !minibroker::can_answer_with_error(api->key))
      mistakes.add(step.place, "a response to " + *name +
                                   " has no single error code to set; choose another API or fault");
  }
  const auto error = is_error ? step.arguments.text("error") : std::nullopt;
  if (error && !protocol::parse_error_code(*error)) {
    std::vector<std::string> names;
    for (const protocol::ErrorCodeInfo& info : protocol::error_codes())
      names.emplace_back(info.name);
    mistakes.add(step.place, "unknown error '" + *error + "'" + suggestion(*error, names));
  }
  if (const auto point = step.arguments.text("point")) {
    const auto points = minibroker::sim::cut_points();
    const std::vector<std::string> names(points.begin(), points.end());
    if (std::find(names.begin(), names.end(), *point) == names.end())
      mistakes.add(step.place, "unknown cut point '" + *point + "'" + suggestion(*point, names));
  }
  const std::int64_t count = step.arguments.integer("count").value_or(1);
  if (count < -1 || count == 0)
    mistakes.add(step.place, "'count' must be at least 1, or -1 for no limit");
  if (step.arguments.integer("skip").value_or(0) < 0)
    mistakes.add(step.place, "'skip' must not be negative");
  int brokers = scenario.brokers;
  for (const Variant& variant : scenario.variants)
    brokers = std::max(brokers, variant.brokers.value_or(0));
  for (const char* name : {"broker", "from_broker"})
    if (const auto id = step.arguments.integer(name); id && (*id < 1 || *id > brokers))
      mistakes.add(step.place, "there is no broker " + std::to_string(*id) +
                                   "; the broker ids are 1 to " + std::to_string(brokers));
  check_aims(scenario, brokers, step, mistakes);
  if (step.arguments.has("between") != step.arguments.has("and"))
    mistakes.add(step.place, "a link needs two sides; write between: ..., and: ...");
}

}  // namespace fencepost::scenario
