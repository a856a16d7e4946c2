// `fencepost probe`: the state of a group and why its lag is what it is, the state of a
// transactional.id, and the open transactions of a partition.
#include "tools/commands/probe.h"

#include <fmt/format.h>

#include <memory>
#include <set>

#include "client/consumer/reader.h"
#include "client/group/range_assignor.h"
#include "client/routing/explained.h"
#include "client/routing/retry.h"
#include "client/transaction_admin.h"
#include "protocol/messages/consumer_group_describe.h"
#include "protocol/messages/describe_groups.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/table.h"
#include "tools/cli/topics.h"
#include "tools/scenario/parse/values.h"
#include "tools/txn/blocker_report.h"
#include "tools/txn/lag_report.h"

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
  bool is_json = false;
  bool is_prometheus = false;
  std::int64_t read_mib_max = client::GroupLagOptions().read_bytes_max >> 20;
};

struct Probe {
  Table table{{"Subject", "Fact", "Value"}, {}};
  client::GroupLagOptions members;
  std::optional<client::GroupLag> lag;
  int group_exit_code = exit_held;
  void add(const std::string& subject, const std::string& fact, std::string value) {
    table.rows.push_back({subject, fact, std::move(value)});
  }
};

std::string or_none(const std::optional<std::string>& text) {
  return text.value_or("-");
}

// Asks the group's coordinator, again while it moves or loads.
template <class Request>
Task<typename Request::Response> ask_coordinator(ClusterClient& cluster, std::string group,
                                                 Request request) {
  // A cluster that cannot be reached at all fails at once.
  const auto any = co_await cluster.any_connection();
  if (!any) co_return any.error();
  client::RetryPolicy policy;
  policy.time_max = cluster.options().connection.request_timeout;
  policy.repeat_unknown_outcome = true;
  client::Backoff backoff(policy, cluster.clock().now(), 0);
  while (true) {
    client::CallOptions call;
    call.fresh_lookup = backoff.needs_fresh_lookup();
    Request copy = request;
    Result<typename Request::Response> answer = co_await cluster.call_coordinator(
        client::CoordinatorType::group, group, std::move(copy), call);
    if (answer.ok() && answer->groups.empty()) co_return answer;
    const Instant now = cluster.clock().now();
    const std::optional<Instant> again = answer.ok()
                                             ? backoff.after(answer->groups.front().error_code, now)
                                             : backoff.after(answer.error(), now);
    if (!again.has_value()) co_return answer;
    co_await cluster.clock().sleep_until(*again);
  }
}

// Brokers before 4.0, and classic groups, answer neither; that is not an error here.
Task<bool> probe_consumer_group(ClusterClient& cluster, std::string group, Probe* probe) {
  protocol::ConsumerGroupDescribeRequest request;
  request.group_ids.push_back(group);
  Result<protocol::ConsumerGroupDescribeResponse> answer =
      co_await ask_coordinator(cluster, group, std::move(request));
  if (!answer && answer.error().kind == ErrorKind::unsupported_version) co_return false;
  if (!answer) co_return answer.error();
  if (answer->groups.empty() || answer->groups.front().error_code != ErrorCode::none)
    co_return false;
  const auto& described = answer->groups.front();
  const std::string subject = "group " + group;
  probe->add(subject, "protocol", "consumer");
  probe->add(subject, "state", described.group_state);
  probe->members.has_members = !described.members.empty();
  probe->members.is_assignment_known = described.group_state == "Stable";
  probe->add(subject, "group epoch", std::to_string(described.group_epoch));
  probe->add(subject, "assignment epoch", std::to_string(described.assignment_epoch));
  for (const auto& member : described.members)
    probe->add(subject, "member " + member.member_id,
               "epoch " + std::to_string(member.member_epoch) + ", instance " +
                   or_none(member.instance_id) + ", client " + member.client_id + " at " +
                   member.client_host);
  for (const auto& member : described.members)
    for (const auto& topic : member.assignment.topic_partitions)
      for (const std::int32_t index : topic.partitions)
        probe->members.assigned.insert({topic.topic_name, index});
  co_return true;
}

Task<bool> probe_classic_group(ClusterClient& cluster, std::string group, Probe* probe) {
  protocol::DescribeGroupsRequest request;
  request.groups.push_back(group);
  Result<protocol::DescribeGroupsResponse> answer =
      co_await ask_coordinator(cluster, group, std::move(request));
  if (!answer) co_return answer.error();
  const std::string subject = "group " + group;
  if (answer->groups.empty())
    co_return Error{ErrorKind::malformed, "the DescribeGroups response lacks " + group};
  const auto& described = answer->groups.front();
  if (described.error_code != ErrorCode::none) {
    probe->add(subject, "error", client::explained(described.error_code));
    co_return false;
  }
  probe->add(subject, "protocol",
             described.protocol_data.empty() ? "classic" : "classic, " + described.protocol_data);
  probe->add(subject, "state", described.group_state);
  probe->members.has_members = !described.members.empty();
  // No request tells the generation of a classic group.
  probe->add(subject, "generation", "known only to its members");
  for (const auto& member : described.members)
    probe->add(subject, "member " + member.member_id,
               "instance " + or_none(member.group_instance_id) + ", client " + member.client_id +
                   " at " + member.client_host);
  if (described.protocol_type == "consumer")
    for (const auto& member : described.members)
      if (const auto assigned = client::decode_assignment(member.member_assignment))
        probe->members.assigned.insert(assigned->begin(), assigned->end());
  probe->members.is_assignment_known =
      described.group_state == "Stable" && !probe->members.assigned.empty();
  co_return described.group_state != "Dead";
}

Task<bool> probe_transaction(ClusterClient& cluster, std::string transactional_id, Probe* probe) {
  Result<client::DescribedTransaction> described =
      co_await client::describe_transaction(cluster, transactional_id);
  if (!described) co_return described.error();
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
  co_return !is_open;
}

Task<bool> probe_partition(ClusterClient& cluster, TopicPartition partition, Probe* probe) {
  const Duration patience = cluster.options().connection.request_timeout;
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
  bool is_clear = true;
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

// Returns the exit code.
Task<int> probe_lag(ClusterClient& cluster, const ProbeOptions* options, Probe* probe) {
  probe->members.read_bytes_max = options->read_mib_max << 20;
  Result<client::GroupLag> lag =
      co_await client::measure_group_lag(cluster, options->group, probe->members);
  client::GroupLag& measured = probe->lag.emplace();
  if (lag.ok())
    measured = std::move(*lag);
  else
    measured.unlisted = lag.error();
  txn::add_lag_caveats(options->group, measured, probe->table);
  if (!options->is_prometheus) {
    Result<void> reported =
        co_await txn::report_blockers(cluster, &options->cluster, &measured, &probe->table);
    if (!reported) co_return reported.error();
  }
  co_return txn::lag_exit_code(measured);
}

Task<bool> probe_all(ClusterClient& cluster, const ProbeOptions* options, Probe* probe) {
  bool is_clear = true;
  if (!options->group.empty()) {
    Result<bool> is_consumer = co_await probe_consumer_group(cluster, options->group, probe);
    if (!is_consumer) co_return is_consumer.error();
    if (!*is_consumer) {
      Result<bool> is_known = co_await probe_classic_group(cluster, options->group, probe);
      if (!is_known) co_return is_known.error();
      is_clear = *is_known;
    }
    Result<int> exit_code = co_await probe_lag(cluster, options, probe);
    if (!exit_code) co_return exit_code.error();
    // Metrics have no row for the group's state, and a mistyped name must not look healthy.
    if (!is_clear && options->is_prometheus && probe->lag && !probe->lag->unlisted)
      probe->lag->unlisted = Error{ErrorKind::refused, "there is no group " + options->group};
    probe->group_exit_code = *exit_code;
  }
  if (!options->transactional_id.empty()) {
    Result<bool> is_ended = co_await probe_transaction(cluster, options->transactional_id, probe);
    if (!is_ended) co_return is_ended.error();
    is_clear = is_clear && *is_ended;
  }
  if (const auto partition = scenario::parse_partition(options->partition)) {
    Result<void> exists = co_await require_partition(cluster, *partition);
    if (!exists) co_return exists.error();
    Result<bool> is_stable = co_await probe_partition(cluster, *partition, probe);
    if (!is_stable) co_return is_stable.error();
    is_clear = is_clear && *is_stable;
  }
  co_return is_clear;
}

void print_probe(const ProbeOptions& options, const Probe& probe) {
  if (options.is_prometheus) {
    // An alert needs to see that a check failed, also when the cluster is unreachable.
    client::GroupLag failed;
    failed.unlisted = Error{ErrorKind::stalled, "the group could not be checked"};
    fmt::print("{}", txn::lag_metrics(options.group, probe.lag.value_or(failed)));
    if (!probe.lag) return;
    for (const Error& gap : txn::lag_gaps(*probe.lag)) complain("fencepost probe: {}\n", gap.text);
    return;
  }
  if (!probe.table.rows.empty())
    fmt::print("{}", options.is_json ? to_json_lines(probe.table) : to_text(probe.table));
  if (!probe.lag || probe.lag->partitions.empty()) return;
  fmt::print("{}",
             options.is_json ? txn::lag_json_lines(*probe.lag) : "\n" + txn::lag_text(*probe.lag));
}

int run(const ProbeOptions& options) {
  const bool is_partition_wrong =
      !options.partition.empty() && !scenario::parse_partition(options.partition);
  if (is_partition_wrong)
    return report_error("probe",
                        invalid_argument("'" + options.partition + "' is not TOPIC-PARTITION"));
  if (options.group.empty() && options.transactional_id.empty() && options.partition.empty())
    return report_error("probe",
                        invalid_argument("give --group, --transactional-id or --partition"));
  Result<std::unique_ptr<ClusterCommand>> command = ClusterCommand::make(options.cluster);
  if (!command) return report_error("probe", command.error());
  Probe probe;
  std::optional<Result<bool>> is_clear =
      (*command)->run(probe_all((*command)->cluster(), &options, &probe));
  print_probe(options, probe);
  if (!is_clear) return exit_unreachable;
  if (!is_clear->ok()) return report_error("probe", is_clear->error());
  return **is_clear ? probe.group_exit_code : exit_not_held;
}

}  // namespace

void add_probe(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ProbeOptions>();
  CLI::App* probe =
      app.add_subcommand("probe",
                         "Explain a group's lag, or show a transactional.id or a partition; exit "
                         "code 1 if something is blocked, open, missing or could not be checked");
  options->cluster.add_to(*probe);
  CLI::Option* group = probe->add_option(
      "--group", options->group, "Explain the lag of this consumer group, and show what blocks it");
  probe->add_option("--transactional-id", options->transactional_id,
                    "Show the state of this transactional.id");
  probe->add_option("--partition", options->partition,
                    "Show the open transactions of this partition, such as state-0");
  probe->add_flag("--json", options->is_json, "Print one JSON object per line");
  probe
      ->add_flag("--prometheus", options->is_prometheus,
                 "Print the group's lag in the Prometheus text format")
      ->needs(group)
      ->excludes("--json")
      ->excludes("--transactional-id")
      ->excludes("--partition");
  probe
      ->add_option("--max-read-mib", options->read_mib_max,
                   "MiB to read for counting the group's lag; beyond that the counts are estimates")
      ->needs(group)
      ->check(CLI::Range(0, 1 << 20))
      ->capture_default_str();
  probe->callback([options, &exit_code] { exit_code = run(*options); });
}

}  // namespace fencepost::tools
