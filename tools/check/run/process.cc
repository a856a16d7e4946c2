#include "tools/check/run/process.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <fstream>
#include <system_error>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

std::vector<char*> null_terminated(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  pointers.reserve(texts.size() + 1);
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

std::vector<std::string> environment_with(const std::map<std::string, std::string>& overrides) {
  std::vector<std::string> entries;
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (!overrides.contains(split_at(*entry, '=').front())) entries.emplace_back(*entry);
  for (const auto& [name, value] : overrides) entries.emplace_back(name + "=").append(value);
  return entries;
}

}  // namespace

Result<std::unique_ptr<Process>> Process::start(Launch launch, const Watchdog& watchdog) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, STDIN_FILENO, launch.input_file.c_str(), O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, launch.log_file.c_str(),
                                   O_WRONLY | O_CREAT | O_TRUNC, 0644);
  posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  std::vector<std::string> environment = environment_with(launch.environment);
  int leader = 0;
  const int failure =
      posix_spawnp(&leader, launch.command.front().c_str(), &files, &attributes,
                   null_terminated(launch.command).data(), null_terminated(environment).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  if (failure == 0) return std::make_unique<Process>(leader, watchdog);
  const bool is_exhausted = failure == EAGAIN || failure == ENOMEM || failure == EMFILE;
  return Error{
      is_exhausted ? ErrorKind::io : ErrorKind::invalid_argument,
      "cannot run " + launch.command.front() + ": " + std::generic_category().message(failure)};
}

Process::Process(int leader, const Watchdog& watchdog)
    : leader_(leader), watchdog_(watchdog), groups_{leader} {
  watchdog_.watch(leader);
}

Process::~Process() {
  send(SIGKILL);
  reap(0);
  for (const int group : groups_) watchdog_.forget(group);
}

void Process::send(int signal) {
  follow_descendants();
  for (const int group : groups_) kill(-group, signal);
}

std::optional<int> Process::exit_code() {
  reap(WNOHANG);
  return exit_code_;
}

bool Process::has_survivors() {
  reap(WNOHANG);
  return !groups_.empty();
}

Usage Process::take_usage() {
  ProcessTree tree = follow_descendants();
  Usage usage{{}, tree.memory_bytes};
  for (const auto& [thread, times] : tree.threads) {
    usage.times.running += times.running - threads_[thread].running;
    usage.times.waiting += times.waiting - threads_[thread].waiting;
  }
  threads_ = std::move(tree.threads);
  return usage;
}

ProcessTree Process::follow_descendants() {
  if (exit_code_) return {};  // its id may belong to another process by now
  ProcessTree tree = read_process_tree(leader_);
  for (const int process : tree.processes)
    if (getpgid(process) == process && groups_.insert(process).second) watchdog_.watch(process);
  return tree;
}

void Process::reap(int wait_options) {
  std::erase_if(groups_, [&](int group) {
    int status = 0;
    for (int ended = 0; (ended = waitpid(-group, &status, wait_options)) > 0;)
      if (ended == leader_)
        exit_code_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    if (kill(-group, 0) == 0) return false;
    watchdog_.forget(group);
    return true;
  });
}

std::string last_log_line(const std::string& log_file) {
  constexpr std::size_t shown_bytes = 300;
  std::ifstream log(log_file);
  std::string last;
  for (std::string line; std::getline(log, line);)
    if (!trimmed(line).empty()) last = trimmed(line).substr(0, shown_bytes);
  return last;
}

}  // namespace fencepost::check
