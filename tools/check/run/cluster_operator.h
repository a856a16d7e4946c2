// What the check itself does to the cluster: it writes input, removes members and moves leaders.
#pragma once

#include <set>

#include "tools/check/plan/input.h"
#include "tools/check/run/gateway.h"

namespace fencepost::check {

enum class WaveMode {
  plain,
  with_aborted,   // the wave's aborted records come first, in a transaction that stays open
  in_transaction  // the wave's own records are in a transaction that stays open
};

class ClusterOperator {
 public:
  ClusterOperator(Gateway& gateway, Duration transaction_timeout)
      : gateway_(gateway), transaction_timeout_(transaction_timeout) {}

  // Records get the same offsets in every mode.
  void write(const Wave& wave, WaveMode mode);
  void end_transaction(bool is_commit);

  // Has the effect of a session timeout, also on a member that is in the middle of joining.
  void remove_member(const std::string& group_id, const std::string& member_id);
  // Clean elections. False if no leader has changed.
  bool move_leaders(const std::function<bool(const std::string& topic)>& is_chosen);

  // Why the cluster refused input; empty if it has not.
  [[nodiscard]] const std::string& failure() const { return failure_; }

 private:
  template <class Request>
  typename Request::Response send(int broker, const Request& request, int version);
  int transaction_coordinator();
  void begin_transaction(const std::set<TopicPartition>& partitions);
  void produce(const RecordList& records, bool is_transactional);
  void produce_batch(const TopicPartition& partition,
                     const std::vector<protocol::NewRecord>& records, bool is_transactional);

  Gateway& gateway_;
  Duration transaction_timeout_;
  std::int64_t producer_id_ = protocol::no_producer_id;
  std::int16_t producer_epoch_ = protocol::no_producer_epoch;
  std::map<TopicPartition, std::int32_t> sequences_;
  std::string failure_;
};

}  // namespace fencepost::check
