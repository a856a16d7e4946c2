// All that a client knows of brokers, topics and leaders. A plain value. Any broker may be behind
// the others, so a response replaces only what it cannot be shown to be older than.
#pragma once

#include <map>

#include "client/network/address.h"
#include "protocol/base/time.h"
#include "protocol/messages/metadata.h"
#include "protocol/topic_partition.h"

namespace fencepost::client {

// Who leads a partition, as the last metadata has it.
struct Leader {
  Address address;
  std::int32_t epoch = -1;  // -1: brokers before 2.4 do not tell it reliably
  Uuid topic_id;            // zero: the cluster has none
  bool operator==(const Leader&) const = default;
};

class MetadataCache {
 public:
  // `asked_at` is when the request was sent. Returns false if another broker may know more: the
  // response lacks a topic or a known partition, or only repeats a leader that was doubted.
  bool remember(const protocol::MetadataResponse& response, bool has_epochs, Instant asked_at);
  // Takes the leader that another response has shown, unless a newer one is known.
  void note_leader(const TopicPartition& partition, std::int32_t node, std::int32_t epoch);
  // The same for an error of Produce or Fetch (KIP-951). Returns whether that leader, or a newer
  // one, can be used without a lookup.
  template <class Response, class Answer>
  bool follow_hint(const TopicPartition& partition, const Response& response, const Answer& answer,
                   std::int32_t failed_epoch) {
    if (answer.current_leader.leader_id < 0) return false;
    for (const auto& it : response.node_endpoints) brokers_[it.node_id] = {it.host, it.port};
    note_leader(partition, answer.current_leader.leader_id, answer.current_leader.leader_epoch);
    const std::optional<Leader> next = leader(partition);
    return next && next->epoch > failed_epoch;
  }
  // Hides the leader until the next response.
  void doubt(const TopicPartition& partition);

  [[nodiscard]] std::optional<Leader> leader(const TopicPartition& partition) const;
  // What the last response had instead of a leader.
  [[nodiscard]] protocol::ErrorCode why_leaderless(const TopicPartition& partition) const;
  // 0 and the zero id for a topic that is unknown, missing or denied.
  [[nodiscard]] std::int32_t partition_count(std::string_view topic) const;
  [[nodiscard]] Uuid topic_id(std::string_view topic) const;
  // Empty if the id was never seen. The topic may have been deleted since.
  [[nodiscard]] std::string topic_name(const Uuid& id) const;
  // Whether the name stands for another topic now than the one with this id.
  [[nodiscard]] bool is_recreated(std::string_view topic, const Uuid& id) const;
  // Instant::min() for a topic that was never asked for.
  [[nodiscard]] Instant asked_at(std::string_view topic) const;
  [[nodiscard]] std::vector<std::string> existing_topics() const;

  [[nodiscard]] const std::map<std::int32_t, Address>& brokers() const { return brokers_; }
  // Whether the cluster has recently dropped that broker. One that is cut off from the controller
  // keeps responding, with what it knew.
  [[nodiscard]] bool has_departed(const Address& broker, Instant now) const;
  // Grows whenever a leader, leader epoch, partition count, topic id or broker address changes.
  [[nodiscard]] std::uint64_t changes() const { return changes_; }

 private:
  struct Leadership {
    std::int32_t node = -1;
    std::int32_t epoch = -1;
    bool is_doubted = false;
  };
  struct Topic {
    Uuid id = {};
    std::map<std::int32_t, Leadership> leaders = {};
    protocol::ErrorCode problem = protocol::ErrorCode::unknown_topic_or_partition;
    Instant asked_at = Instant::min();
  };

  bool replace(Topic& before, Topic topic);
  [[nodiscard]] const Topic& topic_named(std::string_view name) const;
  Leadership* leadership_of(const TopicPartition& partition);

  std::map<std::int32_t, Address> brokers_;
  std::map<Address, Instant> departures_;
  std::map<std::string, Topic, std::less<>> topics_;
  std::map<Uuid, std::string> topic_names_;
  std::uint64_t changes_ = 0;
};

}  // namespace fencepost::client
