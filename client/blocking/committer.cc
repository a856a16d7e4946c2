#include "client/blocking/committer.h"

namespace fencepost::client {

using protocol::ErrorCode;

namespace {

// A coordinator has heard of a new topic or partition by then.
constexpr Duration new_partition_delay_max = std::chrono::seconds(2);

// The failure that decides. One that a retry may overcome comes before one of a single topic.
std::pair<TopicPartition, ErrorCode> main_failure_of(
    const protocol::OffsetCommitResponse& response) {
  std::pair<TopicPartition, ErrorCode> found{{}, ErrorCode::none};
  for (const auto& topic : response.topics)
    for (const auto& it : topic.partitions)
      if (it.error_code != ErrorCode::none &&
          (found.second == ErrorCode::none || !needs_repair(cause_of(it.error_code))))
        found = {{topic.name, it.partition_index}, it.error_code};
  return found;
}

// Whether the member's next epoch or generation is on its way, while it keeps its partitions. If
// the group has dropped it instead, its next heartbeat ends the retries.
bool awaits_generation(GroupProtocol group_protocol, ErrorCode code) {
  if (group_protocol != GroupProtocol::cooperative) return code == ErrorCode::stale_member_epoch;
  return code == ErrorCode::illegal_generation || code == ErrorCode::rebalance_in_progress;
}

void add_refusal(protocol::OffsetCommitResponse& response, const TopicPartition& id,
                 ErrorCode code) {
  auto& topic = response.topics.emplace_back();
  topic.name = id.topic;
  topic.partitions.push_back({id.partition, code});
}

}  // namespace

RetryPolicy Committer::policy(const char* step, Instant deadline) const {
  return {.time_max = deadline - runtime_.now(),
          .repeat_unknown_outcome = true,
          .should_stop = [this, deadline] { return runtime_.now() >= deadline; },
          .on_lasting_failure =
              warn_of_retries(runtime_.cluster(), step, "group " + group_.options().group_id)};
}

asio::awaitable<Failure> Committer::commit(std::vector<CommittedOffset> offsets, Member member,
                                           Instant deadline) {
  bool is_rebalancing = false;  // by the last attempt's response
  const Attempt<protocol::OffsetCommitResponse> attempt = [&](bool fresh_lookup) {
    is_rebalancing = false;
    return commit_once(offsets, member, {.fresh_lookup = fresh_lookup, .deadline = deadline});
  };
  const auto code_of = [&](const protocol::OffsetCommitResponse& it) {
    const auto [id, code] = main_failure_of(it);
    is_rebalancing =
        member && awaits_generation(runtime_.settings().receiver.membership.protocol, code);
    if (is_rebalancing) return ErrorCode::coordinator_load_in_progress;
    if (!is_missing(code)) return code;
    // Only a partition that the metadata has is worth the wait for a restarted coordinator.
    const MetadataCache& metadata = runtime_.cluster().metadata();
    const auto offset = std::ranges::find(offsets, id, &CommittedOffset::partition);
    const Instant since = missing_since_.try_emplace(id, runtime_.now()).first->second;
    const bool is_gone =
        (offset != offsets.end() && metadata.is_recreated(id.topic, offset->topic_id)) ||
        (id.partition >= metadata.partition_count(id.topic) &&
         runtime_.now() >= since + new_partition_delay_max);
    return is_gone ? ErrorCode::none : code;
  };
  RetryPolicy retries = policy("OffsetCommit", deadline);
  retries.on_lasting_failure = [&, warn = retries.on_lasting_failure](const std::string& problem) {
    warn(is_rebalancing ? "the group is rebalancing" : problem);
  };
  const auto response = co_await run_with_retries(runtime_.clock(), retries,
                                                  runtime_.cluster().seed(), attempt, code_of);
  if (!response) co_return problem_of(Scope::call, response.error());
  const auto [id, code] = main_failure_of(*response);
  if (code == ErrorCode::none) {
    missing_since_.clear();
    co_return Failure();
  }
  const std::string part = is_missing(code) ? " for " + to_string(id) : "";
  Problem problem =
      problem_of(Scope::call, "OffsetCommit of group " + group_.options().group_id + part, code);
  if (problem.cause == Cause::fenced) problem.scope = Scope::client;
  if (problem.cause == Cause::rebalanced && !member) problem.cause = Cause::invalid;
  co_return problem;
}

Task<protocol::OffsetCommitResponse> Committer::commit_once(
    const std::vector<CommittedOffset>& offsets, const Member& member, CallOptions call) {
  ClusterClient& cluster = runtime_.cluster();
  const auto is_removed = [&member] { return member && member().generation == unknown_generation; };
  if (!is_removed()) {
    const Result<void> prepared =
        co_await prepare_commit(cluster, group_.options().group_id, offsets, call, assigned_);
    if (!prepared) co_return prepared.error();
  }
  protocol::OffsetCommitResponse refusals;
  std::vector<CommittedOffset> valid;
  // An empty group would take a commit without a generation from a member that it has removed.
  for (const bool is_out = is_removed(); const CommittedOffset& it : offsets) {
    const ErrorCode code =
        is_out ? ErrorCode::unknown_member_id : topic_error_of(cluster.metadata(), it);
    if (code == ErrorCode::none)
      valid.push_back(it);
    else
      add_refusal(refusals, it.partition, code);
  }
  if (valid.empty()) co_return refusals;
  const GroupMetadata shown = member ? member() : GroupMetadata();
  MemberOverrides overrides{shown.generation, shown.member_id, {}, {.deadline = call.deadline}};
  overrides.group_instance_id.emplace(shown.group_instance_id);
  auto response = co_await group_.offset_commit(std::move(valid), overrides);
  if (response.ok())
    response->topics.insert(response->topics.end(), refusals.topics.begin(), refusals.topics.end());
  co_return response;
}

asio::awaitable<Failure> Committer::read(TopicPartition partition,
                                         std::shared_ptr<std::int64_t> offset, Instant deadline) {
  const Attempt<std::vector<FetchedOffset>> attempt = [&](bool fresh_lookup) {
    return read_confirming_absence(runtime_.cluster(), group_, {partition},
                                   {.fresh_lookup = fresh_lookup, .deadline = deadline});
  };
  const auto code_of = [](const std::vector<FetchedOffset>& it) { return it.front().error_code; };
  const RetryPolicy retries = policy("OffsetFetch", deadline);
  const auto fetched = co_await run_with_retries(runtime_.clock(), retries,
                                                 runtime_.cluster().seed(), attempt, code_of);
  if (!fetched) co_return problem_of(Scope::call, fetched.error());
  if (code_of(*fetched) != ErrorCode::none)
    co_return problem_of(Scope::call, "OffsetFetch of " + to_string(partition), code_of(*fetched));
  *offset = fetched->front().offset;
  co_return Failure();
}

}  // namespace fencepost::client
