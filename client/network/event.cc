// Waiting for an event, with and without a deadline.
#include "client/network/event.h"

#include <asio/post.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <list>
#include <mutex>
#include <optional>
#include <utility>

namespace fencepost::client {

struct Event::Waiter {
  using Handler = asio::async_result<asio::use_awaitable_t<>, void()>::handler_type;
  std::optional<Handler> handler;  // until it is resumed
  std::list<std::shared_ptr<Waiter>>::iterator place;
};

// The waiting coroutines of one execution context. An Asio timer would keep them too, but needs a
// reactor, whose system calls would take most of a simulation's time.
class Event::Waiters : public asio::execution_context::service {
 public:
  using key_type = Waiters;  // NOLINT(readability-identifier-naming): Asio's name
  explicit Waiters(asio::execution_context& owner) : service(owner) {}

  std::shared_ptr<Waiter> add(Waiter::Handler handler) {
    auto waiter = std::make_shared<Waiter>();
    if (auto slot = asio::get_associated_cancellation_slot(handler); slot.is_connected())
      slot.assign([this, waiter](asio::cancellation_type) { resume(*waiter); });
    waiter->handler.emplace(std::move(handler));
    const std::lock_guard lock(mutex_);
    waiter->place = waiters_.insert(waiters_.end(), waiter);
    return waiter;
  }

  void resume(Waiter& waiter) {
    if (!waiter.handler) return;
    const asio::any_io_executor executor = waiter.handler->get_executor();
    asio::require(executor, asio::execution::blocking_t::never_t()).execute(take(waiter));
  }

 private:
  Waiter::Handler take(Waiter& waiter) {
    Waiter::Handler handler = std::move(*waiter.handler);
    waiter.handler.reset();
    const std::lock_guard lock(mutex_);
    waiters_.erase(waiter.place);
    return handler;
  }

  void shutdown() override {
    while (!waiters_.empty()) take(*waiters_.front());
  }

  std::mutex mutex_;  // a context may run several strands
  std::list<std::shared_ptr<Waiter>> waiters_;
};

// NOLINTNEXTLINE(performance-unnecessary-value-param): as released
Event::Event(asio::any_io_executor executor)
    : all_(&asio::use_service<Waiters>(asio::query(executor, asio::execution::context))) {}

Event& Event::operator=(Event&& other) noexcept {
  wake();
  all_ = other.all_;
  waiting_.swap(other.waiting_);
  is_set_ = other.is_set_;
  return *this;
}

void Event::set() {
  is_set_ = true;
  wake();
}

void Event::wake() {
  for (const std::shared_ptr<Waiter>& waiter : waiting_)
    if (waiter->handler) all_->resume(*waiter);
  waiting_.clear();
}

asio::awaitable<void> Event::wait() {
  if (is_set_) co_return;
  const auto enter = [this](Waiter::Handler handler) {
    waiting_.push_back(all_->add(std::move(handler)));
  };
  co_await asio::async_initiate<const asio::use_awaitable_t<>&, void()>(enter, asio::use_awaitable);
}

asio::awaitable<bool> wait_until(Event& event, Clock& clock, Instant deadline) {
  while (!event.is_set() && clock.now() < deadline) co_await clock.wait(event, deadline);
  co_return event.is_set();
}

asio::awaitable<void> Clock::sleep_until(Instant deadline) {
  Event never(co_await asio::this_coro::executor);
  co_await wait_until(never, *this, deadline);
}

}  // namespace fencepost::client
