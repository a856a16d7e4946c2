#include "tools/check/brokers/kafka_state.h"

#include <algorithm>
#include <utility>

#include "client/consumer/fetch_session.h"
#include "minibroker/base/internal_topics.h"
#include "protocol/coordinator_partition.h"
#include "protocol/messages/consumer_group_describe.h"
#include "protocol/messages/describe_groups.h"
#include "protocol/messages/describe_transactions.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/records/record_batch.h"

namespace fencepost::check {

using protocol::ApiKey;
using protocol::ErrorCode;

namespace {

// A group that does not exist yet has no members and no offsets.
template <class Response>
bool has_group_state(const Result<Response>& response) {
  if (!response || response->groups.empty()) return false;
  const ErrorCode error = response->groups.front().error_code;
  return error == ErrorCode::none || error == ErrorCode::group_id_not_found;
}

template <class Response>
bool take_group_members(const Result<Response>& response, minibroker::GroupState& group) {
  if (!has_group_state(response)) return false;
  group.members.clear();
  for (const auto& it : response->groups.front().members) group.members.push_back(it.member_id);
  return true;
}

}  // namespace

void KafkaState::note_request(const minibroker::sim::RequestSummary& request) {
  const ApiKey api = request.api_key;
  if (api == ApiKey::init_producer_id && !request.transactional_id.empty())
    transaction_states_.try_emplace(request.transactional_id);
  if (request.group_id.empty()) return;
  if (api == ApiKey::consumer_group_heartbeat) consumer_protocol_groups_.insert(request.group_id);
  if (api == ApiKey::join_group || api == ApiKey::consumer_group_heartbeat ||
      api == ApiKey::offset_commit || api == ApiKey::txn_offset_commit)
    groups_[request.group_id].group_id = request.group_id;
}

void KafkaState::note_topics(const protocol::MetadataResponse& metadata) {
  for (const auto& it : metadata.topics)
    if (it.name && it.topic_id != Uuid()) topic_ids_[*it.name] = it.topic_id;
}

void KafkaState::refresh() {
  is_complete_ = true;
  read_metadata();
  for (auto& [id, group] : groups_) {
    const int broker = coordinator(minibroker::consumer_offsets_topic, id);
    is_complete_ &= broker > 0 && read_offsets(broker, group) && read_members(broker, group);
  }
  for (const auto& [id, previous] : transaction_states_) {
    const std::string state = read_transaction(id);
    is_complete_ &= !state.empty() && !state.starts_with("Prepare");
  }
}

// A broker that has just started may have old metadata, so it is asked last.
void KafkaState::read_metadata() {
  std::vector<int> candidates = admin_.healthy_brokers();
  std::stable_partition(candidates.begin(), candidates.end(),
                        [this](int it) { return lists_broker(it); });
  for (const int broker : candidates) {
    const Result<protocol::MetadataResponse> metadata = admin_.metadata(broker);
    if (!metadata) continue;
    note_topics(*metadata);
    brokers_.clear();
    for (const auto& it : metadata->brokers) brokers_.insert(it.node_id);
    partitions_.clear();
    for (const auto& topic : metadata->topics)
      for (const auto& it : topic.partitions) {
        minibroker::PartitionState& state = partitions_.emplace_back();
        state.topic = topic.name.value_or("");
        state.index = it.partition_index;
        state.leader_id = it.leader_id;
        state.replicas = it.replica_nodes;
        state.in_sync_replicas = it.isr_nodes;
      }
    return;
  }
  is_complete_ = false;
}

bool KafkaState::read_offsets(int broker, minibroker::GroupState& group) {
  protocol::OffsetFetchRequest request;
  request.groups.emplace_back().group_id = group.group_id;
  request.groups.back().topics.reset();
  const auto response = admin_.call(broker, request);
  if (!has_group_state(response)) return false;
  group.offsets.clear();
  for (const auto& topic : response->groups.front().topics)
    for (const auto& it : topic.partitions)
      if (it.committed_offset >= 0)
        group.offsets.push_back({topic.name.empty() ? topic_name(topic.topic_id) : topic.name,
                                 it.partition_index, it.committed_offset});
  return true;
}

bool KafkaState::read_members(int broker, minibroker::GroupState& group) {
  if (uses_consumer_protocol(group.group_id)) {
    protocol::ConsumerGroupDescribeRequest request;
    request.group_ids = {group.group_id};
    return take_group_members(admin_.call(broker, request), group);
  }
  protocol::DescribeGroupsRequest request;
  request.groups = {group.group_id};
  return take_group_members(admin_.call(broker, request), group);
}

std::string KafkaState::read_transaction(const std::string& transactional_id) {
  const int broker = coordinator(minibroker::transaction_state_topic, transactional_id);
  if (broker <= 0) return "";
  protocol::DescribeTransactionsRequest request;
  request.transactional_ids = {transactional_id};
  const auto response = admin_.call(broker, request);
  if (!response || response->transaction_states.empty()) return "";
  const auto& it = response->transaction_states.front();
  if (it.error_code == ErrorCode::transactional_id_not_found) return "Empty";
  if (it.error_code != ErrorCode::none) return "";
  return transaction_states_[transactional_id] = it.transaction_state;
}

SharedBytes KafkaState::read_batches(const minibroker::PartitionState& partition,
                                     std::int64_t offset) {
  const bool was_complete = std::exchange(is_complete_, false);
  if (partition.leader_id <= 0) return {};
  const client::FetchSession::Wanted wanted{.topic_id = topic_ids_[partition.topic],
                                            .fetch_offset = offset,
                                            .partition_max_bytes = 16 << 20};
  const auto request = client::sessionless_fetch({{{partition.topic, partition.index}, wanted}});
  const auto response = admin_.call(partition.leader_id, request);
  if (!response || response->responses.empty() || response->responses[0].partitions.empty())
    return {};
  const auto& data = response->responses[0].partitions[0];
  SharedBytes bytes = data.records ? data.records->bytes : SharedBytes();
  const auto batches = protocol::open_batches(bytes);
  if (data.error_code != ErrorCode::none || !batches) return {};
  if (!batches->empty()) offset = batches->back().header().last_offset() + 1;
  is_complete_ = was_complete && offset >= data.high_watermark;
  return bytes;
}

std::string KafkaState::topic_name(const Uuid& topic_id) const {
  for (const auto& [name, id] : topic_ids_)
    if (id == topic_id) return name;
  return "";
}

int KafkaState::coordinator(const std::string& topic, const std::string& key) const {
  const auto count = std::ranges::count(partitions_, topic, &minibroker::PartitionState::topic);
  for (const minibroker::PartitionState& it : partitions_)
    if (it.topic == topic && it.index == protocol::partition_for_key(key, static_cast<int>(count)))
      return it.leader_id;
  return -1;
}

std::vector<minibroker::GroupState> KafkaState::groups() const {
  std::vector<minibroker::GroupState> groups;
  groups.reserve(groups_.size());
  for (const auto& [id, group] : groups_) groups.push_back(group);
  return groups;
}

std::vector<minibroker::TransactionState> KafkaState::transactions() const {
  std::vector<minibroker::TransactionState> transactions;
  for (const auto& [id, state] : transaction_states_) {
    transactions.emplace_back().transactional_id = id;
    transactions.back().state = state;
  }
  return transactions;
}

}  // namespace fencepost::check
