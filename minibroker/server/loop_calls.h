// Lets other threads run a function on the server's event loop and wait for it.
#pragma once

#include <asio/io_context.hpp>
#include <deque>
#include <functional>
#include <future>
#include <mutex>

#include "protocol/base/result.h"

namespace fencepost::minibroker::server {

class LoopCalls {
 public:
  explicit LoopCalls(asio::io_context& context) : context_(context) {}

  // Runs `work` on the loop or, before start(), on this thread. Rethrows what `work` throws.
  // Errors: closed after finish(); invalid_argument on the loop itself. `work` has not run then.
  Result<void> call(const std::function<void()>& work);

  // The loop's thread calls these before and after it runs the context.
  void start();
  void finish();

 private:
  enum class Phase { before, running, finished };

  void run_pending();

  asio::io_context& context_;
  std::recursive_mutex mutex_;  // before start(), `work` runs under it and may call again
  Phase phase_ = Phase::before;
  std::deque<std::packaged_task<void()>> pending_;
};

}  // namespace fencepost::minibroker::server
