// The topics that a served cluster starts with: those of --topic and of KAFKA_CREATE_TOPICS.
#pragma once

#include <string>
#include <vector>

#include "minibroker/settings.h"
#include "tools/serve/broker_properties.h"

namespace fencepost::tools {

// Adds topics written as name[:partitions[:replicas]][:key=value,...]. A fourth field without a key
// is the cleanup policy. Errors: invalid_argument, which names the option.
Result<void> add_option_topics(const std::vector<std::string>& options,
                               minibroker::ClusterSettings& settings);

// Takes the entries of KAFKA_CREATE_TOPICS, which have the same form, out of the properties.
std::vector<std::string> use_variable_topics(BrokerProperties& properties);

// Adds those topics unless they exist. The images start in spite of a topic that cannot be
// created, so a problem only adds a warning.
void add_variable_topics(const std::vector<std::string>& entries,
                         minibroker::ClusterSettings& settings, std::vector<std::string>& warnings);

}  // namespace fencepost::tools
