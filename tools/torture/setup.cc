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
  wishes.transaction_timeouts.insert(TortureTimeouts().transaction);
  if (has_consumer_protocol)
    wishes.settings.emplace_back(consumer_session_key);
  else
    wishes.session_timeouts.insert(TortureTimeouts().session);
  const Result<scenario::ClusterOffer> offer = co_await scenario::survey_cluster(cluster, wishes);
  if (!offer) co_return offer.error();
  if (const Result<void> clear = offer->check_obstacles(); !clear) co_return clear.error();
  if (topics.replicas == 0) topics.replicas = offer->replication_factor;
  std::vector<client::NewTopic> wanted;
  for (const std::string& name : topics.names()) {
    wanted.push_back({name, topics.partitions, static_cast<std::int16_t>(topics.replicas)});
    // The brokers' default may be compaction, which would remove acknowledged events.
    wanted.back().config["cleanup.policy"] = name == topics.snapshots ? "compact" : "delete";
  }
  const Result<void> created = co_await client::create_usable_topics(cluster, std::move(wanted));
  if (!created) {
    Error error = created.error();
    if (topics.replicas != offer->replication_factor) error.text += "; try it without --replicas";
    co_return error;
  }
  TortureTimeouts timeouts = timeouts_on(*offer, has_consumer_protocol);
  timeouts.replication = "replication factor " +
                         (topics.replicas < 0 ? "by default" : std::to_string(topics.replicas)) +
                         ", live brokers: " + std::to_string(offer->brokers.size());
  if (topics.replicas > 0 && topics.replicas <= offer->min_insync_replicas.value_or(1))
    timeouts.replication += "; writes stop while one replica is down";
  co_return timeouts;
}

scenario::RunNames names_to_remove(const TortureTopics& topics) {
  const std::vector<std::string> names = topics.names();
  return {.prefix = topics.group + "-",
          .groups = {topics.group},
          .topics = {names.begin(), names.end()},
          .searches = true};
}

}  // namespace fencepost::tools
