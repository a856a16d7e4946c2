#include "tools/check/program/supervisor.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdlib>
#include <fstream>

#include "tools/check/files.h"

namespace fencepost::check {

using namespace std::chrono_literals;

namespace {

constexpr Duration shutdown_grace = 10s;
constexpr Duration restart_backoff = 200ms;  // per exit in a row
constexpr Duration rerun_interval = 500ms;   // after an exit with 0
constexpr Duration usage_interval = 1s;
constexpr Duration step_max = 200ms;
constexpr double clock_rate_min = 0.05;

char letter_of(Slot slot) {
  return slot == Slot::a ? 'A' : 'B';
}

}  // namespace

Supervisor::Supervisor(const Options& options, Deployment deployment, const Watchdog& watchdog,
                       Gateway& gateway, Note note)
    : options_(options),
      deployment_(std::move(deployment)),
      watchdog_(watchdog),
      gateway_(gateway),
      note_(std::move(note)),
      updated_at_(gateway.now()),
      sampled_at_(updated_at_) {}

Supervisor::~Supervisor() {
  for (const Slot slot : {Slot::a, Slot::b}) {
    at(slot).process.reset();
    std::error_code ignored;
    std::filesystem::remove_all(scratch_folder(slot), ignored);
  }
}

void Supervisor::stop(Slot slot) {
  at(slot).is_wanted = false;
  reset_exit_count();
  terminate(slot);
}

void Supervisor::terminate(Slot slot) {
  Instance& instance = at(slot);
  if (!instance.process || instance.kill_at) return;
  note_(instance.name, "gets SIGTERM").is_sigterm = true;
  instance.process->send(SIGTERM);
  instance.kill_at = now_ + shutdown_grace;
}

void Supervisor::kill(Slot slot) {
  Instance& instance = at(slot);
  instance.process.reset();
  instance.name.clear();
  instance.kill_at.reset();
  instance.is_frozen = false;
  instance.start_at = now_ + restart_backoff * exit_count_;
  gateway_.assign(slot, "");
}

void Supervisor::set_frozen(Slot slot, bool is_frozen) {
  Instance& instance = at(slot);
  if (!instance.process) return;
  instance.process->send(is_frozen ? SIGSTOP : SIGCONT);
  instance.is_frozen = is_frozen;
}

Result<void> Supervisor::update() {
  advance_clock();
  for (const Slot slot : {Slot::a, Slot::b}) {
    const Instance& instance = at(slot);
    if (instance.process)
      notice_exit(slot);
    else if (instance.is_wanted && now_ >= instance.start_at)
      return launch(slot);
  }
  return {};
}

bool Supervisor::is_active(const std::string& process) const {
  return std::ranges::any_of(instances_, [&](const Instance& it) {
    return it.process && it.name == process && !it.is_frozen;
  });
}

bool Supervisor::is_changing() const {
  return std::ranges::any_of(
      instances_, [](const Instance& it) { return it.kill_at || (it.is_wanted && !it.process); });
}

std::vector<std::string> Supervisor::log_lines() const {
  std::ifstream log(log_file(Slot::a));
  const LogExcerpt excerpt = excerpt_of(log);
  return excerpt.lines.empty() && (exit_count_ > 0 || !at(Slot::a).process) ? last_exit_log_.lines
                                                                            : excerpt.lines;
}

bool Supervisor::has_started_jvm() const {
  std::ifstream log(deployment_.folder / "A1.log");
  return is_log_of_jvm(log);
}

std::filesystem::path Supervisor::scratch_folder(Slot slot) const {
  return deployment_.folder / fmt::format("{}.tmp", letter_of(slot));
}

std::string Supervisor::log_file(Slot slot) const {
  return deployment_.folder / (at(slot).name + ".log");
}

Result<void> Supervisor::launch(Slot slot) {
  Instance& instance = at(slot);
  instance.name = fmt::format("{}{}", letter_of(slot), ++instance.start_count);
  const std::string scratch = scratch_folder(slot);
  std::filesystem::create_directories(scratch);
  const std::string id =
      std::to_string(deployment_.instance_ids.at(static_cast<std::size_t>(slot)));
  Launch launch{options_.command,
                {{"BOOTSTRAP_SERVERS", gateway_.bootstrap(slot)},
                 {"FENCEPOST_INSTANCE", id},
                 {"TMPDIR", scratch},
                 {"JAVA_TOOL_OPTIONS", java_tool_options(scratch, deployment_.class_archive,
                                                         std::getenv("JAVA_TOOL_OPTIONS"))}},
                log_file(slot)};
  const Addresses& proxied = gateway_.dependencies().addresses(slot);
  const auto index = static_cast<std::size_t>(slot);
  Placeholders values = deployment_.placeholders(proxied, index);
  add_variables(launch, values);
  values.insert({{"bootstrap", gateway_.bootstrap(slot)}, {"instance", id}, {"dir", scratch}});
  for (std::string& argument : launch.command) argument = filled_in(argument, values);
  for (const auto& [name, text] : options_.templates)
    if (Result<void> saved = save_file(scratch_folder(slot) / name, filled_in(text, values));
        !saved)
      return saved;
  gateway_.assign(slot, instance.name);
  Result<std::unique_ptr<Process>> started = Process::start(launch, watchdog_);
  if (!started) return started.error();
  instance.process = std::move(*started);
  instance.start_at = now_;
  if (!first_start_) first_start_ = now_;
  note_(instance.name, "starts").mark = Mark::started;
  return {};
}

void Supervisor::notice_exit(Slot slot) {
  Instance& instance = at(slot);
  if (instance.kill_at) {
    const bool is_running = instance.process->has_survivors();
    if (is_running && now_ < *instance.kill_at) return;
    note_(instance.name, is_running ? "is killed, because SIGTERM did not end it" : "exits").mark =
        Mark::ended;
  } else {
    const std::optional<int> code = instance.process->exit_code();
    if (!code) return;
    std::ifstream log(log_file(slot));
    last_exit_log_ = excerpt_of(log);
    if (*code == 0 && gateway_.has_had_connection(slot)) {
      finished_start_ = std::max(finished_start_, instance.start_at);
      note_(instance.name, "exits with code 0").mark = Mark::ended;
      kill(slot);
      instance.start_at = now_ + rerun_interval;
      return;
    }
    ++exit_count_;
    has_port_conflict_ |= last_exit_log_.has_port_conflict;
    const std::string& line = last_exit_log_.headline;
    last_exit_ = fmt::format("exits with code {}{}{}", *code, line.empty() ? "" : ": ", line);
    note_(instance.name, last_exit_).mark = Mark::ended;
  }
  kill(slot);
}

void Supervisor::advance_clock() {
  const Instant real_now = gateway_.now();
  // A long gap means that the check itself was not running, and served no requests.
  const Duration gap = real_now - std::exchange(updated_at_, real_now);
  if (gap > step_max) paused_for_ += gap;
  now_ += std::chrono::duration_cast<Duration>(std::min(gap, step_max) * clock_rate_);
  if (real_now - sampled_at_ < usage_interval) return;
  Duration waiting{};
  Duration running{};
  for (Instance& instance : instances_) {
    if (!instance.process) continue;
    const Usage usage = instance.process->take_usage();
    waiting = std::max(waiting, usage.times.waiting);
    running = std::max(running, usage.times.running);
    usage_.times.running += usage.times.running;
    usage_.memory_bytes = std::max(usage_.memory_bytes, usage.memory_bytes);
  }
  const Duration interval = real_now - std::exchange(sampled_at_, real_now);
  clock_rate_ = std::clamp(to_seconds(std::max(interval - waiting, running)) / to_seconds(interval),
                           clock_rate_min, 1.0);
}

}  // namespace fencepost::check
