#include "tools/check/judge/verifier.h"

#include <fmt/format.h>

#include <thread>

#include "tools/check/plan/record_lines.h"
#include "tools/check/report/files.h"

namespace fencepost::check {

Result<void> save_records(const RunSetup& setup, const Output& output) {
  std::string lines;
  for (const auto& [topic, records] : output) lines += record_lines(records);
  const std::filesystem::path& folder = setup.deployment.folder;
  if (Result<void> saved = save_file(folder / "output.jsonl", lines); !saved) return saved;
  return save_file(folder / "input.jsonl", record_lines(committed_records(setup.input)));
}

Result<Findings> verify(const RunSetup& setup, const Output& output) {
  if (const Result<void> saved = save_records(setup, output); !saved) return saved.error();
  const std::filesystem::path& folder = setup.deployment.folder;
  const Launch launch{
      {"/bin/sh", "-c", setup.options.verify_command},
      {{"FENCEPOST_INPUT", folder / "input.jsonl"}, {"FENCEPOST_OUTPUT", folder / "output.jsonl"}},
      folder / "verify.log",
      folder / "output.jsonl"};
  const Result<std::unique_ptr<Process>> process = Process::start(launch, setup.watchdog);
  if (!process) return process.error();
  constexpr Duration interval = milliseconds(20);
  for (Duration waited{}; waited < setup.options.timeout && !setup.stop.stop_requested();
       waited += interval) {
    std::this_thread::sleep_for(interval);
    const std::optional<int> code = (*process)->exit_code();
    if (!code) continue;
    if (*code == 0) return Findings();
    const std::string line = last_log_line(launch.log_file);
    if (*code == 126 || *code == 127) return invalid_argument("--verify: " + line);
    return Findings{{Harm::rejected, {}, line.empty() ? fmt::format("exit code {}", *code) : line}};
  }
  return Error{ErrorKind::stalled, "the --verify command did not end within --timeout"};
}

}  // namespace fencepost::check
