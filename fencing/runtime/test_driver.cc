// The TestDriver: the steps of a Processor, on records and a clock that a test supplies.
#include "fencing/test_driver.h"

#include <algorithm>
#include <utility>

#include "fencing/runtime/settings.h"
#include "fencing/steps/step_runner.h"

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

PartitionTaskOptions options_with(TimerCallback on_timer) {
  PartitionTaskOptions options;
  options.on_timer = std::move(on_timer);
  return options;
}

// A driver's partition number depends on the link.
protocol::NewRecord sent_by(std::int32_t partition, protocol::NewRecord record) {
  if (std::optional<RecordOrigin> origin = RecordOrigin::of({.headers = record.headers})) {
    origin->partition = static_cast<std::uint32_t>(partition);
    record.headers.back().value = SharedBytes::copy_of(ByteView(origin->encode()));
  }
  return record;
}

}  // namespace

struct TestDriver::Partition {
  struct Link {
    Partition* next = nullptr;
    std::int32_t number = 0;  // among the partitions of its group
  };

  explicit Partition(const ProcessorOptions& chosen, TimerCallback on_timer = {})
      : options(options_with(std::move(on_timer))), resolved(resolve_steps(chosen, options)) {
    state.time.upstream = UpstreamTimes(options.time.upstream_groups);
    steps.gate().keep_all_in_memory();
  }

  Result<void> read(const protocol::NewRecord& record, std::int64_t now_ms) {
    if (!resolved) return resolved;
    wall_ms = std::max(wall_ms, now_ms);
    const std::int64_t quiet_ms = wall_ms - last_read_ms;
    if (options.time.idle_ms && quiet_ms > *options.time.idle_ms)
      if (Result<void> fired = run(nullptr, quiet_ms); !fired) return fired;
    last_read_ms = wall_ms;
    const protocol::Record input{position.offset, record.timestamp, record.key, record.value,
                                 record.headers};
    return run(&input);
  }

  // `next` may be nullptr.
  Result<void> run(const protocol::Record* next, std::int64_t quiet_ms = -1) {
    if (!options.fold && !options.context_fold)
      return invalid_argument("a TestDriver needs a fold");
    const WallTimes wall{wall_ms, wall_ms, quiet_ms};
    steps.time().note_wall_clock(wall);
    std::optional<StepResult> result = StepResult::applied;
    std::int64_t steps_left = state.table.digest().keys + repeated_timers_max;
    while (result == StepResult::applied && steps_left-- >= 0) {
      result = steps.fire_due_timer(next, position, wall);
      const bool has_waited = steps.gate().has_due_record();
      if (result || (next == nullptr && !has_waited)) continue;
      const auto fold = [&] {
        return has_waited ? steps.fold_waiting(position) : steps.fold(*next);
      };
      result = fold();
      if (result == StepResult::needs_flush) {
        if (Result<void> passed = commit(); !passed) return passed;
        result = fold();
      }
      counters.records += steps.take_record_count();
      if (has_waited) {
        steps_left = state.table.digest().keys + repeated_timers_max;
      } else {
        position.offset += 1;
        next = nullptr;
      }
    }
    if (Result<void> passed = commit(); !passed) return passed;
    if (result == StepResult::applied)
      return Error{ErrorKind::stalled,
                   "the input waits behind timers: the next one is at " +
                       std::to_string(steps.next_timer_ms()) +
                       "; a timer that sets itself again may be catching up with a wrong "
                       "timestamp. If the time is right, advance to it in smaller steps"};
    if (result == StepResult::blocked) return Error{ErrorKind::stalled, to_string(steps.problem())};
    if (result) return Error{ErrorKind::refused, to_string(steps.problem())};
    return {};
  }

  // Returns the first error of a later stage.
  Result<void> commit() {
    Result<void> result;
    const auto pass = [&](const Link& link, const protocol::NewRecord& record) {
      const Result<void> passed = link.next->read(sent_by(link.number, record), wall_ms);
      if (result) result = passed;
    };
    for (const OutputBuffer::Item& it : steps.output().items()) {
      const std::string& topic = steps.output().topics()[it.topic];
      protocol::NewRecord record = it.record.copy();
      if (record.timestamp == protocol::no_timestamp) record.timestamp = wall_ms;
      for (const auto& [reader, partitions] : links[topic]) {
        const auto count = static_cast<std::int32_t>(partitions.size());
        const std::int32_t index =
            OutputBuffer::partition_of(it, count, partitions[0].number) % count;
        pass(partitions[static_cast<std::size_t>(index)], record);
      }
      if (has_origin(record.headers)) record.headers.pop_back();
      if (links[topic].empty())
        output.push_back({topic, copied_text(record.key), copied_text(record.value),
                          record.timestamp, record.headers, it.partition});
    }
    const std::string& group = options.owner.group_id;
    for (const std::string& topic : options.time.downstream_topics)
      for (const auto& [reader, partitions] : links[topic])
        for (const Link& link : partitions)
          pass(link, WatermarkRecord{group, link.number, link.next->upstream_partitions[group],
                                     steps.downstream_watermark()}
                         .encode());
    steps.seal();
    steps.mark_committed();
    return result;
  }

  [[nodiscard]] bool leads_to(const Partition& other) const {
    for (const auto& [topic, readers] : links)
      for (const auto& [reader, partitions] : readers)
        for (const Link& link : partitions)
          if (link.next->leads_to(other)) return true;
    return this == &other;
  }

  PartitionTaskOptions options;
  Result<void> resolved;
  PartitionState state{Duration()};
  ProcessorCounters counters;
  MemoryBudget memory;
  RuledOutPartitioners ruled_out{options};
  std::int64_t wall_ms = 0;
  std::int64_t last_read_ms = 0;
  StepRunner steps{
      options,
      state,
      counters,
      memory,
      ruled_out,
      [this] { return wall_ms; },
      [this](const ProcessorEvent& it) { options.log(LogLevel::warning, to_string(it)); }};
  InputPosition position = 0;
  std::vector<TestOutput> output;
  // By topic, and by the group that reads it.
  std::map<std::string, std::map<std::string, std::vector<Link>>> links;
  std::map<std::string, std::int32_t> upstream_partitions;  // by group
};

TestDriver::TestDriver(const ProcessorOptions& options, Fold fold)
    : partition_(std::make_unique<Partition>(options)) {
  partition_->options.fold = std::move(fold);
}

TestDriver::TestDriver(const ProcessorOptions& options, ContextFold fold, TimerCallback on_timer)
    : partition_(std::make_unique<Partition>(options, std::move(on_timer))) {
  partition_->options.context_fold = std::move(fold);
}

TestDriver::~TestDriver() = default;

Result<void> TestDriver::feed(const TestRecord& record) {
  return partition_->read(
      {record.timestamp, bytes_of_text(record.key), bytes_of_text(record.value), record.headers},
      record.read_at_ms.value_or(record.timestamp));
}

Result<void> TestDriver::wait_until(std::int64_t wall_ms) {
  if (!partition_->resolved) return partition_->resolved;
  partition_->wall_ms = std::max(partition_->wall_ms, wall_ms);
  return partition_->run(nullptr, partition_->wall_ms - partition_->last_read_ms);
}

Result<void> TestDriver::connect(TestDriver& next) {
  Partition& from = *partition_;
  Partition& to = *next.partition_;
  if (!from.resolved) return from.resolved;
  if (!to.resolved) return to.resolved;
  const std::string& topic = to.options.owner.input.topic;
  const std::string& group = from.options.owner.group_id;
  if (to.leads_to(from)) return invalid_argument("stages cannot form a cycle");
  const bool sends = std::ranges::count(from.options.time.downstream_topics, topic) > 0;
  if (!sends && to.options.time.has_upstream())
    return invalid_argument("time.downstream.topics of the earlier stage lacks " + topic);
  if (sends && to.options.time.is_event_time && !to.state.time.upstream.has_group(group))
    return invalid_argument("time.upstream.groups of the later stage lacks " + group);
  std::vector<Partition::Link>& links = from.links[topic][to.options.owner.group_id];
  if (std::ranges::count(links, &to, &Partition::Link::next) == 0)
    links.push_back({&to, to.upstream_partitions[group]++});
  return {};
}

Result<void> TestDriver::advance_time(std::int64_t time_ms) {
  if (!partition_->resolved) return partition_->resolved;
  partition_->wall_ms = std::max(partition_->wall_ms, time_ms);
  PartitionTime& time = partition_->state.time;
  if (time.waiting.is_empty()) {
    time.advance_to(time_ms);
  } else {
    time.upstream.advance_to(time_ms);
    partition_->steps.gate().follow_upstream();
  }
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
