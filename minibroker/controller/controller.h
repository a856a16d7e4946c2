// The controller: it creates topics, watches the sessions of the brokers, elects leaders and hands
// out producer ids. There is one, and it never fails; a broker learns of its decisions by the image
// of the metadata that it is given, at once or when it can be reached again.
//
//   topics, replicas, producer ids            controller.cc
//   sessions, fencing, elections, in sync     controller_elections.cc
//   configuration, features, users, ACLs      controller_configuration.cc
//   moving replicas between brokers           controller_reassignments.cc
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "minibroker/controller/metadata_image.h"
#include "minibroker/controller/survivors.h"
#include "minibroker/quota/accounts.h"
#include "minibroker/quota/mutation_quota.h"
#include "minibroker/settings.h"
#include "protocol/base/random.h"
#include "protocol/base/time.h"
#include "protocol/error_code.h"

namespace fencepost::minibroker {

// A topic as somebody asks for it.
struct NewTopic {
  std::string name;
  int partition_count = 1;
  int replication_factor = 1;
  std::vector<std::vector<int>> assignments = {};  // replicas by partition; empty: chosen here
  ConfigMap config = {};
};

// What the controller says to a change: an error code with a sentence for people.
struct ControllerAnswer {
  protocol::ErrorCode error = protocol::ErrorCode::none;
  std::string message;
};

// What is asked of an election of a leader.
enum class Election {
  preferred,  // the first replica, if it is alive and has all that was acknowledged
  clean,      // any replica of which that is true: one in sync, or eligible where nobody is
  unclean,    // any replica that is alive; what only others have is lost
};

class Controller {
 public:
  // Goes on with what is left of a cluster, if there is something. Every partition begins a leader
  // epoch then: all brokers are new.
  explicit Controller(const ClusterSettings& settings, const SurvivingCluster* survivors = nullptr);

  // ---- topics

  // Whether a topic of that name can be created.
  ControllerAnswer check_new_name(const std::string& name) const;
  // Checked but not carried out when `is_validate_only`. `created` becomes the topic, in both
  // cases. Here and below, what a client asks for is paid out of his `quota`; there is none for
  // what the cluster needs itself.
  ControllerAnswer create_topic(const NewTopic& topic, bool is_validate_only,
                                TopicImage* created = nullptr,
                                quota::MutationQuota* quota = nullptr);
  ControllerAnswer delete_topic(const std::string& name, quota::MutationQuota& quota);
  // `total_count` is the new number of partitions; without `assignments` they are chosen here.
  ControllerAnswer create_partitions(
      const std::string& name, int total_count,
      const std::optional<std::vector<std::vector<int>>>& assignments, bool is_validate_only,
      quota::MutationQuota& quota);
  // Puts the replicas of a partition that exists in another order; other replicas are refused.
  ControllerAnswer reorder_replicas(const TopicPartition& partition, std::vector<int> replicas);
  // Starts moving a partition that exists to the `target` brokers (KIP-455). The old replicas are
  // dropped once the new ones are in sync. Errors: INVALID_REPLICA_ASSIGNMENT, and
  // INVALID_REPLICATION_FACTOR unless `may_change_factor`.
  ControllerAnswer reassign(const TopicPartition& partition, const std::vector<int>& target,
                            bool may_change_factor);
  // Drops the replicas that were being added. Errors: NO_REASSIGNMENT_IN_PROGRESS, and
  // INVALID_REPLICA_ASSIGNMENT if that needs an unclean election and the topic forbids it.
  ControllerAnswer cancel_reassignment(const TopicPartition& partition);
  // Creates __consumer_offsets or __transaction_state; there is none yet.
  ControllerAnswer create_internal_topic(const std::string& name);

  // ---- brokers and their sessions

  // Heartbeats of the broker come no longer: its session ends broker.session.timeout.ms later. Who
  // was not let in yet has to ask again.
  void lose_contact(int broker_id, Instant now);
  // They come again: a session that has not ended goes on, a fenced broker is unfenced.
  void regain_contact(int broker_id);
  // The broker has started anew. It may come back only when the session of its last life is over;
  // until then it is told to try again.
  void register_again(int broker_id);
  // A controlled shutdown: the broker is fenced now, which moves its leaders.
  void end_session(int broker_id);
  // Its disk will be complete when it starts again, so it stays an eligible leader (KIP-966).
  void note_clean_shutdown(int broker_id) { sessions_.at(broker_id).is_disk_complete = true; }
  bool is_fenced(int broker_id) const;
  // False while a new life waits for the end of the old one's session.
  bool is_admitted(int broker_id) const { return !sessions_.at(broker_id).wants_to_register; }
  std::optional<Instant> next_deadline() const;
  // Fences the brokers whose session has ended, and returns them; holds the elections that are due.
  std::vector<int> advance_to(Instant now);
  // After every change: sets the time at which leadership returns to preferred replicas, if some
  // could lead and do not, and partitions without a leader get one where it may be any.
  void plan_elections(Instant now);

  // ---- leaders

  // `leader_id` is the replica to elect; -1: the first that the kind of election allows. Errors:
  // PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE, ELECTION_NOT_NEEDED,
  // UNKNOWN_TOPIC_OR_PARTITION; nothing has changed then. Source: ElectLeaders, KIP-460.
  protocol::ErrorCode elect(const TopicPartition& partition, Election kind, int leader_id);
  // Errors: FENCED_LEADER_EPOCH when somebody else leads, INELIGIBLE_REPLICA for a fenced broker.
  protocol::ErrorCode alter_in_sync_replicas(const TopicPartition& partition, int leader_id,
                                             std::int32_t leader_epoch,
                                             std::vector<int> in_sync_replicas);

  // ---- what it tells the brokers

  const PartitionImage* find_partition(const TopicPartition& partition) const {
    return image_.find_partition(partition);
  }
  const TopicImage* find_topic(const Uuid& id) const { return image_.find_topic(id); }
  const TopicImages& topics() const { return image_.topics; }
  // The newest metadata; the same value until something changes.
  std::shared_ptr<const MetadataImage> image();
  std::int64_t version() const { return image_.version; }

  void set_address(int broker_id, const std::string& listener, Endpoint endpoint);
  int controller_id() const { return 1; }

  // ---- configuration and features while the cluster runs

  // Takes the place of all that was set for it; the values are good. A broker's name is its id; no
  // name stands for all brokers. UNKNOWN_TOPIC_OR_PARTITION for a topic that does not exist.
  ControllerAnswer set_config(ConfigResource type, const std::string& name, ConfigMap config);
  // The level is one that the cluster supports.
  void set_feature_level(std::string_view feature, std::int16_t level);

  // ---- users and what they may do

  void add_acls(std::vector<security::Acl> acls);
  void remove_acls(const std::vector<security::Acl>& acls);
  // Nothing takes the quota away.
  void set_client_quota(const QuotaEntity& entity, const std::string& key,
                        std::optional<double> value);
  // What one request of that client may create and delete; for this request alone.
  quota::MutationQuota mutation_quota(const std::string& user, const std::string& client_id,
                                      bool is_strict, Instant now);
  // Nothing takes the credential away.
  void set_scram_credential(const std::string& user, protocol::sasl::ScramMechanism mechanism,
                            std::optional<protocol::sasl::ScramCredential> credential);

  // The first of a block of `producer_id_block_size` producer ids that nobody else gets.
  std::int64_t take_producer_id_block();
  std::int64_t next_producer_id() const { return next_producer_id_; }
  static constexpr std::int64_t producer_id_block_size = 1000;

  void add_to(Digest& digest) const;

 private:
  struct Session {
    bool is_fenced = false;
    bool wants_to_register = false;    // a new life waits for the end of the old one's session
    std::optional<Instant> ends = {};  // set while heartbeats do not come
    bool is_disk_complete = false;     // from a clean shutdown until the next registration
  };

  std::vector<int> choose_replicas(int partition, int replication_factor) const;
  ControllerAnswer check_replicas(const std::vector<int>& replicas) const;
  // Of the partitions from `first` on, each with `replication_factor` replicas.
  ControllerAnswer check_assignments(const std::vector<std::vector<int>>& assignments, int first,
                                     std::size_t replication_factor) const;
  void add_partition(TopicImage& topic, std::vector<int> replicas);
  void restore(const SurvivingCluster& survivors);
  void changed() { ++image_.version; }

  // controller_configuration.cc
  void forget_eligible_leaders(ConfigResource type, const std::string& name);
  void change_settings();
  void restore_security(const MetadataImage& surviving);

  // controller_reassignments.cc
  void complete_reassignment(const TopicImage& topic, PartitionImage& partition);
  void end_reassignment(const TopicImage& topic, PartitionImage& partition,
                        std::vector<int> replicas, std::vector<int> in_sync_replicas);

  // controller_elections.cc
  bool is_alive(int broker_id) const;
  void fence(int broker_id);
  void unfence(int broker_id);
  void list_brokers();
  void leave_partition(const TopicImage& topic, PartitionImage& partition, int broker_id);
  void set_in_sync_replicas(const TopicImage& topic, PartitionImage& partition,
                            std::vector<int> in_sync_replicas);
  bool elects_unclean(const TopicImage& topic) const;
  int first_eligible(const PartitionImage& partition, bool is_unclean) const;
  int better_leader(const TopicImage& topic, const PartitionImage& partition) const;
  void hold_elections();
  void set_leader(PartitionImage& partition, int leader_id);

  ClusterSettings settings_;  // what the controller itself runs with
  Random random_;
  MetadataImage image_;
  std::shared_ptr<const MetadataImage> told_;
  std::map<int, Session> sessions_;
  std::optional<Instant> elections_at_;
  std::int64_t planned_version_ = -1;  // of the image that they were planned by
  // Emptied when brokers or settings change, because those count for every topic.
  TopicImages planned_topics_;
  std::set<std::string> awaiting_election_;           // of `planned_topics_`
  SharedMap<std::string, std::string> metric_names_;  // the topics by metric_name()
  quota::Accounts<quota::TokenBucket> mutations_;
  std::int64_t next_producer_id_ = 0;
};

// Kafka's rule for topic names: what is wrong with this one, or nothing.
std::optional<std::string> topic_name_problem(const std::string& name);
// Of the kind that is drawn by lot (RFC 9562, version 4).
Uuid random_uuid(Random& random);

}  // namespace fencepost::minibroker
