#include "tools/check/judge/commits.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace fencepost::check {

namespace {

// The offsets of a program with checkpoints are only for monitoring.
bool lags(const Profile& profile) {
  return !profile.uncommitted.empty() && !profile.is_share_consumer() &&
         !profile.commits_from_checkpoint() && !profile.starts_at_log_end;
}

std::string lag_text(const Profile& profile) {
  const auto& [partition, lag] = *profile.uncommitted.begin();
  return fmt::format("the program read {} up to offset {}, but committed only offset {}",
                     to_string(partition), lag.end, lag.offset);
}

}  // namespace

Findings commits_stopped_at_marker(const Profile& first, const Profile& second,
                                   const Input& input) {
  if (!lags(first) || first.uncommitted != second.uncommitted) return {};
  std::map<TopicPartition, std::int64_t> first_markers;
  for (const TopicRecord& it : records_with_offsets(input))
    if (std::int64_t& marker = first_markers[it.partition]; marker == it.offset) ++marker;
  for (const auto& [partition, lag] : first.uncommitted)
    if (lag.offset == 0 || lag.offset != first_markers[partition]) return {};
  return {{Harm::commits_stopped, {}, lag_text(first)}};
}

std::string warning_on_commits(const Profile& first, const Profile& second) {
  const Profile& behind = lags(first) ? first : second;
  if (!lags(behind) || behind.committed_topics.empty()) return "";
  if (first.commits_one_too_low && second.commits_one_too_low)
    return "the program commits the offset of its last record, so its lag never reaches 0, and a "
           "successor gets that record again; commit that offset plus one";
  return "without any fault, " + lag_text(behind) +
         ", even at shutdown; unless it commits the rest later, its lag grows and every start "
         "reads that input again";
}

bool has_stopped_committing(const History& history, const Profile& trial,
                            const Profile& fault_free) {
  if (!lags(trial) || !fault_free.commits_all_offsets || fault_free.commit_interval > Duration())
    return false;
  std::map<std::pair<std::string, TopicPartition>, std::int64_t> ends;
  bool has_read_on = false;
  for (const SharedEntry& it : history) {
    if (it->is(protocol::ApiKey::offset_commit) || it->is(protocol::ApiKey::txn_offset_commit))
      has_read_on = false;
    if (!it->has_fetched_records()) continue;
    has_read_on = false;
    for (const FetchedRange& range : it->fetched) {
      std::int64_t& end = ends[{it->process, range.partition}];
      has_read_on |= range.end > end;
      end = std::max(end, range.end);
    }
  }
  return has_read_on;
}

}  // namespace fencepost::check
