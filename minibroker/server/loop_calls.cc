#include "minibroker/server/loop_calls.h"

#include <asio/post.hpp>
#include <utility>

namespace fencepost::minibroker::server {

Result<void> LoopCalls::call(const std::function<void()>& work) {
  if (context_.get_executor().running_in_this_thread())
    return invalid_argument("the server cannot be called from one of its own callbacks");
  std::unique_lock lock(mutex_);
  if (phase_ == Phase::finished) return Error{ErrorKind::closed, "the server has stopped", 0, {}};
  if (phase_ == Phase::before) {
    work();
    return {};
  }
  std::future<void> done = pending_.emplace_back(work).get_future();
  asio::post(context_, [this] { run_pending(); });
  lock.unlock();
  done.get();
  return {};
}

void LoopCalls::start() {
  const std::lock_guard lock(mutex_);
  phase_ = Phase::running;
}

void LoopCalls::finish() {
  {
    const std::lock_guard lock(mutex_);
    phase_ = Phase::finished;
  }
  run_pending();  // a stopped context runs nothing, and their callers are waiting
}

void LoopCalls::run_pending() {
  std::unique_lock lock(mutex_);
  auto tasks = std::exchange(pending_, {});
  lock.unlock();
  for (auto& task : tasks) task();
}

}  // namespace fencepost::minibroker::server
