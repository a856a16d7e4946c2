// Where a Processor's threads post its status for others. A stall is computed when the board
// is read, so it shows even while one of them is stuck.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/status.h"
#include "protocol/base/time.h"

namespace fencepost::fencing {

class StatusBoard {
 public:
  static constexpr Duration stall_time = std::chrono::seconds(30);

  struct Row {
    PartitionStatus status;
    std::optional<Instant> stalls_at;  // unless there is progress; nothing while it has no work
    std::string flush_failure = {};    // if not empty, the partition is stalled for this reason
    std::string_view awaited = "the takeover";  // a literal; explains a stall without a warning
    bool has_new_error = false;                 // status.last_error is newer than the last progress
  };

  // Application code that has a worker.
  struct Call {
    std::string_view name;  // a literal
    std::int32_t partition = 0;
    Instant since{};
  };

  void post(const Row& row);
  // A call that lasts stalls its partition, and all of them if every worker has such a call.
  void begin_call(const Call& call);
  void end_call(std::int32_t partition);
  void set_workers(int count);
  void remove(std::int32_t partition);
  // `starting` and `joining` become `stalled` at `stalls_at`.
  void set_phase(ProcessorPhase phase, std::optional<Instant> stalls_at = std::nullopt);
  void set_error(std::string text);

  [[nodiscard]] ProcessorStatus read(Instant now) const;
  // Whether a call that began before that time has not returned.
  [[nodiscard]] bool has_call_before(Instant time) const;
  // Whether the state of all partitions has lost a quarter, and at least 8 MiB, of its peak since
  // this last returned true.
  bool has_state_shrunk();
  // post() calls it each time that the state has grown by another MiB. Set it before any post().
  void watch_growth(std::function<void()> on_growth) { on_growth_ = std::move(on_growth); }

 private:
  mutable std::mutex mutex_;
  ProcessorPhase phase_ = ProcessorPhase::starting;
  std::optional<Instant> stalls_at_;
  std::string last_error_;
  std::map<std::int32_t, Call> calls_;
  int workers_ = 1;
  std::int64_t state_bytes_ = 0;
  std::int64_t peak_state_bytes_ = 0;
  std::int64_t watched_state_bytes_ = 0;  // the lowest since the last call of on_growth_
  std::function<void()> on_growth_;
  std::map<std::int32_t, Row> rows_;
};

}  // namespace fencepost::fencing
