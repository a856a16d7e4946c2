// Joining, syncing, heartbeats and leaving. The offsets of a member are in group_offsets.cc.
#include "client/group/group_member.h"

#include <algorithm>

#include "client/group/sticky_assignor.h"
#include "client/routing/explained.h"

namespace fencepost::client {

namespace {

using protocol::ErrorCode;

constexpr const char* consumer_protocol_type = "consumer";

const char* name_of(Assignor assignor) {
  switch (assignor) {
    case Assignor::range:
      return "range";
    case Assignor::cooperative_sticky:
      return "cooperative-sticky";
    case Assignor::round_robin:
      return "roundrobin";
    case Assignor::handover:
      return "fencepost-handover";
  }
  return "";
}

// A join round lasts up to the rebalance timeout; its answer takes some time too.
constexpr Duration join_grace = std::chrono::seconds(5);
constexpr int leave_group_of_one_member = 2;

// A member rejoins after a revocation, and only then are its partitions reassigned. A static member
// that restarts in between knows of no revocation, so its assignment has to tell it.
std::set<std::string> revoking_static_members(
    const std::vector<Subscriber>& subscribers,
    const std::map<std::string, std::vector<TopicPartition>>& assigned) {
  std::set<std::string> members;
  for (const Subscriber& it : subscribers)
    for (const TopicPartition& owned : it.owned)
      if (it.group_instance_id && !std::ranges::binary_search(assigned.at(it.member_id), owned))
        members.insert(it.member_id);
  return members;
}

// The member id behind one character that sorts it. A member id starts with the client id.
std::string ranked_id(const std::string& member_id, const std::vector<std::string>& client_order) {
  const auto at = std::ranges::find_if(
      client_order, [&](const std::string& it) { return member_id.starts_with(it + "-"); });
  return static_cast<char>('0' + (at - client_order.begin())) + member_id;
}

}  // namespace

GroupMember::GroupMember(ClusterClient& cluster, GroupMemberOptions options)
    : cluster_(&cluster), options_(std::move(options)) {}

GroupMember::GroupMember(ClusterClient& cluster, const GroupMember& other) : GroupMember(other) {
  cluster_ = &cluster;
}

GroupMetadata GroupMember::metadata(const MemberOverrides& overrides) const {
  GroupMetadata metadata;
  metadata.group_id = options_.group_id;
  metadata.generation = overrides.generation.value_or(generation_);
  metadata.member_id = overrides.member_id.value_or(member_id_);
  metadata.group_instance_id = overrides.group_instance_id.value_or(options_.group_instance_id);
  return metadata;
}

void GroupMember::forget() {
  generation_ = unknown_generation;
  member_id_.clear();
  leader_id_.clear();
  members_.clear();
  partition_counts_.clear();
  assignment_.clear();
}

protocol::JoinGroupRequest GroupMember::join_request(const MemberOverrides& overrides) const {
  protocol::JoinGroupRequest request;
  request.group_id = options_.group_id;
  request.session_timeout_ms = static_cast<std::int32_t>(to_milliseconds(options_.session_timeout));
  request.rebalance_timeout_ms =
      static_cast<std::int32_t>(to_milliseconds(options_.rebalance_timeout));
  request.member_id = overrides.member_id.value_or(member_id_);
  request.group_instance_id = overrides.group_instance_id.value_or(options_.group_instance_id);
  request.protocol_type = consumer_protocol_type;
  const std::int32_t generation = overrides.generation.value_or(generation_);
  std::vector<Assignor> offered = options_.other_assignors;
  offered.insert(offered.begin(), options_.assignor);
  for (const Assignor it : offered) {
    auto& protocol = request.protocols.emplace_back();
    protocol.name = name_of(it);
    // A follower starts a rebalance only if its metadata differs from the last, as the generation
    // does.
    protocol.metadata =
        it == Assignor::cooperative_sticky || it == Assignor::handover || wants_rebalance_
            ? encode_subscription(options_.topics, owned_, generation)
            : encode_subscription(options_.topics);
  }
  return request;
}

Task<protocol::JoinGroupResponse> GroupMember::join_group(MemberOverrides overrides) {
  CallOptions options = overrides.call;
  if (!options.timeout.has_value()) options.timeout = options_.rebalance_timeout + join_grace;
  protocol::JoinGroupRequest request = join_request(overrides);
  Result<protocol::JoinGroupResponse> response = co_await cluster_->call_coordinator(
      CoordinatorType::group, options_.group_id, request, options);
  if (response.ok() && response->error_code == ErrorCode::member_id_required) {
    member_id_ = response->member_id;
    if (!overrides.resends_with_member_id) co_return response;
    request.member_id = response->member_id;
    options.fresh_lookup = false;
    response = co_await cluster_->call_coordinator(CoordinatorType::group, options_.group_id,
                                                   request, options);
  }
  if (!response || response->error_code != ErrorCode::none) co_return response;
  if (options_.group_instance_id && member_id_.empty())
    may_inherit_ = true;
  else if (generation_ != response->generation_id)
    may_inherit_ = false;
  selected_.reset();
  for (const Assignor it : options_.other_assignors)
    if (response->protocol_name == name_of(it)) selected_ = it;
  wants_rebalance_ = false;
  partition_counts_.clear();
  generation_ = response->generation_id;
  member_id_ = response->member_id;
  leader_id_ = response->leader;
  skips_assignment_ = response->skip_assignment;
  members_ = response->members;
  assignment_.clear();
  co_return response;
}

// With and without a leader. A topic that is missing has none: it keeps nobody from the others.
Task<std::map<std::string, int>> GroupMember::count_partitions(std::set<std::string> topics) {
  std::map<std::string, int> counts;
  for (const std::string& topic : topics) counts[topic] = 0;
  std::vector<std::string> names(topics.begin(), topics.end());
  Result<protocol::MetadataResponse> metadata =
      co_await cluster_->refresh_metadata(std::move(names));
  if (!metadata) co_return metadata.error();
  for (const auto& topic : metadata->topics) {
    const std::string name = topic.name.value_or(std::string());
    if (topic.error_code != ErrorCode::none && !protocol::is_retriable(topic.error_code) &&
        !options_.skips_refused_topics)
      co_return error_of("Metadata of " + name, topic.error_code);
    counts[name] =
        std::max(cluster_->partition_count(name), static_cast<int>(topic.partitions.size()));
  }
  co_return counts;
}

bool GroupMember::misses_topic() const {
  return !missing_topics().empty();
}

std::vector<std::string> GroupMember::missing_topics() const {
  std::vector<std::string> names;
  for (const auto& [name, count] : partition_counts_)
    if (count == 0) names.push_back(name);
  return names;
}

bool GroupMember::holds_missing_partition() const {
  const MetadataCache& metadata = cluster_->metadata();
  return std::ranges::any_of(assignment_, [&metadata](const TopicPartition& it) {
    return metadata.asked_at(it.topic) != Instant::min() &&
           it.partition >= metadata.partition_count(it.topic);
  });
}

bool GroupMember::doubts_assignment() const {
  return partition_counts_.empty() || may_inherit_ || holds_missing_partition() ||
         std::ranges::any_of(partition_counts_, [this](const auto& it) {
           return it.second == 0 || it.second != cluster_->partition_count(it.first);
         });
}

// Followers look too. Their fetches show a deletion first, and before KIP-814 a static leader that
// has restarted does not know that it leads.
Task<bool> GroupMember::has_stale_assignment() {
  std::set<std::string> topics(options_.topics.begin(), options_.topics.end());
  for (const auto& [topic, count] : partition_counts_) topics.insert(topic);
  Result<std::map<std::string, int>> counts = co_await count_partitions(std::move(topics));
  if (!counts) co_return counts.error();
  if (partition_counts_.empty()) partition_counts_ = *counts;
  // Only once: the leader may see a topic that is denied to this member.
  const bool had_missing = std::exchange(has_missing_, !is_leader() && holds_missing_partition());
  wants_rebalance_ = *counts != partition_counts_ || (has_missing_ && !had_missing);
  if (wants_rebalance_ || !std::exchange(may_inherit_, false)) co_return wants_rebalance_;
  const auto is_unassigned = [&](const std::string& topic) {
    return counts->at(topic) > 0 &&
           std::ranges::count(assignment_, topic, &TopicPartition::topic) == 0;
  };
  co_return wants_rebalance_ = basis_.empty() ? std::ranges::any_of(options_.topics, is_unassigned)
                                              : basis_ != basis_of(options_.topics, *counts);
}

bool GroupMember::drop_unsubscribed() {
  const std::set<std::string> topics(options_.topics.begin(), options_.topics.end());
  return wants_rebalance_ = std::erase_if(assignment_, [&](const auto& it) {
                              return !topics.contains(it.topic);
                            }) > 0;
}

Task<std::vector<protocol::SyncGroupRequest::SyncGroupRequestAssignment>> GroupMember::assign(
    const std::vector<std::string>& client_order) {
  std::vector<Subscriber> subscribers;
  std::set<std::string> topics;
  for (const auto& member : members_) {
    Result<Subscriber> subscriber = decode_subscription(member.metadata);
    if (!subscriber) co_return subscriber.error();
    topics.insert(subscriber->topics.begin(), subscriber->topics.end());
    subscriber->member_id = ranked_id(member.member_id, client_order);
    subscriber->group_instance_id = member.group_instance_id;
    subscribers.push_back(std::move(subscriber).value());
  }
  Result<std::map<std::string, int>> counts = co_await count_partitions(std::move(topics));
  if (!counts) co_return counts.error();
  partition_counts_ = std::move(*counts);
  std::vector<protocol::SyncGroupRequest::SyncGroupRequestAssignment> assignments;
  std::map<std::string, std::vector<TopicPartition>> moving;
  const auto assigned = assignor() == Assignor::round_robin
                            ? assign_round_robin(subscribers, partition_counts_)
                        : assignor() == Assignor::range
                            ? assign_ranges(subscribers, partition_counts_)
                            : assign_cooperatively(subscribers, partition_counts_, &moving);
  const std::set<std::string> revoking = revoking_static_members(subscribers, assigned);
  std::ranges::sort(subscribers, {}, &Subscriber::member_id);
  for (const Subscriber& it : subscribers) {
    auto& assignment = assignments.emplace_back();
    assignment.member_id = it.member_id.substr(1);
    assignment.assignment =
        assignor() == Assignor::handover && moving.contains(it.member_id)
            ? encode_handover(assigned.at(it.member_id), moving.at(it.member_id))
            : encode_assignment(assigned.at(it.member_id), revoking.contains(it.member_id),
                                it.group_instance_id ? basis_of(it.topics, partition_counts_) : "");
  }
  co_return assignments;
}

Task<protocol::SyncGroupResponse> GroupMember::sync_group(MemberOverrides overrides) {
  return sync_group(std::move(overrides), {});
}

Task<protocol::SyncGroupResponse> GroupMember::sync_group(MemberOverrides overrides,
                                                          std::vector<std::string> client_order) {
  const GroupMetadata shown = metadata(overrides);
  protocol::SyncGroupRequest request;
  request.group_id = shown.group_id;
  request.generation_id = shown.generation;
  request.member_id = shown.member_id;
  request.group_instance_id = shown.group_instance_id;
  request.protocol_type = consumer_protocol_type;
  request.protocol_name = name_of(assignor());
  if (is_leader()) {
    Result<std::vector<protocol::SyncGroupRequest::SyncGroupRequestAssignment>> assigned =
        co_await assign(client_order);
    if (!assigned) co_return assigned.error();
    if (!skips_assignment_) request.assignments = std::move(assigned).value();
  }
  CallOptions options = overrides.call;
  if (!options.timeout.has_value()) options.timeout = options_.rebalance_timeout + join_grace;
  Result<protocol::SyncGroupResponse> response = co_await cluster_->call_coordinator(
      CoordinatorType::group, options_.group_id, std::move(request), options);
  if (!response || response->error_code != ErrorCode::none) co_return response;
  Result<std::vector<TopicPartition>> partitions = decode_assignment(response->assignment);
  if (!partitions) co_return partitions.error();
  assignment_ = std::move(partitions).value();
  moving_ = moving_in(response->assignment);
  basis_ = basis_in(response->assignment);
  must_rejoin_ = assignment_asks_to_rejoin(response->assignment);
  co_return response;
}

Task<protocol::HeartbeatResponse> GroupMember::heartbeat(MemberOverrides overrides) {
  const GroupMetadata shown = metadata(overrides);
  protocol::HeartbeatRequest request;
  request.group_id = shown.group_id;
  request.generation_id = shown.generation;
  request.member_id = shown.member_id;
  request.group_instance_id = shown.group_instance_id;
  co_return co_await cluster_->call_coordinator(CoordinatorType::group, options_.group_id,
                                                std::move(request), overrides.call);
}

Task<protocol::LeaveGroupResponse> GroupMember::leave_group(MemberOverrides overrides) {
  const GroupMetadata shown = metadata(overrides);
  Result<std::shared_ptr<Connection>> coordinator =
      co_await cluster_->coordinator_of(CoordinatorType::group, options_.group_id, overrides.call);
  if (!coordinator) co_return coordinator.error();
  Result<int> version = coordinator.value()->choose_version(protocol::ApiKey::leave_group,
                                                            overrides.call.version_max);
  if (!version) co_return version.error();
  protocol::LeaveGroupRequest request;
  request.group_id = shown.group_id;
  if (version.value() <= leave_group_of_one_member) {
    request.member_id = shown.member_id;
  } else {
    auto& member = request.members.emplace_back();
    member.member_id = shown.member_id;
    member.group_instance_id = shown.group_instance_id;
  }
  Result<protocol::LeaveGroupResponse> response = co_await coordinator.value()->call_exactly(
      std::move(request), version.value(), overrides.call);
  if (!response || response->error_code != ErrorCode::none) co_return response;
  const bool is_gone =
      response->members.empty() || response->members.front().error_code == ErrorCode::none;
  if (is_gone && !overrides.member_id.has_value()) forget();
  co_return response;
}

}  // namespace fencepost::client
