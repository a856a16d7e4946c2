// What Producer::send_offsets() needs to know of a consumer, so that the group can fence it
// (KIP-447).
#pragma once

#include <atomic>
#include <map>
#include <memory>

#include "client/group/group_metadata.h"

namespace fencepost::client {

class Checkpoint;
class LoopLog;

// A snapshot from Consumer::group_metadata(). It may go to another thread, and outlive its
// consumer.
class ConsumerGroupMetadata {
 public:
  // The generation is the newest one, or -1 if the consumer is not a member.
  [[nodiscard]] const GroupMetadata& member() const { return member_; }

 private:
  friend class Receiver;
  friend class Sender;

  struct Partition {
    std::int32_t generation = unknown_generation;  // the last that assigned it to this member
    Uuid topic_id;                                 // of the records that were delivered
    std::shared_ptr<Checkpoint> checkpoint;
  };

  GroupMetadata member_;
  std::map<TopicPartition, Partition> partitions_;
  std::shared_ptr<LoopLog> loops_;
  std::uint64_t resumed_at_ = 0;  // as Assignment::resumed_at()
  bool is_subscribed_ = false;
  bool commits_automatically_ = false;
  bool commits_stored_offsets_ = false;
  bool is_amid_batch_ = false;  // on_revoked has interrupted the last batch
  // The producer sets it after a TxnOffsetCommit that may still arrive.
  std::shared_ptr<std::atomic<bool>> must_rejoin_;
};

}  // namespace fencepost::client
