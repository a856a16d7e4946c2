#include "minibroker/cluster.h"

#include "minibroker/base/internal_topics.h"
#include "minibroker/controller/topic_name.h"
#include "minibroker/disk/cluster_files.h"
#include "minibroker/sim/world.h"

namespace fencepost::minibroker {

Cluster::Cluster(ClusterSettings settings) : world_(std::make_unique<World>(std::move(settings))) {}
Cluster::~Cluster() = default;
Cluster::Cluster(const Cluster& other) : world_(std::make_unique<World>(*other.world_)) {
  observe(nullptr);
}
Cluster& Cluster::operator=(const Cluster& other) {
  if (this == &other) return *this;
  world_ = std::make_unique<World>(*other.world_);
  files_.reset();
  observe(nullptr);
  return *this;
}
Cluster::Cluster(Cluster&&) noexcept = default;
Cluster& Cluster::operator=(Cluster&&) noexcept = default;

void Cluster::receive(ConnectionId connection, SharedBytes frame, Instant now) {
  world_->receive(connection, std::move(frame), now);
  advance_to(world_->now());
}
std::vector<Output> Cluster::take_output() {
  return world_->take_output();
}
std::optional<Instant> Cluster::next_deadline() const {
  return world_->next_deadline();
}
// With disks, step by step: what a step has written is nowhere without what earlier ones have.
void Cluster::advance_to(Instant now) {
  if (!files_) return world_->advance_to(now);
  while (world_->step(now)) write();
  world_->advance_to(now);
}
std::vector<Notice> Cluster::take_notices() {
  return world_->take_notices();
}

void Cluster::set_time_of_day_offset(Duration offset) {
  world_->set_time_of_day_offset(offset);
}

std::vector<Event> Cluster::take_events() {
  return world_->take_events();
}

// ---- disks

namespace {

// A topic in the data directory stays as it is, whatever the settings ask for.
void note_dropped_settings(const TopicSettings& wanted, const TopicImage& stored,
                           std::vector<std::string>& notes) {
  const auto keeps = [&](const std::string& what, const std::string& rest = "") {
    notes.push_back("topic " + stored.name + " keeps " + what + " from the data directory" + rest);
  };
  if (wanted.partition_count != std::ssize(stored.partitions))
    keeps("its partition count of " + std::to_string(stored.partitions.size()));
  if (!stored.partitions.empty() && !stored.partitions[0].is_reassigning() &&
      wanted.replication_factor != std::ssize(stored.partitions[0].replicas))
    keeps("its replication factor of " + std::to_string(stored.partitions[0].replicas.size()));
  std::string dropped;
  for (const auto& [name, value] : wanted.config)
    if (const auto found = stored.config.find(name);
        found == stored.config.end() || found->second != value)
      dropped.append(dropped.empty() ? "" : ", ").append(name).append("=").append(value);
  if (!dropped.empty())
    keeps("its settings", ", and ignores " + dropped + "; change them with kafka-configs.sh");
}

}  // namespace

Cluster::Cluster(std::unique_ptr<World> world) : world_(std::move(world)) {}

Result<Cluster> Cluster::open(ClusterSettings settings, const Disks& disks,
                              std::vector<std::string>& notes) {
  std::optional<SurvivingCluster> survivors;
  Result<ClusterFiles> files = ClusterFiles::open(disks, settings, survivors, notes);
  // After a storage error every file looks missing, so that error comes first.
  for (const auto& [id, disk] : disks)
    if (Result<void> flushed = disk->flush(); !flushed) return flushed.error();
  if (!files) return files.error();
  if (survivors)
    for (const TopicSettings& topic : settings.topics)
      for (const auto& [name, there] : survivors->metadata.topics) {
        if (topic.name != name && metric_name(topic.name) == metric_name(name))
          return invalid_argument("topic " + topic.name + " collides with " + name +
                                  ", which already exists");
        if (topic.name == name) note_dropped_settings(topic, there, notes);
      }
  Cluster cluster(std::make_unique<World>(std::move(settings), survivors ? &*survivors : nullptr));
  for (int id : cluster.broker_ids()) cluster.world_->replicas(id).follow_changes();
  cluster.files_ = std::make_unique<ClusterFiles>(std::move(*files));
  return cluster;
}

void Cluster::write() {
  if (files_) files_->write(*world_, world_->time_of_day());
}
Result<void> Cluster::flush() {
  if (!files_) return {};
  write();
  return files_->flush();
}
Result<void> Cluster::sync() {
  if (!files_) return {};
  write();
  return files_->sync();
}
void Cluster::write_checkpoints() {
  if (files_) files_->write_checkpoints(*world_);
}
void Cluster::close() {
  write();
  if (files_) files_->close(*world_, world_->time_of_day());
}

// ---- connections

ConnectionId Cluster::connect(int broker_id, std::string client_address) {
  security::Origin origin;
  origin.address = std::move(client_address);
  return world_->connect(broker_id, std::move(origin));
}
ConnectionId Cluster::connect(int broker_id, security::Origin origin) {
  return world_->connect(broker_id, std::move(origin));
}
void Cluster::disconnect(ConnectionId connection) {
  world_->disconnect(connection);
}

std::size_t Cluster::waiting_bytes(ConnectionId connection) const {
  return world_->waiting_bytes(connection);
}

bool Cluster::has_to_authenticate(ConnectionId connection) const {
  return world_->has_to_authenticate(connection);
}

sim::FaultPlan& Cluster::faults() {
  return world_->faults();
}
const sim::FaultPlan& Cluster::faults() const {
  return world_->faults();
}
bool Cluster::release(const std::string& name, Instant now) {
  return world_->release(name, now);
}
std::size_t Cluster::held_count(const std::string& name) const {
  return world_->network().held_count(name);
}
std::optional<Instant> Cluster::next_arrival() const {
  return world_->network().next_arrival();
}

bool Cluster::crash(int broker_id, sim::Unsynced unsynced, Instant now) {
  return world_->crash(broker_id, unsynced, now);
}
bool Cluster::stop(int broker_id, Instant now) {
  return world_->shut_down(broker_id, now);
}
bool Cluster::restart(int broker_id, Instant now) {
  return world_->restart(broker_id, now);
}
bool Cluster::pause(int broker_id, Instant now) {
  return world_->pause(broker_id, now);
}
bool Cluster::resume(int broker_id, Instant now) {
  return world_->resume(broker_id, now);
}
bool Cluster::sync(int broker_id) {
  return world_->sync(broker_id);
}
bool Cluster::truncate(int broker_id, const std::string& topic, int partition,
                       std::int64_t offset) {
  return world_->truncate(broker_id, {topic, partition}, offset);
}
std::vector<BrokerState> Cluster::brokers() const {
  return world_->broker_states();
}

void Cluster::cut(const sim::Party& one, const sim::Party& other, Instant now) {
  world_->cut(one, other, now);
}
bool Cluster::heal(const sim::Party& one, const sim::Party& other, Instant now) {
  return world_->heal(one, other, now);
}
void Cluster::heal_all(Instant now) {
  world_->heal_all(now);
}
void Cluster::slow(const sim::Party& one, const sim::Party& other, Duration latency) {
  world_->slow(one, other, latency);
}
const sim::Links& Cluster::links() const {
  return world_->links();
}
void Cluster::end_faults(Instant now) {
  world_->end_faults(now);
}

protocol::ErrorCode Cluster::elect(const std::string& topic, int partition, Election kind,
                                   int broker_id, Instant now) {
  return world_->elect({topic, partition}, kind, broker_id, now);
}
protocol::ErrorCode Cluster::move_coordinator(CoordinatorType type, const std::string& key,
                                              int broker_id, Instant now) {
  const std::string topic = type == CoordinatorType::share         ? share_group_state_topic
                            : type == CoordinatorType::transaction ? transaction_state_topic
                                                                   : consumer_offsets_topic;
  return elect(topic, coordinator_partition(type, key), Election::clean, broker_id, now);
}
int Cluster::coordinator_partition(CoordinatorType type, const std::string& key) const {
  const ClusterSettings& settings = world_->broker(1).settings();
  if (type == CoordinatorType::share)
    return minibroker::coordinator_partition(key, settings.share_state_topic_num_partitions);
  return minibroker::coordinator_partition(key, type == CoordinatorType::transaction
                                                    ? settings.transaction_state_log_num_partitions
                                                    : settings.offsets_topic_num_partitions);
}
bool Cluster::expire_transaction(const std::string& transactional_id, Instant now) {
  return world_->expire_transaction(transactional_id, now);
}
bool Cluster::expire_member(const std::string& group_id, const std::string& member_id,
                            Instant now) {
  return world_->expire_member(group_id, member_id, now);
}

Result<std::int64_t> Cluster::append(const TopicPartition& partition,
                                     std::vector<protocol::NewRecord> records, Instant now) {
  Result<std::int64_t> offset = world_->append(partition, std::move(records), now);
  advance_to(world_->now());
  return offset;
}

std::uint64_t Cluster::crash_at(sim::Cut cut) {
  return world_->cuts().add(std::move(cut));
}
bool Cluster::cancel_crash(std::uint64_t id) {
  return world_->cuts().remove(id);
}
bool Cluster::has_planned_crashes() const {
  return !world_->cuts().empty();
}
void Cluster::note_moments() {
  world_->cuts().note_moments();
}
std::vector<sim::Moment> Cluster::take_moments() {
  return world_->cuts().take_moments();
}

void Cluster::set_advertised(int broker_id, std::string host, int port,
                             const std::string& listener) {
  world_->set_advertised(broker_id, listener, {std::move(host), port});
}
std::vector<int> Cluster::broker_ids() const {
  return world_->broker_ids();
}

std::vector<PartitionState> Cluster::partitions(std::int64_t newest) const {
  return world_->partitions(newest);
}
std::optional<PartitionState> Cluster::partition(const std::string& topic, int index,
                                                 std::int64_t newest) const {
  return world_->partition({topic, index}, newest);
}
SharedBytes Cluster::replicated_batches(const TopicPartition& partition,
                                        std::int64_t offset) const {
  return world_->replicated_batches(partition, offset);
}
std::vector<ProducerState> Cluster::producers(const std::string& topic, int index) const {
  return world_->producers({topic, index});
}
std::vector<TransactionState> Cluster::transactions() const {
  return world_->transactions();
}
std::vector<GroupState> Cluster::groups() const {
  return world_->groups();
}
void Cluster::keep_history(std::size_t bytes_max, std::int64_t last_id) {
  world_->keep_history(bytes_max, last_id);
}
const sim::History* Cluster::history() const {
  return world_->history();
}
NamesByNumber Cluster::names(int broker_id) const {
  return world_->names(broker_id);
}
void Cluster::observe(sim::Observer* observer) {
  world_->cuts().observe(observer);
}
std::uint64_t Cluster::digest() const {
  return world_->digest();
}
std::uint64_t Cluster::disk_digest() const {
  return world_->disk_digest();
}

}  // namespace fencepost::minibroker
