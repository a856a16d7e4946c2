#include "tools/course/grade/batch/work_file.h"

#include <nlohmann/json.hpp>

#include "protocol/base/text.h"
#include "tools/course/grade/predict.h"
#include "tools/course/grade/yaml_text.h"

namespace fencepost::grade {

namespace {

// Throws if the value has the wrong type.
std::optional<std::string> submission_from_work(const std::string& kind,
                                                const nlohmann::json& value) {
  if (kind == "repair" || kind == "passed") return value.get<std::string>();
  if (kind == "answers") return answers_file(value.get<std::map<std::string, std::string>>());
  if (kind != "schedule") return std::nullopt;
  std::string text = "schedule:\n";
  for (const std::string& move : value.get<std::vector<std::string>>())
    text += "  - " + yaml_string(move) + "\n";
  return text;
}

}  // namespace

bool is_work_file(const std::string& text) {
  return trimmed(text).starts_with('{') && text.find("\"fencepost_work\"") != std::string::npos;
}

Result<WorkFile> parse_work_file(const std::string& text) {
  try {
    const nlohmann::json json = nlohmann::json::parse(text);
    if (json.at("fencepost_work") != 1)
      return invalid_argument("the work file comes from a newer version of the course");
    WorkFile work{json.at("name").get<std::string>(), {}};
    for (const auto& [key, value] : json.at("work").get_ref<const nlohmann::json::object_t&>()) {
      const std::size_t slash = key.find('/');
      const std::string kind = key.substr(0, slash), exercise = key.substr(slash + 1);
      // An answer that passed in the browser is graded in place of a later draft.
      if (kind != "passed" && work.submissions.contains(exercise)) continue;
      if (auto submission = submission_from_work(kind, value))
        work.submissions[exercise] = std::move(*submission);
    }
    return work;
  } catch (const nlohmann::json::exception&) {
    return invalid_argument("the work file is incomplete or was edited; download it again");
  }
}

}  // namespace fencepost::grade
