// The fetch position in one partition, and the checks that the log still holds what was read up to
// it (KIP-320). A plain value, which PartitionReader and PartitionStream share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/consumer/fetch_session.h"
#include "client/consumer/reader.h"
#include "protocol/messages/offset_for_leader_epoch.h"

namespace fencepost::client {

constexpr int fetch_before_topic_ids = 12;
constexpr int fetch_first_with_epoch_read = 12;

class FetchCursor {
 public:
  // What one response yields. With an error code, the position has not moved.
  struct Step {
    protocol::ErrorCode error_code = protocol::ErrorCode::none;
    std::vector<protocol::RecordBatchView> batches = {};
  };

  explicit FetchCursor(TopicPartition partition) : partition_(std::move(partition)) {}

  // As in PartitionReader.
  void seek(std::int64_t offset, std::int32_t leader_epoch);
  void expect_topic(const Uuid& topic_id) { leader_.topic_id = position_topic_ = topic_id; }
  // Reads from this leader from now on. A new epoch needs a validation, and a new topic id counts
  // as a truncation.
  void follow(const Leader& leader);

  // Whether the leader has to confirm the position with OffsetForLeaderEpoch before a Fetch.
  [[nodiscard]] bool needs_validation() const { return !is_validated_; }
  void add_to(protocol::OffsetForLeaderEpochRequest* request) const;
  // Returns the leader's error code, or OFFSET_OUT_OF_RANGE for a truncation.
  protocol::ErrorCode validate(const protocol::OffsetForLeaderEpochResponse::EpochEndOffset& end);
  // For a broker that has no validation_version().
  void skip_validation() { is_validated_ = true; }

  [[nodiscard]] FetchSession::Wanted wanted(std::int32_t bytes_max) const;
  // Takes the response to wanted(), and moves the position past it. Error: malformed.
  Result<Step> advance(const protocol::FetchResponse::PartitionData& answer,
                       IsolationLevel isolation_level);

  // The position, the latest watermarks and the truncation, with that code.
  [[nodiscard]] Fetched status(protocol::ErrorCode code) const;
  // True until the next seek().
  [[nodiscard]] bool is_truncated() const { return latest_.truncation.has_value(); }
  [[nodiscard]] const TopicPartition& partition() const { return partition_; }
  [[nodiscard]] const Leader& leader() const { return leader_; }
  // The topic that the position is known to belong to; zero until one is named or has been read.
  [[nodiscard]] const Uuid& position_topic() const { return position_topic_; }
  [[nodiscard]] std::int64_t position() const { return position_; }
  [[nodiscard]] std::int32_t leader_epoch() const { return position_epoch_; }
  [[nodiscard]] std::int64_t high_watermark() const { return latest_.high_watermark; }
  [[nodiscard]] std::int64_t last_stable_offset() const { return latest_.last_stable_offset; }

 private:
  void note_truncation(std::int32_t end_epoch, std::int64_t end_offset);

  TopicPartition partition_;
  std::int64_t position_ = 0;
  std::int32_t position_epoch_ = -1;
  Uuid position_topic_;
  Fetched latest_;  // the watermarks, and a truncation; never records
  Leader leader_;
  bool is_validated_ = true;  // against the leader's epoch
  // The leader's log reaches the position but lacks its epoch. Compaction and truncation both cause
  // that; the batch in front of the position tells which.
  bool is_epoch_missing_ = false;
};

// Finds a leader that is not older than the cursor's position. Errors: stalled if the metadata is
// stale; those of ClusterClient::find_leader().
Task<Leader> find_current_leader(ClusterClient& cluster, FetchCursor cursor, CallOptions lookup);
// The version of OffsetForLeaderEpoch to use; nothing if the broker does not offer it to clients.
std::optional<int> validation_version(const Connection& broker);
// The error for a response to that API that lacks a requested partition.
Error left_out_of(const std::string& api, const TopicPartition& partition);

}  // namespace fencepost::client
