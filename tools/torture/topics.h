// The topics of a torture: made, filled with events, and read back whole.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "client/producer/transactional_producer.h"
#include "client/routing/cluster_client.h"
#include "tools/torture/output_claims.h"

namespace fencepost::tools {

struct TortureTopics {
  std::string input;
  std::string snapshots;
  std::string group;
  int partitions = 4;
  int replicas = 1;
  std::string output = {};  // empty: none. With one, each key's events go to one partition
};

struct TortureInput {
  std::uint64_t seed = 1;
  std::uint64_t keys = 20;
  int events_per_second = 200;
  // The events are then small and their keys uniform, so that the workers' writes fill the quota.
  bool is_under_quota = false;
};

// Events for random keys, so many times a second, until `should_stop`; how many were acknowledged.
client::Task<std::int64_t> produce_events(client::ClusterClient& cluster,
                                          asio::any_io_executor executor, TortureTopics topics,
                                          TortureInput input, const bool* should_stop);
// Whether the group has committed the end of every input partition; false too when nobody says so.
asio::awaitable<bool> is_read_to_end(client::ClusterClient& cluster, TortureTopics topics,
                                     std::function<bool()> should_stop);
// Everything that is committed, and the group's offset. Waits for open transactions.
client::Task<SeenPartition> read_partition(client::ClusterClient& cluster, TortureTopics topics,
                                           int partition);
// All committed records of the output topic, partition by partition.
client::Task<std::vector<SeenOutput>> read_output(client::ClusterClient& cluster,
                                                  TortureTopics topics);

}  // namespace fencepost::tools
