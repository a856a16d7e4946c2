// The options of one partition's work, which every room below partition/ reads.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "client/consumer/fetcher.h"
#include "fencing/input_partitioner.h"
#include "fencing/partition_owner.h"
#include "fencing/processor.h"
#include "fencing/time/partition_time.h"

namespace fencepost::fencing {

class Workers;

// How often a Processor looks its topics up again, and a quiet partition repeats its watermark.
inline constexpr Duration lookup_interval = std::chrono::seconds(30);

// See ProcessorOptions for the fields of the same names.
struct PartitionTaskOptions {
  PartitionOwnerOptions owner;  // the task sets its callbacks and its commit interval
  Fold fold;
  SourceInValue source_in_value;
  FlushPolicy flush;
  Duration fetch_wait = milliseconds(100);
  LogCallback log = [](LogLevel, const std::string&) {};
  ContextFold context_fold = {};  // instead of `fold`
  TimerCallback on_timer = {};
  CommitHook before_commit = {};
  BadRecordPolicy on_bad_record = BadRecordPolicy::stop;
  std::string dead_letters = {};
  std::optional<Duration> recovery_timeout = std::nullopt;
  // Its wait is `fetch_wait`, and its size for one partition is owner.recovery.fetch_bytes_max.
  client::FetcherOptions fetcher = {};
  TimePolicy time = {};
  EventTimeFunction event_time = {};
  // Gets the event behind each line that a partition or the TopicWatch logs.
  EventCallback on_event = [](const ProcessorEvent&) {};
  std::size_t uncommitted_bytes_max = std::size_t{64} << 20;  // buffer.memory
  std::shared_ptr<Workers> workers = nullptr;  // default: one, on the task's own executor
  std::shared_ptr<const Deployment> deployment = {};
  std::vector<std::string> accepted_changes = {};  // deployment.accept
  // New keys must fit one of these; empty: they are not checked.
  std::vector<InputPartitioner> input_partitioners = {default_partitioners.begin(),
                                                      default_partitioners.end()};
};

}  // namespace fencepost::fencing
