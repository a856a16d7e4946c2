#include "client/blocking/topic_requests.h"

#include "client/producer/producer_outcome.h"
#include "client/routing/admin_requests.h"
#include "protocol/messages/delete_topics.h"

namespace fencepost::client {

using protocol::ErrorCode;

namespace {

struct TopicAnswer {
  ErrorCode code = ErrorCode::none;
  std::optional<std::string> message;
};

template <class Results>
Result<TopicAnswer> only_answer(const Results& results) {
  if (results.size() != 1) return malformed("the response does not have one topic");
  return TopicAnswer{results[0].error_code, results[0].error_message};
}

Task<TopicAnswer> send_change(Connection& broker, protocol::CreateTopicsRequest request,
                              CallOptions call) {
  const auto response = co_await broker.call(std::move(request), call);
  co_return response.ok() ? only_answer(response->topics) : response.error();
}

Task<TopicAnswer> send_change(Connection& broker, protocol::DeleteTopicsRequest request,
                              CallOptions call) {
  constexpr int first_with_topic_ids = 6;
  if (broker.versions_of(protocol::ApiKey::delete_topics).last >= first_with_topic_ids)
    request.topics.emplace_back().name = std::exchange(request.topic_names, {}).front();
  const auto response = co_await broker.call(std::move(request), call);
  co_return response.ok() ? only_answer(response->responses) : response.error();
}

using TopicChange = std::function<Task<TopicAnswer>(Connection&)>;

// With ZooKeeper, only the controller takes the request. A connection of its own keeps the wait
// for the controller from holding up Produce requests.
Task<TopicAnswer> change_once(ClusterClient& cluster, const TopicChange& change,
                              bool* is_in_doubt) {
  const std::vector<std::string> no_topics;
  const auto metadata = co_await cluster.refresh_metadata(no_topics);
  if (!metadata) co_return metadata.error();
  const CallOptions call{.own_connection = true};
  const auto controller = co_await cluster.broker(metadata->controller_id, call);
  if (!controller) co_return controller.error();
  *is_in_doubt = true;
  Result<TopicAnswer> answer = co_await change(**controller);
  *is_in_doubt = answer.ok() ? answer->code == ErrorCode::request_timed_out
                             : may_have_taken_effect(answer.error());
  co_return answer;
}

asio::awaitable<Failure> change_topic(ClusterClient& cluster, std::string step, TopicChange change,
                                      Instant deadline, std::shared_ptr<bool> is_in_doubt) {
  const Attempt<TopicAnswer> attempt = [&](bool) {
    return change_once(cluster, change, is_in_doubt.get());
  };
  RetryPolicy policy = query_policy(cluster, deadline);
  policy.should_stop = [&] { return *is_in_doubt || cluster.clock().now() >= deadline; };
  // The controller knows which topics exist, so a missing one needs no retry.
  const auto code_of = [](const TopicAnswer& it) {
    return is_missing(it.code) ? ErrorCode::none : it.code;
  };
  const auto answer =
      co_await run_with_retries(cluster.clock(), policy, cluster.seed(), attempt, code_of);
  if (!answer) co_return problem_of(Scope::topic, answer.error());
  if (answer->code == ErrorCode::none) co_return Failure();
  Problem problem = problem_of(Scope::topic, step, answer->code);
  if (!answer->message.value_or("").empty()) problem.detail += ": " + *answer->message;
  co_return problem;
}

template <class Request>
TopicChange change_by(const ClusterClient& cluster, Request request, Instant deadline) {
  request.timeout_ms =
      static_cast<std::int32_t>(to_milliseconds(cluster.options().connection.request_timeout));
  return [request, deadline](Connection& broker) {
    return send_change(broker, request, {.deadline = deadline});
  };
}

Task<protocol::MetadataResponse> query_metadata(
    ClusterClient& cluster, const std::optional<std::vector<std::string>>& topics,
    Instant deadline) {
  const Attempt<protocol::MetadataResponse> attempt = [&cluster, topics](bool) {
    return cluster.refresh_metadata(topics);
  };
  const auto code_of = [is_named = topics.has_value()](const protocol::MetadataResponse& it) {
    return is_named && !it.topics.empty() ? it.topics.front().error_code : ErrorCode::none;
  };
  return run_with_retries(cluster.clock(), query_policy(cluster, deadline), cluster.seed(), attempt,
                          code_of);
}

}  // namespace

RetryPolicy query_policy(ClusterClient& cluster, Instant deadline) {
  const Duration left = deadline - cluster.clock().now();
  return {.time_max = left,
          .missing_max = std::min(milliseconds(1000), left / 2),
          .backoff_first = milliseconds(50),
          .repeat_unknown_outcome = true,
          .should_stop = [&cluster, deadline] { return cluster.clock().now() >= deadline; }};
}

asio::awaitable<Failure> request_creation(ClusterClient& cluster, const NewTopic& topic,
                                          Instant deadline, std::shared_ptr<bool> is_in_doubt) {
  protocol::CreateTopicsRequest request;
  add_new_topic(request, topic.name, topic.partitions, topic.replication_factor, topic.config);
  return change_topic(cluster, "CreateTopics of " + topic.name,
                      change_by(cluster, request, deadline), deadline, std::move(is_in_doubt));
}

asio::awaitable<Failure> request_deletion(ClusterClient& cluster, const std::string& topic,
                                          Instant deadline, std::shared_ptr<bool> is_in_doubt) {
  protocol::DeleteTopicsRequest request;
  request.topic_names = {topic};
  return change_topic(cluster, "DeleteTopics of " + topic, change_by(cluster, request, deadline),
                      deadline, std::move(is_in_doubt));
}

asio::awaitable<Failure> request_names(ClusterClient& cluster, Instant deadline,
                                       std::shared_ptr<std::vector<std::string>> names) {
  const std::optional<std::vector<std::string>> all;
  const auto metadata = co_await query_metadata(cluster, all, deadline);
  if (!metadata) co_return problem_of(Scope::call, metadata.error());
  for (const auto& it : metadata->topics)
    if (it.name && !it.is_internal) names->push_back(*it.name);
  std::ranges::sort(*names);
  co_return Failure();
}

asio::awaitable<Failure> request_description(
    ClusterClient& cluster, std::string topic, Instant deadline,
    std::shared_ptr<std::vector<PartitionDescription>> partitions) {
  const std::optional<std::vector<std::string>> topics(std::in_place, 1, topic);
  const auto metadata = co_await query_metadata(cluster, topics, deadline);
  if (!metadata) co_return problem_of(Scope::topic, metadata.error());
  const ErrorCode code = metadata->topics.empty() ? ErrorCode::unknown_topic_or_partition
                                                  : metadata->topics[0].error_code;
  if (code != ErrorCode::none) co_return problem_of(Scope::topic, "Metadata of " + topic, code);
  for (const auto& it : metadata->topics[0].partitions)
    partitions->push_back({it.partition_index, it.leader_id, it.replica_nodes, it.isr_nodes});
  std::ranges::sort(*partitions, {}, &PartitionDescription::partition);
  co_return Failure();
}

asio::awaitable<Failure> request_cluster(ClusterClient& cluster, Instant deadline,
                                         std::shared_ptr<ClusterDescription> found) {
  const std::optional<std::vector<std::string>> no_topics(std::in_place);
  const auto metadata = co_await query_metadata(cluster, no_topics, deadline);
  if (!metadata) co_return problem_of(Scope::call, metadata.error());
  found->id = metadata->cluster_id.value_or("");
  for (const auto& it : metadata->brokers)
    found->brokers.push_back({it.node_id, it.host, it.port, it.rack.value_or("")});
  std::ranges::sort(found->brokers, {}, &BrokerDescription::id);
  co_return Failure();
}

}  // namespace fencepost::client
