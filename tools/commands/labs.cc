#include "tools/commands/labs.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/terminal.h"
#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/scenario/labs/copy.h"
#include "tools/scenario/labs/lookup.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/parse/parser.h"

namespace fencepost::tools {

namespace {

struct LabsCommand {
  std::vector<std::string> names;
  std::string folder;
  bool includes_all = false;
  bool wants_exercises = false;
  bool wants_solutions = false;
};

int list_labs(const std::vector<BuiltInScenario>& labs) {
  std::size_t width = 0;
  for (const BuiltInScenario& lab : labs) width = std::max(width, lab.name.size());
  for (const BuiltInScenario& lab : labs) {
    const auto parsed = scenario::parse_scenario(std::string(lab.name), std::string(lab.text));
    print_wrapped(fmt::format("{:{}}  {}\n", lab.name, width, parsed.scenario.title));
  }
  return exit_held;
}

int copy_labs(const std::vector<BuiltInScenario>& labs, const std::string& folder) {
  if (const Result<void> copied = copy_scenarios(labs, folder); !copied)
    return refuse("fencepost labs: " + copied.error().text);
  fmt::print("Copied {} scenario{} to {}\n", labs.size(), labs.size() == 1 ? "" : "s",
             escape_controls(folder));
  return exit_held;
}

using ExercisesByName = std::map<std::string, grade::ExerciseFiles>;

int list_exercises(const ExercisesByName& exercises, bool shows_sets) {
  std::size_t width = 0;
  for (const auto& [name, files] : exercises) width = std::max(width, name.size());
  for (const auto& [name, files] : exercises) {
    const grade::Exercise exercise = grade::parse_exercise(files).value();
    print_wrapped(fmt::format("{:{}}  {:7}  {}\n", name, width, grade::to_string(exercise.kind),
                              exercise.title));
  }
  if (shows_sets)
    for (const auto& [name, members] : grade::built_in_sets())
      print_wrapped(fmt::format("\nThe set {}: {}\n", name, join(members, ", ")));
  return exit_held;
}

int copy_exercises(const ExercisesByName& exercises, const LabsCommand& command) {
  std::map<std::string, std::string_view> texts;
  for (const auto& [name, files] : exercises)
    for (const auto& [file, text] : files)
      if (file.ends_with(".yaml") && (command.wants_solutions || file != "solution.yaml"))
        texts[(std::filesystem::path(name) / file).replace_extension()] = text;
  std::vector<BuiltInScenario> files;
  files.reserve(texts.size());
  for (const auto& [name, text] : texts) files.push_back({name, text});
  if (const Result<void> copied = copy_scenarios(files, command.folder); !copied)
    return refuse("fencepost labs: " + copied.error().text);
  fmt::print("Copied {} exercise{} to {}\n", exercises.size(), exercises.size() == 1 ? "" : "s",
             escape_controls(command.folder));
  return exit_held;
}

int run_exercises(const LabsCommand& command) {
  const ExercisesByName all = grade::built_in_exercises();
  ExercisesByName chosen = command.names.empty() ? all : ExercisesByName();
  for (const std::string& name : grade::with_sets_expanded(command.names)) {
    if (!all.contains(name))
      return refuse("fencepost labs: unknown exercise " + name + "; --exercises alone lists them");
    chosen[name] = all.at(name);
  }
  return command.folder.empty() ? list_exercises(chosen, command.names.empty())
                                : copy_exercises(chosen, command);
}

int run_labs(const LabsCommand& command) {
  if (command.wants_exercises) return run_exercises(command);
  std::vector<BuiltInScenario> labs;
  for (const std::string& name : command.names) {
    const BuiltInScenario* lab = find_built_in(name);
    if (lab == nullptr) return refuse("fencepost labs: unknown name " + name + built_in_hint(name));
    labs.push_back(*lab);
  }
  if (command.names.empty())
    for (const BuiltInScenario& it : built_in_scenarios())
      if (command.includes_all || it.name.find('/') == std::string_view::npos) labs.push_back(it);
  return command.folder.empty() ? list_labs(labs) : copy_labs(labs, command.folder);
}

}  // namespace

void add_labs(CLI::App& app, int& exit_code) {
  auto command = std::make_shared<LabsCommand>();
  CLI::App* labs =
      app.add_subcommand("labs", "List the built-in labs or exercises, or copy them to a folder");
  CLI::Option* names =
      labs->add_option("names", command->names, "Only these scenarios, exercises or sets");
  labs->add_flag("--all", command->includes_all,
                 "Include the known bugs, explorations and guarantees")
      ->excludes(names);
  CLI::Option* exercises = labs->add_flag("--exercises", command->wants_exercises,
                                          "The graded exercises instead of the labs");
  labs->add_flag("--solutions", command->wants_solutions, "Copy the exercises' solutions too")
      ->needs(exercises);
  labs->add_option("--copy", command->folder, "Write the files to this folder; never overwrites")
      ->type_name("FOLDER")
      ->check([](const std::string& folder) { return folder.empty() ? "the name is empty" : ""; });
  labs->callback([command, &exit_code] { exit_code = run_labs(*command); });
}

}  // namespace fencepost::tools
