#include "tools/check/report/outputs.h"

#include <format>

#include "protocol/base/text.h"

namespace fencepost::check {

namespace {

std::string_view comparison_text(Comparison comparison, bool has_keys) {
  switch (comparison) {
    case Comparison::last_value:
      return "the last value per key";
    case Comparison::at_least_once:
      return "each at least once";
    case Comparison::no_loss:
      return "each at least once, and any other value too";
    case Comparison::copy:
      return has_keys ? "a copy of the input, in order per key" : "a copy of the input";
    case Comparison::automatic:
    case Comparison::exact:
    case Comparison::any_order:
      break;
  }
  return has_keys && comparison != Comparison::any_order ? "each once, in order per key"
                                                         : "each once, in any order";
}

std::string output_name(const std::string& topic) {
  return topic == observed_topic ? "--observe" : topic;
}

// Nothing if no passed trial has that kind of surplus.
std::optional<std::string> largest_surplus(const CheckResult& result, const std::string& topic,
                                           std::size_t Surplus::*kind, std::string_view noun) {
  const TrialResult* worst = nullptr;
  std::size_t most = 0;
  std::size_t trials = 0;
  for (const TrialResult& it : result.trials) {
    const std::size_t count = it.surplus.contains(topic) ? it.surplus.at(topic).*kind : 0;
    if (it.status != Status::passed || count == 0) continue;
    ++trials;
    if (count > most) worst = &it;
    most = std::max(most, count);
  }
  if (worst == nullptr) return std::nullopt;
  return std::format("{}: in {}, up to {} ({})", output_name(topic), counted(trials, "trial"),
                     counted(most, noun), worst->name);
}

}  // namespace

std::string counted(std::size_t count, std::string_view noun) {
  return std::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::vector<std::string> compared_outputs(const CheckResult& result) {
  std::vector<std::string> lines;
  const auto& [output, comparisons, topics, headers] = result.expectation;
  for (const auto& [topic, records] : output) {
    const bool has_keys = !std::ranges::contains(result.ignored_keys, topic);
    std::string& line = lines.emplace_back(std::format(
        "{} ({}{}): {}", output_name(topic),
        counted(records.size(), topic == observed_topic ? "line" : "record"),
        result.input_count == 0 ? "" : std::format(" from {} of input", result.input_count),
        comparisons.empty() ? "by --verify" : comparison_text(comparisons.at(topic), has_keys)));
    if (!has_keys) line += "; without keys";
    if (headers.contains(topic))
      line += "; with the headers " + shortened(join(headers.at(topic), ", "));
  }
  if (result.is_ordered) lines.emplace_back("the order of each key's first deliveries");
  return lines;
}

std::vector<std::string> repeated_outputs(const CheckResult& result) {
  if (result.expectation.comparisons.empty()) return {"unknown, because --verify is the judge"};
  std::vector<std::string> lines;
  for (const auto& [topic, comparison] : result.expectation.comparisons) {
    if (comparison == Comparison::last_value)
      lines.push_back(topic + ": unknown, because only last values are compared");
    if (const auto line =
            largest_surplus(result, topic, &Surplus::repeats,
                            topic == observed_topic ? "repeated row" : "repeated record"))
      lines.push_back(*line);
    if (const auto line = largest_surplus(result, topic, &Surplus::new_values, "unexpected value"))
      lines.push_back(*line);
  }
  if (lines.empty()) lines.emplace_back("nothing");
  return lines;
}

}  // namespace fencepost::check
