// Folds an input topic into per-key state, exactly once, with one writer for each partition. This
// is the entry header of fencing/: it needs no coroutine and no Asio. See fencing/README.md.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "fencing/fold.h"
#include "fencing/processor/counters.h"
#include "fencing/safety_policy.h"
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

// Changed keys are committed when the first of these limits is reached. A partition's input is not
// read during a flush, so the limits are also the back-pressure.
struct FlushPolicy {
  Duration interval = std::chrono::milliseconds(100);  // since the oldest uncommitted change
  std::size_t keys_max = 100'000;                      // 0: no limit
  std::size_t bytes_max = std::size_t{16} << 20;       // of changed keys and their states
  Duration offset_interval = std::chrono::seconds(5);  // for input that changed no key
};

// Reads, from a snapshot's value, the offset and leader epoch of the last record folded into it.
// Returns nothing for a value that is no snapshot.
using SourceInValue = std::function<std::optional<SnapshotSource>(std::string_view value)>;

struct ProcessorOptions {
  std::string input;
  std::string snapshots;  // cleanup.policy=compact, with at least as many partitions as the input
  // Kafka client settings as "key=value". bootstrap.servers and group.id are required.
  std::vector<std::string> settings = {};
  std::string settings_file = {};  // a client property file; `settings` override it
  FlushPolicy flush = {};
  SafetyPolicy safety = {};
  LogCallback log = {};          // default: standard error
  bool stops_on_signals = true;  // SIGINT and SIGTERM stop run(); a second signal ends it at once
  // For snapshots written without the fencepost.input header. If unset, they are refused.
  SourceInValue source_in_value = {};
  Fence fence = Fence::generation;
};

class Processor {
 public:
  Processor(ProcessorOptions options, Fold fold);
  ~Processor();
  Processor(const Processor&) = delete;
  Processor& operator=(const Processor&) = delete;

  // Processes on this thread until stop(), then flushes and leaves the group. Call it once.
  // Transient failures are logged and retried without limit. Errors: invalid_argument or io for a
  // wrong setting; cannot_connect when no broker responds at the start; refused for a missing topic
  // or ACL, by the safety policy, or after an exception from the fold; malformed for a foreign
  // snapshot; closed after a second signal. The committed state is consistent in every case.
  Result<void> run();
  // May be called from any thread, from the fold, and before run().
  void stop();
  [[nodiscard]] const ProcessorCounters& counters() const;

 private:
  class Runtime;
  std::unique_ptr<Runtime> runtime_;
};

}  // namespace fencepost::fencing
