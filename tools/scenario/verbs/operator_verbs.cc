// The verbs of an operator: topics, groups, configs, feature levels, leaders and replicas. Each
// function makes one attempt, and retried() turns it into a verb.
#include <array>

#include "tools/scenario/language/settings.h"
#include "tools/scenario/verbs/attempts.h"
#include "tools/scenario/verbs/operator_responses.h"

namespace fencepost::scenario {

namespace {

using client::CallOptions;
using client::Task;
using namespace protocol;  // the messages

constexpr std::int32_t operation_timeout_ms = 20000;

// What a step keeps of a response.
struct AdminResult {
  OperatorError error;
  Answer answer;

  friend ErrorCode first_error(const AdminResult& result) { return result.error.code; }
};

template <class Response>
Result<AdminResult> admin_result(const Result<Response>& response) {
  if (!response) return response.error();
  AdminResult result;
  result.error.find_in(*response);
  return result;
}

template <Task<AdminResult> (*Send)(StepRun&, CallOptions)>
asio::awaitable<void> retried(StepRun& run) {
  const Call<AdminResult> call = [&run](CallOptions options) { return Send(run, options); };
  const auto result = co_await attempt<AdminResult>(run, call);
  if (!result) co_return;
  run.answer.detail = run.naming->shown(result->error.message);
  if (result->error.code == ErrorCode::none) run.answer.values = result->answer.values;
}

std::string real_name(const StepRun& run, const std::string& argument) {
  return run.naming->real(run.arguments().text(argument).value_or(""));
}

TopicPartition real_partition(const StepRun& run) {
  return run.naming->real(run.arguments().partitions("partition").front());
}

// The version that a request of the step will have.
Task<int> negotiated_version(StepRun& run, CallOptions options) {
  options.own_connection = false;
  const auto connection = co_await run.actor->client.any_connection(options);
  if (!connection) co_return connection.error();
  co_return connection.value()->choose_version(run.step->verb->api.value(), options.version_max);
}

Task<AdminResult> send_list_transactions(StepRun& run, CallOptions options) {
  client::ClusterClient& cluster = run.actor->client;
  std::vector<std::string> no_topics;
  const auto metadata = co_await cluster.refresh_metadata(std::move(no_topics));
  if (!metadata) co_return metadata.error();
  ListTransactionsRequest request;
  if (const auto state = run.arguments().text("state")) request.state_filters.push_back(*state);
  if (const auto id = run.arguments().integer("producer_id"))
    request.producer_id_filters.push_back(*id);
  if (const auto age = run.arguments().duration("older_than"))
    request.duration_filter = to_milliseconds(*age);
  AdminResult result;
  std::map<std::string, std::string> states;
  for (const auto& broker : metadata->brokers) {
    const auto response = co_await cluster.call_broker(broker.node_id, request, options);
    if (!response) co_return response.error();
    result.error.find_in(*response);
    for (const auto& it : response->transaction_states)
      if (it.transactional_id.starts_with(run.naming->real(std::string())))  // of this run
        states[run.naming->shown(it.transactional_id)] = it.transaction_state;
  }
  result.answer.set("transactions", map_node({states.begin(), states.end()}));
  co_return result;
}

Task<AdminResult> send_delete_topics(StepRun& run, CallOptions options) {
  constexpr int topic_structs_since = 6;
  const Result<int> version = co_await negotiated_version(run, options);
  if (!version) co_return version.error();
  DeleteTopicsRequest request;
  request.timeout_ms = operation_timeout_ms;
  for (const std::string& topic : run.arguments().texts("topics")) {
    request.topic_names.push_back(run.naming->real(topic));
    if (*version >= topic_structs_since)
      request.topics.emplace_back().name = request.topic_names.back();
  }
  const auto response = co_await call_controller(run, request, options);
  co_return admin_result(response);
}

Task<AdminResult> send_create_partitions(StepRun& run, CallOptions options) {
  CreatePartitionsRequest request;
  request.timeout_ms = operation_timeout_ms;
  const auto count = static_cast<std::int32_t>(run.arguments().integer("partitions").value_or(1));
  request.topics.push_back({real_name(run, "topic"), count, std::nullopt, {}});
  const auto response = co_await call_controller(run, request, options);
  co_return admin_result(response);
}

Task<AdminResult> send_delete_groups(StepRun& run, CallOptions options) {
  const std::string group = real_name(run, "group");
  DeleteGroupsRequest request;
  request.groups_names.push_back(group);
  const auto response = co_await run.actor->client.call_coordinator(client::CoordinatorType::group,
                                                                    group, request, options);
  co_return admin_result(response);
}

// Names the resource: a topic, one broker, or the default of all brokers. Only a broker itself
// serves its own config.
template <class Request>
Task<typename Request::Response> call_for_config(StepRun& run, Request request,
                                                 CallOptions options) {
  constexpr std::int8_t topic_resource = 2;
  constexpr std::int8_t broker_resource = 4;
  auto& resource = request.resources.front();
  resource.resource_type = run.arguments().has("topic") ? topic_resource : broker_resource;
  if (run.arguments().has("topic")) resource.resource_name = real_name(run, "topic");
  const auto broker = run.arguments().integer("broker");
  if (!broker) co_return co_await run.actor->client.call_any(std::move(request), options);
  resource.resource_name = std::to_string(*broker);
  const auto connection =
      co_await named_broker(run.actor->client, static_cast<std::int32_t>(*broker), options);
  if (!connection) co_return connection.error();
  co_return co_await connection.value()->call(std::move(request), options);
}

Task<AdminResult> send_alter_configs(StepRun& run, CallOptions options) {
  constexpr std::int8_t delete_operation = 1;
  IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  for (const KeyValue& it : run.arguments().records("set")) {
    auto& config = resource.configs.emplace_back();
    config.name = it.key.value_or("");
    if (it.value)
      config.value = topic_setting_value(config.name, *it.value);
    else
      config.config_operation = delete_operation;
  }
  const auto response = co_await call_for_config(run, request, options);
  co_return admin_result(response);
}

Task<AdminResult> send_describe_configs(StepRun& run, CallOptions options) {
  DescribeConfigsRequest request;
  request.resources.emplace_back().configuration_keys.emplace(
      1, run.arguments().text("key").value_or(""));
  const auto response = co_await call_for_config(run, request, options);
  if (!response) co_return response.error();
  AdminResult result = *admin_result(response);
  for (const auto& resource : response->results)
    for (const auto& config : resource.configs)
      result.answer.set("value", nullable_node(config.value));
  co_return result;
}

Task<AdminResult> send_update_features(StepRun& run, CallOptions options) {
  constexpr std::int8_t safe_downgrade = 2;
  const Result<int> version = co_await negotiated_version(run, options);
  if (!version) co_return version.error();
  UpdateFeaturesRequest request;
  auto& update = request.feature_updates.emplace_back();
  update.feature = run.arguments().text("feature").value_or("");
  update.max_version_level =
      static_cast<std::int16_t>(run.arguments().integer("level").value_or(0));
  const bool is_downgrade = run.arguments().boolean("downgrade").value_or(false);
  update.allow_downgrade = is_downgrade && *version == 0;
  if (is_downgrade && *version > 0) update.upgrade_type = safe_downgrade;
  const auto response = co_await run.actor->client.call_any(request, options);
  co_return admin_result(response);
}

Task<AdminResult> send_elect_leaders(StepRun& run, CallOptions options) {
  const TopicPartition partition = real_partition(run);
  ElectLeadersRequest request;
  request.election_type = run.arguments().text("kind") == "unclean" ? 1 : 0;
  request.topic_partitions.emplace().push_back({partition.topic, {partition.partition}, {}});
  const auto response = co_await call_controller(run, request, options);
  co_return admin_result(response);
}

Task<AdminResult> send_alter_reassignments(StepRun& run, CallOptions options) {
  const TopicPartition partition = real_partition(run);
  AlterPartitionReassignmentsRequest request;
  request.topics.emplace_back().name = partition.topic;
  auto& wanted = request.topics.back().partitions.emplace_back();
  wanted.partition_index = partition.partition;
  if (run.arguments().has("replicas")) wanted.replicas.emplace();
  for (const std::string& id : run.arguments().texts("replicas"))
    wanted.replicas->push_back(std::stoi(id));
  const auto response = co_await call_controller(run, request, options);
  co_return admin_result(response);
}

Node broker_list_node(const std::vector<std::int32_t>& ids) {
  Node list = list_node({});
  for (const std::int32_t id : ids) list.items.push_back(number_node(id));
  return list;
}

Task<AdminResult> send_list_reassignments(StepRun& run, CallOptions options) {
  const TopicPartition partition = real_partition(run);
  ListPartitionReassignmentsRequest request;
  request.topics.emplace().push_back({partition.topic, {partition.partition}, {}});
  const auto response = co_await call_controller(run, request, options);
  if (!response) co_return response.error();
  ListPartitionReassignmentsResponse::OngoingTopicReassignment::OngoingPartitionReassignment move;
  for (const auto& topic : response->topics)
    for (const auto& it : topic.partitions) move = it;
  AdminResult result = *admin_result(response);
  result.answer.set("replicas", broker_list_node(move.replicas));
  result.answer.set("adding", broker_list_node(move.adding_replicas));
  result.answer.set("removing", broker_list_node(move.removing_replicas));
  co_return result;
}

}  // namespace

std::span<const VerbAction> operator_actions() {
  static constexpr std::array actions{
      VerbAction{Verb::alter_partition_reassignments, retried<send_alter_reassignments>},
      VerbAction{Verb::create_partitions, retried<send_create_partitions>},
      VerbAction{Verb::delete_groups, retried<send_delete_groups>},
      VerbAction{Verb::delete_topics, retried<send_delete_topics>},
      VerbAction{Verb::describe_configs, retried<send_describe_configs>},
      VerbAction{Verb::elect_leaders, retried<send_elect_leaders>},
      VerbAction{Verb::alter_configs, retried<send_alter_configs>},
      VerbAction{Verb::list_partition_reassignments, retried<send_list_reassignments>},
      VerbAction{Verb::list_transactions, retried<send_list_transactions>},
      VerbAction{Verb::request, send_any_request},
      VerbAction{Verb::update_features, retried<send_update_features>},
  };
  return actions;
}

}  // namespace fencepost::scenario
