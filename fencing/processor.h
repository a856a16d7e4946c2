// Folds an input topic into per-key state, exactly once, with one writer for each partition. This
// is the entry header of fencing/: it needs no coroutine and no Asio. See fencing/README.md.
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fencing/context.h"
#include "fencing/counters.h"
#include "fencing/fold.h"
#include "fencing/safety_policy.h"
#include "fencing/status.h"
#include "fencing/stored_positions.h"
#include "protocol/base/result.h"
#include "protocol/base/time.h"

namespace fencepost::fencing {

enum class Fence {
  generation,  // snapshots and offset in one transaction, fenced by the group's generation
  none,        // no transaction: a stale owner corrupts the state. For demonstrations only
};

enum class LogLevel { info, warning };
using LogCallback = std::function<void(LogLevel level, const std::string& line)>;

// Changed keys are committed when the first of these limits is reached. Flushes are smaller
// when all partitions together reach buffer.memory, and when they come near the transaction
// timeout, as under a producer quota.
struct FlushPolicy {
  Duration interval = std::chrono::milliseconds(100);  // since the oldest uncommitted change
  std::size_t keys_max = 100'000;                      // 0: no limit
  std::size_t bytes_max = std::size_t{16} << 20;       // of changed keys, their states and output
  Duration offset_interval = std::chrono::seconds(5);  // for input that changed no key
};

// Reads, from a snapshot's value, the offset and leader epoch of the last record folded into it.
// Returns nothing for a value that is no snapshot.
using SourceInValue = std::function<std::optional<SnapshotSource>(std::string_view value)>;

// What to do with a record or a timer whose callback throws, or whose snapshot or output a topic
// refuses, for example as too large. Everything before it is committed in each case.
enum class BadRecordPolicy {
  stop,         // run() returns an error that names it
  pause,        // its partition waits until it is next assigned; the others continue
  skip,         // it has no effect, and the log names it
  dead_letter,  // as skip, and it is copied to a topic in the same transaction
};

// Called before a commit of `offset` on an input partition. An error or an exception commits
// nothing: the records since the last commit are folded again, after a pause.
using CommitHook = std::function<Result<void>(std::int32_t partition, std::int64_t offset)>;

class StatusBoard;

// What the start of a Topology has checked and decided.
struct Deployment {
  DeploymentStamp stamp;
  std::map<std::string, std::int32_t> input_partitions;  // by topic; no policy objects to these
  // By group, the partitions that the input had at first. Later ones never start at their end.
  std::map<std::string, std::int32_t> first_partitions = {};
  std::string log_topic = {};  // of its record; empty if only the offsets have the shape
  std::shared_ptr<StatusBoard> start = {};  // the status of a stage until it runs
};

struct ProcessorOptions {
  std::string input;
  std::string snapshots;  // cleanup.policy=compact, with at least as many partitions as the input
  // Kafka client settings as "key=value". bootstrap.servers and group.id are required.
  std::vector<std::string> settings = {};
  std::string settings_file = {};  // a client property file; `settings` override it
  FlushPolicy flush = {};
  SafetyPolicy safety = {};
  LogCallback log = {};  // default: standard error
  // SIGINT and SIGTERM stop run(); a later signal ends it at once. The program's own handlers apply
  // again when the last run() in the process has returned.
  bool stops_on_signals = true;
  // For snapshots written without the fencepost.input header. If unset, they are refused.
  SourceInValue source_in_value = {};
  Fence fence = Fence::generation;
  BadRecordPolicy on_bad_record = BadRecordPolicy::stop;
  std::string dead_letters = {};  // the topic for BadRecordPolicy::dead_letter
  CommitHook before_commit = {};
  // A takeover without progress for this long ends run() with its diagnosis. Default: it retries.
  std::optional<Duration> recovery_timeout = std::nullopt;
  EventTimeFunction event_time = {};  // needs time.mode=event; default: the record's timestamp
  std::shared_ptr<const Deployment> deployment = {};  // set by TopologyRunner; read by run()
};

// The arguments of one Processor in a chain.
struct Stage {
  ProcessorOptions options;
  ContextFold fold;
  TimerCallback on_timer = {};
};

class Processor {
 public:
  Processor(ProcessorOptions options, Fold fold);
  Processor(ProcessorOptions options, ContextFold fold, TimerCallback on_timer);
  // A fold with a context and without timers. What can be a Fold is always taken as one.
  template <class Function>
  requires(!std::convertible_to<Function, Fold> && std::convertible_to<Function, ContextFold>)
      Processor(ProcessorOptions options, Function fold)
      : Processor(std::move(options), ContextFold(std::move(fold)), TimerCallback()) {}
  ~Processor();
  Processor(const Processor&) = delete;
  Processor& operator=(const Processor&) = delete;

  // Processes until stop(), then flushes and leaves the group. Call it once. All callbacks run on
  // this thread; with threads=N also on N-1 others, for different partitions at once.
  // Transient failures are logged and retried without limit. Errors: invalid_argument or io for a
  // wrong setting; cannot_connect when no broker responds within request.timeout.ms of the start;
  // refused for a missing topic or ACL, by the safety policy, or for a bad record; stalled after
  // recovery_timeout; malformed for a foreign snapshot; closed after a second signal; io
  // when memory runs out. The committed state is consistent in every case.
  Result<void> run();
  // May be called from any thread, from the fold, and before run().
  void stop();
  [[nodiscard]] const ProcessorCounters& counters() const;
  // May be called from any thread and at any time, also while a fold is stuck.
  [[nodiscard]] ProcessorStatus status() const;

 private:
  class Runtime;
  std::unique_ptr<Runtime> runtime_;
};

// Runs each Processor on a thread of its own, and stops all of them when one ends. Returns the
// error of the first in the list that has failed.
Result<void> run_together(const std::vector<Processor*>& processors);

}  // namespace fencepost::fencing
