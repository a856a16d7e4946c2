// Sessions of brokers and what follows from them: fencing, in-sync replicas, leaders. The rules are
// those of Kafka's controller (KIP-631, KIP-841). When the last in-sync replica dies, those may
// lead that the high watermark has waited for (KIP-966); in older clusters it stays in the list,
// and only it may lead again. An unclean election is another matter.
#include <algorithm>
#include <iterator>
#include <utility>

#include "minibroker/controller/controller.h"
#include "minibroker/controller/topic_configuration.h"

namespace fencepost::minibroker {

using protocol::ErrorCode;

namespace {

bool holds(const std::vector<int>& list, int id) {
  return std::ranges::find(list, id) != list.end();
}

// Whether he has all that was acknowledged, and nobody has more.
bool may_lead(const PartitionImage& partition, int id) {
  return holds(partition.in_sync_replicas.empty() ? partition.eligible_leader_replicas
                                                  : partition.in_sync_replicas,
               id);
}

}  // namespace

// ---- sessions

void Controller::lose_contact(int broker_id, Instant now) {
  Session& session = sessions_.at(broker_id);
  session.wants_to_register = false;
  if (!session.is_fenced && !session.ends) session.ends = now + settings_.broker_session_timeout;
}

void Controller::regain_contact(int broker_id) {
  Session& session = sessions_.at(broker_id);
  if (session.wants_to_register) return;
  session.ends.reset();
  if (session.is_fenced) unfence(broker_id);
}

void Controller::register_again(int broker_id) {
  Session& session = sessions_.at(broker_id);
  session.wants_to_register = true;
  if (session.is_fenced) unfence(broker_id);
}

void Controller::end_session(int broker_id) {
  sessions_.at(broker_id).ends.reset();
  if (!is_fenced(broker_id)) fence(broker_id);
}

bool Controller::is_fenced(int broker_id) const {
  return sessions_.at(broker_id).is_fenced;
}

bool Controller::is_alive(int broker_id) const {
  const auto found = sessions_.find(broker_id);
  return found != sessions_.end() && !found->second.is_fenced;
}

std::optional<Instant> Controller::next_deadline() const {
  std::optional<Instant> next;
  for (const auto& [id, session] : sessions_) take_earlier(next, session.ends);
  take_earlier(next, elections_at_);
  return next;
}

std::vector<int> Controller::advance_to(Instant now) {
  std::vector<int> fenced;
  for (auto& [id, session] : sessions_) {
    if (!session.ends || *session.ends > now) continue;
    session.ends.reset();
    fence(id);
    fenced.push_back(id);
    if (session.wants_to_register) unfence(id);
  }
  if (elections_at_ && *elections_at_ <= now) hold_elections();
  return fenced;
}

void Controller::list_brokers() {
  planned_topics_ = {};
  image_.brokers.clear();
  for (const BrokerAddress& address : image_.addresses)
    if (is_alive(address.id)) image_.brokers.push_back(address);
  changed();
}

void Controller::fence(int broker_id) {
  sessions_.at(broker_id).is_fenced = true;
  list_brokers();
  for (TopicImage& topic : image_.topics.edit_all())
    for (PartitionImage& partition : topic.partitions) leave_partition(topic, partition, broker_id);
}

void Controller::unfence(int broker_id) {
  Session& session = sessions_.at(broker_id);
  session.is_fenced = false;
  const bool has_crashed = session.wants_to_register && !session.is_disk_complete;
  session.wants_to_register = session.is_disk_complete = false;
  list_brokers();
  for (TopicImage& topic : image_.topics.edit_all())
    for (PartitionImage& partition : topic.partitions) {
      // His disk may lack what he had acknowledged.
      if (has_crashed) std::erase(partition.eligible_leader_replicas, broker_id);
      if (partition.leader_id >= 0 || !holds(partition.replicas, broker_id)) continue;
      const int leader = first_eligible(partition, elects_unclean(topic));
      if (leader >= 0) set_leader(partition, leader);
    }
}

// ---- leaders

void Controller::leave_partition(const TopicImage& topic, PartitionImage& partition,
                                 int broker_id) {
  if (!holds(partition.in_sync_replicas, broker_id)) return;
  std::vector<int> left = partition.in_sync_replicas;
  std::erase(left, broker_id);
  if (!left.empty() || settings_.era.keeps_eligible_leaders())
    set_in_sync_replicas(topic, partition, std::move(left));
  if (partition.leader_id == broker_id)
    set_leader(partition, first_eligible(partition, elects_unclean(topic)));
}

// Below min.insync.replicas nothing more is acknowledged: who leaves the list then has all that is.
void Controller::set_in_sync_replicas(const TopicImage& topic, PartitionImage& partition,
                                      std::vector<int> in_sync_replicas) {
  const std::size_t wanted = std::min(
      static_cast<std::size_t>(min_in_sync_replicas(topic, settings_)), partition.replicas.size());
  std::vector<int> eligible;
  if (settings_.era.keeps_eligible_leaders() && in_sync_replicas.size() < wanted)
    std::ranges::copy_if(partition.replicas, std::back_inserter(eligible), [&](int id) {
      return !holds(in_sync_replicas, id) && (holds(partition.in_sync_replicas, id) ||
                                              holds(partition.eligible_leader_replicas, id));
    });
  partition.in_sync_replicas = std::move(in_sync_replicas);
  partition.eligible_leader_replicas = std::move(eligible);
}

bool Controller::elects_unclean(const TopicImage& topic) const {
  return allows_unclean_election(topic, settings_);
}

int Controller::first_eligible(const PartitionImage& partition, bool is_unclean) const {
  for (int id : partition.replicas)
    if (is_alive(id) && may_lead(partition, id)) return id;
  // Where all have crashed, who led last has the most.
  const bool has_candidates =
      !partition.in_sync_replicas.empty() || !partition.eligible_leader_replicas.empty();
  if (!has_candidates && is_alive(partition.last_known_leader)) return partition.last_known_leader;
  if (!is_unclean) return -1;
  for (int id : partition.replicas)
    if (is_alive(id)) return id;
  return -1;
}

// A leader that was not in sync starts a new list. If he was not eligible either, what only the
// others have is lost.
void Controller::set_leader(PartitionImage& partition, int leader_id) {
  if (leader_id >= 0)
    partition.last_known_leader = -1;
  else if (settings_.era.keeps_eligible_leaders() && partition.last_known_leader < 0)
    partition.last_known_leader = partition.leader_id;
  partition.leader_id = leader_id;
  ++partition.leader_epoch;
  if (leader_id >= 0 && !holds(partition.in_sync_replicas, leader_id)) {
    if (std::erase(partition.eligible_leader_replicas, leader_id) == 0)
      partition.eligible_leader_replicas.clear();
    partition.in_sync_replicas = {leader_id};
  }
  changed();
}

// ---- elections now and then

// Who would lead after an election now; -1: nobody else.
int Controller::better_leader(const TopicImage& topic, const PartitionImage& partition) const {
  if (partition.leader_id < 0) {
    if (!settings_.era.repeats_unclean_elections) return -1;
    return first_eligible(partition, elects_unclean(topic));
  }
  const int preferred = partition.replicas.front();
  const bool is_better = settings_.auto_leader_rebalance_enable &&
                         preferred != partition.leader_id && is_alive(preferred) &&
                         may_lead(partition, preferred);
  return is_better ? preferred : -1;
}

// Kafka looks for partitions without a leader as often by default, by an internal key.
void Controller::plan_elections(Instant now) {
  if (planned_version_ == image_.version) return;
  planned_version_ = image_.version;
  if (planned_topics_.size() == 0) awaiting_election_.clear();
  for (const std::string& name : differences(planned_topics_, image_.topics)) {
    const TopicImage* topic = image_.topics.find(name);
    const auto awaits = [&](const PartitionImage& it) { return better_leader(*topic, it) >= 0; };
    if (topic != nullptr && std::ranges::any_of(topic->partitions, awaits))
      awaiting_election_.insert(name);
    else
      awaiting_election_.erase(name);
  }
  planned_topics_ = image_.topics;
  if (awaiting_election_.empty())
    elections_at_.reset();
  else if (!elections_at_)
    elections_at_ = now + std::chrono::seconds(settings_.leader_imbalance_check_interval_seconds);
}

void Controller::hold_elections() {
  elections_at_.reset();
  for (TopicImage& topic : image_.topics.edit_all())
    for (PartitionImage& partition : topic.partitions) {
      const int leader = better_leader(topic, partition);
      if (leader >= 0) set_leader(partition, leader);
    }
}

// ---- as brokers and people ask for them

ErrorCode Controller::elect(const TopicPartition& partition, Election kind, int leader_id) {
  if (image_.find_partition(partition) == nullptr) return ErrorCode::unknown_topic_or_partition;
  PartitionImage& image =
      image_.topics[partition.topic].partitions[static_cast<std::size_t>(partition.partition)];
  if (kind == Election::preferred) leader_id = image.replicas.front();
  if (leader_id < 0) {
    const bool has_leader = image.leader_id >= 0 && is_alive(image.leader_id);
    if (has_leader) return ErrorCode::election_not_needed;
    leader_id = first_eligible(image, kind == Election::unclean);
  }
  if (leader_id >= 0 && leader_id == image.leader_id) return ErrorCode::election_not_needed;
  const bool is_possible = leader_id >= 0 && is_alive(leader_id) &&
                           holds(image.replicas, leader_id) &&
                           (kind == Election::unclean || may_lead(image, leader_id));
  if (!is_possible)
    return kind == Election::preferred ? ErrorCode::preferred_leader_not_available
                                       : ErrorCode::eligible_leaders_not_available;
  set_leader(image, leader_id);
  return ErrorCode::none;
}

ErrorCode Controller::alter_in_sync_replicas(const TopicPartition& partition, int leader_id,
                                             std::int32_t leader_epoch,
                                             std::vector<int> in_sync_replicas) {
  if (image_.find_partition(partition) == nullptr) return ErrorCode::unknown_topic_or_partition;
  TopicImage& topic = image_.topics[partition.topic];
  PartitionImage& image = topic.partitions[static_cast<std::size_t>(partition.partition)];
  if (image.leader_id != leader_id || image.leader_epoch != leader_epoch)
    return ErrorCode::fenced_leader_epoch;
  for (int id : in_sync_replicas)
    if (!is_alive(id)) return ErrorCode::ineligible_replica;
  if (image.in_sync_replicas == in_sync_replicas) return ErrorCode::none;
  set_in_sync_replicas(topic, image, std::move(in_sync_replicas));
  complete_reassignment(topic, image);
  changed();
  return ErrorCode::none;
}

}  // namespace fencepost::minibroker
