// A batch on its way from the application to a leader. It gathers records until it is first sent;
// then it gets its sequence and is encoded, and the same bytes go out from then on: that is how a
// leader knows a repeated one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include <map>
#include <set>
#include "client/producer/producer_outcome.h"
#include "client/producer/transactional_session.h"
#include "client/routing/retry.h"
#include "protocol/messages/produce.h"
#include "protocol/records/record_batch_builder.h"

namespace fencepost::client {

// What became of the records of a batch. A batch that was split ends in several parts.
struct BatchReceipt {
  struct Part {
    std::int32_t record_count = 0;
    std::int64_t base_offset = -1;                   // -1: given up, or a duplicate without offset
    std::shared_ptr<const ProducerOutcome> failure;  // null: acknowledged
    bool may_be_written = false;                     // in spite of the failure
  };
  TopicPartition partition;
  bool is_transactional = false;
  std::map<std::int64_t, Part> parts;  // by the index of their first record
  std::function<void(std::int64_t first_index)> on_part = {};
};

struct ProduceBatch {
  protocol::RecordBatchBuilder records;
  std::size_t bytes = 0;         // of the records, by size_of()
  std::int64_t first_index = 0;  // of its first record, as RefusedRecord::index
  std::uint64_t serial = 0;      // counts the batches of a producer; pieces keep it
  Instant begun_at{};
  int attempts = 0;  // after the first, it takes no more records
  int unsent = 0;    // attempts whose request never left the client
  bool is_numbered = false;
  bool is_in_flight = false;
  bool is_lingering = false;              // it waits for more records
  bool is_in_doubt = false;               // an attempt may have been appended
  std::shared_ptr<BatchReceipt> receipt;  // null unless the caller of enqueue() wants one
  SharedBytes encoded;
  std::optional<Backoff> backoff;
  bool is_compressing = false;  // a worker has its records

  [[nodiscard]] std::int64_t last_index() const { return first_index + records.record_count() - 1; }
};

// What the record takes in a batch, at most and uncompressed.
std::size_t size_of(const protocol::NewRecord& record);

// Cuts an encoded batch in front of these records, counted from 0. The pieces keep their sequences.
std::vector<ProduceBatch> pieces_of(const ProduceBatch& batch, const std::set<std::int64_t>& cuts,
                                    protocol::Codecs* codecs = nullptr);
// A copy of an encoded batch with another identity and sequence.
SharedBytes renumbered(const SharedBytes& batch, ProducerIdentity identity,
                       std::int32_t base_sequence);

using ProduceAnswer = protocol::ProduceResponse::PartitionProduceResponse;

// The records of an encoded batch that the answer blames; see ProducerOutcome::refused_records.
std::vector<RefusedRecord> refused_records_of(const ProduceBatch& batch,
                                              const TopicPartition& partition,
                                              const ProduceAnswer& answer);

}  // namespace fencepost::client
