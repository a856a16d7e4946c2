// The consumer of begin(consumer), as its producer sees it. Each call takes the consumer's lock, so
// the caller must not hold the producer's: a log callback of either client may call the other.
#pragma once

#include <exception>
#include <limits>
#include <memory>
#include <vector>

#include "client/blocking/receiver.h"

namespace fencepost::client {

// It may outlive the consumer, which closes its monitor first.
class BoundConsumer {
 public:
  BoundConsumer(std::shared_ptr<Monitor> monitor, Receiver& receiver)
      : monitor_(std::move(monitor)), receiver_(&receiver) {}

  // For init(consumer). The events are of this call, and of the producer's last abort().
  [[nodiscard]] Failure bind(std::uint64_t event, std::uint64_t last_abort) const;
  // The same for begin(consumer).
  Failure begin(std::uint64_t event, std::uint64_t last_abort);
  void end() { begin_event_ = between_transactions; }
  [[nodiscard]] bool has_begun() const { return begin_event_ != between_transactions; }
  // The arguments of Sender::send_offsets(), or why the transaction must not commit.
  Failure take_offsets(std::uint64_t first_output, std::uint64_t output_count,
                       std::vector<CommittedOffset>& offsets, ConsumerGroupMetadata& group) const;
  void rewind(std::uint64_t first_output) const;
  [[nodiscard]] bool has_uncommitted() const;
  [[nodiscard]] bool has_polled_since(std::uint64_t event) const;
  // As FailedBatch::mark().
  void fail_batch(std::uint64_t abort, FailedBatch::Blame blame, bool is_demanded) const;

  // These two take no lock.
  [[nodiscard]] bool is_same(const BoundConsumer& other) const {
    return monitor_ == other.monitor_;
  }
  [[nodiscard]] bool is_destroyed() const { return monitor_.use_count() == 1; }

 private:
  static constexpr std::uint64_t between_transactions = std::numeric_limits<std::uint64_t>::max();

  std::shared_ptr<Monitor> monitor_;
  Receiver* receiver_;
  std::uint64_t interruptions_ = 0;  // of the assignment, at begin()
  std::uint64_t begin_event_ = between_transactions;
  int exceptions_ = std::uncaught_exceptions();
};

}  // namespace fencepost::client
