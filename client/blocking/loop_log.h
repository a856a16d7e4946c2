// Remembers where the application's loops over a consumer's batches have stopped. Without it, a
// commit would include the records after a `break` or an exception. Any thread may run such a loop,
// and the batch may be gone by the time of the commit.
#pragma once

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <vector>

#include "client/blocking/checkpoint.h"
#include "client/blocking/monitor.h"
#include "client/loop_iterator.h"

namespace fencepost::client {

class LoopLog;

// Where the records of a batch came from.
struct BatchSource : std::enable_shared_from_this<BatchSource> {
  // Consecutive records of one partition.
  struct Run {
    std::shared_ptr<Checkpoint> checkpoint;
    std::size_t end_index = 0;
    Checkpoint::Delivery delivery;
  };

  std::weak_ptr<LoopLog> log;
  std::vector<Run> runs;
  std::atomic<bool> skips_rest = false;
};

class LoopLog {
 public:
  struct Unfinished {
    std::int64_t offset = 0;  // the first of its partition
    bool is_in_hand = false;  // the loop has stopped at this record
    bool has_failed = false;  // by an exception, and no later loop may have handled it
  };
  using Partitions = std::map<const Checkpoint*, Unfinished>;

  explicit LoopLog(std::shared_ptr<Monitor> monitor) : monitor_(std::move(monitor)) {}

  // Loops that start from now on do not count for the batches of polls before this event.
  void finish_batches(std::uint64_t poll) { first_open_poll_ = poll; }
  // Returns what the loops that were left early have not finished, and forgets them.
  Partitions take_left();
  // The same for one partition without forgetting, and also for the loops that this thread is in.
  [[nodiscard]] std::optional<std::int64_t> first_unfinished(const Checkpoint& checkpoint) const;
  // The application has said where this partition continues, whatever its loops so far have done.
  void note_seek(const Checkpoint& checkpoint);
  // The application commits this offset. That finishes the record in hand if the offset passes it,
  // but after the loop only if it is the next one.
  void note_offset(Checkpoint& checkpoint, std::int64_t offset) const;

 private:
  friend struct BatchPass;
  struct Pass : BatchPass {
    std::shared_ptr<LoopLog> log;  // until it is left
    std::shared_ptr<const BatchSource> source;
    std::uint64_t thread = 0;
    int exceptions = std::uncaught_exceptions();
    bool has_thrown = false;
    bool is_followed = false;  // by another loop
    std::set<const Checkpoint*> sought;

    [[nodiscard]] bool is_left() const { return log == nullptr; }
    [[nodiscard]] bool is_like(const Pass& it) const {
      return source == it.source && thread == it.thread;
    }
    // They begin with the run of the record in hand.
    [[nodiscard]] std::span<const BatchSource::Run> open_runs() const;
    void add_unfinished(Partitions& partitions, const Checkpoint* only = nullptr) const;
  };

  // Whether it was left early, or is a loop in which this thread is now.
  [[nodiscard]] bool counts(const Pass& pass) const {
    return pass.is_left() || (pass.thread == monitor_->current_thread()->number && pass.is_loop);
  }

  const std::shared_ptr<Monitor> monitor_;
  std::atomic<std::uint64_t> first_open_poll_ = 0;
  mutable std::mutex mutex_;
  std::list<Pass> passes_;
};

}  // namespace fencepost::client
