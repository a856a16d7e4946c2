// Fills a Batch with views of fetched records, and keeps the buffers alive that they point into.
#pragma once

#include <cstddef>
#include <string_view>

#include "client/blocking/loop_log.h"
#include "client/consumer/fetcher.h"
#include "client/records.h"

namespace fencepost::client {

class BatchWriter {
 public:
  // What a batch keeps alive has left the fetcher's budget, and may have been decompressed.
  static constexpr std::size_t default_bytes_max = std::size_t{16} << 20;

  // Empties the batch, which keeps its capacity.
  BatchWriter(Batch& batch, std::size_t records_max, std::size_t bytes_max = default_bytes_max);
  // The records' headers are valid only from here on.
  ~BatchWriter();
  BatchWriter(const BatchWriter&) = delete;
  BatchWriter& operator=(const BatchWriter&) = delete;

  void set_records_max(std::size_t records_max) { records_max_ = records_max; }
  // Takes records until the batch is full. Returns true if the stream ran out first.
  bool take_from(PartitionStream& stream);
  // Says where the records since the last call have come from.
  void add_run(const std::shared_ptr<LoopLog>& log, std::shared_ptr<Checkpoint> checkpoint,
               Checkpoint::Delivery delivery);
  void add_end(const PartitionStream& stream);
  [[nodiscard]] const Batch& batch() const { return batch_; }
  [[nodiscard]] std::span<const ConsumedRecord> records() const { return batch_.records_; }
  [[nodiscard]] bool is_full() const;
  [[nodiscard]] std::size_t size() const { return batch_.size(); }
  [[nodiscard]] bool is_empty() const { return batch_.empty() && batch_.ends_.empty(); }

 private:
  std::string_view intern(std::string_view name);

  Batch& batch_;
  std::size_t records_max_;
  std::size_t bytes_max_;
  std::size_t storage_bytes_ = 0;
};

}  // namespace fencepost::client
