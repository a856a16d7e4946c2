// The Fetch loop for all streams that one broker serves. A round touches only the streams that have
// changed or have a backlog, so idle partitions cost nothing. Any stream may detach while a request
// is in flight.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "client/consumer/fetcher_state.h"

namespace fencepost::client {

class LeaderFetch {
 public:
  LeaderFetch(FetcherState& fetcher, Address address);

  // Returns after stop(), or when it has had no stream for a while.
  asio::awaitable<void> run();
  void stop();

  [[nodiscard]] const Address& address() const { return address_; }
  [[nodiscard]] bool reads(const TopicPartition& partition) const;
  void attach(StreamState& stream);
  void detach(StreamState& stream);
  // The stream's reader has emptied a part of its buffer, or waits in poll().
  void note_demand(StreamState& stream);
  void note_free_memory();
  // Whether the broker has recently answered a Fetch without throttling it.
  [[nodiscard]] bool is_current() const;
  // The wall time at which the last Fetch was sent whose response covered the session's partitions.
  [[nodiscard]] Instant asked_at() const { return asked_at_; }

 private:
  using PartitionData = protocol::FetchResponse::PartitionData;

  // Outlives its stream: the session does not repeat unchanged watermarks for the next one.
  struct Member {
    StreamState* stream = nullptr;
    std::int64_t high_watermark = -1;
    std::int64_t last_stable_offset = -1;
    std::int64_t log_start_offset = -1;
    std::uint64_t answered_in_round = 0;
  };
  // The size limit of a request. An overdraft fetches one batch beyond the budget.
  struct Allowance {
    std::size_t bytes = 0;
    bool is_overdraft = false;
  };
  struct Turns {
    std::map<std::uint64_t, StreamState*> queue;  // the streams with a backlog, by their turn
    std::uint64_t of_caught_up = 0;               // every response serves the other streams
    std::int32_t partition_bytes = 0;             // the last partition_share()
    std::size_t served_bytes = 0;                 // by the last response
    double served_offsets = 0;
    std::uint64_t assigned_in_round = 0;
    bool is_any_waiting = false;
    bool is_for_overdraft = false;
    Instant refresh_at{};
  };

  // Requests, in leader_fetch.cc.
  asio::awaitable<void> round();
  Task<void> confirm_topics();
  asio::awaitable<void> connect();
  asio::awaitable<void> validate();
  asio::awaitable<void> fetch(Allowance allowance);
  void follow_metadata();
  void update_session();
  [[nodiscard]] bool has_room(const StreamState& stream) const;
  void enqueue(StreamState& stream);
  [[nodiscard]] std::size_t response_share() const;
  [[nodiscard]] bool needs_overdraft() const;
  std::optional<Allowance> allow();
  [[nodiscard]] Duration choose_wait() const;
  protocol::FetchRequest make_request(int version, Duration wait, std::size_t bytes_max);

  // Responses, in leader_fetch_response.cc. True means that the next Fetch should follow at once.
  bool take(const protocol::FetchResponse& response, bool is_overdraft);
  void detach_records(protocol::FetchResponse& response);
  bool take_partitions(const protocol::FetchResponse& response, bool is_overdraft);
  bool deliver(StreamState& stream, const PartitionData& answer);
  void answer_omitted();
  void wake_readers();
  void fail_all(const Error& error);
  [[nodiscard]] StreamState* stream_of(const TopicPartition& partition) const;

  // Which streams are asked for and get memory, in leader_fetch_turns.cc.
  void note_turn(StreamState& stream, std::int64_t position_before, std::size_t bytes);
  void leave_turns(StreamState& stream);
  void move_to_back(StreamState& stream);
  void set_waiting(StreamState& stream, bool is_waiting);
  void review_turns();
  void assign_turns();
  void assign_overdraft();
  [[nodiscard]] bool may_overdraw(const StreamState& stream) const;
  [[nodiscard]] std::uint64_t first_turn() const;
  [[nodiscard]] std::int32_t partition_share() const;
  // The memory for the next response; 0 if it is too little to be worth a request.
  [[nodiscard]] std::size_t granted_bytes() const;

  FetcherState& fetcher_;
  Address address_;
  std::shared_ptr<Connection> connection_;
  FetchSession session_;
  Event work_;
  std::map<TopicPartition, Member> members_;
  std::size_t stream_count_ = 0;
  std::set<TopicPartition> changed_;      // their entry in the session has to be reconsidered
  std::set<TopicPartition> unvalidated_;  // they wait for OffsetForLeaderEpoch
  std::set<TopicPartition> unanswered_;   // they wait for their first response in the session
  std::vector<std::shared_ptr<StreamState>> to_wake_;
  Turns turns_;
  std::uint64_t round_ = 0;
  std::optional<std::uint64_t> seen_leader_changes_;
  std::optional<Instant> answered_at_;
  Instant asked_at_{};
  Instant lease_end_;  // when streams that read a follower here ask their leaders again
  Instant busy_at_{};  // when a stream last entered or left the session
  std::optional<Instant> waits_until_;  // the end of the long poll in flight
  std::optional<Instant> short_since_;  // of memory
  std::optional<TopicPartition> overdrawn_for_;
  std::uint64_t overdrawn_in_round_ = 0;
  Instant overdrawn_until_{};
  std::size_t quota_bytes_max_;  // shrinks while a quota withholds responses
  bool awaits_memory_ = false;
  bool is_throttled_ = false;
  bool is_interrupted_ = false;
  bool has_lost_session_ = false;
  bool needs_time_to_read_ = false;  // this broker has returned nothing to a full Fetch
};

}  // namespace fencepost::client
