// The verbs of a group member. Nothing happens between steps: a member that is told nothing neither
// heartbeats nor rejoins, which is what a stalled one does.
#include <algorithm>
#include <array>

#include "tools/scenario/language/default_timeouts.h"
#include "tools/scenario/verbs/attempts.h"
#include "tools/scenario/verbs/offset_calls.h"

namespace fencepost::scenario {

namespace {

using client::CallOptions;
using client::GroupMember;
using client::MemberOverrides;
using namespace protocol;  // the messages

bool joins(const StepRun& run) {
  return run.step->verb->find_argument("topics") != nullptr;
}

MemberOverrides member_overrides(const StepRun& run, CallOptions options) {
  const Arguments& arguments = run.arguments();
  const Actor& actor = *run.actor;
  MemberOverrides overrides;
  // Who has joined by the consumer group protocol shows its epoch.
  if (!joins(run) && actor.uses_consumer_protocol(actor.group)) {
    const auto consumer = actor.consumers.find(actor.group);
    overrides.generation = consumer->second.epoch;
    overrides.member_id = consumer->second.member_id;
    overrides.group_instance_id = consumer->second.instance_id;
  }
  if (run.step->verb->id == Verb::offset_commit && actor.instance.outdated_generation)
    overrides.generation = actor.instance.outdated_generation;
  if (const auto generation = arguments.integer("generation"))
    overrides.generation = static_cast<std::int32_t>(*generation);
  if (const auto member_id = arguments.text("member_id")) overrides.member_id = member_id;
  if (arguments.has("group_instance_id"))
    overrides.group_instance_id = arguments.text("group_instance_id");
  overrides.call = options;
  return overrides;
}

// What the step says of its subscription; the rest is as it was.
client::GroupMemberOptions subscription_of(const StepRun& run, client::GroupMemberOptions options) {
  const Arguments& arguments = run.arguments();
  if (arguments.has("topics")) options.topics.clear();
  for (const std::string& topic : arguments.texts("topics"))
    options.topics.push_back(run.naming->real(topic));
  if (arguments.has("group_instance_id"))
    options.group_instance_id = arguments.text("group_instance_id");
  options.session_timeout = arguments.duration("session_timeout").value_or(options.session_timeout);
  options.rebalance_timeout =
      arguments.duration("rebalance_timeout").value_or(options.rebalance_timeout);
  if (const auto assignor = arguments.text("assignor"))
    options.assignor = *assignor == "cooperative_sticky" ? client::Assignor::cooperative_sticky
                                                         : client::Assignor::range;
  return options;
}

// The actor's membership of the step's group. It is never replaced: a request of an earlier step
// may still be using it.
GroupMember& member_of(StepRun& run) {
  Actor& actor = *run.actor;
  actor.group = run.arguments().text("group").value_or(actor.group);
  std::unique_ptr<GroupMember>& member = actor.members[actor.group];
  if (member == nullptr) {
    client::GroupMemberOptions options;
    options.group_id = run.naming->real(actor.group);
    options.session_timeout = run.limits().session_timeout.nearest(default_session_timeout);
    options.rebalance_timeout = std::chrono::seconds(60);
    member = std::make_unique<GroupMember>(actor.client, options);
  }
  if (joins(run)) member->set_options(subscription_of(run, member->options()));
  return *member;
}

std::vector<std::string> shown_assignment(const StepRun& run, const GroupMember& member) {
  std::vector<std::string> partitions;
  for (const TopicPartition& it : member.assignment())
    partitions.push_back(run.naming->shown(to_string(it)));
  std::sort(partitions.begin(), partitions.end());
  return partitions;
}

asio::awaitable<void> join_group(StepRun& run) {
  GroupMember& member = member_of(run);
  std::vector<TopicPartition> owned = run.actor->instance.owned;
  for (const TopicPartition& it : run.arguments().partitions("owned"))
    owned.push_back(run.naming->real(it));
  member.set_owned(std::move(owned));
  const Call<JoinGroupResponse> call = [&run, &member](CallOptions options) {
    MemberOverrides overrides = member_overrides(run, options);
    overrides.resends_with_member_id =
        run.step->verb->kind != VerbKind::wire || run.may_ask_again("MEMBER_ID_REQUIRED");
    return member.join_group(std::move(overrides));
  };
  const auto response = co_await attempt<JoinGroupResponse>(run, call);
  if (run.answer.outcome != "NONE") co_return;
  run.answer.set("generation", number_node(response->generation_id));
  run.answer.unprinted = map_node({{"member_id", member.member_id()}});
  run.answer.set("leader", text_node(member.is_leader() ? "true" : "false"));
}

asio::awaitable<void> sync_group(StepRun& run) {
  GroupMember& member = member_of(run);
  const Call<SyncGroupResponse> call = [&run, &member](CallOptions options) {
    return member.sync_group(member_overrides(run, options), run.actor->instance.member_order);
  };
  co_await attempt<SyncGroupResponse>(run, call);
  if (run.answer.outcome == "NONE")
    run.answer.set("partitions", list_node(shown_assignment(run, member)));
}

// As in a client, a round begins again if another one overtakes it or its response is lost. A
// member that the group has removed begins again without its id.
asio::awaitable<void> join_classic_group(StepRun& run) {
  StepRetries retries;
  for (bool is_joining = true; is_joining;) {
    co_await join_group(run);
    const Answer joined = run.answer;
    if (joined.outcome == "NONE") co_await sync_group(run);
    const std::string outcome = run.answer.outcome;
    if (outcome == "NONE") {
      run.answer.set("generation", *joined.values.find("generation"));
      run.answer.unprinted = joined.unprinted;
    }
    const bool is_removed = outcome == "UNKNOWN_MEMBER_ID" || outcome == "ILLEGAL_GENERATION";
    if (!is_removed && outcome != "REBALANCE_IN_PROGRESS" && outcome != "UNKNOWN_OUTCOME")
      co_return;
    if (is_removed && run.step->in_worker) co_return;  // it has lost its partitions
    is_joining = co_await retries.pause(run);
    if (is_joining && is_removed) member_of(run).forget();
  }
}

asio::awaitable<void> join(StepRun& run) {
  const bool is_consumer = run.arguments().text("protocol") == "consumer";
  return is_consumer ? join_consumer_group(run) : join_classic_group(run);
}

asio::awaitable<void> heartbeat(StepRun& run) {
  GroupMember& member = member_of(run);
  if (run.actor->uses_consumer_protocol(run.actor->group)) {
    co_await heartbeat_consumer_group(run);
    co_return;
  }
  const Call<HeartbeatResponse> call = [&run, &member](CallOptions options) {
    return member.heartbeat(member_overrides(run, options));
  };
  co_await attempt<HeartbeatResponse>(run, call);
}

asio::awaitable<void> leave_group(StepRun& run) {
  GroupMember& member = member_of(run);
  const Call<LeaveGroupResponse> call = [&run, &member](CallOptions options) {
    return member.leave_group(member_overrides(run, options));
  };
  co_await attempt<LeaveGroupResponse>(run, call);
}

asio::awaitable<void> offset_commit(StepRun& run) {
  GroupMember& member = member_of(run);
  std::vector<client::CommittedOffset> offsets;
  for (const auto& [partition, offset] : offsets_to_commit(*run.step, *run.actor))
    offsets.push_back({run.naming->real(partition), offset});
  const Call<OffsetCommitResponse> call = [&run, &member, offsets](CallOptions options) {
    return send_offset_commit(run.actor->client, member, offsets, member_overrides(run, options));
  };
  co_await attempt<OffsetCommitResponse>(run, call);
  const std::string& outcome = run.answer.outcome;
  if (outcome == "NONE" || outcome == "ILLEGAL_GENERATION" || outcome == "UNKNOWN_MEMBER_ID" ||
      outcome == "STALE_MEMBER_EPOCH" || outcome == "FENCED_INSTANCE_ID")
    note_member_commit(run, run.actor->group);
}

asio::awaitable<void> offset_fetch(StepRun& run) {
  GroupMember& member = member_of(run);
  std::vector<TopicPartition> partitions;
  for (const TopicPartition& it : run.arguments().partitions("partitions"))
    partitions.push_back(run.naming->real(it));
  constexpr int may_require_stable_since = 7;
  const auto version = run.arguments().integer("version");
  const bool require_stable = run.arguments()
                                  .boolean("require_stable")
                                  .value_or(!version || *version >= may_require_stable_since);
  const Call<OffsetFetchResponse> call = [&run, &member, partitions,
                                          require_stable](CallOptions options) {
    return send_offset_fetch(run.actor->client, member, partitions, require_stable,
                             member_overrides(run, options));
  };
  const auto response = co_await attempt<OffsetFetchResponse>(run, call);
  if (run.answer.outcome != "NONE") co_return;
  std::vector<std::pair<std::string, std::string>> offsets;
  for (const client::FetchedOffset& it : client::fetched_offsets(*response))
    offsets.emplace_back(run.naming->shown(to_string(it.partition)), std::to_string(it.offset));
  run.answer.set("offsets", map_node(offsets));
}

// As a consumer does while it waits. False once the group has removed the member.
asio::awaitable<bool> keep_session_alive(StepRun& run, GroupMember& member) {
  const auto consumer = run.actor->consumers.find(run.actor->group);
  if (consumer != run.actor->consumers.end())
    co_await send_consumer_heartbeat(run, consumer->second);
  else if (!member.member_id().empty())
    co_await heartbeat(run);
  const std::string& outcome = run.answer.outcome;
  co_return outcome != "UNKNOWN_MEMBER_ID" && outcome != "ILLEGAL_GENERATION" &&
      !outcome.starts_with("FENCED_");
}

}  // namespace

asio::awaitable<std::optional<std::int64_t>> await_committed_offset(
    StepRun& run, const TopicPartition& partition) {
  const std::string unstable = to_string(ErrorCode::unstable_offset_commit);
  GroupMember& member = member_of(run);
  client::Clock& clock = run.world->clock();
  const Instant deadline =
      clock.now() + run.arguments().duration("stall_timeout").value_or(std::chrono::minutes(3));
  const std::vector<TopicPartition> partitions{run.naming->real(partition)};
  const bool require_stable = run.arguments().boolean("require_stable").value_or(true);
  const Call<OffsetFetchResponse> call = [&](CallOptions options) {
    return send_offset_fetch(run.actor->client, member, partitions, require_stable,
                             member_overrides(run, options));
  };
  // This loop retries that error itself, with heartbeats in between.
  const bool may_wait = run.may_ask_again(unstable);
  run.expected_errors.push_back(unstable);
  const Duration backoff_max = std::max(member.options().session_timeout / 3, milliseconds(100));
  for (Duration backoff = milliseconds(100);; backoff = std::min(backoff * 4, backoff_max)) {
    const auto response = co_await attempt<OffsetFetchResponse>(run, call);
    if (run.answer.outcome == "NONE") {
      const std::vector<client::FetchedOffset> offsets = client::fetched_offsets(*response);
      const std::int64_t offset = offsets.empty() ? -1 : offsets.front().offset;
      co_return offset;
    }
    if (run.answer.outcome != unstable || !may_wait || clock.now() + backoff > deadline)
      co_return std::nullopt;
    const bool is_member = co_await keep_session_alive(run, member);
    if (!is_member) co_return std::nullopt;
    co_await clock.sleep_until(clock.now() + backoff);
  }
}

std::span<const VerbAction> group_actions() {
  static constexpr std::array actions{
      VerbAction{Verb::join, join},
      VerbAction{Verb::join_group, join_group},
      VerbAction{Verb::sync_group, sync_group},
      VerbAction{Verb::heartbeat, heartbeat},
      VerbAction{Verb::leave_group, leave_group},
      VerbAction{Verb::offset_commit, offset_commit},
      VerbAction{Verb::offset_fetch, offset_fetch},
  };
  return actions;
}

}  // namespace fencepost::scenario
