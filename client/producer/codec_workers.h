// Where a producer compresses, if not on its executor.
#pragma once

#include <cstddef>
#include <functional>

#include "protocol/records/record_batch_builder.h"

namespace fencepost::client {

class CodecWorkers {
 public:
  struct Job {
    // It runs on any thread, without a lock, so it must own what it uses.
    std::function<void(protocol::Codecs&)> work;
    // It runs afterwards on the producer's executor, and never inside submit().
    std::function<void()> done;
  };

  virtual ~CodecWorkers() = default;

  // Jobs may finish in any order, and not at all once the executor has stopped.
  virtual void submit(Job job) = 0;
  // Fewer uncompressed bytes are not worth waking a thread.
  [[nodiscard]] virtual std::size_t job_bytes_min() const = 0;
};

}  // namespace fencepost::client
