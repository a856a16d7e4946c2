// What can be read from a request frame without handling it: its facts for fault rules, its
// correlation id.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "minibroker/faults/fault_plan.h"
#include "protocol/base/bytes.h"
#include "protocol/base/uuid.h"

namespace fencepost::minibroker {

// The names of what requests know by number; empty when there is none. Any may be unset.
struct NamesByNumber {
  std::function<std::string(const Uuid& topic_id)> topic;
  std::function<std::string(std::int64_t producer_id)> transactional_id;
  std::function<std::vector<std::string>(std::int32_t session_id)> fetched_topics;
  std::function<std::vector<TopicPartition>(std::int32_t session_id)> fetched_partitions = {};
};

// A name is copied for each partition, so it is cut just past the longest legal length.
constexpr std::size_t copied_topic_name_max = 250;

// What cannot be read stays empty.
sim::MessageFacts facts_of(const SharedBytes& frame, const NamesByNumber& names);
std::string client_id_of(const SharedBytes& frame);
std::int32_t correlation_id_of(const SharedBytes& frame);

}  // namespace fencepost::minibroker
