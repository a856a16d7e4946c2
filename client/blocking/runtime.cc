#include "client/blocking/runtime.h"

#include <asio/co_spawn.hpp>
#include <asio/execution.hpp>
#include <asio/post.hpp>
#include <exception>

#include "client/blocking/statuses.h"

namespace fencepost::client {

namespace {

asio::awaitable<void> keep_result(asio::awaitable<Failure> task,
                                  std::shared_ptr<std::optional<Failure>> result) {
  Failure failure = co_await std::move(task);
  result->emplace(std::move(failure));
}

bool has_fast_codec(const PipelineOptions& options) {
  return options.compression == protocol::CompressionType::snappy ||
         (options.compression == protocol::CompressionType::lz4 && !options.compression_level);
}

}  // namespace

Runtime::Runtime(const ClientOptions& options, ClientRole role)
    : Runtime(options, role, options.make_host ? options.make_host() : nullptr) {}

Runtime::Runtime(const ClientOptions& options, ClientRole role, std::shared_ptr<Host> host)
    : settings_(resolve_settings(options, role, host.get())),
      host_(host ? std::move(host) : make_thread_host(settings_.transport)),
      logger_(options, settings_.debug, *host_),
      cluster_(host_->transport(), clock_, settings_.bootstrap, cluster_options()),
      group_cluster_(host_->transport(), clock_, settings_.bootstrap, cluster_options()) {
  TransactionalProducerOptions& producer = settings_.sender.producer;
  // The group's generation does the fencing (KIP-447), so any unique id is safe.
  if (role == ClientRole::session && !producer.transactional_id)
    producer.transactional_id = settings_.receiver.membership.member.group_id + "-" +
                                std::to_string(host_->transport().entropy());
  const auto run_unlocked = [this](const std::function<void()>& work) { monitor_->step_out(work); };
  if (producer.pipeline.compression != protocol::CompressionType::none) {
    producer.pipeline.run_unlocked = run_unlocked;
    producer.pipeline.workers = host_->codec_workers(has_fast_codec(producer.pipeline));
  }
  settings_.receiver.fetcher.run_unlocked = run_unlocked;
  for (const std::string& it : settings_.warnings) logger_.warn(WarningCause::settings, it);
  group_cluster_.share_metadata_of(cluster_);
  if (const Result<void> started = host_->start(); !started)
    settings_.failure = Problem{Scope::client, Cause::closed, started.error().text,
                                "check the process's limits, and create a new client"};
  spawn(keep_metadata_fresh());
}

ClusterClientOptions Runtime::cluster_options() {
  ClusterClientOptions options = settings_.cluster;
  options.connection.observer = watch_;
  options.uses_topic = [this](const std::string& topic) { return used_topics_.contains(topic); };
  return options;
}

asio::awaitable<void> Runtime::keep_metadata_fresh() {
  while (true) {
    co_await clock_.sleep_until(cluster_.next_refresh());
    co_await cluster_.refresh_if_aged();
  }
}

void Runtime::stop(Lock& lock) {
  watch_->stop();
  if (monitor_->is_closed()) return;
  monitor_->close();
  lock.unlock();
  host_->stop();
  lock.lock();
  cluster_.close();
  group_cluster_.close();
}

Failure Runtime::failure() const {
  if (!monitor_->is_nested()) return end();
  return wrong_call("on_warning or on_log has called its own client",
                    "make the call after the callback has returned");
}

Failure Runtime::end() const {
  if (settings_.failure || !monitor_->is_closed()) return settings_.failure;
  return Problem{Scope::client, Cause::closed, "the client is closed", "create a new one"};
}

Status Runtime::report(const Failure& failure) const {
  Status status = status_of(failure);
  if (!failure) return status;
  host_->note_problem(status.text);
  host_->note_error(status.error_code);
  return status;
}

bool Runtime::wait(Lock& lock, Instant deadline, const std::function<bool()>& condition) {
  while (!condition()) {
    const Instant cutoff = cutoff_;
    const Duration left = std::min(deadline, cutoff) - now();
    if (left <= Duration() || monitor_->is_closed() || monitor_->is_nested()) return false;
    monitor_->wait(lock, left, [&] { return cutoff_ != cutoff || condition(); });
  }
  return true;
}

std::optional<Failure> Runtime::await(Lock& lock, asio::awaitable<Failure> task, Instant deadline) {
  const auto result = std::make_shared<std::optional<Failure>>();
  spawn(keep_result(std::move(task), result));
  wait(lock, deadline, [&result] { return result->has_value(); });
  return std::move(*result);
}

void Runtime::set_cutoff(Instant cutoff) {
  cutoff_ = cutoff;
  monitor_->notify();
}

Problem Runtime::timed_out(const std::string& what, Instant since) const {
  return failure().value_or(Problem{.detail = what + cluster_.last_failure(since)});
}

void Runtime::spawn(asio::awaitable<void> task) {
  asio::co_spawn(executor_, std::move(task), [](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
  });
}

void Runtime::probe(const Address& broker) {
  if (!end() && watch_->claim_probe(broker)) spawn(watch_->probe(cluster_, broker));
}

asio::awaitable<void> Runtime::probe_bootstrap(Address server) {
  co_await watch_->probe(cluster_, std::move(server));
  for (const auto& [id, address] : cluster_.brokers()) probe(address);
}

Health Runtime::health() {
  Health health;
  Problem reason{.detail = "the client is still connecting"};
  const auto add = [&](const Address& address) -> BrokerHealth& {
    BrokerHealth& it = health.brokers[to_string(address)] = watch_->health_of(address);
    const bool may_pass = it.cause == WarningCause::unreachable || cluster_.has_reached_cluster();
    if (!it.is_connected && it.cause && reason.cause == Cause::passing)
      reason = {Scope::call, may_pass ? Cause::passing : Cause::invalid,
                "no broker is connected: " + it.last_error};
    return it;
  };
  for (const Address& it : settings_.bootstrap) {
    add(it);
    if (cluster_.brokers().empty() && !end() && watch_->claim_probe(it)) spawn(probe_bootstrap(it));
  }
  bool is_connected = false;
  for (const auto& [id, address] : cluster_.brokers()) {
    BrokerHealth& it = add(address);
    it.id = id;
    is_connected = is_connected || it.is_connected;
    probe(address);
  }
  health.status = status_of(end() || is_connected ? end() : reason);
  return health;
}

}  // namespace fencepost::client
