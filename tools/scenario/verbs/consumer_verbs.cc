// A member of the consumer group protocol: heartbeats until the coordinator has given it something.
// Its member id is its name, so that a run can be repeated.
#include "protocol/messages/consumer_group_heartbeat.h"
#include "tools/scenario/verbs/attempts.h"

namespace fencepost::scenario {

namespace {

using client::CallOptions;
using protocol::ConsumerGroupHeartbeatResponse;

constexpr Duration patience = std::chrono::minutes(2);
constexpr Duration between_heartbeats = std::chrono::seconds(5);

ConsumerMember& consumer_of(StepRun& run) {
  const Arguments& arguments = run.arguments();
  run.actor->group = arguments.text("group").value_or(run.actor->group);
  ConsumerMember& member = run.actor->consumers[run.actor->group];
  member.topics.clear();
  for (const std::string& topic : arguments.texts("topics"))
    member.topics.push_back(run.naming->real(topic));
  member.member_id = run.actor->name;
  member.instance_id = arguments.text("group_instance_id");
  member.rebalance_timeout =
      arguments.duration("rebalance_timeout").value_or(std::chrono::seconds(60));
  return member;
}

}  // namespace

asio::awaitable<void> send_consumer_heartbeat(StepRun& run, ConsumerMember& member) {
  const Call<ConsumerGroupHeartbeatResponse> call = [&run, &member](CallOptions options) {
    const std::string group = run.naming->real(run.actor->group);
    return run.actor->client.call_coordinator(
        client::CoordinatorType::group, group,
        member.heartbeat(run.actor->client, group,
                         run.step->in_worker ? run.actor->instance.owned : member.assignment),
        options);
  };
  const auto response = co_await attempt<ConsumerGroupHeartbeatResponse>(run, call);
  if (run.answer.outcome == "NONE") member.apply(run.actor->client, *response);
}

asio::awaitable<void> heartbeat_consumer_group(StepRun& run) {
  const Arguments& arguments = run.arguments();
  ConsumerMember& member = run.actor->consumers.at(run.actor->group);
  ConsumerMember shown = member;
  shown.epoch = static_cast<std::int32_t>(arguments.integer("generation").value_or(member.epoch));
  shown.member_id = arguments.text("member_id").value_or(member.member_id);
  if (arguments.has("group_instance_id")) shown.instance_id = arguments.text("group_instance_id");
  const bool is_itself = shown.member_id == member.member_id;
  // The coordinator rejects a joining member that reports partitions.
  if (shown.epoch <= ConsumerMember::joining_epoch) shown.assignment.clear();
  co_await send_consumer_heartbeat(run, shown);
  if (run.answer.outcome != "NONE" || !is_itself) co_return;
  member.epoch = std::max(shown.epoch, ConsumerMember::joining_epoch);
  member.assignment = shown.assignment;
}

asio::awaitable<void> join_consumer_group(StepRun& run) {
  ConsumerMember& member = consumer_of(run);
  client::Clock& clock = run.world->clock();
  const Instant deadline = clock.now() + patience;
  std::vector<std::string> topics = member.topics;
  const Result<protocol::MetadataResponse> metadata =
      co_await run.actor->client.refresh_metadata(std::move(topics));
  if (!metadata) run.answer = answer_of(metadata.error());
  if (!metadata) co_return;
  StepRetries retries;
  while (true) {
    co_await send_consumer_heartbeat(run, member);
    if (run.step->in_worker) co_return;  // its later heartbeats bring the assignment
    const std::string outcome = run.answer.outcome;
    const bool is_removed = outcome == "UNKNOWN_MEMBER_ID" || outcome == "FENCED_MEMBER_EPOCH";
    if (is_removed) member.reset();
    const bool awaits_id = outcome == "UNRELEASED_INSTANCE_ID" && run.step->retry.value_or(false);
    if (is_removed || awaits_id || outcome == "UNKNOWN_OUTCOME") {
      const bool retries_again = co_await retries.pause(run);
      if (retries_again) continue;
    }
    if (outcome != "NONE" || !member.assignment.empty()) break;
    if (clock.now() + between_heartbeats > deadline) {
      run.answer.outcome = "STALLED";
      run.answer.detail = "the coordinator assigned no partition in time";
      co_return;
    }
    co_await clock.sleep_until(clock.now() + between_heartbeats);
  }
  if (run.answer.outcome == "NONE")
    co_await send_consumer_heartbeat(run, member);  // says that it has it
  if (run.answer.outcome != "NONE") co_return;
  std::vector<std::string> assigned;
  for (const TopicPartition& it : member.assignment)
    assigned.push_back(run.naming->shown(to_string(it)));
  run.answer.set("partitions", list_node(assigned));
  run.answer.set("generation", number_node(member.epoch));
  run.answer.unprinted = map_node({{"member_id", member.member_id}});
}

}  // namespace fencepost::scenario
