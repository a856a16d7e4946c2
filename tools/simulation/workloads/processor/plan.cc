#include "tools/simulation/workloads/processor/plan.h"

#include <fmt/format.h>
#include <algorithm>
#include <array>
#include <iterator>

#include "fencing/runtime/settings.h"
#include "minibroker/base/internal_topics.h"
#include "minibroker/faults/cut_points.h"
#include "protocol/base/text.h"
#include "tools/simulation/search/dice.h"
#include "tools/simulation/workloads/processor/races.h"

namespace fencepost::simulation {

namespace {

using protocol::ApiKey;
using std::chrono::seconds;

constexpr Duration session_timeout = seconds(3);

// The names under which this workload's report has always listed these faults.
std::string_view worker_fault_name(const Fault& fault) {
  switch (fault.kind) {
    case FaultKind::kill:
      return "worker killed";
    case FaultKind::terminate:
      return "worker stopped";
    case FaultKind::kill_all:
      return "all workers down";
    case FaultKind::freeze:
      return "worker paused";
    case FaultKind::cut_off:
      return "worker cut off";
    case FaultKind::shift_clock:
      return "clock behind";
    case FaultKind::freeze_broker:
      return "broker paused";
    case FaultKind::lose_tail:
      return fault.topic == input_topic ? "input tail lost" : "snapshot tail lost";
    default:
      return name_of(fault.kind);
  }
}

// In the order of their enumerations.
constexpr std::array bad_record_policy_names{"stop", "pause", "skip", "dead_letter"};
constexpr std::array epilogue_texts{"",
                                    ", a final restart",
                                    ", long idleness",
                                    ", a start without a coordinator",
                                    ", a start behind an open transaction",
                                    ", a start from an old offset",
                                    ", a long stop"};

ApiKey draw_trigger(Dice& dice, const Plan& plan) {
  const bool is_classic = plan.protocol != "consumer";
  const auto group = [is_classic](ApiKey key) {
    return is_classic ? key : ApiKey::consumer_group_heartbeat;
  };
  return dice.pick(std::array{
      ApiKey::produce, ApiKey::produce, ApiKey::produce, ApiKey::end_txn, ApiKey::end_txn,
      ApiKey::end_txn, ApiKey::txn_offset_commit, ApiKey::txn_offset_commit,
      plan.era.bumps_epoch_at_end() ? ApiKey::txn_offset_commit : ApiKey::add_partitions_to_txn,
      ApiKey::init_producer_id, ApiKey::offset_fetch, ApiKey::list_offsets, ApiKey::fetch,
      group(ApiKey::join_group), group(ApiKey::sync_group), group(ApiKey::heartbeat)});
}

Fault aim_fault(Dice& dice, const Plan& plan, FaultKind kind) {
  Fault fault;
  fault.kind = kind;
  fault.start = milliseconds(dice.between(0, static_cast<int>(to_milliseconds(fault_window))));
  fault.duration =
      milliseconds(dice.one_in(3) ? dice.between(10, 2'000) : dice.between(2'000, 8'000));
  if (kind == FaultKind::isolate_broker) fault.duration *= 2;
  if (kind == FaultKind::kill_all) fault.duration = seconds(75);
  fault.process = worker_name(dice.between(0, plan.workers - 1));
  fault.broker = dice.between(1, broker_count);
  fault.topic = snapshot_topic;
  fault.partition = dice.between(0, plan.partitions - 1);
  fault.stays_down = true;
  if (kind == FaultKind::elect)
    fault.topic = dice.pick(std::array<std::string, 4>{snapshot_topic, input_topic,
                                                       minibroker::consumer_offsets_topic,
                                                       minibroker::transaction_state_topic});
  if (fault.topic.starts_with("__")) fault.partition = 0;
  if (kind <= FaultKind::cut_off ? kind != FaultKind::kill_all && dice.one_in(2)
                                 : kind <= FaultKind::error_response)
    fault.trigger = draw_trigger(dice, plan);
  if (kind == FaultKind::crash_broker && !dice.one_in(4))
    fault.cut_point = dice.pick(minibroker::sim::cut_points());
  return fault;
}

// Faults that are aimed at the requests of a flush, a takeover or a rebalance. Each seed uses a few
// kinds often. That reaches deeper states than every kind now and then.
std::vector<Fault> aim_faults(const Plan& plan) {
  using enum FaultKind;
  constexpr std::array kinds{freeze,
                             kill,
                             terminate,
                             cut_off,
                             hold_request,
                             hold_response,
                             lose_request,
                             lose_response,
                             duplicate_request,
                             error_response,
                             hold_markers,
                             crash_broker,
                             freeze_broker,
                             isolate_broker,
                             elect,
                             foreign_transaction};
  Dice dice(plan.seed, "faults");
  std::vector<FaultKind> mix{dice.pick(std::span(kinds).first(4))};
  for (int count = dice.between(1, 5); count > 0; --count) mix.push_back(dice.pick(kinds));
  std::vector<Fault> faults;
  for (int count = dice.between(3, 14); count > 0; --count)
    faults.push_back(aim_fault(dice, plan, dice.pick(mix)));
  // Some faults strike the same worker while it recovers from the one before.
  for (std::size_t i = 1; i < faults.size(); ++i) {
    if (!dice.one_in(3)) continue;
    faults[i].process = faults[i - 1].process;
    faults[i].start = faults[i - 1].start + milliseconds(dice.between(1, 500));
  }
  if (plan.expires_offsets) faults.push_back(aim_fault(dice, plan, kill_all));
  if (!plan.has_transactional_input && dice.one_in(10)) {
    const char* const topic = dice.one_in(3) ? snapshot_topic : input_topic;
    faults.emplace_back(aim_fault(dice, plan, lose_tail)).topic = topic;
  }
  std::ranges::stable_sort(faults, {}, &Fault::start);
  for (Fault& it : faults) {
    it.choice = dice.between(0, 9'999);
    const bool is_in_transaction = it.trigger == ApiKey::produce ||
                                   it.trigger == ApiKey::txn_offset_commit ||
                                   it.trigger == ApiKey::end_txn;
    if (is_in_transaction && !dice.one_in(3)) it.error = protocol::ErrorCode::unknown_server_error;
  }
  std::ranges::copy(draw_race(plan), std::back_inserter(faults));
  return faults;
}

minibroker::Era draw_era(Dice& dice, std::uint64_t seed) {
  // Fixed lists, so that a seed keeps its plan when an era is added.
  constexpr std::array releases{"2.8", "3.5", "3.9", "4.0", "4.1", "4.2", "4.3", "4.4"};
  constexpr std::array between{"3.6", "3.7", "3.8"};
  std::string_view release = dice.pick(releases);
  if (Dice finer(seed, "release"); release.starts_with("3.") && finer.one_in(2))
    release = finer.pick(between);
  return minibroker::find_era(release).value();
}

// Needs the settings of the input and snapshot topics.
void add_condition_settings(const Plan& plan, minibroker::ClusterSettings& settings) {
  std::map<std::string, std::string> limit;
  if (plan.has_small_messages) limit["max.message.bytes"] = std::to_string(small_message_bytes);
  settings.topics.back().config.insert(limit.begin(), limit.end());
  // Records may have any time, which must not delete them before the checkers have seen them.
  limit["retention.ms"] = settings.topics.front().config["retention.ms"] = "-1";
  for (const std::string& topic : plan.output_topics)
    settings.topics.push_back({topic, output_partitions, plan.replicas, limit});
  // The clients' clocks will jump ahead of the brokers'.
  if (plan.has_workload_timers)
    settings.broker_config["log.message.timestamp.after.max.ms"] = std::to_string(INT64_MAX);
  if (has_journal(plan))
    settings.topics.push_back({journal_topic, journal_partitions(plan), plan.replicas});
  if (plan.on_bad_record == fencing::BadRecordPolicy::dead_letter)
    settings.topics.push_back({dead_letter_topic, output_partitions, plan.replicas});
  if (has_fault(plan, FaultKind::retention))
    settings.log_initial_task_delay = settings.log_retention_check_interval = seconds(1);
  // Kafka keeps both for a week, and the least that it can be set to is a minute.
  if (plan.epilogue == Epilogue::idleness) {
    settings.offsets_retention_minutes = 1;
    settings.transactional_id_expiration = seconds(55);
    settings.offsets_retention_check_interval =
        settings.transaction_remove_expired_transaction_cleanup_interval = seconds(2);
  }
}

std::string describe_conditions(const Plan& plan) {
  std::string text;
  if (plan.has_output) text += plan.has_timers ? ", output and timers" : ", output";
  if (plan.time.is_event_time)
    text += fmt::format(" in event time (grace {} ms, confirmed by {} records)", plan.time.grace_ms,
                        plan.time.confirming_records);
  if (plan.has_small_messages) text += ", a small max.message.bytes";
  if (has_fault(plan, FaultKind::bad_record) || has_fault(plan, FaultKind::bad_timer))
    text += fmt::format(", on_bad_record={}",
                        bad_record_policy_names.at(static_cast<std::size_t>(plan.on_bad_record)));
  if (plan.mostly_looks_up) text += ", mostly lookups";
  if (plan.safety.on_added_partitions == fencing::AddedPartitions::warn)
    text += ", on_added_partitions=warn";
  if (plan.safety.on_missing_offset == fencing::OffsetReset::earliest)
    text += ", on_missing_offset=earliest";
  return text + epilogue_texts.at(static_cast<std::size_t>(plan.epilogue));
}

}  // namespace

bool has_fault(const Plan& plan, FaultKind kind, std::string_view topic) {
  return std::ranges::any_of(plan.faults, [&](const Fault& it) {
    return it.kind == kind && (topic.empty() || it.topic == topic);
  });
}

Plan draw_plan(std::uint64_t seed) {
  Dice dice(seed, "world");
  Plan plan;
  plan.seed = seed;
  plan.era = draw_era(dice, seed);
  plan.protocol = dice.one_in(2) ? "eager" : "cooperative";
  if (plan.era.group_version > 0 && dice.one_in(2)) plan.protocol = "consumer";
  plan.workers = dice.between(2, 3);
  plan.partitions = dice.between(1, 3);
  plan.has_static_members = dice.one_in(5);
  plan.has_hasty_leader = plan.protocol == "cooperative" && dice.one_in(2);
  Dice availability(seed, "availability");
  if (plan.protocol != "consumer" && !plan.has_hasty_leader && availability.one_in(2))
    plan.protocol = "handover";
  plan.has_eager_members = plan.protocol == "handover" && availability.one_in(3);
  plan.has_outages = availability.one_in(4);
  plan.has_transactional_input = dice.one_in(5);
  plan.has_small_fetches = dice.one_in(4);
  plan.compacts = dice.one_in(2);
  plan.expires_ids = dice.one_in(4);
  plan.expires_offsets = dice.one_in(25);
  plan.flush.interval = milliseconds(dice.pick(std::array{0, 100, 900}));
  plan.flush.keys_max = dice.one_in(4) ? 2 : 0;
  plan.flush.offset_interval = seconds(1);
  Dice steps(seed, "steps");
  plan.threads = steps.between(1, 3);
  plan.step_cost_max = milliseconds(steps.pick(std::array{0, 0, 0, 2, 60}));
  plan.has_small_budget = plan.has_small_fetches && steps.one_in(2);
  append_faults(plan, aim_faults(plan));
  if (plan.replicas > 1) plan.replicas = dice.between(2, broker_count);
  return plan;
}

void append_faults(Plan& plan, std::vector<Fault> faults) {
  for (Fault& it : faults) {
    it.number = plan.faults.empty() ? 1 : plan.faults.back().number + 1;
    // Replication is half the cost of a run, and only matters when a broker can fail.
    const bool fails_over = (it.kind >= FaultKind::crash_broker && it.kind <= FaultKind::outage) ||
                            it.kind == FaultKind::elect;
    if (fails_over && plan.replicas == 1) plan.replicas = broker_count;
    plan.has_sasl = plan.has_sasl || denies_access(it.kind);
    plan.faults.push_back(std::move(it));
  }
}

void select_faults(Plan& plan, const SimulationOptions& options) {
  if (options.faults)
    std::erase_if(plan.faults, [&options](const Fault& it) {
      return std::ranges::count(*options.faults, it.number) == 0;
    });
}

// Timeouts are seconds instead of Kafka's minutes, so that faults outlast them in a short run.
Script script_of(const Plan& plan) {
  Script script = draw_cluster(plan.seed);
  script.faults = plan.faults;
  for (int worker = 0; worker < plan.workers; ++worker)
    script.processes.push_back(worker_name(worker));
  // Kafka 4 refuses timestamps that are more than an hour ahead.
  script.clock_step = std::chrono::hours(2);
  script.provokes_defects = true;
  script.name_in_report = worker_fault_name;
  if (plan.has_sasl) require_logins(script);
  minibroker::ClusterSettings& settings = script.cluster;
  settings.era = plan.era;
  settings.latency = milliseconds(1);
  settings.min_insync_replicas = settings.transaction_state_log_min_isr = (plan.replicas + 1) / 2;
  settings.offsets_topic_replication_factor = settings.transaction_state_log_replication_factor =
      plan.replicas;
  settings.group_min_session_timeout = settings.group_consumer_session_timeout = session_timeout;
  settings.replica_lag_time_max = settings.request_timeout = broker_request_timeout;
  settings.replica_fetch_wait_max = seconds(1);
  std::map<std::string, std::string> config{{"cleanup.policy", "compact"}};
  if (plan.compacts) {
    settings.log_initial_task_delay = settings.log_cleaner_backoff = seconds(1);
    config.insert({{"segment.ms", "500"}, {"min.cleanable.dirty.ratio", "0.01"}});
    // Under a quota, a recovery may take longer than this.
    if (!plan.has_quotas) config["delete.retention.ms"] = "4000";
  }
  if (plan.expires_ids) {
    settings.transactional_id_expiration = settings.producer_id_expiration = seconds(4);
    settings.transaction_remove_expired_transaction_cleanup_interval = seconds(1);
    settings.producer_id_expiration_check_interval = seconds(1);
    // The brokers report the default, or an idle worker would keep its id alive.
    settings.broker_config["transactional.id.expiration.ms"] = "604800000";
  }
  if (plan.expires_offsets) {
    settings.offsets_retention_minutes = 1;
    settings.offsets_retention_check_interval = seconds(5);
  }
  settings.topics = {{input_topic, plan.partitions, plan.replicas},
                     {snapshot_topic, plan.partitions, plan.replicas, config}};
  add_condition_settings(plan, settings);
  return script;
}

fencing::ProcessorOptions processor_options(const Plan& plan, const Surroundings& around,
                                            const std::string& name) {
  fencing::ProcessorOptions options{
      .input = input_topic, .snapshots = snapshot_topic, .flush = plan.flush};
  options.settings = {"bootstrap.servers=" + join(around.servers, ","),
                      "client.id=" + name,
                      fmt::format("group.id={}", group_id),
                      fmt::format("session.timeout.ms={}", to_milliseconds(session_timeout)),
                      "max.poll.interval.ms=5000",
                      fmt::format("request.timeout.ms={}", to_milliseconds(worker_request_timeout)),
                      "delivery.timeout.ms=4000",
                      "transaction.timeout.ms=6000",
                      "fetch.max.wait.ms=700",
                      fmt::format("threads={}", plan.threads)};
  options.settings.insert(options.settings.end(), around.settings.begin(), around.settings.end());
  if (plan.has_small_budget) options.settings.emplace_back("buffer.memory=8000");
  fencing::add_protocol_settings(plan.protocol, options.settings);
  if (plan.has_static_members) options.settings.push_back("group.instance.id=" + name);
  if (plan.has_small_fetches)
    options.settings.insert(options.settings.end(),
                            {"max.partition.fetch.bytes=400", "batch.size=250",
                             fmt::format("fetch.max.bytes={}", small_fetch_bytes)});
  else if (plan.has_quotas)  // Kafka never serves a batch that exceeds a consumer's whole quota
    options.settings.emplace_back("batch.size=2000");
  if (plan.time.is_event_time)
    options.settings.insert(
        options.settings.end(),
        {"time.mode=event", "time.grace.ms=" + std::to_string(plan.time.grace_ms),
         "time.confirm.records=" + std::to_string(plan.time.confirming_records)});
  if (plan.worker_codec != protocol::CompressionType::none)
    options.settings.push_back("compression.type=" + std::string(to_string(plan.worker_codec)));
  if (plan.adds_partition) options.settings.emplace_back("metadata.max.age.ms=2000");
  if (plan.on_bad_record == fencing::BadRecordPolicy::dead_letter)
    options.dead_letters = dead_letter_topic;
  return options;
}

std::function<Duration()> step_cost(const Plan& plan, std::uint64_t process_seed) {
  const auto bound = static_cast<std::uint64_t>(plan.step_cost_max.count());
  if (bound == 0) return {};
  return [bound, random = Random(process_seed, "steps")]() mutable {
    return Duration(random.below(bound));
  };
}

std::string worker_name(int worker) {
  return fmt::format("worker-{}", worker);
}

std::string describe_world(const Plan& plan) {
  std::string text = fmt::format("Kafka {}, {} rebalances, {} workers, {} {}, flush interval {}",
                                 plan.era.name, plan.protocol, plan.workers, plan.partitions,
                                 plan.partitions == 1 ? "partition" : "partitions",
                                 in_seconds(plan.flush.interval));
  text += fmt::format(", replication factor {}", plan.replicas);
  if (plan.step_cost_max > Duration())
    text += fmt::format(", threads={}, folds of up to {}", plan.threads,
                        in_seconds(plan.step_cost_max));
  if (plan.has_small_budget) text += ", a small buffer.memory";
  if (plan.has_eager_members) text += ", some eager members";
  if (plan.has_outages) text += ", a dependency with outages";
  if (plan.has_static_members) text += ", static members";
  if (plan.has_hasty_leader) text += ", a leader that reassigns without waiting";
  if (plan.has_transactional_input) text += ", transactional input";
  if (plan.has_small_fetches) text += ", small fetches and batches";
  if (plan.has_sasl) text += ", SASL";
  if (plan.compacts) text += ", compaction";
  if (plan.expires_ids) text += ", id expiry";
  if (plan.expires_offsets) text += ", offset expiry";
  if (plan.input_codec != protocol::CompressionType::none)
    text += ", " + std::string(to_string(plan.input_codec)) + " input";
  if (plan.worker_codec != protocol::CompressionType::none)
    text += ", " + std::string(to_string(plan.worker_codec)) + " snapshots";
  return text + describe_conditions(plan);
}

}  // namespace fencepost::simulation
