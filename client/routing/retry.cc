// The decisions of a run with retries.
#include "client/routing/retry.h"

#include <algorithm>

#include "client/routing/explained.h"

namespace fencepost::client {

using protocol::ErrorCode;
using protocol::Reaction;

std::function<void(const std::string&)> warn_of_retries(ClusterClient& cluster, std::string step,
                                                        std::string subject) {
  return
      [&cluster, step = std::move(step), subject = std::move(subject)](const std::string& problem) {
        cluster.warn_if_lasting(cluster.clock().now() - warning_grace, step,
                                step + " of " + subject + " keeps failing, retrying: " + problem);
      };
}

RetryPolicy within_request_timeout(const ClusterClient& cluster) {
  return {.time_max = cluster.options().connection.request_timeout, .repeat_unknown_outcome = true};
}

Instant Backoff::pause(Duration nominal, Instant now) {
  const auto fifth = static_cast<std::uint64_t>(std::max<Duration::rep>(nominal.count() / 5, 1));
  const Duration shorter = nominal - Duration(static_cast<Duration::rep>(random_.below(fifth)));
  return now + shorter;
}

std::optional<Instant> Backoff::if_in_time(Instant again) const {
  const Instant end = missing_since_.value_or(begin_) + policy_.time_max;
  return again > end ? std::nullopt : std::optional(again);
}

Instant Backoff::next(Instant now) {
  const Duration nominal = next_;
  next_ = std::min(next_ * 2, policy_.backoff_max);
  return pause(nominal, now);
}

std::optional<Instant> Backoff::after(ErrorCode code, Instant now) {
  // A broker that is cut off from the cluster says "not now" for ever.
  needs_fresh_lookup_ = protocol::reaction_of(code) == Reaction::find_coordinator ||
                        now >= looked_up_at_ + warning_grace;
  if (needs_fresh_lookup_) looked_up_at_ = now;
  if (!is_missing(code))
    missing_since_.reset();
  else if (!missing_since_.has_value())
    missing_since_ = has_failed_ ? now : begin_;
  has_failed_ = true;
  if (code == ErrorCode::concurrent_transactions)
    return if_in_time(pause(std::clamp((now - begin_) / 4, policy_.backoff_concurrent_first,
                                       policy_.backoff_concurrent_max),
                            now));
  const bool is_gone = missing_since_.has_value() && now >= *missing_since_ + policy_.missing_max;
  return protocol::is_retriable(code) && !is_gone ? if_in_time(next(now)) : std::nullopt;
}

std::optional<Instant> Backoff::after(const Error& error, Instant now) {
  if (!policy_.repeat_failed_calls) return std::nullopt;
  // The broker may be gone: whatever comes next asks where to go.
  needs_fresh_lookup_ = true;
  has_failed_ = true;
  missing_since_.reset();
  const bool may_repeat =
      error.kind != ErrorKind::unknown_outcome || policy_.repeat_unknown_outcome;
  return is_retriable(error) && may_repeat ? if_in_time(next(now)) : std::nullopt;
}

}  // namespace fencepost::client
