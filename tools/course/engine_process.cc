#include "tools/course/engine_process.h"

#include <sys/resource.h>

#include <chrono>
#include <iostream>
#include <iterator>
#include <string>

#include "tools/course/engine/engine.h"
#include "tools/process/child_process.h"
#include "tools/process/this_process.h"

namespace fencepost::course {

namespace {

constexpr int progress_interval_ms = 100;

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
  const tools::ChildProcess child(
      tools::Launch{.command = {"fencepost", "course", "--engine"}, .program = tools::own_program});
  child.write(request);
  child.end_input();
  bool is_between_lines = true;
  while (true) {
    const std::optional<std::string> output = child.read(milliseconds(progress_interval_ms));
    if (!output) {
      if (is_between_lines && !write("\n")) return;
      continue;
    }
    if (output->empty() || !write(*output)) return;
    is_between_lines = output->ends_with('\n');
  }
}

void respond_on_standard_output() {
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
