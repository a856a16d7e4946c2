#include "tools/scenario/view/coordinator_observer.h"

#include <algorithm>
#include <tuple>

#include "protocol/messages/consumer_group_describe.h"
#include "protocol/messages/describe_groups.h"
#include "protocol/messages/describe_transactions.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/messages/share_group_describe.h"

namespace fencepost::scenario {

namespace {

// The last version for one group, and the first with RequireStable (KIP-447).
constexpr int stable_offsets_version = 7;

minibroker::TransactionState described_transaction(
    const protocol::DescribeTransactionsResponse::TransactionState& it, const UsedNames& names) {
  minibroker::TransactionState state;
  state.transactional_id = names.naming.shown(it.transactional_id);
  state.state = it.transaction_state;
  state.producer_id = it.producer_id;
  state.producer_epoch = it.producer_epoch;
  state.timeout = milliseconds(it.transaction_timeout_ms);
  if (it.transaction_start_time_ms >= 0 &&
      it.transaction_start_time_ms < to_milliseconds(Duration::max()))
    state.started = Instant(milliseconds(it.transaction_start_time_ms));
  std::set<TopicPartition> partitions;
  for (const auto& topic : it.topics)
    for (const std::int32_t index : topic.partitions)
      partitions.insert({names.naming.shown(topic.topic), index});
  for (const TopicPartition& partition : partitions)
    state.partitions.push_back(to_string(partition));
  return state;
}

// The requests about one group. They are sent at once, and read later.
class GroupInquiry {
 public:
  GroupInquiry(BrokerLinks& links, const UsedNames& names, client::Address coordinator,
               const std::string& group_id, const std::set<TopicPartition>& partitions)
      : links_(links), names_(names), coordinator_(std::move(coordinator)) {
    group.group_id = group_id;
    protocol::DescribeGroupsRequest description;
    description.groups = {names.naming.real(group_id)};
    description_ = links.send(coordinator_, description);
    protocol::OffsetFetchRequest offsets;
    offsets.group_id = names.naming.real(group_id);
    for (const TopicPartition& it : partitions) {
      if (offsets.topics->empty() || offsets.topics->back().name != names.naming.real(it.topic))
        offsets.topics->emplace_back().name = names.naming.real(it.topic);
      offsets.topics->back().partition_indexes.push_back(it.partition);
    }
    offsets.require_stable = true;
    if (links.version_of(coordinator_, protocol::ApiKey::offset_fetch) >= stable_offsets_version)
      staged_ = links.send(coordinator_, offsets, stable_offsets_version);
    offsets.require_stable = false;
    offsets.topics.reset();
    committed_ = links.send(coordinator_, offsets, stable_offsets_version);
  }

  // Fills in `group`. Its state stays empty if the coordinator does not know it.
  Result<void> read() {
    Result<void> result = take_members(description_);
    if (result && group.state.empty()) result = ask<protocol::ConsumerGroupDescribeRequest>();
    if (result && group.state.empty()) result = ask<protocol::ShareGroupDescribeRequest>();
    if (result) result = take_offsets(committed_, false);
    if (result && sees_staged_offsets()) result = take_offsets(staged_, true);
    std::ranges::sort(group.members);
    std::ranges::sort(group.offsets, {}, [](const minibroker::CommittedOffset& it) {
      return std::tie(it.is_pending, it.topic, it.partition);
    });
    if (group.state.empty() && !group.offsets.empty()) group.state = "Empty";
    return result;
  }

  [[nodiscard]] bool sees_staged_offsets() const { return staged_.call != nullptr; }

  minibroker::GroupState group{.generation = -1};

 private:
  // DescribeGroups knows only classic groups.
  template <class Request>
  Result<void> ask() {
    if (links_.version_of(coordinator_, protocol::api_key_of<Request>) < 0) return {};
    Request request;
    request.group_ids = {names_.naming.real(group.group_id)};
    return take_members(links_.send(coordinator_, request));
  }

  template <class Request>
  Result<void> take_members(const BrokerLinks::Sent<Request>& sent) {
    using enum protocol::ErrorCode;
    const auto response = links_.await(sent);
    if (!response) return response.error();
    if (response->groups.empty()) return malformed("the response leaves it out");
    const auto& it = response->groups[0];
    if (it.error_code == group_id_not_found || it.error_code == unsupported_version) return {};
    if (it.error_code != none) return error_from(protocol::api_key_of<Request>, it.error_code);
    if (it.group_state == "Dead") return {};
    group.state = it.group_state;
    for (const auto& member : it.members) {
      group.members.push_back(member.member_id);
      if (const auto at = names_.generations.find(member.member_id); at != names_.generations.end())
        group.generation = std::max(group.generation, at->second);
    }
    if constexpr (requires { it.group_epoch; }) group.generation = it.group_epoch;
    return {};
  }

  Result<void> take_offsets(const BrokerLinks::Sent<protocol::OffsetFetchRequest>& sent,
                            bool are_staged) {
    using enum protocol::ErrorCode;
    const auto response = links_.await(sent);
    if (!response) return response.error();
    if (response->error_code == group_id_not_found) return {};
    if (response->error_code != none)
      return error_from(protocol::ApiKey::offset_fetch, response->error_code);
    for (const auto& topic : response->topics)
      for (const auto& it : topic.partitions) {
        const std::string name = names_.naming.shown(topic.name);
        if (are_staged && it.error_code == unstable_offset_commit)
          group.offsets.push_back({name, it.partition_index, -1, true});
        else if (it.error_code != none)
          return error_from(protocol::ApiKey::offset_fetch, it.error_code);
        else if (!are_staged && it.committed_offset >= 0)
          group.offsets.push_back({name, it.partition_index, it.committed_offset});
      }
    return {};
  }

  BrokerLinks& links_;
  const UsedNames& names_;
  client::Address coordinator_;
  BrokerLinks::Sent<protocol::DescribeGroupsRequest> description_;
  BrokerLinks::Sent<protocol::OffsetFetchRequest> staged_, committed_;
};

}  // namespace

CoordinatorObserver::Coordinators& CoordinatorObserver::known(protocol::CoordinatorType type) {
  return type == protocol::CoordinatorType::group ? of_groups_ : of_transactions_;
}

void CoordinatorObserver::hide(protocol::CoordinatorType type, const std::string& key,
                               const Error& error, ClusterView& view) {
  view.gaps.push_back(type == protocol::CoordinatorType::group
                          ? gap_from(Gap::Part::group, "group " + key, error)
                          : gap_from(Gap::Part::transaction, "transaction " + key, error));
  if (error.kind != ErrorKind::unsupported_version) known(type).erase(key);
}

CoordinatorObserver::Coordinators CoordinatorObserver::locate(BrokerLinks& links,
                                                              protocol::CoordinatorType type,
                                                              const std::set<std::string>& keys,
                                                              ClusterView& view) {
  constexpr int single_key_version = 3;
  std::map<std::string, BrokerLinks::Sent<protocol::FindCoordinatorRequest>> lookups;
  for (const std::string& key : keys) {
    if (known(type).contains(key)) continue;
    protocol::FindCoordinatorRequest request;
    request.key = names_.naming.real(key);
    request.key_type = static_cast<std::int8_t>(type);
    lookups[key] = links.send(links.any_broker(), request, single_key_version);
  }
  for (const auto& [key, sent] : lookups) {
    const auto found = links.await(sent);
    if (!found)
      hide(type, key, found.error(), view);
    else if (found->error_code != protocol::ErrorCode::none)
      hide(type, key, error_from(protocol::ApiKey::find_coordinator, found->error_code), view);
    else
      known(type)[key] = {found->host, found->port};
  }
  return known(type);
}

void CoordinatorObserver::add_transactions(BrokerLinks& links, ClusterView& view) {
  constexpr auto type = protocol::CoordinatorType::transaction;
  struct Inquiry {
    std::set<std::string> ids;
    BrokerLinks::Sent<protocol::DescribeTransactionsRequest> sent;
  };
  std::map<client::Address, Inquiry> inquiries;
  for (const auto& [id, broker] : locate(links, type, names_.transactional_ids, view))
    inquiries[broker].ids.insert(id);
  for (auto& [broker, inquiry] : inquiries) {
    protocol::DescribeTransactionsRequest request;
    for (const std::string& id : inquiry.ids)
      request.transactional_ids.push_back(names_.naming.real(id));
    inquiry.sent = links.send(broker, request);
  }
  for (auto& [broker, inquiry] : inquiries) {
    const auto response = links.await(inquiry.sent);
    if (response)
      for (const auto& it : response->transaction_states) {
        const std::string id = names_.naming.shown(it.transactional_id);
        if (inquiry.ids.erase(id) == 0) continue;
        if (it.error_code == protocol::ErrorCode::none)
          view.transactions.push_back(described_transaction(it, names_));
        else if (it.error_code != protocol::ErrorCode::transactional_id_not_found)
          hide(type, id, error_from(protocol::ApiKey::describe_transactions, it.error_code), view);
      }
    for (const std::string& id : inquiry.ids)
      hide(type, id, response ? malformed("the response leaves it out") : response.error(), view);
  }
}

void CoordinatorObserver::add_groups(BrokerLinks& links, const std::set<TopicPartition>& partitions,
                                     ClusterView& view) {
  constexpr auto type = protocol::CoordinatorType::group;
  std::vector<GroupInquiry> inquiries;
  for (const auto& [id, broker] : locate(links, type, names_.groups, view))
    inquiries.emplace_back(links, names_, broker, id, partitions);
  for (GroupInquiry& it : inquiries) {
    if (const Result<void> read = it.read(); !read) {
      hide(type, it.group.group_id, read.error(), view);
      continue;
    }
    if (!it.sees_staged_offsets())
      view.gaps.push_back({Gap::Part::transaction, "the staged offsets of group " +
                                                       it.group.group_id +
                                                       " cannot be seen without OffsetFetch v7"});
    if (!it.group.state.empty()) view.groups.push_back(std::move(it.group));
  }
}

}  // namespace fencepost::scenario
