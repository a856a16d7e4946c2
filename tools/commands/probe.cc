// `fencepost probe`: the state of groups and why their lag is what it is, the state of a
// transactional.id, and the open transactions of a partition.
#include "tools/commands/probe.h"

#include <fmt/format.h>

#include <memory>

#include "client/admin/transaction_admin.h"
#include "client/consumer/reader.h"
#include "client/network/system_clock.h"
#include "client/routing/explained.h"
#include "protocol/base/text.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/table.h"
#include "tools/cli/terminal.h"
#include "tools/probe/blocker_report.h"
#include "tools/probe/exporter/exporter.h"
#include "tools/probe/findings.h"
#include "tools/probe/group_report.h"
#include "tools/probe/group_summary.h"
#include "tools/probe/lag_report.h"
#include "tools/probe/next_step.h"
#include "tools/probe/probe_metrics.h"
#include "tools/scenario/language/values.h"
#include "tools/txn/replica_report.h"

namespace fencepost::tools {

namespace {

using client::ClusterClient;
using client::Task;
using protocol::ErrorCode;

struct ProbeOptions {
  ClusterOptions cluster;
  std::string group;
  std::string transactional_id;
  std::string partition;
  std::string watch;
  std::string abandoned_after;
  txn::NamePatterns groups;
  txn::NamePatterns topics;
  txn::ExporterOptions exporter;
  bool is_all_groups = false;
  bool is_json = false;
  bool is_prometheus = false;
  std::int64_t read_mib_max = client::GroupLagOptions().read_bytes_max >> 20;
};

struct Probe {
  Table table{{"Subject", "Fact", "Value"}, {}};
  txn::GroupCheckOptions group_options;
  std::optional<txn::GroupChecks> checks;  // once they are complete
  txn::ReplicaList replicas;               // the partitions that lack some
  void add(const std::string& subject, const std::string& fact, std::string value) {
    table.rows.push_back({subject, fact, std::move(value)});
  }
};

Task<bool> probe_transaction(ClusterClient& cluster, std::string transactional_id, Probe* probe) {
  const auto surveyed = co_await txn::survey_transaction(cluster, transactional_id);
  if (!surveyed) co_return surveyed.error();
  for (const auto& it : surveyed->log) probe->replicas.push_back(it);
  for (const auto& it : surveyed->partitions) probe->replicas.push_back(it);
  const client::DescribedTransaction* described = &surveyed->described;
  const std::string subject = "transactional.id " + transactional_id;
  const auto& state = described->state;
  if (state.error_code != ErrorCode::none) {
    probe->add(subject, "error", client::explained(state.error_code));
    co_return false;
  }
  probe->add(subject, "coordinator", std::to_string(described->coordinator_id));
  probe->add(subject, "state", state.transaction_state);
  probe->add(subject, "producer id", std::to_string(state.producer_id));
  probe->add(subject, "producer epoch", std::to_string(state.producer_epoch));
  probe->add(subject, "timeout", std::to_string(state.transaction_timeout_ms) + " ms");
  // The start of the last transaction stays after its end.
  const bool is_open =
      state.transaction_state == "Ongoing" || state.transaction_state.starts_with("Prepare");
  if (is_open && state.transaction_start_time_ms >= 0)
    probe->add(subject, "open for",
               std::to_string(to_timestamp(cluster.clock().wall_time()) -
                              state.transaction_start_time_ms) +
                   " ms");
  for (const auto& topic : state.topics)
    for (const std::int32_t partition : topic.partitions)
      probe->add(subject, "partition", topic.topic + "-" + std::to_string(partition));
  co_return !is_open && surveyed->log.empty();
}

Task<bool> probe_partition(ClusterClient& cluster, TopicPartition partition, Probe* probe) {
  const auto replicas = co_await txn::survey_partition(cluster, partition);
  if (!replicas) co_return replicas.error();
  if (replicas->state() != client::ReplicaState::in_sync) probe->replicas.push_back(*replicas);
  // A new leader does not tell its high watermark before enough replicas have caught up.
  const Duration patience = replicas->blocks_writes()
                                ? client::warning_grace
                                : cluster.options().connection.request_timeout;
  Result<client::PartitionEnds> ends =
      co_await client::list_ends_within(cluster, partition, patience);
  if (!ends) co_return ends.error();
  const std::string subject = to_string(partition);
  probe->add(subject, "high watermark", std::to_string(ends->high_watermark));
  probe->add(subject, "last stable offset", std::to_string(ends->last_stable_offset));
  std::vector<TopicPartition> partitions(1, partition);
  Result<std::vector<client::PartitionProducers>> producers =
      co_await client::describe_producers(cluster, std::move(partitions));
  if (!producers) co_return producers.error();
  // By these alone: the offsets above are of two requests, between which records may have come.
  bool is_clear = replicas->state() < client::ReplicaState::unknown;
  for (const client::PartitionProducers& it : *producers) {
    if (it.failure.has_value()) co_return *it.failure;
    for (const client::ActiveProducer& producer : it.producers) {
      const bool is_open = producer.current_txn_start_offset >= 0;
      is_clear = is_clear && !is_open;
      probe->add(
          subject, "producer " + std::to_string(producer.producer_id),
          "epoch " + std::to_string(producer.producer_epoch) +
              (is_open ? ", open since offset " + std::to_string(producer.current_txn_start_offset)
                       : ", nothing open"));
    }
  }
  co_return is_clear;
}

Task<void> probe_groups(ClusterClient& cluster, const ProbeOptions* options, Probe* probe) {
  txn::GroupChecks checks;
  Result<void> result = co_await txn::check_groups(cluster, &probe->group_options, &checks);
  if (!result) co_return result;
  txn::sort_worst_first(checks.groups);
  if (!options->is_prometheus)
    result = co_await txn::report_blockers(cluster, &options->cluster, &checks);
  if (!options->is_all_groups) {
    if (options->is_json) txn::add_group_facts(checks.groups.front(), probe->table);
    probe->replicas = checks.groups.front().replicas;
  }
  probe->checks = std::move(checks);
  co_return result;
}

Task<bool> probe_all(ClusterClient& cluster, const ProbeOptions* options, Probe* probe) {
  bool is_clear = true;
  if (!options->group.empty() || options->is_all_groups) {
    const Result<void> probed = co_await probe_groups(cluster, options, probe);
    if (!probed) co_return probed.error();
  }
  if (!options->transactional_id.empty()) {
    Result<bool> is_ended = co_await probe_transaction(cluster, options->transactional_id, probe);
    if (!is_ended) co_return is_ended.error();
    is_clear = is_clear && *is_ended;
  }
  if (const auto partition = scenario::parse_partition(options->partition)) {
    Result<bool> is_stable = co_await probe_partition(cluster, *partition, probe);
    if (!is_stable) co_return is_stable.error();
    is_clear = is_clear && *is_stable;
  }
  co_return is_clear;
}

// An alert needs to see that a check failed, whatever the reason is.
int report_probe_failure(const ProbeOptions& options, const Error& error) {
  if (options.is_prometheus)
    fmt::print("{}", txn::failed_probe_metrics(options.group, error,
                                               to_timestamp(client::SystemClock().wall_time())));
  return report_error("probe", error);
}

void print_probe_metrics(const ProbeOptions& options, const Probe& probe) {
  if (!probe.checks) return;
  fmt::print("{}", txn::probe_metrics(options.group, *probe.checks));
  for (const Error& gap : probe.checks->gaps) complain("fencepost probe: {}\n", gap.text);
  for (const txn::GroupCheck& check : probe.checks->groups)
    for (const Error& gap : txn::lag_gaps(check.lag))
      complain("fencepost probe: group {}: {}\n", check.description.group, gap.text);
}

void print_probe_json(const ProbeOptions& options, const Probe& probe) {
  fmt::print("{}{}", to_json_lines(probe.table),
             txn::replica_json_lines(probe.replicas, options.group));
  if (!probe.checks) return;
  const txn::GroupChecks& checks = *probe.checks;
  fmt::print("{}", options.is_all_groups
                       ? txn::all_groups_json_lines(checks)
                       : txn::lag_json_lines(checks.groups.front(), checks.now_ms));
}

std::string probe_text(const ProbeOptions& options, const Probe& probe) {
  const std::size_t width = output_terminal().width;
  std::vector<std::string> parts;
  Table facts;
  if (probe.checks && options.is_all_groups) {
    parts.push_back(txn::next_step_of_all(options.cluster, *probe.checks));
    parts.push_back(txn::all_groups_text(*probe.checks, width));
  } else if (probe.checks) {
    txn::GroupCheck check = probe.checks->groups.front();
    parts.push_back(txn::take_next_step(options.cluster, check));
    if (!check.lag.partitions.empty())
      parts.push_back(txn::lag_text(check, probe.checks->now_ms, width));
    txn::add_notable_facts(check, facts);
  }
  facts.rows.insert(facts.rows.end(), probe.table.rows.begin(), probe.table.rows.end());
  txn::add_replica_rows(probe.replicas, facts);
  parts.push_back(txn::facts_text(facts));
  std::erase(parts, "");
  return join(parts, "\n");
}

void print_probe(const ProbeOptions& options, const Probe& probe) {
  if (probe.checks && probe.checks->budget.has_stopped_a_read)
    complain("fencepost probe: {}\n", client::read_limit_reached().text);
  // As a failure, it would last for ever on a cluster that hides nothing.
  if (probe.checks)
    for (const Error& doubt : probe.checks->doubts()) complain("fencepost probe: {}\n", doubt.text);
  if (options.is_prometheus) return print_probe_metrics(options, probe);
  if (probe.checks && probe.checks->groups.empty() && probe.checks->gaps.empty())
    complain("fencepost probe: the cluster has no groups\n");
  if (options.is_json) return print_probe_json(options, probe);
  print_wrapped(probe_text(options, probe));
}

Result<txn::GroupCheckOptions> group_options_of(const ProbeOptions& options) {
  const Result<txn::NameFilter> groups = make_name_filter(options.groups);
  if (!groups) return groups.error();
  const Result<txn::NameFilter> topics = make_name_filter(options.topics);
  if (!topics) return topics.error();
  if (options.group.empty() && !options.is_all_groups) {
    if (*topics) return invalid_argument("a topic filter needs --group or --all-groups");
    if (options.is_prometheus || !options.watch.empty())
      return invalid_argument("--prometheus and --watch need --group or --all-groups");
    if (options.exporter.http) return invalid_argument("--http needs --group or --all-groups");
    if (options.transactional_id.empty() && options.partition.empty())
      return invalid_argument("give --all-groups, --group, --transactional-id or --partition");
  }
  txn::GroupCheckOptions checking{options.group, options.read_mib_max << 20};
  checking.includes_group = *groups;
  checking.includes_topic = *topics;
  if (!options.abandoned_after.empty()) {
    const Result<Duration> abandoned_after = scenario::parse_duration(options.abandoned_after);
    if (!abandoned_after)
      return invalid_argument("--abandoned-after: " + abandoned_after.error().text);
    checking.abandoned_after = *abandoned_after;
  }
  if (options.watch.empty()) return checking;
  const Result<Duration> watch = scenario::parse_duration(options.watch);
  if (!watch) return invalid_argument("--watch: " + watch.error().text);
  if (*watch < std::chrono::seconds(1)) return invalid_argument("--watch has to be at least 1s");
  checking.watch = *watch;
  return checking;
}

int run(const ProbeOptions& options) {
  const bool is_partition_wrong =
      !options.partition.empty() && !scenario::parse_partition(options.partition);
  if (is_partition_wrong)
    return report_error("probe",
                        invalid_argument("'" + options.partition + "' is not TOPIC-PARTITION"));
  const Result<txn::GroupCheckOptions> group_options = group_options_of(options);
  if (!group_options) return report_probe_failure(options, group_options.error());
  Result<std::unique_ptr<ClusterCommand>> command = ClusterCommand::make(options.cluster);
  if (!command) return report_probe_failure(options, command.error());
  if (options.exporter.http) {
    const Result<void> served = txn::run_exporter(**command, options.exporter, *group_options);
    return served.ok() ? exit_held : report_error("probe", served.error());
  }
  Probe probe;
  probe.group_options = *group_options;
  Task<bool> task = probe_all((*command)->cluster(), &options, &probe);
  const std::optional<Result<bool>> is_clear =
      options.watch.empty() ? (*command)->run(std::move(task))
                            : (*command)->run_to_end(std::move(task), [&probe] {
                                probe.group_options.ends_watch = true;
                              });
  print_probe(options, probe);
  if (!is_clear) return report_probe_failure(options, {ErrorKind::closed, "interrupted"});
  if (!is_clear->ok()) return report_probe_failure(options, is_clear->error());
  if (!**is_clear) return exit_not_held;
  return probe.checks ? txn::groups_exit_code(*probe.checks) : exit_held;
}

void add_filter_options(CLI::App& probe, ProbeOptions& options) {
  const auto add = [&probe](const char* name, std::vector<std::string>& patterns,
                            const char* help) {
    return probe.add_option(name, patterns, help)->type_name("REGEX")->allow_extra_args(false);
  };
  add("--include-groups", options.groups.included, "Check only the groups whose whole name matches")
      ->needs("--all-groups");
  add("--exclude-groups", options.groups.excluded, "Leave out these groups")->needs("--all-groups");
  add("--include-topics", options.topics.included,
      "Check only the topics whose whole name matches");
  add("--exclude-topics", options.topics.excluded, "Leave out these topics");
  probe.add_option("--abandoned-after", options.abandoned_after,
                   "Report a group without members or commits as abandoned, and not as stuck, once "
                   "a record has waited for this long, such as 1d");
}

void add_exporter_options(CLI::App& probe, txn::ExporterOptions& options) {
  CLI::Option* http = probe.add_option_function<std::string>(
      "--http", [&options](const std::string& address) { options.http = address; },
      "Keep checking, and serve /metrics for Prometheus on [HOST:]PORT (default host: 127.0.0.1)");
  for (const char* it : {"--json", "--prometheus", "--transactional-id", "--partition"})
    http->excludes(it);
  probe
      .add_option("--state-file", options.state_file,
                  "Remember the groups' progress across restarts in this file")
      ->type_name("FILE")
      ->needs(http);
  probe
      .add_option("--stalled-after", options.stalled_after,
                  "Report records that have waited this long without progress (default: 10m). "
                  "Repeat it as REGEX=DURATION or REGEX=standby for groups that wait on purpose")
      ->type_name("[REGEX=]DURATION")
      ->allow_extra_args(false)
      ->needs(http);
  probe
      .add_flag("--per-partition", options.is_per_partition,
                "Also export the lag gauges of every partition")
      ->needs(http);
}

}  // namespace

void add_probe(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ProbeOptions>();
  CLI::App* probe = app.add_subcommand(
      "probe",
      "Explain the lag of groups, or show a transactional.id or a partition; exit "
      "code 1 if something is blocked, open, missing or could not be checked");
  options->cluster.add_to(*probe);
  CLI::Option* group =
      probe->add_option("--group", options->group,
                        "Explain the lag of this consumer or share group, and show what blocks it");
  probe->add_option("--transactional-id", options->transactional_id,
                    "Show the state of this transactional.id");
  probe->add_option("--partition", options->partition,
                    "Show the open transactions of this partition, such as state-0");
  probe
      ->add_flag("--all-groups", options->is_all_groups,
                 "Check every group, and list the worst first")
      ->excludes(group)
      ->excludes("--transactional-id")
      ->excludes("--partition");
  probe->add_option("--watch", options->watch,
                    "Sample the groups for this long, such as 30s, to tell stuck from slow or "
                    "rebalancing; Ctrl-C reports early");
  add_filter_options(*probe, *options);
  probe->add_flag("--json", options->is_json, "Print one JSON object per line");
  probe
      ->add_flag("--prometheus", options->is_prometheus,
                 "Print the lag, and whether an operator is needed, in the Prometheus text format")
      ->excludes("--json")
      ->excludes("--transactional-id")
      ->excludes("--partition");
  probe
      ->add_option("--max-read-mib", options->read_mib_max,
                   "MiB to read from all logs together; beyond that the counts are estimates")
      ->check(CLI::Range(0, 1 << 20))
      ->capture_default_str();
  add_exporter_options(*probe, options->exporter);
  probe->callback([options, &exit_code] {
    options->cluster.default_to_environment();
    exit_code = run(*options);
  });
}

}  // namespace fencepost::tools
