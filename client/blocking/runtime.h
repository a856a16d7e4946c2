// The I/O thread of a blocking client, with its clock, transport and cluster clients. Every handler
// of executor() runs under the monitor's lock. Call stop() before destroying anything that a
// coroutine uses: coroutines are then destroyed where they stand, without being resumed.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "client/blocking/client_settings.h"
#include "client/blocking/host.h"

namespace fencepost::client {

class Runtime {
 public:
  Runtime(const ClientOptions& options, ClientRole role);

  // Ends the thread and closes the connections. It releases the lock meanwhile.
  void stop(Lock& lock);
  // The error of the settings, or that the client is closed.
  [[nodiscard]] Status status() const;

  // These need the lock.
  void spawn(asio::awaitable<void> task);
  // Runs the task and returns its result; nothing after the timeout, while the task goes on.
  template <class T>
  std::optional<T> await(Lock& lock, asio::awaitable<T> task, Duration timeout) {
    const auto result = std::make_shared<std::optional<T>>();
    spawn(keep_result(std::move(task), result));
    monitor_->wait(lock, timeout, [&result] { return result->has_value(); });
    return std::move(*result);
  }

  [[nodiscard]] const ClientSettings& settings() const { return settings_; }
  [[nodiscard]] const std::shared_ptr<Monitor>& monitor() const { return monitor_; }
  [[nodiscard]] const asio::any_io_executor& executor() const { return executor_; }
  Host& host() { return *host_; }
  Clock& clock() { return clock_; }
  ClusterClient& cluster() { return cluster_; }
  // Only for the membership, because a join round holds up its connection.
  ClusterClient& group_cluster() { return group_cluster_; }

 private:
  template <class T>
  static asio::awaitable<void> keep_result(asio::awaitable<T> task,
                                           std::shared_ptr<std::optional<T>> result) {
    T value = co_await std::move(task);
    result->emplace(std::move(value));
  }

  ClientSettings settings_;
  std::shared_ptr<Host> host_;
  Clock& clock_ = host_->clock();
  std::shared_ptr<Monitor> monitor_ = host_->monitor();
  asio::any_io_executor executor_ = host_->executor();
  ClusterClient cluster_;
  ClusterClient group_cluster_;
};

}  // namespace fencepost::client
