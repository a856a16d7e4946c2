// A task ends, or is abandoned, inside the callback that takes its partition away.
#include "fencing/async_processor.h"

#include <asio/co_spawn.hpp>

namespace fencepost::fencing {

namespace {

AsyncProcessorOptions completed(AsyncProcessorOptions options) {
  const client::GroupMemberOptions& member = options.membership.member;
  options.membership.loses_unconfirmed_partitions = false;
  options.task.owner.group_id = member.group_id;
  if (!member.topics.empty()) options.task.owner.input.topic = member.topics.front();
  return options;
}

}  // namespace

AsyncProcessor::AsyncProcessor(asio::any_io_executor executor, client::ClusterClient& group_client,
                               client::ClusterClient& data_client, AsyncProcessorOptions options,
                               ProcessorCounters& counters)
    : executor_(std::move(executor)),
      group_client_(group_client),
      data_client_(data_client),
      options_(completed(std::move(options))),
      services_(std::make_shared<TaskServices>(executor_, data_client, options_.task,
                                               options_.board, counters)),
      membership_(group_client, options_.membership, callbacks()),
      ended_(executor_),
      changed_(executor_),
      watch_ended_(executor_),
      call_watch_ended_(executor_) {
  group_client.share_metadata_of(data_client);
  services_->is_confirmed = [this] { return membership_.is_confirmed(); };
  services_->may_lose_offset = [this](const TopicPartition& input) {
    const auto late = late_generations_.find(input);
    return late != late_generations_.end() &&
           late->second >= membership_.metadata_for(input).generation;
  };
  services_->call_timeout = options_.membership.max_poll_interval.value_or(Duration::max());
}

client::RebalanceCallbacks AsyncProcessor::callbacks() {
  client::RebalanceCallbacks callbacks;
  callbacks.on_assigned = [this](Partitions it) { return start_tasks(std::move(it)); };
  callbacks.on_revoked = [this](Partitions it) { return stop_tasks(std::move(it), false); };
  callbacks.on_lost = [this](Partitions it) { return stop_tasks(std::move(it), true); };
  return callbacks;
}

void AsyncProcessor::set_warning_handlers(bool is_on) {
  std::function<void(const std::string&)> handler;
  if (is_on)
    handler = [board = services_->board, log = options_.task.log](const std::string& text) {
      board->set_error(text);
      log(LogLevel::warning, text);
    };
  group_client_.set_warning_handler(handler);
  data_client_.set_warning_handler(handler);
}

client::Task<void> AsyncProcessor::run() {
  set_warning_handlers(true);
  asio::co_spawn(executor_, watch_membership(),
                 [this](const std::exception_ptr&) { watch_ended_.set(); });
  asio::co_spawn(executor_, watch_calls(),
                 [this](const std::exception_ptr&) { call_watch_ended_.set(); });
  asio::co_spawn(executor_, watch_stop(),
                 [this](const std::exception_ptr&) { stop_watch_ended_.set(); });
  Result<void> ended = co_await membership_.run();
  if (is_offline_) ended = {};  // the group removes this member when its session ends
  stopping_.set();
  ended_.set();
  changed_.set();
  services_->deployment.stop();
  if (!services_->abandoned.empty()) set_offline(true);
  co_await watch_ended_.wait();
  co_await call_watch_ended_.wait();
  while (!services_->abandoned.empty()) {
    changed_.reset();
    co_await changed_.wait();
  }
  co_await services_->fetcher.shut_down();
  co_await services_->refetcher.shut_down();
  wound_up_.set();
  co_await stop_watch_ended_.wait();
  set_offline(false);
  set_warning_handlers(false);
  kept_.clear();
  if (failure_)
    ended = *failure_;
  else if (!ended)
    stop_cause_ = {EventCause::group_failed, ended.error().text, EventAction::failed};
  if (!ended) services_->board->set_error(ended.error().text);
  services_->board->set_phase(ProcessorPhase::stopped);
  co_return ended;
}

// The tasks do not wait for the callback, because the member may be waiting for its coordinator.
void AsyncProcessor::stop() {
  stopping_.set();
  for (const auto& [input, task] : tasks_) task->stop(false);
  membership_.stop();
}

// Leaving the group gets as much time as the last flushes had.
asio::awaitable<void> AsyncProcessor::watch_stop() {
  co_await stopping_.wait();
  for (const Tasks stopped = tasks_; const auto& [input, task] : stopped)
    co_await task->wait_until_stopped();
  client::Clock& clock = data_client_.clock();
  const bool is_in_time =
      co_await client::wait_until(wound_up_, clock, clock.now() + PartitionTask::stop_grace);
  if (!is_in_time) set_offline(true);
}

void AsyncProcessor::set_offline(bool is_offline) {
  is_offline_ = is_offline;
  if (is_offline) set_warning_handlers(false);
  group_client_.set_offline(is_offline);
  data_client_.set_offline(is_offline);
}

// Heartbeats do not wait for the workers, so only this frees the partitions of a call that is
// stuck.
asio::awaitable<void> AsyncProcessor::watch_calls() {
  client::Clock& clock = data_client_.clock();
  const Duration interval =
      std::min<Duration>(services_->call_timeout / 4, std::chrono::seconds(1));
  while (options_.membership.max_poll_interval && !ended_.is_set()) {
    if (!services_->board->has_call_before(clock.now() - 2 * interval)) membership_.poll();
    co_await client::wait_until(ended_, clock, clock.now() + interval);
  }
}

// No callback reports an empty assignment.
asio::awaitable<void> AsyncProcessor::watch_membership() {
  client::Clock& clock = data_client_.clock();
  // A rebalance may wait for a slow member.
  const Duration stall_time = options_.membership.member.session_timeout + StatusBoard::stall_time;
  while (!ended_.is_set()) {
    changed_.reset();
    const bool has_joined = membership_.joins() > joins_at_revocation_ &&
                            membership_.metadata().generation != client::unknown_generation;
    if (has_joined && tasks_.empty()) kept_.clear();
    const bool is_member =
        has_joined || (!membership_.is_eager() &&
                       membership_.metadata().generation != client::unknown_generation);
    if (is_member || !tasks_.empty())
      services_->board->set_phase(ProcessorPhase::running);
    else
      services_->board->set_phase(ProcessorPhase::joining, clock.now() + stall_time);
    if (!tasks_.empty()) {
      co_await changed_.wait();
      continue;
    }
    const bool has_changed =
        co_await client::wait_until(changed_, clock, clock.now() + std::chrono::seconds(1));
    if (has_changed || !is_member) continue;
    // The group revokes the partitions of a deleted topic, possibly before a task has noticed it.
    const Result<void> exists = co_await services_->topics.check_input_exists();
    if (!exists && !is_offline_)
      fail(exists.error(), {EventCause::lookup_failed, exists.error().text, EventAction::failed});
  }
}

void AsyncProcessor::fail(const Error& error, const ProcessorEvent& cause) {
  if (!failure_) {
    failure_ = error;
    stop_cause_ = cause;
  }
  stop();
}

ProcessorStatus AsyncProcessor::status() const {
  return services_->board->read(data_client_.clock().now());
}

void AsyncProcessor::start_task(const TopicPartition& input) {
  PartitionTaskOptions options = options_.task;
  options.owner.input = input;
  options.owner.snapshots.partition = input.partition;
  options.owner.on_late_offsets = [this, input](std::int32_t generation) {
    if (!services_->may_lose_offset(input))
      options_.task.log(LogLevel::info,
                        to_string(input) +
                            ": a TxnOffsetCommit got no response; until the next rebalance, each "
                            "flush with output also writes a snapshot, which protects its offset");
    late_generations_[input] = generation;
    if (options_.task.owner.on_late_offsets) options_.task.owner.on_late_offsets(generation);
  };
  const GenerationFence::LiveMetadata live = [this, input] {
    return membership_.metadata_for(input);
  };
  StoreFactory make_store = [this, live](const PartitionOwnerOptions& owner) {
    const auto make = options_.fence == Fence::generation ? make_fenced_store : make_plain_store;
    return make(executor_, data_client_, live, owner);
  };
  const auto task = std::make_shared<PartitionTask>(executor_, services_, std::move(options), live,
                                                    std::move(make_store), kept_[input]);
  if (const auto learned = limits_.find(input); learned != limits_.end())
    task->state()->limits = learned->second;
  tasks_[input] = task;
  if (stopping_.is_set()) task->stop(false);
  asio::co_spawn(executor_, task->run(),
                 [this, task, input](const std::exception_ptr& thrown, const Result<void>& ended) {
                   if (thrown) std::rethrow_exception(thrown);
                   if (!ended) fail(ended.error(), task->stop_cause());
                   if (!task->is_abandoned()) return;
                   const FlushLimits& learned = task->state()->limits;
                   limits_.insert_or_assign(input, learned);
                   if (tasks_.contains(input)) tasks_.at(input)->state()->limits = learned;
                   changed_.set();
                 });
}

asio::awaitable<void> AsyncProcessor::start_tasks(Partitions partitions) {
  data_client_.adopt_coordinators_of(group_client_);
  services_->deployment.note_assignment();
  for (const TopicPartition& input : partitions) start_task(input);
  kept_.clear();
  changed_.set();
  co_return;
}

asio::awaitable<void> AsyncProcessor::stop_tasks(Partitions partitions, bool is_lost) {
  const bool may_return = is_lost || membership_.is_eager();
  for (const TopicPartition& input : partitions) tasks_.at(input)->stop(is_lost);
  for (const TopicPartition& input : partitions) {
    PartitionTask& task = *tasks_.at(input);
    co_await task.wait_until_stopped();
    if (may_return && !task.is_abandoned()) kept_[input] = task.state();
    if (task.failure()) fail(*task.failure(), task.stop_cause());
    limits_.insert_or_assign(input, task.state()->limits);
    tasks_.erase(input);
    services_->topics.note_revocation();
  }
  joins_at_revocation_ = membership_.joins();
  changed_.set();
}

}  // namespace fencepost::fencing
