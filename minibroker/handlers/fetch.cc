// Fetch: of consumers up to the high watermark or the last stable offset, of followers up to the
// log end. What a follower asks for is what it has: that moves the high watermark. What is found is
// in fetch_reading.cc, what a session leaves out of the answer in log/fetch_session.cc.
#include <algorithm>

#include "minibroker/handlers/authorization.h"
#include "minibroker/handlers/current_leader.h"
#include "minibroker/handlers/error_answers.h"
#include "minibroker/handlers/fetch_reading.h"
#include "minibroker/handlers/handlers.h"
#include "minibroker/handlers/partition_checks.h"
#include "minibroker/handlers/throttling.h"

namespace fencepost::minibroker::handlers {

using namespace protocol;

namespace {

constexpr std::int16_t current_leader_version_min = 16;

bool parts_before(const PartitionLog& log, const FetchRequest::FetchPartition& wanted) {
  if (wanted.last_fetched_epoch < 0) return false;
  const EpochEndOffset end = log.end_offset_for_epoch(wanted.last_fetched_epoch);
  return end.leader_epoch != wanted.last_fetched_epoch || end.end_offset < wanted.fetch_offset;
}

// Every follower is told of a high watermark once.
void note_told(Broker& broker, int follower, const std::vector<FetchAnswer>& answers) {
  for (const FetchAnswer& answer : answers)
    if (Replica* replica = broker.replicas().find({answer.topic, answer.data.partition_index}))
      if (const auto it = replica->followers.find(follower); it != replica->followers.end())
        it->second.told_high_watermark = answer.data.high_watermark;
}

// What a follower asks for is what it has, unless the logs part before that.
void note_follower_offsets(Broker& broker, Turn& turn, const std::vector<FetchTarget>& targets,
                           int follower) {
  for (const FetchTarget& target : targets) {
    ErrorCode error = ErrorCode::none;
    const TopicPartition partition{target.topic, target.wanted.partition};
    Replica* replica = broker.replicas().leader(partition, error);
    if (replica != nullptr && target.wanted.fetch_offset <= replica->log.log_end_offset() &&
        check_leader_epoch(*replica, std::max(target.wanted.current_leader_epoch, -1)) ==
            ErrorCode::none &&
        !parts_before(replica->log, target.wanted))
      broker.replicas().on_follower_fetch(turn.controller, partition, *replica, follower,
                                          target.wanted, turn.now);
  }
}

void reply(Broker& broker, Turn& turn, const FetchOperation& operation, FetchReading reading) {
  FetchResponse response;
  if (operation.request.api_version >= current_leader_version_min)
    for (FetchAnswer& answer : reading.answers)
      if (answer.data.error_code == ErrorCode::not_leader_or_follower ||
          answer.data.error_code == ErrorCode::fenced_leader_epoch)
        name_current_leader(turn, operation.request, {answer.topic, answer.data.partition_index},
                            answer.data.current_leader, response.node_endpoints);
  if (throttle_fetch(broker, turn, operation, reading.answers)) return;
  std::tie(response.error_code, response.session_id) =
      broker.fetch_sessions().end(operation.context, reading.answers, turn.now);
  if (reading.answers.empty() || follower_id(operation.body, operation.request.api_version) >= 0)
    response.node_endpoints.clear();
  put_answers(std::move(reading.answers), response);
  broker.reply(operation.request, response);
}

}  // namespace

bool answer_fetch(Broker& broker, Turn& turn, const FetchOperation& operation, FetchMoment moment) {
  if (moment == FetchMoment::on_change && !is_fetch_satisfied(broker, turn, operation))
    return false;
  FetchReading reading = read_for_fetch(broker, turn, operation);
  const FetchRequest& request = operation.body;
  const std::int32_t bytes_max = std::min(request.max_bytes, broker.settings().fetch_max_bytes);
  const auto min_bytes =
      static_cast<std::size_t>(std::max(std::min(request.min_bytes, bytes_max), 0));
  // Our followers replace their fetch at each metadata change, where Kafka's have only one under
  // way. If each replaced fetch waited in turn, a few new topics would stop replication for
  // seconds.
  const bool is_replaced =
      operation.context.fetcher_id >= 0 && broker.waiting_bytes(operation.request.connection) != 0;
  if (moment == FetchMoment::on_arrival && request.max_wait_ms > 0 && !reading.is_urgent &&
      !is_replaced && reading.bytes < min_bytes)
    return false;
  if (const int follower = follower_id(request, operation.request.api_version); follower >= 0)
    note_told(broker, follower, reading.answers);
  reply(broker, turn, operation, std::move(reading));
  return true;
}

void fetch(Broker& broker, Turn& turn, const RequestContext& context, const FetchRequest& request) {
  if (!is_isolation_level(request.isolation_level))
    return broker.reply(
        context, error_response(request, context.api_version, ErrorCode::unknown_server_error));
  const int follower = follower_id(request, context.api_version);
  FetchOperation operation;
  operation.request = context;
  operation.deadline = turn.now + milliseconds(request.max_wait_ms);
  const auto find_name = [&turn](const Uuid& id) {
    const TopicImage* image = turn.controller.find_topic(id);
    return image == nullptr ? std::string() : image->name;
  };
  operation.context = broker.fetch_sessions().begin(request, context.api_version, follower >= 0,
                                                    find_name, turn.now);
  if (context.identity->is_broker) operation.context.fetcher_id = follower;
  operation.body = request;
  operation.body.topics.clear();
  if (follower < 0) limit_fetch(broker, turn, context, operation.body);
  if (operation.context.kind == FetchContext::Kind::refused)
    return reply(broker, turn, operation, {});
  if (follower >= 0 && allows_cluster(turn, context, Operation::cluster_action))
    note_follower_offsets(broker, turn, operation.context.targets, follower);
  if (answer_fetch(broker, turn, operation, FetchMoment::on_arrival)) return;
  for (const FetchTarget& target : operation.context.targets) {
    TopicPartition partition{target.topic, target.wanted.partition};
    if (turn.controller.find_partition(partition) != nullptr)
      operation.partitions.insert(std::move(partition));
  }
  broker.fetches().add(broker.next_operation(), std::move(operation));
}

}  // namespace fencepost::minibroker::handlers
