// Fits a torture to the cluster on which it runs, and creates its topics.
#pragma once

#include "tools/scenario/guest/guest_cleanup.h"
#include "tools/torture/topics.h"

namespace fencepost::tools {

// Of the workers: short, as far as the cluster allows, so that a run has many takeovers.
struct TortureTimeouts {
  Duration session = std::chrono::seconds(6);
  Duration transaction = std::chrono::seconds(10);
  bool is_session_assumed =
      false;                     // the brokers choose it, and the user may not read their setting
  std::string replication = {};  // for people: the topics' replicas, and the brokers that are up
  std::set<int> live_brokers = {};
  std::vector<std::string> conflicts = {};  // with --topic-config
};

// Waits until a broker responds. While nothing listens at the bootstrap addresses, the cluster may
// be starting, so it retries for one request timeout. `probe` connects without TLS.
// Errors: those of the last attempt to connect.
client::Task<void> wait_for_broker(client::ClusterClient& cluster, client::Transport& probe,
                                   std::vector<client::Address> bootstrap);

// Errors: refused, with the remedy, if the user cannot have topics, transactions or a group; those
// of create_usable_topics().
client::Task<TortureTimeouts> prepare_cluster(client::ClusterClient& cluster, TortureTopics topics,
                                              bool has_consumer_protocol);

// Error invalid_argument if --topic-config lets the brokers delete input before the audit reads it.
Result<void> check_retention(const TortureTopics& topics, Duration duration);

scenario::RunNames names_to_remove(const TortureTopics& topics);

}  // namespace fencepost::tools
