#include "fencing/runtime/settings.h"

#include <algorithm>
#include <iostream>

#include "client/settings/readers.h"
#include "fencing/runtime/policy_settings.h"
#include "fencing/steps/step_context.h"
#include "protocol/base/terminal_text.h"
#include "protocol/base/text.h"

namespace fencepost::fencing {

namespace {

Result<void> check_and_load(const ProcessorOptions& options, client::Settings& given) {
  if (options.input.empty() || options.snapshots.empty())
    return invalid_argument("a Processor needs an input topic and a snapshot topic");
  if (options.recovery_timeout && *options.recovery_timeout <= Duration())
    return invalid_argument("the recovery timeout must be longer than 0 s");
  return given.load(options.settings_file, options.settings, client::ClientRole::processor);
}

std::vector<std::string> read_names(client::SettingReader& reader, std::string_view key) {
  std::vector<std::string> names;
  for (const std::string& part : split_at(reader.text({key}), ','))
    if (!trimmed(part).empty() && std::ranges::count(names, trimmed(part)) == 0)
      names.emplace_back(trimmed(part));
  return names;
}

void read_stage_settings(const ProcessorOptions& options, client::SettingReader& reader,
                         PartitionTaskOptions& task) {
  TimePolicy& time = task.time;
  const std::string& group = task.owner.group_id = reader.text({"group.id"});
  time.upstream_groups = read_names(reader, "time.upstream.groups");
  time.downstream_topics = read_names(reader, "time.downstream.topics");
  time.downstream_groups = read_names(reader, "time.downstream.groups");
  for (const std::string& topic : time.downstream_topics)
    if (!is_writable_topic(topic) || topic == options.input || topic == options.snapshots)
      reader.reject("time.downstream.topics", "topics other than the input and the snapshot topic");
  if (time.has_downstream()) reader.require("group.id");
  if (std::ranges::count(time.upstream_groups, group) > 0)
    reader.reject("time.upstream.groups", "groups other than this Processor's own");
  for (const char* key : {"time.confirm.records", "time.idle.ms"})
    if (time.has_upstream() && reader.is_set(key))
      reader.fail(invalid_argument(
          key +
          std::string(" does not apply with time.upstream.groups; set it in the first stage")));
  for (const std::string& one : time.upstream_groups)
    if (std::ranges::count(time.upstream_groups, short_id(one), short_id) > 1)
      reader.reject("time.upstream.groups", "names with different hashes; rename " + one);
  time.is_ordered = reader.word("time.order") == "event";
  if (time.is_ordered && !time.has_upstream())
    reader.fail(invalid_argument(
        "time.order=event needs time.upstream.groups: only a later stage can sort its input"));
  if (time.is_ordered && (time.grace_ms > 0 || options.event_time))
    reader.fail(invalid_argument(
        (options.event_time ? "event_time" : "time.grace.ms") +
        std::string(" does not apply with time.order=event; set it in the first stage")));
}

void read_step_settings(const ProcessorOptions& options, client::SettingReader& reader,
                        PartitionTaskOptions& task) {
  if (reader.word("partitioner") != "murmur2_random")
    reader.reject(
        "partitioner",
        "murmur2_random for a Processor (set a record's partition to place it otherwise)");
  read_policies(options, reader, task);
  task.event_time = options.event_time;
  if (options.log) task.log = options.log;
  task.owner.input.topic = options.input;
  task.owner.snapshots.topic = options.snapshots;
  task.deployment = options.deployment;
  task.accepted_changes = read_names(reader, "deployment.accept");
  if (const std::string label = reader.text({"state.adopt"}); !label.empty())
    task.owner.adoption = short_id(label);
  TimePolicy& time = task.time;
  time.is_event_time = reader.word("time.mode") == "event";
  reader.read("time.grace.ms", time.grace_ms);
  reader.read("time.confirm.records", time.confirming_records);
  if (std::int32_t idle_ms = 0; reader.read("time.idle.ms", idle_ms)) time.idle_ms = idle_ms;
  read_stage_settings(options, reader, task);
  if (const std::string name = reader.word("input.partitioner"); !name.empty())
    std::erase_if(task.input_partitioners, [&name](const auto& it) { return it.name != name; });
  if (!time.is_event_time && (reader.is_set("time.grace.ms") || time.idle_ms || task.event_time ||
                              time.has_upstream() || time.has_downstream()))
    reader.reject("time.mode", "event to use the other time settings or event_time");
  if (task.on_timer && !reader.is_set("time.mode"))
    reader.fail(invalid_argument(
        "a Processor with a timer callback needs the setting time.mode. With time.mode=event, "
        "timers follow the records' timestamps, so a delayed input gives the same result. With "
        "time.mode=wall-clock, they follow this machine's clock, and can fire while a record that "
        "would cancel them is still on its way"));
}

// `task` has the application's callbacks.
Result<ProcessorSettings> resolve(const ProcessorOptions& options, PartitionTaskOptions task) {
  if (!task.fold && !task.context_fold) return invalid_argument("a Processor needs a fold");
  client::Settings given;
  if (Result<void> loaded = check_and_load(options, given); !loaded) return loaded.error();
  client::SettingReader reader(given, client::ClientRole::processor);
  ProcessorSettings settings;
  reader.require("bootstrap.servers");
  settings.bootstrap = read_bootstrap(reader);
  settings.client = read_cluster(reader);
  settings.transport = read_transport(reader);
  reader.require("group.id");
  client::GroupMembershipOptions& membership = settings.processor.membership;
  membership = read_membership(reader);
  membership.member.topics.push_back(options.input);
  membership.max_poll_interval =
      std::max(membership.member.rebalance_timeout, membership.member.session_timeout);
  reader.read("threads", settings.threads);
  settings.processor.fence = options.fence;
  task.before_commit = options.before_commit;
  task.recovery_timeout = options.recovery_timeout;
  task.source_in_value = options.source_in_value;
  task.flush = options.flush;
  read_step_settings(options, reader, task);
  task.fetcher = read_fetcher(reader);
  task.fetch_wait = std::max(task.fetcher.max_wait, milliseconds(1));
  PartitionOwnerOptions& owner = task.owner;
  owner.recovery.fetch_bytes_max = task.fetcher.partition_bytes_max;
  owner.transactional_id_prefix = reader.text({"transactional.id.prefix"});
  const client::TransactionalProducerOptions producer = read_producer(reader);
  owner.transaction_timeout = producer.transaction_timeout;
  owner.pipeline = producer.pipeline;
  // read_producer() has declined a smaller one.
  if (producer.buffered_bytes_max >= producer.pipeline.batch_bytes_max)
    task.uncommitted_bytes_max = producer.buffered_bytes_max;
  const client::OffsetReset reset = read_offset_reset(reader);
  if (reset == client::OffsetReset::none) reader.reject("auto.offset.reset", "earliest or latest");
  owner.starts_at_end = reset == client::OffsetReset::latest;
  reader.check_unread_keys();
  if (reader.error()) return *reader.error();
  for (const std::string& it : reader.warnings()) task.log(LogLevel::warning, it);
  settings.processor.task = std::move(task);
  return settings;
}

}  // namespace

void log_to_standard_error(LogLevel level, const std::string& line) {
  std::clog << (level == LogLevel::warning ? "warning: " : "") + escape_controls(line) + "\n";
}

Result<void> resolve_steps(const ProcessorOptions& options, PartitionTaskOptions& task) {
  client::Settings given;
  if (Result<void> loaded = check_and_load(options, given); !loaded) return loaded.error();
  client::SettingReader reader(given, client::ClientRole::processor);
  read_step_settings(options, reader, task);
  task.owner.starts_at_end = read_offset_reset(reader) == client::OffsetReset::latest;
  if (reader.error()) return *reader.error();
  return {};
}

Result<ProcessorSettings> resolve_settings(const ProcessorOptions& options, Fold fold) {
  PartitionTaskOptions task;
  task.fold = std::move(fold);
  return resolve(options, std::move(task));
}

Result<ProcessorSettings> resolve_settings(const ProcessorOptions& options, ContextFold fold,
                                           TimerCallback on_timer) {
  PartitionTaskOptions task;
  task.context_fold = std::move(fold);
  task.on_timer = std::move(on_timer);
  return resolve(options, std::move(task));
}

}  // namespace fencepost::fencing
