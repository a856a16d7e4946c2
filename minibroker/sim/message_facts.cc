#include "minibroker/sim/message_facts.h"

#include "protocol/coordinator_type.h"
#include "protocol/frames.h"
#include "protocol/message_view.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/find_coordinator.h"

namespace fencepost::minibroker {

using namespace protocol;

namespace {

// Takes down what a request names, by name or by number.
class FactsOf {
 public:
  FactsOf(sim::MessageFacts& facts, const NamesByNumber& names) : facts_(facts), names_(names) {}

  void read(const AnyMessage& request) {
    // A member's heartbeat is about its subscription, and not about the partitions that it owns.
    if (facts_.api_key == ApiKey::consumer_group_heartbeat) return add_part(request.root());
    request.root().for_each_part([this](MessagePart part) { add_part(part); });
    if (const auto* fetch = request.as<FetchRequest>()) add_session(*fetch);
    if (const auto* lookup = request.as<FindCoordinatorRequest>()) add_keys(*lookup);
  }

 private:
  void add_part(MessagePart part) {
    for (const auto& id : part.all<std::string>(FieldRole::transactional_id)) add_transaction(id);
    // A marker says whose it is by producer id alone.
    if (facts_.api_key == ApiKey::write_txn_markers && names_.transactional_id)
      for (const auto id : part.all<std::int64_t>(FieldRole::producer_id))
        add_transaction(names_.transactional_id(id));
    for (const auto& id : part.all<std::string>(FieldRole::group_id)) add_group(id);
    for (const auto& name : part.all<std::string>(FieldRole::topic_names)) add_topic(name, {});
    if (part.has(FieldRole::topic) || part.has(FieldRole::topic_id))
      add_topic(part.get<std::string>(FieldRole::topic), part.get<Uuid>(FieldRole::topic_id));
    if (facts_.topics.empty()) return;
    for (const auto index : part.all<std::int32_t>(FieldRole::partition))
      facts_.partitions.push_back({facts_.topics.back().substr(0, copied_topic_name_max), index});
  }
  // In a session it names only what has changed.
  void add_session(const FetchRequest& it) {
    if (it.session_epoch <= 0) return;
    if (names_.fetched_topics)
      for (const std::string& topic : names_.fetched_topics(it.session_id)) add_topic(topic, {});
    if (!names_.fetched_partitions) return;
    for (TopicPartition& partition : names_.fetched_partitions(it.session_id)) {
      add_topic(partition.topic, {});
      facts_.partitions.push_back(std::move(partition));
    }
  }
  void add_keys(const FindCoordinatorRequest& it) {
    const auto add = [&](const std::string& key) {
      const auto type = static_cast<CoordinatorType>(it.key_type);
      if (type == CoordinatorType::transaction) add_transaction(key);
      if (type == CoordinatorType::group) add_group(key);
    };
    add(it.key);
    for (const std::string& key : it.coordinator_keys) add(key);
  }
  void add_topic(const std::string& name, const Uuid& id) {
    facts_.topics.push_back(name.empty() && names_.topic ? names_.topic(id) : name);
  }
  void add_transaction(const std::string& id) {
    if (!id.empty()) facts_.transactional_ids.push_back(id);
  }
  void add_group(const std::string& id) {
    if (!id.empty()) facts_.group_ids.push_back(id);
  }

  sim::MessageFacts& facts_;
  const NamesByNumber& names_;
};

// A rule for a topic does not hit these requests of operators, although they can name topics.
bool is_cluster_request(ApiKey key) {
  return key == ApiKey::alter_partition_reassignments || key == ApiKey::alter_replica_log_dirs ||
         key == ApiKey::describe_log_dirs || key == ApiKey::describe_quorum ||
         key == ApiKey::describe_topic_partitions || key == ApiKey::elect_leaders ||
         key == ApiKey::list_partition_reassignments;
}

}  // namespace

sim::MessageFacts facts_of(const SharedBytes& frame, const NamesByNumber& names) {
  sim::MessageFacts facts;
  // A rule can aim at an API in a version that nobody here can read.
  facts.api_key = static_cast<ApiKey>(Reader(frame.view()).int16());
  Reader reader(frame);
  const std::optional<RequestHeader> header = read_request_header(reader);
  if (!header) return facts;
  facts.client_id = header->client_id.value_or("");
  if (is_cluster_request(facts.api_key)) return facts;
  const MessageType& type = find_api(facts.api_key)->request;
  if (const auto request = AnyMessage::decode(type, reader, header->request_api_version))
    FactsOf(facts, names).read(*request);
  return facts;
}

std::string client_id_of(const SharedBytes& frame) {
  Reader reader(frame);
  const std::optional<RequestHeader> header = read_request_header(reader);
  return header ? header->client_id.value_or("") : "";
}

std::int32_t correlation_id_of(const SharedBytes& frame) {
  Reader reader(frame);
  reader.skip(4);
  return reader.int32();
}

}  // namespace fencepost::minibroker
