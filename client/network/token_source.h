// Caches and refreshes the OAUTHBEARER token that all connections of a client share. A fetch
// blocks, so it runs on a thread of its own, like a DNS lookup, while heartbeats and commits
// continue.
#pragma once

#include <chrono>
#include <future>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>

#include "client/network/bearer_token.h"
#include "client/network/clock.h"
#include "client/network/transport.h"

namespace fencepost::client {

// Kafka's default for sasl.login.refresh.window.factor.
constexpr double default_refresh_factor = 0.8;

// Clients on different threads may share one source.
class TokenSource {
 public:
  // A token is refreshed after `refresh_factor` of its lifetime, or after a minute if its expiry is
  // unknown.
  explicit TokenSource(TokenFetch fetch, double refresh_factor = default_refresh_factor)
      : fetch_(std::move(fetch)), refresh_factor_(refresh_factor) {}
  // Stops a fetch in progress and waits for it.
  ~TokenSource() { stop_.request_stop(); }

  // Returns the cached token, or fetches one within `timeout` of real time. Concurrent callers
  // share a fetch. If a refresh fails, the old token is used until it expires. Errors as of
  // TokenFetch; an error is repeated for a second before the next fetch.
  Task<BearerToken> get(const Clock& clock, Duration timeout);

  // Records that a broker accepted the token.
  void accept(const std::string& token);
  // Drops a token that a broker rejected. Returns true if it was accepted earlier and no fetch has
  // returned it since, so that a retry with a new token may succeed.
  bool reject(const std::string& token);

 private:
  // Returns nothing while a fetch is in progress.
  std::optional<Result<BearerToken>> poll(Instant now, Duration timeout);
  void store(Result<BearerToken> fetched, Instant now);

  TokenFetch fetch_;
  double refresh_factor_;
  std::mutex mutex_;
  std::optional<BearerToken> token_;
  std::optional<Error> failure_;  // of the last fetch
  std::string accepted_;
  Instant refresh_at_ = Instant::min();
  std::stop_source stop_;
  std::chrono::steady_clock::time_point fetch_deadline_;
  std::future<Result<BearerToken>> pending_;  // last, so that it is joined first
};

}  // namespace fencepost::client
