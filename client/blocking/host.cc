#include "client/blocking/host.h"

#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <cmath>

#include "client/blocking/codec_threads.h"
#include "client/network/system_clock.h"
#include "client/system/process_limits.h"
#include "client/system/stop_signals.h"

namespace fencepost::client {

namespace {

// Runs functions on the I/O thread under the monitor's lock. The thread waits for its sockets
// without the lock. It never runs one inline, because the caller may hold the lock.
struct LockingExecutor {
  asio::io_context* context = nullptr;
  Monitor* monitor = nullptr;

  [[nodiscard]] asio::execution_context& query(asio::execution::context_t) const noexcept {
    return *context;
  }
  static constexpr asio::execution::blocking_t query(asio::execution::blocking_t) noexcept {
    return asio::execution::blocking_t::never_t();
  }
  template <class Function>
  void execute(Function function) const {
    asio::post(*context, [guard = monitor, queued = std::move(function)]() mutable {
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
// Each thread keeps a codec context, which takes tens of MiB at zstd's highest levels.
constexpr std::size_t codec_threads_max = 16;

class ThreadHost : public Host {
 public:
  explicit ThreadHost(TcpTransport transport) : transport_(std::move(transport)) {}

  ~ThreadHost() override { ThreadHost::stop(); }

  Result<void> start() override {
    try {
      const asio::steady_timer first(context_);  // makes Asio open its descriptors on this thread
    } catch (const std::system_error& error) {
      return Error{ErrorKind::io, std::string("the client cannot start: ") + error.what()};
    }
    thread_ = start_thread([this] {
      const auto work = asio::make_work_guard(context_);
      context_.run();
    });
    if (!thread_.joinable()) return Error{ErrorKind::io, "the client cannot start its I/O thread"};
    return {};
  }
  asio::any_io_executor executor() override { return LockingExecutor{&context_, monitor_.get()}; }
  std::shared_ptr<Monitor> monitor() override { return monitor_; }
  Clock& clock() override { return clock_; }
  Transport& transport() override { return transport_; }
  // With a fast codec, the application and the I/O thread keep two processors busy by themselves.
  CodecWorkers* codec_workers(bool is_fast_codec) override {
    const auto cores = static_cast<std::size_t>(std::ceil(available_cores()));
    if (is_fast_codec && cores <= 2) return nullptr;
    return &workers_.emplace(executor(), std::min(cores, codec_threads_max));
  }

  Result<void> on_stop_signal(std::function<void()> handler) override {
    try {
      signals_.emplace(executor());
    } catch (const std::system_error& error) {
      return Error{ErrorKind::io, std::string("cannot handle SIGINT and SIGTERM: ") + error.what()};
    }
    signals_->async_wait([this, stops = std::move(handler)](const asio::error_code& error, int) {
      if (error) return;
      stops();
      grace_.emplace(executor(), repeated_signal_grace);
      grace_->async_wait([this](const asio::error_code&) { signals_.reset(); });
    });
    return {};
  }

  void stop() override {
    context_.stop();
    if (thread_.joinable()) thread_.join();
    if (workers_) workers_->stop();
    signals_.reset();
  }

 private:
  TcpTransport transport_;
  SystemClock clock_;
  std::shared_ptr<Monitor> monitor_ = std::make_shared<Monitor>();
  asio::io_context context_{1};
  std::optional<CodecThreads> workers_;
  std::thread thread_;
  std::optional<StopSignals> signals_;
  std::optional<asio::steady_timer> grace_;
};

}  // namespace

std::uint64_t Host::event_number() {
  return static_cast<std::uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count());
}

std::shared_ptr<Host> make_thread_host(TcpTransport transport) {
  return std::make_shared<ThreadHost>(std::move(transport));
}

}  // namespace fencepost::client
