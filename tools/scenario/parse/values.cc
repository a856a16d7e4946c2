// One function per argument type; each says what it wanted when it does not get it.
#include "tools/scenario/parse/values.h"

#include <array>
#include <limits>

#include "protocol/base/text.h"
#include "tools/scenario/parse/words.h"

namespace fencepost::scenario {

namespace {

Error wanted(const ArgumentSpec& spec, const Node& node) {
  return invalid_argument("'" + std::string(spec.name) + "' has to be " +
                          std::string(to_string(spec.type)) + ", not '" + to_string(node) + "'");
}

Result<ArgumentValue> parse_choice(const ArgumentSpec& spec, const Node& node) {
  const std::vector<std::string> choices = split_at(spec.choices, '|');
  for (const std::string& choice : choices)
    if (node.is_scalar() && node.text == choice) return ArgumentValue(choice);
  return invalid_argument("'" + to_string(node) + "' is not a value of '" + std::string(spec.name) +
                          "'" + suggestion(to_string(node), choices));
}

template <class Integer>
Result<ArgumentValue> parse_whole_number(const ArgumentSpec& spec, const Node& node) {
  using Limits = std::numeric_limits<Integer>;
  const std::optional<Integer> number = parse_number<Integer>(node.text);
  if (node.is_scalar() && number) return ArgumentValue(std::int64_t{*number});
  return invalid_argument("'" + std::string(spec.name) + "' has to be " +
                          std::string(to_string(spec.type)) + " from " +
                          std::to_string(Limits::min()) + " to " + std::to_string(Limits::max()) +
                          ", not '" + to_string(node) + "'");
}

// A single value stands for a list of one.
std::vector<Node> as_list(const Node& node) {
  return node.is_list() ? node.items : std::vector<Node>{node};
}

Result<ArgumentValue> parse_partitions(const ArgumentSpec& spec, const Node& node) {
  if (spec.type == ArgumentType::partition && !node.is_scalar()) return wanted(spec, node);
  std::vector<TopicPartition> partitions;
  for (const Node& item : as_list(node)) {
    const std::optional<TopicPartition> partition = parse_partition(item.text);
    if (!item.is_scalar() || !partition) return wanted(spec, node);
    partitions.push_back(*partition);
  }
  if (partitions.empty()) return wanted(spec, node);
  return ArgumentValue(partitions);
}

Result<ArgumentValue> parse_topics(const ArgumentSpec& spec, const Node& node) {
  std::vector<std::string> topics;
  for (const Node& item : as_list(node)) {
    if (!item.is_scalar()) return wanted(spec, node);
    topics.push_back(item.text);
  }
  if (topics.empty()) return wanted(spec, node);
  return ArgumentValue(topics);
}

Result<ArgumentValue> parse_offsets(const ArgumentSpec& spec, const Node& node) {
  if (node.text == "consumed") return ArgumentValue(node.text);
  if (!node.is_map() || node.entries.empty()) return wanted(spec, node);
  OffsetMap offsets;
  for (const Node::Entry& entry : node.entries) {
    const std::optional<TopicPartition> partition = parse_partition(entry.key);
    const std::optional<std::int64_t> offset = parse_number<std::int64_t>(entry.value.text);
    if (!partition || !entry.value.is_scalar() || !offset) return wanted(spec, node);
    offsets[*partition] = *offset;
  }
  return ArgumentValue(offsets);
}

Result<ArgumentValue> parse_records(const ArgumentSpec& spec, const Node& node) {
  if (!node.is_list() || node.items.empty()) return wanted(spec, node);
  std::vector<KeyValue> records;
  for (const Node& item : node.items) {
    if (!item.is_scalar()) return wanted(spec, node);
    records.push_back(parse_record(item.text));
  }
  return ArgumentValue(records);
}

Result<ArgumentValue> parse_broker_ids(const ArgumentSpec& spec, const Node& node) {
  for (const Node& item : as_list(node))
    if (!parse_number<std::int32_t>(item.text)) return wanted(spec, node);
  return parse_topics(spec, node);
}

Result<ArgumentValue> parse_setting_changes(const ArgumentSpec& spec, const Node& node) {
  if (node.entries.empty()) return wanted(spec, node);
  std::vector<KeyValue> changes;
  for (const Node::Entry& entry : node.entries) {
    if (!entry.value.is_scalar() && !entry.value.is_null()) return wanted(spec, node);
    changes.push_back({entry.key, std::nullopt});
    if (entry.value.is_scalar()) changes.back().value = entry.value.text;
  }
  return ArgumentValue(changes);
}

std::string_view take_leading(std::string_view& text, std::string_view letters) {
  const std::string_view taken = text.substr(0, text.find_first_not_of(letters));
  text.remove_prefix(taken.size());
  return taken;
}

// 0.DIGITS of a unit; nothing unless that is a whole number of milliseconds.
std::optional<Duration> fraction_of(Duration unit, std::string_view digits) {
  Duration sum{};
  for (const char digit : digits.substr(0, digits.find_last_not_of('0') + 1)) {
    if (unit.count() % 10 != 0) return std::nullopt;
    unit /= 10;
    sum += unit * (digit - '0');
  }
  if (sum % milliseconds(1) != Duration{}) return std::nullopt;
  return sum;
}

}  // namespace

Result<Duration> parse_duration(std::string_view text) {
  struct Unit {
    std::string_view name;
    std::int64_t nanoseconds;
  };
  constexpr std::array units{Unit{"ms", 1'000'000}, Unit{"s", 1'000'000'000},
                             Unit{"m", 60'000'000'000}, Unit{"h", 3'600'000'000'000},
                             Unit{"d", 86'400'000'000'000}};
  constexpr std::string_view digits = "0123456789";
  std::string_view name = text;
  const std::string_view whole = take_leading(name, digits);
  const std::string_view point = take_leading(name, ".");
  const std::string_view decimals = take_leading(name, digits);
  const bool is_well_formed = point.size() == (decimals.empty() ? 0 : 1);
  const std::optional<std::int64_t> count = parse_number<std::int64_t>(is_well_formed ? whole : "");
  take_leading(name, " ");
  for (const Unit& unit : units) {
    if (unit.name != name || !count) continue;
    if (*count > std::numeric_limits<std::int64_t>::max() / unit.nanoseconds / 100)
      return invalid_argument("'" + std::string(text) + "' is longer than a run can last");
    const std::optional<Duration> fraction = fraction_of(Duration(unit.nanoseconds), decimals);
    if (!fraction)
      return invalid_argument(in_quotes(text) + " is not a whole number of milliseconds");
    return Duration(*count * unit.nanoseconds) + *fraction;
  }
  std::string reason = count && name.empty()    ? "' has no unit"
                       : !count || name.empty() ? "' is not a duration"
                                                : "' has no valid unit";
  return invalid_argument("'" + std::string(text) + reason + "; write 500ms, 60s, 2m or 1h");
}

std::optional<TopicPartition> parse_partition(std::string_view text) {
  const std::size_t dash = text.rfind('-');
  if (dash == std::string_view::npos || dash == 0) return std::nullopt;
  const std::optional<std::int32_t> index = parse_number<std::int32_t>(text.substr(dash + 1));
  if (!index || *index < 0) return std::nullopt;
  return TopicPartition{std::string(text.substr(0, dash)), *index};
}

KeyValue parse_record(std::string_view text) {
  const std::size_t sign = text.find('=');
  if (sign == std::string_view::npos) return {std::string(text), std::nullopt};
  return {std::string(text.substr(0, sign)), std::string(text.substr(sign + 1))};
}

Result<ArgumentValue> parse_argument(const ArgumentSpec& spec, const Node& node) {
  switch (spec.type) {
    case ArgumentType::text:
    case ArgumentType::nullable_text:
      if (node.is_null() && spec.type == ArgumentType::nullable_text)
        return ArgumentValue(NullArgument{});
      if (!node.is_scalar()) return wanted(spec, node);
      return ArgumentValue(node.text);
    case ArgumentType::int8:
      return parse_whole_number<std::int8_t>(spec, node);
    case ArgumentType::int16:
      return parse_whole_number<std::int16_t>(spec, node);
    case ArgumentType::int32:
      return parse_whole_number<std::int32_t>(spec, node);
    case ArgumentType::int64:
      return parse_whole_number<std::int64_t>(spec, node);
    case ArgumentType::boolean: {
      const std::optional<bool> flag = parse_boolean(node.text);
      if (!node.is_scalar() || !flag) return wanted(spec, node);
      return ArgumentValue(*flag);
    }
    case ArgumentType::duration: {
      const Result<Duration> duration = parse_duration(node.text);
      if (!duration) return duration.error();
      return ArgumentValue(*duration);
    }
    case ArgumentType::choice:
      return parse_choice(spec, node);
    case ArgumentType::partition:
    case ArgumentType::partitions:
      return parse_partitions(spec, node);
    case ArgumentType::topics:
    case ArgumentType::parties:
      return parse_topics(spec, node);
    case ArgumentType::offsets:
      return parse_offsets(spec, node);
    case ArgumentType::brokers:
      return parse_broker_ids(spec, node);
    case ArgumentType::settings:
      return parse_setting_changes(spec, node);
    case ArgumentType::records:
      return parse_records(spec, node);
  }
  return wanted(spec, node);
}

}  // namespace fencepost::scenario
