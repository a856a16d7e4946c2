#include "tools/check/plan/record_lines.h"

#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>

#include "client/text/text_file.h"
#include "protocol/base/base64.h"
#include "protocol/base/text.h"
#include "protocol/base/utf8.h"
#include "tools/check/plan/input.h"
#include "tools/check/plan/json_text.h"

namespace fencepost::check {

namespace {

using nlohmann::ordered_json;

Result<ordered_json> parse_record_object(const std::string& line) {
  constexpr std::array<std::string_view, 9> fields{"key",          "value",     "key_base64",
                                                   "value_base64", "topic",     "partition",
                                                   "headers",      "timestamp", "offset"};
  constexpr std::array<std::string_view, 5> kcat_fields{"payload", "ts", "tstype", "broker",
                                                        "size"};
  constexpr int depth_max = 100;  // copying a value is recursive
  bool is_too_deep = false;
  const auto limit_depth = [&](int depth, ordered_json::parse_event_t, ordered_json&) {
    is_too_deep |= depth > depth_max;
    return !is_too_deep;
  };
  ordered_json object = ordered_json::parse(line, limit_depth, false);
  if (is_too_deep) return invalid_argument("the JSON is nested more than 100 levels deep");
  if (!object.is_object())
    return invalid_argument(
        R"(expected one valid JSON object per line, such as {"key": "k1", "value": "v1"})");
  for (const auto& item : object.items())
    if (std::ranges::count(fields, item.key()) + std::ranges::count(kcat_fields, item.key()) == 0)
      return invalid_argument("unknown field " + client::quoted_value(item.key()) +
                              "; a record has " + join(fields, ", "));
  const std::size_t value_count = object.count("value") + object.count("value_base64");
  if (value_count > 0 && object.contains("payload"))
    return invalid_argument("give either value or payload");
  // rpk prints no value for a tombstone.
  if (value_count == 0 && !object.contains("payload") && !object.contains("offset"))
    return invalid_argument("value is missing; write null for a tombstone");
  return object;
}

using Members = std::map<std::string, std::string_view>;

// A missing member counts as null.
Nullable json_as_bytes(const Members& members, const std::string& name) {
  const auto found = members.find(name);
  if (found == members.end() || found->second == "null") return std::nullopt;
  const std::string_view text = found->second;
  return text.starts_with('"') ? ordered_json::parse(text).get<std::string>() : std::string(text);
}

// kcat prints a list of alternating names and values, and rpk a list of objects.
Result<std::vector<protocol::RecordHeader>> listed_headers(const ordered_json& list) {
  std::vector<protocol::RecordHeader> headers;
  for (std::size_t index = 0; index < list.size(); ++index) {
    const ordered_json& item = list[index];
    const bool is_pair = item.is_object();
    if (!is_pair && ++index == list.size()) return invalid_argument("the last header has no value");
    const ordered_json name = is_pair ? item.value("key", ordered_json()) : item;
    const ordered_json value = is_pair ? item.value("value", ordered_json()) : list[index];
    if (!name.is_string() || !(value.is_string() || value.is_null()))
      return invalid_argument("the names and values in a list of headers must be strings");
    headers.push_back(
        {name.get<std::string>(),
         to_optional_bytes(value.is_null() ? Nullable() : Nullable(value.get<std::string>()))});
  }
  return headers;
}

Result<std::vector<protocol::RecordHeader>> headers_field(const ordered_json& object,
                                                          const Members& members) {
  std::vector<protocol::RecordHeader> headers;
  const auto found = object.find("headers");
  if (found == object.end()) return headers;
  if (found->is_array()) return listed_headers(*found);
  if (!found->is_object()) return invalid_argument("headers must be an object or a list");
  const Members values = json_members(members.at("headers"));
  for (const auto& item : found->items())
    headers.push_back({item.key(), to_optional_bytes(json_as_bytes(values, item.key()))});
  return headers;
}

Result<Nullable> bytes_field(const ordered_json& object, const Members& members,
                             const std::string& name) {
  const auto encoded = object.find(name + "_base64");
  if (encoded == object.end()) return json_as_bytes(members, name);
  if (object.contains(name))
    return invalid_argument(fmt::format("give either {0} or {0}_base64", name));
  const auto bytes =
      encoded->is_string() ? parse_base64(encoded->get<std::string>()) : std::nullopt;
  if (!bytes) return invalid_argument(name + "_base64 is not base64");
  return Nullable(as_text(*bytes));
}

Result<std::int64_t> number_field(const ordered_json& object, const std::string& name,
                                  std::int64_t fallback, std::int64_t max) {
  const auto found = object.find(name);
  if (found == object.end()) return fallback;
  if (!found->is_number_unsigned() || found->get<std::uint64_t>() > static_cast<std::uint64_t>(max))
    return invalid_argument(fmt::format("{} must be an integer from 0 to {}", name, max));
  return found->get<std::int64_t>();
}

Result<TopicRecord> parse_record_line(const std::string& line, const Options& options, int index,
                                      std::int64_t first_timestamp) {
  const Result<ordered_json> object = parse_record_object(line);
  if (!object) return object.error();
  const Members members = json_members(line);
  const Result<Nullable> key = bytes_field(*object, members, "key");
  if (!key) return key.error();
  const Result<Nullable> value =
      bytes_field(*object, members, object->contains("payload") ? "payload" : "value");
  if (!value) return value.error();
  const std::string name = json_as_bytes(members, "topic").value_or(options.inputs.front().name);
  const auto topic = std::ranges::find(options.inputs, name, &minibroker::TopicSettings::name);
  if (topic == options.inputs.end())
    return invalid_argument("topic " + client::quoted_value(name) + " is not an --input");
  const Payload payload{*key, *value};
  const int count = topic->partition_count;
  const Result<std::int64_t> partition =
      number_field(*object, "partition",
                   payload.key ? partition_for_key(*payload.key, count) : index % count, count - 1);
  if (!partition)
    return invalid_argument(partition.error().text + "; --input NAME:PARTITIONS adds partitions");
  const Result<std::int64_t> timestamp =
      number_field(*object, object->contains("ts") ? "ts" : "timestamp", first_timestamp + index,
                   9'999'999'999'999);
  if (!timestamp) return timestamp.error();
  const Result<std::vector<protocol::RecordHeader>> headers = headers_field(*object, members);
  if (!headers) return headers.error();
  return TopicRecord{
      {name, static_cast<std::int32_t>(*partition)}, payload, *timestamp, -1, *headers};
}

void set_bytes_field(ordered_json& object, const std::string& name, const Nullable& bytes) {
  if (!bytes)
    object[name] = nullptr;
  else if (utf8_size(*bytes) == bytes->size())
    object[name] = *bytes;
  else
    object[name + "_base64"] = to_base64(as_bytes(*bytes));
}

}  // namespace

Result<RecordList> parse_record_lines(std::string_view text, const Options& options,
                                      std::int64_t timestamp) {
  RecordList records;
  const std::string decoded = client::plain_lines(text);
  if (const Result<void> checked = client::check_utf8(decoded); !checked) return checked.error();
  std::ptrdiff_t next_line_number = 1;
  for (std::string_view rest = decoded; !rest.empty();) {
    // By default, rpk spreads an object over several lines.
    const bool is_spread = trimmed(rest.substr(0, rest.find('\n'))) == "{";
    const std::size_t start = is_spread ? rest.find('{') : 0;
    const std::size_t end = is_spread ? start + json_extent(rest.substr(start)) : 0;
    const std::string line(rest.substr(0, rest.find('\n', end)));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    const std::ptrdiff_t line_number = next_line_number;
    next_line_number += 1 + std::ranges::count(line, '\n');
    if (trimmed(line).empty()) continue;
    Result<TopicRecord> record =
        parse_record_line(line, options, static_cast<int>(records.size()), timestamp);
    if (!record)
      return invalid_argument(fmt::format("line {}: {}", line_number, record.error().text));
    records.push_back(std::move(*record));
  }
  if (records.size() < input_records_min)
    return invalid_argument("at least 3 records are needed: before, during and after a fault");
  return records;
}

ordered_json record_json(const TopicRecord& record) {
  ordered_json object{{"topic", record.partition.topic}, {"partition", record.partition.partition}};
  if (record.offset >= 0) object["offset"] = record.offset;
  object["timestamp"] = record.timestamp;
  set_bytes_field(object, "key", record.payload.key);
  set_bytes_field(object, "value", record.payload.value);
  for (const protocol::RecordHeader& header : record.headers)
    set_bytes_field(object["headers"], header.key, to_nullable(header.value));
  return object;
}

std::string record_lines(const RecordList& records) {
  std::string text;
  for (const TopicRecord& record : records)
    text += record_json(record).dump(-1, ' ', false, ordered_json::error_handler_t::replace) + '\n';
  return text;
}

}  // namespace fencepost::check
