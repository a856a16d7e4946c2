// What only some Kafka releases do, bugs included. Ask with era.has(behaviour::name). Behaviours
// that a setting or a test can switch are members of Era instead.
#pragma once

#include <cstddef>

#include "minibroker/releases.h"

namespace fencepost::minibroker {

struct Behaviour {
  std::size_t first_release = 0;
  std::size_t last_release = newest_release;

  [[nodiscard]] constexpr bool holds_in(std::size_t release) const {
    return release >= first_release && release <= last_release;
  }
};

namespace behaviour {

// ---- transactions

// KAFKA-20734: the coordinator takes a leaderless partition for deleted, and skips its marker.
constexpr Behaviour drops_markers_without_leader{release_4_3};
// KIP-939: InitProducerId v6 and the ACL operation TWO_PHASE_COMMIT.
constexpr Behaviour has_two_phase_commit{release_4_1};

// ---- logs

// ---- groups

// ---- administration

// Later releases are emulated in KRaft mode.
constexpr Behaviour uses_zookeeper{release_2_8, release_2_8};
// A reassignment waits for every target replica to be in sync, not only for the added ones.
constexpr Behaviour reassignment_awaits_all_replicas{release_3_8, release_4_2};
constexpr Behaviour shrinking_reassignment_awaits_all_replicas{release_3_8};

}  // namespace behaviour

}  // namespace fencepost::minibroker
