// Idle replication in virtual time. A follower that has everything repeats the same empty fetch
// with a fixed period, so whole periods can be skipped by moving its timestamps. Every later
// message travels at exactly the time at which it would have without the skip.
#include <algorithm>

#include "minibroker/sim/world.h"

namespace fencepost::minibroker {

namespace {

// A follower's fetch that waits at the leader.
struct WaitingReplicaFetch {
  Broker* leader;
  Broker* follower;
  FetchOperation* operation;
  Instant* timeout;  // the follower's
  Duration round_trip;

  [[nodiscard]] Duration wait() const { return milliseconds(operation->body.max_wait_ms); }
  [[nodiscard]] Duration period() const { return wait() + round_trip; }

  void postpone(Duration time) const {
    operation->deadline += time;
    *timeout += time;
  }

  // The periods whose last message, the next fetch, reaches the leader before `end`.
  [[nodiscard]] std::int64_t periods_before(Instant end) const {
    return std::max<std::int64_t>((end - Duration(1) - (operation->deadline - wait())) / period(),
                                  0);
  }
};

bool may_match_replica_fetch(const sim::FaultRule& rule) {
  return rule.count != 0 &&
         rule.api_key.value_or(protocol::ApiKey::fetch) == protocol::ApiKey::fetch;
}

bool is_fully_replicated(const Replica& led, const Replica& copy, int follower_id,
                         Instant fetched_at) {
  const auto known = led.followers.find(follower_id);
  const std::int64_t end = led.log.log_end_offset();
  const Follower current{end, led.log.log_start_offset(), fetched_at, fetched_at,
                         end, led.log.high_watermark()};
  return known != led.followers.end() && known->second == current &&
         std::ranges::count(led.in_sync_replicas, follower_id) != 0 &&
         copy.leader_epoch == led.leader_epoch && copy.log.log_end_offset() == end &&
         copy.log.log_start_offset() == led.log.log_start_offset() &&
         copy.log.high_watermark() == led.log.high_watermark();
}

// Whether the response and the next fetch would change nothing but timestamps.
bool finds_nothing(const WaitingReplicaFetch& fetch) {
  if (fetch.wait() != fetch.follower->settings().replica_fetch_wait_max ||
      fetch.period() >= fetch.follower->settings().request_timeout)
    return false;
  // A fetch that was delayed on its way has less time left than the next ones.
  const Instant arrived = fetch.operation->deadline - fetch.wait();
  if (*fetch.timeout != arrived - fetch.round_trip / 2 + fetch.follower->settings().request_timeout)
    return false;
  std::size_t followed = 0;
  for (const auto& [partition, copy] : fetch.follower->replicas().all()) {
    if (copy.leader_id != fetch.leader->id()) continue;
    ++followed;
    const Replica* led = fetch.leader->replicas().find(partition);
    if (led == nullptr || !fetch.operation->partitions.contains(partition) ||
        !is_fully_replicated(*led, copy, fetch.follower->id(), arrived))
      return false;
  }
  return followed == fetch.operation->context.targets.size();
}

void skip_periods(const WaitingReplicaFetch& fetch, Instant end) {
  const Duration skipped = fetch.periods_before(end) * fetch.period();
  fetch.postpone(skipped);
  for (const TopicPartition& partition : fetch.operation->partitions) {
    Follower& known = fetch.leader->replicas().find(partition)->followers.at(fetch.follower->id());
    known.caught_up += skipped;
    known.fetched_at += skipped;
  }
}

}  // namespace

void World::skip_idle_replication(Instant until) {
  if (nodes_.size() == 1 || network_.next_arrival()) return;
  std::vector<WaitingReplicaFetch> idle;
  for (auto& [id, node] : nodes_)
    for (const OperationId number : node.broker.fetches().of_followers()) {
      FetchOperation& operation = node.broker.fetches().at(number);
      const RequestContext& request = operation.request;
      const auto connection = connections_.find(request.connection);
      if (operation.deadline >= until || connection == connections_.end()) continue;
      Node* sender = find(connection->second.from_broker);
      if (sender == nullptr || sender->state != NodeState::up || node.state != NodeState::up)
        continue;
      const sim::Party leader = sim::Party::broker(id);
      const sim::Party follower = sim::Party::broker(sender->broker.id());
      const WaitingReplicaFetch fetch{
          &node.broker, &sender->broker, &operation,
          sender->broker.request_deadline(request.correlation_id),
          2 * links_.latency(leader, follower).value_or(settings_.latency)};
      const bool is_disturbed =
          links_.is_cut(leader, follower) || node.broker.waiting_bytes(request.connection) != 0 ||
          answer_faults_.contains({request.connection, request.correlation_id});
      if (fetch.timeout != nullptr && !is_disturbed && finds_nothing(fetch)) idle.push_back(fetch);
    }
  if (idle.empty() || std::ranges::any_of(faults_.rules(), may_match_replica_fetch)) return;
  // With these fetches out of the way, the next deadline is that of real work.
  const Duration away = until - now_;
  for (const WaitingReplicaFetch& fetch : idle) fetch.postpone(away);
  const Instant end = std::min(until, next_deadline().value_or(until));
  for (const WaitingReplicaFetch& fetch : idle) {
    fetch.postpone(-away);
    skip_periods(fetch, end);
  }
}

void Cluster::skip_idle_replication(Instant until) {
  world_->skip_idle_replication(until);
}

}  // namespace fencepost::minibroker
