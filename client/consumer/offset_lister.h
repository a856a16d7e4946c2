// Looks up where partitions begin or end. Concurrent callers share one ListOffsets for each leader,
// and a leader that does not respond holds up only its own partitions.
#pragma once

#include "client/consumer/reader.h"

namespace fencepost::client {

// The cluster client and the lister must outlive its calls.
class OffsetLister {
 public:
  OffsetLister(ClusterClient& cluster, IsolationLevel isolation_level)
      : cluster_(cluster), isolation_level_(isolation_level) {}

  // One attempt, as list_offset().
  Task<ListedOffset> list(TopicPartition partition, Leader leader, std::int64_t timestamp);

 private:
  struct Round;
  using Key = std::pair<Address, std::int64_t>;

  asio::awaitable<void> send(Key key, Round& round);

  ClusterClient& cluster_;
  IsolationLevel isolation_level_;
  std::map<Key, std::shared_ptr<Round>> next_;
};

}  // namespace fencepost::client
