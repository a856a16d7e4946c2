#include "tools/torture/output_claims.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <span>

#include "client/producer/partitioner.h"

namespace fencepost::tools {

namespace {

constexpr std::size_t wrong_keys_shown_max = 3;

struct KeyHistory {
  std::vector<SeenEvent> events;  // below the committed offset
  std::vector<SeenOutput> output;
  bool is_settled = false;
};

// Returns what is wrong with the key; empty if nothing is.
using KeyCheck = std::string (*)(const std::string& key, const KeyHistory& history);

std::string describe(const SeenOutput& it) {
  return fmt::format("out-{}, offset {}: key {} is '{}'", it.partition, it.offset, it.key,
                     it.value);
}

std::int64_t leading_number(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

std::vector<std::string> check_keys(const std::vector<SeenPartition>& partitions,
                                    const std::vector<SeenOutput>& output, KeyCheck check) {
  std::map<std::string, KeyHistory> histories;
  for (const SeenPartition& partition : partitions) {
    for (const SeenEvent& event : partition.events) {
      if (event.offset >= partition.committed_offset) break;
      histories[event.key].events.push_back(event);
      histories[event.key].is_settled = partition.is_settled;
    }
  }
  for (const SeenOutput& it : output) histories[it.key].output.push_back(it);
  std::vector<std::string> broken;
  for (const auto& [key, history] : histories) {
    const int home = client::partition_of_key(key, static_cast<std::int32_t>(partitions.size()));
    const auto stray = std::ranges::find_if(
        history.output, [home](const SeenOutput& it) { return it.partition != home; });
    std::string text = stray == history.output.end()
                           ? check(key, history)
                           : fmt::format("{}, but it belongs in out-{}", describe(*stray), home);
    if (!text.empty() && broken.size() < wrong_keys_shown_max) broken.push_back(std::move(text));
  }
  return broken;
}

std::string check_tallies(const std::string& key, const KeyHistory& history) {
  std::int64_t sum = 0;
  for (std::size_t i = 0; i < history.events.size(); ++i) {
    sum += leading_number(history.events[i].value);
    const std::string expected = fmt::format("count={} sum={}", i + 1, sum);
    if (i == history.output.size())
      return fmt::format("the output lacks '{}' for key {}", expected, key);
    if (history.output[i].value != expected)
      return fmt::format("{}, but the input gives '{}'", describe(history.output[i]), expected);
  }
  if (history.output.size() == history.events.size()) return {};
  return describe(history.output[history.events.size()]) + ", but no committed event produced it";
}

std::string check_session(const SeenOutput& summary, std::span<const SeenEvent> events) {
  std::int64_t sum = 0;
  std::int64_t first_ms = events.front().timestamp;
  std::int64_t last_ms = first_ms;
  for (const SeenEvent& event : events) {
    if (event.timestamp >= last_ms + session_gap.count())
      return fmt::format("{}, which spans the gap before event {}", describe(summary),
                         event.offset);
    sum += leading_number(event.value);
    first_ms = std::min(first_ms, event.timestamp);
    last_ms = std::max(last_ms, event.timestamp);
  }
  const std::string expected = fmt::format(R"({{"count":{},"sum":{},"first_ms":{},"last_ms":{}}})",
                                           events.size(), sum, first_ms, last_ms);
  if (summary.value != expected)
    return fmt::format("{}, but the input gives '{}'", describe(summary), expected);
  if (summary.timestamp < last_ms + session_gap.count())
    return describe(summary) + ", written before its timer was due";
  return {};
}

std::string check_sessions(const std::string& key, const KeyHistory& history) {
  std::span<const SeenEvent> events = history.events;
  for (const SeenOutput& summary : history.output) {
    const auto count = static_cast<std::size_t>(
        leading_number(std::string_view(summary.value).substr(summary.value.find(':') + 1)));
    if (count == 0 || count > events.size())
      return fmt::format("{}, but {} input events remain for that session", describe(summary),
                         events.size());
    if (std::string text = check_session(summary, events.first(count)); !text.empty()) return text;
    events = events.subspan(count);
  }
  if (events.empty() || !history.is_settled) return {};
  return fmt::format("event {} of key {} is in no session", events.front().offset, key);
}

}  // namespace

std::vector<std::string> broken_tally_output(const std::vector<SeenPartition>& partitions,
                                             const std::vector<SeenOutput>& output) {
  return check_keys(partitions, output, check_tallies);
}

std::vector<std::string> broken_session_output(const std::vector<SeenPartition>& partitions,
                                               const std::vector<SeenOutput>& output) {
  return check_keys(partitions, output, check_sessions);
}

}  // namespace fencepost::tools
