// The offset requests of verbs. Their newest versions name topics by id, and the client falls back
// to an older version without one. These calls first ask the coordinator for the missing ids, so
// the version does not depend on earlier steps. The actor's cached leaders and ids stay as they
// are.
#pragma once

#include "tools/scenario/verbs/actor.h"

namespace fencepost::scenario {

client::Task<protocol::OffsetCommitResponse> send_offset_commit(
    client::ClusterClient& cluster, client::GroupMember& member,
    std::vector<client::CommittedOffset> offsets, client::MemberOverrides overrides);

client::Task<protocol::TxnOffsetCommitResponse> send_txn_offset_commit(
    client::ClusterClient& cluster, client::TransactionalSession& session,
    client::GroupMetadata group, std::vector<client::CommittedOffset> offsets,
    client::ProducerOverrides overrides);

client::Task<protocol::OffsetFetchResponse> send_offset_fetch(
    client::ClusterClient& cluster, client::GroupMember& member,
    std::vector<TopicPartition> partitions, bool require_stable, client::MemberOverrides overrides);

}  // namespace fencepost::scenario
