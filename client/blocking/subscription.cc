#include "client/blocking/subscription.h"

namespace fencepost::client {

namespace {

constexpr Duration missing_topic_interval = std::chrono::seconds(30);

asio::awaitable<void> run_membership(std::shared_ptr<Subscription> self) {
  Result<void> result = co_await self->membership.run();
  self->end = std::move(result);
}

// The coordinator accepts any name, and just assigns nothing for one that it cannot find.
asio::awaitable<void> report_missing(std::weak_ptr<Subscription> weak, ClusterClient* cluster,
                                     std::vector<std::string> topics) {
  const MetadataCache& metadata = cluster->metadata();
  const auto is_absent = [&](const std::string& it) { return metadata.partition_count(it) == 0; };
  for (Duration delay = warning_grace; !weak.expired(); delay = missing_topic_interval) {
    co_await cluster->clock().sleep_until(cluster->clock().now() + delay);
    if (weak.expired() || std::ranges::none_of(topics, is_absent)) continue;
    const Result<void> asked = co_await cluster->look_up(topics);
    const std::shared_ptr<Subscription> self = weak.lock();
    if (!asked || self == nullptr) continue;
    std::string problems;
    for (const std::string& topic : topics) {
      if (!is_absent(topic)) continue;
      const protocol::ErrorCode code = metadata.why_leaderless({topic});
      if (!is_worth_retrying(code))
        self->denial = problem_of(Scope::topic, "Metadata of " + topic, code);
      problems += (problems.empty() ? "'" : ", '") + topic + "' has " + explained(code);
    }
    if (!problems.empty())
      cluster->warn("subscription", "waiting for subscribed topics: " + problems);
  }
}

}  // namespace

std::shared_ptr<Subscription> Subscription::start(Runtime& runtime,
                                                  const std::vector<std::string>& topics,
                                                  RebalanceListener listener) {
  GroupMembershipOptions options = runtime.settings().receiver.membership;
  options.member.topics = topics;
  options.member.skips_refused_topics = true;
  options.seed = runtime.host().transport().entropy();
  auto self = std::make_shared<Subscription>(runtime, options, std::move(listener));
  runtime.spawn(run_membership(self));
  runtime.spawn(report_missing(self, &runtime.cluster(), topics));
  return self;
}

Subscription::Subscription(Runtime& runtime, const GroupMembershipOptions& options,
                           RebalanceListener given)
    : listener(std::move(given)),
      served(runtime.executor()),
      membership(runtime.group_cluster(), options,
                 {callback(Change::assigned), callback(Change::revoked), callback(Change::lost),
                  [this](const Problem& problem) { denial = problem; }}) {}

PartitionsCallback Subscription::callback(Change change) {
  return [this, change](std::vector<TopicPartition> partitions) {
    pending = Rebalance{change, std::move(partitions)};
    if (!is_abandoned) served.reset();
    return served.wait();
  };
}

}  // namespace fencepost::client
