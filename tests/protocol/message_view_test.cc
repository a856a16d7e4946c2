// The view of every API and version, against the JSON of Kafka's own classes and the entity types
// in Kafka's schemas. A new field that names a topic, group or transaction fails here until it has
// a role.
#include "protocol/message_view.h"

#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "protocol/api.h"
#include "protocol/messages/add_partitions_to_txn.h"
#include "protocol/messages/offset_fetch.h"
#include "tests/golden.h"
#include "tests/protocol/message_types.h"

#include "tests/catch.h"

namespace fencepost::protocol {
namespace {

using EntityTypes = std::map<std::string, std::string>;  // by "EndTxnRequest.transactionalId"
using Entities = std::multiset<std::string>;             // such as "groupId=g"

EntityTypes entity_types_of_kafka() {
  EntityTypes types;
  for (const golden::Row& row : golden::rows_below_heading("schema-facts.tsv")) {
    const std::string path = row[0] + "." + json_path(row[6]);
    const std::string& type = row[14];
    if (type == "topicName" || type == "groupId" || type == "transactionalId") types[path] = type;
    // The share coordinator's schemas give their group no entity type.
    if (path.ends_with(".groupId")) types[path] = "groupId";
    if (path.ends_with("rrorCode")) types[path] = "error";
  }
  types.erase("FetchRequest.forgottenTopicsData.topic");
  types.erase("CreateTopicsResponse.topics.topicConfigErrorCode");
  return types;
}

// Empty names and NONE are left out, because the view also shows the defaults of other versions.
void add_json_entities(const EntityTypes& types, const std::string& path,
                       const nlohmann::json& json, Entities& found) {
  if (json.is_structured()) {
    for (const auto& it : json.items())
      add_json_entities(types, json.is_array() ? path : path + "." + it.key(), it.value(), found);
  } else if (types.contains(path) && !json.is_null() && json.dump() != "0" &&
             json.dump() != "\"\"") {
    found.insert(types.at(path) + "=" + (json.is_string() ? json.get<std::string>() : json.dump()));
  }
}

void add_viewed_entities(MessagePart part, Entities& found) {
  const auto add = [&](FieldRole role, const std::string& prefix) {
    for (const std::string& name : part.all<std::string>(role))
      if (!name.empty()) found.insert(prefix + name);
  };
  add(FieldRole::topic, "topicName=");
  add(FieldRole::topic_names, "topicName=");
  add(FieldRole::group_id, "groupId=");
  add(FieldRole::transactional_id, "transactionalId=");
  for (const FieldRole role : {FieldRole::error, FieldRole::acknowledge_error})
    if (const auto error = part.get<ErrorCode>(role); error != ErrorCode::none)
      found.insert("error=" + std::to_string(static_cast<int>(error)));
}

TEST_CASE("the view shows the names and errors of every API and version", "[protocol][view]") {
  const EntityTypes types = entity_types_of_kafka();
  std::set<std::string> seen;
  for (const golden::Row& row : golden::rows("messages.tsv.gz")) {
    const Api* api = find_api(row[0]);
    if (api == nullptr) continue;
    const MessageType& type = row[2] == "request" ? api->request : api->response;
    const std::string name(type.info->name);
    INFO(name << " v" << row[1] << " " << row[4]);
    Entities expected;
    add_json_entities(types, name, nlohmann::json::parse(row[4]), expected);
    const auto message = AnyMessage::decode(type, golden::from_hex(row[3]), std::stoi(row[1]));
    Entities viewed;
    message.value().root().for_each_part([&](MessagePart it) { add_viewed_entities(it, viewed); });
    REQUIRE(viewed == expected);
    seen.insert(name);
  }
  CHECK(seen.size() == 2 * apis().size());
}

TEST_CASE("a part's own error comes before those inside it", "[protocol][view]") {
  OffsetFetchResponse response;
  auto& partitions = response.topics.emplace_back().partitions;
  partitions.resize(3);
  CHECK(MessagePart::of(response).first_error() == ErrorCode::none);
  partitions[1].error_code = ErrorCode::unstable_offset_commit;
  partitions[2].error_code = ErrorCode::unknown_topic_or_partition;
  CHECK(MessagePart::of(response).first_error() == ErrorCode::unstable_offset_commit);
  response.error_code = ErrorCode::not_coordinator;
  CHECK(MessagePart::of(response).first_error() == ErrorCode::not_coordinator);
}

TEST_CASE("a batch of transactions hides the single one beside it", "[protocol][view]") {
  AddPartitionsToTxnRequest request;
  request.transactions.emplace_back().producer_id = 7;
  std::vector<std::int64_t> ids;
  MessagePart::of(request).for_each_part(
      [&ids](MessagePart it) { ids.push_back(it.get<std::int64_t>(FieldRole::producer_id)); });
  CHECK(ids == std::vector<std::int64_t>{7});
}

TEST_CASE("only a whole message of a known version has a view", "[protocol][view]") {
  const MessageType& type = find_api(ApiKey::offset_fetch)->response;
  const AnyMessage whole = AnyMessage::decode(type, golden::from_hex("00000000"), 1).value();
  CHECK(whole.as<OffsetFetchResponse>() != nullptr);
  CHECK(whole.as<OffsetFetchRequest>() == nullptr);
  CHECK_FALSE(AnyMessage::decode(type, golden::from_hex("000000"), 1).has_value());
  CHECK_FALSE(AnyMessage::decode(type, golden::from_hex("0000000000"), 1).has_value());
  CHECK_FALSE(AnyMessage::decode(type, golden::from_hex("00000000"), 99).has_value());
}

}  // namespace
}  // namespace fencepost::protocol
