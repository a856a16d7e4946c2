// Turns ProcessorOptions, with their Kafka client settings, into the options of the coroutine
// layer.
#pragma once

#include <vector>

#include "client/network/tcp_transport.h"
#include "fencing/async_processor.h"

namespace fencepost::fencing {

struct ProcessorSettings {
  std::vector<client::Address> bootstrap;
  client::TcpTransport transport = client::TcpTransport();
  client::ClusterClientOptions client;
  AsyncProcessorOptions processor;
  int threads = 1;  // for processor.task.workers
};

// The default of ProcessorOptions::log.
void log_to_standard_error(LogLevel level, const std::string& line);

// Reads the settings file and the key stores, and logs the settings that have no effect. Errors:
// invalid_argument, which names the key; io.
Result<ProcessorSettings> resolve_settings(const ProcessorOptions& options, Fold fold);
Result<ProcessorSettings> resolve_settings(const ProcessorOptions& options, ContextFold fold,
                                           TimerCallback on_timer);
// Fills in only what decides the result of a step: the topics, the time and the policies.
// It needs no broker and no group. Set task.on_timer first. Errors: as above.
Result<void> resolve_steps(const ProcessorOptions& options, PartitionTaskOptions& task);

// Appends the settings that choose a rebalance protocol: "handover", "eager", "cooperative" or
// "consumer".
inline void add_protocol_settings(std::string_view protocol, std::vector<std::string>& settings) {
  settings.emplace_back("group.protocol=") += protocol == "consumer" ? "consumer" : "classic";
  std::string& strategy = settings.emplace_back("partition.assignment.strategy=");
  if (protocol == "eager") strategy += "range";
  if (protocol == "cooperative") strategy += "cooperative-sticky";
}

}  // namespace fencepost::fencing
