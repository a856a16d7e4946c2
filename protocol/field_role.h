// What a field means, whichever API has it. Kafka has several names for most roles, and
// field_role.cc is the one list of them. message_view.h reads fields by role.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace fencepost::protocol {

enum class FieldRole : std::uint8_t {
  error,
  acknowledge_error,
  error_message,
  transactional_id,
  transactions,  // the batch of AddPartitionsToTxn v4+
  producer_id,
  producer_epoch,
  is_commit,
  group_id,
  member_id,
  generation,   // or member epoch
  topic,        // the one that this part, and the parts inside it, are about
  topic_id,     // likewise
  topic_names,  // a list without partitions
  partition,    // one index, or a list of them
  offset,
  records,
  acquired_records,
  acks,
  isolation_level,
  requires_stable,
  count,
};

namespace walk {

struct StructTable;

struct RoleIndex {
  // The position of each role's field, counted from 1, or 0 if there is none.
  std::array<std::uint8_t, static_cast<std::size_t>(FieldRole::count)> positions = {};
  std::uint64_t nested = 0;  // a bit for each field that holds structs with roles

  bool operator==(const RoleIndex&) const = default;
};

RoleIndex index_roles(const StructTable& table);

}  // namespace walk

}  // namespace fencepost::protocol
