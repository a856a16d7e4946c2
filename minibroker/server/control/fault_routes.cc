// Routes for rules that hold, drop, delay and lose messages.
#include <algorithm>

#include "minibroker/server/control/checks.h"
#include "minibroker/server/control/routes.h"
#include "protocol/base/nearest.h"
#include "protocol/error_code.h"

namespace fencepost::minibroker::server {

namespace {

using sim::FaultAction;
using sim::FaultRule;

Json rule_json(const Cluster& cluster, const FaultRule& rule) {
  return to_json(rule, rule.name.empty() ? 0 : cluster.held_count(rule.name));
}

ControlAnswer no_rule(std::int64_t id) {
  return refuse(404, "there is no fault rule " + std::to_string(id));
}

ControlAnswer unknown_error(const std::string& name) {
  std::vector<std::string_view> names;
  for (const protocol::ErrorCodeInfo& info : protocol::error_codes()) names.push_back(info.name);
  return refuse(400, "unknown error '" + name + "'" + did_you_mean(name, names), "error");
}

// What an action needs besides, and does not have, or has of another one.
std::optional<ControlAnswer> check(const FaultRule& rule, const ControlValues& values) {
  if (rule.action != FaultAction::delay && values.has("delay_ms"))
    return refuse(400, "is for the action delay only", "delay_ms");
  if (rule.action != FaultAction::error && values.has("error"))
    return refuse(400, "is for the action error only", "error");
  if (rule.action == FaultAction::delay && !values.has("delay_ms"))
    return refuse(400, "is missing: the action delay needs it", "delay_ms");
  if (rule.action == FaultAction::error && !values.has("error"))
    return refuse(400, "is missing: the action error needs an error name, such as NOT_COORDINATOR",
                  "error");
  const Result<void> checked = check_fault_rule(rule);
  if (checked) return std::nullopt;
  return refuse(400, checked.error().text, checked.error().field);
}

ControlAnswer add(ControlledCluster& controlled, const ControlValues& values) {
  FaultRule rule;
  rule.action = *sim::parse_fault_action(*values.text("action"));
  rule.name = values.text("name").value_or("");
  if (const auto name = values.text("api")) {
    const protocol::Api* api = api_named(*name);
    if (api == nullptr) return unknown_api(*name);
    rule.api_key = api->key;
  }
  rule.client_id = values.text("client_id");
  rule.topic = values.text("topic");
  rule.transactional_id = values.text("transactional_id");
  rule.group_id = values.text("group_id");
  for (const auto& [field, pattern] :
       {std::pair("client_id_pattern", &rule.client_id_pattern),
        std::pair("transactional_id_pattern", &rule.transactional_id_pattern),
        std::pair("group_id_pattern", &rule.group_id_pattern)}) {
    if (!values.has(field)) continue;
    Result<sim::IdPattern> parsed = sim::IdPattern::parse(*values.text(field));
    if (!parsed) return refuse(400, parsed.error().text, field);
    *pattern = std::move(*parsed);
  }
  rule.partition = values.number("partition");
  rule.skip = values.number("skip").value_or(0);
  rule.listener = values.text("listener");
  if (const Result<void> known = check_rule_listener(rule, controlled.listeners()); !known)
    return refuse(400, known.error().text, known.error().field);
  rule.from_broker = values.number("from_broker");
  rule.to_broker = values.number("to_broker");
  for (const char* field : {"from_broker", "to_broker"})
    if (auto wrong = refuse_unknown_broker(controlled.cluster(), values.number(field), field))
      return *wrong;
  rule.count = values.number("count").value_or(1);
  rule.delay = values.duration("delay_ms").value_or(Duration{});
  if (const auto name = values.text("error")) {
    const auto code = protocol::parse_error_code(*name);
    if (!code) return unknown_error(*name);
    rule.error = *code;
  }
  if (auto wrong = check(rule, values)) return *wrong;
  const std::uint64_t id = controlled.cluster().faults().add(std::move(rule));
  return answer(rule_json(controlled.cluster(), *controlled.cluster().faults().find(id)), 201);
}

ControlAnswer list(ControlledCluster& controlled, const ControlValues&) {
  Json rules = Json::array();
  for (const FaultRule& rule : controlled.cluster().faults().rules())
    rules.push_back(rule_json(controlled.cluster(), rule));
  return answer({{"faults", std::move(rules)}});
}

ControlAnswer show(ControlledCluster& controlled, const ControlValues& values) {
  const std::int64_t id = *values.integer("id");
  const FaultRule* rule = controlled.cluster().faults().find(static_cast<std::uint64_t>(id));
  if (rule == nullptr) return no_rule(id);
  const auto hits = values.integer("until_hits");
  return wait_for(!hits || rule->hits >= *hits, answer(rule_json(controlled.cluster(), *rule)),
                  values);
}

ControlAnswer remove(ControlledCluster& controlled, const ControlValues& values) {
  const std::int64_t id = *values.integer("id");
  if (!controlled.cluster().faults().remove(static_cast<std::uint64_t>(id))) return no_rule(id);
  return answer(Json::object());
}

ControlAnswer clear(ControlledCluster& controlled, const ControlValues&) {
  controlled.cluster().faults().clear();
  return answer(Json::object());
}

ControlAnswer release(ControlledCluster& controlled, const ControlValues& values) {
  const std::string name = *values.text("name");
  const std::size_t held = controlled.cluster().held_count(name);
  if (!controlled.cluster().release(name, controlled.now()))
    return conflict("nothing is held as '" + name + "'");
  return answer({{"released", held}});
}

constexpr std::string_view action_meanings =
    "hold: the request waits until its name is released, and so do later requests on its "
    "connection. drop: the request never arrives, nor do later ones on its connection. lose_reply: "
    "the request takes effect, and the connection closes without a response. hold_reply: the "
    "request takes effect; its response, and later ones on the connection, wait until its name is "
    "released. delay: the request arrives delay_ms later, and later ones on its connection wait "
    "for it. duplicate: the request arrives twice; the second response is dropped. reorder: the "
    "request arrives after the next one that the rule matches. error: the request has no effect, "
    "and gets a response with the error. close: the request has no effect, and the connection "
    "closes";

std::vector<ControlField> rule_fields() {
  const auto body = FieldPlace::body;
  ControlField action{"action", body, FieldType::text, action_meanings, true};
  for (std::string_view name : sim::fault_action_names()) action.words.push_back(name);
  ControlField count{
      "count", body, FieldType::integer,
      "Number of messages to affect; -1 for all until the rule is removed (default: 1)"};
  count.min = -1;
  constexpr std::string_view pattern =
      "Only ids that match this RE2 expression as a whole, such as relay-.*";
  return {action,
          {"name", body, FieldType::text,
           "For hold and hold_reply: the name under which the messages are released"},
          {"api", body, FieldType::text, "Only this API, such as EndTxn"},
          {"client_id", body, FieldType::text, "Only requests of this client.id"},
          {"topic", body, FieldType::text, "Only requests that name this topic"},
          {"transactional_id", body, FieldType::text, "Only requests with this transactional.id"},
          {"group_id", body, FieldType::text, "Only requests that name this group"},
          {"from_broker", body, FieldType::integer, "Only requests from this broker"},
          {"to_broker", body, FieldType::integer, "Only requests to this broker"},
          {"partition", body, FieldType::integer,
           "Only requests that name this partition, of `topic` if that is given"},
          {"listener", body, FieldType::text, "Only requests through the listener of this name"},
          {"client_id_pattern", body, FieldType::text, pattern},
          {"transactional_id_pattern", body, FieldType::text, pattern},
          {"group_id_pattern", body, FieldType::text, pattern},
          {"skip", body, FieldType::integer, "Number of matching requests to let through first"},
          count,
          {"delay_ms", body, FieldType::milliseconds, "For delay: the delay in milliseconds"},
          {"error", body, FieldType::text,
           "For error: the name of the error, such as NOT_COORDINATOR"}};
}

}  // namespace

const protocol::Api* api_named(const std::string& name) {
  if (const protocol::Api* api = protocol::find_api(name)) return api;
  const auto apis = protocol::apis();
  const auto at = std::ranges::find_if(
      apis, [&](const protocol::Api& api) { return protocol::snake_case(api.name) == name; });
  return at == apis.end() ? nullptr : &*at;
}

ControlAnswer unknown_api(const std::string& name) {
  std::vector<std::string_view> names;
  for (const protocol::Api& api : protocol::apis()) names.push_back(api.name);
  return refuse(400, "unknown API '" + name + "'" + did_you_mean(name, names), "api");
}

std::vector<ControlRoute> fault_routes() {
  const ControlField id = path_field("id", FieldType::integer, "The rule's id");
  return {
      {"POST", "/v1/faults", "Add a fault rule; the first rule that matches a message applies",
       rule_fields(), add},
      {"GET", "/v1/faults", "List all rules with their hit counts", {}, list},
      {"DELETE",
       "/v1/faults",
       "Remove all rules; held messages stay held until they are released or POST /v1/reset",
       {},
       clear},
      {"GET",
       "/v1/faults/{id}",
       "Get one rule with its hit count",
       {id,
        {"until_hits", FieldPlace::query, FieldType::integer,
         "Wait until the rule has matched this many messages"},
        wait_field()},
       show},
      {"DELETE", "/v1/faults/{id}", "Remove a rule; its held messages stay held", {id}, remove},
      {"POST",
       "/v1/held/{name}/release",
       "Deliver the messages that are held under a name, in their original order",
       {path_field("name", FieldType::text, "The name in the hold rule")},
       release},
  };
}

}  // namespace fencepost::minibroker::server
