#include "fencing/partition/partition_job.h"

#include <asio/post.hpp>

namespace fencepost::fencing {

namespace {

// On a backlog, a partition may get one turn for each flush. Shorter turns then write more
// snapshots, because fewer keys repeat.
constexpr Duration turn_time = milliseconds(40);
// After this, the memory is taken to be held by partitions that cannot commit.
constexpr Duration memory_wait_max = std::chrono::seconds(2);

}  // namespace

PartitionJob::PartitionJob(const asio::any_io_executor& executor, TaskServices& services,
                           PartitionReporter& reporter)
    : executor_(executor),
      services_(services),
      clock_(services.cluster.clock()),
      reporter_(reporter),
      ended_(executor) {
  call_.partition = reporter.status().partition;
}

asio::awaitable<void> PartitionJob::run_slice(const std::function<bool()>& step, Instant deadline,
                                              bool needs_memory) {
  if (turn_left_ <= Duration()) {
    turn_ = services_.workers->next_turn(false);
    turn_left_ = turn_time;
  }
  if (!services_.memory.is_short()) services_.had_memory_at = clock_.now();
  needs_memory_ = needs_memory && clock_.now() < services_.had_memory_at + memory_wait_max;
  if (needs_memory_) deadline = std::min(deadline, clock_.now() + memory_wait_max);
  submit(turn_, "the fold or a timer callback", step);
  while (!ended_.is_set() && !is_recalled_ && clock_.now() < deadline)
    co_await clock_.wait(ended_, deadline);
  is_recalled_ = true;
  if (!services_.workers->withdraw(turn_)) co_await wait_for_end();
  note_end();
  turn_left_ -= elapsed_;
  needs_memory_ = false;
}

void PartitionJob::recall() {
  is_recalled_ = true;
  ended_.wake();
}

asio::awaitable<void> PartitionJob::call(std::string_view name,
                                         const std::function<void()>& function) {
  if (is_closed_) co_return;
  const std::function<bool()> once = [&function] {
    function();
    return false;
  };
  submit(services_.workers->next_turn(true), name, once);
  co_await wait_for_end();
  note_end();
}

void PartitionJob::match_turn_to_call(Duration limit) {
  turn_ = services_.workers->next_turn(false);
  turn_left_ = std::max(turn_time, std::min(elapsed_, limit));
}

void PartitionJob::submit(Workers::Turn turn, std::string_view name,
                          const std::function<bool()>& step) {
  call_.name = name;
  step_ = &step;
  elapsed_ = Duration();
  is_recalled_ = false;
  is_busy_ = true;
  ended_.reset();
  services_.workers->submit(turn, *this);
}

asio::awaitable<void> PartitionJob::wait_for_end() {
  while (!ended_.is_set()) co_await ended_.wait();
}

void PartitionJob::note_end() {
  is_busy_ = false;
  ended_at_ = clock_.now();
}

void PartitionJob::begin() {
  call_.since = clock_.now();
  services_.board->begin_call(call_);
}

bool PartitionJob::may_continue() const {
  return !is_recalled_ && clock_.now() < call_.since + turn_left_;
}

void PartitionJob::end() {
  elapsed_ = clock_.now() - call_.since;
  services_.board->end_call(call_.partition);
  const asio::any_io_executor executor = executor_;  // this job may be gone before post() returns
  asio::post(executor, [this] { ended_.set(); });
}

}  // namespace fencepost::fencing
