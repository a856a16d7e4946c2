// Committed offsets of both kinds of group: commit, transactional commit, fetch, deletion and
// retention.
#pragma once

#include "minibroker/group/store.h"

namespace fencepost::minibroker {

class OffsetKeeper {
 public:
  explicit OffsetKeeper(GroupStore& store) : store_(store) {}

  // Requests, as GroupCoordinator describes them.
  void offset_commit(const RequestContext&, const protocol::OffsetCommitRequest&,
                     protocol::OffsetCommitResponse refused, Instant now);
  void txn_offset_commit(const RequestContext&, const protocol::TxnOffsetCommitRequest&,
                         protocol::TxnOffsetCommitResponse refused, VerificationGuard guard,
                         Instant now);
  void offset_fetch(const RequestContext&, const protocol::OffsetFetchRequest&,
                    protocol::OffsetFetchResponse refused, const TopicIds& topic_ids, Instant now);
  void offset_delete(const RequestContext&, const protocol::OffsetDeleteRequest&,
                     protocol::OffsetDeleteResponse refused, Instant now);
  protocol::ErrorCode before_verification(const std::string& group_id, Instant now);

  // Outcomes of log writes.
  void finish(const PendingWrite&, OffsetsCommitted&, const LogWriteOutcome&, Instant now);
  void finish(const PendingWrite&, OffsetsStaged&, const LogWriteOutcome&, Instant now);
  void finish(const PendingWrite&, OffsetsDeleted&, const LogWriteOutcome&, Instant now);
  void finish(const PendingWrite&, OffsetsExpired&, const LogWriteOutcome&, Instant now);

  void answer_fetch(WaitingFetch fetch);
  // The partitions that need a tombstone when their offsets go.
  [[nodiscard]] std::set<TopicPartition> partitions_in_log(const Group&) const;
  void forget_offsets_of(const std::set<std::string>& topics, Instant now);
  void expire_offsets(std::int32_t partition, Shard& shard, Instant now);

 private:
  protocol::ErrorCode check_offset_commit(const protocol::OffsetCommitRequest&, int api_version,
                                          Instant now);
  protocol::ErrorCode check_txn_offset_commit(const protocol::TxnOffsetCommitRequest&,
                                              int api_version, Instant now);
  [[nodiscard]] protocol::ErrorCode check_consumer_commit(const ConsumerGroup&,
                                                          const protocol::OffsetCommitRequest&,
                                                          int api_version) const;
  [[nodiscard]] protocol::ErrorCode check_consumer_commit(const ConsumerGroup&,
                                                          const protocol::TxnOffsetCommitRequest&,
                                                          int api_version) const;
  // The offsets that can be written go into `reason`, as does the answer for each partition; their
  // records are returned (offset_writes.h).
  template <class Request, class Reason>
  std::vector<protocol::NewRecord> accept_offsets(const Request&, Reason& reason, bool is_merged,
                                                  Instant now) const;
  // Puts what is in the log among the group's offsets (offset_writes.h).
  template <class Put>
  void take_written(const PendingWrite&, const LogWriteOutcome&, std::vector<NewOffset>&,
                    Instant now, Put put);
  [[nodiscard]] bool is_metadata_too_long(const std::string& metadata) const;
  // See offset_answers.h.
  [[nodiscard]] bool merges_answers(bool is_nothing_refused) const {
    return !is_nothing_refused || !store_.era.has_new_group_coordinator;
  }
  [[nodiscard]] int offset_value_version() const;
  [[nodiscard]] protocol::OffsetFetchResponse::OffsetFetchResponseGroup fetch_group(
      const protocol::OffsetFetchRequest::OffsetFetchRequestGroup&, protocol::ErrorCode available,
      bool require_stable, const TopicIds* topic_ids) const;
  [[nodiscard]] bool is_unstable(const std::string& group_id, const Group&,
                                 const TopicPartition&) const;
  void delete_offsets(PendingWrite, std::vector<protocol::NewRecord> tombstones, Instant now);
  void remove_offsets(const std::string& group_id, const std::vector<TopicPartition>&, Instant now);
  void end_if_unused(const std::string& group_id, Instant now);
  [[nodiscard]] bool is_expired(const Group& group, const std::string& topic,
                                const StoredOffset& offset, Instant now) const;

  GroupStore& store_;
};

}  // namespace fencepost::minibroker
