#include "tools/cli/scalars.h"

#include <array>
#include <limits>
#include <string>

#include "protocol/base/text.h"

namespace fencepost::tools {

namespace {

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
      return invalid_argument("'" + std::string(text) + "' is too long a duration");
    const std::optional<Duration> fraction = fraction_of(Duration(unit.nanoseconds), decimals);
    if (!fraction)
      return invalid_argument("'" + std::string(text) + "' is not a whole number of milliseconds");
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

}  // namespace fencepost::tools
