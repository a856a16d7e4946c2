#include "client/consumer/fetch_quota.h"

#include "client/consumer/fetch_session.h"

namespace fencepost::client {

namespace {

Task<protocol::FetchResponse> keep_fetch_body(Task<SharedBytes> exchange, int api_version,
                                              SharedBytes* kept) {
  const Result<SharedBytes> body = co_await std::move(exchange);
  if (!body) co_return body.error();
  *kept = *body;
  co_return protocol::Codec<protocol::FetchResponse>::decode(*body, api_version);
}

}  // namespace

Task<protocol::FetchResponse> fetch_past_quota(Clock& clock, Duration wait_max,
                                               const FetchAttempt& attempt) {
  const Instant deadline = clock.now() + wait_max;
  while (true) {
    Result<protocol::FetchResponse> response = co_await attempt();
    if (!response || !is_withheld(*response) || response->session_id != 0 ||
        response->error_code != protocol::ErrorCode::none)
      co_return response;
    const Instant again = clock.now() + milliseconds(response->throttle_time_ms);
    if (again > deadline)
      co_return Error{ErrorKind::stalled,
                      "Fetch is throttled by a quota, such as consumer_byte_rate"};
    co_await clock.sleep_until(again);
  }
}

Task<SharedBytes> exchange_past_quota(Connection& broker, Clock& clock, Duration wait_max,
                                      protocol::ApiKey key, int version, Frame body,
                                      CallOptions options) {
  if (key != protocol::ApiKey::fetch)
    co_return co_await broker.exchange(key, version, std::move(body), options);
  SharedBytes kept;
  const FetchAttempt attempt = [&] {
    return keep_fetch_body(broker.exchange(key, version, body, options), version, &kept);
  };
  const auto response = co_await fetch_past_quota(clock, wait_max, attempt);
  if (!response) co_return response.error();
  co_return kept;
}

}  // namespace fencepost::client
