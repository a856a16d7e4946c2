// The fold of `fencepost worker` in an AsyncProcessor that flushes at once.
#pragma once

#include "fencing/async_processor.h"
#include "fencing/example/tally.h"

namespace fencepost::tests {

inline fencing::AsyncProcessorOptions tally_worker(const std::string& snapshot_topic,
                                                   Duration commit_interval,
                                                   fencing::PartitionOwnerOptions owner = {}) {
  fencing::AsyncProcessorOptions options;
  options.task.fold = fencing::example::fold_tally;
  options.task.source_in_value = fencing::example::source_in_tally;
  options.task.flush = {
      .interval = Duration(), .keys_max = owner.cap, .offset_interval = commit_interval};
  options.task.input_partitioners.clear();  // the tests choose each record's partition
  options.task.owner = std::move(owner);
  options.task.owner.snapshots.topic = snapshot_topic;
  return options;
}

}  // namespace fencepost::tests
