// Gives an AsyncProcessor its event loop, threads, TCP, the system clock and signals. In fencing/,
// only deployment/topology_runner.cc has an event loop too.
#include "fencing/processor.h"

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <atomic>

#ifdef __GLIBC__
#include <malloc.h>
#endif

#include "client/network/system_clock.h"
#include "client/routing/retry.h"
#include "client/system/stop_signals.h"
#include "fencing/runtime/memory_watch.h"
#include "fencing/runtime/settings.h"
#include "fencing/runtime/worker_threads.h"
#include "fencing/topic_check.h"

namespace fencepost::fencing {

namespace {

constexpr Duration start_backoff = milliseconds(100);
// `timeout`, and a terminal with a wrapper script, send one request to stop as two signals.
constexpr Duration repeated_signal_delay = std::chrono::seconds(1);
constexpr Duration trim_interval = std::chrono::seconds(1);

// glibc keeps free pages that lie below a live allocation.
void return_free_pages() {
#ifdef __GLIBC__
  malloc_trim(0);
#endif
}

}  // namespace

class Processor::Runtime {
 public:
  Runtime(ProcessorOptions options, Fold fold, ContextFold context_fold, TimerCallback on_timer)
      : options_(std::move(options)),
        fold_(std::move(fold)),
        context_fold_(std::move(context_fold)),
        on_timer_(std::move(on_timer)),
        own_log_(std::move(options_.log)) {
    // The application's log may share data with its fold.
    options_.log = [this](LogLevel level, const std::string& line) {
      if (!own_log_) return log_to_standard_error(level, line);
      if (!workers_) return own_log_(level, line);
      workers_->post([this, level, line] { own_log_(level, line); });
    };
  }

  Result<void> run() {
    if (processor_) return invalid_argument("Processor::run() was called twice");
    has_run_ = true;
    Result<void> ended = prepare();
    try {
      if (ended) ended = run_event_loop();
    } catch (const std::bad_alloc&) {
      ended =
          Error{ErrorKind::io, "out of memory; " + describe_state_size(options_.input, status())};
    }
    if (!ended) board_->set_error(ended.error().text);
    board_->set_phase(ProcessorPhase::stopped);
    return ended;
  }

  void post_stop() {
    asio::post(io_, [this] { stop(); });
  }
  [[nodiscard]] const ProcessorCounters& counters() const { return counters_; }
  [[nodiscard]] ProcessorStatus status() const {
    return (start_ && !has_run_ ? start_ : board_)->read(clock_.now());
  }

 private:
  Result<void> run_event_loop() {
    std::optional<client::StopSignals> signals;
    if (options_.stops_on_signals) await_signal(signals.emplace(io_.get_executor()));
    asio::co_spawn(io_, check_and_process(),
                   [this](const std::exception_ptr& thrown, Result<void> ended) {
                     if (thrown) std::rethrow_exception(thrown);
                     result_ = std::move(ended);
                   });
    asio::co_spawn(io_, trim_memory(), asio::detached);
    workers_->run(
        [this] {
          while (!result_ && !io_.stopped()) io_.run_one();
        },
        [this] { io_.stop(); });
    group_client_->close();
    data_client_->close();
    return *result_;
  }

  // Trimming visits all free memory, so it is done only after the state has shrunk, and once more
  // when the commit has freed the old states.
  asio::awaitable<void> trim_memory() {
    for (bool had_shrunk = false;;) {
      co_await clock_.sleep_until(clock_.now() + trim_interval);
      const bool has_shrunk = board_->has_state_shrunk();
      if (std::exchange(had_shrunk, has_shrunk) || has_shrunk) return_free_pages();
    }
  }

  Result<void> prepare() {
    Result<ProcessorSettings> settings = context_fold_
                                             ? resolve_settings(options_, context_fold_, on_timer_)
                                             : resolve_settings(options_, fold_);
    if (!settings) return settings.error();
    settings->processor.board = board_;
    options_.dead_letters = settings->processor.task.dead_letters;
    board_->watch_growth([this] {
      if (const std::optional<std::string> text = memory_.check(read_memory_use()))
        options_.log(LogLevel::warning,
                     *text + "; " + describe_state_size(options_.input, status()));
    });
    settings->processor.task.workers = workers_ =
        std::make_shared<WorkerThreads>(settings->threads);
    transport_ = settings->transport;
    group_client_.emplace(transport_, clock_, settings->bootstrap, settings->client);
    data_client_.emplace(transport_, clock_, settings->bootstrap, settings->client);
    processor_.emplace(io_.get_executor(), *group_client_, *data_client_,
                       std::move(settings->processor), counters_);
    return {};
  }

  bool is_missing(const std::string& topic) {
    return client::is_missing(data_client_->metadata().why_leaderless({topic}));
  }

  // Brokers that start with the application get the request timeout to come up.
  client::Task<void> check_topic(std::string topic) {
    const Duration patience = data_client_->options().connection.request_timeout;
    client::RetryPolicy policy{.time_max = patience,
                               .backoff_first = start_backoff,
                               .backoff_max = start_backoff,
                               .repeat_unknown_outcome = true};
    policy.missing_max = TopicWatch::new_topic_delay;
    client::Backoff backoff(policy, clock_.now(), data_client_->seed());
    for (bool is_first = true;; is_first = false) {
      const Result<PartitionCounts> counts =
          co_await count_partitions(*data_client_, options_.input, topic);
      if (counts) co_return Result<void>();
      const bool may_be_new =
          !is_retriable(counts.error()) && (is_missing(options_.input) || is_missing(topic));
      const std::optional<Instant> again =
          may_be_new ? backoff.after(protocol::ErrorCode::unknown_topic_or_partition, clock_.now())
                     : backoff.after(counts.error(), clock_.now());
      if (!again) co_return counts.error();
      board_->set_error(counts.error().text);
      if (is_first && !may_be_new)
        options_.log(LogLevel::warning, counts.error().text + "; waiting up to " +
                                            std::to_string(to_milliseconds(patience)) +
                                            " ms for a broker");
      co_await clock_.sleep_until(*again);
    }
  }

  // A mistyped topic fails the start; outages after the start are waited out.
  client::Task<void> check_and_process() {
    Result<void> checked = co_await check_topic(options_.snapshots);
    if (checked && !options_.dead_letters.empty())
      checked = co_await check_topic(options_.dead_letters);
    if (!checked) co_return checked;
    has_started_ = true;
    co_return co_await processor_->run();
  }

  void stop() {
    if (!stopping_since_) stopping_since_ = clock_.now();
    processor_->stop();
    if (!has_started_) result_.emplace();
  }

  void await_signal(client::StopSignals& signals) {
    signals.async_wait([this, &signals](const asio::error_code& error, int) {
      if (error) return;
      if (stopping_since_ && clock_.now() >= *stopping_since_ + repeated_signal_delay) {
        result_ = Error{ErrorKind::closed, "stopped by a signal before the last flush"};
        return;
      }
      if (!stopping_since_)
        options_.log(LogLevel::info, "giving the partitions up; a second signal ends at once");
      stop();
      await_signal(signals);
    });
  }

  ProcessorOptions options_;
  Fold fold_;
  ContextFold context_fold_;
  TimerCallback on_timer_;
  LogCallback own_log_;
  std::shared_ptr<WorkerThreads> workers_;
  std::shared_ptr<StatusBoard> board_ = std::make_shared<StatusBoard>();
  std::shared_ptr<StatusBoard> start_ = options_.deployment ? options_.deployment->start : nullptr;
  std::atomic<bool> has_run_ = false;
  ProcessorCounters counters_;
  MemoryWatch memory_;
  client::SystemClock clock_;
  client::TcpTransport transport_;
  asio::io_context io_{1};
  std::optional<client::ClusterClient> group_client_;
  std::optional<client::ClusterClient> data_client_;
  std::optional<AsyncProcessor> processor_;
  std::optional<Result<void>> result_;
  bool has_started_ = false;
  std::optional<Instant> stopping_since_;
};

Processor::Processor(ProcessorOptions options, Fold fold)
    : runtime_(std::make_unique<Runtime>(std::move(options), std::move(fold), nullptr, nullptr)) {}

Processor::Processor(ProcessorOptions options, ContextFold fold, TimerCallback on_timer)
    : runtime_(std::make_unique<Runtime>(std::move(options), nullptr, std::move(fold),
                                         std::move(on_timer))) {}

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

ProcessorStatus Processor::status() const {
  return runtime_->status();
}

Result<void> run_together(const std::vector<Processor*>& processors) {
  const auto stop_all = [&processors] {
    for (Processor* it : processors) it->stop();
  };
  std::vector<Result<void>> results(processors.size());
  std::vector<std::function<void()>> runs(processors.size());
  for (std::size_t i = 0; i < runs.size(); ++i)
    runs[i] = [&, i] {
      results[i] = processors[i]->run();
      stop_all();
    };
  run_in_parallel(runs, stop_all);
  for (const Result<void>& it : results)
    if (!it) return it;
  return {};
}

}  // namespace fencepost::fencing
