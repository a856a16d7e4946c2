// What the two protocols of a membership share: what is owned, what is shown, and callbacks under
// heartbeats.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/group/group_membership.h"
#include "client/network/event.h"
#include "client/routing/retry.h"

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
  std::unique_ptr<Event> woken;  // made when run() begins: only then is there an executor
  bool is_stopping = false;
  bool is_in_join_round = false;  // waiting for others, perhaps for long
  bool is_rejoining = false;     // from a JoinGroup with owned partitions until the next assignment
  bool fresh_lookup = false;     // the last answer was none of the coordinator's
  std::optional<Error> failure;  // of a callback
  int joins = 0;
  // For each partition, the newest generation whose assignment contained it.
  std::map<TopicPartition, std::int32_t> granted;
  std::int32_t newest_generation = unknown_generation;
  Instant granted_at{};
  Instant polled_at{};
  Instant asked_at{};              // when the last request to the coordinator began
  Instant confirmed_at{};          // the same, of the last one that kept the session alive
  std::optional<Backoff> backoff;  // while requests keep failing
  protocol::ErrorCode refusal = protocol::ErrorCode::none;
  bool is_lost = false;  // and on_lost has not been called yet
  // Of a stall of the application.
  std::optional<Instant> last_poll_before_stall;
  bool must_leave = false;
  std::function<asio::awaitable<bool>()> send_leave;  // true: the coordinator asks for a retry

  // The options of the next request to the coordinator.
  CallOptions next_call();
  // The same, with a timeout that leaves time to find a new coordinator.
  CallOptions next_heartbeat();
  // The brokers set the session timeout of the consumer protocol, and tell only the interval.
  Duration session_timeout() const {
    const bool is_known = options.protocol != GroupProtocol::consumer;
    return std::max(options.member.session_timeout,
                    is_known ? Duration() : 3 * options.heartbeat_interval);
  }
  bool is_eager() const {
    return options.protocol == GroupProtocol::eager ||
           (options.protocol == GroupProtocol::handover && member.assignor() != Assignor::handover);
  }
  void note_success() {
    confirmed_at = asked_at;
    backoff.reset();
  }
  void note_loss() {
    is_lost = true;
    show_nothing();
  }
  void look_for_stall();

  // Record a failed request, and warn if the failures last. Error if it ends the membership.
  Result<void> note_failure(const std::string& step, const Error& error);
  Result<void> note_failure(const std::string& step, protocol::ErrorCode code, bool may_pass);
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
    if (woken != nullptr) woken->set();
  }
  void note_answer(protocol::ErrorCode code) {
    fresh_lookup = protocol::reaction_of(code) == protocol::Reaction::find_coordinator;
  }
  void show_nothing() {
    shown.generation = newest_generation = unknown_generation;
    is_rejoining = false;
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
// Sleeps until the next heartbeat or retry is due, the application stalls, or stop().
asio::awaitable<void> pause(MembershipPointer state);
// Leaves after a stall, calls on_lost after a loss, and waits while poll() is overdue.
asio::awaitable<void> settle_losses(MembershipPointer state);
// Tells the coordinator, with a few retries if it has moved.
asio::awaitable<void> leave_group(MembershipPointer state);

// `from` without `taken`, in its order.
std::vector<TopicPartition> without(std::vector<TopicPartition> from,
                                    const std::vector<TopicPartition>& taken);
Task<void> run_classic(MembershipPointer state);
Task<void> run_consumer(MembershipPointer state);

}  // namespace fencepost::client
