// The consumer of begin(consumer), as its producer sees it. Each call takes the consumer's lock, so
// the caller must not hold the producer's: a log callback of either client may call the other.
#pragma once

#include <exception>
#include <memory>
#include <vector>

#include "client/blocking/receiver.h"

namespace fencepost::client {

// It may outlive the consumer, which closes its monitor first.
class BoundConsumer {
 public:
  BoundConsumer(std::shared_ptr<Monitor> monitor, Receiver& receiver)
      : monitor_(std::move(monitor)), receiver_(&receiver) {}

  // For init(consumer), and for begin(consumer) if `begins`.
  Failure bind(bool begins);
  void end() { has_begun_ = false; }
  [[nodiscard]] bool has_begun() const { return has_begun_; }
  // The arguments of Sender::send_offsets(), or why the transaction must not commit. The event is
  // that of the producer's last abort().
  Failure take_offsets(std::uint64_t last_abort, std::vector<CommittedOffset>& offsets,
                       ConsumerGroupMetadata& group) const;
  // Outside a transaction, it does nothing unless records are uncommitted.
  void rewind() const;
  [[nodiscard]] bool is_closed() const;
  // It takes no lock.
  [[nodiscard]] bool is_same(const BoundConsumer& other) const {
    return monitor_ == other.monitor_;
  }

 private:
  std::shared_ptr<Monitor> monitor_;
  Receiver* receiver_;
  std::uint64_t interruptions_ = 0;  // of the assignment, at begin()
  bool has_begun_ = false;
  int exceptions_ = std::uncaught_exceptions();
};

}  // namespace fencepost::client
