// Reads the topics after a torture, and checks every claim.
#pragma once

#include <string>
#include <vector>

#include "tools/torture/input.h"

namespace fencepost::tools {

struct AuditScope {
  bool has_sessions = false;  // the workers ran the sessions example
  bool is_settled = false;    // they had the time to process all input
};

struct TortureAudit {
  std::vector<std::string> broken;
  std::string evidence;                 // "409 events, 380 snapshots"
  std::vector<std::int64_t> committed;  // the group's offset in each partition
};

// `sent` must outlive the call. Errors: those of read_partition().
client::Task<TortureAudit> audit_topics(client::ClusterClient& cluster, TortureTopics topics,
                                        const SentInput& sent, AuditScope scope);

}  // namespace fencepost::tools
