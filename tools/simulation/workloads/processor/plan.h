// Everything that a seed decides before a run: the world and the faults. Removing a fault changes
// no other draw, which is what makes shrinking work.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/topic_partition.h"
#include "tools/simulation/faults/script.h"
#include "tools/simulation/host/surroundings.h"
#include "tools/simulation/simulation.h"

namespace fencepost::simulation {

inline constexpr const char* input_topic = "in";
inline constexpr const char* snapshot_topic = "state";
inline constexpr const char* output_topic = "simulation-output";
inline constexpr const char* journal_topic = "simulation-journal";
inline constexpr const char* dead_letter_topic = "simulation-dead-letters";
inline constexpr int output_partitions = 2;
inline constexpr const char* group_id = "g";
inline constexpr Duration broker_request_timeout = std::chrono::seconds(5);
inline constexpr Duration worker_request_timeout = std::chrono::seconds(2);
// Faults begin, and most of the input arrives, within this time.
inline constexpr Duration fault_window = std::chrono::seconds(10);
inline constexpr std::size_t small_message_bytes = 1'000;  // as max.message.bytes
inline constexpr int small_fetch_bytes = 900;              // as fetch.max.bytes
// A workload with a larger record runs without quotas and without a small max.message.bytes.
inline constexpr std::size_t workload_record_bytes_max = 300;

// The `choice` of a fault that writes one.
enum class BadRecord { throws, large_state, large_output, timer_throws };

// What is tried once all input is folded. Each but the first ends with a restart of all workers.
enum class Epilogue {
  none,
  restart,
  idleness,          // no input for longer than offsets and transactional ids are kept
  no_coordinator,    // a worker starts while its group has no coordinator
  blocked_recovery,  // a worker starts behind a transaction that stays open
  old_offset,        // the group's offset is set back to an earlier commit, checksum included
  long_stop,         // offsets and tombstones expire, and retention deletes input
};

struct Plan {
  std::uint64_t seed = 0;
  minibroker::Era era;
  std::string protocol;            // handover, eager, cooperative or consumer
  bool has_eager_members = false;  // beside those with handover, as during an upgrade
  bool has_outages = false;        // in which the application throws RetryLater
  int workers = 2;
  int partitions = 1;
  int replicas = 1;
  bool has_static_members = false;
  bool has_hasty_leader = false;  // a cooperative leader reassigns without waiting for revocation
  bool has_transactional_input = false;
  bool has_small_fetches = false;
  bool compacts = false;
  bool expires_ids = false;
  bool expires_offsets = false;
  fencing::FlushPolicy flush;
  int threads = 1;
  Duration step_cost_max{};  // of a fold, a timer or a hook
  bool has_small_budget = false;
  std::vector<Fault> faults;
  bool has_sasl = false;
  // From selected_plan(), for a workload without a generator of its own.
  protocol::CompressionType input_codec = protocol::CompressionType::none;
  protocol::CompressionType worker_codec = protocol::CompressionType::none;
  // From add_conditions().
  bool has_output = false;
  bool mostly_looks_up = false;  // most records have output, and change no state
  bool has_timers = false;
  bool has_workload_timers = false;
  fencing::TimePolicy time;
  std::set<std::string> output_topics;
  bool has_quotas = false;
  bool has_small_messages = false;
  bool adds_partition = false;
  fencing::BadRecordPolicy on_bad_record = fencing::BadRecordPolicy::stop;
  fencing::SafetyPolicy safety;
  Epilogue epilogue = Epilogue::none;
};

bool has_fault(const Plan& plan, FaultKind kind, std::string_view topic = {});
inline bool has_commit_hook(const Plan& plan) {
  return has_fault(plan, FaultKind::flaky_hook) || has_fault(plan, FaultKind::failing_hook);
}
inline bool has_journal(const Plan& plan) {
  return plan.has_timers && !plan.time.is_event_time;
}
// At the start. The journal grows with the input only where no broker fails: one that is cut off
// would deny the new partition for longer than a Processor waits for it.
inline int journal_partitions(const Plan& plan) {
  return plan.partitions + (plan.adds_partition && plan.replicas > 1 ? 1 : 0);
}
inline bool has_size_limits(const Plan& plan) {
  return plan.has_quotas || plan.has_small_messages;
}

Plan draw_plan(std::uint64_t seed);
// Numbers and appends them, and adds the replicas that they need.
void append_faults(Plan& plan, std::vector<Fault> faults);
// Keeps only those that a replay names.
void select_faults(Plan& plan, const SimulationOptions& options);
Script script_of(const Plan& plan);
fencing::ProcessorOptions processor_options(const Plan& plan, const Surroundings& around,
                                            const std::string& name);
// Draws the time of each step of a process, and so the order of its threads.
std::function<Duration()> step_cost(const Plan& plan, std::uint64_t process_seed);
std::string worker_name(int worker);  // also its client id

std::string describe_world(const Plan& plan);

}  // namespace fencepost::simulation
