#include "client/network/token_source.h"

#include <algorithm>
#include <asio/steady_timer.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <csignal>
#include <exception>

namespace fencepost::client {

namespace {

constexpr Duration token_poll_interval = milliseconds(5);
constexpr Duration token_reuse_min = std::chrono::seconds(1);
constexpr Duration token_reuse_without_expiry = std::chrono::minutes(1);

Result<BearerToken> run_token_fetch(const TokenFetch& fetch, const TokenRequest& request) {
  // A write to an endpoint that has closed the connection must not end the process.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGPIPE);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  try {
    return fetch(request);
  } catch (const std::exception& error) {
    return Error{ErrorKind::cannot_connect,
                 std::string("fetching a token failed: ") + error.what()};
  }
}

}  // namespace

Task<BearerToken> TokenSource::get(const Clock& clock, Duration timeout) {
  // The caller polls, so the fetching thread never touches an executor that may be gone by then.
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  asio::steady_timer timer(executor);
  while (true) {
    std::optional<Result<BearerToken>> token = poll(clock.wall_time(), timeout);
    if (token.has_value()) co_return std::move(*token);
    timer.expires_after(token_poll_interval);
    co_await timer.async_wait(asio::use_awaitable);
  }
}

std::optional<Result<BearerToken>> TokenSource::poll(Instant now, Duration timeout) {
  const std::lock_guard lock(mutex_);
  if (!pending_.valid() && now >= refresh_at_) {
    stop_ = std::stop_source();
    fetch_deadline_ = std::chrono::steady_clock::now() + timeout;
    pending_ = std::async(std::launch::async, run_token_fetch, std::cref(fetch_),
                          TokenRequest{now, timeout, stop_.get_token()});
  }
  if (pending_.valid()) {
    if (pending_.wait_for(Duration::zero()) != std::future_status::ready) {
      if (std::chrono::steady_clock::now() >= fetch_deadline_) stop_.request_stop();
      return std::nullopt;
    }
    store(pending_.get(), now);
  }
  const bool is_valid = token_ && now < token_->expires_at.value_or(Instant::max());
  if (failure_ && !is_valid) return *failure_;
  return *token_;
}

void TokenSource::store(Result<BearerToken> fetched, Instant now) {
  refresh_at_ = now + token_reuse_min;
  failure_ = fetched.ok() ? std::nullopt : std::optional(fetched.error());
  if (failure_) return;
  token_ = std::move(*fetched);
  if (token_->value == accepted_) accepted_.clear();
  if (!token_->is_cacheable) return;
  Duration reuse = token_reuse_without_expiry;
  if (token_->expires_at)
    reuse = std::chrono::duration_cast<Duration>((*token_->expires_at - now) * refresh_factor_);
  refresh_at_ = std::max(refresh_at_, now + reuse);
}

void TokenSource::accept(const std::string& token) {
  const std::lock_guard lock(mutex_);
  accepted_ = token;
}

bool TokenSource::reject(const std::string& token) {
  const std::lock_guard lock(mutex_);
  if (token_ && token_->value == token) {
    token_.reset();
    refresh_at_ = Instant::min();
  }
  return token == accepted_;
}

}  // namespace fencepost::client
