// The classic protocol: rounds of JoinGroup and SyncGroup, heartbeats between them.
#include "client/group/membership_state.h"
#include "client/routing/response_error.h"
#include "protocol/base/text.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

enum class RoundEnd {
  stable,  // a member of the generation
  failed,  // try again after a pause
  rejoin,  // join again, as the group or the assignment demands
};

// What came of a JoinGroup, SyncGroup or Heartbeat. Errors: refused for good.
template <class Response>
Result<RoundEnd> meaning_of(MembershipState& state, const std::string& step,
                            const Result<Response>& answer) {
  const ErrorCode code = answer.ok() ? answer->error_code : ErrorCode::network_exception;
  state.note_answer(code);
  // A round whose SyncGroup fails every time has not succeeded by its JoinGroup.
  constexpr bool is_join = std::is_same_v<Response, protocol::JoinGroupResponse>;
  if (code == ErrorCode::none || (code == ErrorCode::rebalance_in_progress && !is_join)) {
    if (!is_join) state.note_success();
    return code == ErrorCode::none ? RoundEnd::stable : RoundEnd::rejoin;
  }
  const bool is_evicted =
      code == ErrorCode::unknown_member_id || code == ErrorCode::illegal_generation;
  const Result<void> noted =
      answer.ok()
          ? state.note_failure(step, code, is_evicted || code == ErrorCode::rebalance_in_progress)
          : state.note_failure(step, answer.error());
  if (!noted) return noted.error();
  if (is_evicted && state.newest_generation != unknown_generation) state.note_loss();
  if (code == ErrorCode::unknown_member_id) state.member.forget();
  return RoundEnd::failed;
}

Task<RoundEnd> heartbeat(MembershipPointer state) {
  const MemberOverrides overrides{.call = state->next_heartbeat()};
  const Result<protocol::HeartbeatResponse> answer = co_await state->member.heartbeat(overrides);
  co_return meaning_of(*state, "Heartbeat", answer);
}

asio::awaitable<void> beat_once(MembershipPointer state) {
  (void)co_await heartbeat(state);
}

// A round may take minutes, so its timeout would not reveal a frozen coordinator in time.
asio::awaitable<void> follow_coordinator(MembershipPointer state) {
  ClusterClient& cluster = state->cluster;
  const std::string& group = state->shown.group_id;
  const std::optional<Address> before = cluster.known_coordinator(CoordinatorType::group, group);
  if (!before || cluster.clock().now() < state->asked_at + state->session_timeout() / 2) co_return;
  std::string problem;
  const auto now = co_await cluster.ask_for_coordinator(CoordinatorType::group, group, &problem);
  if (state->is_in_join_round && now.ok() && now->has_value() && *now != before) cluster.close();
}

// Gives up what an eager rebalance takes, before the group is told that it may.
asio::awaitable<void> give_up_all(MembershipPointer state) {
  std::vector<TopicPartition> revoked = std::exchange(state->owned, {});
  co_await call_back(state, state->callbacks.on_revoked, std::move(revoked), beat_once);
}

// One JoinGroup and SyncGroup. Errors: refused for good.
asio::awaitable<void> join_round(MembershipPointer state, Result<RoundEnd>* end) {
  state->is_in_join_round = true;
  state->is_rejoining = !state->owned.empty();
  state->member.set_options(state->options.member);
  state->member.set_owned(state->owned);
  const MemberOverrides overrides{.call = state->next_call()};
  const Result<protocol::JoinGroupResponse> joined = co_await state->member.join_group(overrides);
  *end = meaning_of(*state, "JoinGroup", joined);
  if (end->ok() && state->is_stopping) *end = RoundEnd::failed;
  if (end->ok() && **end == RoundEnd::stable) {
    // Plain commits need this generation even if the next round overtakes its SyncGroup.
    if (state->is_rejoining) state->newest_generation = state->member.generation();
    state->asked_at = state->cluster.clock().now();
    const Result<protocol::SyncGroupResponse> synced = co_await state->member.sync_group();
    *end = meaning_of(*state, "SyncGroup", synced);
  }
  state->is_in_join_round = false;
}

// The new generation covers only its own assignment. Returns true when partitions were revoked: the
// member then has to rejoin, so that the leader can reassign them.
asio::awaitable<bool> take_assignment(MembershipPointer state) {
  state->cluster.note_rebalance(state->options.member.group_id);
  const bool had_other_topics = state->member.drop_unsubscribed();
  const std::vector<TopicPartition> target =
      without(state->member.assignment(), state->member.moving());
  std::vector<TopicPartition> revoked = without(state->owned, target);
  std::vector<TopicPartition> added = without(target, state->owned);
  const bool gives_up = !revoked.empty();
  state->grant(state->member.member_id(), state->member.generation(), state->member.assignment());
  co_await call_back(state, state->callbacks.on_revoked, std::move(revoked), beat_once);
  state->owned = target;
  state->update_shown_generation();
  ++state->joins;
  co_await call_back(state, state->callbacks.on_assigned, std::move(added), beat_once);
  co_return gives_up || had_other_topics || state->member.must_rejoin();
}

asio::awaitable<void> look_for_partitions(MembershipPointer state, bool* is_stale) {
  const Result<bool> looked = co_await state->member.has_stale_assignment();
  *is_stale = looked.ok() && *looked;
}

// Heartbeats until the member has to join again, or stop(). Errors: refused for good.
Task<void> stay(MembershipPointer state) {
  bool is_stale = false;
  Instant last_look = state->cluster.clock().now();
  const std::function<asio::awaitable<void>()> look = [&state, &is_stale] {
    return look_for_partitions(state, &is_stale);
  };
  while (!is_stale && state->member.options().topics == state->options.member.topics) {
    co_await pause(state);
    if (state->is_stopping || state->is_lost) break;
    const Result<RoundEnd> meaning = co_await heartbeat(state);
    if (!meaning) co_return meaning.error();
    if (*meaning == RoundEnd::rejoin) break;
    const bool is_aged =
        state->cluster.clock().now() >= last_look + state->options.metadata_max_age;
    if (*meaning == RoundEnd::failed || !(is_aged || state->member.doubts_assignment())) continue;
    co_await run_with_heartbeats(state, look, beat_once);
    last_look = state->cluster.clock().now();
    if (state->member.misses_topic() && !is_stale)
      state->cluster.warn(
          "missing topic",
          "group " + state->shown.group_id +
              " waits for a subscribed topic that does not exist, or lacks an ACL: " +
              join(state->member.missing_topics(), ", "),
          WarningCause::topic_missing);
  }
  co_return Result<void>();
}

asio::awaitable<bool> send_leave(MembershipState* state) {
  if (state->options.member.group_instance_id || state->member.member_id().empty()) co_return false;
  const MemberOverrides overrides{.call = state->next_call()};
  const Result<protocol::LeaveGroupResponse> answer = co_await state->member.leave_group(overrides);
  state->note_answer(answer.ok() ? answer->error_code : ErrorCode::network_exception);
  co_return answer.ok() && protocol::is_retriable(answer->error_code);
}

// Rounds, and what is between them, until stop(). Errors: refused for good.
Task<void> take_part(MembershipPointer state) {
  Result<RoundEnd> round = RoundEnd::failed;
  const std::function<asio::awaitable<void>()> join = [&] { return join_round(state, &round); };
  while (true) {
    if (state->is_eager() && !state->is_lost) co_await give_up_all(state);
    co_await settle_losses(state);
    if (state->is_stopping) co_return Result<void>();
    co_await run_with_heartbeats(state, join, follow_coordinator);
    if (!round) co_return round.error();
    if (*round == RoundEnd::failed) co_await pause(state);
    if (*round != RoundEnd::stable || state->is_lost) continue;
    const bool joins_again = co_await take_assignment(state);
    if (joins_again) continue;
    const Result<void> stayed = co_await stay(state);
    if (!stayed) co_return stayed;
  }
}

}  // namespace

Task<void> run_classic(MembershipPointer state) {
  state->send_leave = [it = state.get()] { return send_leave(it); };
  Result<void> ended = co_await take_part(state);
  state->stop();
  if (!ended) state->note_loss();
  co_await settle_losses(state);
  co_await give_up_all(state);
  state->show_nothing();
  // Also after a refusal: the others would wait for us until our session ends.
  co_await leave_group(state);
  co_return ended;
}

}  // namespace fencepost::client
