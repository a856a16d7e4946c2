#include "protocol/field_role.h"

#include <algorithm>

#include "protocol/codec_table.h"

namespace fencepost::protocol::walk {

namespace {

struct RoleRow {
  FieldRole role;
  ValueKind kind;  // of the value, or of a list's elements
  std::array<std::string_view, 5> names;
};

constexpr RoleRow role_rows[] = {
    {FieldRole::error, ValueKind::int16, {"errorCode", "partitionErrorCode"}},
    {FieldRole::acknowledge_error, ValueKind::int16, {"acknowledgeErrorCode"}},
    {FieldRole::error_message, ValueKind::string, {"errorMessage"}},
    {FieldRole::transactional_id,
     ValueKind::string,
     {"transactionalId", "transactionalIds", "v3AndBelowTransactionalId"}},
    {FieldRole::transactions, ValueKind::structure, {"transactions"}},
    {FieldRole::producer_id, ValueKind::int64, {"producerId", "v3AndBelowProducerId"}},
    {FieldRole::producer_epoch, ValueKind::int16, {"producerEpoch", "v3AndBelowProducerEpoch"}},
    {FieldRole::is_commit, ValueKind::boolean, {"committed", "transactionResult"}},
    {FieldRole::group_id, ValueKind::string, {"groupId", "groupIds", "groups", "groupsNames"}},
    {FieldRole::member_id, ValueKind::string, {"memberId"}},
    {FieldRole::generation,
     ValueKind::int32,
     {"generationId", "memberEpoch", "generationIdOrMemberEpoch"}},
    {FieldRole::topic, ValueKind::string, {"name", "topic", "topicName"}},
    {FieldRole::topic_id, ValueKind::uuid, {"topicId"}},
    {FieldRole::topic_names, ValueKind::string, {"topicNames", "subscribedTopicNames"}},
    {FieldRole::partition,
     ValueKind::int32,
     {"index", "partition", "partitionIndex", "partitions", "partitionIndexes"}},
    {FieldRole::offset,
     ValueKind::int64,
     {"offset", "baseOffset", "fetchOffset", "committedOffset"}},
    {FieldRole::records, ValueKind::records, {"records"}},
    {FieldRole::acquired_records, ValueKind::structure, {"acquiredRecords"}},
    {FieldRole::acks, ValueKind::int16, {"acks"}},
    {FieldRole::isolation_level, ValueKind::int8, {"isolationLevel"}},
    {FieldRole::requires_stable, ValueKind::boolean, {"requireStable"}},
};

bool may_have_role(std::string_view type_name, std::string_view field) {
  constexpr std::size_t absent = std::string_view::npos;
  // Settings, users and protocols have a name too.
  if (field == "name")
    return type_name.find("Topic") != absent && type_name.find("Config") == absent;
  // The message is not about the partitions, members and producers in these lists.
  return field != "forgottenTopicsData" && field != "assignments" && field != "abortedTransactions";
}

}  // namespace

RoleIndex index_roles(const StructTable& table) {
  constexpr std::size_t fields_max = 64;  // the bits of `nested`
  RoleIndex index;
  for (std::size_t i = 0; i < std::min(table.fields.size(), fields_max); ++i) {
    const FieldTable& field = table.fields[i];
    if (!may_have_role(table.type_name, field.name)) continue;
    const ValueType* type = field.type;
    while (type->inner != nullptr) type = type->inner;
    if (type->table != nullptr && type->table().roles != RoleIndex())
      index.nested |= std::uint64_t{1} << i;
    for (const RoleRow& row : role_rows)
      if (row.kind == type->kind && std::ranges::find(row.names, field.name) != row.names.end())
        index.positions[static_cast<std::size_t>(row.role)] = static_cast<std::uint8_t>(i + 1);
  }
  return index;
}

}  // namespace fencepost::protocol::walk
