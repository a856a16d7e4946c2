#include "tools/commands/labs.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "protocol/base/terminal_text.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/terminal.h"
#include "tools/scenario/labs/copy.h"
#include "tools/scenario/labs/lookup.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/parser.h"

namespace fencepost::tools {

namespace {

struct LabsCommand {
  std::vector<std::string> names;
  std::string folder;
  bool includes_all = false;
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

int run_labs(const LabsCommand& command) {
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
  CLI::App* labs = app.add_subcommand("labs", "List the built-in labs, or copy them to a folder");
  CLI::Option* names = labs->add_option("names", command->names, "Only these scenarios");
  labs->add_flag("--all", command->includes_all, "Include the known bugs and the explorations")
      ->excludes(names);
  labs->add_option("--copy", command->folder, "Write the files to this folder; never overwrites")
      ->type_name("FOLDER")
      ->check([](const std::string& folder) { return folder.empty() ? "the name is empty" : ""; });
  labs->callback([command, &exit_code] { exit_code = run_labs(*command); });
}

}  // namespace fencepost::tools
