#include "tools/torture/audit.h"

#include <fmt/format.h>

namespace fencepost::tools {

client::Task<TortureAudit> audit_topics(client::ClusterClient& cluster, TortureTopics topics,
                                        const SentInput& sent, AuditScope scope) {
  TortureAudit audit;
  const auto note = [&audit](const std::vector<std::string>& claims) {
    audit.broken.insert(audit.broken.end(), claims.begin(), claims.end());
  };
  std::vector<SeenPartition> partitions;
  std::size_t snapshots = 0;
  for (int i = 0; i < topics.partitions; ++i) {
    Result<SeenPartition> seen = co_await read_partition(cluster, topics, i);
    if (!seen) co_return seen.error();
    seen->is_settled = scope.is_settled;
    audit.committed.push_back(seen->committed_offset);
    snapshots += seen->snapshots.size();
    note(broken_input(*seen, sent.partitions.at(static_cast<std::size_t>(i))));
    note(scope.has_sessions ? broken_progress(*seen) : broken_claims(*seen));
    if (!topics.output.empty()) partitions.push_back(std::move(*seen));
  }
  audit.evidence = fmt::format("{} events, {} snapshots", sent.acknowledged, snapshots);
  if (topics.output.empty()) co_return audit;
  const Result<std::vector<SeenOutput>> output = co_await read_output(cluster, topics);
  if (!output) co_return output.error();
  note((scope.has_sessions ? broken_session_output : broken_tally_output)(partitions, *output));
  audit.evidence += fmt::format(", {} output records", output->size());
  co_return audit;
}

}  // namespace fencepost::tools
