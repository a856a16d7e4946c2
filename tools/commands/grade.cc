#include "tools/commands/grade.h"

#include <fmt/format.h>

#include <deque>
#include <fstream>
#include <memory>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/cli/exit_code.h"
#include "tools/course/grade/batch/class_report.h"
#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/course/grade/batch/grading_process.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/parse/values.h"

namespace fencepost::tools {

namespace {

struct GradeCommand {
  std::string folder;
  std::vector<std::string> submissions;
  std::string csv;
  std::string timeout = "30s";
  grade::Limits limits;
  std::size_t jobs = 1;
  bool is_json = false;
  bool is_self_test = false;
  bool shows_task = false;
};

// A file, and the status that it needs for the command to succeed.
struct GradedFile {
  std::string name;
  std::string wanted_status = "passed";
};

std::vector<GradedFile> submitted_files(const std::vector<std::string>& arguments) {
  std::vector<GradedFile> files;
  for (const std::string& argument : arguments) {
    const std::vector<std::string> found = grade::yaml_files_in(argument);
    if (found.empty()) files.push_back({argument});
    for (const std::string& name : found) files.push_back({name});
  }
  return files;
}

// A cheat must be "failed": one that is merely invalid tests no check.
std::vector<GradedFile> self_test_files(const std::filesystem::path& folder) {
  std::vector<GradedFile> files{{folder / "solution.yaml"}};
  for (const std::string& it : grade::yaml_files_in(folder / "alternatives")) files.push_back({it});
  files.push_back({folder / "starter.yaml", "failed"});
  for (const std::string& it : grade::yaml_files_in(folder / "cheats"))
    files.push_back({it, "failed"});
  return files;
}

int refuse_exercise(const std::string& folder, const Error& error) {
  for (const std::string& line : split_at(error.text, '\n'))
    refuse(fmt::format("fencepost grade: {}: {}", folder, line));
  return exit_wrong_input;
}

class ClassGrading {
 public:
  ClassGrading(const GradeCommand& command, const grade::Exercise& exercise)
      : command_(command),
        exercise_(exercise),
        name_(std::filesystem::weakly_canonical(command.folder).filename()) {}

  int run(const std::vector<GradedFile>& files) {
    std::deque<grade::GradingProcess> running;
    auto next = files.begin();
    for (const GradedFile& file : files) {
      for (; next != files.end() && running.size() < command_.jobs; ++next)
        running.emplace_back(exercise_, next->name, command_.limits);
      const Result<grade::Json> verdict = running.front().wait();
      running.pop_front();
      if (!verdict) return refuse_exercise(command_.folder, verdict.error());
      report(file, *verdict);
    }
    if (prints_text())
      fmt::print("{} of {} {}\n", as_wanted_, files.size(),
                 command_.is_self_test ? "as expected" : "passed");
    if (!write_csv()) return refuse("fencepost grade: cannot write " + command_.csv);
    return as_wanted_ == files.size() ? exit_held : exit_not_held;
  }

 private:
  [[nodiscard]] bool prints_text() const { return !command_.is_json && command_.csv != "-"; }

  void report(const GradedFile& file, const grade::Json& verdict) {
    grade::Json result = {{"submission", file.name}, {"exercise", name_}};
    result.update(verdict);
    if (command_.is_json)
      fmt::print("{}\n", escape_json_controls(minibroker::server::to_text(result)));
    if (prints_text()) fmt::print("{}", grade::result_text(result));
    if (result.at("status") == file.wanted_status)
      ++as_wanted_;
    else if (prints_text() && command_.is_self_test)
      fmt::print("  NOT AS EXPECTED: the status should be '{}'\n", file.wanted_status);
    std::fflush(stdout);
    results_.push_back(std::move(result));
  }

  [[nodiscard]] bool write_csv() const {
    if (command_.csv == "-") fmt::print("{}", grade::results_csv(results_));
    if (command_.csv == "-" || command_.csv.empty()) return true;
    std::ofstream file(command_.csv, std::ios::binary);
    file << grade::results_csv(results_);
    file.close();
    return file.good();
  }

  const GradeCommand& command_;
  const grade::Exercise& exercise_;
  std::string name_;
  std::vector<grade::Json> results_;
  std::size_t as_wanted_ = 0;
};

// Checked before grading, so that a mistyped name costs neither time nor a student's file.
Result<void> check_csv_target(const GradeCommand& command) {
  if (command.csv == "-" && command.is_json)
    return invalid_argument("--json and --csv - cannot share the standard output");
  if (command.csv == "-" || command.csv.empty()) return {};
  std::error_code ignored;
  const bool is_other_file = std::filesystem::file_size(command.csv, ignored) > 0 && !ignored &&
                             !lower_case(command.csv).ends_with(".csv");
  if (is_other_file || grade::has_yaml_extension(command.csv))
    return invalid_argument("--csv takes the CSV file to write; refusing to write " + command.csv);
  if (!std::ofstream(command.csv, std::ios::app))
    return invalid_argument("cannot write " + command.csv);
  return {};
}

int run_grade(GradeCommand command) {
  if (parse_number<unsigned>(command.timeout)) command.timeout += "s";
  const Result<Duration> timeout = scenario::parse_duration(command.timeout);
  if (!timeout || *timeout < milliseconds(1))
    return refuse("fencepost grade: --timeout takes a positive duration, such as 30s");
  command.limits.cpu_time = *timeout;
  const Result<grade::ExerciseFiles> files = grade::read_exercise_folder(command.folder);
  if (!files) return refuse_exercise(command.folder, files.error());
  const Result<grade::Exercise> exercise = grade::parse_exercise(*files);
  if (!exercise) return refuse_exercise(command.folder, exercise.error());
  if (command.shows_task) {
    fmt::print("{}", grade::task_text(*exercise));
    return exit_held;
  }
  if (command.submissions.empty() && !command.is_self_test)
    return refuse("fencepost grade: name at least one submission, or use --task or --self-test");
  if (const Result<void> checked = check_csv_target(command); !checked)
    return refuse("fencepost grade: " + checked.error().text);
  return ClassGrading(command, *exercise)
      .run(command.is_self_test ? self_test_files(command.folder)
                                : submitted_files(command.submissions));
}

}  // namespace

void add_grade(CLI::App& app, int& exit_code) {
  auto command = std::make_shared<GradeCommand>();
  CLI::App* grading = app.add_subcommand("grade", "Grade the submissions to an exercise");
  grading->add_option("exercise", command->folder, "The exercise's folder")->required();
  CLI::Option* submissions = grading->add_option("submissions", command->submissions,
                                                 "Submitted YAML files, or folders of them");
  CLI::Option* csv =
      grading->add_option("--csv", command->csv, "Write the marks to this file; - prints them")
          ->type_name("FILE");
  CLI::Option* json =
      grading->add_flag("--json", command->is_json, "Print one JSON object per submission");
  grading->add_option("--timeout", command->timeout, "Processor time for each submission")
      ->capture_default_str();
  grading->add_option("--memory", command->limits.memory_mib, "Memory for each submission, in MiB")
      ->check(CLI::Range(1, 1 << 20))
      ->capture_default_str();
  grading->add_option("--jobs", command->jobs, "Number of submissions to grade at once")
      ->check(CLI::Range(1, 256));
  CLI::Option* self_test =
      grading
          ->add_flag("--self-test", command->is_self_test,
                     "Check that the exercise's solutions pass, and its starter and cheats fail")
          ->excludes(submissions);
  grading->add_flag("--task", command->shows_task, "Print the task")
      ->excludes(submissions, self_test, csv, json);
  grading->callback([command, &exit_code] { exit_code = run_grade(*command); });
}

}  // namespace fencepost::tools
