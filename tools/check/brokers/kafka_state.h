// Reads the state of a real cluster with admin requests. What cannot be read keeps its last value.
// Offsets are read before transactions, and those before the logs: a committed offset without an
// unfinished transaction then implies that the output of that transaction is visible.
#pragma once

#include <map>
#include <set>

#include "minibroker/events.h"
#include "minibroker/sim/request_summary.h"
#include "tools/real_cluster/admin_channel.h"

namespace fencepost::check {

class KafkaState {
 public:
  explicit KafkaState(kafka::AdminChannel& admin) : admin_(admin) {}

  // Follows the group or transactional id of the program's request from now on.
  void note_request(const minibroker::sim::RequestSummary& request);
  void note_topics(const protocol::MetadataResponse& metadata);

  void refresh();
  void read_metadata();
  // Returns its state, such as "Ongoing"; empty if that cannot be read.
  std::string read_transaction(const std::string& transactional_id);
  // From the offset up to the high watermark.
  SharedBytes read_batches(const minibroker::PartitionState& partition, std::int64_t offset);
  // Whether every read since refresh() has worked, and no markers were on their way.
  [[nodiscard]] bool is_complete() const { return is_complete_; }

  [[nodiscard]] bool lists_broker(int broker) const { return brokers_.contains(broker); }
  [[nodiscard]] std::string topic_name(const Uuid& topic_id) const;
  // The leader of the key's partition of that internal topic, or -1.
  [[nodiscard]] int coordinator(const std::string& topic, const std::string& key) const;
  [[nodiscard]] bool uses_consumer_protocol(const std::string& group_id) const {
    return consumer_protocol_groups_.contains(group_id);
  }
  [[nodiscard]] const std::vector<minibroker::PartitionState>& partitions() const {
    return partitions_;
  }
  [[nodiscard]] std::vector<minibroker::GroupState> groups() const;
  [[nodiscard]] std::vector<minibroker::TransactionState> transactions() const;

 private:
  bool read_offsets(int broker, minibroker::GroupState& group);
  bool read_members(int broker, minibroker::GroupState& group);

  kafka::AdminChannel& admin_;
  std::set<int> brokers_;
  std::map<std::string, Uuid> topic_ids_;
  std::vector<minibroker::PartitionState> partitions_;
  std::map<std::string, minibroker::GroupState> groups_;
  std::set<std::string> consumer_protocol_groups_;
  std::map<std::string, std::string> transaction_states_;  // by transactional id
  bool is_complete_ = false;
};

}  // namespace fencepost::check
