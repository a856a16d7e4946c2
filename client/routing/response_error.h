// The first error code that a response holds, wherever its version keeps it.
#pragma once

#include "protocol/error_code.h"

namespace fencepost::protocol {
struct AddOffsetsToTxnResponse;
struct AddPartitionsToTxnResponse;
struct ApiVersionsResponse;
struct ConsumerGroupHeartbeatResponse;
struct CreateTopicsResponse;
struct DeleteRecordsResponse;
struct DescribeGroupsResponse;
struct DescribeProducersResponse;
struct DescribeTransactionsResponse;
struct EndTxnResponse;
struct FetchResponse;
struct FindCoordinatorResponse;
struct HeartbeatResponse;
struct InitProducerIdResponse;
struct JoinGroupResponse;
struct LeaveGroupResponse;
struct ListOffsetsResponse;
struct MetadataResponse;
struct OffsetCommitResponse;
struct OffsetDeleteResponse;
struct OffsetFetchResponse;
struct OffsetForLeaderEpochResponse;
struct ProduceResponse;
struct SyncGroupResponse;
struct TxnOffsetCommitResponse;
struct WriteTxnMarkersResponse;
}  // namespace fencepost::protocol

namespace fencepost::client {

// The error of the response as a whole if it has one, else the first of its parts in wire order;
// ErrorCode::none if there is none.
protocol::ErrorCode first_error(const protocol::AddOffsetsToTxnResponse& response);
protocol::ErrorCode first_error(const protocol::AddPartitionsToTxnResponse& response);
protocol::ErrorCode first_error(const protocol::ApiVersionsResponse& response);
protocol::ErrorCode first_error(const protocol::ConsumerGroupHeartbeatResponse& response);
protocol::ErrorCode first_error(const protocol::CreateTopicsResponse& response);
protocol::ErrorCode first_error(const protocol::DeleteRecordsResponse& response);
protocol::ErrorCode first_error(const protocol::DescribeGroupsResponse& response);
protocol::ErrorCode first_error(const protocol::DescribeProducersResponse& response);
protocol::ErrorCode first_error(const protocol::DescribeTransactionsResponse& response);
protocol::ErrorCode first_error(const protocol::EndTxnResponse& response);
protocol::ErrorCode first_error(const protocol::FetchResponse& response);
protocol::ErrorCode first_error(const protocol::FindCoordinatorResponse& response);
protocol::ErrorCode first_error(const protocol::HeartbeatResponse& response);
protocol::ErrorCode first_error(const protocol::InitProducerIdResponse& response);
protocol::ErrorCode first_error(const protocol::JoinGroupResponse& response);
protocol::ErrorCode first_error(const protocol::LeaveGroupResponse& response);
protocol::ErrorCode first_error(const protocol::ListOffsetsResponse& response);
protocol::ErrorCode first_error(const protocol::MetadataResponse& response);
protocol::ErrorCode first_error(const protocol::OffsetCommitResponse& response);
protocol::ErrorCode first_error(const protocol::OffsetDeleteResponse& response);
protocol::ErrorCode first_error(const protocol::OffsetFetchResponse& response);
protocol::ErrorCode first_error(const protocol::OffsetForLeaderEpochResponse& response);
protocol::ErrorCode first_error(const protocol::ProduceResponse& response);
protocol::ErrorCode first_error(const protocol::SyncGroupResponse& response);
protocol::ErrorCode first_error(const protocol::TxnOffsetCommitResponse& response);
protocol::ErrorCode first_error(const protocol::WriteTxnMarkersResponse& response);

}  // namespace fencepost::client
