#include "tools/scenario/guest/guest_ledger.h"

#include <optional>
#include <vector>

#include "client/routing/response_error.h"
#include "protocol/catalog.h"
#include "protocol/coordinator_type.h"
#include "protocol/frames.h"
#include "protocol/message_view.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/elect_leaders.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "tools/scenario/traffic/shown_apis.h"

namespace fencepost::scenario {

namespace {

// What a request can change.
struct ChangedNames {
  std::vector<std::string> topics;
  std::vector<Uuid> topic_ids;
  std::vector<Uuid> fetched_ids;  // a literal id gets no prefix, so it could be anybody's
  std::vector<std::string> groups;
  std::vector<std::string> transactional_ids;
  // Whose state it writes into __consumer_offsets, which all groups share.
  std::optional<std::int64_t> producer_id;
  bool has_whole_cluster = false;
  bool has_group_config = false;

  void add_topic(const std::string& name, const Uuid& id) {
    if (!name.empty()) topics.push_back(name);
    if (!id.is_zero()) topic_ids.push_back(id);
  }
};

bool is_read_only(protocol::ApiKey key) {
  using enum protocol::ApiKey;
  static const std::set<protocol::ApiKey> read_only{api_versions,
                                                    sasl_handshake,
                                                    sasl_authenticate,
                                                    share_group_describe,
                                                    describe_share_group_offsets,
                                                    list_offsets,
                                                    offset_for_leader_epoch,
                                                    offset_fetch,
                                                    list_groups,
                                                    describe_groups,
                                                    consumer_group_describe,
                                                    list_transactions,
                                                    describe_transactions,
                                                    describe_producers,
                                                    describe_configs,
                                                    describe_cluster,
                                                    describe_topic_partitions,
                                                    describe_log_dirs,
                                                    describe_quorum,
                                                    describe_acls,
                                                    describe_client_quotas,
                                                    describe_user_scram_credentials,
                                                    list_config_resources,
                                                    list_partition_reassignments};
  return read_only.contains(key);
}

// These only refer to topics, and change the state of their group.
bool changes_only_group(protocol::ApiKey key) {
  using enum protocol::ApiKey;
  return key == consumer_group_heartbeat || key == offset_commit || key == txn_offset_commit ||
         key == offset_delete || key == alter_share_group_offsets ||
         key == delete_share_group_offsets;
}

// A guest may send an API only after somebody has checked that it changes nothing but what it
// names. Unlike a Fetch, a ShareFetch locks records and counts their deliveries.
bool changes_what_it_names(protocol::ApiKey key) {
  using enum protocol::ApiKey;
  for (const protocol::ApiKey it : {produce,
                                    init_producer_id,
                                    add_partitions_to_txn,
                                    add_offsets_to_txn,
                                    end_txn,
                                    write_txn_markers,
                                    join_group,
                                    sync_group,
                                    heartbeat,
                                    leave_group,
                                    delete_groups,
                                    create_topics,
                                    create_partitions,
                                    delete_topics,
                                    delete_records,
                                    elect_leaders,
                                    alter_partition_reassignments,
                                    share_group_heartbeat,
                                    share_fetch,
                                    share_acknowledge})
    if (it == key) return true;
  return changes_only_group(key);
}

void add_named(protocol::ApiKey key, protocol::MessagePart part, ChangedNames& names) {
  using Role = protocol::FieldRole;
  const auto append = [part](Role role, std::vector<std::string>& list) {
    for (const std::string& name : part.all<std::string>(role)) list.push_back(name);
  };
  append(Role::transactional_id, names.transactional_ids);
  append(Role::group_id, names.groups);
  // The null group of a share session is not this run's.
  if (part.has(Role::member_id) && names.groups.empty()) names.groups.emplace_back();
  if (changes_only_group(key)) return;
  append(Role::topic_names, names.topics);
  if (part.has(Role::topic_id))
    names.add_topic(part.get<std::string>(Role::topic), part.get<Uuid>(Role::topic_id));
  else
    append(Role::topic, names.topics);
}

void add_changed(const protocol::MetadataRequest& it, ChangedNames& names) {
  if (it.allow_auto_topic_creation && it.topics)
    for (const auto& topic : *it.topics) names.add_topic(topic.name.value_or(""), Uuid());
}

// A leader believes what a follower's Fetch says about its replica, and moves the high watermark.
void add_changed(const protocol::FetchRequest& it, ChangedNames& names) {
  names.has_whole_cluster = it.replica_id >= 0 || it.replica_state.replica_id >= 0;
  for (const auto& topic : it.topics)
    if (!topic.topic_id.is_zero()) names.fetched_ids.push_back(topic.topic_id);
}

void add_changed(const protocol::IncrementalAlterConfigsRequest& it, ChangedNames& names) {
  constexpr std::int8_t topic_resource = 2;
  constexpr std::int8_t group_resource = 32;
  for (const auto& resource : it.resources) {
    if (resource.resource_type != topic_resource) names.has_whole_cluster = true;
    if (resource.resource_type == group_resource) names.has_group_config = true;
    names.topics.push_back(resource.resource_name);
  }
}

// Only brokers look for a share coordinator, and the lookup creates __share_group_state.
void add_changed(const protocol::FindCoordinatorRequest& it, ChangedNames& names) {
  names.has_whole_cluster = it.key_type == static_cast<int>(protocol::CoordinatorType::share);
}

ChangedNames changed_by(protocol::ApiKey key, int version, const SharedBytes& body) {
  using namespace protocol;  // the messages
  ChangedNames names;
  const protocol::Api* api = find_api(key);
  const auto request =
      api == nullptr ? std::nullopt : AnyMessage::decode(api->request, body, version);
  if (request && changes_what_it_names(key)) {
    request->root().for_each_part([&](MessagePart part) { add_named(key, part, names); });
    if (const auto* it = request->as<TxnOffsetCommitRequest>()) names.producer_id = it->producer_id;
    if (const auto* it = request->as<ElectLeadersRequest>())
      names.has_whole_cluster = !it->topic_partitions;
    return names;
  }
  const auto take = [&]<class Request>(std::type_identity<Request>) {
    add_changed(*request->template as<Request>(), names);
  };
  if (!request || !with_message_of<MetadataRequest, FetchRequest, IncrementalAlterConfigsRequest,
                                   FindCoordinatorRequest>(key, take))
    names.has_whole_cluster = true;
  return names;
}

}  // namespace

// A broker that does not verify transactions accepts offsets outside one. No marker follows them,
// and the hanging transaction stops the compaction of a partition that other groups share.
bool GuestLedger::may_hang(protocol::ApiKey key, int version, const SharedBytes& body) {
  using namespace protocol;  // the messages
  constexpr int adds_group_since = 5;
  if (key == protocol::ApiKey::end_txn) {
    const auto it = Codec<EndTxnRequest>::decode(body, version);
    added_groups_.erase({it->producer_id, it->producer_epoch});
  }
  if (key != protocol::ApiKey::txn_offset_commit || version >= adds_group_since) return false;
  const auto it = Codec<TxnOffsetCommitRequest>::decode(body, version);
  return !added_groups_[{it->producer_id, it->producer_epoch}].contains(it->group_id);
}

Result<void> GuestLedger::admit(protocol::ApiKey key, int version, const SharedBytes& body) {
  if (is_read_only(key)) return {};
  const auto refusal = [key](const std::string& what) {
    return Error{ErrorKind::not_encodable,
                 std::string(to_string(key)) +
                     (key == protocol::ApiKey::fetch ? " would touch " : " would change ") + what +
                     ", which this run did not create"};
  };
  ChangedNames names = changed_by(key, version, body);
  if (names.has_group_config)
    return Error{
        ErrorKind::not_encodable,
        "--clean does not remove a group's configuration, so a guest cannot set it; use --kafka"};
  if (names.has_whole_cluster) return refusal("the cluster");
  const auto name_of = [this](const Uuid& id) {
    return topic_names_.contains(id) ? topic_names_.at(id) : to_string(id);
  };
  for (const Uuid& id : names.topic_ids) names.topics.push_back(name_of(id));
  for (const Uuid& id : names.fetched_ids)
    if (!protocol::parse_internal_topic(name_of(id))) names.topics.push_back(name_of(id));
  for (const std::string& it : names.topics)
    if (!it.starts_with(prefix_)) return refusal("the topic " + it);
  for (const std::string& it : names.groups)
    if (!it.starts_with(prefix_)) return refusal("the group " + it);
  for (const std::string& it : names.transactional_ids)
    if (!it.starts_with(prefix_)) return refusal("the transactional.id " + it);
  if (names.producer_id && *names.producer_id >= 0 && !producer_ids_.contains(*names.producer_id))
    return refusal("the state of producer id " + std::to_string(*names.producer_id));
  if (may_hang(key, version, body))
    return Error{ErrorKind::not_encodable,
                 "TxnOffsetCommit without AddOffsetsToTxn could leave a hanging transaction in "
                 "__consumer_offsets, which this run did not create"};
  groups_.insert(names.groups.begin(), names.groups.end());
  transactional_ids_.insert(names.transactional_ids.begin(), names.transactional_ids.end());
  used_ids_.insert(names.transactional_ids.begin(), names.transactional_ids.end());
  if (key == protocol::ApiKey::create_topics)
    topics_.insert(names.topics.begin(), names.topics.end());
  for (const std::string& id : names.transactional_ids) {
    last_ends_.erase(id);
    if (key == protocol::ApiKey::end_txn) last_ends_[id] = {version, body};
  }
  if (on_admit_) on_admit_(*this);
  return {};
}

void GuestLedger::add_names_of(const GuestLedger& other) {
  topics_.insert(other.topics_.begin(), other.topics_.end());
  groups_.insert(other.groups_.begin(), other.groups_.end());
  transactional_ids_.insert(other.transactional_ids_.begin(), other.transactional_ids_.end());
}

RunNames GuestLedger::names_under(const std::string& prefix) const {
  const auto part_of = [&prefix](const std::set<std::string>& all) {
    std::set<std::string> part;
    for (auto it = all.lower_bound(prefix); it != all.end() && it->starts_with(prefix); ++it)
      part.insert(*it);
    return part;
  };
  return {prefix, part_of(groups_), part_of(transactional_ids_), part_of(topics_)};
}

std::optional<GuestLedger::SentEnd> GuestLedger::last_end_of(
    const std::string& transactional_id) const {
  const auto at = last_ends_.find(transactional_id);
  if (at == last_ends_.end() || !at->second.has_succeeded) return std::nullopt;
  return at->second;
}

void GuestLedger::learn_topics(protocol::ApiKey key, int version, const SharedBytes& body,
                               const SharedBytes& response) {
  using namespace protocol;  // the messages
  if (key == protocol::ApiKey::create_topics) {
    const auto it = decode_response<CreateTopicsResponse>(response, version);
    if (!it || Codec<CreateTopicsRequest>::decode(body, version)->validate_only) return;
    for (const auto& topic : it->topics)
      if (topic.error_code == protocol::ErrorCode::none) new_topics_[topic.name] = 1;
  } else if (key == protocol::ApiKey::create_partitions) {
    const auto request = Codec<CreatePartitionsRequest>::decode(body, version);
    const auto it = decode_response<CreatePartitionsResponse>(response, version);
    if (!it || request->validate_only || client::first_error(*it) != protocol::ErrorCode::none)
      return;
    for (const auto& topic : request->topics) new_topics_[topic.name] = topic.count;
  }
}

void GuestLedger::learn(protocol::ApiKey key, int version, const SharedBytes& body,
                        const SharedBytes& response) {
  using namespace protocol;  // the messages
  if (key == protocol::ApiKey::metadata) {
    if (const auto it = decode_response<MetadataResponse>(response, version))
      for (const auto& topic : it->topics) topic_names_[topic.topic_id] = topic.name.value_or("");
  } else if (key == protocol::ApiKey::init_producer_id) {
    if (const auto it = decode_response<InitProducerIdResponse>(response, version))
      if (it->error_code == protocol::ErrorCode::none) producer_ids_.insert(it->producer_id);
  } else if (key == protocol::ApiKey::add_offsets_to_txn) {
    const auto request = Codec<AddOffsetsToTxnRequest>::decode(body, version);
    if (const auto it = decode_response<AddOffsetsToTxnResponse>(response, version))
      if (it->error_code == protocol::ErrorCode::none)
        added_groups_[{request->producer_id, request->producer_epoch}].insert(request->group_id);
  } else if (key == protocol::ApiKey::end_txn) {
    const auto it = decode_response<EndTxnResponse>(response, version);
    if (!it || it->error_code != protocol::ErrorCode::none) return;
    producer_ids_.insert(it->producer_id);
    const auto last =
        last_ends_.find(Codec<EndTxnRequest>::decode(body, version)->transactional_id);
    if (last != last_ends_.end() && last->second.body == body) last->second.has_succeeded = true;
  } else {
    learn_topics(key, version, body, response);
  }
}

}  // namespace fencepost::scenario
