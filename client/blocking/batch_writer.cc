#include "client/blocking/batch_writer.h"
#include "client/consumer/record_cursor.h"

namespace fencepost::client {

namespace {

void set_view(NullableBytes& view, const std::optional<ByteView>& bytes) {
  if (bytes.has_value()) view.emplace(reinterpret_cast<const char*>(bytes->data()), bytes->size());
}

}  // namespace

BatchWriter::BatchWriter(Batch& batch, std::size_t records_max, std::size_t bytes_max)
    : batch_(batch), records_max_(records_max), bytes_max_(bytes_max) {
  batch.records_.clear();
  batch.headers_.clear();
  batch.ends_.clear();
  batch.storage_.clear();
  batch.names_.clear();
  batch.source_.reset();
}

// The vector of headers may have moved while it grew, so only the sizes of the spans are right.
BatchWriter::~BatchWriter() {
  if (batch_.headers_.empty()) return;
  const Header* next = batch_.headers_.data();
  for (ConsumedRecord& record : batch_.records_) {
    record.headers = {next, record.headers.size()};
    next += record.headers.size();
  }
}

bool BatchWriter::is_full() const {
  return batch_.records_.size() >= records_max_ || storage_bytes_ >= bytes_max_;
}

std::string_view BatchWriter::intern(std::string_view name) {
  const auto found = batch_.names_.find(name);
  return found != batch_.names_.end() ? *found : *batch_.names_.emplace(name).first;
}

bool BatchWriter::take_from(PartitionStream& stream) {
  const std::string_view topic = intern(stream.partition().topic);
  const std::int32_t partition = stream.partition().partition;
  const SharedBytes& storage = stream.storage();
  const std::uint8_t* kept = nullptr;
  while (!is_full()) {
    const protocol::RecordView* record = stream.next_view();
    if (record == nullptr && !stream.open_next()) return true;
    if (record == nullptr) continue;
    if (storage.data() != kept) {
      // The newest buffer does not count, or one large batch would come a record at a time.
      if (!batch_.storage_.empty()) storage_bytes_ += batch_.storage_.back().size();
      kept = batch_.storage_.emplace_back(storage).data();
    }
    const std::uint8_t* at = record->headers.data();
    for (std::int32_t i = 0; i < record->header_count; ++i) {
      Header& header = batch_.headers_.emplace_back();
      header.key = as_text(read_header_part(at).value_or(ByteView()));
      set_view(header.value, read_header_part(at));
    }
    // Field by field: copying a temporary of optionals stalls the CPU's store forwarding.
    ConsumedRecord& taken = batch_.records_.emplace_back();
    taken.topic = topic;
    taken.partition = partition;
    taken.leader_epoch = stream.leader_epoch();
    taken.offset = record->offset;
    taken.timestamp = record->timestamp;
    set_view(taken.key, record->key);
    set_view(taken.value, record->value);
    taken.headers = std::span(batch_.headers_).last(static_cast<std::size_t>(record->header_count));
  }
  return false;
}

void BatchWriter::add_run(const std::shared_ptr<LoopLog>& log,
                          std::shared_ptr<Checkpoint> checkpoint, Checkpoint::Delivery delivery) {
  if (batch_.source_ == nullptr) (batch_.source_ = std::make_shared<BatchSource>())->log = log;
  batch_.source_->runs.push_back({std::move(checkpoint), batch_.size(), delivery});
}

void BatchWriter::add_end(const PartitionStream& stream) {
  batch_.ends_.push_back(
      {intern(stream.partition().topic), stream.partition().partition, stream.position()});
}

}  // namespace fencepost::client
