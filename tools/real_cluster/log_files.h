// Reads and cuts the partition logs in a real broker's data directory.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include "protocol/base/result.h"
#include "protocol/topic_partition.h"

namespace fencepost::kafka {

// The end offset of each partition, without the cluster's metadata log.
std::map<TopicPartition, std::int64_t> log_end_offsets(const std::filesystem::path& data);

// Removes the batch that holds `offset` and all later ones. The broker must be down, and rebuilds
// its indexes and producer state when it starts. Error io.
Result<void> cut_log(const std::filesystem::path& data, const TopicPartition& partition,
                     std::int64_t offset);

}  // namespace fencepost::kafka
