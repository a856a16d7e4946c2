// The client's half of a fetch session (KIP-227): the broker remembers what is read, a request says
// what has changed since the last one, an answer only the partitions with news. A plain value.
#pragma once

#include <cstdint>
#include <map>
#include <set>

#include "protocol/base/uuid.h"
#include "protocol/messages/fetch.h"
#include "protocol/topic_partition.h"

namespace fencepost::client {

class FetchSession {
 public:
  // What is asked of one partition.
  struct Wanted {
    Uuid topic_id;  // zero: the request names the topic by its name
    std::int64_t fetch_offset = 0;
    std::int32_t current_leader_epoch = -1;
    std::int32_t last_fetched_epoch = -1;
    std::int32_t partition_max_bytes = 1 << 20;
    std::uint64_t turn = 0;  // fill_changes() lists the lowest first
    bool operator==(const Wanted&) const = default;
  };
  using Partitions = std::map<TopicPartition, Wanted>;

  // Writes session, topics and forgotten topics into the request: all of `wanted` at the beginning
  // of a session, later what differs from the request before. Requests go out one at a time, each
  // followed by take() or lose().
  void fill(const Partitions& wanted, protocol::FetchRequest* request);

  // Instead of fill(), for many partitions: the session keeps the set, so that an incremental
  // request costs only as much as its changes.
  void want(const TopicPartition& partition, const Wanted& wanted);
  void forget(const TopicPartition& partition);
  // A broker fills its response in the order in which partitions entered the session. Among equal
  // turns, those after `last` come first.
  void fill_changes(const TopicPartition& last, protocol::FetchRequest* request);
  bool wants_nothing() const { return wanted_.empty(); }
  // Whether a wanted topic has no id, so that the request needs a version with names.
  bool needs_topic_names() const { return wanted_by_name_ > 0; }

  // What the answer makes of the session. False: the broker does not have it (any more), and the
  // same is to be asked once more, in full.
  bool take(const protocol::FetchResponse& response);
  // No answer came: where the broker's half stands is unknown. The next request ends that session
  // and begins another.
  void lose() { epoch_ = first_epoch; }
  // The request that ends the session; only when is_open().
  protocol::FetchRequest last_request() const;

  bool is_open() const { return id_ != 0; }
  // Whether the last request named only what had changed: a partition that its answer leaves out
  // has nothing new.
  bool was_incremental() const { return was_incremental_; }

 private:
  static constexpr std::int32_t first_epoch = 0;
  static constexpr std::int32_t last_epoch = -1;

  bool can_go_on_with(const Partitions& wanted) const;

  std::int32_t id_ = 0;  // 0: none
  std::int32_t epoch_ = first_epoch;
  bool was_incremental_ = false;
  Partitions sent_;  // what the broker remembers
  Partitions wanted_;
  std::set<TopicPartition> changed_;  // where wanted_ may differ from sent_
  std::size_t wanted_by_name_ = 0;
  bool was_by_name_ = false;
};

// Whether a quota made the broker withhold all partitions (KIP-219). That is no error.
inline bool is_withheld(const protocol::FetchResponse& response) {
  return response.throttle_time_ms > 0 && response.responses.empty();
}

// Builds a request that opens no session.
protocol::FetchRequest sessionless_fetch(const FetchSession::Partitions& wanted);

}  // namespace fencepost::client
