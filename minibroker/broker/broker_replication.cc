// A broker as a follower: it fetches what its leaders have, cuts off what they do not have, and
// learns the high watermark from their answers.
#include <algorithm>

#include "minibroker/broker/broker.h"
#include "protocol/messages/fetch.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

// Followers name topics rather than ids, so that people and fault rules can read their fetches.
constexpr std::int16_t replica_fetch_version = 12;
constexpr std::int32_t replica_fetch_partition_bytes_max = 1 << 20;
constexpr std::int32_t replica_fetch_response_bytes_max = 10 << 20;

using Answer = protocol::FetchResponse::PartitionData;

// Where the two logs part: the leader has named the end of the newest epoch, not above the
// follower's, that it knows. Source: KIP-101, KIP-279, KIP-595.
void truncate_to_leader(PartitionLog& log, const EpochEndOffset& leader) {
  if (leader.leader_epoch < 0 || leader.end_offset < 0)
    return log.truncate_to(log.high_watermark());
  const EpochEndOffset own = log.end_offset_for_epoch(leader.leader_epoch);
  if (own.leader_epoch < 0) return log.truncate_to(leader.end_offset);
  log.truncate_to(own.leader_epoch == leader.leader_epoch
                      ? std::min(own.end_offset, leader.end_offset)
                      : own.end_offset);
}

// Whether the follower begins anew where its leader's log begins: because that is above its own
// end, or because it has no epoch, and so no batch, that would tell where the two logs part.
bool has_to_begin_anew(const PartitionLog& log, const Answer& answered) {
  if (answered.error_code != ErrorCode::offset_out_of_range || answered.log_start_offset < 0)
    return false;
  return answered.log_start_offset > log.log_end_offset() || !log.leader_epochs().latest();
}

void ask_for(protocol::FetchRequest& request, const TopicPartition& partition,
             const Replica& replica) {
  if (request.topics.empty() || request.topics.back().topic != partition.topic)
    request.topics.emplace_back().topic = partition.topic;
  auto& wanted = request.topics.back().partitions.emplace_back();
  wanted.partition = partition.partition;
  wanted.current_leader_epoch = replica.leader_epoch;
  wanted.fetch_offset = replica.log.log_end_offset();
  wanted.last_fetched_epoch = replica.log.leader_epochs().latest().value_or(-1);
  wanted.log_start_offset = replica.log.log_start_offset();
  wanted.partition_max_bytes = replica_fetch_partition_bytes_max;
}

void forget(protocol::FetchRequest& request, const TopicPartition& partition) {
  auto& topics = request.forgotten_topics_data;
  if (topics.empty() || topics.back().topic != partition.topic)
    topics.emplace_back().topic = partition.topic;
  topics.back().partitions.push_back(partition.partition);
}

auto offsets_of(const Replica& replica) {
  return std::tuple(replica.log.log_start_offset(), replica.log.high_watermark(),
                    replica.log.log_end_offset(), replica.synced_offset);
}

const PartitionLog* hosted_log(const Replicas* replicas, const TopicPartition& partition) {
  const Replica* replica = replicas == nullptr ? nullptr : replicas->find(partition);
  return replica == nullptr ? nullptr : &replica->log;
}

void take_answer(Replica& replica, const Answer& answered, const PartitionLog* leader) {
  PartitionLog& log = replica.log;
  if (answered.diverging_epoch.epoch >= 0 || answered.diverging_epoch.end_offset >= 0) {
    truncate_to_leader(log, {answered.diverging_epoch.epoch, answered.diverging_epoch.end_offset});
    replica.synced_offset = std::min(replica.synced_offset, log.log_end_offset());
    return;
  }
  if (answered.records && !answered.records->bytes.empty())
    // What does not fit is fetched again from where the log ends.
    (void)log.append_as_follower(answered.records->bytes, replica.leader_epoch, leader);
  replica.sync_as_configured();
  log.advance_high_watermark(std::min(answered.high_watermark, log.log_end_offset()));
  if (answered.log_start_offset > log.log_start_offset())
    (void)log.delete_records_before(answered.log_start_offset);
}

}  // namespace

void Broker::start_replica_fetches(Instant now) {
  std::set<int> leaders;
  for (const auto& [partition, replica] : replicas_.all())
    if (replica.leader_id >= 0 && replica.leader_id != id_) leaders.insert(replica.leader_id);
  // The partitions have changed: a fetch under way does not ask for all of them.
  for (const auto& [leader, token] : replica_fetches_) sent_.erase(token);
  replica_fetches_.clear();
  follower_sessions_.clear();
  fetch_backoffs_.clear();
  for (int leader : leaders) fetch_from(now, leader);
}

bool Broker::adjust_replica_fetches(const MetadataImage& before,
                                    const std::vector<std::string>& touched, Instant now) {
  if (!settings_.skips_idle_partitions || !fetch_backoffs_.empty()) return false;
  std::set<int> leaders;
  for (const std::string& name : touched) {
    const TopicImage* deleted = before.find_topic(name);
    const TopicImage& topic = deleted != nullptr ? *deleted : metadata_->topics.at(name);
    for (std::int32_t index = 0; const PartitionImage& it : topic.partitions) {
      const TopicPartition partition{name, index++};
      if (it.leader_id < 0 || it.leader_id == id_ || std::ranges::count(it.replicas, id_) == 0)
        continue;
      FollowerSession& session = follower_sessions_[it.leader_id];
      // The fetch under way can still bring records of an earlier topic with this name.
      if (session.deleted.contains(partition)) return false;
      session.changed.erase(partition);
      (deleted != nullptr ? session.deleted : session.changed).insert(partition);
      leaders.insert(it.leader_id);
    }
  }
  for (const int leader : leaders)
    if (!replica_fetches_.contains(leader)) fetch_from(now, leader);
  return true;
}

void Broker::fetch_from(Instant now, int leader_id) {
  protocol::FetchRequest request;
  request.replica_id = id_;
  request.max_wait_ms =
      static_cast<std::int32_t>(to_milliseconds(settings_.replica_fetch_wait_max));
  request.min_bytes = 1;
  request.max_bytes = replica_fetch_response_bytes_max;
  FollowerSession& session = follower_sessions_[leader_id];
  request.session_id = session.id;
  request.session_epoch = settings_.skips_idle_partitions ? session.epoch : -1;
  const std::set<TopicPartition> changed = std::exchange(session.changed, {});
  const std::set<TopicPartition> deleted = std::exchange(session.deleted, {});
  if (session.id != 0) {
    for (const TopicPartition& partition : deleted) forget(request, partition);
    for (const TopicPartition& partition : changed)
      if (!fetch_backoffs_.contains(partition))
        ask_for(request, partition, replicas_.all().at(partition));
  } else {
    for (const auto& [partition, replica] : replicas_.all())
      if (replica.leader_id == leader_id && !fetch_backoffs_.contains(partition))
        ask_for(request, partition, replica);
    if (request.topics.empty()) return;
  }
  replica_fetches_[leader_id] = request_from(now, leader_id, Purpose::replication, request,
                                             replica_fetch_version, ReplicaFetchSent{leader_id});
}

void Broker::take_replica_fetch(Instant now, int leader_id, const SharedBytes* answer,
                                const Replicas* led) {
  FollowerSession& session = follower_sessions_[leader_id];
  replica_fetches_.erase(leader_id);
  const Instant retry = now + settings_.replica_fetch_backoff;
  if (answer == nullptr) {
    session = {};
    for (const auto& [partition, replica] : replicas_.all())
      if (replica.leader_id == leader_id) fetch_backoffs_[partition] = retry;
    return;
  }
  const auto response =
      protocol::decode_response<protocol::FetchResponse>(*answer, replica_fetch_version).value();
  session.go_on(response.error_code == ErrorCode::none ? response.session_id : 0);
  for (const auto& topic : response.responses)
    for (const Answer& answered : topic.partitions) {
      const TopicPartition partition{topic.topic, answered.partition_index};
      Replica* replica = replicas_.find(partition);
      if (replica == nullptr || replica->leader_id != leader_id) continue;
      const auto offsets = offsets_of(*replica);
      if (has_to_begin_anew(replica->log, answered)) {
        replica->log.truncate_fully_and_start_at(answered.log_start_offset);
        replica->synced_offset = std::min(replica->synced_offset, replica->log.log_end_offset());
      } else if (answered.error_code != ErrorCode::none) {
        fetch_backoffs_[partition] = retry;
        session = {};
        continue;
      } else {
        take_answer(*replica, answered, hosted_log(led, partition));
      }
      if (session.id != 0) session.changed.insert(partition);
      if (offsets_of(*replica) != offsets || answered.error_code != ErrorCode::none ||
          answered.diverging_epoch.end_offset >= 0)
        replicas_.on_follower_changed(partition);
    }
  fetch_from(now, leader_id);
}

Instant* Broker::request_deadline(std::int32_t correlation_id) {
  const auto found = sent_.find(static_cast<std::uint64_t>(correlation_id));
  return found == sent_.end() ? nullptr : &found->second.deadline;
}

void Broker::retry_replica_fetches(Instant now) {
  std::set<int> leaders;
  for (auto it = fetch_backoffs_.begin(); it != fetch_backoffs_.end();) {
    if (it->second > now) {
      ++it;
      continue;
    }
    const Replica* replica = replicas_.find(it->first);
    if (replica != nullptr && replica->leader_id >= 0 && replica->leader_id != id_) {
      leaders.insert(replica->leader_id);
      follower_sessions_[replica->leader_id].changed.insert(it->first);
    }
    it = fetch_backoffs_.erase(it);
  }
  // A fetch under way ends by itself; the next one asks for all partitions.
  for (int leader : leaders)
    if (!replica_fetches_.contains(leader)) fetch_from(now, leader);
}

}  // namespace fencepost::minibroker
