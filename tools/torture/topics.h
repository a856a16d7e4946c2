// The topics of a torture: their names, and how they are read back whole.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <map>
#include "client/routing/cluster_client.h"
#include "tools/torture/output_claims.h"

namespace fencepost::tools {

struct TortureTopics {
  std::string input;
  std::string snapshots;
  std::string group;
  int partitions = 4;
  int replicas = 0;         // 0: what suits the cluster
  std::string output = {};  // empty: none. With one, each key's events go to one partition
  std::map<std::string, std::string> config = {};  // of --topic-config

  [[nodiscard]] std::vector<std::string> names() const {
    return output.empty() ? std::vector{input, snapshots} : std::vector{input, snapshots, output};
  }
};

// Whether the group has committed the end of every input partition; false too when nobody says so.
asio::awaitable<bool> is_read_to_end(client::ClusterClient& cluster, TortureTopics topics,
                                     std::function<bool()> should_stop);
// Whether the group's offset in each input partition is above the given one.
asio::awaitable<bool> has_committed_past(client::ClusterClient& cluster, TortureTopics topics,
                                         std::vector<std::int64_t> offsets);
// Everything that is committed, and the group's offset. Waits for open transactions.
client::Task<SeenPartition> read_partition(client::ClusterClient& cluster, TortureTopics topics,
                                           int partition);
// All committed records of the output topic, partition by partition.
client::Task<std::vector<SeenOutput>> read_output(client::ClusterClient& cluster,
                                                  TortureTopics topics);

}  // namespace fencepost::tools
