// A cluster's recent past in order: requests, their outcomes, transaction states and events. It is
// bounded in bytes and drops its oldest entries first. Nothing in the cluster decides by it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "minibroker/events.h"
#include "minibroker/sim/request_summary.h"

namespace fencepost::minibroker::sim {

// A request's fate as its sender sees it.
enum class RequestOutcome {
  pending,
  ok,
  error,           // the response carries an error code
  dropped,         // the request never reached the broker
  response_lost,   // the broker responded, but the connection closed first
  disconnected,    // the connection closed; becomes response_lost if the broker still responds
  unacknowledged,  // acks=0
};
std::string_view to_string(RequestOutcome outcome);

// A request that was sent. Its entry is updated in place as the request proceeds.
struct RecordedRequest {
  RequestSummary request;
  std::int64_t connection = 0;
  int from_broker = -1;  // -1: from a client
  int to_broker = -1;
  std::string listener = {};
  std::optional<FaultAction> fault = {};
  std::uint64_t fault_id = 0;
  std::optional<ResponseSummary> response = {};  // set once the broker has responded
  RequestOutcome outcome = RequestOutcome::pending;
  std::optional<Instant> ended = {};
};

// The moment at which a request got its outcome.
struct RecordedOutcome {
  std::int64_t request_id = 0;  // of the request's entry
  RecordedRequest exchange;
};

// A replicated record of __transaction_state. A tombstone has the state "Dead".
struct RecordedTransaction {
  int coordinator = -1;
  TransactionState state;
};

struct HistoryEntry {
  using Content = std::variant<RecordedRequest, RecordedOutcome, RecordedTransaction, Event>;
  std::int64_t id = 0;  // consecutive, from 1; readers use it as their cursor
  Instant at;
  Content content;
};

class History {
 public:
  // A connection and a correlation id.
  using RequestKey = std::pair<std::int64_t, std::int32_t>;

  // The first entry gets the id after `last_id`.
  explicit History(std::size_t bytes_max, std::int64_t last_id = 0)
      : bytes_max_(bytes_max), start_id_(last_id), last_id_(last_id) {}

  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }
  [[nodiscard]] const std::deque<HistoryEntry>& entries() const { return entries_; }
  // The first entry with an id above `cursor`, or entries().end().
  [[nodiscard]] std::deque<HistoryEntry>::const_iterator after(std::int64_t cursor) const;
  // How many entries with an id above `cursor` were evicted.
  [[nodiscard]] std::int64_t missed_after(std::int64_t cursor) const;
  [[nodiscard]] std::int64_t last_id() const { return last_id_; }
  // The last id before this history began: above 0 after the cluster's data was cleared.
  [[nodiscard]] std::int64_t start_id() const { return start_id_; }
  // An estimate of the memory in use.
  [[nodiscard]] std::size_t bytes() const { return bytes_; }

  void add(HistoryEntry::Content content, Instant now);
  // These ignore a request that was not added, or was evicted.
  void responded(RequestKey key, const Frame& response, const NamesByNumber& names);
  void response_delivered(RequestKey key, Instant now);
  void response_undeliverable(RequestKey key, Instant now);
  void connection_closed(std::int64_t connection, Instant now);

 private:
  RecordedRequest* find_open(RequestKey key);
  void end(RequestKey key, RequestOutcome outcome, Instant now);
  void evict();

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::int64_t start_id_;
  std::int64_t last_id_;
  std::deque<HistoryEntry> entries_;
  std::map<RequestKey, std::int64_t> open_;  // ids of the requests that may still get a response
};

}  // namespace fencepost::minibroker::sim
