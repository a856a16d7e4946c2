// behaviour::leaves_rejected_offsets_pending: an offset that was never written counts as pending.
#pragma once

#include <cstdint>

#include "minibroker/group/offsets/offsets.h"
#include "protocol/error_code.h"

namespace fencepost::minibroker {

// StoredOffset::record_offset of such an offset.
constexpr std::int64_t never_written = -2;
// The producer id under which those of a plain OffsetCommit wait for the partition's next commit.
constexpr std::int64_t plain_committer = -1;

template <class Response>
void stage_rejected_offsets(GroupOffsets& offsets, std::int64_t producer_id,
                            const Response& response) {
  StoredOffset rejected;
  rejected.record_offset = never_written;
  for (const auto& topic : response.topics)
    for (const auto& it : topic.partitions)
      if (it.error_code == protocol::ErrorCode::offset_metadata_too_large)
        offsets.stage(producer_id, {topic.name, it.partition_index}, rejected);
}

}  // namespace fencepost::minibroker
