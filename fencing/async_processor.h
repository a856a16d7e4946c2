// A Processor for programs with their own event loop, transport or clock: a group member, and one
// PartitionTask for each assigned partition. The simulation runs this class.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "client/group/group_membership.h"
#include "fencing/partition/partition_task.h"

namespace fencepost::fencing {

struct AsyncProcessorOptions {
  client::GroupMembershipOptions membership;  // with the group id and the input topic
  PartitionTaskOptions task;                  // with owner.snapshots.topic
  Fence fence = Fence::generation;
  std::shared_ptr<StatusBoard> board = nullptr;  // default: one of its own
};

class AsyncProcessor {
 public:
  using Tasks = std::map<TopicPartition, std::shared_ptr<PartitionTask>>;

  // Two clients of the same cluster, so that a rebalance does not hold up the producers. They and
  // the counters must outlive run(), which sets their warning handlers.
  AsyncProcessor(asio::any_io_executor executor, client::ClusterClient& group_client,
                 client::ClusterClient& data_client, AsyncProcessorOptions options,
                 ProcessorCounters& counters);

  // As Processor::run(). A permanent error on one partition stops all of them.
  client::Task<void> run();
  // run() then waits for the brokers for at most twice PartitionTask::stop_grace.
  void stop();

  [[nodiscard]] const client::GroupMembership& membership() const { return membership_; }
  [[nodiscard]] bool is_stopping() const { return stopping_.is_set(); }
  [[nodiscard]] const Tasks& tasks() const { return tasks_; }
  // May be called from any thread that may read the clock.
  [[nodiscard]] ProcessorStatus status() const;
  // Why run() has returned an error.
  [[nodiscard]] const ProcessorEvent& stop_cause() const { return stop_cause_; }

 private:
  using Partitions = std::vector<TopicPartition>;

  client::RebalanceCallbacks callbacks();
  void start_task(const TopicPartition& input);
  asio::awaitable<void> start_tasks(Partitions partitions);
  asio::awaitable<void> stop_tasks(Partitions partitions, bool is_lost);
  asio::awaitable<void> watch_membership();
  asio::awaitable<void> watch_calls();
  asio::awaitable<void> watch_stop();
  void set_offline(bool is_offline);
  void fail(const Error& error, const ProcessorEvent& cause);
  void set_warning_handlers(bool is_on);

  asio::any_io_executor executor_;
  client::ClusterClient& group_client_;
  client::ClusterClient& data_client_;
  AsyncProcessorOptions options_;
  std::shared_ptr<TaskServices> services_;
  client::GroupMembership membership_;
  Tasks tasks_;
  // Of partitions that were lost, or revoked by an eager rebalance, until the next assignment.
  std::map<TopicPartition, std::shared_ptr<PartitionState>> kept_;
  // Outlive the tasks. A slow flush can get this member evicted, and without the limit that it
  // taught, the same flush would do so again each time the partition returns.
  std::map<TopicPartition, FlushLimits> limits_;
  // Of each partition's last TxnOffsetCommit that got no response.
  std::map<TopicPartition, std::int32_t> late_generations_;
  int joins_at_revocation_ = 0;
  std::optional<Error> failure_;  // the first one
  ProcessorEvent stop_cause_;
  client::Event ended_;
  client::Event changed_;  // tasks_ or ended_
  client::Event watch_ended_;
  client::Event call_watch_ended_;
  client::Event stopping_{executor_};
  client::Event wound_up_{executor_};  // nothing uses the clients any more
  client::Event stop_watch_ended_{executor_};
  bool is_offline_ = false;
};

}  // namespace fencepost::fencing
