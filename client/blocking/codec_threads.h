// The threads on which one blocking client compresses. One starts only when a job finds all others
// busy, so a quiet producer has none.
#pragma once

#include <asio/any_io_executor.hpp>
#include <memory>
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
  // No job starts or reports afterwards. It does not wait for a running one, which can take
  // seconds.
  void stop();

 private:
  struct Queue;

  std::shared_ptr<Queue> queue_;
  std::size_t threads_max_;
  std::vector<std::thread> threads_;  // under the queue's lock
};

}  // namespace fencepost::client
