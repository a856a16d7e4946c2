// Writes metrics in the Prometheus text format. Every name gets the prefix "fencepost_".
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "protocol/topic_partition.h"

namespace fencepost::tools::prometheus {

using Samples = std::map<std::string, double>;  // by labels

// The text in double quotes, escaped as the value of a label.
std::string label_value(std::string_view text);
// {topic="t",partition="0"}, with `more` (such as `,phase="paused"`) before the brace.
std::string partition_labels(const TopicPartition& partition, std::string_view more = {});

template <class Number>
Samples unlabelled(Number value) {
  return {{"", static_cast<double>(value)}};
}

std::string gauge(std::string_view name, std::string_view help, const Samples& samples);
// `name` ends in "_total".
std::string counter(std::string_view name, std::string_view help, const Samples& samples);

}  // namespace fencepost::tools::prometheus
