// The command line of `fencepost serve`, turned into a cluster's settings. It serves in this thread
// until SIGINT or SIGTERM.
#include "tools/commands/serve.h"

#include <fmt/core.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "client/network/address.h"
#include "minibroker/config/configuration.h"
#include "minibroker/era.h"
#include "minibroker/server/addresses.h"
#include "minibroker/server/server.h"
#include "protocol/base/text.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/output_file.h"
#include "tools/process/this_process.h"
#include "tools/scenario/language/settings.h"
#include "tools/scenario/page/page.h"
#include "tools/scenario/report/timeline/live_timeline.h"
#include "tools/serve/cluster_warnings.h"
#include "tools/serve/configured_listeners.h"
#include "tools/serve/configured_security.h"
#include "tools/serve/configured_topics.h"
#include "tools/serve/health_check.h"
#include "tools/serve/security_options.h"

namespace fencepost::tools {

namespace {

using minibroker::ClusterSettings;
using minibroker::server::Fsync;
using minibroker::server::Server;
using minibroker::server::ServerSettings;

struct ServeOptions {
  std::string properties_file;
  bool reads_environment = false;
  std::optional<std::string> host;
  std::string advertised_host;
  std::vector<std::string> advertised_listeners;
  std::optional<int> port;
  int broker_count = 1;
  bool has_exact_replication = false;
  std::string as_version = "4.4";
  std::vector<std::string> features;
  std::vector<std::string> configuration;
  std::vector<std::string> topics;
  SecurityOptions security;
  std::uint64_t seed = 1;
  std::string control;
  std::string control_token;
  bool has_page = false;
  std::string clock = "real";
  std::string data_directory;
  std::string fsync = "interval";
  std::size_t history_mib = minibroker::server::default_history_bytes >> 20;
  bool is_json = false;
  bool ends_with_stdin = false;
  bool is_quiet = false;
  bool is_debug = false;
  bool checks_health = false;
  std::string address_file;
};

Fsync fsync_named(std::string_view name) {
  if (name == "always") return Fsync::always;
  return name == "never" ? Fsync::never : Fsync::interval;
}

Result<BrokerProperties> gather_properties(const ServeOptions& options) {
  BrokerProperties properties;
  if (!options.properties_file.empty())
    if (Result<void> added = properties.add_file(options.properties_file); !added)
      return added.error();
  if (options.reads_environment) {
    std::vector<std::string> variables;
    for (char** it = environ; *it != nullptr; ++it) variables.emplace_back(*it);
    properties.add_environment(variables);
  }
  for (const std::string& assignment : options.configuration)
    if (Result<void> added = properties.add_override(assignment); !added) return added.error();
  return properties;
}

Result<void> set_listeners(const ServeOptions& options, BrokerProperties& properties,
                           ServerSettings& server) {
  // By itself, -c moves no listener: command lines of the first release must stay on loopback.
  BrokerProperties none;
  const bool is_plain = options.properties_file.empty() && !options.reads_environment &&
                        options.security.listeners.empty() && options.advertised_listeners.empty();
  auto listeners = configured_listeners(is_plain ? none : properties,
                                        {options.security.listeners, options.advertised_listeners,
                                         options.host, options.port, options.reads_environment});
  if (!listeners) return listeners.error();
  server.listeners = std::move(*listeners);
  return {};
}

void set_cluster_id(BrokerProperties& properties, ClusterSettings& cluster) {
  const auto is_storable = [](char it) { return it > ' ' && it <= '~' && it != '\\'; };
  for (const char* key : {"kraft.cluster.id", "cluster.id"}) {
    const std::string id = properties.use(key);
    if (id.size() > 255 || !std::ranges::all_of(id, is_storable))
      properties.warn(key, "ignoring the cluster id; use one such as MkU3OEVBNTcwNTJENDM2Qg");
    else if (!id.empty())
      cluster.cluster_id = id;
  }
}

Result<void> apply_properties(const ServeOptions& options, ClusterSettings& cluster,
                              ServerSettings& server) {
  Result<BrokerProperties> properties = gather_properties(options);
  if (!properties) return properties.error();
  if (Result<void> set = set_listeners(options, *properties, server); !set) return set;
  if (Result<void> secured = apply(options.security, cluster, server); !secured) return secured;
  if (Result<void> secured = configure_security(*properties, cluster, server); !secured)
    return secured;
  set_cluster_id(*properties, cluster);
  const std::vector<std::string> topics = use_variable_topics(*properties);
  Result<std::vector<std::string>> warnings = properties->configure(cluster);
  if (!warnings) return warnings.error();
  if (Result<void> added = add_option_topics(options.topics, cluster); !added) return added;
  add_variable_topics(topics, cluster, *warnings);
  for (const std::string& line : cluster_warnings(*properties, cluster)) warnings->push_back(line);
  for (const std::string& line : *warnings) complain("fencepost serve: {}\n", line);
  return {};
}

// Also sets the server's listeners, which come from the same properties.
Result<ClusterSettings> cluster_settings(const ServeOptions& options, ServerSettings& server) {
  Result<minibroker::Era> era = scenario::era_named(options.as_version);
  if (!era.ok()) return era.error();
  ClusterSettings settings;
  settings.era = std::move(*era);
  settings.broker_count = options.broker_count;
  settings.lowers_internal_replication = !options.has_exact_replication;
  settings.seed = options.seed;
  for (const std::string& feature : options.features) {
    if (Result<void> set = minibroker::set_feature(settings, feature); !set.ok()) {
      return set.error();
    }
  }
  if (Result<void> set = apply_properties(options, settings, server); !set) return set.error();
  return settings;
}

Result<client::Address> address_of(const std::string& option, const std::string& text) {
  const Result<std::vector<client::Address>> addresses = client::parse_addresses(text);
  if (!addresses.ok()) return invalid_argument(option + ": " + addresses.error().text);
  return addresses->front();
}

// "broker.example", or "localhost:32768" where a container's port has another number outside.
Result<void> advertise(const std::string& text, ServerSettings& settings) {
  if (const Result<void> checked = reject_placeholder(text); !checked)
    return invalid_argument("--advertised-host: " + checked.error().text);
  settings.advertised_host = text;
  // An IPv6 address has more colons, or brackets.
  if (std::ranges::count(text, ':') != 1 && !text.starts_with('[')) return {};
  const Result<client::Address> address = address_of("--advertised-host", text);
  if (!address.ok()) return address.error();
  settings.advertised_host = address->host;
  settings.advertised_port = address->port;
  return {};
}

// "9100", or "0.0.0.0:9100" for who is not on this machine.
Result<void> control_at(const std::string& text, ServerSettings& settings) {
  if (const std::optional<int> port = parse_number<int>(text)) {
    settings.control_port = port;
    return {};
  }
  // An address is one to connect to, which port 0 is not; here it is any free one.
  const bool is_any_port = text.ends_with(":0");
  const Result<client::Address> address =
      address_of("--control", is_any_port ? text.substr(0, text.size() - 1) + "1" : text);
  if (!address.ok()) return address.error();
  settings.control_host = address->host;
  settings.control_port = is_any_port ? 0 : address->port;
  return {};
}

// The same at each start, so that an open page finds the cluster again. 0 picks a free one.
int page_port(const ServerSettings& settings) {
  const int port = settings.port + 1000;
  if (settings.port == 0 || port > UINT16_MAX) return 0;
  try {
    asio::io_context io;
    const asio::ip::tcp::acceptor trial(
        io, {asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(port)});
    return port;
  } catch (const std::system_error&) {
    complain("fencepost serve: port {} is taken, so the page gets a free one\n", port);
    return 0;
  }
}

Result<void> set_addresses(const ServeOptions& options, ServerSettings& settings) {
  settings.host = options.host.value_or(settings.host);
  settings.port = options.port.value_or(settings.port);
  if (Result<void> advertised = advertise(options.advertised_host, settings); !advertised.ok())
    return advertised;
  if (options.has_page && options.control.empty()) settings.control_port = page_port(settings);
  return options.control.empty() ? Result<void>{} : control_at(options.control, settings);
}

int report(const Error& error) {
  complain("fencepost serve: {}\n", to_string(error));
  switch (error.kind) {
    case ErrorKind::cannot_connect:
      return exit_unreachable;
    case ErrorKind::io:
      return exit_not_held;
    default:
      return exit_wrong_input;
  }
}

void say_ready(const Server& server, const std::string& control_host, bool has_page) {
  for (const auto& listener : server.listeners()) {
    const bool is_plain = listener.name == minibroker::security::plaintext_listener;
    fmt::print("listening on {}{}{} (broker {})\n", is_plain ? "" : listener.name,
               is_plain ? "" : "://", to_string(client::Address{listener.host, listener.port}),
               listener.broker_id);
  }
  if (const auto port = server.control_port())
    fmt::print("control API at http://{}, described at /openapi.json{}\n",
               to_string(client::Address{control_host, *port}),
               has_page ? "; open it in a browser to watch the cluster" : "");
  std::fflush(stdout);
}

void print_addresses(const Server& server, std::string control_host) {
  if (control_host == "0.0.0.0") control_host = "127.0.0.1";
  const std::optional<int> port = server.control_port();
  const std::string url = port ? "http://" + to_string(client::Address{control_host, *port}) : "";
  fmt::print("{}", minibroker::server::addresses_json(server.listeners(), url));
  std::fflush(stdout);
}

// A pipe closes however its writer ends, so even a killed test leaves no server behind.
void terminate_after_stdin() {
  std::array<char, 256> ignored{};
  while (const ssize_t count = ::read(STDIN_FILENO, ignored.data(), ignored.size()))
    if (count < 0 && errno != EINTR) break;
  ::kill(::getpid(), SIGTERM);
}

// As many connections as the system allows: what shells allow at first is little.
void raise_file_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  (void)::setrlimit(RLIMIT_NOFILE, &limit);
}

Result<void> check_server(const ServeOptions& options) {
  ServerSettings server;
  server.listeners = read_address_file(options.address_file);
  if (server.listeners.empty()) {
    Result<BrokerProperties> properties = gather_properties(options);
    if (!properties) return properties.error();
    if (Result<void> set = set_listeners(options, *properties, server); !set) return set;
  }
  if (server.listeners.empty())
    server.listeners.push_back(
        {.host = options.host.value_or(server.host), .port = options.port.value_or(server.port)});
  return check_health(server.listeners);
}

// Container engines know only the exit codes 0 and 1.
int report_health(const ServeOptions& options) {
  const Result<void> checked = check_server(options);
  if (!checked) complain("fencepost serve: unhealthy: {}\n", checked.error().text);
  return checked.ok() ? exit_held : exit_not_held;
}

int serve(const ServeOptions& options) {
  if (options.checks_health) return report_health(options);
  // A read-only container still serves, with a warning when the file is written.
  if (const Result<void> checked = check_output_file(options.address_file, OutputKind::addresses);
      !checked && checked.error().kind == ErrorKind::invalid_argument)
    return report(checked.error());
  tune_heap_for_logs();
  raise_file_limit();
  ServerSettings settings;
  Result<ClusterSettings> cluster = cluster_settings(options, settings);
  if (!cluster.ok()) return report(cluster.error());
  settings.ends_on_signals = true;
  settings.data_directory = options.data_directory;
  settings.fsync = fsync_named(options.fsync);
  settings.notice = [](std::string_view line) { complain("fencepost serve: {}\n", line); };
  if (Result<void> set = set_addresses(options, settings); !set.ok()) return report(set.error());
  if (settings.control_port) settings.history_bytes_max = options.history_mib << 20;
  settings.control_token = options.control_token;
  if (options.has_page) settings.control_page = page::live_page();
  if (options.has_page) settings.timeline = scenario::make_live_timeline();
  settings.has_manual_clock = options.clock == "manual";
  if (settings.has_manual_clock && !settings.control_port)
    return report(invalid_argument("--clock manual needs --control PORT, which moves it"));
  if (options.is_debug) {
    settings.debug = [](std::string_view line) { complain("{}\n", line); };
  }
  const std::string control_host = settings.control_host;
  Result<Server> server = Server::listen(std::move(*cluster), settings);
  if (!server.ok()) return report(server.error());
  if (!options.address_file.empty())
    if (const auto written =
            write_address_file(options.address_file, settings, server->listeners());
        !written)
      complain("fencepost serve: {}\n", written.error().text);
  if (options.is_json)
    print_addresses(*server, control_host);
  else if (!options.is_quiet)
    say_ready(*server, control_host, options.has_page);
  if (options.ends_with_stdin) std::thread(terminate_after_stdin).detach();
  const Result<void> ended = server->run();
  return ended.ok() ? exit_held : report(ended.error());
}

// An empty token, as from an unset shell variable, must not turn the protection off.
std::string token_problem(const std::string& token) {
  // The HTTP library percent-decodes header values.
  const auto is_allowed = [](char it) { return it > ' ' && it <= '~' && it != '%'; };
  if (!token.empty() && std::ranges::all_of(token, is_allowed)) return {};
  return "the token must be one or more printable ASCII characters, without spaces or %";
}

void add_control_options(CLI::App& command, ServeOptions& options) {
  command.add_option(
      "--control", options.control,
      "Serve the HTTP control API at PORT on 127.0.0.1, or at HOST:PORT; port 0 picks a free port");
  command
      .add_option("--control-token", options.control_token,
                  "Require this bearer token for the control API. The environment variable keeps "
                  "it out of process lists")
      ->check(token_problem)
      ->envname("FENCEPOST_CONTROL_TOKEN");
  command.add_flag("--ui", options.has_page,
                   "Serve a live web page of logs, transactions and groups at the control address "
                   "(without --control, at --port plus 1000)");
  command.add_option("--clock", options.clock, "With manual, only the control API advances time")
      ->check(CLI::IsMember({"real", "manual"}))
      ->capture_default_str();
  command
      .add_option("--history-mib", options.history_mib,
                  "Memory for the control API's request history, in MiB; 0 turns it off")
      ->check(CLI::Range(0, 65536))
      ->capture_default_str();
}

void add_property_options(CLI::App& command, ServeOptions& options) {
  command.add_option("file,--properties", options.properties_file, "Kafka's server.properties");
  command.add_flag("--from-env", options.reads_environment,
                   "Read KAFKA_* and KAFKA_CFG_* variables as Kafka's container images do; they "
                   "override the file");
  command.add_flag("--exact-replication", options.has_exact_replication,
                   "Do not lower replication factors to the number of brokers. As in Kafka, too "
                   "few brokers then have no coordinators");
  command
      .add_option("--advertised-listener", options.advertised_listeners,
                  "NAME://HOST:PORT to advertise to the clients of one listener")
      ->allow_extra_args(false);
  command.add_flag("--health-check", options.checks_health,
                   "Do not serve; exit with 0 if the server with these options is running, or else "
                   "with 1. Needs no credentials");
  command
      .add_option(
          "--address-file", options.address_file,
          "File where the server writes its listening addresses, and --health-check reads them")
      ->envname("FENCEPOST_ADDRESS_FILE");
}

}  // namespace

void add_serve(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ServeOptions>();
  CLI::App* command = app.add_subcommand("serve", "Run a test cluster for any Kafka client");
  command
      ->add_option(
          "--port", options->port,
          "Port of the first broker; further brokers use the next ports; 0 picks free ports")
      ->default_str("9092");
  command->add_option("--host", options->host, "Address to listen on")->default_str("127.0.0.1");
  command->add_option("--advertised-host", options->advertised_host,
                      "HOST or HOST:PORT to advertise to clients (default: --host and --port); "
                      "further brokers use the next ports");
  command->add_option("--brokers", options->broker_count, "Number of brokers")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  command->add_option("--as-version", options->as_version, "Kafka release to emulate")
      ->capture_default_str();
  command
      ->add_option("--feature", options->features, "Feature level, such as transaction.version=0")
      ->allow_extra_args(false);
  command->add_option("-c,--config", options->configuration, "Broker setting, as key=value")
      ->allow_extra_args(false);
  command
      ->add_option("--topic", options->topics,
                   "Topic to create: name[:partitions[:replicas]][:key=value,...], such as "
                   "state:3:1:cleanup.policy=compact")
      ->allow_extra_args(false);
  add_property_options(*command, *options);
  add_security_options(*command, options->security);
  command->get_option("--listener")->excludes("--port")->excludes("--host");
  command->add_option("--data-dir", options->data_directory,
                      "Directory to store the cluster in, with a folder broker-N per broker "
                      "(default: memory only)");
  command
      ->add_option("--fsync", options->fsync,
                   "When records are synced to disk: always (before the response), interval (every "
                   "second), never (left to the system). Killing the process loses no acknowledged "
                   "record in any mode")
      ->check(CLI::IsMember({"always", "interval", "never"}))
      ->needs("--data-dir")
      ->capture_default_str();
  command->add_option("--seed", options->seed, "Seed for the cluster's random choices")
      ->check(CLI::NonNegativeNumber)
      ->capture_default_str();
  add_control_options(*command, *options);
  command->add_flag("--json", options->is_json,
                    "Print the addresses as one line of JSON when ready");
  command->add_flag("--exit-with-stdin", options->ends_with_stdin,
                    "Stop when stdin closes, so that the cluster cannot outlive a test process");
  command->add_flag("--quiet", options->is_quiet, "Do not print the addresses at startup");
  command->add_flag("--debug", options->is_debug,
                    "Log cluster events, and every refusal and closed connection, to stderr");
  command->callback([options, &exit_code] { exit_code = serve(*options); });
}

}  // namespace fencepost::tools
