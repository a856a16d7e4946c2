// Turns ProcessorOptions, with their Kafka client settings, into the options of the coroutine
// layer.
#pragma once

#include <vector>

#include "client/tcp_transport.h"
#include "fencing/processor/async_processor.h"

namespace fencepost::fencing {

struct ProcessorSettings {
  std::vector<client::Address> bootstrap;
  client::TcpTransport transport = client::TcpTransport();
  client::ClusterClientOptions client;
  AsyncProcessorOptions processor;
};

// Reads the settings file and the key stores. Errors: invalid_argument, which names the key; io.
Result<ProcessorSettings> resolve_settings(const ProcessorOptions& options, Fold fold);
Result<ProcessorSettings> resolve_settings(const ProcessorOptions& options, ContextFold fold,
                                           TimerCallback on_timer);

// Appends the settings that choose a rebalance protocol: "eager", "cooperative" or "consumer".
inline void add_protocol_settings(std::string_view protocol, std::vector<std::string>& settings) {
  settings.emplace_back("group.protocol=") += protocol == "consumer" ? "consumer" : "classic";
  settings.emplace_back("partition.assignment.strategy=") +=
      protocol == "cooperative" ? "cooperative-sticky" : "range";
}

}  // namespace fencepost::fencing
