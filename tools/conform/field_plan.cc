#include "tools/conform/field_plan.h"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "tools/scenario/parse/parser.h"

namespace fencepost::conform {

using nlohmann::json;

namespace {

// An alias can make a node contain itself.
void check_plan_depth(const YAML::Node& node, int depth) {
  constexpr int depth_max = 32;
  if (depth > depth_max) throw YAML::Exception(node.Mark(), "the value is nested too deeply");
}

void check_plan_keys(const YAML::Node& node, std::initializer_list<std::string_view> keys) {
  if (!node.IsMap()) throw YAML::Exception(node.Mark(), "expected a map");
  for (const auto& entry : node)
    if (std::ranges::count(keys, entry.first.Scalar()) == 0)
      throw YAML::Exception(entry.first.Mark(), "unknown key " + entry.first.Scalar());
}

json plan_value(const YAML::Node& node, int depth = 0) {
  check_plan_depth(node, depth);
  if (node.IsNull()) return nullptr;
  if (node.IsScalar()) {
    const json value = json::parse(node.Scalar(), nullptr, false);
    const bool is_quoted = node.Tag() == "!";
    return is_quoted || value.is_discarded() ? json(node.Scalar()) : value;
  }
  json out = node.IsMap() ? json::object() : json::array();
  for (const auto& it : node) {
    if (node.IsMap())
      out[it.first.Scalar()] = plan_value(it.second, depth + 1);
    else
      out.push_back(plan_value(it, depth + 1));
  }
  return out;
}

std::string plan_object(const YAML::Node& node) {
  if (!node) return "{}";
  if (!node.IsMap()) throw YAML::Exception(node.Mark(), "expected a map");
  return plan_value(node).dump(-1, ' ', false, json::error_handler_t::replace);
}

std::vector<std::string> plan_texts(const YAML::Node& node) {
  return node ? node.as<std::vector<std::string>>() : std::vector<std::string>();
}

FieldStep plan_step(const YAML::Node& node) {
  const bool has_key = node.IsMap() && node.size() > 0;
  const protocol::Api* api = has_key ? protocol::find_api(node.begin()->first.Scalar()) : nullptr;
  if (api == nullptr) throw YAML::Exception(node.Mark(), "a step must begin with an API's name");
  check_plan_keys(node, {api->name, "as", "broker", "while"});
  const int version = api->versions().last - (api->request.info->is_latest_unstable ? 1 : 0);
  return {{api->key, version, plan_object(node.begin()->second), node["as"].as<std::string>("")},
          node["broker"] ? node["broker"].as<int>() : 1,
          node["while"].as<std::string>("")};
}

// Lists may be nested, so that an alias can stand for several steps.
void add_plan_steps(const YAML::Node& node, std::vector<FieldStep>& steps, int depth = 0) {
  if (!node) return;
  check_plan_depth(node, depth);
  if (!node.IsSequence()) return steps.push_back(plan_step(node));
  for (const auto& it : node) add_plan_steps(it, steps, depth + 1);
}

BaseRequest plan_base(const YAML::Node& node, json values) {
  check_plan_keys(node, {"name", "before", "request", "after", "since", "only", "skip", "values"});
  if (!node["request"]) throw YAML::Exception(node.Mark(), "a base needs a request");
  BaseRequest base;
  base.request = plan_step(node["request"]);
  base.name = protocol::to_string(base.request.step.api);
  if (node["name"]) base.name += " " + node["name"].Scalar();
  add_plan_steps(node["before"], base.before);
  add_plan_steps(node["after"], base.after);
  base.only = plan_texts(node["only"]);
  base.skip = plan_texts(node["skip"]);
  values.update(json::parse(plan_object(node["values"])));
  base.values = values.dump();
  if (node["since"]) base.first_version = node["since"].as<int>();
  return base;
}

}  // namespace

Result<FieldPlan> read_field_plan(const std::string& text) {
  try {
    const YAML::Node root = YAML::Load(text);
    check_plan_keys(
        root, {"cluster", "present", "ignored", "ordered", "values", "parts", "prepare", "bases"});
    scenario::ParsedScenario cluster =
        scenario::parse_scenario("cluster", root["cluster"].as<std::string>(""));
    if (!cluster.mistakes.empty())
      return invalid_argument(scenario::to_string("cluster", cluster.mistakes.front()));
    FieldPlan plan;
    plan.cluster = std::move(cluster.scenario);
    plan.exceptions = {plan_texts(root["present"]), plan_texts(root["ignored"]),
                       plan_texts(root["ordered"])};
    add_plan_steps(root["prepare"], plan.prepare);
    for (const auto& node : root["bases"]) {
      BaseRequest base = plan_base(node, json::parse(plan_object(root["values"])));
      for (const BaseRequest& other : plan.bases)
        if (other.name == base.name)
          throw YAML::Exception(node.Mark(), "two bases are named " + base.name);
      plan.bases.push_back(std::move(base));
    }
    return plan;
  } catch (const YAML::Exception& error) {
    return invalid_argument("line " + std::to_string(error.mark.line + 1) + ": " + error.msg);
  }
}

}  // namespace fencepost::conform
