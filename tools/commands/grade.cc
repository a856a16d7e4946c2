#include "tools/commands/grade.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <memory>

#include "minibroker/server/control/state_json.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/course/grade/batch/class_report.h"
#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/course/grade/batch/grading_process.h"
#include "tools/course/grade/batch/partial_solutions.h"
#include "tools/course/grade/batch/submission_list.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/parse/values.h"

namespace fencepost::tools {

namespace {

struct GradeCommand {
  std::string folder;
  std::vector<std::string> submissions;
  std::optional<std::string> class_folder;
  std::vector<std::string> exercise_folders;
  std::string csv;
  std::string timeout = "30s";
  grade::Limits limits;
  std::size_t jobs = 1;
  bool is_json = false;
  bool is_self_test = false;
  bool shows_task = false;

  [[nodiscard]] bool prints_text() const { return !is_json && csv != "-"; }
};

int refuse_grading(const std::string& subject, const Error& error) {
  for (const std::string& line : split_at(error.text, '\n'))
    refuse(fmt::format("fencepost grade: {}{}{}", subject, subject.empty() ? "" : ": ", line));
  return exit_wrong_input;
}

std::string exercise_name_of(const std::string& folder) {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::canonical(folder, error);
  return error ? folder : path.filename().string();
}

void print_grading_json(const grade::Json& json) {
  fmt::print("{}\n", escape_json_controls(minibroker::server::to_text(json)));
}

// `start` goes into a file only.
bool write_marks(const std::string& target, const std::string& csv, std::string_view start = "") {
  if (target == "-") fmt::print("{}", csv);
  if (target == "-" || target.empty()) return true;
  std::ofstream file(target, std::ios::binary);
  file << start << csv;
  file.close();
  return file.good();
}

Result<void> warn_of_partial_solutions(const GradeCommand& command, const grade::Exercise& exercise,
                                       const std::string& solution) {
  const std::vector<grade::PartialSolution> partial = grade::partial_solutions(exercise, solution);
  std::vector<grade::GradingJob> jobs;
  jobs.reserve(partial.size());
  for (const grade::PartialSolution& it : partial) jobs.push_back({&exercise, it.text});
  return grade::grade_in_processes(
      jobs, command.limits, command.jobs, [&](std::size_t index, const grade::Json& verdict) {
        if (verdict.at("status") != "passed" && verdict.at("status") != "limit") return;
        const std::string line = fmt::format(
            "WARNING: solution.yaml {} without {}; add a trial that needs this edit, or drop it",
            verdict.at("status") == "passed" ? "also passes" : "reaches a limit, and may pass,",
            partial[index].left_out);
        fmt::print(command.prints_text() ? stdout : stderr, "{}\n", escape_controls(line));
      });
}

int grade_one_exercise(const GradeCommand& command, const grade::ExerciseFiles& files,
                       const grade::Exercise& exercise) {
  const std::string name = exercise_name_of(command.folder);
  const grade::SubmissionList list = command.is_self_test
                                         ? grade::list_self_test(command.folder, files)
                                         : grade::list_submissions(command.submissions, name);
  for (const std::string& it : list.skipped) complain("fencepost grade: not graded: {}\n", it);
  std::vector<grade::GradingJob> jobs;
  jobs.reserve(list.submissions.size());
  for (const grade::ListedSubmission& it : list.submissions) jobs.push_back({&exercise, it.text});
  std::vector<grade::Json> results;
  std::size_t as_wanted = 0;
  const auto report = [&](std::size_t index, const grade::Json& verdict) {
    const grade::ListedSubmission& file = list.submissions[index];
    results.push_back({{"submission", file.name}, {"exercise", name}});
    results.back().update(verdict);
    if (command.is_json) print_grading_json(results.back());
    if (command.prints_text()) fmt::print("{}", grade::result_text(results.back()));
    if (verdict.at("status") == file.wanted_status)
      ++as_wanted;
    else if (command.prints_text() && command.is_self_test)
      fmt::print("  NOT AS EXPECTED: the status should be '{}'\n", file.wanted_status);
    std::fflush(stdout);
  };
  Result<void> graded = grade::grade_in_processes(jobs, command.limits, command.jobs, report);
  if (graded && command.is_self_test && results.front().at("status") == "passed")
    graded = warn_of_partial_solutions(command, exercise, files.at("solution.yaml"));
  if (!graded) return refuse_grading(command.folder, graded.error());
  if (command.prints_text())
    fmt::print("{} of {} {}\n", as_wanted, jobs.size(),
               command.is_self_test ? "as expected" : "passed");
  if (!write_marks(command.csv, grade::results_csv(results)))
    return refuse("fencepost grade: cannot write " + command.csv);
  return as_wanted == jobs.size() ? exit_held : exit_not_held;
}

// With --class, the positional arguments name the exercises that count.
int grade_class(const GradeCommand& command) {
  std::vector<std::string> named = command.submissions, folders = command.exercise_folders;
  if (!command.folder.empty()) named.insert(named.begin(), command.folder);
  grade::ClassOptions options{{}, command.limits, command.jobs};
  for (const std::string& it : named) {
    std::error_code ignored;
    if (std::filesystem::exists(it + "/exercise.yaml", ignored)) folders.push_back(it);
    if (std::ranges::count(options.counted, exercise_name_of(it)) == 0)
      options.counted.push_back(exercise_name_of(it));
  }
  const Result<std::vector<grade::NamedExercise>> exercises = grade::load_exercises(folders);
  if (!exercises) return refuse_grading("", exercises.error());
  for (const std::string& it : named)
    if (std::ranges::count(*exercises, exercise_name_of(it), &grade::NamedExercise::name) == 0)
      return refuse_grading(it, grade::read_folder_or_built_in(it).error());
  const auto entries = grade::list_hand_ins(*command.class_folder, command.csv);
  if (!entries) return refuse_grading(*command.class_folder, entries.error());
  if (entries->empty())
    return refuse("fencepost grade: " + *command.class_folder + " has no submissions");
  const Result<grade::ClassMarks> marks = grade::mark_class(*entries, *exercises, options);
  if (!marks) return refuse_grading("", marks.error());
  fmt::print(command.prints_text() ? stdout : stderr, "{}", grade::class_text(*marks));
  if (command.is_json)
    for (const grade::StudentMarks& it : marks->students)
      print_grading_json(grade::student_json(*marks, it));
  // Excel reads a CSV file as UTF-8 only after a byte order mark.
  if (!write_marks(command.csv, grade::class_csv(*marks), "\xef\xbb\xbf"))
    return refuse("fencepost grade: cannot write " + command.csv);
  return exit_held;
}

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
  const bool is_new = !std::filesystem::exists(command.csv, ignored);
  if (!std::ofstream(command.csv, std::ios::app))
    return invalid_argument("cannot write " + command.csv);
  if (is_new) std::filesystem::remove(command.csv, ignored);
  return {};
}

int run_grade(GradeCommand command) {
  if (parse_number<unsigned>(command.timeout)) command.timeout += "s";
  const Result<Duration> timeout = scenario::parse_duration(command.timeout);
  if (!timeout || *timeout < milliseconds(1))
    return refuse("fencepost grade: --timeout takes a positive duration, such as 30s");
  command.limits.cpu_time = *timeout;
  if (const Result<void> checked = check_csv_target(command); !checked)
    return refuse_grading("", checked.error());
  if (command.class_folder) return grade_class(command);
  if (command.folder.empty())
    return refuse("fencepost grade: name an exercise, or mark a class with --class FOLDER");
  const Result<grade::ExerciseFiles> files = grade::read_folder_or_built_in(command.folder);
  if (!files) return refuse_grading(command.folder, files.error());
  const Result<grade::Exercise> exercise = grade::parse_exercise(*files);
  if (!exercise) return refuse_grading(command.folder, exercise.error());
  if (command.shows_task) {
    fmt::print("{}", grade::task_text(*exercise));
    return exit_held;
  }
  if (command.submissions.empty() && !command.is_self_test)
    return refuse("fencepost grade: name at least one submission, or use --task or --self-test");
  return grade_one_exercise(command, *files, *exercise);
}

}  // namespace

void add_grade(CLI::App& app, int& exit_code) {
  auto command = std::make_shared<GradeCommand>();
  CLI::App* grading =
      app.add_subcommand("grade", "Mark a class, or grade the submissions to one exercise");
  grading->add_option("exercise", command->folder,
                      "An exercise's folder, or the name of a built-in exercise");
  CLI::Option* submissions = grading->add_option(
      "submissions", command->submissions,
      "Submitted files, folders or zip archives; with --class, more exercises that count");
  CLI::Option* whole_class =
      grading
          ->add_option("--class", command->class_folder,
                       "Mark each entry of this folder or zip archive as one student")
          ->type_name("FOLDER");
  grading
      ->add_option("--exercises", command->exercise_folders,
                   "Add your own exercise, or a folder of them, to the built-in ones")
      ->type_name("FOLDER")
      ->needs(whole_class);
  CLI::Option* csv =
      grading->add_option("--csv", command->csv, "Write the marks to this file; - prints them")
          ->type_name("FILE");
  CLI::Option* json = grading->add_flag("--json", command->is_json,
                                        "Print one JSON object per submission or student");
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
          ->excludes(submissions, whole_class);
  grading->add_flag("--task", command->shows_task, "Print the task")
      ->excludes(submissions, self_test, csv, json, whole_class);
  grading->callback([command, &exit_code] { exit_code = run_grade(*command); });
}

}  // namespace fencepost::tools
