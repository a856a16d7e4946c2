// The options of `fencepost torture`, and the command line that they give each worker.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/cli/cluster_command.h"
#include "tools/scenario/guest/guest_command.h"
#include "tools/torture/input.h"
#include "tools/torture/setup.h"
#include "tools/torture/simulated.h"
#include "tools/torture/topics.h"

namespace fencepost::tools {

struct TortureOptions {
  ClusterOptions cluster;
  std::string duration = "60s";
  std::string protocol = "handover";
  std::string fence = "generation";
  std::string log_folder;
  std::uint64_t seed = 1;
  int workers = 3;
  int partitions = 4;
  int replicas = 0;  // 0: what suits the cluster
  int keys = 20;
  int events_per_second = 200;
  std::string program;  // empty: `fencepost worker`
  SimulatedTorture simulated;
  bool has_output = false;                  // a program is then the sessions example
  std::int64_t quota_bytes_per_second = 0;  // 0: none
  GuestOptions guest;

  void add_to(CLI::App& torture);
};

// Error invalid_argument if the producer settings do not fit each other.
Result<TortureInput> input_of(const TortureOptions& options, const ClusterCommand& command);

std::vector<std::string> worker_arguments(const TortureOptions& options,
                                          const TortureTopics& topics,
                                          const TortureTimeouts& timeouts,
                                          const client::Address& proxy);

}  // namespace fencepost::tools
