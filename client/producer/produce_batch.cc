#include "client/producer/produce_batch.h"

#include "client/producer/produce_pipeline.h"
#include "client/producer/transactional_session.h"

namespace fencepost::client {

namespace {

constexpr std::size_t record_overhead_bytes = 24;  // at most, without headers

}  // namespace

std::size_t size_of(const protocol::NewRecord& record) {
  std::size_t bytes = record_overhead_bytes;
  if (record.key.has_value()) bytes += record.key->size();
  if (record.value.has_value()) bytes += record.value->size();
  for (const protocol::RecordHeader& header : record.headers)
    bytes += record_overhead_bytes + header.key.size() +
             (header.value.has_value() ? header.value->size() : 0);
  return bytes;
}

std::vector<ProduceBatch> pieces_of(const ProduceBatch& batch, const std::set<std::int64_t>& cuts,
                                    protocol::Codecs* codecs) {
  const Result<protocol::RecordBatchView> view = protocol::RecordBatchView::open(batch.encoded);
  const Result<std::vector<protocol::Record>> records = view->records();
  if (!records) return {};
  const protocol::RecordBatchHeader& header = view->header();
  protocol::RecordBatchOptions options;
  options.compression = static_cast<protocol::CompressionType>(header.compression_id());
  options.producer_id = header.producer_id;
  options.producer_epoch = header.producer_epoch;
  options.base_sequence = header.base_sequence;
  options.is_transactional = header.is_transactional();
  std::vector<ProduceBatch> pieces;
  for (std::int64_t index = 0; const protocol::Record& record : *records) {
    if (index == 0 || cuts.contains(index))
      pieces.emplace_back().first_index = batch.first_index + index;
    const protocol::NewRecord again{record.timestamp, record.key, record.value, record.headers};
    pieces.back().records.append(again);
    pieces.back().bytes += size_of(again);
    ++index;
  }
  for (ProduceBatch& piece : pieces) {
    const std::int32_t count = piece.records.record_count();
    piece.encoded = std::move(piece.records).finish(options, codecs);
    piece.serial = batch.serial;
    piece.begun_at = batch.begun_at;
    piece.is_numbered = true;
    piece.attempts = batch.attempts;
    piece.unsent = batch.unsent;
    piece.backoff = batch.backoff;
    piece.is_in_doubt = batch.is_in_doubt;
    piece.receipt = batch.receipt;
    if (options.producer_id >= 0)
      options.base_sequence = advance_sequence(options.base_sequence, count);
  }
  return pieces;
}

SharedBytes renumbered(const SharedBytes& batch, ProducerIdentity identity,
                       std::int32_t base_sequence) {
  namespace layout = protocol::batch_layout;
  ByteVector bytes(batch.view().begin(), batch.view().end());
  layout::put(bytes, layout::producer_id_at, identity.id);
  layout::put(bytes, layout::producer_epoch_at, identity.epoch);
  layout::put(bytes, layout::base_sequence_at, base_sequence);
  layout::put(bytes, layout::crc_at, layout::crc_of(bytes));
  return SharedBytes(std::move(bytes));
}

std::vector<RefusedRecord> refused_records_of(const ProduceBatch& batch,
                                              const TopicPartition& partition,
                                              const ProduceAnswer& answer) {
  const Result<protocol::RecordBatchView> view = protocol::RecordBatchView::open(batch.encoded);
  if (!view) return {};
  auto named = answer.record_errors;
  // Brokers name no record for its size, and none at all before Produce v8.
  const bool blames_content = is_too_large(answer.error_code) ||
                              answer.error_code == protocol::ErrorCode::invalid_record ||
                              answer.error_code == protocol::ErrorCode::invalid_timestamp;
  if (named.empty() && blames_content && view->header().record_count == 1)
    named.emplace_back().batch_index_error_message = answer.error_message;
  if (named.empty()) return {};
  const Result<std::vector<protocol::Record>> records = view->records();
  if (!records) return {};
  std::vector<RefusedRecord> refused;
  for (const auto& it : named) {
    const auto place = static_cast<std::size_t>(it.batch_index);
    if (place >= records->size()) continue;
    const protocol::Record& record = (*records)[place];
    refused.push_back({partition,
                       batch.first_index + it.batch_index,
                       {record.timestamp, record.key, record.value, record.headers},
                       it.batch_index_error_message.value_or("")});
  }
  return refused;
}

}  // namespace fencepost::client
