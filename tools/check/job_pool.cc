#include "tools/check/job_pool.h"

#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>
#include <csignal>

namespace fencepost::check {

JobPool::JobPool() : signals_(context_, SIGINT, SIGTERM) {
  if (std::signal(SIGHUP, SIG_IGN) != SIG_IGN) signals_.add(SIGHUP);  // respects nohup
  signals_.async_wait([this](std::error_code error, int) {
    if (error) return;
    is_interrupted_ = true;
    cancel_all();
  });
}

std::stop_source JobPool::start(Job job) {
  const int id = ++job_count_;
  threads_[id] = std::jthread([this, id, work = std::move(job)](const std::stop_token& stop) {
    asio::post(context_, [this, id, completion = work(stop)] {
      threads_.erase(id);
      completion();
    });
  });
  return threads_[id].get_stop_source();
}

void JobPool::cancel_all() {
  for (auto& [id, thread] : threads_) thread.request_stop();
}

void JobPool::wait() {
  context_.restart();
  const auto guard = asio::make_work_guard(context_);
  context_.run_one_for(std::chrono::milliseconds(50));
}

}  // namespace fencepost::check
