#include "tools/course/engine/request.h"

#include <nlohmann/json.hpp>

#include "tools/scenario/language/settings.h"

namespace fencepost::engine {

namespace {

// Throws if the value has the wrong type.
void read_field(Request& request, const std::string& name, const nlohmann::json& value) {
  using Count = const nlohmann::json::number_unsigned_t&;
  if (name == "op") value.get_to(request.op);
  if (name == "text") value.get_to(request.text.emplace());
  if (name == "file") value.get_to(request.file);
  if (name == "variant") value.get_to(request.variant.emplace());
  if (name == "as_version") value.get_to(request.as_version.emplace());
  if (name == "seed") request.seed = value.get_ref<Count>();
  if (name == "states_max") request.states_max = value.get_ref<Count>();
  if (name == "schedule") value.get_to(request.schedule);
  if (name == "answers") value.get_to(request.answers.emplace());
  if (name == "exercise") value.get_to(request.exercise.emplace());
}

}  // namespace

Result<Request> parse_request(std::string_view json) {
  // Not ordered_json, which copies values recursively as it grows: deep nesting would crash it.
  const nlohmann::json object = nlohmann::json::parse(json, nullptr, false);
  if (!object.is_object()) return invalid_argument("the request must be a JSON object");
  Request request;
  for (const auto& field : object.items()) {
    try {
      if (!field.value().is_null()) read_field(request, field.key(), field.value());
    } catch (const nlohmann::json::type_error&) {
      return invalid_argument("'" + field.key() + "' has the wrong type");
    }
  }
  if (request.as_version)
    if (const auto era = scenario::era_named(*request.as_version); !era) return era.error();
  return request;
}

}  // namespace fencepost::engine
