// A topic's configuration by Kafka's names: which values it may have, and what a partition's log
// makes of them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "minibroker/config/config_keys.h"
#include "minibroker/controller/controller.h"
#include "minibroker/log/partition_log.h"

namespace fencepost::minibroker {

// What is wrong with the configuration of a topic, in Kafka's words; nothing when it is good.
// `settings` give what it does not name.
std::optional<std::string> topic_config_problem(const ConfigMap& config,
                                                const ClusterSettings& settings);

// What is wrong with topics of `settings.topics`, in Kafka's words, by their place there. A cluster
// can be made only where nothing is.
std::map<std::size_t, std::string> topic_problems(const ClusterSettings& settings);

// The default that a broker gives a topic's key in a coarser unit, in the key's own:
// log.retention.hours for retention.ms.
std::optional<std::int64_t> coarse_value(const std::string& name, const ClusterSettings& settings);

LogSettings log_settings(const TopicImage& topic, const ClusterSettings& settings);
int min_in_sync_replicas(const TopicImage& topic, const ClusterSettings& settings);
// How many records a log may hold that are not on disk.
std::int64_t flush_messages(const TopicImage& topic, const ClusterSettings& settings);
bool allows_unclean_election(const TopicImage& topic, const ClusterSettings& settings);

}  // namespace fencepost::minibroker
