#include "client/routing/metadata_cache.h"

#include <utility>

#include "client/routing/topic_identity.h"

namespace fencepost::client {

using protocol::ErrorCode;

bool MetadataCache::remember(const protocol::MetadataResponse& response, bool has_epochs,
                             Instant asked_at) {
  const std::map<std::int32_t, Address> before = std::exchange(brokers_, {});
  for (const auto& broker : response.brokers) brokers_[broker.node_id] = {broker.host, broker.port};
  if (brokers_ != before) {
    ++changes_;
    for (const auto& [node, address] : before) departures_[address] = asked_at;
  }
  for (const auto& [node, address] : brokers_) departures_.erase(address);
  bool is_news = true;
  for (const auto& answer : response.topics) {
    if (!answer.name.has_value()) continue;
    Topic topic{answer.topic_id, {}, answer.error_code, asked_at};
    for (const auto& it : answer.partitions) {
      topic.leaders[it.partition_index] = {it.leader_id, has_epochs ? it.leader_epoch : -1};
      if (it.error_code != ErrorCode::none) topic.problem = it.error_code;
    }
    if (!topic.id.is_zero()) topic_names_[topic.id] = *answer.name;
    if (!replace(topics_[*answer.name], std::move(topic))) is_news = false;
  }
  return is_news;
}

// Within one topic id, epochs never fall and partitions never disappear.
bool MetadataCache::replace(Topic& before, Topic topic) {
  if (topic.asked_at < before.asked_at) return true;
  bool is_news = !topic.leaders.empty();
  const bool is_same = is_news && !topic.id.is_zero() && topic.id == before.id;
  for (const auto& [index, known] : before.leaders) {
    if (!is_same && !topic.leaders.contains(index)) continue;
    const auto [place, was_left_out] = topic.leaders.try_emplace(index);
    Leadership& told = place->second;
    if (was_left_out || (is_same && told.epoch >= 0 && told.epoch < known.epoch))
      told = {known.node, known.epoch};
    if (told.node != known.node || told.epoch != known.epoch)
      ++changes_;
    else if (known.is_doubted || was_left_out)
      is_news = false;
  }
  if (topic.id != before.id || topic.leaders.size() != before.leaders.size()) ++changes_;
  before = std::move(topic);
  return is_news;
}

const MetadataCache::Topic& MetadataCache::topic_named(std::string_view name) const {
  static const Topic& unknown = *new Topic();  // a global client needs it at exit
  const auto found = topics_.find(name);
  return found == topics_.end() ? unknown : found->second;
}

MetadataCache::Leadership* MetadataCache::leadership_of(const TopicPartition& partition) {
  if (!topic_named(partition.topic).leaders.contains(partition.partition)) return nullptr;
  return &topics_.at(partition.topic).leaders.at(partition.partition);
}

void MetadataCache::note_leader(const TopicPartition& partition, std::int32_t node,
                                std::int32_t epoch) {
  Leadership* known = leadership_of(partition);
  if (known == nullptr || known->epoch < 0 || epoch <= known->epoch) return;
  *known = {node, epoch};
  ++changes_;
}

void MetadataCache::doubt(const TopicPartition& partition) {
  if (Leadership* known = leadership_of(partition)) known->is_doubted = true;
}

std::optional<Leader> MetadataCache::leader(const TopicPartition& partition) const {
  const Topic& topic = topic_named(partition.topic);
  const auto known = topic.leaders.find(partition.partition);
  if (known == topic.leaders.end() || known->second.is_doubted) return std::nullopt;
  const auto broker = brokers_.find(known->second.node);
  if (broker == brokers_.end()) return std::nullopt;
  return Leader{broker->second, known->second.epoch, topic.id};
}

ErrorCode MetadataCache::why_leaderless(const TopicPartition& partition) const {
  const Topic& topic = topic_named(partition.topic);
  if (!topic.leaders.empty() && !topic.leaders.contains(partition.partition))
    return ErrorCode::unknown_topic_or_partition;
  return topic.problem == ErrorCode::none ? ErrorCode::leader_not_available : topic.problem;
}

std::int32_t MetadataCache::partition_count(std::string_view topic) const {
  return static_cast<std::int32_t>(topic_named(topic).leaders.size());
}

Uuid MetadataCache::topic_id(std::string_view topic) const {
  return topic_named(topic).id;
}

std::string MetadataCache::topic_name(const Uuid& id) const {
  const auto found = topic_names_.find(id);
  return found == topic_names_.end() ? std::string() : found->second;
}

bool MetadataCache::is_recreated(std::string_view topic, const Uuid& id) const {
  return client::is_recreated(id, topic_id(topic));
}

Instant MetadataCache::asked_at(std::string_view topic) const {
  return topic_named(topic).asked_at;
}

std::vector<std::string> MetadataCache::existing_topics() const {
  std::vector<std::string> names;
  for (const auto& [name, topic] : topics_)
    if (!topic.leaders.empty()) names.push_back(name);
  return names;
}

// The time limit frees a client that has only ever asked a stale broker.
bool MetadataCache::has_departed(const Address& broker, Instant now) const {
  const auto found = departures_.find(broker);
  return found != departures_.end() && now < found->second + std::chrono::minutes(1);
}

}  // namespace fencepost::client
