#include "tools/processor/status_text.h"

#include <nlohmann/json.hpp>

#include "protocol/base/terminal_text.h"
#include "tools/cli/prometheus_text.h"

namespace fencepost::tools::worker {

namespace {

using fencing::PartitionPhase;
using fencing::PartitionStatus;
using StatusJson = nlohmann::ordered_json;

StatusJson known_or_null(std::int64_t number) {
  return number < 0 ? StatusJson() : StatusJson(number);
}

StatusJson text_or_null(const std::string& text) {
  return text.empty() ? StatusJson() : StatusJson(text);
}

std::string partition_metrics(const std::string& input, const fencing::ProcessorStatus& status) {
  const auto gauge = [&](std::string_view name, std::string_view help,
                         auto PartitionStatus::*field) {
    prometheus::Samples samples;
    for (const PartitionStatus& it : status.partitions)
      if (const auto value = static_cast<double>(it.*field); value >= 0)
        samples[prometheus::partition_labels({input, it.partition})] = value;
    return prometheus::gauge(name, help, samples);
  };
  prometheus::Samples phases;
  for (const PartitionStatus& it : status.partitions)
    for (const PartitionPhase phase :
         {PartitionPhase::recovering, PartitionPhase::running, PartitionPhase::stalled,
          PartitionPhase::paused, PartitionPhase::failed, PartitionPhase::blocked}) {
      const std::string label = ",phase=\"" + std::string(to_string(phase)) + "\"";
      phases[prometheus::partition_labels({input, it.partition}, label)] =
          it.phase == phase ? 1 : 0;
    }
  return prometheus::gauge("worker_partition_phase", "1 for the current phase.", phases) +
         gauge("worker_partition_lag", "High watermark minus committed offset.",
               &PartitionStatus::lag) +
         gauge("worker_partition_committed_offset", "Committed input offset.",
               &PartitionStatus::committed_offset) +
         gauge("worker_partition_recovery_lag", "Snapshot offsets left to read in a takeover.",
               &PartitionStatus::recovery_lag) +
         gauge("worker_partition_keys", "Keys with a state.", &PartitionStatus::keys) +
         gauge("worker_partition_verified", "1 if the takeover verified the state.",
               &PartitionStatus::is_verified);
}

}  // namespace

std::string status_json(const fencing::ProcessorStatus& status) {
  StatusJson partitions = StatusJson::array();
  for (const PartitionStatus& it : status.partitions)
    partitions.push_back(
        {{"partition", it.partition},
         {"phase", to_string(it.phase)},
         {"committedOffset", known_or_null(it.committed_offset)},
         {"lag", known_or_null(it.lag)},
         {"recoveryLag", it.recovery_lag},
         {"keys", it.keys},
         {"isVerified", it.is_verified},
         {"lastError", text_or_null(it.last_error)},
         {"watermarkMs", known_or_null(it.watermark_ms)},
         {"clockProblem", text_or_null(it.clock_problem)},
         {"lateRecords", it.late_records},
         {"stateBytes", it.state_bytes},
         {"slowestUpstreamGroup", text_or_null(it.slowest_upstream_group)},
         {"slowestUpstreamPartition", known_or_null(it.slowest_upstream_partition)}});
  const StatusJson json{{"isHealthy", status.is_healthy()},
                        {"phase", to_string(status.phase)},
                        {"lastError", text_or_null(status.last_error)},
                        {"partitions", std::move(partitions)}};
  return escape_json_controls(json.dump(-1, ' ', false, StatusJson::error_handler_t::replace)) +
         "\n";
}

std::string status_metrics(const std::string& input, const fencing::ProcessorStatus& status,
                           const fencing::ProcessorCounters& counters) {
  std::string text = prometheus::gauge("worker_healthy", "0 if the worker needs attention.",
                                       prometheus::unlabelled(status.is_healthy())) +
                     partition_metrics(input, status);
  const auto add = [&text](const std::string& name, std::string_view help, std::int64_t value) {
    text += prometheus::counter("worker_" + name + "_total", help, prometheus::unlabelled(value));
  };
  add("records", "Folded records, including repeats after a failure.", counters.records);
  add("snapshots", "Committed snapshots and tombstones.", counters.snapshots);
  add("outputs", "Committed output records and dead letters.", counters.outputs);
  add("bad_records", "Records that were skipped or written as dead letters.", counters.bad_records);
  add("late_records", "Committed records that were behind the watermark.", counters.late_records);
  add("flushes", "Committed transactions with records.", counters.flushes);
  add("failed_flushes", "Transactions that were fenced or aborted, or got no response.",
      counters.fenced_by_group + counters.fenced_by_producer + counters.aborted +
          counters.unknown_outcomes);
  add("shrunk_flushes", "Slow flushes that lowered the size limit.", counters.shrunk_flushes);
  add("takeovers", "Completed takeovers.", counters.takeovers);
  add("failed_takeovers", "Attempts at a takeover that failed.", counters.failed_takeovers);
  add("unverified_takeovers", "Takeovers whose state could not be verified.",
      counters.unverified_takeovers);
  add("state_mismatches", "Takeovers that found snapshots lost.", counters.state_mismatches);
  return text;
}

}  // namespace fencepost::tools::worker
