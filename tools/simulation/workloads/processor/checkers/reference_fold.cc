#include "tools/simulation/workloads/processor/checkers/reference_fold.h"

#include <fmt/format.h>

#include <algorithm>

#include "client/producer/partitioner.h"
#include "fencing/stored_positions.h"
#include "protocol/base/text.h"

namespace fencepost::simulation {

namespace {

std::optional<StoredKey> find_key(const Table& table, const std::string& key) {
  const auto found = table.find(key);
  return found == table.end() ? std::nullopt : std::optional(found->second);
}

class RecordingContext : public fencing::Context {
 public:
  RecordingContext(std::int32_t partition, std::optional<std::int64_t> timer_ms,
                   std::int64_t now_ms, bool stamps_output)
      : partition_(partition),
        timer_ms_(timer_ms),
        now_ms_(now_ms),
        stamps_output_(stamps_output) {}

  using fencing::Context::emit;
  void emit(const fencing::OutputRecord& record) override {
    const std::int32_t by_default = record.key
                                        ? client::partition_of_key(*record.key, output_partitions)
                                        : partition_ % output_partitions;
    outputs_.push_back({{std::string(record.topic), record.partition.value_or(by_default)},
                        std::optional<std::string>(record.key),
                        std::optional<std::string>(record.value),
                        {record.headers.begin(), record.headers.end()},
                        record.timestamp});
    if (stamps_output_ && record.timestamp == protocol::no_timestamp)
      outputs_.back().timestamp = now_ms_;
  }
  void set_timer(std::int64_t time_ms) override {
    timer_ms_ = std::clamp<std::int64_t>(time_ms, 1, INT64_MAX - 1);
  }
  void cancel_timer() override { timer_ms_.reset(); }
  [[nodiscard]] std::optional<std::int64_t> timer() const override { return timer_ms_; }
  [[nodiscard]] std::int64_t now() const override { return now_ms_; }

  Effect finish(std::string key, fencing::NewState state) {
    Effect effect{std::move(key), std::nullopt, std::move(outputs_)};
    if (state) effect.stored = StoredKey{std::move(*state), timer_ms_};
    return effect;
  }

 private:
  std::int32_t partition_;
  std::optional<std::int64_t> timer_ms_;
  std::int64_t now_ms_;
  bool stamps_output_;
  std::vector<ExpectedOutput> outputs_;
};

}  // namespace

void apply_snapshot(Table& table, const protocol::Record& snapshot) {
  const std::string key(snapshot.key.value().text());
  table.erase(key);
  if (!snapshot.value || fencing::is_position_record(snapshot)) return;
  StoredKey& stored = table[key];
  stored.state = snapshot.value->text();
  for (const protocol::RecordHeader& it : snapshot.headers)
    if (it.key == fencing::timer_header_name)
      stored.timer_ms = parse_number<std::int64_t>(it.value.value().text());
}

std::string first_difference(const Table& one, const Table& other) {
  const auto [left, right] = std::ranges::mismatch(one, other);
  if (left == one.end()) return right->first;
  return right == other.end() ? left->first : std::min(left->first, right->first);
}

std::string describe_key(const Table& table, const std::string& key) {
  const std::optional<StoredKey> stored = find_key(table, key);
  if (!stored) return "absent";
  std::string text = fmt::format("{:?}", stored->state);
  if (stored->timer_ms) text += fmt::format(" with a timer at {}", *stored->timer_ms);
  return text;
}

bool Effect::changes(const Table& table) const {
  return !outputs.empty() || stored != find_key(table, key);
}

void Effect::apply_to(Table& table) const {
  if (stored)
    table[key] = *stored;
  else
    table.erase(key);
}

Effect ReferenceFold::fold(const Table& table, const protocol::Record& record,
                           std::int64_t now_ms) const {
  return fold(table, fencing::to_input_record(record, partition_), now_ms);
}

Effect ReferenceFold::fold(const Table& table, const fencing::InputRecord& input,
                           std::int64_t now_ms) const {
  const std::string key(input.key);
  const std::optional<StoredKey> before = find_key(table, key);
  RecordingContext context(partition_, before ? before->timer_ms : std::nullopt, now_ms,
                           is_event_time_);
  try {
    const fencing::KeyState state = before ? fencing::KeyState(before->state) : std::nullopt;
    return context.finish(key, application_.fold(state, input, context));
  } catch (...) {
    return {key, before, {}};
  }
}

Effect ReferenceFold::fire(const Table& table, const std::string& key, std::int64_t now_ms) const {
  const StoredKey& before = table.at(key);
  const fencing::Timer timer{key, before.timer_ms.value(), partition_};
  RecordingContext context(partition_, std::nullopt, now_ms, is_event_time_);
  try {
    return context.finish(key, application_.on_timer(before.state, timer, context));
  } catch (...) {
    return {key, StoredKey{before.state, std::nullopt}, {}};
  }
}

}  // namespace fencepost::simulation
