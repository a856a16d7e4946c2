#include "fencing/processor/step_runner.h"

#include <algorithm>
#include <stdexcept>

#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

namespace {

// What a record takes in a batch besides its key, value and headers; a snapshot has a header too.
constexpr std::size_t output_overhead_bytes = 12;
constexpr std::size_t snapshot_overhead_bytes = 64;
// A broker closes the connection on a request above socket.request.max.bytes, 100 MiB by default.
// It sends no error, so such a record would be retried for ever.
constexpr std::size_t record_bytes_max = 100'000'000;

std::string shortened(std::string_view text, std::size_t size_max) {
  return escape_controls(text.substr(0, size_max)) + (text.size() > size_max ? "..." : "");
}

std::optional<std::string_view> text_of(const protocol::OptionalBytes& bytes) {
  return bytes ? std::optional(bytes->text()) : std::nullopt;
}

protocol::RecordHeader text_header(std::string_view name, std::string_view value) {
  return {std::string(name), SharedBytes::copy_of(value)};
}

}  // namespace

class StepRunner::StepContext final : public Context {
 public:
  StepContext(StepRunner& runner, const Step& step)
      : runner_(runner),
        first_output_(runner.output_.size()),
        timer_ms_(step.record != nullptr ? step.slot.timer_ms : StateTable::no_timer),
        fired_ms_(step.record != nullptr ? StateTable::no_timer : step.slot.timer_ms) {}

  using Context::emit;
  void emit(const OutputRecord& record) override {
    output_bytes_ = std::max(output_bytes_, runner_.output_.add(record));
  }
  void set_timer(std::int64_t time_ms) override {
    if (!runner_.options_.on_timer)
      throw std::logic_error("set_timer() needs a Processor with a timer callback");
    time_ms = std::clamp<std::int64_t>(time_ms, 1, INT64_MAX - 1);
    // It would fire for ever.
    if (time_ms <= fired_ms_)
      throw std::logic_error("a timer callback must set a later time than the one that fired");
    timer_ms_ = time_ms;
    has_set_timer_ = true;
  }
  void cancel_timer() override {
    timer_ms_ = StateTable::no_timer;
    has_set_timer_ = false;
  }
  [[nodiscard]] std::optional<std::int64_t> timer() const override {
    return timer_ms_ == StateTable::no_timer ? std::nullopt : std::optional(timer_ms_);
  }
  [[nodiscard]] std::int64_t now() const override {
    return to_timestamp(runner_.services_.cluster.clock().wall_time());
  }

  [[nodiscard]] std::int64_t timer_ms() const { return timer_ms_; }
  [[nodiscard]] bool has_set_timer() const { return has_set_timer_; }
  [[nodiscard]] bool has_output() const { return runner_.output_.size() > first_output_; }
  [[nodiscard]] std::size_t largest_output_bytes() const { return output_bytes_; }
  void drop_output() const { runner_.output_.truncate(first_output_); }

 private:
  StepRunner& runner_;
  std::size_t first_output_;
  std::size_t output_bytes_ = 0;
  std::int64_t timer_ms_;
  std::int64_t fired_ms_;
  bool has_set_timer_ = false;
};

StepRunner::StepRunner(const PartitionTaskOptions& options, TaskServices& services,
                       PartitionState& state, PartitionReporter& reporter)
    : options_(options), services_(services), state_(state), reporter_(reporter) {}

template <class Call>
StepResult StepRunner::run(const Step& step, const Call& call) {
  const bool is_refused =
      refusal_ && (step.record != nullptr
                       ? refusal_->step.offset == step.record->offset
                       : refusal_->step.offset < 0 && refusal_->step.timer_key == step.slot.key);
  if (is_refused && !pending_.includes_refused) {
    pending_.includes_refused = true;
    return handle_bad(step, "a write was refused", refusal_->reason);
  }
  StepContext context(*this, step);
  NewState state;
  try {
    state = call(context);
    if (!state && context.has_set_timer())
      throw std::logic_error("it set a timer and returned no state to store it with");
  } catch (...) {
    context.drop_output();
    return handle_bad(step, step.record != nullptr ? "the fold failed" : "the callback failed",
                      current_exception_text());
  }
  return apply(step, std::move(state), context);
}

StepResult StepRunner::fold(const protocol::Record& record) {
  const InputRecord input = to_input_record(record, options_.owner.input.partition);
  const Step step{state_.table.find(input.key), {record.offset, record.leader_epoch}, &record};
  if (state_.table.includes(step.slot, input)) return StepResult::applied;
  return run(step, [&](Context& context) {
    return options_.context_fold ? options_.context_fold(step.slot.state, input, context)
                                 : options_.fold(step.slot.state, input);
  });
}

StepResult StepRunner::fire_timer(InputPosition position) {
  const Step step{state_.table.next_timer(), {position.offset - 1, position.leader_epoch}};
  const Timer timer{step.slot.key, step.slot.timer_ms, options_.owner.input.partition};
  return run(step,
             [&](Context& context) { return options_.on_timer(step.slot.state, timer, context); });
}

StepResult StepRunner::apply(const Step& step, NewState state, const StepContext& context) {
  const std::size_t record_bytes =
      std::max(context.largest_output_bytes(), step.slot.key.size() + (state ? state->size() : 0));
  if (record_bytes > record_bytes_max) {
    context.drop_output();
    return handle_bad(step, "a write is too large",
                      std::to_string(record_bytes) + " bytes do not fit into one Produce request");
  }
  if (state_.limits.is_suspect(record_bytes) &&
      (context.has_output() || state != step.slot.state)) {
    if (pending_.steps > 0) {
      context.drop_output();
      return StepResult::needs_flush;
    }
    pending_.is_isolated = true;
  }
  if (context.has_output()) pending_.output_source = step.source;
  count(step, record_bytes, false);
  state_.table.put(step.slot, std::move(state), context.timer_ms(), step.source);
  return StepResult::applied;
}

void StepRunner::count(const Step& step, std::size_t record_bytes, bool is_bad) {
  if (is_bad)
    ++pending_.bad_records;
  else if (step.record == nullptr)
    ++pending_.timers;
  if (++pending_.steps > 1) return;
  pending_.first =
      step.record != nullptr ? StepId{step.record->offset} : StepId{-1, std::string(step.slot.key)};
  pending_.first_record_bytes = record_bytes;
}

StepResult StepRunner::handle_bad(const Step& step, const std::string& what,
                                  const std::string& reason) {
  const std::string place = step.record != nullptr
                                ? " at offset " + std::to_string(step.record->offset)
                                : " for the timer " + std::to_string(step.slot.timer_ms);
  problem_ =
      what + place + ", key '" + shortened(step.slot.key, 100) + "': " + shortened(reason, 1000);
  const BadRecordPolicy policy = options_.on_bad_record;
  if (policy == BadRecordPolicy::stop || policy == BadRecordPolicy::pause) {
    pending_.includes_refused = false;
    return StepResult::bad;
  }
  if (policy == BadRecordPolicy::dead_letter) add_dead_letter(step, reason);
  reporter_.warn("bad record", problem_ + (policy == BadRecordPolicy::skip
                                               ? "; skipped"
                                               : "; written to " + options_.dead_letters));
  count(step, 0, true);
  if (step.record == nullptr)
    state_.table.put(step.slot, NewState(step.slot.state), StateTable::no_timer, step.source);
  return StepResult::applied;
}

void StepRunner::add_dead_letter(const Step& step, const std::string& reason) {
  std::vector<protocol::RecordHeader> headers;
  if (step.record != nullptr) headers = step.record->headers;
  const TopicPartition& input = options_.owner.input;
  headers.push_back(text_header("fencepost.error.topic", input.topic));
  headers.push_back(text_header("fencepost.error.partition", std::to_string(input.partition)));
  if (step.record != nullptr)
    headers.push_back(text_header("fencepost.error.offset", std::to_string(step.record->offset)));
  else
    headers.push_back(text_header("fencepost.error.timer", std::to_string(step.slot.timer_ms)));
  headers.push_back(text_header("fencepost.error.reason", shortened(reason, 1000)));
  OutputRecord letter{options_.dead_letters, step.slot.key, "", headers};
  if (step.record != nullptr) {
    letter.key = text_of(step.record->key);
    letter.value = text_of(step.record->value);
  }
  output_.add(letter);
  pending_.output_source = step.source;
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
  // If the offset is ever lost or rewound, the snapshots must say which output has been written.
  const InputPosition& source = pending_.output_source;
  if (output_.size() > 0 && (records.empty() || state_.table.newest_change() < source))
    records.push_back({protocol::no_timestamp,
                       SharedBytes::copy_of(takeover_probe_key),
                       std::nullopt,
                       {source_header(source.offset, source.leader_epoch, to_string(input_id))}});
  if (records.empty()) return records;
  // Compaction may remove a tombstone, and its number with it.
  const protocol::RecordHeader number =
      text_header(flush_header_name, std::to_string(state_.flush_number + 1));
  const auto last_snapshot = std::find_if(records.rbegin(), records.rend(),
                                          [](const auto& it) { return it.value.has_value(); });
  if (last_snapshot != records.rend()) last_snapshot->headers.push_back(number);
  if (last_snapshot != records.rbegin()) records.back().headers.push_back(number);
  return records;
}

void StepRunner::mark_committed() {
  ProcessorCounters& counters = services_.counters;
  StateTable& table = state_.table;
  if (table.changed_keys() > 0 || output_.size() > 0) {
    ++counters.flushes;
    ++state_.flush_number;
    InputPosition newest = pending_.output_source;
    if (table.changed_keys() > 0 && newest <= table.newest_change()) newest = table.newest_change();
    state_.newest_source = InputPosition(newest.offset + 1, newest.leader_epoch);
  }
  counters.snapshots += static_cast<std::int64_t>(table.changed_keys());
  counters.outputs += static_cast<std::int64_t>(output_.size());
  counters.timers += pending_.timers;
  counters.bad_records += pending_.bad_records;
  if (pending_.includes_refused) refusal_.reset();
  table.mark_flushed();
  output_.clear();
  pending_ = {};
}

void StepRunner::roll_back() {
  state_.table.roll_back();
  output_.clear();
  pending_ = {};
}

bool StepRunner::note_refusal(const WriteOutcome& outcome) {
  if (pending_.steps == 0 || is_lone_bad_step()) return false;
  state_.limits.after_refusal(size());
  if (pending_.steps > 1) return true;
  refusal_ = Refusal{pending_.first, outcome.text};
  if (client::is_too_large(outcome.error_code))
    state_.limits.after_too_large(pending_.first_record_bytes);
  return true;
}

void StepRunner::reset() {
  output_.clear();
  pending_ = {};
  refusal_.reset();
}

}  // namespace fencepost::fencing
