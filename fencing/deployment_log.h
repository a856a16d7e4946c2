// The topic that says which deployment of a Topology is in force. A member checks in here after it
// has joined its group, and a change takes effect only if nobody has written since it began to look
// for members. So either the change sees the member, or the member sees the change.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <utility>

#include "client/routing/cluster_client.h"
#include "fencing/stored_positions.h"

namespace fencepost::fencing {

// An instance is unhealthy once it has waited this long for the log.
inline constexpr Duration deployment_log_stall_time = std::chrono::seconds(3);

inline std::string deployment_topic_of(const std::string& topology) {
  return topology + "--deployment";
}

// Each call is one attempt. Errors: refused for a missing ACL or a deleted topic; stalled; those of
// a call. The cluster client must outlive this object.
class DeploymentLog {
 public:
  DeploymentLog(client::ClusterClient& cluster, std::string topic,
                std::function<bool()> should_stop)
      : cluster_(cluster), partition_{std::move(topic), 0}, should_stop_(std::move(should_stop)) {}

  // Reads the new entries; a missing topic has none. A deposed leader may lack the newest.
  client::Task<void> read();
  // Writes an entry and reads up to it, so record() includes every earlier change. A member names
  // its group, which is then no longer absent.
  client::Task<void> check_in(const std::string& group = {});
  // Notes that the caller runs without the stage of that group, and has found no member there.
  client::Task<void> note_absence(const std::string& group);
  // Proposes the next record, and reads up to it. It takes effect only if nothing has been written
  // since the last call, so compare record() with it afterwards.
  client::Task<void> propose(const DeploymentStamp& next);

  // The last proposal that has taken effect. Its number is 0 if there is none.
  [[nodiscard]] const DeploymentStamp& record() const { return record_; }
  // The record before the last change that has fenced its instances.
  [[nodiscard]] const DeploymentStamp& replaced() const { return replaced_; }
  [[nodiscard]] const std::set<std::string>& absent_groups() const { return absent_groups_; }
  [[nodiscard]] const std::string& topic() const { return partition_.topic; }

 private:
  client::Task<void> append(std::string key, std::string value);
  client::Task<void> read_past(std::int64_t written);
  void apply(const protocol::Record& entry);
  void forget();

  client::ClusterClient& cluster_;
  TopicPartition partition_;
  std::function<bool()> should_stop_;
  Uuid topic_id_;
  std::int64_t end_ = 0;  // of what has been read
  DeploymentStamp record_;
  DeploymentStamp replaced_;
  std::set<std::string> absent_groups_;
};

}  // namespace fencepost::fencing
