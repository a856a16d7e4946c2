// A Processor for programs with their own event loop, transport or clock: a group member, and one
// PartitionTask for each assigned partition. The simulation runs this class.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "client/group_membership.h"
#include "fencing/processor/partition_task.h"

namespace fencepost::fencing {

struct AsyncProcessorOptions {
  client::GroupMembershipOptions membership;  // with the group id and the input topic
  PartitionTaskOptions task;                  // with owner.snapshots.topic
  Fence fence = Fence::generation;
};

class AsyncProcessor {
 public:
  using Tasks = std::map<TopicPartition, std::shared_ptr<PartitionTask>>;

  // Two clients of the same cluster, so that a rebalance does not hold up the producers. They and
  // the counters must outlive run().
  AsyncProcessor(asio::any_io_executor executor, client::ClusterClient& group_client,
                 client::ClusterClient& data_client, AsyncProcessorOptions options,
                 ProcessorCounters& counters);

  // As Processor::run(). A permanent error on one partition stops all of them.
  client::Task<void> run();
  void stop() { membership_.stop(); }

  [[nodiscard]] const client::GroupMembership& membership() const { return membership_; }
  [[nodiscard]] const Tasks& tasks() const { return tasks_; }

 private:
  using Partitions = std::vector<TopicPartition>;

  client::RebalanceCallbacks callbacks();
  void start_task(const TopicPartition& input);
  asio::awaitable<void> start_tasks(Partitions partitions);
  asio::awaitable<void> stop_tasks(Partitions partitions, bool is_lost);

  asio::any_io_executor executor_;
  client::ClusterClient& data_client_;
  AsyncProcessorOptions options_;
  ProcessorCounters& counters_;
  client::GroupMembership membership_;
  Tasks tasks_;
  std::optional<Error> failure_;  // of the first task that failed
};

}  // namespace fencepost::fencing
