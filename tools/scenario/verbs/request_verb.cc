// Sends the request of a `request` step. The names in its fields say which broker gets it. The
// actor remembers nothing of the response.
#include "client/consumer/fetch_quota.h"
#include "protocol/messages/produce.h"
#include "tools/scenario/language/request/request_fields.h"
#include "tools/scenario/language/request/response_fields.h"
#include "tools/scenario/verbs/attempts.h"

namespace fencepost::scenario {

namespace {

using BrokerConnection = std::shared_ptr<client::Connection>;

bool goes_to_leader(ApiKey key) {
  constexpr std::array keys{ApiKey::produce,
                            ApiKey::fetch,
                            ApiKey::list_offsets,
                            ApiKey::delete_records,
                            ApiKey::offset_for_leader_epoch,
                            ApiKey::write_txn_markers,
                            ApiKey::describe_producers,
                            ApiKey::share_fetch,
                            ApiKey::share_acknowledge};
  return std::ranges::count(keys, key) != 0;
}

class RequestSender {
 public:
  explicit RequestSender(StepRun& run)
      : run_(run),
        api_(requested_api(*run.step)),
        outline_(run.step->request),
        cluster_(run.actor->client),
        setting_{.naming = *run.naming, .expected_errors = run.expected_errors} {}

  [[nodiscard]] int version() const { return setting_.version; }

  client::Task<ResponseFields> send(client::CallOptions options) {
    const Result<void> looked_up = co_await look_up_topics();
    if (!looked_up) co_return looked_up.error();
    const Result<BrokerConnection> broker = co_await connect(options);
    if (!broker) co_return broker.error();
    const Result<Frame> body = encode_for(**broker);
    if (!body) co_return body.error();
    // Only now, because the lookups may have the step's own API.
    if (!std::exchange(has_sent_, true)) arm_step_faults(*run_.step, *run_.actor);
    if (api_.key == ApiKey::produce) {
      auto request =
          protocol::Codec<protocol::ProduceRequest>::decode(body->flatten(), setting_.version);
      if (request->acks == 0) {
        const Result<void> sent =
            co_await broker.value()->post(std::move(*request), setting_.version);
        if (!sent) co_return sent.error();
        co_return ResponseFields();
      }
    }
    auto exchange = waits_for_quota()
                        ? client::exchange_past_quota(**broker, cluster_.clock(), step_retry_time,
                                                      api_.key, setting_.version, *body, options)
                        : broker.value()->exchange(api_.key, setting_.version, *body, options);
    const Result<SharedBytes> response = co_await std::move(exchange);
    if (!response) co_return response.error();
    Result<ResponseFields> fields = decode(*response);
    if (!fields || !fields->has_unknown_topic_ids) co_return fields;
    const auto all_topics = co_await cluster_.refresh_metadata(std::nullopt);
    co_return all_topics.ok() ? decode(*response) : fields;
  }

 private:
  // Only an existing cluster has quotas that the file has not set, and a step may be there to see
  // one.
  [[nodiscard]] bool waits_for_quota() const {
    if (run_.offer == nullptr || run_.step->retry == false) return false;
    const std::optional<Expectation>& expect = run_.step->expect;
    if (!expect) return true;
    const auto names_throttle = [](const Outcome& it) {
      return it.values.find("throttleTimeMs") != nullptr;
    };
    for (const auto& [variant, it] : expect->by_variant)
      if (names_throttle(it)) return false;
    return !expect->otherwise || !names_throttle(*expect->otherwise);
  }

  // Never from the cache: an earlier step may have deleted a topic and created it again.
  client::Task<void> look_up_topics() {
    const bool needs_leader = goes_to_leader(api_.key) && !run_.arguments().has("broker");
    if (outline_.topics.empty() || !(needs_leader || outline_.has_topic_ids))
      co_return Result<void>();
    std::vector<std::string> names;
    names.reserve(outline_.topics.size());
    for (const std::string& it : outline_.topics) names.push_back(run_.naming->real(it));
    const TopicPartition first{names.front(), outline_.partition.value_or(0)};
    const auto metadata = co_await cluster_.refresh_metadata(std::move(names));
    if (!metadata) co_return metadata.error();
    led_.reset();
    for (const auto& topic : metadata->topics) {
      if (!topic.topic_id.is_zero()) setting_.topic_ids[topic.name.value_or("")] = topic.topic_id;
      for (const auto& it : topic.partitions)
        if (needs_leader && topic.name == first.topic && it.partition_index == first.partition &&
            it.leader_id >= 0)
          led_ = first;
    }
    co_return Result<void>();
  }

  // About a partition without a leader, any broker answers with the error that a client would get.
  client::Task<BrokerConnection> connect(const client::CallOptions& options) {
    using protocol::CoordinatorType;
    if (const auto id = run_.arguments().integer("broker"))
      return named_broker(cluster_, static_cast<std::int32_t>(*id), options);
    if (outline_.broker) return named_broker(cluster_, *outline_.broker, options);
    if (led_) return cluster_.leader_of(*led_, options);
    const bool has_coordinator = !goes_to_leader(api_.key) && api_.key != ApiKey::find_coordinator;
    const auto coordinator = [&](CoordinatorType type, const std::string& key) {
      return cluster_.coordinator_of(type, key.empty() ? key : run_.naming->real(key), options);
    };
    if (const auto key = share_partition_key()) return coordinator(CoordinatorType::share, *key);
    if (has_coordinator && !outline_.groups.empty() && api_.key != ApiKey::add_offsets_to_txn)
      return coordinator(CoordinatorType::group, outline_.groups.front());
    if (has_coordinator && !outline_.transactional_ids.empty())
      return coordinator(CoordinatorType::transaction, outline_.transactional_ids.front());
    for (const ApiKey it :
         {ApiKey::create_topics, ApiKey::delete_topics, ApiKey::create_partitions})
      if (api_.key == it && run_.offer != nullptr) return client::controller_of(cluster_, options);
    return cluster_.any_connection(options);
  }

  // For the requests that brokers send to a share coordinator.
  [[nodiscard]] std::optional<std::string> share_partition_key() const {
    if (api_.key < ApiKey::initialize_share_group_state ||
        api_.key > ApiKey::read_share_group_state_summary || outline_.groups.empty() ||
        outline_.topics.empty())
      return std::nullopt;
    const auto id = setting_.topic_ids.find(run_.naming->real(outline_.topics.front()));
    if (id == setting_.topic_ids.end()) return std::nullopt;
    return outline_.groups.front() + ":" + to_string(id->second) + ":" +
           std::to_string(outline_.partition.value_or(0));
  }

  Result<Frame> encode_for(const client::Connection& broker) {
    const protocol::Versions wanted = outline_.versions;
    // An unstable version is used only if no other one will do.
    const bool is_open_ended = wanted.last == api_.versions().last && wanted.first < wanted.last;
    const Result<int> version =
        broker.choose_version(api_.key, is_open_ended ? std::nullopt : std::optional(wanted.last));
    if (!version) return version.error();
    if (*version < wanted.first)
      return Error{ErrorKind::unsupported_version, "the step needs " + std::string(api_.name) +
                                                       " version " + std::to_string(wanted.first) +
                                                       ", and the broker offers up to " +
                                                       std::to_string(*version)};
    setting_.version = *version;
    setting_.now_ms = to_timestamp(cluster_.clock().wall_time());
    return encode_fields(*run_.step, setting_);
  }

  Result<ResponseFields> decode(const SharedBytes& body) const {
    return decode_fields(api_, setting_.version, body, *run_.naming,
                         [this](const Uuid& id) { return cluster_.topic_name(id); });
  }

  StepRun& run_;
  const protocol::Api& api_;
  const RequestOutline& outline_;
  client::ClusterClient& cluster_;
  RequestSetting setting_;
  std::optional<TopicPartition> led_;  // the partition whose leader gets the request
  bool has_sent_ = false;
};

}  // namespace

asio::awaitable<void> send_any_request(StepRun& run) {
  RequestSender sender(run);
  const Call<ResponseFields> call = [&sender](client::CallOptions options) {
    return sender.send(options);
  };
  std::optional<ResponseFields> response = co_await attempt<ResponseFields>(run, call);
  if (!response) co_return;
  run.answer.values = std::move(response->values);
  run.answer.response_version = sender.version();
}

}  // namespace fencepost::scenario
