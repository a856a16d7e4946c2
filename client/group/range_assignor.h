// The range and round-robin assignors of Kafka's consumer, and the bytes that members of a classic
// group embed in JoinGroup and SyncGroup.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/base/bytes.h"
#include "protocol/base/result.h"
#include "protocol/topic_partition.h"

namespace fencepost::client {

struct Subscriber {
  std::string member_id;
  std::optional<std::string> group_instance_id;
  std::vector<std::string> topics;
  std::vector<TopicPartition> owned = {};  // before the rebalance, as the member says
  std::int32_t generation = -1;            // in which it was given them
};

// Topic by topic, each member gets a run of consecutive partitions; the first members get one more
// when it does not come out even. Members are in the order of their instance ids, then member ids.
// A topic without a partition count is left out.
std::map<std::string, std::vector<TopicPartition>> assign_ranges(
    std::vector<Subscriber> subscribers, const std::map<std::string, int>& partition_counts);

// Deals the partitions of all topics to the members in that order. A member is passed over for a
// topic that it has not subscribed to.
std::map<std::string, std::vector<TopicPartition>> assign_round_robin(
    std::vector<Subscriber> subscribers, const std::map<std::string, int>& partition_counts);

SharedBytes encode_subscription(const std::vector<std::string>& topics,
                                const std::vector<TopicPartition>& owned = {},
                                std::int32_t generation = -1);
// What a member subscribes to and owns; who it is comes from elsewhere.
Result<Subscriber> decode_subscription(const SharedBytes& bytes);
// `asks_to_rejoin`, or else `basis`, goes into the user data, which other clients' members ignore.
SharedBytes encode_assignment(const std::vector<TopicPartition>& partitions,
                              bool asks_to_rejoin = false, const std::string& basis = {});
// The member is assigned both lists. It has to give `moving` up, and then to rejoin.
SharedBytes encode_handover(std::vector<TopicPartition> staying,
                            std::vector<TopicPartition> moving);
std::vector<TopicPartition> moving_in(const SharedBytes& assignment);
bool assignment_asks_to_rejoin(const SharedBytes& bytes);
// A digest of a member's topics and their partition counts. A static member that restarts gets its
// old assignment without a rebalance (KIP-345), and sees by this whether that still fits.
std::string basis_of(std::vector<std::string> topics,
                     const std::map<std::string, int>& partition_counts);
// Empty if the assignment has none, as from another client's leader.
std::string basis_in(const SharedBytes& assignment);
// No bytes are an empty assignment.
Result<std::vector<TopicPartition>> decode_assignment(const SharedBytes& bytes);

}  // namespace fencepost::client
