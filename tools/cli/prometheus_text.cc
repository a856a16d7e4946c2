#include "tools/cli/prometheus_text.h"

#include <fmt/format.h>

#include "protocol/base/terminal_text.h"

namespace fencepost::tools::prometheus {

namespace {

std::string metric(std::string_view type, std::string_view name, std::string_view help,
                   const Samples& samples) {
  std::string text =
      fmt::format("# HELP fencepost_{0} {1}\n# TYPE fencepost_{0} {2}\n", name, help, type);
  for (const auto& [labels, value] : samples)
    text += fmt::format("fencepost_{}{} {}\n", name, labels, value);
  return text;
}

}  // namespace

std::string label_value(std::string_view text) {
  std::string quoted = "\"";
  for (const char letter : escape_controls(text)) {
    if (letter == '"' || letter == '\\') quoted += '\\';
    quoted += letter;
  }
  return quoted + '"';
}

std::string partition_labels(const TopicPartition& partition, std::string_view more) {
  return fmt::format(R"({{topic={},partition="{}"{}}})", label_value(partition.topic),
                     partition.partition, more);
}

std::string gauge(std::string_view name, std::string_view help, const Samples& samples) {
  return metric("gauge", name, help, samples);
}

std::string counter(std::string_view name, std::string_view help, const Samples& samples) {
  return metric("counter", name, help, samples);
}

}  // namespace fencepost::tools::prometheus
