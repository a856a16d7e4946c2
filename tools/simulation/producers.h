// The other clients of a run: the producer of the input, and strangers that hold a transaction
// open. Their writes may fail; the checkers go by what reached the log.
#pragma once

#include "client/transactional_producer.h"
#include "tools/simulation/context.h"

namespace fencepost::simulation {

class Producers {
 public:
  explicit Producers(Context& context);
  // Runs the world until its coroutines have ended.
  ~Producers();
  Producers(const Producers&) = delete;
  Producers& operator=(const Producers&) = delete;

  // Writes that many bursts of input, with random gaps of up to `gap_max`.
  void feed(int bursts, Duration gap_max);
  // Writes a record to the fault's partition, and aborts it after the fault's duration.
  void hold_transaction(const Fault& fault);
  [[nodiscard]] bool is_idle() const { return running_ == 0; }

 private:
  void spawn(asio::awaitable<void> work);
  client::TransactionalProducer make_producer(std::optional<std::string> transactional_id);
  void append_burst(client::TransactionalProducer& producer);
  asio::awaitable<void> write_input(int bursts, Duration gap_max);
  asio::awaitable<void> write_and_abort(const Fault& fault);

  Context& context_;
  client::ClusterClient client_;
  Random random_;
  int running_ = 0;
};

}  // namespace fencepost::simulation
