// The consumer protocol (KIP-848): one heartbeat that joins, reports, is told an assignment and
// leaves. Every heartbeat carries all fields: after a lost answer nothing has to be remembered.
#include <sys/random.h>

#include <algorithm>

#include <set>
#include "client/group/consumer_member.h"
#include "client/group/membership_state.h"
#include "protocol/base/random.h"
#include "protocol/messages/consumer_group_heartbeat.h"

namespace fencepost::client {

namespace {

using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;
using protocol::ErrorCode;

constexpr const char* heartbeat_name = "ConsumerGroupHeartbeat";

struct ConsumerState {
  ConsumerMember member;
  bool may_have_joined = false;  // a heartbeat has no answer: the coordinator may know us by it
  ErrorCode answer = ErrorCode::none;  // to the last heartbeat
  std::optional<Error> refusal;        // of the last heartbeat, for good
};

using ConsumerPointer = std::shared_ptr<ConsumerState>;

// Two members with the same id are one to the coordinator.
Uuid random_uuid(std::optional<std::uint64_t> seed) {
  Uuid uuid;
  if (!seed.has_value()) {
    CHECK(::getentropy(uuid.bytes.data(), uuid.bytes.size()) == 0);
    return uuid;
  }
  Random random(*seed, "member");
  for (std::uint8_t& byte : uuid.bytes) byte = static_cast<std::uint8_t>(random.below(256));
  return uuid;
}

// One heartbeat, and what it tells.
asio::awaitable<void> beat_once(MembershipPointer state, ConsumerPointer consumer) {
  const CallOptions call = state->next_heartbeat();
  consumer->member.topics = state->options.member.topics;
  ConsumerGroupHeartbeatRequest request =
      consumer->member.heartbeat(state->cluster, state->options.member.group_id, state->owned);
  std::string key = request.group_id;
  Result<ConsumerGroupHeartbeatResponse> answer = co_await state->cluster.call_coordinator(
      CoordinatorType::group, std::move(key), std::move(request), call);
  consumer->answer = answer.ok() ? answer->error_code : ErrorCode::network_exception;
  state->note_answer(consumer->answer);
  if (!answer && answer.error().kind == ErrorKind::unknown_outcome)
    consumer->may_have_joined = true;
  ConsumerMember& member = consumer->member;
  if (const ErrorCode code = consumer->answer; code != ErrorCode::none) {
    const bool is_evicted = member.is_evicted_by(code);
    const bool may_pass = is_evicted || code == ErrorCode::unreleased_instance_id ||
                          code == ErrorCode::fenced_member_epoch;
    if (member.epoch < ConsumerMember::joining_epoch) co_return;
    const Result<void> noted = answer.ok() ? state->note_failure(heartbeat_name, code, may_pass)
                                           : state->note_failure(heartbeat_name, answer.error());
    if (!noted) consumer->refusal = noted.error();
    if (is_evicted) state->note_loss();
    if (is_evicted) member.reset();
    co_return;
  }
  if (answer->heartbeat_interval_ms > 0)
    state->options.heartbeat_interval = milliseconds(answer->heartbeat_interval_ms);
  if (member.epoch < ConsumerMember::joining_epoch) co_return;
  state->note_success();
  if (!member.apply(state->cluster, *answer)) {
    (void)co_await state->cluster.look_up(member.topics);
    if (!member.apply(state->cluster, *answer))
      (void)state->note_failure(heartbeat_name, ErrorCode::unknown_topic_id, true);
  }
  // A static member that restarts with other topics gets its old partitions first.
  const std::set<std::string> topics(member.topics.begin(), member.topics.end());
  std::erase_if(member.assignment,
                [&](const TopicPartition& it) { return !topics.contains(it.topic); });
  state->grant(member.member_id, member.epoch, member.assignment);
}

// Gives up and takes what the coordinator said, and tells it so. True when something changed.
asio::awaitable<bool> reconcile(MembershipPointer state, ConsumerPointer consumer) {
  const std::vector<TopicPartition> target = consumer->member.assignment;
  std::vector<TopicPartition> revoked = without(state->owned, target);
  std::vector<TopicPartition> added = without(target, state->owned);
  if (revoked.empty() && added.empty()) co_return false;
  state->cluster.note_rebalance(state->options.member.group_id);
  KeepAlive keep_alive = [consumer](MembershipPointer it) { return beat_once(it, consumer); };
  co_await call_back(state, state->callbacks.on_revoked, revoked, keep_alive);
  state->owned = without(state->owned, revoked);
  for (const TopicPartition& partition : added) state->owned.push_back(partition);
  std::ranges::sort(state->owned);
  state->update_shown_generation();
  ++state->joins;
  co_await call_back(state, state->callbacks.on_assigned, std::move(added), keep_alive);
  co_return true;
}

asio::awaitable<bool> send_leave(MembershipPointer state, ConsumerPointer consumer,
                                 bool keeps_place) {
  ConsumerMember& member = consumer->member;
  if (member.epoch == ConsumerMember::joining_epoch && !consumer->may_have_joined) co_return false;
  member.epoch = keeps_place ? ConsumerMember::leaving_static_epoch : ConsumerMember::leaving_epoch;
  co_await beat_once(state, consumer);
  state->show_nothing();
  member.reset();
  consumer->may_have_joined = protocol::is_retriable(consumer->answer);
  co_return consumer->may_have_joined && consumer->answer != ErrorCode::network_exception;
}

// Heartbeats, and what they ask for, until stop(). Errors: refused for good.
Task<void> take_part(MembershipPointer state, ConsumerPointer consumer) {
  while (true) {
    co_await settle_losses(state);
    if (state->is_stopping) co_return Result<void>();
    co_await beat_once(state, consumer);
    if (consumer->refusal.has_value()) co_return *consumer->refusal;
    if (state->is_lost) continue;
    bool has_changed = false;
    if (consumer->answer == ErrorCode::none) {
      has_changed = co_await reconcile(state, consumer);
    } else if (consumer->answer == ErrorCode::fenced_member_epoch) {
      // Kafka 4.0 and 4.1 fence a joining member that they still know, until its session expires.
      consumer->may_have_joined = true;
      co_await send_leave(state, consumer, false);
    }
    if (!has_changed) co_await pause(state);
  }
}

}  // namespace

Task<void> run_consumer(MembershipPointer state) {
  auto consumer = std::make_shared<ConsumerState>();
  consumer->member.rebalance_timeout = state->options.member.rebalance_timeout;
  consumer->member.instance_id = state->options.member.group_instance_id;
  consumer->member.member_id = to_string(random_uuid(state->options.seed));
  state->send_leave = [&] {
    return send_leave(state, consumer, consumer->member.instance_id.has_value());
  };
  Result<void> ended = co_await take_part(state, consumer);
  state->stop();
  if (!ended) state->note_loss();
  co_await settle_losses(state);
  const KeepAlive keep_alive = [consumer](MembershipPointer it) {
    return beat_once(std::move(it), consumer);
  };
  co_await call_back(state, state->callbacks.on_revoked, state->owned, keep_alive);
  state->owned.clear();
  state->show_nothing();
  co_await leave_group(state);
  co_return ended;
}

}  // namespace fencepost::client
