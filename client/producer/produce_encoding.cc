// How the records of a batch become its bytes. Workers compress batches in any order, and without
// their sequences, which the executor writes when it sends the request.
#include "client/producer/codec_workers.h"
#include "client/producer/produce_pipeline.h"
#include "protocol/base/check.h"
#include "protocol/records/codecs.h"

namespace fencepost::client {

namespace {

// Small batches of one request share a job, up to this many times the least size.
constexpr std::size_t job_sizes_max = 16;

struct BatchInJob {
  std::weak_ptr<ProduceBatch> batch;  // expires if it is given up
  protocol::RecordBatchBuilder records;
  SharedBytes encoded;
};

}  // namespace

protocol::Codecs& ProducePipeline::codecs() {
  protocol::Codecs& shared = cluster_.batch_codecs();
  shared.set_level(options_.compression_level);
  return shared;
}

bool ProducePipeline::is_worth_a_job(std::size_t bytes) const {
  return options_.workers != nullptr && bytes >= options_.workers->job_bytes_min();
}

void ProducePipeline::compress(const std::vector<std::shared_ptr<Batch>>& batches) {
  const auto job = std::make_shared<std::vector<BatchInJob>>();
  for (const std::shared_ptr<Batch>& it : batches) {
    CHECK(!it->is_compressing && it->encoded.empty());
    it->is_compressing = true;
    job->push_back({it, std::move(it->records), {}});
  }
  const protocol::RecordBatchOptions header{.compression = options_.compression,
                                            .is_transactional = is_transactional()};
  const auto work = [job, header, level = options_.compression_level](protocol::Codecs& own) {
    own.set_level(level);
    for (BatchInJob& it : *job)
      if (!it.batch.expired()) it.encoded = std::move(it.records).finish(header, &own);
  };
  const auto done = [job, weak = weak_from_this()] {
    for (BatchInJob& it : *job)
      if (const std::shared_ptr<Batch> batch = it.batch.lock()) {
        batch->encoded = std::move(it.encoded);
        batch->is_compressing = false;
      }
    if (const std::shared_ptr<ProducePipeline> self = weak.lock()) self->encoded_.wake();
  };
  options_.workers->submit({work, done});
}

void ProducePipeline::start_encoding(const Request& request) {
  if (!is_worth_a_job(request.bytes)) return;
  std::vector<std::shared_ptr<Batch>> batches;
  std::size_t bytes = 0;
  for (const auto& [queue, batch] : request.parts) {
    if (batch->is_compressing || !batch->encoded.empty()) continue;
    batches.push_back(batch);
    bytes += batch->bytes;
    if (!is_worth_a_job(bytes / job_sizes_max)) continue;
    compress(std::exchange(batches, {}));
    bytes = 0;
  }
  if (is_worth_a_job(bytes)) compress(batches);
}

std::vector<EncodedBatch> ProducePipeline::encode(const Request& request) {
  const auto finish = [&request, &own = codecs()] {
    for (const auto& [batch, header] : request.to_encode)
      batch->encoded = batch->encoded.empty()
                           ? std::move(batch->records).finish(header, &own)
                           : renumbered(batch->encoded, {header.producer_id, header.producer_epoch},
                                        header.base_sequence);
  };
  if (options_.run_unlocked)
    options_.run_unlocked(finish);
  else
    finish();
  std::vector<EncodedBatch> encoded;
  encoded.reserve(request.parts.size());
  for (const auto& [queue, batch] : request.parts) {
    CHECK(batch->is_in_flight && batch->is_numbered && !batch->encoded.empty());
    encoded.push_back({queue->partition, batch->encoded});
  }
  return encoded;
}

}  // namespace fencepost::client
