// The consumer protocol (KIP-848): one heartbeat that joins, reports, is told an assignment and
// leaves. Every heartbeat carries all fields: after a lost answer nothing has to be remembered.
#include <openssl/rand.h>

#include <algorithm>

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
    CHECK(RAND_bytes(uuid.bytes.data(), static_cast<int>(uuid.bytes.size())) == 1);
    return uuid;
  }
  Random random(*seed, "member");
  for (std::uint8_t& byte : uuid.bytes) byte = static_cast<std::uint8_t>(random.below(256));
  return uuid;
}

// Why the group will not have us; nothing when it does, or may later.
std::optional<Error> refusal_of(const MembershipState& state, const ConsumerState& consumer,
                                const Result<ConsumerGroupHeartbeatResponse>& answer) {
  if (!answer) return is_retriable(answer.error()) ? std::nullopt : std::optional(answer.error());
  const ErrorCode code = answer->error_code;
  const bool may_pass = code == ErrorCode::none || code == ErrorCode::unreleased_instance_id ||
                        code == ErrorCode::fenced_member_epoch ||
                        consumer.member.is_evicted_by(code) || is_worth_retrying(code);
  return may_pass ? std::nullopt : std::optional(refusal(state, heartbeat_name, code));
}

// One heartbeat, and what it tells.
asio::awaitable<void> beat_once(MembershipPointer state, ConsumerPointer consumer) {
  CallOptions call;
  call.fresh_lookup = std::exchange(state->fresh_lookup, false);
  ConsumerGroupHeartbeatRequest request =
      consumer->member.heartbeat(state->cluster, state->options.member.group_id, state->owned);
  std::string key = request.group_id;
  state->asked_at = state->cluster.clock().now();
  Result<ConsumerGroupHeartbeatResponse> answer = co_await state->cluster.call_coordinator(
      CoordinatorType::group, std::move(key), std::move(request), call);
  consumer->answer = answer.ok() ? answer->error_code : ErrorCode::network_exception;
  state->note_answer(consumer->answer);
  consumer->refusal = refusal_of(*state, *consumer, answer);
  if (!answer && answer.error().kind == ErrorKind::unknown_outcome)
    consumer->may_have_joined = true;
  if (!consumer->refusal.has_value() && !answer)
    state->note_failure(heartbeat_name, answer.error());
  else if (!consumer->refusal.has_value() && consumer->answer != ErrorCode::none)
    state->note_failure(heartbeat_name, consumer->answer);
  if (consumer->answer != ErrorCode::none) co_return;
  if (answer->heartbeat_interval_ms > 0)
    state->options.heartbeat_interval = milliseconds(answer->heartbeat_interval_ms);
  ConsumerMember& member = consumer->member;
  bool is_applied = member.apply(state->cluster, *answer);
  if (!is_applied) {
    std::vector<std::string> topics = member.topics;
    Result<protocol::MetadataResponse> metadata =
        co_await state->cluster.refresh_metadata(std::move(topics));
    is_applied = metadata.ok() && member.apply(state->cluster, *answer);
  }
  if (!is_applied) {
    state->note_failure(heartbeat_name, ErrorCode::unknown_topic_id);
    co_return;
  }
  state->failing_since.reset();
  state->grant(member.member_id, member.epoch, member.assignment);
}

// Gives up and takes what the coordinator said, and tells it so. True when something changed.
asio::awaitable<bool> reconcile(MembershipPointer state, ConsumerPointer consumer) {
  const std::vector<TopicPartition> target = consumer->member.assignment;
  std::vector<TopicPartition> revoked = without(state->owned, target);
  std::vector<TopicPartition> added = without(target, state->owned);
  if (revoked.empty() && added.empty()) co_return false;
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

asio::awaitable<void> leave(MembershipPointer state, ConsumerPointer consumer) {
  KeepAlive keep_alive = [consumer](MembershipPointer it) { return beat_once(it, consumer); };
  std::vector<TopicPartition> revoked = state->owned;
  co_await call_back(state, state->callbacks.on_revoked, std::move(revoked), keep_alive);
  state->owned.clear();
  state->show_nothing();
  const bool is_static = state->options.member.group_instance_id.has_value();
  if (consumer->member.epoch > ConsumerMember::joining_epoch || consumer->may_have_joined) {
    consumer->member.epoch =
        is_static ? ConsumerMember::leaving_static_epoch : ConsumerMember::leaving_epoch;
    co_await beat_once(state, consumer);
    state->show_nothing();
  }
}

// Kafka 4.0 and 4.1 fence a joining member that they still know, until its session expires.
asio::awaitable<void> leave_to_rejoin(MembershipPointer state, ConsumerPointer consumer) {
  consumer->member.epoch = ConsumerMember::leaving_epoch;
  co_await beat_once(state, consumer);
  state->show_nothing();
  consumer->member.reset();
}

// Heartbeats, and what they ask for, until stop(). Errors: refused for good.
Task<void> take_part(MembershipPointer state, ConsumerPointer consumer) {
  while (!state->is_stopping) {
    co_await beat_once(state, consumer);
    if (consumer->refusal.has_value()) co_return *consumer->refusal;
    if (consumer->member.is_evicted_by(consumer->answer)) {
      co_await lose_all(state);
      consumer->member.reset();
      continue;
    }
    if (consumer->answer != ErrorCode::none) {
      if (consumer->answer == ErrorCode::fenced_member_epoch)
        co_await leave_to_rejoin(state, consumer);
      co_await pause(state, state->options.retry_backoff);
      continue;
    }
    const bool has_changed = co_await reconcile(state, consumer);
    if (!has_changed) co_await pause(state, state->options.heartbeat_interval);
  }
  co_return Result<void>();
}

}  // namespace

Task<void> run_consumer(MembershipPointer state) {
  auto consumer = std::make_shared<ConsumerState>();
  consumer->member.topics = state->options.member.topics;
  consumer->member.rebalance_timeout = state->options.member.rebalance_timeout;
  consumer->member.instance_id = state->options.member.group_instance_id;
  consumer->member.member_id = to_string(random_uuid(state->options.seed));
  Result<void> ended = co_await take_part(state, consumer);
  if (!ended) co_await lose_all(state);
  co_await leave(state, consumer);
  co_return ended;
}

}  // namespace fencepost::client
