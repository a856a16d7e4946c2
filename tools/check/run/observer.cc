#include "tools/check/run/observer.h"

#include "protocol/base/text.h"
#include "protocol/messages/api_versions.h"
#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/share_group_heartbeat.h"
#include "protocol/records/consumer_protocol.h"
#include "tools/simulation/frames.h"

namespace fencepost::check {

using protocol::ApiKey;

// Its bindings have "rdkafka" in their name or version.
static bool is_librdkafka(const std::string& client) {
  return client.find("rdkafka") != std::string::npos || client.starts_with("confluent-kafka");
}

// The second is librdkafka issue 5511.
std::string known_defect(const ProcessView& process, Duration quiet, bool has_broker_crashed) {
  if (!is_librdkafka(process.client_software)) return "";
  if (process.lacks_offsets && quiet >= std::chrono::seconds(3))
    return "librdkafka did not retry OffsetFetch after NOT_COORDINATOR";
  if (!process.owing_offsets.empty() && has_broker_crashed && quiet >= std::chrono::seconds(5))
    return "librdkafka did not send TxnOffsetCommit to the new coordinator";
  return "";
}

bool Observer::on_request(const Entry& entry) {
  const minibroker::sim::RequestSummary& request = entry.request;
  ProcessView& process = views_[entry.process];
  process.has_connected = true;
  // Every share consumer closes its session with ShareAcknowledge, where a trial would wait in
  // vain.
  if (request.is_readable && (!entry.is(ApiKey::share_acknowledge) || entry.finishes_records()))
    profile_.api_versions[request.api_key] = request.api_version;
  process.is_reading |=
      is_fetch(request.api_key) || entry.is(ApiKey::offset_fetch) || entry.is(ApiKey::list_offsets);
  note_topics(entry);
  if (entry.is(ApiKey::produce))
    profile_.written_topics.insert(request.topics.begin(), request.topics.end());
  if (entry.is(ApiKey::produce) && request.transactional_id.empty())
    profile_.plainly_written_topics.insert(request.topics.begin(), request.topics.end());
  if (entry.is(ApiKey::list_offsets))
    profile_.listed_topics.insert(request.topics.begin(), request.topics.end());
  if (entry.acks >= 0)
    profile_.unreplicated_topics.insert(request.topics.begin(), request.topics.end());
  if (!entry.is(ApiKey::fetch)) return false;
  profile_.has_repeated_work |= entry.process != "A1";
  bool is_further = false;
  for (const minibroker::sim::PartitionSummary& it : request.partitions) {
    if (!it.offset) continue;
    profile_.read_topics.insert(it.partition.topic);
    process.positions[it.partition] = *it.offset;
    if (!options_.is_input(it.partition.topic)) continue;
    profile_.reads_uncommitted |= request.is_read_committed != true;
    const auto [furthest, is_first] = furthest_.try_emplace(it.partition, -1);
    profile_.starts_at_log_end |= is_first && *it.offset > 0;
    profile_.first_fetched_offsets.try_emplace(it.partition, *it.offset);
    profile_.has_repeated_work |= *it.offset < furthest->second;
    is_further |= *it.offset > furthest->second;
    furthest->second = std::max(furthest->second, *it.offset);
  }
  return is_further;
}

void Observer::on_outcome(Entry& entry) {
  ProcessView& process = views_[entry.process];
  if (entry.is(ApiKey::produce) && (entry.succeeded() || !entry.request.expects_response))
    ++process.writes;
  else if (entry.is(ApiKey::produce) && entry.request.producer_id.value_or(-1) < 0)
    profile_.has_repeated_work = true;
  if (entry.request.is_commit == false) ++process.aborts;
  if (!entry.response) return;
  if (entry.is(ApiKey::share_fetch)) note_share_fetch(entry);
  // A response starts at the beginning of a batch, and the client drops what it has not asked for.
  for (FetchedRange& it : entry.fetched)
    if (const auto asked = process.positions.find(it.partition);
        entry.is(ApiKey::fetch) && asked != process.positions.end() && asked->second < it.end)
      it.begin = std::max(it.begin, asked->second);
  if ((entry.is(ApiKey::sasl_handshake) || entry.is(ApiKey::sasl_authenticate)) &&
      !entry.succeeded())
    login_error_ = entry.response->error;
  if (entry.is(ApiKey::offset_fetch)) {
    process.is_blocked = entry.response->error == protocol::ErrorCode::unstable_offset_commit;
    process.lacks_offsets = entry.response->error == protocol::ErrorCode::not_coordinator;
  }
  if (entry.is(ApiKey::add_offsets_to_txn) || entry.is(ApiKey::txn_offset_commit) ||
      entry.is(ApiKey::end_txn))
    process.owing_offsets.erase(entry.request.transactional_id);
  if (entry.is(ApiKey::add_offsets_to_txn) && entry.succeeded())
    process.owing_offsets.insert(entry.request.transactional_id);
  note_membership(entry, *entry.response);
  note_fencing(entry, entry.response->error);
  if (!entry.succeeded()) return;
  if (entry.is(ApiKey::api_versions) && entry.request.is_readable) {
    const auto request = simulation::request_in<protocol::ApiVersionsRequest>(entry.frame);
    if (!request.client_software_name.empty())
      process.client_software =
          request.client_software_name + " " + request.client_software_version;
    profile_.uses_librdkafka |= is_librdkafka(process.client_software);
  }
  profile_.commits_without_generation |=
      entry.is(ApiKey::txn_offset_commit) && entry.request.generation.value_or(-1) < 0;
  note_subscription(entry);
}

// A client may join no group until its topics exist.
void Observer::note_topics(const Entry& entry) {
  if (entry.is(ApiKey::find_coordinator) && entry.request.is_readable)
    looks_for_group_ |=
        simulation::request_in<protocol::FindCoordinatorRequest>(entry.frame).key_type == 0;
  const auto note = [this](const std::string& topic) {
    if (named_topics_.insert(topic).second && !topic.empty() &&
        std::ranges::count(options_.cluster.topics, topic, &minibroker::TopicSettings::name) == 0)
      unknown_topics_.insert(topic);
  };
  std::ranges::for_each(entry.request.topics, note);
  std::ranges::for_each(subscribed_, note);
}

// A member of a share group has no position, so the end of what it has acquired stands for one.
void Observer::note_share_fetch(const Entry& entry) {
  Offsets& positions = views_[entry.process].positions;
  for (const minibroker::sim::PartitionSummary& it : entry.request.partitions) {
    profile_.read_topics.insert(it.partition.topic);
    positions.try_emplace(it.partition, 0);
  }
  for (const FetchedRange& it : entry.fetched) {
    positions[it.partition] = std::max(positions[it.partition], it.end);
    profile_.has_repeated_work |= it.delivery_count > 1 || entry.process != "A1";
  }
  profile_.lock_duration = std::max(profile_.lock_duration, entry.lock_duration);
}

// An id that moves with a partition is taken after a rebalance, and fences only a zombie. A shared
// one is taken at the start, or makes requests of both instances fail.
void Observer::note_fencing(const Entry& entry, protocol::ErrorCode error) {
  using protocol::ErrorCode;
  const std::string& id = entry.request.transactional_id;
  if (id.empty()) return;
  ProcessView& process = views_[entry.process];
  const std::string owner = owner_of(id);
  const bool is_foreign = !owner.empty() && owner.front() != entry.process.front();
  if (entry.is(ApiKey::init_producer_id) && error == ErrorCode::none) {
    owners_[id] = entry.process;
    profile_.transactional_ids.insert(id);
    if (is_foreign && process.rebalances == 0)
      fenced_slots_[id].insert(entry.slot == Slot::a ? Slot::b : Slot::a);
  } else if (is_foreign &&
             (error == ErrorCode::producer_fenced || error == ErrorCode::invalid_producer_epoch)) {
    process.has_fatal_error = true;
    fenced_slots_[id].insert(entry.slot);
  }
  if (fenced_slots_[id].size() > 1) profile_.contested_ids.insert(id);
}

void Observer::note_membership(const Entry& entry,
                               const minibroker::sim::ResponseSummary& response) {
  ProcessView& process = views_[entry.process];
  if (entry.is(ApiKey::share_group_heartbeat)) process.has_left = entry.request.generation == -1;
  const bool is_consumer_protocol = entry.is(ApiKey::consumer_group_heartbeat);
  if (entry.is(ApiKey::leave_group) ||
      (is_consumer_protocol && entry.request.generation.value_or(0) < 0)) {
    process.has_left = true;
  } else if ((entry.is(ApiKey::join_group) || is_consumer_protocol) &&
             !response.member_id.empty()) {
    process.has_left = false;
    process.members.emplace(entry.request.group_id, response.member_id);
  }
  const bool has_new_epoch =
      is_consumer_protocol && response.generation != entry.request.generation;
  if (entry.succeeded() && (entry.is(ApiKey::sync_group) || has_new_epoch)) ++process.rebalances;
}

// The broker has accepted the request, so it can be decoded.
void Observer::note_subscription(const Entry& entry) {
  protocol::with_message_of<protocol::ConsumerGroupHeartbeatRequest,
                            protocol::ShareGroupHeartbeatRequest>(
      entry.request.api_key, [&]<class Request>(std::type_identity<Request>) {
        const auto topics = simulation::request_in<Request>(entry.frame).subscribed_topic_names;
        if (topics) subscribed_.insert(topics->begin(), topics->end());
      });
  if (!entry.is(ApiKey::join_group)) return;
  const auto request = simulation::request_in<protocol::JoinGroupRequest>(entry.frame);
  if (request.protocol_type != "consumer" || request.protocols.empty()) return;
  protocol::Reader reader(request.protocols.front().metadata);
  reader.int16();  // every version begins with the fields of version 0
  protocol::ConsumerProtocolSubscription subscription;
  if (protocol::Codec<protocol::ConsumerProtocolSubscription>::decode(reader, 0, subscription))
    subscribed_.insert(subscription.topics.begin(), subscription.topics.end());
}

std::string Observer::login_problem() const {
  if (options_.cluster.sasl.users.empty())
    return profile_.sends(ApiKey::sasl_handshake)
               ? "the program logs in with SASL; give its login with --user NAME:PASSWORD"
               : "";
  if (login_error_)
    return "the program's SASL login failed with " + to_string(*login_error_) +
           "; it must match --user, with PLAIN or SCRAM";
  return profile_.sends(ApiKey::metadata) && !profile_.sends(ApiKey::sasl_handshake)
             ? "the program does not log in with SASL, which --user requires"
             : "";
}

std::string Observer::other_input() const {
  if (!looks_for_group_ || unknown_topics_.empty()) return "";
  for (const minibroker::TopicSettings& it : options_.inputs)
    if (!named_topics_.contains(it.name))
      return "the program asks for " + join(unknown_topics_, ", ") + ", and never for --input " +
             it.name + "; if it reads both, create its other topics with --topic";
  return "";
}

std::string stop_text(Stop reason, const Observer& observer, const std::string& last_exit) {
  switch (reason) {
    case Stop::port_taken:
      return "the program's port is taken";
    case Stop::login_failed:
      return observer.login_problem();
    case Stop::reads_other_topics:
      return observer.other_input();
    case Stop::exits_unconnected:
      return "the program never connected: it " + last_exit;
    case Stop::never_connects:
      return "the program never connected within half of --timeout; if it takes longer to start, "
             "raise --timeout, and otherwise make sure that it uses BOOTSTRAP_SERVERS or "
             "{bootstrap}, without TLS";
    case Stop::crash_loop:
      return "the program never caught up: again and again it " + last_exit;
    case Stop::endless_output:
      return "the program never caught up: it keeps writing output without new input";
    case Stop::none:
      break;
  }
  return "";
}

std::string Observer::owner_of(const std::string& transactional_id) const {
  const auto found = owners_.find(transactional_id);
  return found == owners_.end() ? std::string() : found->second;
}

}  // namespace fencepost::check
