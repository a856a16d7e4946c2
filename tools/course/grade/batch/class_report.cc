#include "tools/course/grade/batch/class_report.h"

#include <fmt/format.h>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/course/grade/edit_rules.h"

namespace fencepost::grade {

namespace {

std::vector<std::string> finding_lines(const Json& result) {
  std::vector<std::string> lines;
  for (const Json& it : result.at("findings")) {
    const std::string place = it.at("line").is_null() ? "" : ", line " + it.at("line").dump();
    lines.push_back(it.value("check", "") + place + ": " + it.value("message", ""));
  }
  return lines;
}

std::string terminal_lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += escape_controls(line) + "\n";
  return text;
}

// An apostrophe keeps a spreadsheet from reading a formula. It is needed after a semicolon too,
// where spreadsheets in many locales start a new cell.
std::string csv_cell(const std::string& text) {
  constexpr std::string_view formula_starts = "=+-@";
  std::string cell = "\"";
  bool is_at_start = true;
  for (const char letter : escape_controls(text)) {
    if (is_at_start && formula_starts.find(letter) != std::string_view::npos) cell += '\'';
    cell.append(letter == '"' ? 2 : 1, letter);
    if (letter != ' ' && letter != '"') is_at_start = letter == ';';
  }
  return cell + '"';
}

}  // namespace

std::string result_text(const Json& result) {
  std::vector<std::string> lines{fmt::format("{:<7}  {}/{}  {}", result.value("status", ""),
                                             result.value("score", 0), result.value("score_max", 0),
                                             result.value("submission", ""))};
  for (const std::string& line : finding_lines(result)) lines.push_back("  " + line);
  const Json& counterexample = result.at("counterexample");
  if (!counterexample.is_null() && !result.value("passed", false)) {
    int number = 0;
    for (const Json& line : counterexample.at("schedule"))
      lines.push_back(fmt::format("  {:4}  {}", ++number, line.get<std::string>()));
  }
  return terminal_lines(lines);
}

std::string results_csv(const std::vector<Json>& results) {
  std::string text = "submission,exercise,status,score,score_max,feedback\r\n";
  for (const Json& it : results)
    text += fmt::format("{},{},{},{},{},{}\r\n", csv_cell(it.value("submission", "")),
                        csv_cell(it.value("exercise", "")), it.value("status", ""),
                        it.value("score", 0), it.value("score_max", 0),
                        csv_cell(join(finding_lines(it), " | ")));
  return text;
}

std::string task_text(const Exercise& exercise) {
  std::string text =
      fmt::format("{} ({}, about {} minutes)\n\n{}\n\n", exercise.title, to_string(exercise.kind),
                  exercise.minutes, trimmed(exercise.task));
  for (const Question& it : exercise.questions) {
    text += fmt::format("* {} (line {}): {}\n", it.id,
                        exercise.scenario.steps[it.step - 1].place.line, trimmed(it.ask));
    if (!it.choices.empty()) text += "  One of: " + join(it.choices, " | ") + "\n";
  }
  for (const std::string& rule : describe_rules(exercise)) text += "* " + rule + "\n";
  if (exercise.kind != Kind::repair) text += "* The steps are in scenario.yaml.\n";
  text += "* Submit an edited copy of starter.yaml.";
  return terminal_lines(split_at(text, '\n'));
}

}  // namespace fencepost::grade
