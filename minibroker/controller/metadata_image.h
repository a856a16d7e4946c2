// The cluster's metadata at one moment: brokers, topics, leaders and in-sync replicas, users and
// what they may do. The controller owns the newest; every broker holds the one that it was told
// last, which may be older.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "minibroker/base/internal_topics.h"
#include "minibroker/base/shared_map.h"
#include "minibroker/quota/limits.h"
#include "minibroker/security/authorizer.h"
#include "minibroker/security/credentials.h"
#include "minibroker/settings.h"
#include "protocol/base/digest.h"
#include "protocol/base/uuid.h"
#include "protocol/topic_partition.h"

namespace fencepost::minibroker {

struct Endpoint {
  std::string host;
  int port = 0;
  bool operator==(const Endpoint&) const = default;
};

struct BrokerAddress {
  int id = 0;
  std::map<std::string, Endpoint> listeners = {};  // by Kafka's name of the listener

  // Where clients that came through that listener find the broker.
  const Endpoint& on(const std::string& listener) const;
  bool operator==(const BrokerAddress&) const = default;
};

struct PartitionImage {
  int leader_id = -1;  // -1: none of the replicas may lead
  std::int32_t leader_epoch = 0;
  std::vector<int> replicas;
  std::vector<int> in_sync_replicas;
  // Of KIP-966: those that are not in sync and still have all that was acknowledged, and who led
  // last of a partition that nobody leads; -1: somebody does.
  std::vector<int> eligible_leader_replicas = {};
  int last_known_leader = -1;
  // During a reassignment (KIP-455); `replicas` includes both.
  std::vector<int> adding_replicas = {};
  std::vector<int> removing_replicas = {};

  bool is_reassigning() const { return !adding_replicas.empty() || !removing_replicas.empty(); }
  bool operator==(const PartitionImage&) const = default;
};

// Configuration by Kafka's keys.
using ConfigMap = std::map<std::string, std::string>;

// What has configuration that can be changed while the cluster runs, by Kafka's numbers.
enum class ConfigResource : std::int8_t {
  topic = 2,
  broker = 4,
  broker_logger = 8,
  client_metrics = 16,
  group = 32
};

struct TopicImage {
  std::string name;
  Uuid id;
  ConfigMap config;
  std::vector<PartitionImage> partitions;
  std::int64_t config_version = 0;  // rises when the configuration changes

  bool is_internal() const { return is_internal_topic(name); }
};

using TopicImages = SharedMap<std::string, TopicImage>;

struct MetadataImage {
  std::string cluster_id;
  std::vector<BrokerAddress> addresses;  // of every broker, by id - 1
  std::vector<BrokerAddress> brokers;    // those that are not fenced, by id
  TopicImages topics;
  SharedMap<Uuid, std::string> names_by_id;
  // What the cluster was started with, and the features as they are now.
  std::shared_ptr<const ClusterSettings> settings;
  // What is set for brokers, loggers and groups. A broker's name is its id; no name stands for all.
  std::map<std::pair<ConfigResource, std::string>, ConfigMap> configs;
  ClientQuotas client_quotas;
  // Never null; replaced as a whole.
  std::shared_ptr<const security::Authorizer> authorizer =
      std::make_shared<const security::Authorizer>();
  std::shared_ptr<const security::Credentials> credentials =
      std::make_shared<const security::Credentials>();
  std::int64_t settings_version = 0;  // rises when those of a broker or group change
  std::int64_t version = 0;           // rises with every change

  const TopicImage* find_topic(const std::string& name) const;
  const TopicImage* find_topic(const Uuid& id) const;
  const PartitionImage* find_partition(const TopicPartition& partition) const;
  // The replicas whose broker is down or fenced, in the order of the replicas.
  std::vector<int> offline_replicas(const PartitionImage& partition) const;
  // What was set for that resource; empty when there is none.
  const ConfigMap& config_of(ConfigResource type, const std::string& name) const;
  // The resources of that type, topics aside, for which something is set, by name.
  std::vector<std::string> configured(ConfigResource type) const;
  // What that broker runs with.
  ClusterSettings settings_of(int broker_id) const;
  void add_to(Digest& digest) const;
};

}  // namespace fencepost::minibroker
