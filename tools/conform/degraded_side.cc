#include "tools/conform/degraded_side.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/messages/delete_topics.h"
#include "tools/scenario/parse/parser.h"
#include "tools/scenario/run/world_choice.h"
#include "tools/scenario/verbs/simulated_faults.h"

namespace fencepost::conform {

namespace {

constexpr Duration degraded_session_timeout = std::chrono::seconds(6);
constexpr Duration own_request_timeout = std::chrono::minutes(1);

// It has no fault step, so the controller runs in broker 1, which saves a JVM.
constexpr const char* degraded_cluster = R"(title: conform
brokers: 3
settings:
  broker.session.timeout.ms: {}
  offsets.commit.timeout.ms: {}
  offsets.topic.num.partitions: 1
  transaction.state.log.num.partitions: 1
  auto.leader.rebalance.enable: false
  replica.fetch.backoff.ms: 100
  group.initial.rebalance.delay.ms: 0
  group.consumer.assignment.interval.ms: 0
  group.consumer.min.session.timeout.ms: 500000
  group.consumer.session.timeout.ms: 600000
  group.consumer.max.session.timeout.ms: 600000
steps: [clock.advance: 1ms]
)";

template <class Request>
using ResponsePlace = std::shared_ptr<std::optional<Result<typename Request::Response>>>;

template <class Request>
asio::awaitable<void> call_into(client::ClusterClient& client, client::Address address,
                                Request request, ResponsePlace<Request> place) {
  const auto connection = co_await client.connection_to(address, client::Purpose::data, true);
  if (!connection) {
    place->emplace(connection.error());
    co_return;
  }
  auto response = co_await (*connection)->call(std::move(request));
  (*connection)->close();
  place->emplace(std::move(response));
}

template <class Request>
Result<typename Request::Response> call_at(Side& side, const client::Address& address,
                                           Request request) {
  auto place = std::make_shared<typename ResponsePlace<Request>::element_type>();
  side.start(call_into(side.client(), address, std::move(request), place));
  side.run_until([&place] { return place->has_value(); }, own_request_timeout);
  return place->value_or(Error{ErrorKind::cannot_connect, "broker 1 does not respond"});
}

}  // namespace

Result<std::unique_ptr<DegradedSide>> DegradedSide::open(scenario::WorldSource* source,
                                                         const std::string& release) {
  const scenario::ParsedScenario parsed = scenario::parse_scenario(
      "conform", fmt::format(degraded_cluster, to_milliseconds(degraded_session_timeout),
                             to_milliseconds(degraded_write_timeout)));
  if (!parsed.mistakes.empty())
    return invalid_argument(scenario::to_string("conform", parsed.mistakes.front()));
  scenario::RunOptions options;
  options.source = source;
  options.as_version = release;
  auto opened = scenario::open_world(parsed.scenario, parsed.scenario.variants.front(), options);
  if (!opened) return opened.error();
  return std::make_unique<DegradedSide>(std::move(*opened));
}

std::string DegradedSide::failure() const {
  return real_faults_ != nullptr ? real_faults_->unplanned_failure() : std::string();
}

bool DegradedSide::apply(BrokerFault fault) {
  std::optional<scenario::SimulatedFaults> simulated;
  scenario::FaultTarget& target =
      is_simulated() ? simulated.emplace(*world().cluster(), now()) : *real_faults_;
  switch (fault) {
    case BrokerFault::pause:
      return target.pause(failing_broker);
    case BrokerFault::resume:
      return target.resume(failing_broker);
    case BrokerFault::stop:
      return target.stop(failing_broker);
    case BrokerFault::restart:
      return target.restart(failing_broker);
    case BrokerFault::none:
      break;
  }
  return false;
}

void DegradedSide::change(BrokerFault fault) {
  // A new leader under min ISR keeps the high watermark that it had learned as a follower.
  if (fault == BrokerFault::stop) pass(degraded_write_timeout);
  apply(fault);
  world().settle();
  // Followers add new partitions to their next Fetch, after replica.fetch.wait.max.ms.
  pass(fault == BrokerFault::pause ? degraded_session_timeout : milliseconds(700));
  if (is_simulated()) pass(std::chrono::seconds(2));
  world().settle();
  find_leaders();
}

bool DegradedSide::find_leaders() {
  protocol::MetadataRequest request;
  request.topics.reset();
  const auto metadata = call_at(*this, world().bootstrap().front(), request);
  if (!metadata) return false;
  leaders_.clear();
  for (const auto& topic : metadata->topics)
    for (const auto& it : topic.partitions)
      if (it.partition_index == 0) leaders_[topic.name.value_or("")] = it.leader_id;
  return true;
}

std::optional<client::Address> DegradedSide::broker_for(const std::string& topic) {
  const auto found = leaders_.find(topic);
  const int broker = found == leaders_.end() ? 1 : std::max(found->second, 1);
  return world().bootstrap().at(static_cast<std::size_t>(broker - 1));
}

Result<void> DegradedSide::reset() {
  if (apply(BrokerFault::resume) || apply(BrokerFault::restart)) world().settle();
  for (const Instant end = now() + own_request_timeout; now() < end && !is_interrupted();) {
    if (find_leaders() && leaders_.empty()) {
      world().settle();
      return {};
    }
    protocol::DeleteTopicsRequest request;
    request.timeout_ms = 10'000;
    for (const auto& entry : leaders_) request.topics.emplace_back().name = entry.first;
    if (const auto deleted = call_at(*this, world().bootstrap().front(), request); !deleted)
      return deleted.error();
    pass(milliseconds(200));
  }
  return Error{ErrorKind::cannot_connect,
               is_interrupted() ? failure() : "the cluster does not delete its topics"};
}

}  // namespace fencepost::conform
