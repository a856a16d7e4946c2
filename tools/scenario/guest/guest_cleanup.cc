#include "tools/scenario/guest/guest_cleanup.h"

#include "client/admin/concurrently.h"
#include "client/admin/group_description.h"
#include "client/admin/topics.h"
#include "client/admin/transaction_admin.h"
#include "client/producer/transactional_session.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/leave_group.h"
#include "protocol/messages/share_group_describe.h"
#include "protocol/messages/share_group_heartbeat.h"
#include "tools/scenario/guest/guest_plan.h"
#include "tools/scenario/guest/guest_world.h"

namespace fencepost::scenario {

namespace {

// Its pending offsets would keep a group alive, and hold back __consumer_offsets.
client::Task<void> abort_if_open(client::ClusterClient& cluster, std::string id) {
  Result<std::string> state = co_await await_markers(cluster, id);
  if (!state && state.error().kind != ErrorKind::unsupported_version) co_return state.error();
  if (state.ok() && state->starts_with("Prepare"))
    co_return Error{ErrorKind::stalled,
                    "it stays in " + *state + ", because its markers cannot be written"};
  if (state.ok() && *state != "Ongoing") co_return Result<void>();
  client::TransactionalSession session(cluster, id);
  const client::Attempt<protocol::InitProducerIdResponse> attempt = [&session](bool fresh_lookup) {
    client::ProducerOverrides overrides;
    overrides.call.fresh_lookup = fresh_lookup;
    return session.init_producer_id(std::chrono::seconds(1), overrides);
  };
  client::RetryPolicy policy;
  policy.time_max = cluster.options().connection.request_timeout;
  const auto response =
      co_await client::run_with_retries(cluster.clock(), policy, cluster.seed(), attempt);
  if (!response) co_return response.error();
  if (response->error_code == protocol::ErrorCode::none) co_return Result<void>();
  co_return client::error_of("InitProducerId", response->error_code);
}

// DeleteGroups then shows whether it worked.
asio::awaitable<void> remove_member(client::ClusterClient& cluster, std::string group,
                                    const client::MemberDescription* member) {
  const auto coordinator = co_await cluster.coordinator_of(client::CoordinatorType::group, group);
  if (!coordinator) co_return;
  if (member->epoch) {
    protocol::ConsumerGroupHeartbeatRequest request;
    request.group_id = group;
    request.member_id = member->member_id;
    request.instance_id = member->instance_id;
    request.member_epoch = -1;
    const auto left = co_await (*coordinator)->call(std::move(request));
    if (left.ok() && left->error_code == protocol::ErrorCode::none) co_return;
  }
  constexpr int member_lists_since = 3;
  protocol::LeaveGroupRequest request;
  request.group_id = group;
  if ((*coordinator)->versions_of(protocol::ApiKey::leave_group).last < member_lists_since)
    request.member_id = member->member_id;
  else
    request.members.push_back({member->member_id, member->instance_id, std::nullopt, {}});
  static_cast<void>(co_await (*coordinator)->call(std::move(request)));
}

asio::awaitable<void> remove_share_members(client::ClusterClient& cluster, std::string group) {
  protocol::ShareGroupDescribeRequest request;
  request.group_ids.push_back(group);
  const auto described =
      co_await cluster.call_coordinator(client::CoordinatorType::group, group, request);
  if (!described || described->groups.empty()) co_return;
  for (const auto& member : described->groups.front().members) {
    protocol::ShareGroupHeartbeatRequest leave;
    leave.group_id = group;
    leave.member_id = member.member_id;
    leave.member_epoch = -1;
    static_cast<void>(
        co_await cluster.call_coordinator(client::CoordinatorType::group, group, leave));
  }
}

client::Task<void> delete_group(client::ClusterClient& cluster, std::string group) {
  // A new group is not empty before its first rebalance, which brokers delay by 3 s at a time.
  constexpr int attempts_max = 50;
  protocol::DeleteGroupsRequest request;
  request.groups_names.push_back(group);
  for (int attempt = 1;; ++attempt) {
    const auto described = co_await client::describe_group(cluster, group, std::string());
    if (!described) co_return described.error();
    // A group that the user may not even describe was never created.
    if (!described->exists()) co_return Result<void>();
    for (const client::MemberDescription& it : described->members)
      co_await remove_member(cluster, group, &it);
    if (described->type == "share") co_await remove_share_members(cluster, group);
    const auto response =
        co_await cluster.call_coordinator(client::CoordinatorType::group, group, request);
    if (!response) co_return response.error();
    if (response->results.empty()) co_return malformed("the DeleteGroups response is empty");
    const protocol::ErrorCode code = response->results.front().error_code;
    if (code == protocol::ErrorCode::none || code == protocol::ErrorCode::group_id_not_found)
      co_return Result<void>();
    const bool may_pass =
        code == protocol::ErrorCode::non_empty_group || protocol::is_retriable(code);
    if (!may_pass || attempt == attempts_max) co_return client::error_of("DeleteGroups", code);
    co_await cluster.clock().sleep_until(cluster.clock().now() + milliseconds(200));
  }
}

struct RunRemoval {
  client::ClusterClient& cluster;
  RunNames names;
  std::set<std::string> leftovers = {};
  std::vector<std::string> stuck_ids = {};

  void add_leftover(const std::string& what, const std::string& reason, std::string_view verb) {
    const std::string acl = missing_acl(verb, reason, names.prefix);
    leftovers.insert("cannot " + what + ": " + reason + (acl.empty() ? "" : "; " + acl));
  }

  // Brokers list what the user may describe, and the ACLs for using a name imply that.
  asio::awaitable<void> search() {
    const auto listing = co_await client::list_all_groups(cluster);
    if (listing.ok()) {
      for (const client::GroupDescription& it : listing->groups)
        if (it.group.starts_with(names.prefix)) names.groups.insert(it.group);
    } else {
      add_leftover("list the groups " + names.prefix + "*", listing.error().text, "list_groups");
    }
    client::TransactionFilter open;
    for (const char* it : {"Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"})
      open.states.emplace_back(it);
    const auto coordinators = co_await client::list_transactions(cluster, open);
    const std::string what = "list the transactions " + names.prefix + "*";
    // Before Kafka 3.0, a transaction that the caller has not named ends by its timeout.
    if (!coordinators && coordinators.error().kind != ErrorKind::unsupported_version)
      add_leftover(what, coordinators.error().text, "list_transactions");
    if (!coordinators) co_return;
    for (const client::CoordinatorTransactions& coordinator : *coordinators) {
      if (coordinator.failure) add_leftover(what, coordinator.failure->text, "list_transactions");
      for (const auto& it : coordinator.transactions)
        if (it.transactional_id.starts_with(names.prefix))
          names.transactional_ids.insert(it.transactional_id);
    }
  }

  asio::awaitable<void> remove_transaction(const std::string& id, bool is_last_attempt) {
    const Result<void> aborted = co_await abort_if_open(cluster, id);
    if (!aborted && !is_last_attempt)
      stuck_ids.push_back(id);
    else if (!aborted)
      add_leftover("end the transaction " + id, aborted.error().text, "end_txn");
  }

  asio::awaitable<void> remove_group(const std::string& group) {
    const Result<void> deleted = co_await delete_group(cluster, group);
    if (!deleted) add_leftover("delete the group " + group, deleted.error().text, "delete_groups");
  }

  client::Task<void> remove_topics() {
    std::optional<std::vector<std::string>> wanted;
    if (!names.lists_topics) wanted.emplace(names.topics.begin(), names.topics.end());
    const auto metadata = co_await cluster.refresh_metadata(wanted);
    if (!metadata) co_return metadata.error();
    std::set<std::string> listed;
    for (const auto& it : metadata->topics)
      if (it.name && it.name->starts_with(names.prefix) && !it.partitions.empty())
        listed.insert(*it.name);
    names.topics.insert(listed.begin(), listed.end());
    const std::vector<std::string> topics(names.topics.begin(), names.topics.end());
    const auto problems = co_await client::delete_topics(cluster, topics);
    if (!problems) co_return problems.error();
    // A refusal does not show that a topic exists, because its creation may have been refused too.
    for (const auto& [topic, problem] : *problems)
      if (problem.cause != client::Cause::missing && listed.contains(topic))
        add_leftover("delete the topic " + topic, problem.detail, "delete_topics");
    co_return Result<void>();
  }
};

}  // namespace

client::Task<std::vector<std::string>> remove_run(client::ClusterClient& cluster,
                                                  const RunNames& names) {
  CHECK(!names.prefix.empty());
  const auto any = co_await cluster.any_connection();
  if (!any) co_return any.error();
  RunRemoval removal{cluster, names};
  if (names.searches) co_await removal.search();
  std::vector<std::string> list(removal.names.transactional_ids.begin(),
                                removal.names.transactional_ids.end());
  client::IndexedJob job = [&](std::size_t i) {
    return removal.remove_transaction(list[i], false);
  };
  co_await client::run_concurrently(list.size(), job);
  list.assign(removal.names.groups.begin(), removal.names.groups.end());
  job = [&](std::size_t i) { return removal.remove_group(list[i]); };
  co_await client::run_concurrently(list.size(), job);
  const Result<void> deleted = co_await removal.remove_topics();
  if (!deleted)
    removal.add_leftover("delete the topics " + names.prefix + "*", deleted.error().text,
                         "delete_topics");
  // A coordinator needs no marker for a partition that has been deleted.
  job = [&](std::size_t i) { return removal.remove_transaction(removal.stuck_ids[i], true); };
  co_await client::run_concurrently(removal.stuck_ids.size(), job);
  co_return std::vector<std::string>(removal.leftovers.begin(), removal.leftovers.end());
}

}  // namespace fencepost::scenario
