#include "client/blocking/host.h"

#include <asio/post.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>
#include <asio/thread_pool.hpp>
#include <csignal>

#include "client/network/system_clock.h"

namespace fencepost::client {

namespace {

// Runs functions on the I/O thread under the monitor's lock. The thread waits for its sockets
// without the lock. It never runs one inline, because the caller may hold the lock.
struct LockingExecutor {
  asio::thread_pool* thread = nullptr;
  Monitor* monitor = nullptr;

  [[nodiscard]] asio::execution_context& query(asio::execution::context_t) const noexcept {
    return *thread;
  }
  static constexpr asio::execution::blocking_t query(asio::execution::blocking_t) noexcept {
    return asio::execution::blocking_t::never_t();
  }
  template <class Function>
  void execute(Function function) const {
    asio::post(*thread, [guard = monitor, queued = std::move(function)]() mutable {
      const Lock lock = guard->enter_first();
      {
        Function running = std::move(queued);  // so that it is also destroyed under the lock
        running();
      }
      guard->notify();
    });
  }
  bool operator==(const LockingExecutor&) const noexcept = default;
};

// `timeout`, and a terminal with a wrapper script, send one request to stop as two signals.
constexpr Duration repeated_signal_grace = std::chrono::seconds(1);

// Signals belong to the application's threads. Those for DNS and tokens inherit the mask.
std::unique_ptr<asio::thread_pool> start_thread_without_signals() {
  struct Mask {
    sigset_t before{};
    ~Mask() { pthread_sigmask(SIG_SETMASK, &before, nullptr); }
  } mask;
  sigset_t blocked;
  sigfillset(&blocked);
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL}) sigdelset(&blocked, fault);
  pthread_sigmask(SIG_BLOCK, &blocked, &mask.before);
  return std::make_unique<asio::thread_pool>(1);
}

class ThreadHost : public Host {
 public:
  explicit ThreadHost(TcpTransport transport) : transport_(std::move(transport)) {}

  asio::any_io_executor executor() override {
    return LockingExecutor{thread_.get(), monitor_.get()};
  }
  std::shared_ptr<Monitor> monitor() override { return monitor_; }
  Clock& clock() override { return clock_; }
  Transport& transport() override { return transport_; }

  void on_stop_signal(std::function<void()> handler) override {
    signals_.emplace(executor(), SIGINT, SIGTERM);
    signals_->async_wait([this, stops = std::move(handler)](const asio::error_code& error, int) {
      if (error) return;
      stops();
      grace_.emplace(executor(), repeated_signal_grace);
      grace_->async_wait([this](const asio::error_code&) { signals_.reset(); });
    });
  }

  void stop() override {
    thread_->stop();
    thread_->join();
    signals_.reset();
  }

 private:
  TcpTransport transport_;
  SystemClock clock_;
  std::shared_ptr<Monitor> monitor_ = std::make_shared<Monitor>();
  std::unique_ptr<asio::thread_pool> thread_ = start_thread_without_signals();
  std::optional<asio::signal_set> signals_;
  std::optional<asio::steady_timer> grace_;
};

}  // namespace

std::shared_ptr<Host> make_thread_host(TcpTransport transport) {
  return std::make_shared<ThreadHost>(std::move(transport));
}

}  // namespace fencepost::client
