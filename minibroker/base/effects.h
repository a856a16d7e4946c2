// What the state machines inside a broker want done: answers to requests, writes into the
// coordinators' logs. They collect these as values; the broker takes and carries them out.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "minibroker/base/refusal.h"
#include "minibroker/security/identity.h"
#include "protocol/api.h"
#include "protocol/base/time.h"
#include "protocol/error_code.h"
#include "protocol/frames.h"
#include "protocol/records/record_batch.h"
#include "protocol/topic_partition.h"

namespace fencepost::minibroker {

// The request an answer belongs to.
struct RequestContext {
  std::int64_t connection = 0;
  std::int32_t correlation_id = 0;
  protocol::ApiKey api_key = protocol::ApiKey::api_versions;
  std::int16_t api_version = 0;
  std::string client_id;
  std::shared_ptr<const security::Identity> identity = nullptr;  // set for what a client sent
  std::size_t size = 0;                                          // of the frame, header included

  // "/127.0.0.1", as Kafka prints it.
  std::string client_host() const { return identity == nullptr ? "" : "/" + identity->host; }
  bool operator==(const RequestContext&) const = default;
};

// An answer, encoded in the version of its request, with its header. Without a frame when a text in
// it would be longer than texts can be: the connection is closed then.
struct Reply {
  RequestContext request;
  Frame frame;
  std::optional<ResponseRefusal> refusal = {};
};

template <class Response>
Reply make_reply(const RequestContext& request, const Response& response) {
  Result<Frame> frame =
      protocol::encode_response(response, request.api_version, request.correlation_id);
  return {request, frame ? std::move(*frame) : Frame(),
          find_refusal(protocol::MessagePart::of(response))};
}

// Proof that a verification took place and that no marker came since; 0 stands for none
// (KIP-890 part 1).
using VerificationGuard = std::int64_t;
constexpr VerificationGuard no_guard = 0;

// A batch that a coordinator wants in its log. The first answer counts: what it awaits has come, or
// it cannot be written.
struct LogWrite {
  enum class Awaits {
    replicas,        // acks=-1: all that are in sync, and enough of them, within the timeout
    high_watermark,  // however long it takes, and however few are in sync
    append,          // acks=0: by the leader alone
  };

  std::uint64_t id = 0;  // the coordinator's own; comes back with the outcome
  TopicPartition partition;
  std::vector<protocol::NewRecord> records;
  Awaits awaits = Awaits::replicas;
  Duration timeout{};
  // A transactional offset commit; everything else has no producer.
  std::int64_t producer_id = protocol::no_producer_id;
  std::int16_t producer_epoch = protocol::no_producer_epoch;
  VerificationGuard guard = no_guard;
  // For cut points: what is written ("prepare_commit"), and whose it is; empty where there is none.
  std::string_view step = {};
  std::string subject = {};
};

// What became of a LogWrite. `base_offset` is valid when `error` is none.
struct LogWriteOutcome {
  std::uint64_t id = 0;
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::int64_t base_offset = -1;
};

// A batch of a coordinator's log, as it is replayed when the coordinator loads.
struct ReplayedBatch {
  protocol::RecordBatchHeader header;
  std::vector<protocol::Record> records;
};

}  // namespace fencepost::minibroker
