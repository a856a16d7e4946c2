// Everything that a seed decides before a run: the world and the faults. Removing a fault changes
// no other draw, which is what makes shrinking work.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "minibroker/settings.h"
#include "protocol/api.h"
#include "protocol/topic_partition.h"
#include "tools/simulation/simulation.h"

namespace fencepost::simulation {

inline constexpr const char* input_topic = "in";
inline constexpr const char* snapshot_topic = "state";
inline constexpr const char* group_id = "g";
inline constexpr int broker_count = 3;
inline constexpr Duration broker_request_timeout = std::chrono::seconds(5);
inline constexpr Duration worker_request_timeout = std::chrono::seconds(2);
// Faults begin, and most of the input arrives, within this time.
inline constexpr Duration fault_window = std::chrono::seconds(10);

enum class FaultKind {
  // Of a worker.
  pause_worker,
  kill_worker,
  restart_worker,
  cut_off_worker,
  // Of one of its messages.
  hold_request,
  hold_response,
  lose_request,
  lose_response,
  duplicate_request,
  error_response,
  // Of a broker.
  hold_markers,
  crash_broker,
  pause_broker,
  isolate_broker,
  elect,
  // Of a partition.
  foreign_transaction,
  lose_input_tail,
  lose_snapshot_tail,
  // Of all workers, for longer than the offsets' retention.
  outage,
};
inline constexpr int fault_kind_count = static_cast<int>(FaultKind::outage) + 1;

struct Fault {
  int number = 0;
  FaultKind kind = FaultKind::pause_worker;
  Duration start{};
  Duration duration{};
  int worker = 0;
  int broker = 1;
  TopicPartition partition;
  std::optional<protocol::ApiKey> trigger;  // waits for the worker's next request of this API
  std::optional<protocol::ApiKey> until;    // after its duration, lasts until the next of this API
  std::string_view cut_point;               // of a crash; empty: at once
};

struct Plan {
  std::uint64_t seed = 0;
  minibroker::Era era;
  std::string protocol;  // eager, cooperative or consumer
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
  std::vector<Fault> faults;
};

Plan draw_plan(std::uint64_t seed);
minibroker::ClusterSettings cluster_settings(const Plan& plan);
fencing::ProcessorOptions processor_options(const Plan& plan, int worker);
std::string worker_name(int worker);  // also its client id

std::string describe_world(const Plan& plan);
std::string_view to_string(FaultKind kind);
std::string to_string(const Fault& fault);

}  // namespace fencepost::simulation
