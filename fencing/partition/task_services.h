// What the PartitionTasks of one Processor share.
#pragma once

#include <functional>
#include <memory>
#include <set>

#include "client/consumer/fetcher.h"
#include "fencing/health/partition_reporter.h"
#include "fencing/partition/deployment_watch.h"
#include "fencing/partition/downstream_watch.h"
#include "fencing/partition/retention_watch.h"
#include "fencing/partition/topic_watch.h"
#include "fencing/partition/workers.h"
#include "fencing/state/memory_budget.h"
#include "fencing/state/partition_state.h"
#include "fencing/steps/key_placement.h"
#include "fencing/task_options.h"

namespace fencepost::fencing {

// Await shut_down() of both fetchers after the last task has ended.
struct TaskServices : ReportServices {
  TaskServices(const asio::any_io_executor& executor, client::ClusterClient& used_cluster,
               const PartitionTaskOptions& options, std::shared_ptr<StatusBoard> used_board,
               ProcessorCounters& used_counters)
      : ReportServices{used_cluster.clock(),
                       used_board ? std::move(used_board) : std::make_shared<StatusBoard>()},
        cluster(used_cluster),
        fetcher(executor, used_cluster, fetcher_options(options)),
        refetcher(executor, used_cluster, fetcher_options(options)),
        ruled_out(options),
        topics(executor, used_cluster, refetcher, options, ruled_out),
        downstream(used_cluster, fetcher, options),
        deployment(used_cluster, fetcher, options),
        retention(used_cluster, options),
        counters(used_counters),
        workers(options.workers
                    ? options.workers
                    : std::make_shared<ExecutorWorkers>(executor, used_cluster.clock())),
        memory{options.uncommitted_bytes_max} {
    board->set_workers(workers->count());
    if (options.deployment)
      topics.watch_deployment(*options.deployment, !options.time.has_upstream());
    if (options.time.has_upstream())
      topics.watch_stage_topic(options.owner.input.topic, !options.event_time);
    for (const std::string& it : options.time.downstream_topics)
      topics.watch_stage_topic(it, false);
  }

  static client::FetcherOptions fetcher_options(const PartitionTaskOptions& task) {
    client::FetcherOptions options = task.fetcher;
    options.max_wait = task.fetch_wait;
    options.partition_bytes_max = task.owner.recovery.fetch_bytes_max;
    // The other half is for the records that wait.
    if (task.time.has_upstream()) options.buffered_bytes_max /= 4;
    return options;
  }

  client::ClusterClient& cluster;
  client::Fetcher fetcher;
  client::Fetcher refetcher;  // for waiting records that were left in the log, and the CountSearch
  RuledOutPartitioners ruled_out;
  TopicWatch topics;
  DownstreamWatch downstream;
  DeploymentWatch deployment;
  RetentionWatch retention;
  ProcessorCounters& counters;
  std::shared_ptr<Workers> workers;
  MemoryBudget memory;
  Instant had_memory_at{};           // when it was last seen not to be short
  std::set<std::int32_t> abandoned;  // partitions whose abandoned task has not ended yet
  std::function<bool()> is_confirmed = [] { return true; };  // as a member, by the coordinator
  // Whether a TxnOffsetCommit may still arrive whose generation the coordinator accepts.
  std::function<bool(const TopicPartition&)> may_lose_offset = [](const auto&) { return false; };
};

// What the parts of one PartitionTask share. The task owns all of it.
struct TaskContext {
  const PartitionTaskOptions& options;
  TaskServices& services;
  PartitionState& state;
  PartitionReporter& reporter;
};

}  // namespace fencepost::fencing
