#include "tools/txn/summaries.h"

#include <algorithm>
#include <optional>

#include "protocol/base/text.h"

namespace fencepost::tools::txn {

std::vector<std::string> partition_names(const std::vector<TopicPartition>& partitions) {
  std::vector<std::string> names;
  names.reserve(partitions.size());
  for (const TopicPartition& it : partitions)
    names.push_back(it.partition < 0 ? it.topic : to_string(it));
  return names;
}

std::string abbreviated(const std::vector<TopicPartition>& partitions) {
  constexpr std::size_t shown_max = 5;
  std::vector<std::string> names = partition_names(partitions);
  if (names.size() <= shown_max) return join(names, ", ");
  names.resize(shown_max);
  return join(names, ", ") + " and " + std::to_string(partitions.size() - shown_max) + " more";
}

std::vector<Error> summarize_failures(const std::vector<client::PartitionProducers>& partitions) {
  std::vector<Error> summaries;
  for (const bool is_transient : {true, false}) {
    std::optional<Error> first;
    std::vector<TopicPartition> failed;
    for (const client::PartitionProducers& it : partitions) {
      if (is_retriable(*it.failure) != is_transient) continue;
      if (!first) first = it.failure;
      failed.push_back(it.partition);
    }
    if (!first) continue;
    std::ranges::sort(failed);
    first->text = "could not check " + abbreviated(failed) +
                  (failed.size() > 1 ? "; first error: " : ": ") + first->text;
    summaries.push_back(*first);
  }
  return summaries;
}

std::string decision_text(const client::DecisionFinding& finding) {
  const bool is_known = finding.decision != client::Decision::unknown;
  return std::string(is_known ? to_string(finding.decision) : "cannot be known") + " (" +
         finding.evidence + ")";
}

std::string record_count_text(const client::OpenRecords& records) {
  if (!records.failure) return std::to_string(records.count);
  return "at least " + std::to_string(records.count) + " (" + records.failure->text + ")";
}

}  // namespace fencepost::tools::txn
