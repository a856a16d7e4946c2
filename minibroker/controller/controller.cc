#include "minibroker/controller/controller.h"

#include <algorithm>

#include "minibroker/behaviours.h"
#include "minibroker/controller/topic_name.h"
#include "protocol/base/check.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

constexpr std::size_t topic_name_length_max = 249;

ControllerAnswer too_many_partitions(int count) {
  return {ErrorCode::invalid_partitions,
          "A topic can have at most " + std::to_string(topic_partitions_max) +
              " partitions here, not " + std::to_string(count) + "."};
}

int capped(int factor, const ClusterSettings& settings) {
  return settings.lowers_internal_replication ? std::min(factor, settings.broker_count) : factor;
}

NewTopic internal_topic_of(const std::string& name, const ClusterSettings& settings) {
  if (name == share_group_state_topic)
    return {name,
            settings.share_state_topic_num_partitions,
            capped(settings.share_state_topic_replication_factor, settings),
            {},
            {{"cleanup.policy", "delete"},
             {"compression.type", "producer"},
             {"min.insync.replicas",
              std::to_string(capped(settings.share_state_topic_min_isr, settings))},
             {"retention.ms", "-1"},
             {"segment.bytes", std::to_string(settings.share_state_topic_segment_bytes)}}};
  if (name == transaction_state_topic)
    return {name,
            settings.transaction_state_log_num_partitions,
            capped(settings.transaction_state_log_replication_factor, settings),
            {},
            {{"cleanup.policy", "compact"},
             {"compression.type", "uncompressed"},
             {"min.insync.replicas",
              std::to_string(capped(settings.transaction_state_log_min_isr, settings))},
             {"segment.bytes", std::to_string(settings.transaction_state_log_segment_bytes)},
             {"unclean.leader.election.enable", "false"}}};
  return {name,
          settings.offsets_topic_num_partitions,
          capped(settings.offsets_topic_replication_factor, settings),
          {},
          {{"cleanup.policy", "compact"},
           {"compression.type", "producer"},
           {"segment.bytes", std::to_string(settings.offsets_topic_segment_bytes)}}};
}

}  // namespace

std::optional<std::string> topic_name_problem(const std::string& name) {
  if (name.empty()) return "Topic name is invalid: the empty string is not allowed";
  if (name == "." || name == "..") return "Topic name is invalid: '.' or '..' is not allowed";
  if (name.size() > topic_name_length_max)
    return "Topic name is invalid: the length is longer than the max allowed length " +
           std::to_string(topic_name_length_max);
  const bool is_legal = std::ranges::all_of(name, [](char letter) {
    return (letter >= 'a' && letter <= 'z') || (letter >= 'A' && letter <= 'Z') ||
           (letter >= '0' && letter <= '9') || letter == '.' || letter == '_' || letter == '-';
  });
  if (!is_legal)
    return "Topic name is invalid: '" + name +
           "' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'";
  return std::nullopt;
}

Controller::Controller(const ClusterSettings& settings, const SurvivingCluster* survivors)
    : settings_(settings), random_(settings.seed, "controller") {
  image_.cluster_id = to_string(random_uuid(random_));
  if (!settings.cluster_id.empty()) image_.cluster_id = settings.cluster_id;
  image_.settings = std::make_shared<const ClusterSettings>(settings);
  security::AuthorizerSettings authorizer = settings.authorizer;
  authorizer.matches_address_ranges = settings.era.has(behaviour::has_acl_address_ranges);
  image_.authorizer = std::make_shared<const security::Authorizer>(std::move(authorizer));
  image_.credentials = std::make_shared<const security::Credentials>(
      settings.sasl, Random(settings.seed ^ settings.sasl.entropy, "credentials"));
  for (int id = 1; id <= settings_.broker_count; ++id) {
    image_.addresses.push_back({id, {{security::plaintext_listener, {"127.0.0.1", 9091 + id}}}});
    sessions_[id] = {};
  }
  list_brokers();
  if (survivors != nullptr) restore(*survivors);
  for (const TopicSettings& topic : settings.topics) {
    if (image_.topics.contains(topic.name)) continue;
    const ControllerAnswer answer = create_topic(
        {topic.name, topic.partition_count, topic.replication_factor, {}, topic.config}, false);
    CHECK(answer.error == ErrorCode::none);
  }
}

Uuid random_uuid(Random& random) {
  Uuid uuid;
  for (const std::size_t half : {0U, 8U}) store_big_endian(uuid.bytes.data() + half, random.next());
  uuid.bytes[6] = static_cast<std::uint8_t>((uuid.bytes[6] & 0x0f) | 0x40);
  uuid.bytes[8] = static_cast<std::uint8_t>((uuid.bytes[8] & 0x3f) | 0x80);
  return uuid;
}

void Controller::restore(const SurvivingCluster& survivors) {
  image_.cluster_id = survivors.metadata.cluster_id;
  image_.topics = survivors.metadata.topics;
  image_.names_by_id = survivors.metadata.names_by_id;
  image_.configs = survivors.metadata.configs;
  image_.client_quotas = survivors.metadata.client_quotas;
  restore_security(survivors.metadata);
  next_producer_id_ = survivors.next_producer_id;
  change_settings();
  for (const auto& [name, topic] : image_.topics) metric_names_[metric_name(name)] = name;
  for (TopicImage& topic : image_.topics.edit_all())
    for (PartitionImage& partition : topic.partitions) {
      const bool is_led = std::ranges::find(partition.in_sync_replicas, partition.leader_id) !=
                          partition.in_sync_replicas.end();
      set_leader(partition,
                 is_led ? partition.leader_id : first_eligible(partition, elects_unclean(topic)));
    }
}

// Brokers that are alive come first: they can lead at once.
std::vector<int> Controller::choose_replicas(int partition, int replication_factor) const {
  std::vector<int> replicas;
  for (const bool is_wanted_alive : {true, false}) {
    std::vector<int> brokers;
    for (const auto& [id, session] : sessions_)
      if (is_alive(id) == is_wanted_alive) brokers.push_back(id);
    for (std::size_t i = 0; i < brokers.size(); ++i)
      replicas.push_back(brokers[(static_cast<std::size_t>(partition) + i) % brokers.size()]);
  }
  replicas.resize(static_cast<std::size_t>(replication_factor));
  return replicas;
}

// Only brokers that are alive are in sync with a new partition; with none of them it waits for its
// first replica.
void Controller::add_partition(TopicImage& topic, std::vector<int> replicas) {
  PartitionImage partition;
  std::ranges::copy_if(replicas, std::back_inserter(partition.in_sync_replicas),
                       [&](int id) { return is_alive(id); });
  if (partition.in_sync_replicas.empty())
    partition.in_sync_replicas.push_back(replicas.front());
  else
    partition.leader_id = partition.in_sync_replicas.front();
  partition.replicas = std::move(replicas);
  topic.partitions.push_back(std::move(partition));
}

ControllerAnswer Controller::check_replicas(const std::vector<int>& replicas) const {
  const std::string prefix = "The manual partition assignment includes ";
  if (replicas.empty())
    return {ErrorCode::invalid_replica_assignment, prefix + "an empty replica list."};
  std::vector<int> sorted = replicas;
  std::ranges::sort(sorted);
  for (const int id : sorted) {
    if (!sessions_.contains(id))
      return {ErrorCode::invalid_replica_assignment,
              prefix + "broker " + std::to_string(id) + ", but no such broker is registered."};
    if (std::ranges::count(sorted, id) > 1)
      return {ErrorCode::invalid_replica_assignment,
              prefix + "the broker " + std::to_string(id) + " more than once."};
  }
  return {};
}

ControllerAnswer Controller::check_assignments(const std::vector<std::vector<int>>& assignments,
                                               int first, std::size_t replication_factor) const {
  for (const std::vector<int>& replicas : assignments) {
    ControllerAnswer answer = check_replicas(replicas);
    if (answer.error != ErrorCode::none) return answer;
    if (replicas.size() != replication_factor)
      return {ErrorCode::invalid_replica_assignment,
              "The manual partition assignment includes a partition with " +
                  std::to_string(replicas.size()) +
                  " replica(s), but this is not consistent with previous partitions, which have " +
                  std::to_string(replication_factor) + " replica(s)."};
    if (std::ranges::none_of(replicas, [this](int id) { return is_alive(id); }))
      return {ErrorCode::invalid_replica_assignment,
              "All brokers specified in the manual partition assignment for partition " +
                  std::to_string(first) + " are fenced or in controlled shutdown."};
    ++first;
  }
  return {};
}

ControllerAnswer Controller::check_new_name(const std::string& name) const {
  if (auto problem = topic_name_problem(name))
    return {ErrorCode::invalid_topic_exception, *problem};
  if (image_.topics.contains(name))
    return {ErrorCode::topic_already_exists, "Topic '" + name + "' already exists."};
  if (const std::string* other = metric_names_.find(metric_name(name)))
    return {ErrorCode::invalid_topic_exception,
            "Topic '" + name + "' collides with existing topic: " + *other};
  return {};
}

ControllerAnswer Controller::create_topic(const NewTopic& topic, bool is_validate_only,
                                          TopicImage* created, quota::MutationQuota* quota) {
  ControllerAnswer answer = check_new_name(topic.name);
  std::vector<std::vector<int>> assignments = topic.assignments;
  if (answer.error == ErrorCode::none && !assignments.empty())
    answer = check_assignments(assignments, 0, assignments.front().size());
  if (answer.error != ErrorCode::none) return answer;
  if (assignments.empty()) {
    if (topic.replication_factor < 1)
      return {ErrorCode::invalid_replication_factor,
              "Replication factor must be larger than 0, or -1 to use the default value."};
    if (topic.partition_count < 1)
      return {ErrorCode::invalid_partitions,
              "Number of partitions was set to an invalid non-positive value."};
    if (topic.partition_count > topic_partitions_max)
      return too_many_partitions(topic.partition_count);
    if (topic.replication_factor > settings_.broker_count)
      return {ErrorCode::invalid_replication_factor,
              "Unable to replicate the partition " + std::to_string(topic.replication_factor) +
                  " time(s): The target replication factor of " +
                  std::to_string(topic.replication_factor) + " cannot be reached because only " +
                  std::to_string(settings_.broker_count) +
                  " broker(s) are registered or some brokers have all their log directories "
                  "cordoned."};
    for (int i = 0; i < topic.partition_count; ++i)
      assignments.push_back(choose_replicas(i, topic.replication_factor));
  }
  if (quota != nullptr && !quota->take(assignments.size()))
    return {ErrorCode::throttling_quota_exceeded, ""};
  TopicImage image{topic.name, random_uuid(random_), topic.config, {}, 0};
  for (std::vector<int>& replicas : assignments) add_partition(image, std::move(replicas));
  if (created != nullptr) *created = image;
  if (is_validate_only) return {};
  image_.names_by_id[image.id] = image.name;
  metric_names_[metric_name(topic.name)] = topic.name;
  image_.topics[topic.name] = std::move(image);
  changed();
  return {};
}

ControllerAnswer Controller::delete_topic(const std::string& name, quota::MutationQuota& quota) {
  const TopicImage* topic = image_.topics.find(name);
  if (topic == nullptr)
    return {ErrorCode::unknown_topic_or_partition,
            "This server does not host this topic-partition."};
  if (!quota.take(topic->partitions.size())) return {ErrorCode::throttling_quota_exceeded, ""};
  image_.names_by_id.erase(topic->id);
  metric_names_.erase(metric_name(name));
  image_.topics.erase(name);
  changed();
  return {};
}

ControllerAnswer Controller::create_partitions(
    const std::string& name, int total_count,
    const std::optional<std::vector<std::vector<int>>>& assignments, bool is_validate_only,
    quota::MutationQuota& quota) {
  if (!image_.topics.contains(name)) return {ErrorCode::unknown_topic_or_partition, ""};
  if (total_count > topic_partitions_max) return too_many_partitions(total_count);
  TopicImage& topic = image_.topics[name];
  const int count = static_cast<int>(topic.partitions.size());
  if (total_count == count)
    return {ErrorCode::invalid_partitions,
            "Topic already has " + std::to_string(count) + " partition(s)."};
  if (total_count < count)
    return {ErrorCode::invalid_partitions,
            "The topic " + name + " currently has " + std::to_string(count) + " partition(s); " +
                std::to_string(total_count) + " would not be an increase."};
  if (assignments && static_cast<int>(assignments->size()) != total_count - count)
    return {ErrorCode::invalid_replica_assignment,
            "Attempted to add " + std::to_string(total_count - count) +
                " additional partition(s), but only " + std::to_string(assignments->size()) +
                " assignment(s) were specified."};
  if (!quota.take(static_cast<std::size_t>(total_count - count)))
    return {ErrorCode::throttling_quota_exceeded, ""};
  const std::size_t factor = topic.partitions.front().replicas.size();
  if (assignments) {
    const ControllerAnswer answer = check_assignments(*assignments, count, factor);
    if (answer.error != ErrorCode::none) return answer;
  }
  if (is_validate_only) return {};
  for (int i = count; i < total_count; ++i)
    add_partition(topic, assignments ? (*assignments)[static_cast<std::size_t>(i - count)]
                                     : choose_replicas(i, static_cast<int>(factor)));
  changed();
  return {};
}

ControllerAnswer Controller::reorder_replicas(const TopicPartition& partition,
                                              std::vector<int> replicas) {
  if (ControllerAnswer answer = check_replicas(replicas); answer.error != ErrorCode::none)
    return answer;
  PartitionImage& image =
      image_.topics[partition.topic].partitions[static_cast<std::size_t>(partition.partition)];
  if (!std::ranges::is_permutation(image.replicas, replicas))
    return {ErrorCode::invalid_replica_assignment,
            "The new order has to name the partition's current replicas."};
  image.replicas = std::move(replicas);
  changed();
  return {};
}

ControllerAnswer Controller::create_internal_topic(const std::string& name) {
  return create_topic(internal_topic_of(name, settings_), false);
}

std::shared_ptr<const MetadataImage> Controller::image() {
  if (told_ == nullptr || told_->version != image_.version)
    told_ = std::make_shared<const MetadataImage>(image_);
  return told_;
}

void Controller::set_address(int broker_id, const std::string& listener, Endpoint endpoint) {
  BrokerAddress& address = image_.addresses.at(static_cast<std::size_t>(broker_id - 1));
  address.listeners[listener] = std::move(endpoint);
  list_brokers();
}

std::int64_t Controller::take_producer_id_block() {
  const std::int64_t first = next_producer_id_;
  next_producer_id_ += producer_id_block_size;
  return first;
}

void Controller::add_to(Digest& digest) const {
  image_.add_to(digest);
  digest.add(next_producer_id_);
  for (const auto& [id, session] : sessions_) {
    digest.add(session.is_fenced);
    digest.add(session.wants_to_register);
    if (session.is_disk_complete) digest.add(id);
    digest.add(session.ends ? session.ends->time_since_epoch().count() : std::int64_t{-1});
  }
  digest.add(elections_at_ ? elections_at_->time_since_epoch().count() : std::int64_t{-1});
  mutations_.add_to(digest);
}

}  // namespace fencepost::minibroker
