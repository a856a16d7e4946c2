#include "minibroker/broker/waiting_fetches.h"

#include <algorithm>

namespace fencepost::minibroker {

namespace {

bool have_common_partition(const std::set<TopicPartition>& one,
                           const std::set<TopicPartition>& other) {
  const std::set<TopicPartition>& fewer = one.size() < other.size() ? one : other;
  const std::set<TopicPartition>& more = one.size() < other.size() ? other : one;
  return std::ranges::any_of(fewer, [&](const TopicPartition& it) { return more.contains(it); });
}

template <class Key>
void add_ids_of(const Key& key, const std::set<std::pair<Key, OperationId>>& index,
                std::vector<OperationId>& ids) {
  if (index.empty()) return;
  for (auto it = index.lower_bound({key, 0}); it != index.end() && it->first == key; ++it)
    ids.push_back(it->second);
}

bool is_of_follower(const FetchOperation& fetch) {
  return fetch.context.fetcher_id >= 0;
}

}  // namespace

void WaitingFetches::add(OperationId id, FetchOperation fetch) {
  if (fetch.context.has_idle_partitions) by_session_.emplace(fetch.context.session_id, id);
  if (is_of_follower(fetch)) {
    of_followers_.push_back(id);
  } else {
    by_deadline_.emplace(fetch.deadline, id);
    by_connection_.emplace(fetch.request.connection, id);
    for (const TopicPartition& it : fetch.partitions) by_partition_.emplace(it, id);
  }
  all_.emplace(id, std::move(fetch));
}

void WaitingFetches::erase(OperationId id) {
  const auto entry = all_.extract(id);
  const FetchOperation& fetch = entry.mapped();
  by_session_.erase({fetch.context.session_id, id});
  if (std::erase(of_followers_, id) > 0) return;
  by_deadline_.erase({fetch.deadline, id});
  by_connection_.erase({fetch.request.connection, id});
  for (const TopicPartition& it : fetch.partitions) by_partition_.erase({it, id});
}

void WaitingFetches::erase_connection(std::int64_t connection) {
  std::vector<OperationId> ids;
  add_ids_of(connection, by_connection_, ids);
  for (const OperationId id : of_followers_)
    if (all_.at(id).request.connection == connection) ids.push_back(id);
  for (const OperationId id : ids) erase(id);
}

void WaitingFetches::add_woken(OperationId id, const FetchSessions& sessions) {
  FetchOperation& fetch = all_.at(id);
  for (TopicPartition& it : sessions.add_woken(fetch.context)) {
    if (!is_of_follower(fetch)) by_partition_.emplace(it, id);
    fetch.partitions.insert(std::move(it));
  }
}

std::vector<OperationId> WaitingFetches::due(Instant now) const {
  std::vector<OperationId> ids;
  for (auto it = by_deadline_.begin(); it != by_deadline_.end() && it->first <= now; ++it)
    ids.push_back(it->second);
  for (const OperationId id : of_followers_)
    if (all_.at(id).deadline <= now) ids.push_back(id);
  std::ranges::sort(ids);
  return ids;
}

std::vector<OperationId> WaitingFetches::waiting_for(const std::set<TopicPartition>& partitions,
                                                     FetchSessions& sessions) {
  std::vector<OperationId> ids;
  for (const std::int32_t session : sessions.take_woken()) add_ids_of(session, by_session_, ids);
  for (const OperationId id : std::exchange(ids, {})) add_woken(id, sessions);
  for (const TopicPartition& it : partitions) add_ids_of(it, by_partition_, ids);
  for (const OperationId id : of_followers_)
    if (have_common_partition(all_.at(id).partitions, partitions)) ids.push_back(id);
  std::ranges::sort(ids);
  ids.erase(std::ranges::unique(ids).begin(), ids.end());
  return ids;
}

std::optional<Instant> WaitingFetches::next_deadline() const {
  std::optional<Instant> next;
  if (!by_deadline_.empty()) next = by_deadline_.begin()->first;
  for (const OperationId id : of_followers_) take_earlier(next, all_.at(id).deadline);
  return next;
}

}  // namespace fencepost::minibroker
