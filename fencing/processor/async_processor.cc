// A task ends inside the callback that takes its partition away.
#include "fencing/processor/async_processor.h"

#include <asio/co_spawn.hpp>

namespace fencepost::fencing {

AsyncProcessor::AsyncProcessor(asio::any_io_executor executor, client::ClusterClient& group_client,
                               client::ClusterClient& data_client, AsyncProcessorOptions options,
                               ProcessorCounters& counters)
    : executor_(std::move(executor)),
      data_client_(data_client),
      options_(std::move(options)),
      counters_(counters),
      membership_(group_client, options_.membership, callbacks()) {}

client::RebalanceCallbacks AsyncProcessor::callbacks() {
  client::RebalanceCallbacks callbacks;
  callbacks.on_assigned = [this](Partitions it) { return start_tasks(std::move(it)); };
  callbacks.on_revoked = [this](Partitions it) { return stop_tasks(std::move(it), false); };
  callbacks.on_lost = [this](Partitions it) { return stop_tasks(std::move(it), true); };
  return callbacks;
}

client::Task<void> AsyncProcessor::run() {
  Result<void> ended = co_await membership_.run();
  if (failure_) co_return *failure_;
  co_return ended;
}

void AsyncProcessor::start_task(const TopicPartition& input) {
  PartitionTaskOptions options = options_.task;
  options.owner.group_id = options_.membership.member.group_id;
  options.owner.input = input;
  options.owner.snapshots.partition = input.partition;
  options.owner.pipeline.seed += static_cast<std::uint64_t>(input.partition);
  const GenerationFence::LiveMetadata live = [this, input] {
    return membership_.metadata_for(input);
  };
  StoreFactory make_store = [this, live](const PartitionOwnerOptions& owner) {
    const auto make = options_.fence == Fence::generation ? make_fenced_store : make_plain_store;
    return make(executor_, data_client_, live, owner);
  };
  const auto task = std::make_shared<PartitionTask>(executor_, data_client_, std::move(options),
                                                    live, std::move(make_store), counters_);
  tasks_[input] = task;
  asio::co_spawn(executor_, task->run(),
                 [this, task](const std::exception_ptr& thrown, const Result<void>& ended) {
                   if (thrown) std::rethrow_exception(thrown);
                   if (ended) return;
                   if (!failure_) failure_ = ended.error();
                   stop();
                 });
}

asio::awaitable<void> AsyncProcessor::start_tasks(Partitions partitions) {
  for (const TopicPartition& input : partitions) start_task(input);
  co_return;
}

asio::awaitable<void> AsyncProcessor::stop_tasks(Partitions partitions, bool is_lost) {
  for (const TopicPartition& input : partitions) tasks_.at(input)->stop(is_lost);
  for (const TopicPartition& input : partitions) {
    co_await tasks_.at(input)->wait_until_stopped();
    tasks_.erase(input);
  }
}

}  // namespace fencepost::fencing
