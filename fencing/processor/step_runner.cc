#include "fencing/processor/step_runner.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "fencing/processor/partition_reporter.h"

namespace fencepost::fencing {

namespace {

// What a record takes in a batch besides its key, value and headers; a snapshot has a header too.
constexpr std::size_t output_overhead_bytes = 12;
constexpr std::size_t snapshot_overhead_bytes = 64;
// A broker closes the connection on a request above socket.request.max.bytes, 100 MiB by default.
// It sends no error, so such a record would be retried for ever.
constexpr std::size_t record_bytes_max = 100'000'000;

}  // namespace

StepRunner::StepRunner(const PartitionTaskOptions& options, PartitionState& state,
                       ProcessorCounters& counters, WallClock clock, Warn warn)
    : options_(options),
      state_(state),
      counters_(counters),
      clock_(std::move(clock)),
      warn_(std::move(warn)) {}

// Without a callback, stored timers are kept and never fire.
std::int64_t StepRunner::next_timer_ms() const {
  return options_.on_timer ? state_.table.next_timer_ms() : INT64_MAX;
}

bool StepRunner::has_due_timer(const WallTimes& wall) const {
  return next_timer_ms() != INT64_MAX &&
         next_timer_ms() <= due_time_ms(options_.time, state_.time, wall, std::nullopt);
}

std::int64_t StepRunner::time_of(const protocol::Record& record) {
  if (!options_.event_time) return record.timestamp;
  if (record_time_.offset == record.offset) return record_time_.time_ms;
  record_time_ = {record.offset};
  try {
    record_time_.time_ms =
        options_.event_time(to_input_record(record, options_.owner.input.partition));
  } catch (...) {
    record_time_.failure = current_exception_text();
  }
  return record_time_.time_ms;
}

const Refusals::Refusal* StepRunner::refusal_of(const StepCall& step) const {
  return refusals_.is_empty() ? nullptr : refusals_.find(step.id());
}

template <class Call>
StepResult StepRunner::run(const StepCall& step, const Call& call) {
  if (const auto* refusal = refusal_of(step); refusal != nullptr && !refusal->reason.empty())
    return handle_bad(step, EventCause::write_refused, refusal->reason);
  StepContext context(options_, clock_, output_, step, pending_.steps);
  NewState state;
  try {
    state = call(context);
    if (state && step.slot.key == takeover_probe_key)
      throw std::invalid_argument(
          "the snapshot topic reserves this key, so it cannot have a state");
    if (!state && context.has_set_timer())
      throw std::logic_error("it set a timer and returned no state to store it with");
  } catch (...) {
    context.drop_output();
    return handle_bad(step,
                      step.record != nullptr ? EventCause::fold_failed : EventCause::timer_failed,
                      current_exception_text());
  }
  return apply(step, std::move(state), context);
}

std::optional<StepResult> StepRunner::fire_due_timer(const protocol::Record* next,
                                                     InputPosition position,
                                                     const WallTimes& wall) {
  const std::int64_t first_ms = next_timer_ms();
  if (first_ms == INT64_MAX) return std::nullopt;
  const TimePolicy& policy = options_.time;
  std::optional<std::int64_t> next_ms;
  if (next != nullptr) next_ms = time_of(*next);
  StepCall step{{}, {position.offset - 1, position.leader_epoch}};
  if (first_ms <= due_time_ms(policy, state_.time, wall, next_ms)) {
    step.slot = state_.table.next_timer();
  } else {
    // A record needs no confirmation to fire the timer of its own key.
    const std::int64_t own_ms = std::max<std::int64_t>(next_ms.value_or(0), 0) - policy.grace_ms;
    if (!policy.is_event_time || next == nullptr || own_ms < first_ms) return std::nullopt;
    step.slot = state_.table.find(next->key ? next->key->text() : std::string_view());
    if (step.slot.timer_ms == StateTable::no_timer || own_ms < step.slot.timer_ms)
      return std::nullopt;
  }
  step.time_ms = step.slot.timer_ms;
  const Timer timer{step.slot.key, step.time_ms, options_.owner.input.partition};
  const StepResult result = run(
      step, [&](Context& context) { return options_.on_timer(step.slot.state, timer, context); });
  // The wall clock moves an idle partition only as far as its timers, so a wrong one does less
  // harm.
  if (result == StepResult::applied && policy.is_event_time && next == nullptr)
    state_.time.advance_to(step.time_ms + policy.grace_ms);
  return result;
}

StepResult StepRunner::fold(const protocol::Record& record) {
  InputRecord input = to_input_record(record, options_.owner.input.partition);
  const std::int64_t time_ms = time_of(record);
  if (options_.time.is_event_time) {
    input.timestamp = time_ms > 0 ? time_ms : state_.time.confirmed_ms();
    input.is_late = input.timestamp < state_.time.confirmed_ms() - options_.time.grace_ms;
  }
  const StepCall step{
      state_.table.find(input.key), {record.offset, record.leader_epoch}, &record, input.timestamp};
  if (state_.table.includes(step.slot, input)) return StepResult::applied;
  const auto call = [&](Context& context) {
    return options_.context_fold ? options_.context_fold(step.slot.state, input, context)
                                 : options_.fold(step.slot.state, input);
  };
  const StepResult result =
      record_time_.failure ? handle_bad(step, EventCause::event_time_failed, *record_time_.failure)
                           : run(step, call);
  record_time_.offset = -1;
  if (result == StepResult::applied && options_.time.is_event_time)
    state_.time.observe(time_ms, options_.time);
  return result;
}

StepResult StepRunner::apply(const StepCall& step, NewState state, const StepContext& context) {
  const std::size_t snapshot_bytes = step.slot.key.size() + (state ? state->size() : 0);
  const std::size_t record_bytes = std::max(context.largest_output_bytes(), snapshot_bytes);
  if (record_bytes > record_bytes_max) {
    context.drop_output();
    return handle_bad(step, EventCause::write_too_large,
                      std::to_string(record_bytes) + " bytes do not fit into one Produce request");
  }
  if (state_.limits.is_suspect(snapshot_bytes) && state != step.slot.state) {
    if (pending_.steps > 0) {
      context.drop_output();
      return StepResult::needs_flush;
    }
    pending_.is_isolated = true;
  }
  if (context.has_output()) pending_.last_source = step.source;
  count(step, snapshot_bytes, false);
  state_.table.put(step.slot, std::move(state), context.timer_ms(), step.source);
  return StepResult::applied;
}

void StepRunner::count(const StepCall& step, std::size_t snapshot_bytes, bool is_bad) {
  if (is_bad)
    ++pending_.bad_records;
  else if (step.record == nullptr)
    ++pending_.timers;
  if (options_.time.is_event_time) pending_.last_source = step.source;
  if (++pending_.steps > 1) return;
  pending_.first = step.id();
  pending_.first_snapshot_bytes = snapshot_bytes;
}

StepResult StepRunner::handle_bad(const StepCall& step, EventCause cause,
                                  const std::string& reason) {
  const BadStep bad{step.slot.key, step.record, step.slot.timer_ms, reason};
  ProcessorEvent event = problem_ = event_of(cause, bad);
  const BadRecordPolicy policy = options_.on_bad_record;
  const Refusals::Refusal* refusal = refusal_of(step);
  if (policy == BadRecordPolicy::stop || policy == BadRecordPolicy::pause) return StepResult::bad;
  if (policy == BadRecordPolicy::dead_letter) {
    add_dead_letter(step, bad, refusal != nullptr ? refusal->form : DeadLetterForm::whole);
    event.action = EventAction::dead_lettered;
    event.topic = options_.dead_letters;
  } else if (refusal != nullptr && refusal->is_topic_missing) {
    problem_.detail +=
        "; the policy skip does not apply, since a mistyped topic would drop all input";
    return StepResult::bad;
  } else {
    pending_.skipped.add(bad);
    event.action = EventAction::skipped;
  }
  warn_(event);
  count(step, 0, true);
  if (step.record == nullptr)
    state_.table.put(step.slot, NewState(step.slot.state), StateTable::no_timer, step.source);
  return StepResult::applied;
}

void StepRunner::add_dead_letter(const StepCall& step, const BadStep& bad, DeadLetterForm form) {
  std::vector<protocol::RecordHeader> headers;
  OutputRecord letter = dead_letter_of(bad, options_.owner.input, form, headers);
  letter.topic = options_.dead_letters;
  const WriteOrigin origin{step.id(), pending_.steps, true,
                           letter.timestamp != protocol::no_timestamp};
  const std::size_t outputs_before = output_.size();
  pending_.last_source = step.source;
  // A compressed input batch can hold such a record.
  if (output_.add(letter, origin) <= record_bytes_max) return;
  output_.truncate(outputs_before);
  headers.clear();
  letter = dead_letter_of(bad, options_.owner.input, DeadLetterForm::without_content, headers);
  letter.topic = options_.dead_letters;
  output_.add(letter, origin);
}

FlushSize StepRunner::size() const {
  const StateTable& table = state_.table;
  return {pending_.steps, table.changed_bytes() + table.changed_keys() * snapshot_overhead_bytes +
                              output_.bytes() + output_.size() * output_overhead_bytes};
}

// With a hook, a fold that changes nothing has still written to the application's sink.
bool StepRunner::has_work() const {
  return state_.table.changed_keys() > 0 || output_.size() > 0 || pending_.bad_records > 0 ||
         (options_.before_commit && pending_.steps > 0);
}

bool StepRunner::is_full() const {
  const StateTable& table = state_.table;
  const FlushPolicy& policy = options_.flush;
  if (pending_.is_isolated || state_.limits.is_reached(size())) return true;
  if (policy.keys_max > 0 && table.changed_keys() >= policy.keys_max) return true;
  return table.changed_bytes() + output_.bytes() + output_.size() * output_overhead_bytes >=
             policy.bytes_max &&
         has_work();
}

std::vector<protocol::NewRecord> StepRunner::snapshots() {
  const Uuid& input_id = state_.topic_ids.input;
  std::vector<protocol::NewRecord> records = state_.table.changes(input_id);
  // If the offset is ever lost or rewound, the snapshots must say which output has been written,
  // and which records the partition's time includes.
  const InputPosition& source = pending_.last_source;
  if (records.empty() ? output_.size() > 0 : state_.table.newest_change() < source)
    records.push_back({protocol::no_timestamp,
                       SharedBytes::copy_of(takeover_probe_key),
                       std::nullopt,
                       {source_header(source.offset, source.leader_epoch, to_string(input_id))}});
  if (records.empty()) return records;
  const auto mark = [this](protocol::NewRecord& record) {
    record.headers.push_back({std::string(flush_header_name),
                              SharedBytes::copy_of(std::to_string(state_.flush_number + 1))});
    if (options_.time.is_event_time)
      record.headers.push_back(
          {std::string(time_header_name), SharedBytes::copy_of(state_.time.text())});
  };
  // Compaction may remove a tombstone, and its headers with it.
  const auto last_snapshot = std::find_if(records.rbegin(), records.rend(),
                                          [](const auto& it) { return it.value.has_value(); });
  if (last_snapshot != records.rend()) mark(*last_snapshot);
  if (last_snapshot != records.rbegin()) mark(records.back());
  return records;
}

StepCounts StepRunner::counts() const {
  return {static_cast<std::int64_t>(state_.table.changed_keys()),
          static_cast<std::int64_t>(output_.size()), pending_.timers, pending_.bad_records};
}

void StepRunner::count_flush(const StepCounts& counts) {
  if (counts.snapshots > 0 || counts.outputs > 0) ++counters_.flushes;
  counters_.snapshots += counts.snapshots;
  counters_.outputs += counts.outputs;
  counters_.timers += counts.timers;
  counters_.bad_records += counts.bad_records;
}

void StepRunner::seal() {
  StateTable& table = state_.table;
  sealed_.has_work = has_work();
  sealed_.changed_keys = table.changed_keys();
  sealed_.newest_change = table.newest_change();
  sealed_.time = state_.time;
  sealed_.problem = problem_;
  sealed_.pending = std::exchange(pending_, {});
  sealed_.output = std::exchange(output_, {});
  output_.reserve(sealed_.output.size());
  table.seal();
}

void StepRunner::unseal() {
  state_.table.unseal();
  state_.time = sealed_.time;
  record_time_ = {};
  problem_ = std::move(sealed_.problem);
  pending_ = std::move(sealed_.pending);
  output_ = std::move(sealed_.output);
  sealed_ = {};
}

void StepRunner::mark_committed() {
  const Sealed done = std::exchange(sealed_, {});
  if (done.changed_keys > 0 || done.output.size() > 0) {
    ++state_.flush_number;
    InputPosition newest = done.pending.last_source;
    if (done.changed_keys > 0 && newest <= done.newest_change) newest = done.newest_change;
    state_.newest_source = InputPosition(newest.offset + 1, newest.leader_epoch);
  }
  count_flush({static_cast<std::int64_t>(done.changed_keys),
               static_cast<std::int64_t>(done.output.size()), done.pending.timers,
               done.pending.bad_records});
  refusals_.after_commit(done.pending.steps);
  if (done.pending.is_isolated) state_.limits.after_suspect_fits();
  state_.flushed_time = done.time;
  state_.table.mark_sealed_flushed();
  if (output_.size() == 0) output_.clear();  // an idle partition keeps no reserve
}

void StepRunner::roll_back() {
  state_.time = state_.flushed_time;
  record_time_ = {};
  state_.table.roll_back();
  output_.clear();
  pending_ = {};
}

Blame StepRunner::note_refused_output(const std::vector<RefusedWrite>& writes) {
  std::size_t good_steps = SIZE_MAX;
  for (const RefusedWrite& write : writes) {
    if (write.cause == RefusalCause::timestamp && !write.origin.owns_timestamp) continue;
    if (!refusals_.add(write, pending_.steps)) return Blame::unknown;
    good_steps = std::min(good_steps, write.origin.steps_before);
  }
  if (good_steps == SIZE_MAX) return Blame::clock;
  state_.limits.after_refused_step(good_steps);
  return Blame::step;
}

Blame StepRunner::note_refusal(const WriteOutcome& outcome) {
  // Snapshots have our timestamps, and brokers name the records whose timestamps they refuse.
  if (outcome.error_code == protocol::ErrorCode::invalid_timestamp) return Blame::clock;
  if (pending_.steps == 0 || (pending_.steps == 1 && bad_steps() > 0)) return Blame::unknown;
  state_.limits.after_refusal(size());
  if (pending_.steps > 1) return Blame::step;
  refusals_.add({{pending_.first}, RefusalCause::content, outcome.text}, 1);
  if (client::is_too_large(outcome.error_code))
    state_.limits.after_too_large(pending_.first_snapshot_bytes);
  return Blame::step;
}

void StepRunner::reset() {
  output_.clear();
  pending_ = {};
  record_time_ = {};
  refusals_ = {};
}

}  // namespace fencepost::fencing
