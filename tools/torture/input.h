// Writes the events of a torture, and keeps every acknowledgement for the audit.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocol/records/record_batch.h"
#include "tools/torture/input_claims.h"
#include "tools/torture/topics.h"

namespace fencepost::tools {

struct TortureInput {
  std::uint64_t seed = 1;
  std::uint64_t keys = 20;
  int events_per_second = 200;
  // The events are then small and their keys uniform, so that the workers' writes fill the quota.
  bool is_under_quota = false;
  std::optional<protocol::CompressionType> codec = {};  // nothing: all of them
  std::optional<int> compression_level = {};
};

struct FailedWrite {
  Instant sent_at{};
  Instant failed_at{};
  protocol::ErrorCode code = protocol::ErrorCode::none;  // none: no broker responded
  std::int64_t events = 0;
  std::string text = {};
};

struct SentInput {
  std::vector<std::vector<SentEvent>> partitions;
  std::int64_t acknowledged = 0;
  std::int64_t unacknowledged = 0;
  std::vector<FailedWrite> failures = {};
};

using InputStop = std::function<bool(const SentInput&)>;

// Sends events for random keys, so many times a second, until `should_stop`. It outlasts any
// outage: events that time out stay unacknowledged. Error refused: one that no retry mends, such as
// an ACL.
client::Task<SentInput> produce_events(client::ClusterClient& cluster,
                                       asio::any_io_executor executor, TortureTopics topics,
                                       TortureInput input, InputStop should_stop);

// A record of the input topic. Of its payload, which would fill the memory, only the digest is
// kept.
SeenEvent seen_event(const protocol::Record& record);

}  // namespace fencepost::tools
