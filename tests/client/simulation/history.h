// What the programs of one run did and were told. The checker compares it with the logs.
#pragma once

#include <mutex>

#include "client/records.h"
#include "client/status.h"
#include "tests/client/simulation/plan.h"
#include "tools/simulation/faults/injector.h"
#include "tools/simulation/host/process.h"

namespace fencepost::simulation::workload {

// Its index is its id, which travels in the record's last header.
struct Sent {
  std::string topic;
  std::uint64_t digest = 0;
  int writer = 0;  // one thread's use of one Producer
  std::optional<std::size_t> transaction;
  bool is_probe = false;
  std::optional<client::Status> result;
  std::int32_t partition = -1;
  std::int64_t offset = -1;
};

enum class Ending { not_committed, unknown, committed };

// Where a reader stands in a partition, as far as the application can tell.
struct Position {
  std::int64_t offset = -1;          // -1: unknown
  std::optional<std::size_t> after;  // the id of the record before it, unless it was sought
};

struct Read {
  const Program* reader = nullptr;
  Instant time{};
  TopicPartition partition;
  std::int64_t offset = 0;
  std::size_t id = 0;
  Position from;
};

struct ObservedOffset {
  Instant time{};
  std::string group;
  TopicPartition partition;
  std::int64_t offset = 0;
  std::size_t log = 0;  // which of the partition's logs was current
};

// Of the current life of a program.
struct Standing {
  std::set<std::string> topics;
  std::map<TopicPartition, Position> owned;
  std::set<TopicPartition> probed;  // where it has read a probe
  bool has_committed = false;       // since the calm began
  bool is_ready = true;             // by its last health(), if any
  int rewinds_allowed = 0;          // by its seeks and assignments
  // From the wire, in a simulated run.
  std::optional<Instant> confirmed_at;  // as a member, by the coordinator
  std::optional<bool> has_left;
  bool is_joining = false;  // from its JoinGroup until a SyncGroup response
};

// The programs make random calls, then only work while nothing new goes wrong, and then close.
enum class Phase { random_calls, calm, closing };

// The property that an offset of a deleted topic is not used for its successor.
inline constexpr const char* recreated = "offset in a recreated topic";

// The loops whose result must be exact, or refused.
inline constexpr const char* left_batch_path = "a consumer leaves its loop, and goes on";
inline constexpr const char* left_transaction_path = "a relay leaves its loop, and commits";
inline constexpr const char* left_handler_path = "a session's handler leaves its loop";
inline constexpr const char* refused_seek_path = "a relay's warm-up is refused at its seek";
inline constexpr const char* warm_commit_path = "a relay commits while it warms a cache";
inline constexpr const char* warm_abort_path = "a relay aborts after it has sought back";
inline constexpr const char* read_past_path = "a relay reads from the start past its offset";
inline constexpr const char* dead_letter_path = "a relay sends a dead letter after its abort";

inline constexpr const char* refused_commit_path = "a rebalance refuses a cooperative commit";

struct History {
  const Plan& plan;
  // `property` names the kind of violation.
  std::function<void(const std::string& property, const std::string& text)> violate = {};
  // Ends the run without a verdict, because of harm that Kafka permits.
  std::function<void(const std::string& harm)> permit = {};
  std::function<void(const std::string&)> trace = {};
  std::function<Instant(Instance&)> held_until = {};  // by a freeze or a stall
  std::mutex* mutex = nullptr;  // real threads hold it, except while they wait
  Duration slack = milliseconds(50);

  Phase phase = Phase::random_calls;
  std::set<TopicPartition> available = {};  // in the calm
  std::deque<Sent> sent = {};
  std::deque<Ending> transactions = {};
  std::deque<Read> reads = {};
  std::deque<ObservedOffset> offsets = {};
  std::map<std::string, std::shared_ptr<Standing>> standings = {};
  std::set<TopicPartition> acknowledged_probes = {};
  std::set<std::string> paths = {};
  std::optional<Instant> calm_faults_added_at = {};
  bool has_bad_offset = false;  // a session has stopped for an offset that its log does not have
  int writers = 0;
  std::uint64_t lives = 0;
};

// Whether the coordinator refuses a commit that way while the next generation is on its way.
inline bool is_of_rebalance(protocol::ErrorCode code) {
  return code == protocol::ErrorCode::illegal_generation ||
         code == protocol::ErrorCode::rebalance_in_progress;
}

// Runs one life of a program.
void run_program(History& history, const Program& program, Instance& instance);
// What has not made progress since the calm began; empty if everything has.
std::string missing_progress(const History& history);
void check_against_logs(History& history, const PartitionLogs& logs);

}  // namespace fencepost::simulation::workload
