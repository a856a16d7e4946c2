// Consume, process and produce, exactly once. The application never sees offsets, generations or
// the steps of a transaction, so it cannot lose or duplicate records by getting them wrong.
#pragma once

#include <functional>
#include <initializer_list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "client/client_options.h"
#include "client/health.h"
#include "client/records.h"
#include "client/statistics.h"
#include "client/status.h"

namespace fencepost::client {

class Sender;

// The transaction of one batch. It is thread-safe, and valid until the handler returns.
class Transaction {
 public:
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;

  // As Producer::send(). There is no result to check: if a send fails, nothing is committed.
  void send(const OutgoingRecord& record);
  void send(std::string_view topic, NullableBytes key, NullableBytes value,
            std::span<const Header> headers = {}) {
    send({topic, key, value, headers});
  }
  void send(std::string_view topic, NullableBytes key, NullableBytes value,
            std::initializer_list<Header> headers) {
    send({topic, key, value, {headers.begin(), headers.size()}});
  }
  // Discards all output of this transaction. Its input is delivered again after a pause.
  void abort();

 private:
  friend class ExactlyOnceSession;
  explicit Transaction(Sender& sender) : sender_(sender) {}
  Sender& sender_;
};

class ExactlyOnceSession {
 public:
  // A record is delivered again if its transaction did not commit. So what the handler changes
  // outside the transaction, such as a counter in memory or a database, is at least once.
  using Handler = std::function<void(const Batch& batch, Transaction& transaction)>;
  enum class Signals { stop, ignore };

  // Reads these topics as a member of group.id. With Signals::stop, SIGINT and SIGTERM call stop()
  // during run(). A second after the first signal, or when run() returns, the program's own
  // handlers apply again. Without any, another signal ends the process.
  ExactlyOnceSession(std::vector<std::string> topics, const ClientOptions& options,
                     Signals signals = Signals::stop);
  ~ExactlyOnceSession();
  ExactlyOnceSession(const ExactlyOnceSession&) = delete;
  ExactlyOnceSession& operator=(const ExactlyOnceSession&) = delete;

  // Calls the handler on this thread with one batch after another, until stop(). When the handler
  // returns, its output and the batch's offsets commit together. Rebalances, fencing, timeouts and
  // unknown outcomes are handled by going back to the committed offsets. Errors: retry if the
  // cluster cannot be reached at the start; fix; close. An exception from the handler passes
  // through. In every case the session has then left its group, and cannot run again. A handler
  // that leaves its loop early, without Transaction::abort() or Batch::skip_rest(), gets fix.
  Status run(const Handler& handler);
  // Makes run() return after the current transaction, and within 30 s unless the handler takes
  // longer. Thread-safe, but not for a signal handler.
  void stop();
  // Thread-safe.
  [[nodiscard]] Statistics statistics() const;
  // Thread-safe, and as Consumer::health().
  [[nodiscard]] Health health() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace fencepost::client
