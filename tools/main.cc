// The `fencepost` command: one subcommand a file, each of which adds itself and leaves its exit
// code.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <string>
#include <system_error>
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
#include "tools/commands/explore.h"
#include "tools/commands/grade.h"
#include "tools/commands/labs.h"
#include "tools/commands/probe.h"
#include "tools/commands/recover.h"
#include "tools/commands/run.h"
#include "tools/commands/serve.h"
#include "tools/commands/torture.h"
#include "tools/commands/txn.h"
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

// The arguments in reverse order, as CLI11 takes them.
std::vector<std::string> parser_arguments(int argc, char** argv) {
  std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
  if (!arguments.empty() && arguments.front() == "txn") {
    arguments = txn::normalize_arguments({arguments.begin() + 1, arguments.end()});
    arguments.insert(arguments.begin(), "txn");
  }
  std::ranges::reverse(arguments);
  return arguments;
}

}  // namespace

}  // namespace fencepost::tools

int main(int argc, char** argv) {
  using namespace fencepost::tools;
  CLI::App app("A Kafka transaction client and a deterministic Kafka cluster to test it against",
               "fencepost");
  app.require_subcommand(1);
  int exit_code = exit_held;
  app.set_version_flag("--version", FENCEPOST_VERSION);
  add_check(app, exit_code);
  add_run(app, exit_code);
  add_labs(app, exit_code);
  add_explore(app, exit_code);
  add_course(app, exit_code);
  add_grade(app, exit_code);
  add_serve(app, exit_code);
  add_decode(app, exit_code);
  add_encode(app, exit_code);
  add_api(app, exit_code);
  add_txn(app, exit_code);
  add_probe(app, exit_code);
  add_recover(app, exit_code);
  add_conform(app, exit_code);
  add_worker(app, exit_code);
  add_torture(app, exit_code);
  add_bench(app, exit_code);
  try {
    app.parse(parser_arguments(argc, argv));
  } catch (const CLI::ParseError& error) {
    return exit_code_with_output(app.exit(error) == 0 ? exit_held : exit_wrong_input);
  } catch (const std::system_error&) {
    // So does fmt::print() end when the standard output takes no more.
    if (std::ferror(stdout) == 0) throw;
  }
  return exit_code_with_output(exit_code);
}
