// What the two protocols of a membership share: what is owned, what is shown, and callbacks under
// heartbeats.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/group_membership.h"
#include "client/network/event.h"

namespace fencepost::client {

struct MembershipState {
  MembershipState(ClusterClient& used, GroupMembershipOptions chosen, RebalanceCallbacks called)
      : cluster(used),
        options(std::move(chosen)),
        callbacks(std::move(called)),
        member(used, options.member) {
    shown.group_id = options.member.group_id;
    shown.group_instance_id = options.member.group_instance_id;
  }

  ClusterClient& cluster;
  GroupMembershipOptions options;
  RebalanceCallbacks callbacks;
  GroupMember member;  // of the classic protocols
  GroupMetadata shown;
  std::vector<TopicPartition> owned;
  std::unique_ptr<Event> stopping;  // made when run() begins: only then is there an executor
  bool is_stopping = false;
  bool is_in_join_round = false;  // waiting for others, perhaps for long
  bool fresh_lookup = false;      // the last answer was none of the coordinator's
  std::optional<Error> failure;   // of a callback
  int joins = 0;
  // For each partition, the newest generation whose assignment contained it.
  std::map<TopicPartition, std::int32_t> granted;
  std::int32_t newest_generation = unknown_generation;
  Instant polled_at{};
  Instant asked_at{};  // when the last request to the coordinator began
  std::optional<Instant> failing_since;

  // Record a request that will be retried, and warn if the failures last.
  void note_failure(const std::string& step, const Error& error);
  void note_failure(const std::string& step, protocol::ErrorCode code);

  // Records the assignment of a generation.
  void grant(const std::string& member_id, std::int32_t generation,
             const std::vector<TopicPartition>& assignment);
  // Shows the newest generation that covers every owned partition. Call it when `owned` shrinks.
  void update_shown_generation();
  bool is_poll_overdue() const {
    return options.max_poll_interval &&
           cluster.clock().now() > polled_at + *options.max_poll_interval;
  }

  void stop() {
    is_stopping = true;
    if (stopping != nullptr) stopping->set();
  }
  void note_answer(protocol::ErrorCode code) {
    fresh_lookup = protocol::reaction_of(code) == protocol::Reaction::find_coordinator;
  }
  void show_nothing() {
    shown.generation = newest_generation = unknown_generation;
    granted.clear();
    shown.member_id.clear();
  }
};

using MembershipPointer = std::shared_ptr<MembershipState>;

// Sends one heartbeat; what it answers is looked at by whoever asks next, except where to ask.
using KeepAlive = std::function<asio::awaitable<void>(MembershipPointer)>;

// Runs the task, a plain function that starts a named coroutine, to its end, with heartbeats
// meanwhile. None of them is under way afterwards.
asio::awaitable<void> run_with_heartbeats(MembershipPointer state,
                                          std::function<asio::awaitable<void>()> task,
                                          KeepAlive keep_alive);
// The same for a callback. Nothing happens without partitions. What it throws is the membership's
// failure, and its end.
asio::awaitable<void> call_back(MembershipPointer state, PartitionsCallback callback,
                                std::vector<TopicPartition> partitions, KeepAlive keep_alive);
// Sleeps, and goes on sleeping while poll() is overdue, but not past stop().
asio::awaitable<void> pause(MembershipPointer state, Duration duration);
// Everything owned is another's: on_lost, without heartbeats.
asio::awaitable<void> lose_all(MembershipPointer state);

// `from` without `taken`, in its order.
std::vector<TopicPartition> without(std::vector<TopicPartition> from,
                                    const std::vector<TopicPartition>& taken);
// Whether the same request may succeed later. Kafka's own list lacks some codes of a restart.
bool is_worth_retrying(protocol::ErrorCode code);
// Why the membership ends.
Error refusal(const MembershipState& state, const std::string& step, protocol::ErrorCode code);

Task<void> run_classic(MembershipPointer state);
Task<void> run_consumer(MembershipPointer state);

}  // namespace fencepost::client
