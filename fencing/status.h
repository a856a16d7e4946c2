// A copy of what a Processor is doing, for health checks and metrics.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "fencing/events.h"

namespace fencepost::fencing {

enum class PartitionPhase {
  recovering,  // being taken over
  running,
  stalled,  // has work, and has made no progress for some time; it keeps retrying
  paused,   // at a bad record
  failed,   // the reason why the Processor stops
  blocked,  // at a record or timer whose call has thrown RetryLater; it keeps trying
};

enum class ProcessorPhase {
  starting,  // waiting for a broker, or for the start of its topology
  joining,   // waiting for the group, without partitions
  running,   // also as a standby to which the group has assigned nothing
  stalled,   // without partitions, and unable to start or join for some time
  stopped,
};

std::string_view to_string(PartitionPhase phase);
std::string_view to_string(ProcessorPhase phase);

struct PartitionStatus {
  std::int32_t partition = 0;
  PartitionPhase phase = PartitionPhase::recovering;
  std::int64_t committed_offset = -1;  // -1 until it has been taken over
  std::int64_t lag = -1;               // the input's high watermark minus that offset; -1: unknown
  std::int64_t recovery_lag = 0;       // offsets of the snapshot partition that are left to read
  std::int64_t keys = 0;
  bool is_verified = false;  // the takeover confirmed the state by its checksum, or it was new
  std::string last_error;    // stays after the problem has passed; the diagnosis of a stall
  std::int64_t watermark_ms = -1;  // in event time, as committed; -1 without one
  // Why wrong clocks or an upstream stage keep timers waiting or fire them at once; otherwise
  // empty.
  std::string clock_problem = {};
  EventCause last_cause = EventCause::none;  // of last_error
  std::int64_t late_records = 0;             // committed since the partition came to this instance
  std::int64_t state_bytes = 0;  // an estimate of the memory of its keys, states and timers
  // With time.upstream.groups, where the lowest watermark comes from. The partition is -1 if that
  // group has sent nothing yet.
  std::string slowest_upstream_group = {};
  std::int32_t slowest_upstream_partition = -1;
};

struct ProcessorStatus {
  ProcessorPhase phase = ProcessorPhase::starting;
  std::vector<PartitionStatus> partitions;  // those assigned, in ascending order
  std::string last_error;                   // of the group or the connections

  // False if it has stopped, or if it or a partition needs attention.
  [[nodiscard]] bool is_healthy() const {
    return phase != ProcessorPhase::stalled && phase != ProcessorPhase::stopped &&
           std::ranges::all_of(partitions, [](const PartitionStatus& it) {
             return it.clock_problem.empty() &&
                    (it.phase == PartitionPhase::recovering || it.phase == PartitionPhase::running);
           });
  }
};

}  // namespace fencepost::fencing
