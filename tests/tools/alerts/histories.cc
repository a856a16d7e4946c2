// Plays a healthy history or an incident on a drawn cluster in virtual time, while the exporter
// runs. It prints the exporter's checks as JSON, which exporter_alerts.py judges.
//
// usage: alert_histories SEED EVENT MINUTES healthy|incident RESTART_MINUTE
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <nlohmann/json.hpp>

#include "client/consumer/reader.h"
#include "client/routing/admin_requests.h"
#include "client/routing/response_error.h"
#include "protocol/messages/alter_partition_reassignments.h"
#include "protocol/messages/create_partitions.h"
#include "protocol/messages/delete_groups.h"
#include "protocol/messages/delete_records.h"
#include "protocol/messages/incremental_alter_configs.h"
#include "tests/generated_cluster.h"
#include "tests/tools/alerts/exporter_process.h"
#include "tests/tools/alerts/monitor_acls.h"
#include "tests/tools/alerts/pipeline.h"
#include "tests/tools/incidents/incident.h"

namespace fencepost::tests {
namespace {

namespace txn = tools::txn;
using minibroker::security::ResourceType;
using std::chrono::minutes;
using std::chrono::seconds;

bool changes_acls(const std::string& event) {
  return event == "lost_permission" || event.starts_with("hidden_");
}

MonitorRights draw_rights(std::uint64_t seed, const std::string& event) {
  if (event == "lost_permission") return MonitorRights::all;
  if (event == "protected_topic") return MonitorRights::unprotected;
  return static_cast<MonitorRights>(
      std::max(0, static_cast<int>(Random(seed, "rights").below(5)) - 1));
}

// A rolling restart needs three replicas.
DrawnCluster draw_monitored_cluster(std::uint64_t seed, const std::string& event,
                                    MonitorRights rights) {
  Random random(seed, "monitored");
  DrawnCluster drawn = draw_cluster(seed, event == "reassignment" || random.below(4) == 0 ? 4 : 3);
  minibroker::ClusterSettings& settings = drawn.settings;
  settings.topics.push_back({"data", 2, 3});
  if (event == "under_min_isr") settings.topics.back().config["min.insync.replicas"] = "2";
  if (event == "dead_listener") settings.topics.push_back({"other", 1, 3});
  // A shorter timeout would end this incident by itself.
  if (event == "dead_producer" || event == "endless_transaction")
    settings.transaction_max_timeout = minutes(60);
  if (event.starts_with("expired_")) {
    settings.offsets_retention_minutes = 14;
    settings.offsets_retention_check_interval = seconds(30);
  }
  if (event.starts_with("share") || event == "expired_consumer_group") {
    settings.era = minibroker::era_4_4();
    drawn.quirks = {};
  }
  // This proxy forwards the request that it refuses, and a SASL listener takes no second one.
  drawn.quirks.garbles_version_refusal = false;
  settings.sasl.users["monitor"] = "secret";
  settings.authorizer.super_users.insert(minibroker::security::anonymous);
  settings.authorizer.allows_everyone_if_no_acl_found = rights == MonitorRights::unprotected;
  if (!drawn.acls.empty() || rights != MonitorRights::all || changes_acls(event))
    drawn.acls = monitor_acls(rights, random.below(3) == 0 || event == "share_window");
  if (event == "protected_topic") drawn.acls = with_protected_topic(drawn.acls, "data");
  return drawn;
}

// Kafka 2.8 lacks ListTransactions, and a proxy of that age hides it.
bool offers(const DrawnCluster& drawn, protocol::ApiKey key) {
  const auto cap = drawn.quirks.version_caps.find(key);
  return !drawn.settings.era.versions_of(key).is_empty() &&
         (cap == drawn.quirks.version_caps.end() || cap->second >= 0);
}

PipelinePlan draw_pipeline(Random& random, Duration timeout_max, bool is_healthy) {
  const auto seconds_of = [&random](const std::vector<int>& values) {
    return Duration(seconds(values[random.below(values.size())]));
  };
  PipelinePlan plan;
  plan.timeout = timeout_max;
  plan.commit_interval = is_healthy ? seconds_of({6, 60, 60, 240, 600}) : seconds_of({6, 20, 45});
  plan.commit_interval = std::min(plan.commit_interval, timeout_max * 2 / 3);
  plan.write_interval = seconds_of({4, 25, 600});
  if (plan.write_interval >= minutes(1) && plan.commit_interval >= seconds(20)) {
    plan.batch_records = random.below(2) == 0 ? 300 : 3;
    plan.record_bytes = random.below(2) == 0 ? 1000 : 10;
  }
  plan.has_old_timestamps = random.below(4) == 0;
  plan.changes_id = random.below(4) == 0;
  plan.offsets_interval = is_healthy ? seconds_of({5, 5, 60, 570}) : seconds_of({5, 30});
  plan.joins = random.below(3) > 0;
  return plan;
}

class MonitoredHistory : public LiveCluster {
 public:
  MonitoredHistory(const DrawnCluster& drawn, MonitorRights rights, bool is_healthy)
      : LiveCluster(start_cluster(drawn)),
        drawn_(drawn),
        rights_(rights),
        random_(drawn.settings.seed, "history"),
        pipeline_(*world,
                  draw_pipeline(random_, drawn.settings.transaction_max_timeout, is_healthy)) {
    for (const client::Address& it : world->bootstrap()) {
      servers_.push_back({it.host, scenario::sasl_port});
      brokers().set_advertised(static_cast<int>(servers_.size()), it.host, scenario::sasl_port,
                               scenario::sasl_listener);
    }
    options_.group = chance(3) ? "g" : "";
    options_.read_bytes_max = 64 << 20;
    options_.watch = seconds(chance(8) ? 30 : 4);
  }

  nlohmann::json play(const std::string& event, Duration length, Duration restart) {
    const bool never_commits = event == "poison_record" || event == "early_crash";
    if (never_commits) pipeline_.consumer_fate = ConsumerFate::freezes;
    if (never_commits || event == "dead_listener" || event == "frozen_consumer" ||
        event == "rejoining_consumer")
      pipeline_.plan.joins = true;
    pipeline_.plan.commits_position =
        event == "only_aborts" && Random(drawn_.settings.seed, "position").below(2) == 0;
    pipeline_.plan.has_consumer_protocol = event == "expired_consumer_group";
    if (event == "expired_after_reset") pipeline_.plan.joins = true;
    // A producer with a new id in each transaction leaves no sign of its commits.
    if (event == "rollbacks") pipeline_.plan.changes_id = false;
    if (event == "rollbacks")
      pipeline_.plan.commit_interval =
          std::min<Duration>(seconds(chance(2) ? 6 : 45), pipeline_.plan.timeout * 2 / 3);
    if (event == "rejoining_consumer") options_.watch = seconds(35);
    // The real exporter does not pause between checks, so it sees the top of every loop.
    if (event == "restart_loop") options_.watch = seconds(55);
    CHECK(run(client.refresh_metadata(std::nullopt)).ok());
    if (event.starts_with("share"))
      start_share_group();
    else
      start(pipeline_.consume());
    start(pipeline_.produce());
    pass(seconds(20 + random_.below(30)));
    if (chance(2)) peek();
    // With --group, it is an incomplete check when Kafka deletes the empty group.
    if (event == "early_crash" || event == "deleted_group" || event.starts_with("expired_"))
      options_.group.clear();
    if (event == "protected_topic") stop_consumer_after(minutes(2));
    // Only its state tells the exporter of a group that it may not see.
    exporter_.may_lose_state = rights_ == MonitorRights::all && !event.starts_with("hidden_") &&
                               !event.starts_with("expired_");
    start(exporter_.run(servers_, monitor_login(), &options_, &runs_));
    pass(seconds(90 + random_.below(60)));
    const Instant onset = now();
    exporter_.restart_time = onset + restart;
    events().at(event)();
    pass(onset + length - now());
    const PipelinePlan& plan = pipeline_.plan;
    const std::string story = fmt::format(
        "{}; commits every {} ms, writes {} x {} bytes every {} ms, old timestamps: {}, new ids: "
        "{}; "
        "offsets every {} ms, member: {}; --group '{}' --watch {}ms",
        to_string(drawn_), to_milliseconds(plan.commit_interval), plan.batch_records,
        plan.record_bytes, to_milliseconds(plan.write_interval), plan.has_old_timestamps,
        plan.changes_id, to_milliseconds(plan.offsets_interval), plan.joins, options_.group,
        to_milliseconds(options_.watch));
    return {{"story", story},
            {"onset_ms", to_timestamp(onset)},
            {"end_ms", to_timestamp(now())},
            {"commits", std::min(pipeline_.commits, pipeline_.offset_commits)},
            {"reads_configs",
             rights_ == MonitorRights::unprotected || drawn_.acls != monitor_acls(rights_, false)},
            {"has_acls", !drawn_.acls.empty()},
            {"rights", to_string(rights_)},
            {"lists_transactions", offers(drawn_, protocol::ApiKey::list_transactions)},
            {"changes_id", plan.changes_id},
            {"group", options_.group},
            {"records", record_fates()},
            {"runs", runs_}};
  }

 private:
  std::map<std::string, std::function<void()>> events() {
    return {
        {"steady", [] {}},
        {"share_steady", [] {}},
        {"rolling_restart", [this] { restart_each_broker(); }},
        {"reassignment", [this] { reassign_slowly(); }},
        {"spare_broker_down", [this] { fail(3); }},
        {"cluster_down",
         [this] {
           for (const int id : brokers().broker_ids()) fail(id);
         }},
        {"no_leader",
         [this] {
           strand({"data", 1}, {3});
         }},
        {"no_coordinator",
         [this] {
           strand({"__consumer_offsets",
                   brokers().coordinator_partition(client::CoordinatorType::group, "g")},
                  {3});
         }},
        {"under_min_isr",
         [this] {
           strand({"data", 1}, {1, 3});
         }},
        {"lost_marker", [this] { pipeline_.producer_fate = ProducerFate::loses_marker; }},
        {"dead_producer", [this] { pipeline_.producer_fate = ProducerFate::dies; }},
        {"endless_transaction", [this] { pipeline_.ends_transactions = false; }},
        {"poison_record", [] {}},
        {"crash_loop", [this] { crash_repeatedly(); }},
        {"frozen_consumer", [this] { pipeline_.consumer_fate = ConsumerFate::freezes; }},
        {"dead_consumer", [this] { pipeline_.consumer_fate = ConsumerFate::dies; }},
        {"rejoining_consumer", [this] { pipeline_.consumer_fate = ConsumerFate::rejoins; }},
        {"lost_permission",
         [this] {
           set_acls(*world, {drawn_.acls.begin(), drawn_.acls.end() - 1});
         }},
        {"share_window", [this] { abort_many_records(); }},
        {"early_crash", [this] { pipeline_.consumer_fate = ConsumerFate::dies; }},
        {"dead_listener", [this] { pipeline_.consumer_fate = ConsumerFate::leaves_topic; }},
        {"restart_loop", [this] { pipeline_.consumer_fate = ConsumerFate::rewinds; }},
        {"added_partition", [this] { add_partition(); }},
        {"recovery", [this] { freeze_for(minutes(16)); }},
        {"retention", [this] { delete_unread_records(); }},
        {"purging", [this] { delete_read_records(); }},
        {"hidden_group", [this] { hide_dead_consumer(ResourceType::group, "g"); }},
        {"hidden_topic", [this] { hide_dead_consumer(ResourceType::topic, "data"); }},
        {"deleted_group", [this] { delete_dead_consumer(); }},
        {"only_aborts", [this] { pipeline_.aborts = true; }},
        {"offset_beyond_end", [this] { let_log_pass_offset(); }},
        {"rollbacks", [this] { pipeline_.rollbacks = chance(2) ? 1 : 7; }},
        {"expired_offsets", [this] { freeze_and_stop(); }},
        {"expired_consumer_group", [this] { freeze_and_stop(); }},
        {"expired_after_reset", [this] { reset_stopped_consumer(); }},
        {"one_too_low", [this] { commit_too_low_until_idle(); }},
        {"protected_topic", [] {}},
    };
  }

  bool chance(std::uint64_t one_in) { return random_.below(one_in) == 0; }
  minibroker::Cluster& brokers() { return *world->cluster(); }

  // The member of a share group is no coroutine, so it reads here.
  void pass(Duration duration) {
    for (const Instant end = now() + duration; now() < end;) {
      world->advance(std::min<Duration>(end - now(), seconds(30)));
      if (sharer_.kind == GroupKind::consumer) continue;
      const std::size_t before = sharer_.received.size();
      sharer_.read_to_end(*this);
      for (const auto& it : sharer_.received) pipeline_.note_read(it.first, it.second);
      if (sharer_.received.size() > before) ++pipeline_.offset_commits;
    }
  }

  template <class Request>
  void administer(const Request& request) {
    CHECK(client::first_error(run(client.call_broker(1, request)).value()) ==
          protocol::ErrorCode::none);
  }

  void start_share_group() {
    sharer_.kind = GroupKind::share_committed;
    pipeline_.plan.batch_records = 1;
    protocol::IncrementalAlterConfigsRequest request;
    request.resources.push_back({static_cast<std::int8_t>(client::ConfigResource::group),
                                 "g",
                                 {{"share.auto.offset.reset", 0, "earliest", {}},
                                  {"share.isolation.level", 0, "read_committed", {}},
                                  {"share.partition.max.record.locks", 0, "100", {}}},
                                 {}});
    administer(request);
  }

  void abort_many_records() {
    const PipelinePlan usual = pipeline_.plan;
    const auto await_next_transaction = [this] {
      world->run_until([this, before = pipeline_.commits] { return pipeline_.commits > before; });
    };
    pipeline_.plan.commit_interval = seconds(10);
    await_next_transaction();
    pipeline_.aborts = true;
    pipeline_.plan.batch_records = 25;
    pipeline_.plan.record_bytes = 10;
    pipeline_.plan.write_interval = milliseconds(300);
    await_next_transaction();
    pipeline_.plan = usual;
    pipeline_.aborts = false;
  }

  // A console consumer leaves a group without members or offsets.
  void peek() {
    client::GroupMember member(client, {"peek", {"data"}, {}, seconds(30)});
    CHECK(run(member.join_group()).ok() && run(member.sync_group()).ok());
    CHECK(run(member.leave_group()).ok());
  }

  void add_partition() {
    protocol::CreatePartitionsRequest request;
    request.topics.push_back({"data", 3, std::nullopt, {}});
    request.timeout_ms = 30'000;
    CHECK(client::first_error(
              run(client.call_broker(drawn_.quirks.controller.value_or(1), request)).value()) ==
          protocol::ErrorCode::none);
    pass(seconds(10));
    pipeline_.partitions = 3;
  }

  void hide_dead_consumer(ResourceType type, const std::string& name) {
    pipeline_.consumer_fate = ConsumerFate::dies;
    pass(minutes(15));
    set_acls(*world, with_denial(drawn_.acls, type, name));
  }

  void delete_dead_consumer() {
    pipeline_.consumer_fate = ConsumerFate::dies;
    pass(minutes(16));
    protocol::DeleteGroupsRequest request;
    request.groups_names.emplace_back("g");
    const auto response =
        run(client.call_coordinator(client::CoordinatorType::group, "g", request));
    CHECK(client::first_error(response.value()) == protocol::ErrorCode::none);
  }

  // It returns when the consumer's session has expired.
  void stop_consumer_after(Duration duration) {
    pass(duration);
    pipeline_.consumer_fate = ConsumerFate::dies;
    pass(minutes(1));
  }

  // The last commit and the last member lie apart, and the type of the group says which counts.
  void freeze_and_stop() {
    pipeline_.consumer_fate = ConsumerFate::freezes;
    stop_consumer_after(minutes(pipeline_.plan.has_consumer_protocol ? 8 : 3));
  }

  // This commit does not postpone the expiry in a classic group.
  void reset_stopped_consumer() {
    stop_consumer_after({});
    pass(minutes(6));
    CHECK(run(pipeline_.move_offset(0, pipeline_.position(0) + 1)));
  }

  std::int64_t end_of_log() { return brokers().partition("data", 0, 0).value().high_watermark; }

  void let_log_pass_offset() {
    const std::int64_t before = end_of_log();
    stop_consumer_after({});
    const std::int64_t offset = end_of_log() + 2 * (end_of_log() - before) + 2;
    skipped_ = {pipeline_.position(0), offset};
    CHECK(run(pipeline_.move_offset(0, offset)));
    while (end_of_log() <= offset) pass(seconds(10));
    pass(seconds(100));
    pipeline_.consumer_fate = ConsumerFate::works;
    start(pipeline_.consume());
  }

  void commit_too_low_until_idle() {
    pipeline_.commits_too_low = true;
    pass(minutes(1));
    pipeline_.producer_fate = ProducerFate::finishes;
  }

  void freeze_for(Duration duration) {
    pipeline_.consumer_fate = ConsumerFate::freezes;
    pass(duration);
    pipeline_.consumer_fate = ConsumerFate::works;
  }

  void delete_before(std::int64_t offset) {
    protocol::DeleteRecordsRequest request;
    request.topics.push_back({"data", {{0, offset, {}}}, {}});
    request.timeout_ms = 30'000;
    CHECK(client::first_error(run(client.call_leader({"data", 0}, request)).value()) ==
          protocol::ErrorCode::none);
    skipped_.second = offset;
  }

  void delete_unread_records() {
    pipeline_.consumer_fate = ConsumerFate::freezes;
    pass(minutes(3));
    const std::int64_t end =
        run(client::list_ends_within(client, {"data", 0}, seconds(30))).value().last_stable_offset;
    pass(minutes(1));
    delete_before(end);
    freeze_for(seconds(70 + random_.below(100)));
  }

  // As Kafka Streams does with a repartition topic.
  void delete_read_records() {
    for (int turn = 0; turn < 12; ++turn) {
      pass(seconds(29));
      delete_before(pipeline_.position(0));
    }
  }

  [[nodiscard]] nlohmann::json record_fates() const {
    nlohmann::json fates = nlohmann::json::array();
    for (const auto& [index, records] : pipeline_.records)
      for (const auto& [offset, it] : records)
        fates.push_back({index, it.written_ms, it.committed_ms, it.read_ms,
                         index == 0 && offset >= skipped_.first && offset < skipped_.second});
    return fates;
  }

  void crash_repeatedly() {
    pipeline_.consumer_fate = ConsumerFate::freezes;
    for (int turn = 0; turn < 9; ++turn) {
      pipeline_.plan.joins = turn % 2 == 0;
      pass(seconds(100));
    }
  }

  void fail(int id) {
    if (chance(3))
      brokers().pause(id, now());
    else if (chance(2))
      brokers().crash(id, minibroker::sim::Unsynced::kept, now());
    else
      brokers().stop(id, now());
  }

  void reassign(const TopicPartition& partition, std::vector<std::int32_t> replicas) {
    protocol::AlterPartitionReassignmentsRequest request;
    request.topics.push_back(
        {partition.topic, {{partition.partition, std::move(replicas), {}}}, {}});
    administer(request);
  }

  void strand(const TopicPartition& partition, std::vector<std::int32_t> replicas) {
    reassign(partition, std::move(replicas));
    pass(seconds(10));
    fail(3);
  }

  void restart_each_broker() {
    const Duration downtime = seconds(chance(2) ? 30 : 200);
    const Instant end = now() + minutes(12);
    for (int turn = 0; now() < end; ++turn) {
      fail(1 + turn % drawn_.settings.broker_count);
      pass(downtime);
      brokers().resume(1 + turn % drawn_.settings.broker_count, now());
      brokers().restart(1 + turn % drawn_.settings.broker_count, now());
      pass(seconds(20 + random_.below(60)));
    }
  }

  // The new replica stays behind for long, as under a throttle.
  void reassign_slowly() {
    reassign({"data", 0}, {1, 2, 3});
    reassign({"data", 1}, {1, 2, 3});
    pass(seconds(10));
    brokers().stop(4, now());
    reassign({"data", 0}, {4, 2, 3});
    reassign({"data", 1}, {1, 4, 3});
    pass(minutes(12));
    brokers().restart(4, now());
  }

  static client::ClusterClientOptions monitor_login() {
    client::ClusterClientOptions login;
    login.connection.sasl.emplace().username = "monitor";
    login.connection.sasl->password = "secret";
    return login;
  }

  DrawnCluster drawn_;
  MonitorRights rights_;
  Random random_;
  Pipeline pipeline_;
  GroupReader sharer_;
  std::vector<client::Address> servers_;
  txn::GroupCheckOptions options_;
  ExporterProcess exporter_{*world, drawn_.settings.seed};
  std::pair<std::int64_t, std::int64_t> skipped_;  // these offsets of partition 0, or deleted
  nlohmann::json runs_;
};

}  // namespace
}  // namespace fencepost::tests

int main(int argc, char** argv) try {
  using namespace fencepost::tests;
  const std::vector<std::string> words(argv + 1, argv + argc);
  const std::string& event = words.at(1);
  const std::uint64_t seed = std::stoull(words.at(0));
  const MonitorRights rights = draw_rights(seed, event);
  MonitoredHistory history(draw_monitored_cluster(seed, event, rights), rights,
                           words.at(3) == "healthy");
  const minutes restart(std::stoi(words.at(4)));
  fmt::print("{}\n", history.play(event, minutes(std::stoi(words.at(2))), restart).dump());
  // The applications' coroutines never end, so their clients must not be destroyed.
  std::_Exit(std::fflush(stdout));
} catch (const std::exception& error) {
  std::fputs(error.what(), stderr);
  return 1;
}
