#include "tools/cli/cluster_command.h"

#include <asio/steady_timer.hpp>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/scalars.h"

namespace fencepost::tools {

namespace {

// A file that cannot be read: the command line names it, or a property does.
Error wrong_input(const Error& error) {
  return error.kind == ErrorKind::io ? invalid_argument(error.text) : error;
}

Result<client::Configuration> configuration_of(const ClusterOptions& options) {
  client::Configuration configuration;
  for (const std::string& setting : settings_from_environment())
    if (Result<void> set = configuration.set(setting); !set) return set.error();
  if (!options.property_file.empty())
    if (Result<void> read = configuration.read_file(options.property_file); !read)
      return wrong_input(read.error());
  for (const std::string& setting : options.settings)
    if (Result<void> set = configuration.set(setting); !set) return set.error();
  if (!options.bootstrap.empty())
    if (Result<void> set = configuration.set("bootstrap.servers", options.bootstrap); !set)
      return set.error();
  return configuration;
}

Result<std::vector<client::Address>> bootstrap_of(const client::Configuration& configuration) {
  Result<std::vector<client::Address>> addresses = configuration.bootstrap_servers();
  if (!addresses || !addresses->empty()) return addresses;
  return invalid_argument(
      "--bootstrap is required, unless --command-config sets bootstrap.servers");
}

}  // namespace

void ClusterOptions::default_to_environment(const std::string& writing_command) {
  const char* brokers = std::getenv("BOOTSTRAP_SERVERS");
  if (brokers == nullptr || *brokers == '\0' || !bootstrap.empty()) return;
  // The command itself reports mistakes in the settings. A pipe can be read only once, so it has to
  // name its brokers.
  client::Configuration given;
  std::error_code failure;
  if (!property_file.empty() &&
      !(std::filesystem::is_regular_file(property_file, failure) && given.read_file(property_file)))
    return;
  for (const std::string& setting : settings) (void)given.set(setting);
  const Result<std::vector<client::Address>> named = given.bootstrap_servers();
  if (!named || !named->empty()) return;
  bootstrap = brokers;
  if (!writing_command.empty())
    complain("fencepost {}: using the cluster {} from BOOTSTRAP_SERVERS\n", writing_command,
             bootstrap);
  else if (!client::parse_bootstrap_servers(bootstrap))
    complain("fencepost: BOOTSTRAP_SERVERS is not a list of HOST:PORT\n");
}

std::vector<std::string> settings_from_environment() {
  std::vector<std::string> settings;
  const char* java_options = std::getenv("KAFKA_OPTS");
  for (const std::string& option : split_at(java_options == nullptr ? "" : java_options, ' '))
    if (option.starts_with("-Djava.security.auth.login.config=")) settings.push_back(option);
  return settings;
}

Result<ClusterAccess> cluster_access(const ClusterOptions& options) {
  Result<client::Configuration> configuration = configuration_of(options);
  if (!configuration) return configuration.error();
  if (!std::exchange(options.has_warned, true))
    for (const std::string& warning : configuration->settings().warnings())
      complain("fencepost: {}\n", warning);
  Result<std::vector<client::Address>> addresses = bootstrap_of(*configuration);
  if (!addresses) return wrong_input(addresses.error());
  Result<client::ConnectionOptions> connection = configuration->connection();
  if (!connection) return wrong_input(connection.error());
  Result<std::optional<client::TlsOptions>> tls = configuration->tls();
  if (!tls) return wrong_input(tls.error());
  if (!options.timeout.empty()) {
    Result<Duration> timeout = parse_duration(options.timeout);
    if (!timeout) return invalid_argument("--timeout: " + timeout.error().text);
    if (*timeout == Duration()) return invalid_argument("--timeout must be longer than 0s");
    connection->request_timeout = *timeout;
  }
  ClusterAccess access;
  access.transport = client::TcpTransport(std::move(*tls));
  access.transport.limit_patience(connection->request_timeout);
  access.bare_transport.limit_patience(connection->request_timeout);
  if (!options.proxy.empty()) {
    Result<std::vector<client::Address>> proxy = client::parse_addresses(options.proxy);
    if (!proxy) return invalid_argument("--proxy: " + proxy.error().text);
    access.transport.use_proxy(proxy->front());
    access.bare_transport.use_proxy(proxy->front());
  }
  std::vector<std::string> names;
  for (const client::Address& address : *addresses) names.push_back(to_string(address));
  access.bootstrap_text = join(names, ",");
  access.bootstrap = std::move(*addresses);
  access.configuration = std::move(*configuration);
  access.connection = std::move(*connection);
  return access;
}

Result<std::unique_ptr<ClusterCommand>> ClusterCommand::make(const ClusterOptions& options) {
  Result<ClusterAccess> access = cluster_access(options);
  if (!access) return access.error();
  std::unique_ptr<ClusterCommand> command(new ClusterCommand);
  command->access_ = std::move(*access);
  client::ClusterClientOptions client_options;
  client_options.connection = command->access_.connection;
  command->cluster_ = std::make_unique<client::ClusterClient>(
      command->access_.transport, command->clock_, command->access_.bootstrap, client_options);
  command->listen_for_signals();
  return command;
}

std::unique_ptr<client::ClusterClient> ClusterCommand::make_client() {
  return std::make_unique<client::ClusterClient>(access_.transport, clock_, access_.bootstrap,
                                                 cluster_->options());
}

void ClusterCommand::listen_for_signals() {
  signals_.async_wait([this](const asio::error_code& error, int number) {
    if (error) return;
    const bool is_asked = number == SIGINT || number == SIGTERM;
    if (is_asked && !first_asked_) first_asked_ = clock_.now();
    if (!std::exchange(has_had_signal_, true) ||
        (is_asked && clock_.now() > *first_asked_ + same_signal_time))
      is_interrupted_ = true;
    listen_for_signals();
  });
}

void ClusterCommand::stop_on_hangup() {
  for (const int number : {SIGHUP, SIGPIPE}) {
    struct sigaction present = {};
    sigaction(number, nullptr, &present);
    if (present.sa_handler != SIG_IGN) signals_.add(number);
  }
}

bool ClusterCommand::wait(Duration duration) {
  wait_until([] { return false; }, duration);
  return !is_interrupted_;
}

bool ClusterCommand::wait_until(const std::function<bool()>& done, Duration patience) {
  asio::steady_timer timer(io_, patience);
  auto is_over = std::make_shared<bool>(false);
  timer.async_wait([is_over](const asio::error_code&) { *is_over = true; });
  run_until([&done, &is_over] { return *is_over || done(); });
  return done();
}

void say(const std::string& line) {
  std::puts(escape_controls(line).c_str());
  std::fflush(stdout);
}

int report_error(const std::string& command, const Error& error) {
  complain("fencepost {}: {}\n", command, error.text);
  switch (error.kind) {
    case ErrorKind::invalid_argument:
    case ErrorKind::not_encodable:
      return exit_wrong_input;
    case ErrorKind::malformed:
    case ErrorKind::unsupported_version:
    case ErrorKind::stalled:
    case ErrorKind::refused:
    case ErrorKind::untrusted:
    case ErrorKind::io:
    case ErrorKind::truncated:
      return exit_not_held;
    case ErrorKind::cannot_connect:
    case ErrorKind::unknown_outcome:
    case ErrorKind::closed:
      return exit_unreachable;
  }
  return exit_not_held;
}

int refuse(const std::string& command, std::string text) {
  return report_error(command, invalid_argument(std::move(text)));
}

}  // namespace fencepost::tools
