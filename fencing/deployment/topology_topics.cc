#include "fencing/deployment/topology_topics.h"

#include "client/admin/topics.h"
#include "client/routing/explained.h"
#include "fencing/partition/topic_watch.h"

namespace fencepost::fencing {

namespace {

client::Task<void> ensure_topics(client::ClusterClient& cluster,
                                 std::vector<client::NewTopic> topics,
                                 client::TopicCallOptions options) {
  const Result<client::TopicProblems> problems =
      co_await client::create_topics(cluster, topics, options);
  if (!problems) co_return problems.error();
  for (const auto& it : *problems)
    if (it.second.code != protocol::ErrorCode::topic_already_exists)
      co_return client::error_of(it.second);
  for (client::NewTopic& it : topics) it.partitions = 1;  // another instance may have chosen fewer
  co_return co_await client::await_topics(cluster, topics, options);
}

}  // namespace

// A snapshot topic follows its input's count, so it waits for the round after that input exists.
client::Task<void> create_topics(client::ClusterClient& cluster, const Topology& topology,
                                 const std::function<bool()>& should_stop) {
  Result<std::vector<TopologyTopic>> topics = topics_of(topology);
  if (!topics) co_return topics.error();
  topics->pop_back();  // a topology can run without the ACLs for its record
  std::vector<std::string> names;
  for (const TopologyTopic& it : *topics)
    if (!it.partitions_of.empty()) names.insert(names.end(), {it.partitions_of, it.name});
  const client::TopicCallOptions options{.should_stop = should_stop};
  client::Clock& clock = cluster.clock();
  for (const Instant begin = clock.now(); !should_stop();) {
    const Result<protocol::MetadataResponse> metadata = co_await cluster.refresh_metadata(names);
    if (!metadata) co_return metadata.error();
    Result<void> done;
    for (const auto& it : metadata->topics)
      if (it.error_code != protocol::ErrorCode::none &&
          (!client::is_missing(it.error_code) ||
           std::ranges::count(*topics, it.name.value_or(""), &TopologyTopic::name) == 0))
        done = client::error_of("Metadata of " + it.name.value_or(""), it.error_code);
    std::int32_t widest = 0;
    for (const TopologyStage& it : topology.stages)
      widest = std::max(widest, cluster.partition_count(it.input));
    std::vector<client::NewTopic> missing;
    for (const TopologyTopic& it : *topics) {
      std::int32_t count = topology.partitions > 0 ? topology.partitions : widest;
      if (!it.partitions_of.empty()) count = cluster.partition_count(it.partitions_of);
      if (count > 0 && cluster.partition_count(it.name) == 0)
        missing.push_back({it.name, count, topology.replication_factor, it.config});
    }
    // An input may just have been created.
    if (done ? missing.empty() : clock.now() >= begin + TopicWatch::new_topic_delay) co_return done;
    if (done) {
      done = co_await ensure_topics(cluster, missing, options);
      if (!done) co_return done;
    }
    co_await clock.sleep_until(clock.now() + milliseconds(50));
  }
  co_return Error{ErrorKind::closed, "the topology was stopped at its start"};
}

client::Task<std::string> ensure_log_topic(client::ClusterClient& cluster, const Topology& topology,
                                           const std::function<bool()>& should_stop) {
  const Result<std::vector<TopologyTopic>> topics = topics_of(topology);
  if (!topics) co_return topics.error();
  const TopologyTopic& log = topics->back();
  std::vector<std::string> names(1, log.name);
  for (const TopologyTopic& it : *topics)
    if (!it.partitions_of.empty()) names.push_back(it.name);
  const Result<protocol::MetadataResponse> metadata = co_await cluster.refresh_metadata(names);
  if (!metadata) co_return metadata.error();
  std::size_t replicas = 0;
  std::size_t wanted = 1;
  for (const auto& topic : metadata->topics) {
    if (topic.partitions.empty()) continue;
    std::size_t fewest = SIZE_MAX;  // a partition has more while it is reassigned
    for (const auto& it : topic.partitions) fewest = std::min(fewest, it.replica_nodes.size());
    if (topic.name == log.name)
      replicas = fewest;
    else
      wanted = std::max(wanted, fewest);
  }
  if (replicas == 0) {
    replicas = topology.replication_factor > 0
                   ? static_cast<std::size_t>(topology.replication_factor)
                   : wanted;
    std::vector<client::NewTopic> missing;
    missing.push_back({log.name, 1, static_cast<std::int16_t>(replicas), log.config});
    const client::TopicCallOptions options{.should_stop = should_stop};
    Result<void> created = co_await ensure_topics(cluster, missing, options);
    // Some clusters place replicas only on brokers that are up.
    if (!created && created.error().kind == ErrorKind::refused &&
        metadata->brokers.size() < replicas) {
      replicas = metadata->brokers.size();
      missing[0] = {log.name, 1, static_cast<std::int16_t>(replicas), log.config};
      created = co_await ensure_topics(cluster, missing, options);
    }
    if (!created) co_return created.error();
  }
  if (replicas >= wanted) co_return std::string();
  co_return "topic " + log.name + " has fewer replicas than the snapshots (" +
      std::to_string(replicas) + " instead of " + std::to_string(wanted) +
      "), and no partition is taken over while it is unavailable; add replicas with "
      "kafka-reassign-partitions.sh";
}

}  // namespace fencepost::fencing
