#include "tools/simulation/workloads/deployment/operator_tools.h"

#include <asio/co_spawn.hpp>

#include "client/admin/topics.h"
#include "client/group/group_member.h"
#include "client/producer/transactional_producer.h"
#include "client/routing/response_error.h"
#include "fencing/partition/topic_growth.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_records.h"

namespace fencepost::simulation {

namespace {

using ToolRun = std::function<asio::awaitable<bool>(client::ClusterClient&)>;

void repeat_tool(Context& context, const ToolRun& run) {
  scenario::World& world = context.world;
  for (int attempt = 0; attempt < 60 && !context.findings.is_over; ++attempt) {
    client::ClusterClient tool(world.network(), world.clock(), world.bootstrap());
    std::optional<bool> is_done;
    asio::co_spawn(world.io(), run(tool),
                   [&is_done](const std::exception_ptr&, bool it) { is_done = it; });
    CHECK(world.run_until([&is_done] { return is_done.has_value(); }));
    tool.close();
    world.advance(std::chrono::seconds(1));
    if (is_done == true) return;
  }
  context.findings.violate("an operator's tool keeps failing while the deployment is stopped");
}

asio::awaitable<bool> try_deletion(client::ClusterClient& tool, std::vector<std::string> topics) {
  const Result<client::TopicProblems> problems =
      co_await client::delete_topics(tool, std::move(topics));
  co_return problems.ok() && problems->empty();
}

asio::awaitable<bool> try_reset(client::ClusterClient& tool,
                                std::vector<minibroker::GroupState> groups) {
  for (const minibroker::GroupState& group : groups) {
    std::vector<client::CommittedOffset> offsets;
    for (const minibroker::CommittedOffset& it : group.offsets) {
      if (it.is_pending) co_return false;
      offsets.push_back({{it.topic, it.partition}, it.offset});
    }
    if (offsets.empty()) continue;
    client::GroupMember member(tool, {group.group_id});
    const Result<protocol::OffsetCommitResponse> response = co_await member.offset_commit(offsets);
    if (!response || client::first_error(*response) != protocol::ErrorCode::none) co_return false;
  }
  co_return true;
}

// Each broker deletes the groups that it coordinates.
asio::awaitable<bool> try_group_deletion(client::ClusterClient& tool,
                                         const minibroker::Cluster& cluster) {
  protocol::DeleteGroupsRequest request;
  for (const minibroker::GroupState& it : cluster.groups())
    request.groups_names.push_back(it.group_id);
  const Result<protocol::MetadataResponse> metadata = co_await tool.refresh_metadata(std::nullopt);
  if (!metadata) co_return false;
  for (const auto& it : metadata->brokers) {
    const auto response = co_await tool.call_broker(it.node_id, request);
    if (!response) co_return false;
  }
  for (const minibroker::GroupState& it : cluster.groups())
    if (!it.offsets.empty()) co_return false;
  co_return true;
}

asio::awaitable<bool> try_creation(client::ClusterClient& tool,
                                   std::vector<client::NewTopic> topics) {
  const Result<void> created = co_await client::create_usable_topics(tool, std::move(topics));
  co_return created.ok();
}

asio::awaitable<bool> try_growth(client::ClusterClient& tool, std::string topic, int partitions) {
  const Result<void> grown = co_await fencing::grow_topic(tool, std::move(topic), partitions);
  co_return grown.ok();
}

asio::awaitable<bool> try_produce(client::ClusterClient& tool, TopicPartition partition,
                                  std::vector<protocol::NewRecord> records) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  client::TransactionalProducer producer(executor, tool, {});
  for (protocol::NewRecord& record : records) producer.append(partition, std::move(record));
  const client::ProducerOutcome outcome = co_await producer.flush();
  co_await producer.shut_down();
  co_return outcome.ok();
}

asio::awaitable<bool> try_open_transaction(client::ClusterClient& tool, TopicPartition partition) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  client::TransactionalProducer producer(executor, tool, {"operator"});
  client::ProducerOutcome outcome = co_await producer.init();
  if (outcome.ok()) outcome = co_await producer.begin();
  if (outcome.ok()) {
    producer.append(partition,
                    {protocol::no_timestamp, SharedBytes::copy_of("open"), std::nullopt});
    outcome = co_await producer.flush();
  }
  co_await producer.shut_down();
  co_return outcome.ok();
}

asio::awaitable<bool> try_record_deletion(client::ClusterClient& tool, TopicPartition partition,
                                          std::int64_t end) {
  protocol::DeleteRecordsRequest request;
  request.topics.emplace_back().name = partition.topic;
  request.topics[0].partitions.push_back({partition.partition, end});
  const auto response = co_await tool.call_leader(partition, std::move(request));
  co_return response&& client::first_error(*response) == protocol::ErrorCode::none;
}

}  // namespace

void create_topic_by_hand(Context& context, const client::NewTopic& topic) {
  context.trace("the operator creates " + topic.name);
  repeat_tool(context, [&](client::ClusterClient& tool) { return try_creation(tool, {topic}); });
}

void grow_topic_by_hand(Context& context, const std::string& topic, int partitions) {
  context.trace("the operator adds a partition to " + topic);
  repeat_tool(context,
              [&](client::ClusterClient& tool) { return try_growth(tool, topic, partitions); });
}

void produce_by_hand(Context& context, const TopicPartition& partition,
                     const std::vector<protocol::NewRecord>& records) {
  repeat_tool(context,
              [&](client::ClusterClient& tool) { return try_produce(tool, partition, records); });
}

void leave_transaction_open(Context& context, const TopicPartition& partition) {
  repeat_tool(context,
              [&](client::ClusterClient& tool) { return try_open_transaction(tool, partition); });
}

void delete_records_by_hand(Context& context, const TopicPartition& partition, std::int64_t end) {
  context.trace(fmt::format("the operator deletes {} below offset {}", to_string(partition), end));
  repeat_tool(context, [&](client::ClusterClient& tool) {
    return try_record_deletion(tool, partition, end);
  });
}

void set_offset_by_hand(Context& context, const std::string& group, const TopicPartition& partition,
                        std::int64_t offset) {
  context.trace(fmt::format("the operator resets group {} to offset {}", group, offset));
  minibroker::GroupState wanted;
  wanted.group_id = group;
  wanted.offsets.push_back(
      {.topic = partition.topic, .partition = partition.partition, .offset = offset});
  repeat_tool(context, [&](client::ClusterClient& tool) { return try_reset(tool, {wanted}); });
}

void delete_groups_by_hand(Context& context) {
  context.trace("the operator deletes all groups");
  repeat_tool(context, [&](client::ClusterClient& tool) {
    return try_group_deletion(tool, context.cluster);
  });
}

void delete_topic_by_hand(Context& context, const std::string& topic) {
  context.trace("the operator deletes " + topic);
  repeat_tool(context, [&](client::ClusterClient& tool) { return try_deletion(tool, {topic}); });
}

void reset_offsets_by_hand(Context& context) {
  context.trace("the operator resets all offsets");
  repeat_tool(context, [&](client::ClusterClient& tool) {
    return try_reset(tool, context.cluster.groups());
  });
}

}  // namespace fencepost::simulation
