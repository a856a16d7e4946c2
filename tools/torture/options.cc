#include "tools/torture/options.h"

#include <unistd.h>

#include <CLI/CLI.hpp>

#include "fencing/runtime/settings.h"

namespace fencepost::tools {

void TortureOptions::add_to(CLI::App& torture) {
  cluster.add_to(torture);
  guest.add_to(torture);
  // The workers go through proxies of ours, which connect directly.
  torture.remove_option(torture.get_option("--proxy"));
  torture.add_option("--duration", duration, "How long faults are injected")->capture_default_str();
  torture.add_option("--seed", seed, "Seed for the faults and the input")
      ->check(CLI::NonNegativeNumber)
      ->capture_default_str();
  torture.add_option("--workers", workers, "Number of worker processes")
      ->check(CLI::Range(1, 100))
      ->capture_default_str();
  torture.add_option("--partitions", partitions, "Partitions of each topic")
      ->check(CLI::Range(1, 1000))
      ->capture_default_str();
  torture
      .add_option("--replicas", replicas,
                  "Replication factor (default: 3, as far as the cluster allows)")
      ->check(CLI::Range(-1, INT16_MAX));
  torture.add_option("--keys", keys, "Number of distinct keys")
      ->check(CLI::Range(1, 1000000))
      ->capture_default_str();
  torture
      .add_option("--events-per-second", events_per_second,
                  "Upper limit of the input rate, in steps of 50")
      ->check(CLI::Range(1, 100000))
      ->capture_default_str();
  torture
      .add_option("--protocol", protocol,
                  "Rebalance protocol; with consumer, the brokers set the session timeout (45 s)")
      ->check(CLI::IsMember({"handover", "eager", "cooperative", "consumer"}))
      ->capture_default_str();
  torture.add_option("--fence", fence, "Use none to turn fencing off and see the corruption")
      ->check(CLI::IsMember({"generation", "none"}))
      ->capture_default_str();
  torture.add_option("--logs", log_folder, "Folder for the workers' logs");
  torture
      .add_option("--program", program,
                  "Run this build of fencing/example/service.cc instead of `fencepost worker`; "
                  "with --output, of sessions.cc")
      ->check(CLI::ExistingFile)
      ->excludes("--fence", "--command-config");
  torture.add_flag("--output", has_output, "Give the workers an output topic, and check that too");
  torture
      .add_option("--quota", quota_bytes_per_second,
                  "Producer and consumer quota that the workers share, in bytes per second")
      ->check(CLI::Range(1000, 1'000'000'000));
  simulated.add_to(torture);
}

Result<TortureInput> input_of(const TortureOptions& options, const ClusterCommand& command) {
  TortureInput input{options.seed, static_cast<std::uint64_t>(options.keys),
                     options.events_per_second, options.quota_bytes_per_second > 0};
  if (!client::SettingReader(command.access().configuration.settings()).is_set("compression.type"))
    return input;
  const Result<client::TransactionalProducerOptions> producer = command.producer_options();
  if (!producer) return producer.error();
  input.codec = producer->pipeline.compression;
  input.compression_level = producer->pipeline.compression_level;
  return input;
}

std::vector<std::string> worker_arguments(const TortureOptions& options,
                                          const TortureTopics& topics,
                                          const TortureTimeouts& timeouts,
                                          const client::Address& proxy) {
  std::vector<std::string> settings = options.cluster.settings;
  if (!options.cluster.bootstrap.empty())
    settings.push_back("bootstrap.servers=" + options.cluster.bootstrap);
  settings.insert(
      settings.end(),
      {"socks5.proxy=" + to_string(proxy),
       "session.timeout.ms=" + std::to_string(to_milliseconds(timeouts.session)),
       "max.poll.interval.ms=60000",
       "transaction.timeout.ms=" + std::to_string(to_milliseconds(timeouts.transaction)),
       "transactional.id.prefix=" + topics.group});
  fencing::add_protocol_settings(options.protocol, settings);
  if (options.quota_bytes_per_second > 0) settings.push_back("client.id=" + topics.group);
  if (!options.program.empty()) {
    settings.insert(settings.begin(),
                    {options.program, topics.input, topics.snapshots, "group.id=" + topics.group});
    if (options.has_output) settings.insert(settings.begin() + 3, topics.output);
    return settings;
  }
  // The snapshot topic is our own, so checking it is not worth an ACL. The audit counts a loss.
  std::vector<std::string> arguments{
      "fencepost",           "worker",         "--group", topics.group,
      "--allow-uncompacted", "--on-data-loss", "earliest"};
  const auto add = [&arguments](const std::string& flag, const std::string& value) {
    if (!value.empty()) arguments.insert(arguments.end(), {flag, value});
  };
  add("--input", topics.input);
  add("--snapshots", topics.snapshots);
  add("--output", topics.output);
  add("--fence", options.fence);
  add("--commit-interval", "500ms");
  add("--parent", std::to_string(getpid()));
  add("--command-config", options.cluster.property_file);
  for (const std::string& setting : settings) add("-X", setting);
  return arguments;
}

}  // namespace fencepost::tools
