// Walks the batches with the aborted transactions beside them, as Kafka's consumer does: a
// transaction is aborted from its first offset to its ABORT marker.
#include "client/consumer/visible_records.h"

#include <algorithm>
#include <set>

#include "protocol/records/record_batch_layout.h"

namespace fencepost::client {

namespace {

using AbortedTransaction = protocol::FetchResponse::AbortedTransaction;

// Which producers have an aborted transaction open at the current batch.
class AbortedTransactions {
 public:
  explicit AbortedTransactions(std::vector<AbortedTransaction> listed)
      : listed_(std::move(listed)) {
    // The list comes in the order of the markers, which is another one when transactions overlap.
    std::stable_sort(listed_.begin(), listed_.end(),
                     [](const auto& a, const auto& b) { return a.first_offset < b.first_offset; });
  }

  void advance_to(std::int64_t offset) {
    for (; next_ < listed_.size() && listed_[next_].first_offset <= offset; ++next_)
      open_.insert(listed_[next_].producer_id);
  }
  // A marker of a producer that is not listed ends nothing: the fetch began behind its data.
  void end(std::int64_t producer_id) { open_.erase(producer_id); }
  bool contains(std::int64_t producer_id) const { return open_.contains(producer_id); }

 private:
  std::vector<AbortedTransaction> listed_;
  std::size_t next_ = 0;
  std::set<std::int64_t> open_;
};

Result<bool> is_abort_marker(const protocol::RecordBatchView& batch) {
  Result<std::optional<protocol::EndTransactionMarker>> marker = protocol::read_marker(batch);
  if (!marker) return marker.error();
  return marker->has_value() && (*marker)->type == protocol::ControlType::abort;
}

Error at_offset(std::int64_t offset, Error error) {
  error.text = "the batch at offset " + std::to_string(offset) + ": " + error.text;
  return error;
}

// Stops before a message of an old format, which is an error only when the reader reaches it.
Result<std::vector<protocol::RecordBatchView>> open_readable_batches(const SharedBytes& bytes,
                                                                     std::int64_t fetch_offset) {
  Result<std::vector<protocol::RecordBatchView>> batches = protocol::open_batches(bytes);
  if (batches) return batches;
  Error error = batches.error();
  if (error.field != "magic" || bytes.data()[error.offset] > 1) return error;
  if (const std::size_t start = error.offset - protocol::batch_layout::magic_at; start > 0)
    return protocol::open_batches(bytes.slice(0, start));
  error.text = "records at or after offset " + std::to_string(fetch_offset) +
               " use a message format older than Kafka 0.11 (" + error.text +
               "); start after them, or copy them to a new topic with another client. Before Kafka "
               "4.0, also set the topic's message.format.version to 0.11 or later";
  return error;
}

}  // namespace

Result<VisibleBatches> visible_batches(const protocol::FetchResponse::PartitionData& answer,
                                       std::int64_t fetch_offset, IsolationLevel isolation_level) {
  VisibleBatches visible;
  visible.position = fetch_offset;
  if (!answer.records.has_value() || answer.records->bytes.empty()) return visible;
  Result<std::vector<protocol::RecordBatchView>> batches =
      open_readable_batches(answer.records->bytes, fetch_offset);
  if (!batches) return batches.error();
  if (batches->empty())
    return Error{ErrorKind::malformed, "the Fetch response ends in the middle of its first batch"};

  const bool is_committed_only = isolation_level == IsolationLevel::read_committed;
  AbortedTransactions aborted(
      is_committed_only ? answer.aborted_transactions.value_or(std::vector<AbortedTransaction>{})
                        : std::vector<AbortedTransaction>{});
  for (const protocol::RecordBatchView& batch : *batches) {
    const protocol::RecordBatchHeader& header = batch.header();
    if (!batch.is_crc_valid())
      return at_offset(header.base_offset, Error{ErrorKind::malformed, "the CRC does not match"});
    aborted.advance_to(header.last_offset());
    visible.position = std::max(visible.position, header.last_offset() + 1);
    visible.leader_epoch = header.partition_leader_epoch;
    if (header.is_control_batch()) {
      Result<bool> is_abort = is_abort_marker(batch);
      if (!is_abort) return at_offset(header.base_offset, is_abort.error());
      if (is_abort.value()) aborted.end(header.producer_id);
      continue;
    }
    if (header.is_transactional() && aborted.contains(header.producer_id)) continue;
    visible.batches.push_back(batch);
  }
  return visible;
}

Error in_batch(const protocol::RecordBatchView& batch, Error error) {
  return at_offset(batch.header().base_offset, std::move(error));
}

Result<std::vector<protocol::Record>> decode_batches(
    const std::vector<protocol::RecordBatchView>& batches, std::int64_t fetch_offset) {
  std::vector<protocol::Record> decoded;
  for (const protocol::RecordBatchView& batch : batches) {
    Result<std::vector<protocol::Record>> records = batch.records();
    if (!records) return in_batch(batch, records.error());
    for (protocol::Record& record : *records)
      if (record.offset >= fetch_offset) decoded.push_back(std::move(record));
  }
  return decoded;
}

Result<VisibleRecords> visible_records(const protocol::FetchResponse::PartitionData& answer,
                                       std::int64_t fetch_offset, IsolationLevel isolation_level) {
  const Result<VisibleBatches> visible = visible_batches(answer, fetch_offset, isolation_level);
  if (!visible) return visible.error();
  Result<std::vector<protocol::Record>> records = decode_batches(visible->batches, fetch_offset);
  if (!records) return records.error();
  return VisibleRecords{std::move(*records), visible->position, visible->leader_epoch};
}

}  // namespace fencepost::client
