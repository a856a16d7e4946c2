// The client::Host of a client in a simulated process. A queue of handlers stands for its I/O
// thread.
#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/post.hpp>
#include <deque>

#include "client/blocking/receiver.h"
#include "client/producer/codec_workers.h"
#include "client/records.h"
#include "protocol/records/codecs.h"
#include "tools/simulation/host/process.h"

namespace fencepost::simulation {

namespace {

struct Job {
  virtual ~Job() = default;
  virtual void run() = 0;
};
template <class Function>
struct JobOf : Job {
  explicit JobOf(Function given) : function(std::move(given)) {}
  void run() override { function(); }
  Function function;
};

class JobQueue : public asio::execution_context {
 public:
  virtual ~JobQueue() = default;
  virtual void add(std::unique_ptr<Job> job) = 0;
};

struct Executor {
  JobQueue* queue = nullptr;

  [[nodiscard]] asio::execution_context& query(asio::execution::context_t) const noexcept {
    return *queue;
  }
  static constexpr asio::execution::blocking_t query(asio::execution::blocking_t) noexcept {
    return asio::execution::blocking_t::never_t();
  }
  template <class Function>
  void execute(Function function) const {
    queue->add(std::make_unique<JobOf<Function>>(std::move(function)));
  }
  bool operator==(const Executor&) const noexcept = default;
};

// Each job takes a time that the seed draws, so they finish in any order.
class SimulatedWorkers : public client::CodecWorkers {
 public:
  SimulatedWorkers(client::Host& host, Random& random) : host_(host), random_(random) {}

  void submit(Job job) override {
    const Duration time = std::chrono::microseconds(random_.below(3'000));
    asio::co_spawn(host_.executor(), host_.clock().sleep_until(host_.clock().now() + time),
                   [this, due = std::move(job)](const std::exception_ptr&) {
                     due.work(codecs_);
                     due.done();
                   });
  }
  // Simulated batches are small.
  [[nodiscard]] std::size_t job_bytes_min() const override { return 200; }

 private:
  client::Host& host_;
  Random& random_;
  protocol::Codecs codecs_;
};

}  // namespace

class Process::SimulatedHost : public client::Host,
                               public Gate,
                               public JobQueue,
                               public std::enable_shared_from_this<SimulatedHost> {
 public:
  explicit SimulatedHost(Process& process)
      : Gate(process.state_),
        process_(process),
        world_(*process.around_.world),
        monitor_(std::make_shared<client::Monitor>(&process.threads_)) {}
  // Destroying a handler queues the destruction of its coroutine.
  ~SimulatedHost() override {
    is_stopped_ = true;
    shutdown();
    while (!jobs_.empty()) take_job();
  }

  asio::any_io_executor executor() override { return Executor{this}; }
  std::shared_ptr<client::Monitor> monitor() override { return monitor_; }
  Clock& clock() override { return *this; }
  Transport& transport() override { return *this; }
  client::CodecWorkers* codec_workers(bool) override { return &workers_; }
  Result<void> on_stop_signal(std::function<void()> handler) override {
    on_signal_ = std::move(handler);
    return {};
  }
  void stop() override { is_stopped_ = true; }

  std::uint64_t event_number() override { return ++process_.events_; }
  std::vector<std::string> default_settings() const override {
    return process_.around_.default_settings;
  }
  void note_problem(const std::string& text) override {
    if (process_.is_killed()) return;
    const Surroundings& around = process_.around_;
    if (around.on_trace) around.trace(process_.name_ + " is told: " + text);
    if (around.on_problem) around.on_problem(process_.name_, text);
  }
  void note_warning(client::WarningCause cause) override { named_at_[cause] = now(); }
  void note_error(protocol::ErrorCode code) override { named_at_[code] = now(); }
  void note_batch(const std::string& group_id, const client::Batch& batch) override {
    for (const client::ConsumedRecord& it : batch) {
      const TopicPartition partition_id{std::string(it.topic), it.partition};
      process_.note_input(group_id, partition_id, it.offset);
      health_.note_progress(partition_id);
    }
    if (process_.around_.on_batch) process_.around_.on_batch(group_id, batch);
  }
  void note_receiver(client::Receiver& receiver, const client::ClientSettings& settings) override {
    receiver_ = &receiver;
    settings_ = &settings;
  }

  // A follower, a lookup, a connection and the leader may time out in turn before the first error.
  void check_health(HealthCheck& check, const CauseFilter& is_injected) {
    if (receiver_ == nullptr || is_stopped_) return;
    Instant warned_at{};
    for (const auto& [cause, time] : named_at_)
      if (!is_injected || is_injected(cause)) warned_at = std::max(warned_at, time);
    health_.note_warning(warned_at);
    Duration limit = 4 * settings_->cluster.connection.request_timeout +
                     2 * settings_->receiver.fetcher.max_wait + std::chrono::seconds(12);
    if (check.has_isolated_brokers) limit += 2 * settings_->cluster.metadata_max_age;
    health_.observe(check, process_.name_, read_health(check.has_quotas), limit);
  }

  // A freeze holds the queue, so the gate need not.
  asio::awaitable<void> wait(client::Event& event, Instant deadline) override {
    return world_.clock().wait(event, deadline);
  }

  void kill() {
    stop();
    monitor_->close();
  }

  bool signal() {
    if (is_stopped_ || !on_signal_) return false;
    asio::post(executor(), on_signal_);
    return true;
  }

 private:
  // Records that wait only for the application or a quota are a backlog, and no failure.
  [[nodiscard]] std::vector<HealthReading> read_health(bool has_quotas) const {
    std::vector<HealthReading> readings;
    if (now() < process_.threads_.frozen_until()) return readings;
    client::Health health;
    receiver_->add_to(health);
    const client::Assignment& assignment = receiver_->assignment();
    for (const TopicPartition& partition_id : assignment.partitions()) {
      const client::Assignment::Partition& it = *assignment.find(partition_id);
      if (it.is_paused) continue;
      readings.push_back(
          {.partition = partition_id,
           .position = it.start == client::Assignment::Start::known ? it.stream.position() : -1,
           .activity = static_cast<std::int64_t>(it.moves) + health.generation,
           .is_shown = health.has_backlog && (!health.status || it.is_ready || has_quotas),
           .is_blocked = !it.is_ready && assignment.lasting_obstacle(it).has_value(),
           .needs_warning = !it.is_ready});
    }
    return readings;
  }

  void add(std::unique_ptr<Job> job) override {
    jobs_.push_back(std::move(job));
    schedule();
  }

  std::unique_ptr<Job> take_job() {
    std::unique_ptr<Job> job = std::move(jobs_.front());
    jobs_.pop_front();
    return job;
  }

  void schedule() {
    if (is_stopped_ || jobs_.empty() || std::exchange(is_scheduled_, true)) return;
    auto turn = [weak = weak_from_this()](auto&&...) {
      if (const auto self = weak.lock()) self->take_turn();
    };
    if (const Instant end = process_.threads_.frozen_until(); now() < end)
      asio::co_spawn(world_.io(), world_.clock().sleep_until(end), std::move(turn));
    else
      asio::post(world_.io(), std::move(turn));
  }

  // An application thread can take the lock between any two handlers.
  void take_turn() {
    constexpr int jobs_at_once_max = 200'000;
    if (std::exchange(last_turn_, now()) != now()) jobs_at_once_ = 0;
    for (auto left = 1 + process_.random_.below(8); left > 0 && !jobs_.empty(); --left) {
      if (is_stopped_ || now() < process_.threads_.frozen_until()) break;
      take_job()->run();
      monitor_->notify();
      if (++jobs_at_once_ < jobs_at_once_max) continue;
      process_.around_.findings.violate(process_.name_ + " retries without letting time pass");
      process_.kill();
    }
    is_scheduled_ = false;
    schedule();
  }

  Process& process_;
  scenario::World& world_;
  std::shared_ptr<client::Monitor> monitor_;
  std::deque<std::unique_ptr<Job>> jobs_;
  SimulatedWorkers workers_{*this, process_.random_};
  std::function<void()> on_signal_;
  client::Receiver* receiver_ = nullptr;
  const client::ClientSettings* settings_ = nullptr;
  HealthWatch health_;
  std::map<NamedCause, Instant> named_at_;
  Instant last_turn_{};
  int jobs_at_once_ = 0;
  bool is_scheduled_ = false;
  bool is_stopped_ = false;
};

std::shared_ptr<client::Host> Process::make_host() {
  const auto host = std::make_shared<SimulatedHost>(*this);
  std::erase_if(hosts_, [](const auto& it) { return it.expired(); });
  hosts_.push_back(host);
  if (is_killed()) host->kill();
  return host;
}

void Process::check_health(HealthCheck& check, const CauseFilter& is_injected) {
  for (const auto& it : hosts_)
    if (const auto host = it.lock()) host->check_health(check, is_injected);
}

void Process::kill() {
  Host::kill();
  for (const auto& it : hosts_)
    if (const auto host = it.lock()) host->kill();
  threads_.notify();
}

void Process::stop() {
  bool is_handled = false;
  for (const auto& it : hosts_)
    if (const auto host = it.lock()) is_handled = host->signal() || is_handled;
  if (!is_handled) kill();
}

}  // namespace fencepost::simulation
