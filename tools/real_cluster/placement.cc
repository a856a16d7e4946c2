#include "tools/real_cluster/placement.h"
#include <algorithm>
#include "client/routing/admin_requests.h"
#include "protocol/messages/alter_partition_reassignments.h"
#include "protocol/messages/elect_leaders.h"

namespace fencepost::kafka {

using minibroker::Election;
using protocol::ErrorCode;

namespace {

using PartitionMetadata = protocol::MetadataResponse::MetadataResponsePartition;

std::optional<PartitionMetadata> describe(AdminChannel& admin, int broker,
                                          const TopicPartition& partition) {
  if (const auto metadata = admin.metadata(broker))
    for (const auto& topic : metadata->topics)
      for (const auto& it : topic.partitions)
        if (topic.name == partition.topic && it.partition_index == partition.partition) return it;
  return std::nullopt;
}

Result<ErrorCode> order_replicas(AdminChannel& admin, int gateway, const TopicPartition& partition,
                                 const std::vector<int>& replicas) {
  protocol::AlterPartitionReassignmentsRequest request;
  request.topics.push_back({partition.topic, {{partition.partition, replicas, {}}}, {}});
  const auto response = admin.call(gateway, request);
  if (!response) return response.error();
  for (const auto& topic : response->responses)
    if (!topic.partitions.empty()) return topic.partitions.front().error_code;
  return response->error_code;
}

Result<ErrorCode> request_election(AdminChannel& admin, int gateway,
                                   const TopicPartition& partition, bool is_unclean) {
  protocol::ElectLeadersRequest request;
  request.election_type = is_unclean ? 1 : 0;
  request.topic_partitions.emplace().push_back({partition.topic, {partition.partition}, {}});
  const auto response = admin.call(gateway, request);
  if (!response) return response.error();
  for (const auto& topic : response->replica_election_results)
    if (!topic.partition_result.empty()) return topic.partition_result.front().error_code;
  return response->error_code;
}

}  // namespace

Result<void> create_placed_topics(AdminChannel& admin, Settler& settler,
                                  const std::vector<minibroker::TopicSettings>& topics) {
  if (topics.empty()) return {};
  const int brokers = static_cast<int>(admin.healthy_brokers().size());
  protocol::CreateTopicsRequest request;
  for (const minibroker::TopicSettings& topic : topics) {
    client::add_new_topic(request, topic.name, -1, -1, topic.config);
    auto& it = request.topics.back();
    for (int partition = 0; partition < topic.partition_count; ++partition) {
      it.assignments.push_back({partition, {}, {}});
      for (int replica = 0; replica < topic.replication_factor; ++replica)
        it.assignments.back().broker_ids.push_back((partition + replica) % brokers + 1);
    }
  }
  const Result<int> gateway = admin.controller_gateway();
  if (!gateway) return gateway.error();
  const auto response = admin.call(*gateway, request);
  if (!response) return response.error();
  for (const auto& it : response->topics)
    if (it.error_code != ErrorCode::none)
      return Error{ErrorKind::refused, "cannot create topic " + it.name + ": " +
                                           it.error_message.value_or(to_string(it.error_code))};
  for (const minibroker::TopicSettings& topic : topics)
    settler.wait_for(
        [&] {
          return describe(admin, *gateway, {topic.name, 0}).has_value();
        },
        "topic " + topic.name + " does not appear");
  settler.settle();
  return {};
}

// ElectLeaders cannot name a broker, so the broker becomes the first replica for the election.
Result<ErrorCode> elect_leader(AdminChannel& admin, Settler& settler,
                               const TopicPartition& partition, Election kind, int broker) {
  const Result<int> gateway = admin.controller_gateway();
  if (!gateway) return gateway.error();
  const std::optional<PartitionMetadata> before = describe(admin, *gateway, partition);
  if (!before) return ErrorCode::unknown_topic_or_partition;
  std::vector<int> replicas = before->replica_nodes;
  if (kind == Election::preferred) broker = replicas.front();
  const bool has_leader = before->leader_id >= 0;
  if (has_leader && (broker < 0 || broker == before->leader_id))
    return ErrorCode::election_not_needed;
  if (broker >= 0 && std::ranges::count(replicas, broker) == 0)
    return ErrorCode::eligible_leaders_not_available;
  if (kind == Election::unclean && has_leader && std::ranges::count(before->isr_nodes, broker) == 0)
    return Error{ErrorKind::refused,
                 "real Kafka holds an unclean election only for a partition without a leader"};
  std::stable_partition(replicas.begin(), replicas.end(),
                        [broker](int id) { return id == broker; });
  const bool is_reordered = replicas != before->replica_nodes;
  const auto is_done = [](const Result<ErrorCode>& it) { return it && *it == ErrorCode::none; };
  Result<ErrorCode> result = ErrorCode::none;
  if (is_reordered) result = order_replicas(admin, *gateway, partition, replicas);
  if (is_done(result))
    result = request_election(admin, *gateway, partition, kind == Election::unclean && !has_leader);
  if (is_done(result) && is_reordered)
    result = order_replicas(admin, *gateway, partition, before->replica_nodes);
  if (!is_done(result)) return result;
  int leader = -1;
  const auto has_changed = [&] {
    leader = describe(admin, *gateway, partition).value_or(*before).leader_id;
    return leader != before->leader_id;
  };
  settler.wait_for(has_changed, "the new leader of " + to_string(partition) + " does not appear");
  return broker < 0 || leader == broker ? ErrorCode::none
                                        : ErrorCode::eligible_leaders_not_available;
}

}  // namespace fencepost::kafka
