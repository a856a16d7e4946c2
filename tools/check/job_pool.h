// Runs jobs side by side, one thread each, and stops them on SIGINT, SIGTERM or SIGHUP.
#pragma once

#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>
#include <functional>
#include <map>
#include <thread>

namespace fencepost::check {

class JobPool {
 public:
  // Runs on the thread that calls wait(), after its job has returned it.
  using Completion = std::function<void()>;
  using Job = std::function<Completion(const std::stop_token&)>;

  JobPool();

  // Returns the means to cancel the job.
  std::stop_source start(Job job);
  void cancel_all();
  // Handles a completion or a signal, or returns after a short time.
  void wait();

  [[nodiscard]] std::size_t size() const { return threads_.size(); }
  [[nodiscard]] bool is_interrupted() const { return is_interrupted_; }

 private:
  asio::io_context context_;
  asio::signal_set signals_;
  std::map<int, std::jthread> threads_;
  int job_count_ = 0;
  bool is_interrupted_ = false;
};

}  // namespace fencepost::check
