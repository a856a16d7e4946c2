// What both protocols share; each of them has its file.
#include "client/group/group_membership.h"

#include <algorithm>
#include <asio/co_spawn.hpp>
#include <asio/this_coro.hpp>
#include <exception>
#include <set>

#include "client/group/membership_state.h"
#include "client/routing/explained.h"

namespace fencepost::client {

namespace {

GroupMembershipOptions with_assignor(GroupMembershipOptions options) {
  Assignor& assignor = options.member.assignor;
  if (options.protocol == GroupProtocol::handover) {
    assignor = Assignor::handover;
    options.member.other_assignors = {Assignor::range};
  } else if (options.protocol == GroupProtocol::cooperative) {
    assignor = Assignor::cooperative_sticky;
  } else if (assignor == Assignor::cooperative_sticky && options.member.other_assignors.empty()) {
    assignor = Assignor::range;
  }
  return options;
}

Instant before_stall(const MembershipState& state, Instant time) {
  const std::optional<Duration> interval = state.options.max_poll_interval;
  return interval && !state.is_poll_overdue()
             ? std::min(time, state.polled_at + *interval + milliseconds(1))
             : time;
}

// A partition that is handed over rests until all members have heard of the second round. So the
// heartbeats after an assignment begin early, and their interval doubles.
Duration heartbeat_interval_of(const MembershipState& state) {
  const Duration usual = state.options.heartbeat_interval;
  if (state.options.protocol != GroupProtocol::handover || state.is_eager()) return usual;
  return std::min(usual, std::max(state.asked_at - state.granted_at, milliseconds(100)));
}

asio::awaitable<void> leave_if_stalled(MembershipPointer state) {
  state->look_for_stall();
  // A LeaveGroup would wait behind the JoinGroup.
  if (state->must_leave && state->is_in_join_round) state->cluster.interrupt();
  if (!state->is_in_join_round && std::exchange(state->must_leave, false))
    co_await leave_group(state);
}

// Heartbeats until the callback has ended.
asio::awaitable<void> beat(MembershipPointer state, std::shared_ptr<Event> is_over,
                           KeepAlive keep_alive) {
  Clock& clock = state->cluster.clock();
  for (Instant last = state->asked_at; !is_over->is_set(); last = clock.now()) {
    const Instant next = before_stall(*state, last + state->options.heartbeat_interval);
    const bool is_done = co_await wait_until(*is_over, clock, next);
    if (is_done) co_return;
    co_await leave_if_stalled(state);
    if (!state->is_lost) co_await keep_alive(state);
  }
}

asio::awaitable<void> run_callback(MembershipPointer state, PartitionsCallback callback,
                                   std::vector<TopicPartition> partitions) {
  std::string reason = "it threw something that is not a std::exception";
  try {
    co_await callback(std::move(partitions));
    co_return;
  } catch (const std::exception& thrown) {
    reason = thrown.what();
  } catch (...) {
  }
  // Nobody can say any more what is ours.
  if (!state->failure.has_value())
    state->failure =
        Error{ErrorKind::refused,
              "a rebalance callback of group " + state->shown.group_id + " has failed: " + reason};
  state->stop();
}

}  // namespace

void MembershipState::grant(const std::string& member_id, std::int32_t generation,
                            const std::vector<TopicPartition>& assignment) {
  if (is_lost) return;
  if (member_id != shown.member_id) granted.clear();
  shown.member_id = member_id;
  newest_generation = generation;
  is_rejoining = false;
  granted_at = cluster.clock().now();
  for (const TopicPartition& it : assignment) granted[it] = generation;
  update_shown_generation();
}

void MembershipState::update_shown_generation() {
  shown.generation = newest_generation;
  for (const TopicPartition& it : owned) {
    const auto found = granted.find(it);
    shown.generation =
        std::min(shown.generation, found == granted.end() ? unknown_generation : found->second);
  }
}

CallOptions MembershipState::next_call() {
  asked_at = cluster.clock().now();
  return {.fresh_lookup = std::exchange(fresh_lookup, false)};
}

CallOptions MembershipState::next_heartbeat() {
  CallOptions call = next_call();
  call.timeout = std::min(cluster.options().connection.request_timeout, session_timeout() / 2);
  if (newest_generation != unknown_generation) call.deadline = asked_at + session_timeout();
  return call;
}

void MembershipState::look_for_stall() {
  if (!is_poll_overdue() || std::exchange(last_poll_before_stall, polled_at) == polled_at) return;
  cluster.warn("stall",
               "the application was busy for max.poll.interval.ms, so this member of group " +
                   shown.group_id +
                   " gives up its partitions; raise the interval, or do less work at a time",
               WarningCause::poll_overdue);
  must_leave = true;
  note_loss();
}

Result<void> MembershipState::note_failure(const std::string& step, const Error& error) {
  // A login that has worked is retried below, so only FindCoordinator can have been refused.
  if (error.kind == ErrorKind::refused && callbacks.on_denied && cluster.has_reached_cluster())
    callbacks.on_denied({Scope::call, Cause::denied, error.text});
  else if (!is_retriable(error))
    return error;
  if (!backoff)
    backoff.emplace(RetryPolicy{.backoff_first = options.retry_backoff}, asked_at, cluster.seed());
  if (options.loses_unconfirmed_partitions && newest_generation != unknown_generation &&
      cluster.clock().now() >= confirmed_at + session_timeout())
    note_loss();
  if (!is_stopping)
    cluster.warn_if_lasting(
        backoff->begin(), "membership",
        step + " of group " + shown.group_id + " keeps failing, retrying: " + error.text);
  return {};
}

Result<void> MembershipState::note_failure(const std::string& step, protocol::ErrorCode code,
                                           bool may_pass) {
  const Problem problem = problem_of(Scope::call, step + " of group " + shown.group_id, code);
  if (problem.cause == Cause::denied && callbacks.on_denied) {
    callbacks.on_denied(problem);
  } else if (!may_pass && !is_worth_retrying(code)) {
    refusal = code;
    return Error{ErrorKind::refused, problem.detail};
  }
  // A JoinGroup may rightly have waited long for this answer.
  asked_at = cluster.clock().now();
  return note_failure(step, Error{ErrorKind::stalled, explained(code)});
}

asio::awaitable<void> run_with_heartbeats(MembershipPointer state,
                                          std::function<asio::awaitable<void>()> task,
                                          KeepAlive keep_alive) {
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const auto is_over = std::make_shared<Event>(executor);
  const auto is_quiet = std::make_shared<Event>(executor);
  if (keep_alive)
    asio::co_spawn(executor, beat(state, is_over, keep_alive),
                   [is_quiet](const std::exception_ptr&) { is_quiet->set(); });
  else
    is_quiet->set();
  co_await task();
  is_over->set();
  co_await is_quiet->wait();
}

asio::awaitable<void> call_back(MembershipPointer state, PartitionsCallback callback,
                                std::vector<TopicPartition> partitions, KeepAlive keep_alive) {
  if (partitions.empty() || !callback) co_return;
  const std::function<asio::awaitable<void>()> task = [&state, &callback, &partitions] {
    return run_callback(state, callback, std::move(partitions));
  };
  co_await run_with_heartbeats(state, task, std::move(keep_alive));
}

asio::awaitable<void> pause(MembershipPointer state) {
  Clock& clock = state->cluster.clock();
  Instant end = state->asked_at + heartbeat_interval_of(*state);
  if (state->backoff) end = state->backoff->next(clock.now());
  for (state->look_for_stall(); clock.now() < end; state->look_for_stall()) {
    if (state->is_stopping || state->is_lost) break;
    state->woken->reset();
    co_await wait_until(*state->woken, clock, before_stall(*state, end));
  }
}

asio::awaitable<void> settle_losses(MembershipPointer state) {
  while (true) {
    co_await leave_if_stalled(state);
    state->woken->reset();
    if (std::exchange(state->is_lost, false)) {
      std::vector<TopicPartition> lost = std::exchange(state->owned, {});
      co_await call_back(state, state->callbacks.on_lost, std::move(lost), KeepAlive());
    } else if (state->is_poll_overdue() && !state->is_stopping) {
      co_await state->woken->wait();
    } else {
      co_return;
    }
  }
}

asio::awaitable<void> leave_group(MembershipPointer state) {
  Clock& clock = state->cluster.clock();
  Backoff backoff({}, clock.now(), state->cluster.seed());
  while (true) {
    const bool may_retry = co_await state->send_leave();
    if (!may_retry || backoff.is_lasting(clock.now())) break;
    co_await clock.sleep_until(backoff.next(clock.now()));
  }
}

std::vector<TopicPartition> without(std::vector<TopicPartition> from,
                                    const std::vector<TopicPartition>& taken) {
  const std::set<TopicPartition> sorted(taken.begin(), taken.end());
  std::erase_if(from, [&sorted](const TopicPartition& it) { return sorted.contains(it); });
  return from;
}

GroupMembership::GroupMembership(ClusterClient& cluster, GroupMembershipOptions options,
                                 RebalanceCallbacks callbacks)
    : state_(std::make_shared<MembershipState>(cluster, with_assignor(std::move(options)),
                                               std::move(callbacks))) {}

Task<void> GroupMembership::run() {
  const MembershipPointer state = state_;
  state->woken = std::make_unique<Event>(co_await asio::this_coro::executor);
  state->polled_at = state->cluster.clock().now();
  ClusterClient::Lease lease = state->cluster.lease();
  Result<void> ended;
  if (state->options.protocol == GroupProtocol::consumer)
    ended = co_await run_consumer(state);
  else
    ended = co_await run_classic(state);
  state->cluster.release(lease);
  if (ended.ok() && state->failure.has_value()) co_return *state->failure;
  co_return ended;
}

void GroupMembership::stop() {
  state_->stop();
  // The round may wait for a member that is gone; leaving behind it would wait as well.
  if (state_->is_in_join_round) state_->cluster.interrupt();
}

void GroupMembership::set_topics(std::vector<std::string> topics) {
  state_->options.member.topics = std::move(topics);
}

GroupMetadata GroupMembership::metadata() const {
  return state_->shown;
}
GroupMetadata GroupMembership::metadata_for(const TopicPartition& partition) const {
  GroupMetadata metadata = state_->shown;
  const auto found = state_->granted.find(partition);
  metadata.generation = found == state_->granted.end() ? unknown_generation : found->second;
  return metadata;
}
GroupMetadata GroupMembership::newest_metadata() const {
  GroupMetadata metadata = state_->shown;
  metadata.generation = state_->newest_generation;
  return metadata;
}
bool GroupMembership::is_confirmed() const {
  return state_->newest_generation != unknown_generation &&
         state_->cluster.clock().now() < state_->confirmed_at + state_->session_timeout();
}

bool GroupMembership::is_eager() const {
  return state_->is_eager();
}

bool GroupMembership::is_rejoining() const {
  return state_->is_rejoining && !state_->is_stopping;
}

protocol::ErrorCode GroupMembership::refusal() const {
  return state_->refusal;
}

void GroupMembership::poll() {
  if (state_->woken != nullptr && state_->is_poll_overdue()) {
    state_->look_for_stall();
    state_->woken->set();
  }
  state_->polled_at = state_->cluster.clock().now();
}
const std::vector<TopicPartition>& GroupMembership::owned() const {
  return state_->owned;
}
int GroupMembership::joins() const {
  return state_->joins;
}

}  // namespace fencepost::client
