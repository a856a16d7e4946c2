// The classic protocol: rounds of JoinGroup and SyncGroup, heartbeats between them.
#include "client/group/membership_state.h"
#include "client/routing/response_error.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

enum class RoundEnd {
  stable,     // a member of the new generation
  again,      // join again, at once or after a pause
  forgotten,  // the group does not know us any more
};

// What came of a JoinGroup, SyncGroup or Heartbeat. Errors: refused for good.
template <class Response>
Result<RoundEnd> meaning_of(MembershipState& state, const std::string& step,
                            const Result<Response>& answer) {
  state.note_answer(answer.ok() ? answer->error_code : ErrorCode::network_exception);
  if (!answer && !is_retriable(answer.error())) return answer.error();
  if (!answer) {
    state.note_failure(step, answer.error());
    return RoundEnd::again;
  }
  const ErrorCode code = answer->error_code;
  // A round whose SyncGroup fails every time has not succeeded by its JoinGroup.
  if (code != ErrorCode::none && code != ErrorCode::rebalance_in_progress)
    state.note_failure(step, code);
  else if (step != "JoinGroup")
    state.failing_since.reset();
  if (is_worth_retrying(code)) return RoundEnd::again;
  switch (code) {
    case ErrorCode::none:
      return RoundEnd::stable;
    case ErrorCode::unknown_member_id:
    case ErrorCode::illegal_generation:
      return RoundEnd::forgotten;
    case ErrorCode::rebalance_in_progress:
      return RoundEnd::again;
    default:
      return refusal(state, step, code);
  }
}

// Asks for the coordinator again when the last answer was none of its.
MemberOverrides routed(MembershipState& state) {
  state.asked_at = state.cluster.clock().now();
  MemberOverrides overrides;
  overrides.call.fresh_lookup = std::exchange(state.fresh_lookup, false);
  return overrides;
}

asio::awaitable<void> beat_once(MembershipPointer state) {
  Result<protocol::HeartbeatResponse> answer = co_await state->member.heartbeat(routed(*state));
  Result<RoundEnd> ignored = meaning_of(*state, "Heartbeat", answer);
  if (!ignored) co_return;
}

// Gives up what an eager rebalance takes, before the group is told that it may.
asio::awaitable<void> give_up_all(MembershipPointer state) {
  std::vector<TopicPartition> revoked = std::exchange(state->owned, {});
  co_await call_back(state, state->callbacks.on_revoked, std::move(revoked), beat_once);
}

// One JoinGroup and SyncGroup. Errors: refused for good.
Task<RoundEnd> join_round(MembershipPointer state) {
  state->member.set_owned(state->owned);
  Result<protocol::JoinGroupResponse> joined = co_await state->member.join_group(routed(*state));
  Result<RoundEnd> end = meaning_of(*state, "JoinGroup", joined);
  if (!end || *end != RoundEnd::stable) co_return end;
  if (state->is_stopping) co_return RoundEnd::again;
  state->asked_at = state->cluster.clock().now();
  Result<protocol::SyncGroupResponse> synced = co_await state->member.sync_group();
  co_return meaning_of(*state, "SyncGroup", synced);
}

// The new generation covers only its own assignment. Returns true when partitions were revoked: the
// member then has to rejoin, so that the leader can reassign them.
asio::awaitable<bool> take_assignment(MembershipPointer state) {
  const std::vector<TopicPartition> target = state->member.assignment();
  std::vector<TopicPartition> revoked = without(state->owned, target);
  std::vector<TopicPartition> added = without(target, state->owned);
  const bool gives_up = !revoked.empty();
  state->grant(state->member.member_id(), state->member.generation(), target);
  co_await call_back(state, state->callbacks.on_revoked, std::move(revoked), beat_once);
  state->owned = target;
  state->update_shown_generation();
  ++state->joins;
  co_await call_back(state, state->callbacks.on_assigned, std::move(added), beat_once);
  co_return gives_up || state->member.must_rejoin();
}

asio::awaitable<void> look_for_partitions(MembershipPointer state, bool* is_stale) {
  const Result<bool> looked = co_await state->member.has_stale_assignment();
  *is_stale = looked.ok() && *looked;
}

// Heartbeats until the group wants something else, its leader has partitions to assign, or stop().
Task<RoundEnd> stay(MembershipPointer state) {
  bool is_stale = false;
  Instant last_look = state->cluster.clock().now();
  const std::function<asio::awaitable<void>()> look = [&state, &is_stale] {
    return look_for_partitions(state, &is_stale);
  };
  while (!state->is_stopping) {
    co_await pause(state, state->options.heartbeat_interval);
    if (state->is_stopping) break;
    Result<protocol::HeartbeatResponse> answer = co_await state->member.heartbeat(routed(*state));
    Result<RoundEnd> meaning = meaning_of(*state, "Heartbeat", answer);
    const bool is_asked_to_join =
        answer.ok() && answer->error_code == ErrorCode::rebalance_in_progress;
    if (!meaning || *meaning == RoundEnd::forgotten || is_asked_to_join) co_return meaning;
    const Duration age_max =
        state->member.misses_topic() ? Duration() : state->options.metadata_max_age;
    if (!state->member.is_leader() || state->cluster.clock().now() < last_look + age_max) continue;
    co_await run_with_heartbeats(state, look, beat_once);
    if (is_stale) co_return RoundEnd::again;
    last_look = state->cluster.clock().now();
    if (state->member.misses_topic())
      state->cluster.warn("missing topic", "group " + state->shown.group_id +
                                               " waits for a subscribed topic that does not exist");
  }
  co_return RoundEnd::stable;
}

asio::awaitable<void> leave(MembershipPointer state) {
  co_await give_up_all(state);
  state->show_nothing();
  const bool is_static = state->options.member.group_instance_id.has_value();
  if (is_static || state->member.member_id().empty()) co_return;
  Result<protocol::LeaveGroupResponse> ignored = co_await state->member.leave_group(routed(*state));
  if (!ignored) co_return;
}

asio::awaitable<void> be_forgotten(MembershipPointer state) {
  co_await lose_all(state);
  state->member.forget();
}

// Rounds, and what is between them, until stop(). Errors: refused for good.
Task<void> take_part(MembershipPointer state) {
  const bool is_eager = state->options.protocol == GroupProtocol::eager;
  while (!state->is_stopping) {
    if (is_eager) co_await give_up_all(state);
    if (state->is_stopping) break;
    state->is_in_join_round = true;
    Result<RoundEnd> round = co_await join_round(state);
    state->is_in_join_round = false;
    if (!round) co_return round.error();
    if (round.value() == RoundEnd::forgotten) co_await be_forgotten(state);
    if (state->is_stopping && round.value() != RoundEnd::stable) break;
    if (round.value() != RoundEnd::stable) {
      co_await pause(state, state->options.retry_backoff);
      continue;
    }
    const bool joins_again = co_await take_assignment(state);
    if (joins_again) continue;
    Result<RoundEnd> stayed = co_await stay(state);
    if (!stayed) co_return stayed.error();
    if (stayed.value() == RoundEnd::forgotten) co_await be_forgotten(state);
  }
  co_return Result<void>();
}

}  // namespace

Task<void> run_classic(MembershipPointer state) {
  Result<void> ended = co_await take_part(state);
  if (!ended) co_await lose_all(state);
  // Also after a refusal: the others would wait for us until our session ends.
  co_await leave(state);
  co_return ended;
}

}  // namespace fencepost::client
