#include "tools/cli/topics.h"

#include "client/consumer/reader.h"
#include "client/routing/admin_requests.h"
#include "client/routing/explained.h"
#include "tools/cli/exit_code.h"

namespace fencepost::tools {

client::Task<void> create_topics(client::ClusterClient& cluster, std::vector<std::string> names,
                                 int partitions, int replicas, bool is_compacted) {
  protocol::CreateTopicsRequest request;
  std::map<std::string, std::string> config;
  if (is_compacted) config["cleanup.policy"] = "compact";
  for (const std::string& name : names)
    client::add_new_topic(request, name, partitions, replicas, config);
  Result<protocol::CreateTopicsResponse> created = co_await cluster.call_any(std::move(request));
  if (!created) co_return created.error();
  for (const auto& topic : created->topics)
    if (topic.error_code != protocol::ErrorCode::none)
      co_return client::error_of("CreateTopics of " + topic.name, topic.error_code);
  // Created is not known everywhere, and not led by anybody yet.
  for (const std::string& name : names)
    for (int i = 0; i < partitions; ++i) {
      const TopicPartition partition{name, i};
      Result<std::int64_t> start = co_await client::list_offset_within(
          cluster, partition, client::earliest_timestamp, client::IsolationLevel::read_uncommitted,
          cluster.options().connection.request_timeout);
      if (!start) co_return start.error();
    }
  co_return Result<void>();
}

client::Task<void> require_partition(client::ClusterClient& cluster, TopicPartition partition) {
  std::vector<std::string> topics(1, partition.topic);
  Result<protocol::MetadataResponse> metadata =
      co_await cluster.refresh_metadata(std::move(topics));
  if (!metadata) co_return metadata.error();
  for (const auto& topic : metadata->topics) {
    if (topic.error_code != protocol::ErrorCode::none)
      co_return client::error_of("Metadata of " + partition.topic, topic.error_code);
    if (partition.partition < 0 ||
        partition.partition >= static_cast<std::int32_t>(topic.partitions.size()))
      co_return Error{ErrorKind::refused, "topic " + partition.topic + " has no partition " +
                                              std::to_string(partition.partition)};
  }
  co_return Result<void>();
}

std::optional<int> exit_if_missing(ClusterCommand& command, const std::string& name,
                                   TopicPartition partition) {
  std::optional<Result<void>> exists =
      command.run(require_partition(command.cluster(), std::move(partition)));
  if (!exists) return exit_unreachable;
  if (!exists->ok()) return report_error(name, exists->error());
  return std::nullopt;
}

}  // namespace fencepost::tools
