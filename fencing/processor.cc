// Gives an AsyncProcessor its event loop, TCP, the system clock and signals. No other file of
// fencing/ knows of these.
#include "fencing/processor.h"

#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/signal_set.hpp>
#include <csignal>
#include <iostream>

#include "client/system_clock.h"
#include "fencing/processor/settings.h"
#include "fencing/topic_check.h"
#include "protocol/base/terminal_text.h"

namespace fencepost::fencing {

class Processor::Runtime {
 public:
  Runtime(ProcessorOptions options, Fold fold)
      : options_(std::move(options)), fold_(std::move(fold)) {
    if (options_.log) return;
    options_.log = [](LogLevel level, const std::string& line) {
      std::clog << (level == LogLevel::warning ? "warning: " : "") + escape_controls(line) + "\n";
    };
  }

  Result<void> run() {
    if (processor_) return invalid_argument("Processor::run() was called twice");
    if (Result<void> prepared = prepare(); !prepared) return prepared;
    asio::signal_set signals(io_);
    if (options_.stops_on_signals) {
      signals.add(SIGINT);
      signals.add(SIGTERM);
      await_signal(signals);
    }
    asio::co_spawn(io_, check_and_process(),
                   [this](const std::exception_ptr& thrown, Result<void> ended) {
                     if (thrown) std::rethrow_exception(thrown);
                     result_ = std::move(ended);
                   });
    while (!result_) io_.run_one();
    group_client_->close();
    data_client_->close();
    return *result_;
  }

  void post_stop() {
    asio::post(io_, [this] { stop(); });
  }
  [[nodiscard]] const ProcessorCounters& counters() const { return counters_; }

 private:
  Result<void> prepare() {
    Result<ProcessorSettings> settings = resolve_settings(options_, fold_);
    if (!settings) return settings.error();
    transport_ = settings->transport;
    group_client_.emplace(transport_, clock_, settings->bootstrap, settings->client);
    data_client_.emplace(transport_, clock_, settings->bootstrap, settings->client);
    processor_.emplace(io_.get_executor(), *group_client_, *data_client_,
                       std::move(settings->processor), counters_);
    return {};
  }

  // A mistyped address or topic fails at once; later outages are waited out.
  client::Task<void> check_and_process() {
    Result<PartitionCounts> counts =
        co_await count_partitions(*data_client_, options_.input, options_.snapshots);
    if (!counts) co_return counts.error();
    has_started_ = true;
    co_return co_await processor_->run();
  }

  void stop() {
    is_stopping_ = true;
    processor_->stop();
    if (!has_started_) result_.emplace();
  }

  void await_signal(asio::signal_set& signals) {
    signals.async_wait([this, &signals](const asio::error_code& error, int) {
      if (error) return;
      if (is_stopping_) {
        result_ = Error{ErrorKind::closed, "stopped by a signal before the last flush"};
        return;
      }
      options_.log(LogLevel::info, "giving the partitions up; a second signal ends at once");
      stop();
      await_signal(signals);
    });
  }

  ProcessorOptions options_;
  Fold fold_;
  ProcessorCounters counters_;
  client::SystemClock clock_;
  client::TcpTransport transport_;
  asio::io_context io_{1};
  std::optional<client::ClusterClient> group_client_;
  std::optional<client::ClusterClient> data_client_;
  std::optional<AsyncProcessor> processor_;
  std::optional<Result<void>> result_;
  bool has_started_ = false;
  bool is_stopping_ = false;
};

Processor::Processor(ProcessorOptions options, Fold fold)
    : runtime_(std::make_unique<Runtime>(std::move(options), std::move(fold))) {}

Processor::~Processor() = default;

Result<void> Processor::run() {
  return runtime_->run();
}

void Processor::stop() {
  runtime_->post_stop();
}

const ProcessorCounters& Processor::counters() const {
  return runtime_->counters();
}

}  // namespace fencepost::fencing
