#include "minibroker/broker/broker.h"

#include "minibroker/broker/handler_calls.h"
#include "protocol/base/text.h"

namespace fencepost::minibroker {

namespace {

transaction::TransactionSettings transaction_settings(const ClusterSettings& settings) {
  transaction::TransactionSettings out;
  out.partition_count = settings.transaction_state_log_num_partitions;
  out.max_timeout = settings.transaction_max_timeout;
  out.abort_sweep_interval = settings.transaction_abort_timed_out_transaction_cleanup_interval;
  out.first_producer_epoch = static_cast<std::int16_t>(settings.first_producer_epoch);
  out.allows_two_phase_commit = settings.transaction_two_phase_commit_enable;
  out.expiration = settings.transactional_id_expiration;
  out.expiration_sweep_interval = settings.transaction_remove_expired_transaction_cleanup_interval;
  out.request_timeout = settings.request_timeout;
  out.time_of_day_offset = settings.time_of_day_offset;
  return out;
}

// What is set for a group alone.
ConsumerGroupSettings with(ConsumerGroupSettings settings, const ConfigMap& config) {
  const auto take = [&](const char* key, Duration& value) {
    const auto found = config.find(key);
    if (found != config.end()) value = milliseconds(std::stoll(found->second));
  };
  take("consumer.session.timeout.ms", settings.session_timeout);
  take("consumer.heartbeat.interval.ms", settings.heartbeat_interval);
  take("consumer.assignment.interval.ms", settings.assignment_interval);
  return settings;
}

GroupSettings group_settings(const ClusterSettings& settings) {
  GroupSettings out;
  out.offsets_partition_count = settings.offsets_topic_num_partitions;
  out.min_session_timeout = settings.group_min_session_timeout;
  out.max_session_timeout = settings.group_max_session_timeout;
  out.initial_rebalance_delay = settings.group_initial_rebalance_delay;
  out.max_size = settings.group_max_size;
  out.consumer.session_timeout = settings.group_consumer_session_timeout;
  out.consumer.heartbeat_interval = settings.group_consumer_heartbeat_interval;
  out.consumer.assignment_interval = settings.group_consumer_assignment_interval;
  out.consumer.regex_refresh_interval = settings.group_consumer_regex_refresh_interval;
  out.consumer.max_size = settings.group_consumer_max_size;
  out.consumer.assignors = split_at(settings.group_consumer_assignors, ',');
  out.consumer.migration_policy = *migration_policy(settings.group_consumer_migration_policy);
  out.share = share_settings(settings.broker_config, {});
  out.offset_metadata_max_bytes = settings.offset_metadata_max_bytes;
  out.offset_commit_timeout = settings.offsets_commit_timeout;
  out.offsets_retention = std::chrono::minutes(settings.offsets_retention_minutes);
  out.offsets_retention_check_interval = settings.offsets_retention_check_interval;
  out.time_of_day_offset = settings.time_of_day_offset;
  return out;
}

// Such a change leaves every other partition's readers and followers as they are.
bool only_adds_or_deletes_topics(const MetadataImage& before, const MetadataImage& after,
                                 const std::vector<std::string>& touched) {
  return !touched.empty() && before.brokers == after.brokers &&
         before.settings_version == after.settings_version &&
         before.authorizer == after.authorizer &&
         std::ranges::all_of(touched, [&](const std::string& name) {
           return before.topics.contains(name) != after.topics.contains(name);
         });
}

// Returns whether `count` has changed.
bool adopt_partition_count(const TopicImage* topic, int& count) {
  if (topic == nullptr || std::ssize(topic->partitions) == count) return false;
  count = static_cast<int>(topic->partitions.size());
  return true;
}

}  // namespace

Broker::Broker(int id, const ClusterSettings& settings)
    : id_(id),
      settings_(settings),
      nonces_(settings.seed ^ settings.sasl.entropy, "nonces-" + std::to_string(id)),
      replicas_(id, settings),
      transactions_(transaction_settings(settings), settings.era, settings.start),
      groups_(group_settings(settings), settings.era,
              settings.seed + static_cast<std::uint64_t>(id)),
      fetch_sessions_(static_cast<std::size_t>(settings.max_incremental_fetch_session_cache_slots),
                      Random(settings.seed + static_cast<std::uint64_t>(id), "fetch sessions")),
      maintenance_(settings),
      throttle_(
          {settings.quota_window_num, std::chrono::seconds(settings.quota_window_size_seconds)}) {}

void Broker::connect(std::int64_t connection, security::Origin origin) {
  Connection& opened = connections_[connection];
  if (security::uses_sasl(origin.protocol)) opened.sasl.emplace();
  opened.identity = std::make_shared<const security::Identity>(
      security::Identity{std::move(origin.principal), std::move(origin.address),
                         std::move(origin.listener), origin.is_broker});
}

bool Broker::is_connected(std::int64_t connection) const {
  const auto found = connections_.find(connection);
  return found != connections_.end() && !found->second.is_gone;
}

std::size_t Broker::waiting_bytes(std::int64_t connection) const {
  const auto found = connections_.find(connection);
  return found == connections_.end() ? 0 : found->second.waiting_bytes;
}

security::SaslSession* Broker::sasl_session(std::int64_t connection) {
  const auto found = connections_.find(connection);
  return found != connections_.end() && found->second.sasl ? &*found->second.sasl : nullptr;
}

bool Broker::has_to_authenticate(std::int64_t connection) const {
  const auto found = connections_.find(connection);
  if (found == connections_.end() || !found->second.sasl) return false;
  return found->second.sasl->state != security::SaslSession::State::complete;
}

void Broker::authenticate(std::int64_t connection, std::string principal) {
  Connection& authenticated = connections_.at(connection);
  security::Identity identity = *authenticated.identity;
  identity.principal = std::move(principal);
  authenticated.identity = std::make_shared<const security::Identity>(std::move(identity));
}

std::string Broker::next_nonce() {
  constexpr std::size_t nonce_bytes = 18;
  return to_base64(security::random_bytes(nonces_, nonce_bytes).view());
}

std::shared_ptr<const Broker::Login> Broker::disconnect(std::int64_t connection) {
  shares_.on_disconnect(connection);
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return nullptr;
  auto login = std::make_shared<const Login>(Login{found->second.identity, found->second.sasl});
  found->second.is_gone = true;
  fetches_.erase_connection(connection);
  const bool is_done = !found->second.is_busy && found->second.waiting.empty();
  if (is_done || found->second.is_stuck) connections_.erase(found);
  return login;
}

void Broker::receive(Turn& turn, std::int64_t connection, SharedBytes frame,
                     const Login* last_login) {
  // A request may outlive its connection in the network: it was sent before the client left.
  const auto [entry, is_late] = connections_.try_emplace(connection);
  if (is_late) {
    entry->second.is_gone = true;
    entry->second.identity =
        last_login ? last_login->identity : std::make_shared<const security::Identity>();
    if (last_login) entry->second.sasl = last_login->sasl;
  }
  entry->second.waiting_bytes += frame.size();
  entry->second.waiting.push_back(std::move(frame));
  if (!entry->second.is_busy && entry->second.waiting.size() == 1) ready_.push_back(connection);
  handle_ready(turn);
}

void Broker::handle_ready(Turn& turn) {
  settle(turn);
  while (!ready_.empty()) {
    const std::int64_t id = ready_.front();
    ready_.pop_front();
    const auto found = connections_.find(id);
    if (found == connections_.end() || found->second.is_busy || found->second.waiting.empty())
      continue;
    Connection& connection = found->second;
    const SharedBytes frame = std::move(connection.waiting.front());
    connection.waiting.pop_front();
    connection.waiting_bytes -= frame.size();
    connection.is_busy = true;
    handlers::dispatch(*this, turn, id, connection.identity, frame);
    settle(turn);
  }
}

void Broker::finish(std::int64_t connection) {
  if (throttle_.is_muted(connection)) return;  // advance() finishes it
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  found->second.is_busy = false;
  if (!found->second.waiting.empty())
    ready_.push_back(connection);
  else if (found->second.is_gone)
    connections_.erase(found);
}

void Broker::send(Reply reply) {
  if (reply.frame.size() == 0) return close(reply.request, "the response cannot be encoded");
  // Clients negotiate the version of ApiVersions by trying their newest.
  if (reply.refusal && reply.request.api_key != protocol::ApiKey::api_versions)
    notify(reply.request, "refused with " + std::string(to_string(reply.refusal->error)),
           reply.refusal->message);
  answers_.push_back(
      {reply.request.connection, reply.request.correlation_id, std::move(reply.frame), false});
  finish(reply.request.connection);
}

void Broker::send_raw(const RequestContext& request, const SharedBytes& bytes) {
  answers_.push_back({request.connection, request.correlation_id, Frame(bytes), false});
  finish(request.connection);
}

void Broker::finish_silently(const RequestContext& request) {
  finish(request.connection);
}

void Broker::leave_unanswered(const RequestContext& request) {
  const auto found = connections_.find(request.connection);
  if (found == connections_.end()) return;
  notify(request, "the request is invalid and gets no response, as in Kafka");
  found->second.is_stuck = true;
  if (found->second.is_gone) connections_.erase(found);
}

void Broker::close(const RequestContext& request, std::string_view reason) {
  if (!reason.empty()) notify(request, "closed the connection: " + std::string(reason));
  answers_.push_back({request.connection, request.correlation_id, {}, true});
  connections_.erase(request.connection);
  shares_.on_disconnect(request.connection);
}

void Broker::follow_settings(const MetadataImage& image) {
  settings_version_ = image.settings_version;
  const ClusterSettings before = std::exchange(settings_, image.settings_of(id_));
  settings_.offsets_topic_num_partitions = before.offsets_topic_num_partitions;
  settings_.transaction_state_log_num_partitions = before.transaction_state_log_num_partitions;
  settings_.share_state_topic_num_partitions = before.share_state_topic_num_partitions;
  settings_.time_of_day_offset = before.time_of_day_offset;
  replicas_.change_settings(settings_);
  transactions_.change_settings(transaction_settings(settings_), settings_.era);
  GroupSettings of_groups = group_settings(settings_);
  for (const std::string& group_id : image.configured(ConfigResource::group)) {
    const ConfigMap& config = image.config_of(ConfigResource::group, group_id);
    of_groups.consumer_by_group[group_id] = with(of_groups.consumer, config);
    of_groups.share_by_group[group_id] = share_settings(settings_.broker_config, config);
  }
  groups().change_settings(std::move(of_groups), settings_.era);
  maintenance_.change_settings(settings_);
}

void Broker::set_time_of_day_offset(Duration offset, const MetadataImage& image, Instant now) {
  settings_.time_of_day_offset = offset;
  follow_settings(image);
  for (const auto& [partition, replica] : replicas_.all()) {
    maintenance_.forget(partition);
    maintenance_.on_changed(partition, replica.log, now);
  }
}

void Broker::follow_topics(const MetadataImage& image, const std::vector<std::string>& touched,
                           Instant now) {
  TopicUpdates updates;
  for (const std::string& name : touched) {
    std::optional<TopicFacts>& facts = updates[name];
    if (const TopicImage* topic = image.find_topic(name))
      facts = {topic->id, static_cast<std::int32_t>(topic->partitions.size())};
  }
  groups().set_authorizer(image.authorizer);
  groups().update_topics(updates, image.version, now);
}

void Broker::apply_metadata(Turn& turn) {
  if (metadata_ != nullptr && metadata_->version == turn.controller.version()) return;
  bool has_new_settings = settings_version_ != turn.controller.image()->settings_version;
  // Kafka counts the partitions of the coordinators' topics once, when the broker starts.
  if (metadata_ == nullptr) {
    has_new_settings |= adopt_partition_count(turn.controller.find_topic(consumer_offsets_topic),
                                              settings_.offsets_topic_num_partitions);
    has_new_settings |= adopt_partition_count(turn.controller.find_topic(transaction_state_topic),
                                              settings_.transaction_state_log_num_partitions);
    adopt_partition_count(turn.controller.find_topic(share_group_state_topic),
                          settings_.share_state_topic_num_partitions);
  }
  const std::shared_ptr<const MetadataImage> before =
      std::exchange(metadata_, turn.controller.image());
  const MetadataImage& image = *metadata_;
  const std::vector<std::string> touched =
      differences(before ? before->topics : TopicImages(), image.topics);
  const bool keeps_sessions = before && only_adds_or_deletes_topics(*before, image, touched);
  if (keeps_sessions) {
    for (const std::string& name : touched)
      for (const auto& entry : replicas_.of_topic(name)) wake_sessions(entry.first);
  } else {
    for (const IdleFetches& it : fetch_sessions_.wake_all()) replicas_.on_idle_fetches(it);
  }
  if (has_new_settings) follow_settings(image);
  notify_ignored_settings(image, touched);
  follow_topics(image, touched, turn.now);
  follow_roles(turn, replicas_.apply(image, touched, turn.now));
  handlers::follow_share_leaders(*this);
  for (const TopicPartition& partition : replicas_.take_configured()) {
    maintenance_.forget(partition);
    maintenance_.on_changed(partition, replicas_.find(partition)->log, turn.now);
  }
  if (!keeps_sessions || !adjust_replica_fetches(*before, touched, turn.now))
    start_replica_fetches(turn.now);
  handle_ready(turn);
}

std::optional<Instant> Broker::next_deadline() const {
  std::optional<Instant> next = replicas_.next_deadline();
  take_earlier(next, transactions_.next_deadline());
  if (!group_deadline_) group_deadline_ = groups_.next_deadline();
  take_earlier(next, *group_deadline_);
  take_earlier(next, maintenance_.next_deadline());
  take_earlier(next, throttle_.next_deadline());
  take_earlier(next, shares_.next_deadline());
  if (!resumes_.empty()) take_earlier(next, resumes_.begin()->first);
  take_earlier(next, fetches_.next_deadline());
  for (const auto& [id, deletion] : deletions_) take_earlier(next, deletion.deadline);
  for (const auto& [token, sent] : sent_) take_earlier(next, sent.deadline);
  for (const auto& [partition, until] : fetch_backoffs_) take_earlier(next, until);
  for (const auto& [partition, load] : loads_) take_earlier(next, load.done);
  return next;
}

void Broker::advance(Turn& turn) {
  load_due(turn.now);
  replicas_.expire_waits(turn.now);
  replicas_.shrink_in_sync_replicas(turn.controller, turn.now);
  std::vector<std::uint64_t> late;
  for (const auto& [token, sent] : sent_)
    if (sent.deadline <= turn.now) late.push_back(token);
  give_up(turn, late);
  retry_replica_fetches(turn.now);
  transactions_.advance_to(turn.now);
  groups().advance_to(turn.now);
  maintain_logs(turn);
  while (!resumes_.empty() && resumes_.begin()->first <= turn.now) {
    const OperationId operation = resumes_.begin()->second;
    resumes_.erase(resumes_.begin());
    resume(turn, operation);
  }
  answer_due_fetches(turn);
  for (const std::int64_t connection : throttle_.take_unmuted(turn.now)) finish(connection);
  handle_ready(turn);
}

}  // namespace fencepost::minibroker
