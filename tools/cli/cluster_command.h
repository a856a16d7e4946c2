// What every subcommand that talks to a cluster shares: where the cluster is, the client, and a
// coroutine run to its end in this thread.
#pragma once

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>
#include <asio/io_context.hpp>
#include <asio/signal_set.hpp>
#include <csignal>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/network/system_clock.h"
#include "client/network/tcp_transport.h"
#include "client/producer/transactional_producer.h"
#include "client/routing/cluster_client.h"
#include "client/settings/configuration.h"

namespace CLI {
class App;
}

namespace fencepost::tools {

// Signals within this time count as one. `timeout` signals its child, and then that child's group.
inline constexpr Duration same_signal_time = milliseconds(100);

struct ClusterOptions {
  std::string bootstrap;  // empty: bootstrap.servers of the settings
  std::string timeout;    // of one request; empty: request.timeout.ms, 30 s unless it is set
  std::string property_file;
  std::vector<std::string> settings;  // key=value; they win over the file
  std::string proxy;                  // HOST:PORT of a SOCKS5 proxy; empty: none
  mutable bool has_warned = false;    // a command may read its settings several times

  // Adds --bootstrap[-server], --timeout, --command-config, -X and --proxy to a subcommand.
  void add_to(CLI::App& app);
  // Takes the brokers from BOOTSTRAP_SERVERS if no flag or setting names any. A command that can
  // write to the cluster passes its name, and then says where the address came from.
  void default_to_environment(const std::string& writing_command = "");
};

// As "key=value". Kafka's scripts take the name of a JAAS file from KAFKA_OPTS.
std::vector<std::string> settings_from_environment();

// How to reach a cluster, with the property file, certificates and options read and checked.
struct ClusterAccess {
  client::Configuration configuration;
  std::vector<client::Address> bootstrap;
  std::string bootstrap_text;  // HOST:PORT[,HOST:PORT]
  client::ConnectionOptions connection;
  client::TcpTransport transport;
  client::TcpTransport bare_transport;  // without TLS
};

// Error invalid_argument names the option, key or file that is wrong.
Result<ClusterAccess> cluster_access(const ClusterOptions& options);

// One client of one cluster for the time of a command.
class ClusterCommand {
 public:
  // Error invalid_argument names the option, key or file that is wrong.
  static Result<std::unique_ptr<ClusterCommand>> make(const ClusterOptions& options);

  client::ClusterClient& cluster() { return *cluster_; }
  client::SystemClock& clock() { return clock_; }
  const ClusterAccess& access() const { return access_; }

  // Runs the coroutine until it ends, or SIGINT or SIGTERM does: nothing then.
  template <class T>
  std::optional<Result<T>> run(client::Task<T> task) {
    std::optional<Result<T>> result;
    asio::co_spawn(io_, keep(std::move(task), &result), asio::detached);
    run_until([&result] { return result.has_value(); });
    return result;
  }

  // Runs the coroutine to its end. On SIGINT or SIGTERM `on_interrupt` is called, once, and should
  // make it end; a second signal ends at once: nothing then.
  template <class T>
  std::optional<Result<T>> run_to_end(client::Task<T> task, std::function<void()> on_interrupt) {
    std::optional<Result<T>> result;
    asio::co_spawn(io_, keep(std::move(task), &result), asio::detached);
    run_until([&result] { return result.has_value(); });
    if (result.has_value()) return result;
    go_on();
    on_interrupt();
    run_until([&result] { return result.has_value(); });
    return result;
  }

  // For a command that has to clean up: a lost terminal or a closed pipe counts as a first signal,
  // and never as a second one. They stay ignored if they are, as under nohup.
  void stop_on_hangup();

  // Another client of the same cluster; it ends with this.
  std::unique_ptr<client::ClusterClient> make_client();
  asio::io_context& io() { return io_; }
  // By -X and --command-config. Error invalid_argument when they do not fit each other.
  Result<client::TransactionalProducerOptions> producer_options() const {
    return access_.configuration.producer();
  }

  // Lets the time pass. False when SIGINT or SIGTERM came meanwhile.
  bool wait(Duration duration);
  // Lets at most that much time pass, until `done` says so; what `done` says then.
  bool wait_until(const std::function<bool()>& done, Duration patience);
  // Whether SIGINT or SIGTERM came.
  bool is_interrupted() const { return is_interrupted_; }
  // Lets coroutines run again after a signal, until the next one.
  void go_on() { is_interrupted_ = false; }

 private:
  ClusterCommand() = default;
  template <class T>
  static asio::awaitable<void> keep(client::Task<T> task, std::optional<Result<T>>* result) {
    result->emplace(co_await std::move(task));
  }
  template <class Done>
  void run_until(Done done) {
    io_.restart();
    while (!done() && !is_interrupted_ && io_.run_one() > 0) continue;
  }
  void listen_for_signals();

  asio::io_context io_{1};
  client::SystemClock clock_;
  ClusterAccess access_;
  std::unique_ptr<client::ClusterClient> cluster_;
  bool is_interrupted_ = false;
  bool has_had_signal_ = false;
  std::optional<Instant> first_asked_;  // by SIGINT or SIGTERM
  asio::signal_set signals_{io_, SIGINT, SIGTERM};
};

// A line of a program that goes on, to be seen at once. Whatever becomes of it, as on a full disk,
// must not end the program: fmt would throw.
void say(const std::string& line);
// Prints "fencepost NAME: ..." and answers the exit code that belongs to the error.
int report_error(const std::string& command, const Error& error);
// The same for what a person wrote: exit code 2.
int refuse(const std::string& command, std::string text);

}  // namespace fencepost::tools
