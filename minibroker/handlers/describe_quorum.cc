// DescribeQuorum: the controller is the only voter, every broker follows it at once.
#include "minibroker/base/internal_topics.h"
#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/handlers.h"

namespace fencepost::minibroker::handlers {

using namespace protocol;

namespace {

using Partition = DescribeQuorumResponse::TopicData::PartitionData;

constexpr std::int32_t controller_epoch = 1;

void describe(const Turn& turn, Partition& out) {
  const int controller_id = turn.controller.controller_id();
  out.leader_id = controller_id;
  out.leader_epoch = controller_epoch;
  out.high_watermark = turn.controller.version();
  Partition::ReplicaState replica;
  replica.replica_id = controller_id;
  replica.log_end_offset = turn.controller.version();
  replica.last_fetch_timestamp = to_timestamp(turn.now);
  replica.last_caught_up_timestamp = to_timestamp(turn.now);
  out.current_voters.push_back(replica);  // also while the broker of that id is down
  for (const BrokerAddress& address : turn.controller.brokers()) {
    replica.replica_id = address.id;
    if (address.id != controller_id) out.observers.push_back(replica);
  }
}

}  // namespace

void describe_quorum(Broker& broker, Turn& turn, const RequestContext& context,
                     const DescribeQuorumRequest& request) {
  DescribeQuorumResponse response;
  if (!allows_cluster(turn, context, Operation::describe)) {
    response.error_code = ErrorCode::cluster_authorization_failed;
    if (context.api_version >= 2) response.error_message = cluster_denied_message;
    return broker.reply(context, response);
  }
  // Who asks for anything else as well is told nothing.
  const bool is_described = request.topics.size() == 1 &&
                            request.topics[0].topic_name == cluster_metadata_topic &&
                            request.topics[0].partitions.size() == 1 &&
                            request.topics[0].partitions[0].partition_index == 0;
  for (const auto& topic : request.topics) {
    auto& answered = response.topics.emplace_back();
    answered.topic_name = topic.topic_name;
    for (const auto& wanted : topic.partitions) {
      Partition& partition = answered.partitions.emplace_back();
      partition.partition_index = wanted.partition_index;
      if (is_described) {
        describe(turn, partition);
        continue;
      }
      partition.error_code = ErrorCode::unknown_topic_or_partition;
      partition.error_message = "This server does not host this topic-partition.";
    }
  }
  // The controller listens nowhere by itself.
  if (is_described && context.api_version >= 2)
    response.nodes.push_back({turn.controller.controller_id(), {}, {}});
  broker.reply(context, response);
}

}  // namespace fencepost::minibroker::handlers
