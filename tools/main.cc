// The `fencepost` command: one subcommand a file, each of which adds itself and leaves its exit
// code.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <initializer_list>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/commands/api.h"
#include "tools/commands/bench.h"
#include "tools/commands/check.h"
#include "tools/commands/conform.h"
#include "tools/commands/course.h"
#include "tools/commands/decode.h"
#include "tools/commands/encode.h"
#include "tools/commands/examples.h"
#include "tools/commands/explore.h"
#include "tools/commands/grade.h"
#include "tools/commands/help.h"
#include "tools/commands/labs.h"
#include "tools/commands/parse_arguments.h"
#include "tools/commands/probe.h"
#include "tools/commands/recover.h"
#include "tools/commands/run.h"
#include "tools/commands/serve.h"
#include "tools/commands/torture.h"
#include "tools/commands/txn.h"
#include "tools/commands/version.h"
#include "tools/commands/worker.h"
#include "tools/txn/kafka_arguments.h"

namespace fencepost::tools {

namespace {

// What was printed and did not arrive, as on a full disk, is no success.
int exit_code_with_output(int exit_code) {
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return exit_code;
  complain("fencepost: the standard output cannot be written\n");
  return exit_code == exit_held ? exit_not_held : exit_code;
}

std::vector<std::string> command_arguments(int argc, char** argv) {
  std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
  if (!arguments.empty() && arguments.front() == "txn") {
    arguments = txn::normalize_arguments({arguments.begin() + 1, arguments.end()});
    arguments.insert(arguments.begin(), "txn");
  }
  return arguments;
}

// The help lists the commands in this order, grouped by who needs them.
void add_commands(CLI::App& app, int& exit_code) {
  using Add = void (*)(CLI::App&, int&);
  const auto add_group = [&](const std::string& purpose, std::initializer_list<Add> commands) {
    for (const Add add : commands) {
      add(app, exit_code);
      app.get_subcommands([](CLI::App*) { return true; }).back()->group("Commands for " + purpose);
    }
  };
  add_group("writing a race down", {add_run, add_explore});
  add_group("testing an application", {add_check, add_serve});
  add_group("operating a cluster", {add_probe, add_txn, add_decode, add_encode, add_api});
  add_group("learning and teaching", {add_course, add_labs, add_grade});
  add_group("services built on fencing::Processor", {add_worker, add_torture, add_recover});
  add_group("measuring Fencepost itself", {add_conform, add_bench});
}

// These commands compute for long, measure time, or serve clients in real time.
void warn_of_quick_build(const CLI::App& app) {
  for (const char* command :
       {"bench", "check", "course", "explore", "grade", "serve", "torture", "worker"})
    if (app.got_subcommand(command))
      complain("fencepost: this build is unoptimized and slow; tools/demo builds a fast one\n");
}

}  // namespace

}  // namespace fencepost::tools

int main(int argc, char** argv) {
  using namespace fencepost::tools;
  CLI::App app("A deterministic Kafka cluster for tests, and tools for Kafka transactions",
               "fencepost");
  set_up_help(app);
  app.require_subcommand(1);
  int exit_code = exit_held;
  app.set_version_flag("--version", version_text(), "Print the version and exit");
  add_commands(app, exit_code);
  if (is_quick_build()) app.parse_complete_callback([&app] { warn_of_quick_build(app); });
  // Set last, because subcommands would inherit it.
  app.footer(
      "Run `fencepost help COMMAND` for a command's options. To begin:\n"
      "  fencepost run 02-two-owners\n"
      "  fencepost explore explore/offset-in-snapshot\n"
      "  fencepost check --input in --output out -- YOUR_PROGRAM\n"
      "  fencepost probe --bootstrap HOST:PORT --group STUCK_GROUP\n"
      "  fencepost course");
  const std::vector<std::string> arguments = command_arguments(argc, argv);
  try {
    if (const std::optional<int> replied = reply_to_command_name(app, arguments))
      return exit_code_with_output(*replied);
    parse_arguments(app, arguments);
    if (exit_code == exit_wrong_input && is_shorter_than_examples(arguments))
      show_examples(arguments);
  } catch (const CLI::ParseError& error) {
    exit_code = app.exit(error) == 0 ? exit_held : exit_wrong_input;
    if (exit_code == exit_wrong_input) show_examples(arguments);
  } catch (const std::bad_alloc&) {
    // Input within the limits can still be too large for a small container.
    complain("fencepost: out of memory; check the size of the input\n");
    exit_code = exit_wrong_input;
  } catch (const std::system_error&) {
    // So does fmt::print() end when the standard output takes no more.
    if (std::ferror(stdout) == 0) throw;
  }
  return exit_code_with_output(exit_code);
}
