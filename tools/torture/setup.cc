#include "tools/torture/setup.h"

#include "client/admin/topics.h"
#include "protocol/base/text.h"
#include "tools/scenario/guest/cluster_survey.h"

namespace fencepost::tools {

namespace {

constexpr const char* consumer_session_key = "group.consumer.session.timeout.ms";

TortureTimeouts timeouts_on(const scenario::ClusterOffer& offer, bool has_consumer_protocol) {
  TortureTimeouts timeouts;
  timeouts.transaction = offer.transaction_timeout.nearest(timeouts.transaction);
  timeouts.session = offer.session_timeout.nearest(timeouts.session);
  for (const auto& [id, broker] : offer.brokers) timeouts.live_brokers.insert(id);
  if (!has_consumer_protocol) return timeouts;
  std::optional<std::int64_t> longest_ms;
  for (const auto& [id, broker] : offer.brokers)
    if (const auto it = broker.settings.find(consumer_session_key); it != broker.settings.end())
      longest_ms = std::max(longest_ms, parse_number<std::int64_t>(it->second));
  timeouts.session = milliseconds(longest_ms.value_or(45'000));
  timeouts.is_session_assumed = !longest_ms;
  return timeouts;
}

asio::awaitable<bool> is_anyone_listening(client::Transport& probe,
                                          const std::vector<client::Address>& addresses) {
  for (const client::Address& address : addresses) {
    std::string host = address.host;
    const Result<std::unique_ptr<client::Channel>> channel =
        co_await probe.connect(std::move(host), address.port);
    if (channel.ok()) co_return true;
  }
  co_return false;
}

}  // namespace

// A failure at an open port, as with the wrong security.protocol, is final. That holds only if the
// port was open before the attempt, because a broker can start between an attempt and the probe.
client::Task<void> wait_for_broker(client::ClusterClient& cluster, client::Transport& probe,
                                   std::vector<client::Address> bootstrap) {
  constexpr Duration backoff = milliseconds(200);
  client::Clock& clock = cluster.clock();
  const Instant deadline = clock.now() + cluster.options().connection.request_timeout;
  bool was_listening = false;
  while (true) {
    const Result<std::shared_ptr<client::Connection>> connection =
        co_await cluster.any_connection();
    if (connection.ok()) co_return Result<void>();
    // A repeated login with a wrong password could lock the account.
    if (was_listening || connection.error().kind == ErrorKind::refused || clock.now() >= deadline)
      co_return connection.error();
    was_listening = co_await is_anyone_listening(probe, bootstrap);
    if (!was_listening) co_await clock.sleep_until(clock.now() + backoff);
  }
}

client::Task<TortureTimeouts> prepare_cluster(client::ClusterClient& cluster, TortureTopics topics,
                                              bool has_consumer_protocol) {
  scenario::ClusterWishes wishes{topics.group + "-"};
  wishes.topic_config = topics.config;
  wishes.transaction_timeouts.insert(TortureTimeouts().transaction);
  if (has_consumer_protocol)
    wishes.settings.emplace_back(consumer_session_key);
  else
    wishes.session_timeouts.insert(TortureTimeouts().session);
  const Result<scenario::ClusterOffer> offer = co_await scenario::survey_cluster(cluster, wishes);
  if (!offer) co_return offer.error();
  if (const Result<void> clear = offer->check_obstacles(); !clear) co_return clear.error();
  if (topics.replicas == 0) topics.replicas = offer->replication_factor;
  TortureTimeouts timeouts = timeouts_on(*offer, has_consumer_protocol);
  std::vector<client::NewTopic> wanted;
  for (const std::string& name : topics.names()) {
    wanted.push_back({name, topics.partitions, static_cast<std::int16_t>(topics.replicas)});
    // The brokers' default may be compaction, which would remove acknowledged events.
    wanted.back().config["cleanup.policy"] = name == topics.snapshots ? "compact" : "delete";
    wanted.back().config =
        scenario::merged_config(wanted.back().config, topics.config, name, &timeouts.conflicts);
  }
  const Result<void> created = co_await client::create_usable_topics(cluster, std::move(wanted));
  if (!created) {
    Error error = created.error();
    if (topics.replicas != offer->replication_factor) error.text += "; try it without --replicas";
    for (const std::string& it : timeouts.conflicts) error.text += "; " + it;
    if (!offer->plain_topic_refusal.empty() && topics.config.empty())
      error.text += scenario::topic_config_advice;
    co_return error;
  }
  timeouts.replication = "replication factor " +
                         (topics.replicas < 0 ? "by default" : std::to_string(topics.replicas)) +
                         ", live brokers: " + std::to_string(offer->brokers.size());
  if (topics.replicas > 0 && topics.replicas <= offer->min_insync_replicas.value_or(1))
    timeouts.replication += "; writes stop while one replica is down";
  co_return timeouts;
}

Result<void> check_retention(const TortureTopics& topics, Duration duration) {
  const auto given = topics.config.find("retention.ms");
  if (given == topics.config.end()) return {};
  const std::int64_t retention_ms = parse_number<std::int64_t>(given->second).value_or(-1);
  const std::int64_t needed_ms = to_milliseconds(duration + std::chrono::minutes(3));
  if (retention_ms < 0 || retention_ms >= needed_ms) return {};
  return invalid_argument(
      "the run reads all of its input at the end, so this --duration needs a retention.ms of at "
      "least " +
      std::to_string(needed_ms));
}

scenario::RunNames names_to_remove(const TortureTopics& topics) {
  const std::vector<std::string> names = topics.names();
  return {.prefix = topics.group + "-",
          .groups = {topics.group},
          .topics = {names.begin(), names.end()},
          .searches = true};
}

}  // namespace fencepost::tools
