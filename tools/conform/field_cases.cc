#include "tools/conform/field_cases.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "minibroker/era.h"
#include "protocol/base/uuid.h"
#include "tools/scenario/language/request/message_field.h"

namespace fencepost::conform {

using nlohmann::json;

namespace {

// Longer than a topic's name may be.
constexpr std::size_t long_text_size = 300;

json integer_edges(const std::string& type, const json& base) {
  // An int8 is an enumeration in every request.
  if (type == "int8") return {-1, 0, 1, 2, 3, 4, INT8_MAX};
  const std::int64_t max = type == "int16" ? INT16_MAX : type == "int32" ? INT32_MAX : INT64_MAX;
  json edges = {-max - 1, -2, -1, 0, 1, max};
  if (base.is_number_integer() && base > 0 && base < max)
    edges.push_back(base.get<std::int64_t>() + 1);
  for (const char* counter : {"$epoch", "$generation", "$session_epoch"})
    if (base.is_string() && base.get<std::string>().starts_with(counter))
      edges.push_back(base.get<std::string>() + " +1");
  return edges;
}

json edge_values(const std::string& type, const json& base) {
  if (type.starts_with("int")) return integer_edges(type, base);
  if (type == "bool") return {true, false};
  if (type == "float64") return {-1, 0, 0.5, 1e300};
  if (type == "uuid") return json::array({to_string(Uuid()), "$topic none"});
  if (type == "bytes" || type == "records") return json::array({"", "AQID"});
  if (type == "string")
    return {"", " ", "~other%", "~é/%", "~%" + std::string(long_text_size, 'x')};
  json edges = json::array();
  if (type == "list") edges.push_back(json::array());
  if (base.is_array() && !base.empty()) {
    edges.push_back(base);
    edges.back().push_back(base.front());
  }
  return edges;
}

std::string edge_name(const json& value, const json& base) {
  if (value.is_array() && value.size() == base.size() + 1 && value.size() > 1 &&
      value.front() == value.back())
    return "twice";
  const std::string text = value.dump();
  return text.size() > long_text_size ? "long" : text;
}

protocol::Versions walked_versions(const BaseRequest& base) {
  const Step& step = base.request.step;
  return {std::max(base.first_version, minibroker::Era().versions_of(step.api).first),
          step.version};
}

class CaseCollector {
 public:
  CaseCollector(const BaseRequest& base, int broker_count)
      : base_(base), body_(json::parse(base.request.step.body)), values_(json::parse(base.values)) {
    const protocol::Versions versions = walked_versions(base);
    for (int version = versions.first; version <= versions.last; ++version)
      for (int broker = base.request.broker; broker <= broker_count; ++broker)
        add(fmt::format("to broker {}", broker), "", version, broker);
    visit(scenario::message_fields(protocol::find_api(base.request.step.api)->request), body_, "",
          versions);
  }

  std::vector<FieldCase> cases;

 private:
  void add(const std::string& what, const std::string& path, int version, int broker) {
    const std::string name = fmt::format("{}: v{} {}", base_.name, version, what);
    for (const std::string& skipped : base_.skip)
      if (name.ends_with(skipped)) return;
    if (!names_.insert(name).second) return;
    FieldStep request = base_.request;
    request.step.version = version;
    request.step.body = body_.dump();
    request.broker = broker;
    cases.push_back({name, path, std::move(request)});
  }

  // `value` is a part of body_, and is restored at the end.
  void vary(json& value, const std::string& path, const std::string& type,
            protocol::Versions versions, protocol::Versions nullable) {
    const auto is_prefix = [&path](const std::string& it) { return path.starts_with(it); };
    if (!base_.only.empty() && std::ranges::none_of(base_.only, is_prefix)) return;
    const json original = value;
    json edges = edge_values(type, original);
    edges.insert(edges.begin(), json());
    for (const std::string& key : {path, type})
      for (const json& it : values_.value(key, json::array())) edges.push_back(it);
    for (const int version : {versions.first, versions.last})
      for (const json& edge : edges) {
        if (edge == original || (edge.is_null() && !nullable.contains(version))) continue;
        value = edge;
        add(path + "=" + edge_name(edge, original), path, version, base_.request.broker);
      }
    value = original;
  }

  void visit(const scenario::MessageField& structure, json& object, const std::string& parent,
             protocol::Versions of_parent) {
    if (!object.is_object()) return;
    for (const scenario::MessageField& field : structure.fields) {
      const protocol::FieldDescription& it = field.description;
      const protocol::Versions versions = scenario::common_versions(of_parent, it.versions);
      if (versions.is_empty()) continue;
      if (!object.contains(field.name)) object[field.name] = json::parse(it.default_json);
      json& value = object[field.name];
      const std::string path = parent + field.name;
      vary(value, path, field.is_list ? "list" : it.type, versions, it.nullable_versions);
      const bool has_element = field.is_list && value.is_array() && !value.empty();
      if (field.kind == scenario::FieldKind::structure)
        visit(field, has_element ? value.front() : value, path + ".", versions);
      else if (has_element)
        vary(value.front(), path + "[]", it.type, versions, protocol::no_versions);
    }
  }

  const BaseRequest& base_;
  json body_;
  json values_;
  std::set<std::string> names_;
};

void add_unvaried(const scenario::MessageField& structure, const std::string& parent,
                  protocol::Versions versions, const std::set<std::string>& varied,
                  std::vector<std::string>& out) {
  for (const scenario::MessageField& field : structure.fields) {
    if (scenario::common_versions(versions, field.description.versions).is_empty()) continue;
    const std::string path = parent + "." + field.name;
    if (field.kind == scenario::FieldKind::structure)
      add_unvaried(field, path, versions, varied, out);
    else if (!varied.contains(field.is_list ? path + "[]" : path))
      out.push_back(path);
  }
}

}  // namespace

std::vector<FieldCase> field_cases(const BaseRequest& base, int broker_count) {
  return CaseCollector(base, broker_count).cases;
}

std::vector<std::string> not_walked(const FieldPlan& plan) {
  std::vector<std::string> out;
  for (const protocol::Api& api : protocol::apis()) {
    const std::string name(api.name);
    std::set<std::string> varied;
    protocol::Versions versions = protocol::no_versions;
    for (const BaseRequest& base : plan.bases) {
      if (base.request.step.api != api.key) continue;
      versions = {minibroker::Era().versions_of(api.key).first, base.request.step.version};
      for (const FieldCase& it : field_cases(base, 0)) varied.insert(name + "." + it.path);
    }
    if (versions.is_empty()) out.push_back(name);
    add_unvaried(scenario::message_fields(api.request), name, versions, varied, out);
  }
  return out;
}

}  // namespace fencepost::conform
