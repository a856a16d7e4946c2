#include "tools/course/engine_process.h"

#include <poll.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <iostream>
#include <iterator>
#include <string>

#include "tools/course/engine/engine.h"

namespace fencepost::course {

namespace {

constexpr int progress_interval_ms = 100;

// Returns the process id, or -1.
int spawn_engine(int socket) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, socket, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&actions, socket, STDOUT_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&actions, STDERR_FILENO + 1);
  std::array<std::string, 3> words{"fencepost", "course", "--engine"};
  const std::array<char*, 4> arguments{words[0].data(), words[1].data(), words[2].data(), nullptr};
  int child = -1;
  const int error =
      posix_spawn(&child, "/proc/self/exe", &actions, nullptr, arguments.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  return error == 0 ? child : -1;
}

void send_request(int socket, std::string_view request) {
  while (!request.empty()) {
    const ssize_t count = send(socket, request.data(), request.size(), MSG_NOSIGNAL);
    if (count < 0) break;
    request.remove_prefix(static_cast<std::size_t>(count));
  }
  shutdown(socket, SHUT_WR);
}

void forward_output(int socket, const std::function<bool(std::string_view)>& write) {
  std::array<char, 1 << 16> buffer{};
  bool is_between_lines = true;
  while (true) {
    pollfd wanted{socket, POLLIN, 0};
    if (poll(&wanted, 1, progress_interval_ms) <= 0) {
      if (is_between_lines && !write("\n")) return;
      continue;
    }
    const ssize_t count = read(socket, buffer.data(), buffer.size());
    if (count <= 0) return;
    const std::string_view output(buffer.data(), static_cast<std::size_t>(count));
    if (!write(output)) return;
    is_between_lines = output.ends_with('\n');
  }
}

// A forgotten search must not fill the machine. A sanitizer has reserved far more already.
void limit_engine_memory() {
#ifndef FENCEPOST_SANITIZED
  constexpr rlim_t bytes_max = rlim_t{2} << 30;  // as in WebAssembly
  const rlimit limit{bytes_max, bytes_max};
  setrlimit(RLIMIT_DATA, &limit);
#endif
}

}  // namespace

void run_engine_process(std::string_view request,
                        const std::function<bool(std::string_view)>& write) {
  std::array<int, 2> sockets{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets.data()) != 0) return;
  const int child = spawn_engine(sockets[1]);
  close(sockets[1]);
  if (child > 0) {
    send_request(sockets[0], request);
    forward_output(sockets[0], write);
    kill(child, SIGKILL);
    waitpid(child, nullptr, 0);
  }
  close(sockets[0]);
}

void respond_on_standard_output() {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  limit_engine_memory();
  const std::string request(std::istreambuf_iterator<char>(std::cin), {});
  std::chrono::steady_clock::time_point next_report;
  const std::string response = engine::respond(request, [&next_report](std::string_view progress) {
    if (const auto now = std::chrono::steady_clock::now(); now >= next_report) {
      next_report = now + std::chrono::milliseconds(progress_interval_ms);
      std::cout << "{\"progress\":" << progress << "}\n" << std::flush;
    }
    return std::cout.good();
  });
  std::cout << "{\"response\":" << response << "}\n" << std::flush;
}

}  // namespace fencepost::course
