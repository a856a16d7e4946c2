#include "tools/txn/replica_report.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>

#include "client/admin/partitions.h"
#include "protocol/base/text.h"
#include "tools/cli/topics.h"
#include "tools/txn/summaries.h"

namespace fencepost::tools::txn {

namespace {

using client::PartitionReplicas;
using client::ReplicaState;

std::vector<std::string> broker_names(const std::vector<std::int32_t>& ids) {
  std::vector<std::string> names;
  for (const std::int32_t id : std::set(ids.begin(), ids.end()))
    names.push_back(std::to_string(id));
  return names;
}

std::string brokers_text(const std::vector<std::int32_t>& ids) {
  return (ids.size() == 1 ? "broker " : "brokers ") + join(broker_names(ids), ", ");
}

// The name in JSON and metrics, and that for people.
std::pair<const char*, const char*> replica_state_words(ReplicaState state) {
  switch (state) {
    case ReplicaState::in_sync:
      return {"in_sync", "fully replicated"};
    case ReplicaState::under_replicated:
      return {"under_replicated", "under-replicated"};
    case ReplicaState::not_replicating:
      return {"not_replicating", "replication has stopped"};
    case ReplicaState::under_min_isr:
      return {"under_min_isr", "under min ISR"};
    case ReplicaState::no_leader:
      return {"no_leader", "no leader"};
    case ReplicaState::unknown:
      break;
  }
  return {"unknown", "possibly under min ISR"};
}

std::string replica_state_text(const PartitionReplicas& it) {
  std::string text = replica_state_words(it.state()).second;
  const std::size_t in_sync = it.in_sync.size() + it.silent.size();
  std::string minimum;
  if (it.min_in_sync)
    minimum = fmt::format(", min.insync.replicas={}", *it.min_in_sync);
  else if (it.state() == ReplicaState::unknown)
    minimum = "; reading min.insync.replicas needs DESCRIBE_CONFIGS on the topic";
  if (it.leader_id)
    text += fmt::format(" ({} of {} replicas in sync{})", in_sync,
                        in_sync + it.down.size() + it.out_of_sync.size(), minimum);
  const auto add = [&text](const std::vector<std::int32_t>& ids, const char* condition) {
    if (!ids.empty())
      text +=
          fmt::format("; {} {} {}", brokers_text(ids), ids.size() == 1 ? "is" : "are", condition);
  };
  add(it.down, "down");
  add(it.out_of_sync, "up, but not in sync");
  add(it.silent, "not responding");
  if (it.down.empty() && it.out_of_sync.empty() && it.silent.empty())
    add(it.missing(), "still in the ISR");
  return text;
}

// After min.insync.replicas is lowered, no follower's fetch makes the leader look at it again.
bool waits_for_next_write(const PartitionReplicas& it) {
  return it.state() == ReplicaState::not_replicating && it.min_in_sync == 1 &&
         it.in_sync.size() == 1 && it.silent.empty();
}

std::string replica_effect(const PartitionReplicas& it) {
  if (it.state() == ReplicaState::unknown) return "not known";
  if (!it.blocks_writes()) return "none: reads and writes go on";
  if (waits_for_next_write(it))
    return "the leader moves its high watermark only with the next write";
  if (it.partition.topic == client::offsets_log_topic)
    return "the groups of this coordinator cannot commit offsets or rebalance";
  if (it.partition.topic == client::transaction_log_topic)
    return "the transactions of this coordinator cannot begin, commit, abort or time out";
  if (it.partition.topic == client::share_log_topic)
    return "share groups cannot acknowledge records of the partitions whose state is stored here";
  return it.leader_id ? "acks=all writes fail, no transaction can end here, and consumers stop at "
                        "the high watermark"
                      : "nothing can be read or written";
}

std::string replica_advice(const PartitionReplicas& it) {
  if (!it.leader_id && it.down.empty())
    return "every replica is up, but none may lead; if this lasts, run kafka-leader-election.sh "
           "--election-type unclean, which loses the records that the new leader lacks";
  if (!it.leader_id)
    return "restore " + brokers_text(it.down) +
           "; an unclean leader election can lose committed records";
  if (it.has_too_few_replicas)
    return "add replicas, or lower min.insync.replicas; before Kafka 3.7, it must not exceed the "
           "replication factor";
  if (!it.down.empty())
    return "restore " + brokers_text(it.down) + ", or reassign the replicas to running brokers";
  return "wait for " + brokers_text(it.missing()) +
         " to catch up; if this lasts, check replication throttles, its disk and its connection";
}

struct AlikePartitions {
  const PartitionReplicas* first = nullptr;
  std::vector<TopicPartition> partitions;
  std::int64_t unreplicated = 0;
};

// The worst come first. A partition that is listed twice counts once.
std::vector<AlikePartitions> alike_partitions(const ReplicaList& list) {
  std::map<std::pair<int, std::string>, AlikePartitions> by_text;
  std::set<TopicPartition> seen;
  for (const PartitionReplicas& it : list) {
    if (!seen.insert(it.partition).second) continue;
    AlikePartitions& alike =
        by_text[{-static_cast<int>(it.state()), replica_state_text(it) + replica_effect(it)}];
    if (alike.first == nullptr) alike.first = &it;
    alike.partitions.push_back(it.partition);
    alike.unreplicated += it.unreplicated.value_or(0);
  }
  std::vector<AlikePartitions> sorted;
  sorted.reserve(by_text.size());
  for (auto& entry : by_text) sorted.push_back(std::move(entry.second));
  return sorted;
}

}  // namespace

client::Task<client::ReplicaSurvey> survey_topic(client::ClusterClient& cluster,
                                                 std::string topic) {
  const auto silent = co_await client::find_silent_brokers(cluster);
  if (!silent) co_return silent.error();
  const std::vector<std::string> topics(1, topic);
  co_return co_await client::survey_replicas(cluster, topics, *silent);
}

client::Task<PartitionReplicas> survey_partition(client::ClusterClient& cluster,
                                                 TopicPartition partition) {
  const Result<void> exists = co_await require_partition(cluster, partition);
  if (!exists) co_return exists.error();
  const auto survey = co_await survey_topic(cluster, partition.topic);
  if (!survey) co_return survey.error();
  const PartitionReplicas* replicas = survey->find(partition);
  if (replicas == nullptr)
    co_return Error{ErrorKind::stalled, "the metadata no longer has " + to_string(partition)};
  if (!replicas->leader_id) co_return no_leader_error(*replicas);
  co_return *replicas;
}

client::Task<SurveyedTransaction> survey_transaction(client::ClusterClient& cluster,
                                                     std::string transactional_id) {
  const std::string log_topic = client::transaction_log_topic;
  const auto logs = co_await survey_topic(cluster, log_topic);
  if (!logs) co_return logs.error();
  SurveyedTransaction surveyed;
  if (const PartitionReplicas* log = logs->log_of(log_topic, transactional_id)) {
    if (!log->leader_id) co_return no_leader_error(*log);
    if (log->blocks_writes()) surveyed.log.push_back(*log);
  }
  const auto described = co_await client::describe_transaction(cluster, transactional_id);
  if (!described) co_return described.error();
  surveyed.described = *described;
  const std::vector<TopicPartition> partitions = transaction_partitions(*described);
  if (partitions.empty()) co_return surveyed;
  const std::vector<std::string> topics =
      client::topic_names({partitions.begin(), partitions.end()});
  const auto survey = co_await client::survey_replicas(cluster, topics, logs->silent_brokers);
  if (!survey) co_return survey.error();
  for (const TopicPartition& partition : partitions)
    if (const PartitionReplicas* it = survey->find(partition); it != nullptr && it->blocks_writes())
      surveyed.partitions.push_back(*it);
  co_return surveyed;
}

Error no_leader_error(const PartitionReplicas& replicas) {
  return {ErrorKind::cannot_connect, to_string(replicas.partition) + " has " +
                                         replica_state_text(replicas) +
                                         ". Effect: " + replica_effect(replicas)};
}

const char* replica_state_code(ReplicaState state) {
  return replica_state_words(state).first;
}

std::string replicas_text(const ReplicaList& list) {
  std::vector<std::string> parts;
  for (const AlikePartitions& it : alike_partitions(list))
    parts.push_back(abbreviated(it.partitions) + ": " + replica_state_text(*it.first));
  return join(parts, ". ");
}

void add_replica_rows(const ReplicaList& list, Table& table) {
  for (const AlikePartitions& it : alike_partitions(list)) {
    const std::string subject = it.partitions.size() == 1
                                    ? to_string(it.partitions.front())
                                    : fmt::format("{} partitions", it.partitions.size());
    const auto add = [&](const std::string& fact, const std::string& value) {
      table.rows.push_back({subject, fact, value});
    };
    add("replicas", replica_state_text(*it.first));
    if (it.partitions.size() > 1) add("names", abbreviated(it.partitions));
    add("effect", replica_effect(*it.first));
    if (it.unreplicated > 0)
      add("unreplicated offsets",
          fmt::format("{} above the high watermark, which no lag includes", it.unreplicated));
    if (it.first->blocks_writes()) add("advice", replica_advice(*it.first));
  }
}

std::string replica_json_lines(const ReplicaList& list, const std::string& group) {
  Table table{{"Subject", "Fact", "Value", "Topic", "Partition", "ReplicaState", "MissingBrokers",
               "UnreplicatedOffsets", "Group"},
              {}};
  for (const PartitionReplicas& it : list)
    table.rows.push_back({to_string(it.partition), std::string("replicas"), replica_state_text(it),
                          it.partition.topic, it.partition.partition,
                          std::string(replica_state_code(it.state())), broker_names(it.missing()),
                          it.unreplicated ? tools::Cell(*it.unreplicated) : tools::Cell(),
                          group.empty() ? tools::Cell() : tools::Cell(group)});
  return to_json_lines(table);
}

}  // namespace fencepost::tools::txn
