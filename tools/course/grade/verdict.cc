#include "tools/course/grade/verdict.h"

#include <array>

namespace fencepost::grade {

Verdict verdict_of(Status status, const std::string& check,
                   const std::vector<scenario::Mistake>& mistakes) {
  // Messages quote the submission, and all of them must fit into one spreadsheet cell.
  constexpr std::size_t findings_max = 20;
  constexpr std::size_t message_bytes_max = 1200;
  Verdict verdict{mistakes.empty() ? Status::passed : status};
  for (const auto& [place, text] : mistakes) {
    if (verdict.findings.size() == findings_max) {
      const std::string rest = std::to_string(mistakes.size() - findings_max);
      verdict.findings.push_back({check, "and " + rest + " more", place});
      break;
    }
    const char* cut = text.size() > message_bytes_max ? "..." : "";
    verdict.findings.push_back({check, text.substr(0, message_bytes_max) + cut, place});
  }
  return verdict;
}

Json json_of(const std::optional<Counterexample>& counterexample) {
  if (!counterexample) return nullptr;
  return {{"property", counterexample->property},
          {"why", counterexample->why},
          {"schedule", counterexample->schedule},
          {"scenario", counterexample->scenario_text}};
}

Json json_of(const Verdict& verdict) {
  constexpr std::array status_names{"passed", "failed", "invalid", "limit"};
  Json findings = Json::array();
  for (const Finding& it : verdict.findings)
    findings.push_back({{"check", it.check},
                        {"message", it.message},
                        {"line", it.place ? Json(it.place->line) : Json()},
                        {"column", it.place ? Json(it.place->column) : Json()}});
  return {{"passed", verdict.status == Status::passed},
          {"status", status_names.at(static_cast<std::size_t>(verdict.status))},
          {"score", verdict.score},
          {"score_max", verdict.score_max},
          {"findings", std::move(findings)},
          {"counterexample", json_of(verdict.counterexample)}};
}

}  // namespace fencepost::grade
