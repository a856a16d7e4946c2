#include "client/admin/topics.h"

#include <algorithm>
#include <set>
#include <utility>

#include "client/admin/concurrently.h"
#include "client/admin/configs.h"
#include "client/admin/log_bounds.h"
#include "client/producer/producer_outcome.h"
#include "client/routing/admin_requests.h"
#include "client/routing/retry.h"
#include "protocol/base/text.h"
#include "protocol/messages/delete_topics.h"

namespace fencepost::client {

using protocol::ErrorCode;

namespace {

constexpr std::size_t topics_per_request = 100;  // one request has to be answered in time
constexpr Duration topic_throttling_max = std::chrono::minutes(5);

struct ControllerReply {
  struct Topic {
    ErrorCode code = ErrorCode::none;
    std::string reason;
  };
  std::map<std::string, Topic> topics;
  Duration throttle_time{};
};

template <class Results>
ControllerReply controller_reply(const Results& results, std::int32_t throttle_time_ms) {
  ControllerReply reply{{}, milliseconds(throttle_time_ms)};
  for (const auto& it : results)
    reply.topics[std::optional<std::string>(it.name).value_or("")] = {
        it.error_code, it.error_message.value_or("")};
  return reply;
}

// One creation, validation or deletion of some topics, with its retries.
class TopicChange {
 public:
  enum class Kind { creation, validation, deletion };

  TopicChange(ClusterClient& cluster, Kind kind, TopicCallOptions options)
      : cluster_(cluster), kind_(kind), options_(std::move(options)) {}

  Task<TopicProblems> run(std::vector<NewTopic>& topics) {
    Clock& clock = cluster_.clock();
    Backoff backoff({.backoff_first = milliseconds(50)}, clock.now(), cluster_.seed());
    note_progress();
    for (auto next = topics.begin(); next != topics.end() || !batch_.empty();) {
      for (; next != topics.end() && batch_.size() < topics_per_request; ++next)
        batch_[next->name] = &*next;
      const Result<ControllerReply> reply = co_await ask_controller();
      if (reply.ok()) take(*reply);
      const Duration throttle_time = reply.ok() ? reply->throttle_time : Duration();
      Instant again = clock.now() + throttle_time;
      if (!batch_.empty()) again = std::max(again, backoff.next(clock.now()));
      throttled_ += throttle_time;
      // Old versions throttle after the change. Only a caller without a deadline waits for that.
      if (options_.deadline && batch_.empty() && next == topics.end()) break;
      if (may_go_on(reply, again)) {
        while (clock.now() < again && !is_stopped())
          co_await clock.sleep_until(std::min(again, clock.now() + std::chrono::seconds(1)));
        if (!is_stopped()) continue;
      }
      if (!reply) co_return reply.error();
      for (; next != topics.end(); ++next)
        problems_[next->name] = {Scope::topic, Cause::passing, step(next->name) + " was not sent"};
      break;
    }
    co_return problems_;
  }

 private:
  [[nodiscard]] Duration request_timeout() const {
    return cluster_.options().connection.request_timeout;
  }
  [[nodiscard]] bool is_stopped() const { return options_.should_stop && options_.should_stop(); }
  [[nodiscard]] std::string step(const std::string& topic) const {
    return (kind_ == Kind::deletion ? "DeleteTopics of " : "CreateTopics of ") + topic;
  }

  void note_progress() {
    progress_at_ = cluster_.clock().now();
    throttled_ = {};
  }

  void set_in_doubt(bool is_in_doubt) const {
    if (options_.is_in_doubt) *options_.is_in_doubt = is_in_doubt;
  }

  [[nodiscard]] bool may_go_on(const Result<ControllerReply>& reply, Instant again) const {
    if (options_.is_in_doubt && *options_.is_in_doubt) return false;
    if (!reply && !is_retriable(reply.error())) return false;
    if (options_.deadline) return again <= *options_.deadline;
    // A wrong address is reported at once.
    return !cluster_.brokers().empty() &&
           again <= progress_at_ + request_timeout() + std::min(throttled_, topic_throttling_max);
  }

  Task<ControllerReply> ask_controller() {
    // A connection of its own keeps the wait for the controller from holding up Produce requests.
    const CallOptions call{.own_connection = true,
                           .deadline = options_.deadline.value_or(Instant::max())};
    const auto controller = co_await controller_of(cluster_, call);
    if (!controller) co_return controller.error();
    set_in_doubt(true);
    auto sending = kind_ == Kind::deletion ? send_deletion(**controller, call)
                                           : send_creation(**controller, call);
    Result<ControllerReply> reply = co_await std::move(sending);
    for (const auto& it : batch_)
      if (reply.ok() && !reply->topics.contains(it.first))
        reply = malformed("the response to " + step(it.first) + " lacks that topic");
    const bool is_in_doubt = !reply && may_have_taken_effect(reply.error());
    set_in_doubt(is_in_doubt);
    if (is_in_doubt)
      for (const auto& it : batch_) maybe_changed_.insert(it.first);
    co_return reply;
  }

  Task<ControllerReply> send_creation(Connection& controller, CallOptions call) {
    protocol::CreateTopicsRequest request;
    request.timeout_ms = static_cast<std::int32_t>(to_milliseconds(request_timeout()));
    request.validate_only = kind_ == Kind::validation;
    for (const auto& [name, it] : batch_) {
      const bool is_placed = !it->assignments.empty();
      add_new_topic(request, name, is_placed ? -1 : it->partitions,
                    is_placed ? -1 : it->replication_factor, it->config);
      auto& assignments = request.topics.back().assignments;
      for (const std::vector<std::int32_t>& brokers : it->assignments)
        assignments.push_back({static_cast<std::int32_t>(assignments.size()), brokers, {}});
    }
    const auto response = co_await controller.call(std::move(request), call);
    if (!response) co_return response.error();
    for (const auto& it : response->topics) {
      if (kind_ != Kind::validation || it.error_code != ErrorCode::none) continue;
      NewTopic& topic = *batch_.begin()->second;
      if (it.replication_factor > 0) topic.replication_factor = it.replication_factor;
      if (it.configs)
        for (const auto& config : *it.configs)
          topic.config[config.name] = config.value.value_or("");
    }
    co_return controller_reply(response->topics, response->throttle_time_ms);
  }

  Task<ControllerReply> send_deletion(Connection& controller, CallOptions call) {
    constexpr int first_with_topic_ids = 6;
    protocol::DeleteTopicsRequest request;
    request.timeout_ms = static_cast<std::int32_t>(to_milliseconds(request_timeout()));
    for (const auto& it : batch_) {
      if (controller.versions_of(protocol::ApiKey::delete_topics).last >= first_with_topic_ids)
        request.topics.emplace_back().name = it.first;
      else
        request.topic_names.push_back(it.first);
    }
    const auto response = co_await controller.call(std::move(request), call);
    if (!response) co_return response.error();
    co_return controller_reply(response->responses, response->throttle_time_ms);
  }

  void take(const ControllerReply& reply) {
    for (const auto& [name, it] : reply.topics) {
      if (!batch_.contains(name)) continue;
      const bool is_already_so = kind_ == Kind::deletion
                                     ? is_missing(it.code)
                                     : it.code == ErrorCode::topic_already_exists;
      if (it.code == ErrorCode::none || (is_already_so && maybe_changed_.contains(name))) {
        problems_.erase(name);
      } else {
        Problem& problem = problems_[name] = problem_of(Scope::topic, step(name), it.code);
        if (!it.reason.empty()) problem.detail += ": " + it.reason;
        if (problem.detail.ends_with('.')) problem.detail.pop_back();  // callers continue it
        if (it.code == ErrorCode::request_timed_out) {
          maybe_changed_.insert(name);
          set_in_doubt(true);
        }
        if (problem.cause == Cause::passing) continue;
      }
      batch_.erase(name);
      note_progress();
    }
  }

  ClusterClient& cluster_;
  Kind kind_;
  TopicCallOptions options_;
  std::map<std::string, NewTopic*> batch_;  // the topics of the next request
  std::set<std::string> maybe_changed_;     // by a request whose outcome is unknown
  TopicProblems problems_;
  Instant progress_at_{};
  Duration throttled_{};  // since then
};

// What the brokers have shown of some new topics so far.
struct TopicSpread {
  ClusterClient& cluster;
  std::map<std::string, std::int32_t> partition_counts = {};
  std::set<std::int32_t> done_brokers = {};
  std::set<TopicPartition> partitions = {};
  std::string missing = {};

  asio::awaitable<void> ask_broker(std::int32_t id) {
    protocol::MetadataRequest request;
    request.allow_auto_topic_creation = false;
    for (const auto& it : partition_counts) request.topics->emplace_back().name = it.first;
    const auto response = co_await cluster.call_broker(id, std::move(request));
    done_brokers.insert(id);
    // A broker that is down catches up before it serves again.
    if (!response) co_return;
    for (const auto& topic : response->topics) {
      const auto wanted = partition_counts.find(topic.name.value_or(""));
      if (wanted == partition_counts.end() ||
          topic.error_code == ErrorCode::topic_authorization_failed)
        continue;
      bool is_ready = std::ssize(topic.partitions) >= std::max(wanted->second, 1);
      for (const auto& it : topic.partitions) {
        partitions.insert({wanted->first, it.partition_index});
        is_ready = is_ready && it.leader_id >= 0;
      }
      if (is_ready) continue;
      done_brokers.erase(id);
      missing = "broker " + std::to_string(id) + " does not list the new topic " + wanted->first +
                " with its leaders";
    }
  }

  Task<void> check() {
    const std::vector<std::string> no_topics;
    const auto metadata = co_await cluster.refresh_metadata(no_topics);
    if (!metadata) co_return metadata.error();
    std::vector<std::int32_t> ids;
    for (const auto& it : metadata->brokers)
      if (!done_brokers.contains(it.node_id)) ids.push_back(it.node_id);
    missing.clear();
    const IndexedJob job = [&](std::size_t i) { return ask_broker(ids[i]); };
    co_await run_concurrently(ids.size(), job);
    if (!missing.empty()) co_return Error{ErrorKind::stalled, missing};
    // A broker lists a partition before it has opened its log.
    const auto bounds = co_await list_log_bounds(cluster, partitions, WantedBounds::high_watermark);
    if (!bounds) co_return bounds.error();
    for (const auto& it : *bounds)
      if (!it.second) co_return Error{ErrorKind::stalled, it.second.error().text};
    co_return Result<void>();
  }
};

}  // namespace

Task<std::shared_ptr<Connection>> controller_of(ClusterClient& cluster, CallOptions options) {
  const std::vector<std::string> no_topics;
  const auto metadata = co_await cluster.refresh_metadata(no_topics);
  if (!metadata) co_return metadata.error();
  const bool is_listed = cluster.brokers().contains(metadata->controller_id);
  const std::int32_t id = is_listed ? metadata->controller_id : metadata->brokers[0].node_id;
  co_return co_await cluster.broker(id, options);
}

Task<TopicProblems> create_topics(ClusterClient& cluster, std::vector<NewTopic> topics,
                                  TopicCallOptions options) {
  TopicChange change(cluster, TopicChange::Kind::creation, std::move(options));
  co_return co_await change.run(topics);
}

Task<TopicProblems> delete_topics(ClusterClient& cluster, std::vector<std::string> names,
                                  TopicCallOptions options) {
  std::vector<NewTopic> topics;
  for (std::string& it : names) topics.emplace_back().name = std::move(it);
  TopicChange change(cluster, TopicChange::Kind::deletion, std::move(options));
  co_return co_await change.run(topics);
}

Task<Failure> validate_topic(ClusterClient& cluster, NewTopic& topic) {
  std::vector<NewTopic> topics(1, topic);
  TopicChange change(cluster, TopicChange::Kind::validation, {});
  const Result<TopicProblems> problems = co_await change.run(topics);
  if (!problems) co_return problems.error();
  if (!problems->empty()) co_return Failure(problems->begin()->second);
  topic = topics.front();
  co_return Failure();
}

Task<void> await_topics(ClusterClient& cluster, std::vector<NewTopic> topics,
                        TopicCallOptions options) {
  if (topics.empty()) co_return Result<void>();
  TopicSpread spread{cluster};
  for (NewTopic& it : topics) spread.partition_counts[std::move(it.name)] = it.partitions;
  RetryPolicy policy = within_request_timeout(cluster);
  if (options.deadline) policy.time_max = *options.deadline - cluster.clock().now();
  policy.backoff_first = milliseconds(20);
  policy.backoff_max = milliseconds(250);
  policy.should_stop = std::move(options.should_stop);
  const Attempt<void> attempt = [&spread](bool) { return spread.check(); };
  co_return co_await run_with_retries(cluster.clock(), policy, cluster.seed(), attempt);
}

asio::awaitable<Failure> check_in_sync_replicas(ClusterClient& cluster,
                                                const protocol::MetadataResponse& metadata) {
  const auto is_short = [](const auto& it) {
    return it.isr_nodes.size() < it.replica_nodes.size();
  };
  std::set<std::string> names;
  for (const auto& topic : metadata.topics)
    if (std::ranges::any_of(topic.partitions, is_short)) names.insert(topic.name.value_or(""));
  const std::vector<std::string> keys(1, "min.insync.replicas");
  ConfigsByName configs = co_await read_configs(cluster, ConfigResource::topic, names, keys);
  for (const auto& topic : metadata.topics) {
    const std::string name = topic.name.value_or("");
    const int needed = parse_number<int>(configs[name][keys.front()]).value_or(0);
    for (const auto& it : topic.partitions)
      if (is_short(it) && std::ssize(it.isr_nodes) < needed)
        co_return Problem{Scope::partition, Cause::passing,
                          to_string(TopicPartition{name, it.partition_index}) + " has only " +
                              std::to_string(it.isr_nodes.size()) + " of " +
                              std::to_string(it.replica_nodes.size()) +
                              " replicas in sync, and min.insync.replicas is " +
                              std::to_string(needed)};
  }
  co_return Failure();
}

Task<void> create_usable_topics(ClusterClient& cluster, std::vector<NewTopic> topics,
                                TopicCallOptions options) {
  const Result<TopicProblems> problems = co_await create_topics(cluster, topics, options);
  if (!problems) co_return problems.error();
  if (!problems->empty()) co_return error_of(problems->begin()->second);
  std::vector<std::string> names;
  names.reserve(topics.size());
  for (const NewTopic& it : topics) names.push_back(it.name);
  const Result<void> listed = co_await await_topics(cluster, std::move(topics), std::move(options));
  if (!listed) co_return listed;
  const auto metadata = co_await cluster.refresh_metadata(names);
  if (!metadata) co_return metadata.error();
  const Failure failure = co_await check_in_sync_replicas(cluster, *metadata);
  co_return failure ? error_of(*failure) : Result<void>();
}

Error error_of(const Problem& problem) {
  return {problem.cause == Cause::passing ? ErrorKind::stalled : ErrorKind::refused,
          problem.detail};
}

}  // namespace fencepost::client
