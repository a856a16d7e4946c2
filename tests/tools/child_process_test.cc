// Starting programs and functions in child processes.
#include "tools/process/child_process.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <fstream>

#include "tests/catch.h"
#include "tools/process/scratch_directory.h"

namespace fencepost::tools {

namespace {

struct ChildFolder {
  [[nodiscard]] std::string file(const std::string& name) const { return scratch->path() / name; }
  [[nodiscard]] std::string text(const std::string& name) const {
    std::string all;
    std::getline(std::ifstream(file(name)), all, '\0');
    return all;
  }

  std::unique_ptr<ScratchDirectory> scratch = ScratchDirectory::make().value();
};

TEST_CASE_METHOD(ChildFolder, "A program gets its input, environment and log", "[process]") {
  std::ofstream(file("in")) << "input\n";
  Launch launch{
      {"sh", "-c", "cat; echo $WORD >&2; exit 3"}, {{"WORD", "a"}}, file("log"), file("in")};
  CHECK(ChildProcess(launch).wait().code == 3);
  CHECK(ChildProcess(launch).wait().signal == 0);
  CHECK(text("log") == "input\na\n");
  launch.appends_to_log = true;
  ChildProcess(launch).wait();
  CHECK(text("log") == "input\na\ninput\na\n");
}

TEST_CASE("A program without a log talks over the channel", "[process]") {
  ChildProcess child(Launch{{"cat"}});
  CHECK_FALSE(child.read({}).has_value());
  CHECK_FALSE(child.status().has_value());
  child.write("echo");
  child.end_input();
  CHECK(child.read_to_end() == "echo");
  CHECK(child.wait().code == 0);
  child.write("nobody reads this");
}

TEST_CASE("A function returns output larger than the channel's buffer", "[process]") {
  ChildProcess child([](std::string& output) {
    output.assign(3'000'000, 'x');
    return 7;
  });
  CHECK(child.read_to_end().size() == 3'000'000);
  CHECK(child.wait().code == 7);
}

TEST_CASE("A signal shows in the status", "[process]") {
  ChildProcess child(Launch{{"cat"}});
  child.send(SIGKILL);
  CHECK(child.wait().signal == SIGKILL);
  CHECK(child.exit_code() == 128 + SIGKILL);
}

TEST_CASE("The destructor leaves no process behind", "[process]") {
  const int id = ChildProcess(Launch{{"sleep", "600"}}).id();
  REQUIRE(id > 0);
  CHECK(waitpid(id, nullptr, WNOHANG) == -1);
}

// A function's descendants inherit its channel, which therefore ends when the last of them does.
TEST_CASE("A worker dies with a killed parent", "[process]") {
  ChildProcess parent([](std::string&) {
    const ChildProcess worker([](std::string&) { return pause(); });
    return raise(SIGKILL);
  });
  CHECK(parent.read(std::chrono::minutes(1)) == "");
  CHECK(parent.wait().signal == SIGKILL);
}

TEST_CASE_METHOD(ChildFolder, "A guard runs to its end when its input ends", "[process]") {
  {
    const ChildProcess guard(
        Launch{.command = {"sh", "-c", "read -r _; echo done > \"$0\"", file("out")},
               .role = ChildRole::guard});
    guard.send(SIGTERM);
  }
  CHECK(text("out") == "done\n");
}

TEST_CASE_METHOD(ChildFolder, "A program that cannot start gives the reason", "[process]") {
  std::ofstream(file("text")) << "true\n";
  CHECK(ChildProcess(Launch{{"no-such-program-of-fencepost"}}).start_error() == ENOENT);
  CHECK(ChildProcess(Launch{{file("text")}}).start_error() == EACCES);
  std::filesystem::permissions(file("text"), std::filesystem::perms::owner_all);
  CHECK(ChildProcess(Launch{{file("text")}}).start_error() == ENOEXEC);
  ChildProcess without_log({"true"}, file("missing/log"));
  CHECK(without_log.start_error() == ENOENT);
  CHECK(without_log.exit_code() == 127);
}

}  // namespace

}  // namespace fencepost::tools
