// The APIs whose requests and answers are shown as one short line each.
#pragma once

#include "protocol/api.h"
#include "protocol/messages/add_offsets_to_txn.h"
#include "protocol/messages/add_partitions_to_txn.h"
#include "protocol/messages/api_versions.h"
#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/create_topics.h"
#include "protocol/messages/delete_records.h"
#include "protocol/messages/describe_groups.h"
#include "protocol/messages/describe_producers.h"
#include "protocol/messages/describe_transactions.h"
#include "protocol/messages/end_txn.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/find_coordinator.h"
#include "protocol/messages/heartbeat.h"
#include "protocol/messages/init_producer_id.h"
#include "protocol/messages/join_group.h"
#include "protocol/messages/leave_group.h"
#include "protocol/messages/list_offsets.h"
#include "protocol/messages/metadata.h"
#include "protocol/messages/offset_commit.h"
#include "protocol/messages/offset_delete.h"
#include "protocol/messages/offset_fetch.h"
#include "protocol/messages/offset_for_leader_epoch.h"
#include "protocol/messages/produce.h"
#include "protocol/messages/share_fetch.h"
#include "protocol/messages/share_group_heartbeat.h"
#include "protocol/messages/sync_group.h"
#include "protocol/messages/txn_offset_commit.h"
#include "protocol/messages/write_txn_markers.h"

namespace fencepost::scenario {

// Calls `take` with the request of that API, as protocol::with_message_of() does.
template <class Take>
void with_shown_api(protocol::ApiKey key, Take take) {
  using namespace protocol;  // the messages
  with_message_of<InitProducerIdRequest, AddPartitionsToTxnRequest, ProduceRequest,
                  AddOffsetsToTxnRequest, TxnOffsetCommitRequest, OffsetCommitRequest,
                  EndTxnRequest, FindCoordinatorRequest, JoinGroupRequest, SyncGroupRequest,
                  HeartbeatRequest, LeaveGroupRequest, OffsetFetchRequest, ListOffsetsRequest,
                  FetchRequest, DescribeTransactionsRequest, DescribeProducersRequest,
                  WriteTxnMarkersRequest, CreateTopicsRequest, DeleteRecordsRequest,
                  DescribeGroupsRequest, OffsetDeleteRequest, ConsumerGroupHeartbeatRequest,
                  OffsetForLeaderEpochRequest, MetadataRequest, ApiVersionsRequest,
                  ShareGroupHeartbeatRequest, ShareFetchRequest, ShareAcknowledgeRequest>(key,
                                                                                          take);
}

}  // namespace fencepost::scenario
