#include "fencing/test_driver.h"

#include <algorithm>
#include <utility>

#include "fencing/processor/settings.h"
#include "fencing/processor/step_runner.h"

namespace fencepost::fencing {

namespace {

// How many more timers than keys one call of the driver may fire.
constexpr std::int64_t repeated_timers_max = 100'000;

protocol::OptionalBytes bytes_of_text(const std::optional<std::string>& text) {
  return text ? std::optional(SharedBytes::copy_of(*text)) : std::nullopt;
}

std::optional<std::string> copied_text(const protocol::OptionalBytes& bytes) {
  return bytes ? std::optional(std::string(bytes->text())) : std::nullopt;
}

}  // namespace

struct TestDriver::Partition {
  explicit Partition(const ProcessorOptions& chosen) : resolved(resolve_steps(chosen, options)) {}

  // `next` may be nullptr.
  Result<void> run(const protocol::Record* next, bool is_idle = false) {
    if (!options.fold && !options.context_fold)
      return invalid_argument("a TestDriver needs a fold");
    const WallTimes wall{wall_ms, wall_ms, is_idle};
    std::optional<StepResult> result = StepResult::applied;
    std::int64_t steps_left = state.table.digest().keys + repeated_timers_max;
    while (result == StepResult::applied && steps_left-- >= 0) {
      result = steps.fire_due_timer(next, position, wall);
      if (result || next == nullptr) continue;
      result = steps.fold(*std::exchange(next, nullptr));
      position.offset += 1;
      if (result == StepResult::applied) ++counters.records;
    }
    commit();
    if (result == StepResult::applied)
      return Error{ErrorKind::stalled,
                   "the input waits behind timers: the next one is at " +
                       std::to_string(steps.next_timer_ms()) +
                       "; a timer that sets itself again may be catching up with a wrong "
                       "timestamp. If the time is right, advance to it in smaller steps"};
    if (result) return Error{ErrorKind::refused, to_string(steps.problem())};
    return {};
  }

  void commit() {
    for (const OutputBuffer::Item& it : steps.output().items())
      output.push_back(
          {steps.output().topics()[it.topic], copied_text(it.record.key),
           copied_text(it.record.value),
           it.record.timestamp == protocol::no_timestamp ? wall_ms : it.record.timestamp,
           it.record.headers, it.partition});
    steps.seal();
    steps.mark_committed();
  }

  PartitionTaskOptions options;
  Result<void> resolved;
  PartitionState state{Duration()};
  ProcessorCounters counters;
  std::int64_t wall_ms = 0;
  std::int64_t last_read_ms = 0;
  StepRunner steps{
      options, state, counters, [this] { return wall_ms; },
      [this](const ProcessorEvent& it) { options.log(LogLevel::warning, to_string(it)); }};
  InputPosition position = 0;
  std::vector<TestOutput> output;
};

TestDriver::TestDriver(const ProcessorOptions& options, Fold fold)
    : partition_(std::make_unique<Partition>(options)) {
  partition_->options.fold = std::move(fold);
}

TestDriver::TestDriver(const ProcessorOptions& options, ContextFold fold, TimerCallback on_timer)
    : partition_(std::make_unique<Partition>(options)) {
  partition_->options.context_fold = std::move(fold);
  partition_->options.on_timer = std::move(on_timer);
}

TestDriver::~TestDriver() = default;

Result<void> TestDriver::feed(const TestRecord& record) {
  if (!partition_->resolved) return partition_->resolved;
  partition_->wall_ms = std::max(partition_->wall_ms, record.read_at_ms.value_or(record.timestamp));
  const std::optional<std::int32_t> idle_ms = partition_->options.time.idle_ms;
  if (idle_ms && partition_->wall_ms - partition_->last_read_ms > *idle_ms)
    if (Result<void> fired = partition_->run(nullptr, true); !fired) return fired;
  partition_->last_read_ms = partition_->wall_ms;
  const protocol::Record input{partition_->position.offset, record.timestamp,
                               bytes_of_text(record.key), bytes_of_text(record.value),
                               record.headers};
  return partition_->run(&input);
}

Result<void> TestDriver::advance_time(std::int64_t time_ms) {
  if (!partition_->resolved) return partition_->resolved;
  partition_->wall_ms = std::max(partition_->wall_ms, time_ms);
  partition_->state.time.advance_to(time_ms);
  return partition_->run(nullptr);
}

std::vector<TestOutput> TestDriver::take_output() {
  return std::exchange(partition_->output, {});
}

std::optional<std::string> TestDriver::state(std::string_view key) const {
  return NewState(partition_->state.table.find(key).state);
}

std::map<std::string, std::string> TestDriver::states() const {
  return partition_->state.table.copy();
}

std::optional<std::int64_t> TestDriver::timer(std::string_view key) const {
  const std::int64_t timer_ms = partition_->state.table.find(key).timer_ms;
  return timer_ms == StateTable::no_timer ? std::nullopt : std::optional(timer_ms);
}

const ProcessorCounters& TestDriver::counters() const {
  return partition_->counters;
}

}  // namespace fencepost::fencing
