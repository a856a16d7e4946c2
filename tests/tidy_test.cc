// The house rules that a machine can check: which folder may include which, sizes, names, and what
// lies where. A message names the file and the rule; the rules are not to be loosened for a file.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <utility>

#include "tests/source_text.h"

#include "tests/catch.h"

namespace fencepost::tests {

namespace {

namespace fs = std::filesystem;

// Comment lines do not count, so that nobody shortens an explanation to fit.
constexpr std::size_t source_lines_max = 500;
constexpr std::size_t header_lines_max = 250;
constexpr std::size_t function_lines_max = 70;

// Field tables and the walks over them: one list that splitting would only scatter.
const std::set<std::string> long_headers = {
    "protocol/messages/fetch.h",
    "protocol/records/consumer_group_log.h",
};

// The folders that a folder may include; a longer name is looked at first.
const std::map<std::string, std::vector<std::string>> arrows = {
    {"protocol", {"protocol"}},
    {"client", {"protocol", "client"}},
    {"fencing", {"protocol", "client", "fencing"}},
    {"minibroker", {"protocol", "minibroker"}},
    {"minibroker/server", {"protocol", "minibroker", "minibroker/server"}},
    {"tools", {"protocol", "client", "fencing", "minibroker", "minibroker/server", "tools"}},
    {"tests",
     {"protocol", "client", "fencing", "minibroker", "minibroker/server", "tools", "tests"}},
};

// The floors of a folder, from the top. A subfolder, or a file beside the subfolders, may include
// only itself and lower floors.
const std::map<std::string, std::vector<std::set<std::string>>> floors = {
    {"tools",
     {
         {"main.cc"},
         {"commands"},
         {"probe"},
         {"bench", "check", "conform", "packaging", "processor", "serve", "torture", "txn", "wire"},
         {"course"},
         {"scenario"},
         {"real_cluster"},
         {"simulation"},
         {"faults"},
         {"cli"},
         {"process"},
     }},
    {"tools/scenario",
     {
         {"explore", "kafka", "labs", "page"},
         {"run"},
         {"guest", "verdict"},
         {"report", "workers"},
         {"stage"},
         {"verbs"},
         {"parse", "view"},
         {"properties", "traffic"},
         {"language"},
     }},
    {"tools/scenario/explore",
     {{"explorer.cc"}, {"explorer.h"}, {"report"}, {"search"}, {"model"}}},
    {"client",
     {
         {"example"},
         {"blocking"},
         {"consumer.h", "exactly_once_session.h", "producer.h"},
         {"admin.h", "consumer_group_metadata.h"},
         {"admin", "settings"},
         {"consumer", "producer"},
         {"group"},
         {"routing"},
         {"network"},
         {"client_options.h", "health.h"},
         {"log.h", "records.h", "statistics.h", "status.h", "system", "text", "version.h"},
         {"loop_iterator.h"},
     }},
    {"fencing",
     {
         {"example"},
         {"deployment"},
         {"runtime"},
         {"async_processor.cc", "topology_driver.h"},
         {"async_processor.h", "test_driver.h", "topology.h"},
         {"partition"},
         {"health"},
         {"steps"},
         {"stages"},
         {"state", "task_options.h"},
         {"processor.h"},
         {"deployment_log.cc", "generation_fence.cc", "offset_ledger.cc", "partition_owner.cc",
          "recover_snapshots.cc", "snapshot_writer.cc", "stored_positions.cc", "takeover.cc",
          "takeover_rule.cc", "topic_check.cc", "reset_advice.cc"},
         {"takeover.h", "reset_advice.h"},
         {"partition_owner.h"},
         {"deployment_log.h", "recover_snapshots.h", "snapshot_writer.h", "takeover_rule.h"},
         {"generation_fence.h", "offset_ledger.h", "stored_positions.h", "topic_check.h"},
         {"context.h", "status.h", "time"},
         {"counters.h", "events.h", "fold.h", "input_partitioner.h", "packed", "safety_policy.h"},
     }},
    {"minibroker",
     {
         {"server", "cluster.cc", "defects.cc", "era.cc"},
         {"disk"},
         {"sim"},
         {"cluster.h", "handlers"},
         {"broker"},
         {"controller", "group", "share", "transaction"},
         {"config", "log", "quota"},
         {"base", "faults", "settings.h"},
         {"security"},
         {"behaviours.h", "era.h", "events.h"},
         {"defects.h", "releases.h"},
     }},
};

// Libraries that only some folders may use, by how their headers begin.
const std::map<std::string, std::set<std::string>> libraries = {
    {"<asio", {"client", "fencing", "minibroker/server", "tools", "tests"}},
    {"<thread>", {"client", "minibroker/server", "tools", "tests"}},
    {"<CLI/", {"tools"}},
    {"<yaml-cpp/", {"tools"}},
    {"<random>", {}},
};

struct SourceFile {
  std::string path;  // from the root
  std::string folder;
  std::string text;
  bool is_header = false;
};

std::string read_file(const fs::path& path) {
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

std::string folder_of(const std::string& path) {
  if (path.starts_with("minibroker/server/")) return "minibroker/server";
  return path.substr(0, path.find('/'));
}

// The files that Git tracks, so that a contributor's own files break no rule. Outside a checkout,
// all files in the source folders.
std::set<std::string> project_files(const fs::path& root) {
  std::set<std::string> files;
  const fs::path before = fs::current_path();
  fs::current_path(root);
  FILE* git = popen("git --git-dir=.git ls-files -z 2> /dev/null", "r");
  REQUIRE(git != nullptr);
  std::string path;
  for (int it = std::fgetc(git); it != EOF; it = std::fgetc(git)) {
    if (it != 0) {
      path += static_cast<char>(it);
      continue;
    }
    if (fs::exists(path)) files.insert(path);
    path.clear();
  }
  if (pclose(git) != 0) {
    for (const auto& [folder, allowed] : arrows) {
      if (!fs::exists(folder)) continue;
      for (const auto& entry : fs::recursive_directory_iterator(folder))
        if (entry.is_regular_file()) files.insert(entry.path());
    }
  }
  fs::current_path(before);
  return files;
}

std::vector<SourceFile> load_sources() {
  std::vector<SourceFile> sources;
  const fs::path root = FENCEPOST_SOURCE_ROOT;
  for (const std::string& path : project_files(root)) {
    const bool is_header = path.ends_with(".h");
    if (arrows.contains(folder_of(path)) && (is_header || path.ends_with(".cc")))
      sources.push_back({path, folder_of(path), read_file(root / path), is_header});
  }
  return sources;
}

const std::vector<SourceFile>& sources() {
  static const std::vector<SourceFile> loaded = load_sources();
  return loaded;
}

// "tools/cli/table.h" gives "tools" for 0 and "cli" for 1.
std::string part_of(const std::string& path, int index) {
  const fs::path parts(path);
  return *std::next(parts.begin(), index);
}

std::string room_of(const std::string& folder, const std::string& path) {
  return part_of(path.substr(folder.size() + 1), 0);
}

std::optional<std::size_t> floor_of(const std::string& folder, const std::string& path) {
  const auto& all = floors.at(folder);
  for (std::size_t floor = 0; floor < all.size(); ++floor)
    if (all[floor].contains(room_of(folder, path))) return floor;
  return std::nullopt;
}

bool keeps_to_floors(const std::string& source, const std::string& included) {
  return std::ranges::all_of(floors, [&](const auto& it) {
    const std::string& folder = it.first;
    if (!source.starts_with(folder + "/") || !included.starts_with(folder + "/")) return true;
    return room_of(folder, source) == room_of(folder, included) ||
           floor_of(folder, source) < floor_of(folder, included);
  });
}

// Every violation in one message: a test that shows one at a time is no help.
void require_none(const std::vector<std::string>& violations) {
  std::string all;
  for (const std::string& violation : violations) all += "\n  " + violation;
  INFO(all);
  CHECK(violations.empty());
}

}  // namespace

TEST_CASE("Includes follow the arrows between the folders", "[tidy]") {
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    const std::vector<std::string>& allowed = arrows.at(source.folder);
    for (const std::string& include : includes_of(source.text)) {
      if (!include.starts_with('"')) continue;
      if (std::ranges::find(allowed, folder_of(include.substr(1))) == allowed.end()) {
        violations.push_back(source.path + " includes " + include);
      }
    }
  }
  REQUIRE(sources().size() > 100);
  require_none(violations);
}

TEST_CASE("Includes within a folder that has floors point to lower floors", "[tidy]") {
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    for (const auto& [folder, all] : floors)
      if (source.path.starts_with(folder + "/") && !floor_of(folder, source.path))
        violations.push_back(source.path + " is on no floor");
    for (const std::string& include : includes_of(source.text)) {
      if (!include.starts_with('"')) continue;
      if (!keeps_to_floors(source.path, include.substr(1, include.size() - 2)))
        violations.push_back(source.path + " includes " + include);
    }
  }
  require_none(violations);
}

TEST_CASE("Includes between the simulator's folders point down", "[tidy]") {
  const std::vector<std::string> order{"workloads", "supervisor", "faults",
                                       "host",      "input",      "search"};
  const auto rank = [&](const std::string& path) {
    return std::ranges::find(order, part_of(path, 2));
  };
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    if (!source.path.starts_with("tools/simulation/") || rank(source.path) == order.end()) continue;
    for (const std::string& include : includes_of(source.text))
      if (include.starts_with("\"tools/simulation/") && rank(include) < rank(source.path))
        violations.push_back(source.path + " includes " + include);
  }
  require_none(violations);
}

TEST_CASE("Includes between the parts of check point down", "[tidy]") {
  // The other files beside the folders are above all of these.
  const std::vector<std::string> order{"options", "records", "secrets", "files", "wire",
                                       "profile", "plan",    "history", "judge", "decide",
                                       "brokers", "gateway", "program", "run",   "inject",
                                       "trial",   "cause",   "result",  "report"};
  const auto rank = [&](const std::string& path) {
    return std::ranges::find(order, fs::path(part_of(path, 2)).stem().string());
  };
  std::vector<std::string> violations;
  for (const SourceFile& source : sources())
    for (const std::string& include : includes_of(source.text))
      if (source.path.starts_with("tools/check/") && include.starts_with("\"tools/check/") &&
          rank(include) > rank(source.path))
        violations.push_back(source.path + " includes " + include);
  require_none(violations);
}

TEST_CASE("No verb is recognized by its name", "[tidy]") {
  std::vector<std::string> violations;
  for (const SourceFile& source : sources())
    for (const char* comparison :
         {"verb->name == \"", "verb->name != \"", "verb.name == \"", "verb.name != \""})
      if (source.folder == "tools" && source.text.find(comparison) != std::string::npos)
        violations.push_back(source.path + " needs a trait from verb_traits.h");
  require_none(violations);
}

TEST_CASE("Libraries are used only in the folders that may", "[tidy]") {
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    for (const std::string& include : includes_of(source.text)) {
      for (const auto& [library, folders] : libraries) {
        if (include.starts_with(library) && !folders.contains(source.folder)) {
          violations.push_back(source.path + " includes " + include);
        }
      }
    }
  }
  require_none(violations);
}

TEST_CASE("Catch2 is included only through tests/catch.h, which hides its version", "[tidy]") {
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    for (const std::string& include : includes_of(source.text)) {
      if (include.starts_with("<catch2/") && source.path != "tests/catch.h")
        violations.push_back(source.path + " includes " + include);
    }
  }
  require_none(violations);
}

TEST_CASE("Only a driver reads the clock", "[tidy]") {
  const std::set<std::string> drivers = {"client", "minibroker/server", "tools", "tests"};
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    const std::string code = without_comments_and_literals(source.text);
    const bool reads = code.find("_clock::now") != std::string::npos;
    if (reads && !drivers.contains(source.folder)) violations.push_back(source.path);
  }
  require_none(violations);
}

TEST_CASE("Processes are started, and Linux is assumed, in few files", "[tidy]") {
  const auto has_any = [](const std::string& text, std::initializer_list<const char*> words) {
    return std::ranges::any_of(words, [&](auto it) { return text.find(it) != std::string::npos; });
  };
  // The installed client library cannot use tools/process.
  const std::set<std::string> starters = {"client/network/token_command.cc",
                                          "tools/process/child_process.cc"};
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    if (source.folder == "tests" || starters.contains(source.path)) continue;
    if (has_any(without_comments_and_literals(source.text),
                {"fork(", "posix_spawn", "execv", "execl", "popen(", "::system("}))
      violations.push_back(source.path + " starts a process");
    if (!source.path.starts_with("tools/process/") && !source.path.starts_with("client/system/") &&
        !source.path.starts_with("tools/packaging/") &&
        has_any(source.text, {"prctl(", "mallopt(", "syscall(", "closefrom", "\"/proc/"}))
      violations.push_back(source.path + " makes a Linux-only call");
  }
  require_none(violations);
}

TEST_CASE("Files and functions keep to their sizes", "[tidy]") {
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    const std::size_t lines = counted_lines(source.text, 1, lines_of(source.text).size());
    const std::size_t lines_max = source.is_header ? header_lines_max : source_lines_max;
    if (lines > lines_max && source.folder != "tests" && !long_headers.contains(source.path)) {
      violations.push_back(source.path + " has " + std::to_string(lines) +
                           " lines without comments");
    }
    for (const FunctionSpan& it : functions_of(without_comments_and_literals(source.text))) {
      if (it.line_count <= function_lines_max) continue;
      const std::size_t counted = counted_lines(source.text, it.first_line, it.line_count);
      if (counted <= function_lines_max) continue;
      violations.push_back(source.path + ":" + std::to_string(it.first_line) + ": a function of " +
                           std::to_string(counted) + " lines without comments");
    }
  }
  require_none(violations);
}

TEST_CASE("Names are Kafka's terms, whole", "[tidy]") {
  const std::set<std::string> banned = {"pid", "txid", "lso", "seq"};
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    for (const std::string& word : identifier_words(without_comments_and_literals(source.text))) {
      if (banned.contains(word)) violations.push_back(source.path + " names something " + word);
    }
    const std::string fix_me = std::string("FIX") + "ME";
    if (source.text.find(fix_me) != std::string::npos) {
      violations.push_back(source.path + " has a " + fix_me);
    }
  }
  require_none(violations);
}

TEST_CASE("No file is called after a drawer", "[tidy]") {
  const std::set<std::string> banned = {"util",   "utils",   "common", "manager",
                                        "helper", "helpers", "impl"};
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    for (const std::string& word : identifier_words(source.path)) {
      if (banned.contains(word)) violations.push_back(source.path);
    }
  }
  require_none(violations);
}

TEST_CASE("CHECK is the only macro", "[tidy]") {
  const std::set<std::string> allowed = {"protocol/base/check.h", "tests/test_main.cc"};
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    for (const std::string& line : lines_of(without_comments_and_literals(source.text))) {
      if (line.starts_with("#define") && !allowed.contains(source.path)) {
        violations.push_back(source.path + ": " + line);
      }
    }
  }
  require_none(violations);
}

TEST_CASE("A header, and a source without one, opens with what it is", "[tidy]") {
  std::set<std::string> headers;
  for (const SourceFile& source : sources()) {
    if (source.is_header) headers.insert(source.path.substr(0, source.path.rfind('.')));
  }
  std::vector<std::string> violations;
  for (const SourceFile& source : sources()) {
    const bool has_header = headers.contains(source.path.substr(0, source.path.rfind('.')));
    const bool has_to_tell = source.is_header || (!has_header && source.folder != "tests");
    if (has_to_tell && !source.text.starts_with("// ")) violations.push_back(source.path);
    if (source.is_header && source.text.find("\n#pragma once\n") == std::string::npos) {
      violations.push_back(source.path + " lacks #pragma once");
    }
  }
  require_none(violations);
}

TEST_CASE("The top level holds nothing but what the layout names", "[tidy]") {
  const std::set<std::string> allowed = {"CONTRIBUTING.md",
                                         "LICENSE",
                                         "README.md",
                                         "client",
                                         "fencing",
                                         "meson.build",
                                         "meson_options.txt",
                                         "minibroker",
                                         "protocol",
                                         "pyproject.toml",
                                         "scenarios",
                                         "tests",
                                         "tools"};
  std::vector<std::string> violations;
  for (const std::string& path : project_files(FENCEPOST_SOURCE_ROOT)) {
    // Git, CI and the editors look for their settings in dot-files.
    if (!path.starts_with('.') && !allowed.contains(part_of(path, 0))) violations.push_back(path);
  }
  require_none(violations);
}

// ---- the rules' own eyes

TEST_CASE("Only tracked files count, or all sources outside a checkout", "[tidy]") {
  std::string root = fs::temp_directory_path() / "tidy-XXXXXX";
  REQUIRE(mkdtemp(root.data()) != nullptr);
  const auto in_root = [&](const std::string& command) {
    REQUIRE(std::system(("cd '" + root + "' && " + command).c_str()) == 0);
  };
  in_root("mkdir client .vscode && touch client/a.h client/b.h client/gone.h .vscode/tasks.json");
  CHECK(project_files(root) == std::set<std::string>{"client/a.h", "client/b.h", "client/gone.h"});
  in_root("git init --quiet && git add client/a.h client/gone.h && rm client/gone.h");
  CHECK(project_files(root) == std::set<std::string>{"client/a.h"});
  fs::remove_all(root);
}

TEST_CASE("An include may not point up or sideways", "[tidy]") {
  CHECK(keeps_to_floors("tools/check/runner.cc", "tools/cli/table.h"));
  CHECK(keeps_to_floors("tools/check/runner.cc", "tools/check/run/trial.h"));
  CHECK_FALSE(keeps_to_floors("tools/cli/table.cc", "tools/commands/run.h"));
  CHECK_FALSE(keeps_to_floors("tools/check/runner.cc", "tools/txn/tables.h"));
  CHECK(keeps_to_floors("tools/scenario/run/engine.cc", "tools/scenario/stage/stage.h"));
  CHECK_FALSE(keeps_to_floors("tools/scenario/stage/stage.h", "tools/scenario/run/engine.h"));
  CHECK_FALSE(keeps_to_floors("minibroker/era.h", "minibroker/cluster.h"));
  CHECK_FALSE(keeps_to_floors("tools/check/runner.cc", "tools/unlisted/part.h"));
}

TEST_CASE("Comments and literals are no code", "[tidy]") {
  CHECK(without_comments_and_literals("a; // pid\nb /* x\ny */ c") == "a;       \nb     \n     c");
  CHECK(without_comments_and_literals(R"(f("p\"id", 'x', 1'000))") == "f(       ,    , 1'000)");
  CHECK(without_comments_and_literals("R\"x(a)\" b)x\" c") == "R" + std::string(12, ' ') + "c");
}

TEST_CASE("A function's lines are counted from brace to brace", "[tidy]") {
  const std::string code =
      "namespace a {\nstruct B {\n  int f() const {\n    if (x) {\n    }\n  }\n  int g;\n};\n"
      "constexpr int t[] = {\n  f(1),\n};\nvoid h(\n    int) {}\n}\n";
  const std::vector<FunctionSpan> functions = functions_of(code);
  REQUIRE(functions.size() == 2);
  CHECK(functions[0].first_line == 3);
  CHECK(functions[0].line_count == 4);
  CHECK(functions[1].line_count == 1);
}

TEST_CASE("A line that holds only a comment does not count towards a size", "[tidy]") {
  CHECK(counted_lines("// a\n  // b\n/* c\n d */\n", 1, 4) == 0);
  CHECK(counted_lines("a;  // b\n\n/* c */ d;\n/ e;\n", 1, 4) == 4);
  CHECK(counted_lines("R\"(\n// text\n)\"\n\"// text\"\n", 1, 4) == 4);
  CHECK(counted_lines("a;\nvoid f() {\n  // why\n}\nb;\n", 2, 3) == 2);
}

TEST_CASE("An identifier is taken apart at its underscores", "[tidy]") {
  CHECK(identifier_words("my_pid->x(rapid);") ==
        std::vector<std::string>{"my", "pid", "x", "rapid"});
}

}  // namespace fencepost::tests
