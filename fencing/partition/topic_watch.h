// What all partitions of a Processor need to know about its topics and brokers, looked up once for
// all of them.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "client/network/event.h"
#include "fencing/partition/count_search.h"
#include "fencing/steps/ruled_out_partitioners.h"
#include "fencing/task_options.h"
#include "fencing/topic_check.h"

namespace fencepost::fencing {

class TopicWatch {
 public:
  static constexpr Duration interval = lookup_interval;
  // Brokers hear of a new topic at different times.
  static constexpr Duration new_topic_delay = std::chrono::seconds(3);

  // `fetcher` must not be the one that recovers the snapshots.
  TopicWatch(const asio::any_io_executor& executor, client::ClusterClient& cluster,
             client::Fetcher& fetcher, const PartitionTaskOptions& options,
             RuledOutPartitioners& ruled_out);

  // For a stage of a Topology. The lookups accept the partition count that its start has checked.
  // They also grow the snapshot topic of a first stage that has no state.
  void watch_deployment(const Deployment& deployment, bool is_first_stage);

  // Makes the lookups check the settings of a topic between two stages.
  void watch_stage_topic(const std::string& topic, bool needs_timestamps) {
    stage_topics_.push_back({topic, needs_timestamps});
  }
  // How often to poll(). Records in a new partition are late downstream until it is announced,
  // so the first stages of a topology look more often than producers do.
  [[nodiscard]] Duration period() const {
    return grows_snapshots_ ? std::chrono::seconds(1) : interval;
  }
  // As refresh(), unless another task has just done so. Between the lookups of every `interval`,
  // it first asks whether the input has one more partition.
  asio::awaitable<void> poll();
  // Returns when a lookup that began at `not_before` or later has ended. Callers share lookups.
  asio::awaitable<void> refresh(Instant not_before);
  [[nodiscard]] bool is_refreshing() const { return !idle_.is_set(); }
  // Of the last lookup.
  [[nodiscard]] const Result<PartitionCounts>& counts() const { return counts_; }
  // The count to commit with offsets; 0 until a lookup has succeeded.
  [[nodiscard]] std::int32_t input_partitions() const { return input_partitions_; }
  // The topic for which that count was checked.
  [[nodiscard]] const Uuid& input_id() const { return input_id_; }
  // As in CommittedState.
  [[nodiscard]] bool is_count_accepted() const { return count_check_ == CountCheck::accepted; }
  // Whether a later start needs a new offset in place of that one to pass the check of the count.
  [[nodiscard]] bool needs_commit(const CommittedState& stored) const {
    return is_count_accepted()
               ? !stored.is_count_accepted
               : count_check_ == CountCheck::assumed && stored.input_partitions == 0;
  }
  // Makes sure that no record that was folded by that time has a key that an added partition has
  // moved. It asks that id's transaction coordinator, which the commit needs anyway, unless a
  // broker was asked since. Errors: refused with refusal(); stalled while brokers disagree; those
  // of a call.
  client::Task<void> confirm_partitions(std::string transactional_id, Instant folded_at);
  // A new owner calls it before it replaces the partition's offset, so that no conflict is erased.
  void adopt_ruled_out(std::int32_t partition, unsigned committed);
  // The group's offsets do not show state whose flush is still to commit.
  void note_state() { has_state_ = true; }
  // Set when the policy refuses partitions that were added to the input, a topic between stages is
  // unfit, or no one partitioner has placed the keys of all instances.
  [[nodiscard]] const std::optional<ProcessorEvent>& refusal() const { return refusal_; }
  // How often an idle partition commits, so that its offset and its transactional id do not expire.
  [[nodiscard]] Duration keep_alive_interval() const;

  // For an instance without partitions, which has no fetch that would fail. It sends a request
  // every `interval`, and at every call while the input is missing. Error: refused, if the input
  // existed and has been missing for the request timeout.
  client::Task<void> check_input_exists();
  // An input partition was taken away. So the topic has existed, and may just have been deleted.
  void note_revocation();

  // The partition count of an output topic, at most `interval` old while brokers respond. It is
  // looked up at once if it is below `needed`, which is at least 1; 0 for a missing topic.
  // Errors: refused for a missing ACL; those of a call.
  client::Task<std::int32_t> output_partitions(std::string topic, std::int32_t needed);

 private:
  struct OutputTopic {
    std::int32_t partitions = 0;
    Instant checked_at{};
  };

  struct StageTopic {
    std::string name;
    bool needs_timestamps = false;
    std::optional<Instant> checked_at = std::nullopt;
  };

  client::Task<void> check_stage_topics();
  client::Task<PartitionCounts> look_up();
  client::Task<void> check_count(const Uuid& input_id, PartitionCounts counts,
                                 const GroupProgress& progress);
  client::Task<void> handle_growth(PartitionCounts& counts, std::int32_t before);
  void compare_partitioners(const GroupProgress& progress);
  asio::awaitable<void> read_expiry();

  client::ClusterClient& cluster_;
  RuledOutPartitioners& ruled_out_;
  std::string group_id_;
  bool has_state_ = false;
  std::string input_;
  std::string snapshots_;
  AddedPartitions on_added_partitions_;
  LogCallback log_;
  EventCallback on_event_;
  client::Event idle_;
  std::optional<Instant> refreshed_at_;  // when the last finished lookup began
  Instant probed_at_ = Instant::min();
  Instant confirmed_at_ = Instant::min();  // when the newest successful confirmation began
  Result<PartitionCounts> counts_ = PartitionCounts();
  Uuid input_id_;
  std::int32_t input_partitions_ = 0;
  std::int32_t checked_partitions_ = 0;
  bool grows_snapshots_ = false;
  bool is_in_topology_ = false;
  CountSearch count_search_;
  CountCheck count_check_ = CountCheck::fits;
  bool has_seen_input_ = false;
  Instant input_check_at_{};
  std::optional<Instant> input_missing_since_;
  std::optional<ProcessorEvent> refusal_;
  std::optional<std::int64_t> expiry_ms_;  // the shorter one of offsets and transactional ids
  std::map<std::string, OutputTopic> outputs_;
  std::vector<StageTopic> stage_topics_;
};

}  // namespace fencepost::fencing
