// The threads on which one blocking client compresses. One starts only when a job finds all others
// busy, so a quiet producer has none.
#pragma once

#include <asio/any_io_executor.hpp>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

#include "client/producer/codec_workers.h"

namespace fencepost::client {

class CodecThreads final : public CodecWorkers {
 public:
  explicit CodecThreads(asio::any_io_executor executor);
  ~CodecThreads() override { stop(); }

  void submit(Job job) override;
  [[nodiscard]] std::size_t job_bytes_min() const override { return std::size_t{8} << 10; }
  // Waits for the running jobs, and starts no other.
  void stop();

 private:
  void serve();

  asio::any_io_executor executor_;
  std::size_t threads_max_;
  std::mutex mutex_;
  std::condition_variable has_news_;
  std::deque<Job> jobs_;
  std::vector<std::thread> threads_;
  std::size_t busy_ = 0;
  bool is_stopped_ = false;
};

}  // namespace fencepost::client
