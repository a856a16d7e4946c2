// Compares headers. A record must have those of an expected record with its key and value.
#pragma once

#include "tools/check/judge/comparison.h"

namespace fencepost::check {

// The headers of two fault-free runs on one topic, by whether the runs agree on them.
struct HeaderNames {
  std::set<std::string> stable;
  std::set<std::string> varying;
};
HeaderNames learn_headers(const RecordList& first, const RecordList& second, Comparison comparison);

// For output that has the expected keys and values.
Findings compare_headers(const Expectation& expected, const Output& actual);

// Also removes Fencepost's own headers, which describe its flushes.
void remove_headers(TopicRecord& record, const std::vector<std::string>& patterns);

}  // namespace fencepost::check
