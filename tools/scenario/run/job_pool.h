// Decides which of many jobs may start on a cluster whose limits they share. A job that a limit has
// refused runs once more, alone. It has no threads or locks of its own.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

namespace fencepost::scenario {

class JobPool {
 public:
  struct Job {
    std::size_t index = 0;
    bool is_alone = false;  // its second and last attempt
    std::size_t width = 0;  // how many could run at once during its first attempt
  };

  JobPool(std::size_t count, std::size_t width) : count_(count), width_(width) {}

  // Nothing if no job may start before another one has ended.
  std::optional<Job> start();
  // Returns whether this result is final. If running alone has helped, only half as many jobs run
  // at once from then on.
  bool end(const Job& job, bool was_refused);
  [[nodiscard]] bool is_done() const {
    return next_ == count_ && running_ == 0 && refused_.empty();
  }

 private:
  std::size_t count_;
  std::size_t width_;
  std::size_t next_ = 0;
  std::size_t running_ = 0;
  std::vector<Job> refused_;  // the first stays here while it runs alone
};

}  // namespace fencepost::scenario
