// A follower's side of its fetch session with one leader (KIP-227). After any error the follower
// drops the session and sends a full Fetch.
#pragma once

#include <cstdint>
#include <set>

#include "minibroker/log/fetch_session.h"
#include "protocol/topic_partition.h"

namespace fencepost::minibroker {

struct FollowerSession {
  std::int32_t id = 0;                    // 0: the next Fetch is a full one
  std::int32_t epoch = 0;                 // of the next Fetch
  std::set<TopicPartition> changed = {};  // since the last Fetch, which the next one must name
  std::set<TopicPartition> deleted = {};  // likewise, which the next one must forget

  // Follows the session id of a response.
  void go_on(std::int32_t session_id) {
    id = session_id;
    epoch = id == 0 ? 0 : next_session_epoch(epoch);
  }
};

}  // namespace fencepost::minibroker
