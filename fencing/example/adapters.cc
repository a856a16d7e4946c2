// Worker and PartitionService, the released classes of the example, on top of the Processor's
// parts.
#include "fencing/example/worker.h"

namespace fencepost::fencing::example {

namespace {

PartitionTaskOptions tally_task(const PartitionOwnerOptions& owner, Notice notice) {
  PartitionTaskOptions task;
  task.owner = owner;
  task.fold = fold_tally;
  task.source_in_value = source_in_tally;
  task.flush = {
      .interval = Duration(), .keys_max = owner.cap, .offset_interval = owner.commit_interval};
  task.log = [notice = std::move(notice)](LogLevel, const std::string& line) { notice(line); };
  return task;
}

AsyncProcessorOptions tally_processor(WorkerOptions options) {
  options.owner.snapshots.topic = options.snapshot_topic;
  return {options.membership, tally_task(options.owner, options.notice), options.fence};
}

}  // namespace

PartitionService::PartitionService(
    asio::any_io_executor executor,  // NOLINT(performance-*): released
    client::ClusterClient& cluster, TopicPartition input, TopicPartition snapshots,
    GenerationFence::LiveMetadata live, MakeStore make_store, Notice notice)
    : task_(std::make_shared<PartitionTask>(
          executor, cluster,
          tally_task({.input = std::move(input), .snapshots = std::move(snapshots), .cap = 0},
                     std::move(notice)),
          std::move(live),
          [make = std::move(make_store)](const PartitionOwnerOptions&) { return make(); },
          counters_)) {}

asio::awaitable<void> PartitionService::stop(bool is_lost) {
  task_->stop(is_lost);
  co_await task_->wait_until_stopped();
}

const std::map<std::string, Tally>& PartitionService::state() const {
  const std::map<std::string, std::string> current = task_->table().copy();
  std::erase_if(state_, [&current](const auto& it) { return !current.contains(it.first); });
  for (const auto& [key, value] : current) state_[key] = parse_tally(value).value_or(Tally());
  return state_;
}

Worker::Worker(asio::any_io_executor executor, client::ClusterClient& membership_cluster,
               client::ClusterClient& data_cluster, WorkerOptions options)
    : processor_(std::move(executor), membership_cluster, data_cluster,
                 tally_processor(std::move(options)), counters_) {}

const PartitionService* Worker::find(const TopicPartition& input) const {
  const AsyncProcessor::Tasks& tasks = processor_.tasks();
  std::erase_if(views_, [&tasks](const auto& it) { return !tasks.contains(it.first); });
  if (!tasks.contains(input)) return nullptr;
  std::unique_ptr<PartitionService>& view = views_[input];
  if (view == nullptr) view.reset(new PartitionService());
  view->task_ = tasks.at(input);
  return view.get();
}

}  // namespace fencepost::fencing::example
