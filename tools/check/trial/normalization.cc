#include "tools/check/trial/normalization.h"

#include <fmt/format.h>

#include <fstream>

#include "protocol/base/text.h"
#include "tools/check/files.h"
#include "tools/check/judge/fields.h"
#include "tools/check/judge/headers.h"
#include "tools/check/program/shell_command.h"

namespace fencepost::check {

namespace {

// JSON keeps its meaning with a blank for each line break. Other values can be restored exactly.
std::string as_one_line(const std::string& value) {
  const bool is_json = is_json_structure(trimmed(value));
  std::string line;
  for (const char byte : value)
    if (byte == '\n')
      line += is_json ? " " : "\\n";
    else
      line.append(byte == '\\' && !is_json ? 2 : 1, byte);
  return line;
}

Result<void> filter_values(const RunSetup& setup, const std::string& topic, RecordList& records) {
  std::vector<std::string*> values;
  std::string lines;
  for (TopicRecord& it : records)
    if (it.payload.value) {
      const std::string& value = *values.emplace_back(&*it.payload.value);
      lines += (topic == observed_topic ? value : as_one_line(value)) + '\n';
    }
  if (values.empty()) return {};
  const std::filesystem::path printed = setup.deployment.folder / "normalize.out";
  Launch launch = with_output_in(
      printed, setup.deployment.shell_launch("normalize", setup.options.normalize_command));
  launch.environment["FENCEPOST_TOPIC"] = topic;
  launch.input_file = setup.deployment.folder / "normalize.in";
  if (Result<void> saved = save_file(launch.input_file, lines); !saved) return saved;
  const Result<std::unique_ptr<Process>> process = Process::start(launch, setup.watchdog);
  if (!process) return process.error();
  const Result<int> code = wait_for_command(**process, "--normalize", setup.options, setup.stop);
  if (!code) return code.error();
  if (*code != 0) return command_failure("--normalize", *code, launch.log_file);
  std::ifstream file(printed);
  std::size_t count = 0;
  for (std::string line; std::getline(file, line); ++count)
    if (count < values.size()) *values[count] = line;
  if (count == values.size()) return {};
  return invalid_argument(fmt::format(
      "--normalize must print one line for each line that it reads, but printed {} for {}", count,
      values.size()));
}

}  // namespace

RecordList without_ignored(RecordList records, const std::string& topic, const Options& options) {
  const bool ignores_key = options.ignores_key(topic);
  for (TopicRecord& it : records) {
    if (ignores_key) it.payload.key.reset();
    remove_headers(it, options.ignored_headers);
  }
  return without_fields(std::move(records), options.ignored_fields);
}

Result<Output> normalize(const RunSetup& setup, Output output) {
  for (auto& [topic, records] : output) {
    records = without_ignored(std::move(records), topic, setup.options);
    if (setup.options.normalize_command.empty()) continue;
    if (const Result<void> done = filter_values(setup, topic, records); !done) return done.error();
  }
  return output;
}

}  // namespace fencepost::check
