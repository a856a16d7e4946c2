// The Fetch requests that wait at a broker. Clients can be many, so theirs are indexed, and a step
// visits only those that it concerns. The few of followers are always visited: they can name every
// partition, and the simulation moves their deadlines.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "minibroker/broker/operations.h"

namespace fencepost::minibroker {

class WaitingFetches {
 public:
  void add(OperationId id, FetchOperation fetch);
  void erase(OperationId id);
  void erase_connection(std::int64_t connection);
  // Makes the fetch also wait for the idle partitions that its session has woken since it arrived.
  void add_woken(OperationId id, const FetchSessions& sessions);

  // These return the ids in the order of arrival.
  [[nodiscard]] std::vector<OperationId> due(Instant now) const;
  // First calls add_woken() wherever a session has been woken.
  std::vector<OperationId> waiting_for(const std::set<TopicPartition>& partitions,
                                       FetchSessions& sessions);
  [[nodiscard]] const std::vector<OperationId>& of_followers() const { return of_followers_; }

  [[nodiscard]] std::optional<Instant> next_deadline() const;
  FetchOperation& at(OperationId id) { return all_.at(id); }
  [[nodiscard]] const std::map<OperationId, FetchOperation>& all() const { return all_; }

 private:
  template <class Key>
  using Index = std::set<std::pair<Key, OperationId>>;

  std::map<OperationId, FetchOperation> all_;
  std::vector<OperationId> of_followers_;
  Index<Instant> by_deadline_;
  Index<TopicPartition> by_partition_;
  Index<std::int64_t> by_connection_;
  Index<std::int32_t> by_session_;  // only those with idle partitions
};

}  // namespace fencepost::minibroker
