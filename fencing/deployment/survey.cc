#include "fencing/deployment/survey.h"

#include <algorithm>

#include "client/admin/committed_offsets.h"
#include "client/admin/group_description.h"
#include "client/consumer/reader.h"
#include "client/routing/explained.h"
#include "fencing/deployment/unconnected_stages.h"
#include "fencing/runtime/settings.h"

namespace fencepost::fencing {

namespace {

using client::ClusterClient;
using client::Task;

constexpr std::string_view snapshot_topic_suffix = "-state";

// Only an error that may pass is worth another attempt.
template <class Value>
Result<void> store_if_known(const Result<Value>& result, std::optional<Value>& place) {
  if (result)
    place = *result;
  else if (is_retriable(result.error()))
    return result.error();
  return {};
}

FoundStage derived_stage(const Shape& shape, const StageShape& stage) {
  const std::string group = shape.group_of(stage.name);
  return {stage, group, group + std::string(snapshot_topic_suffix)};
}

bool may_show_work(const protocol::Record& snapshot) {
  for (const protocol::RecordHeader& it : snapshot.headers)
    if (it.key == position_header_name && it.value)
      if (const std::optional<PositionCopy> copy = PositionCopy::parse(it.value->text()))
        return GroupProgress{{{copy->offset, parse_committed_state(copy->metadata)}}}.has_read();
  return !is_position_record(snapshot);
}

// Whether the stage's snapshots show any work, or the state of any key of the application.
Task<bool> has_snapshots(ClusterClient& cluster, const FoundStage& stage, bool needs_state) {
  bool is_found = false;
  RecoveryOptions reading;
  if (!needs_state) reading.bound = RecoveryBound::last_stable_offset;
  reading.stall_timeout = cluster.options().connection.request_timeout;
  reading.shows_reserved_keys = !needs_state;
  reading.on_record_view = [&](const protocol::Record& it) {
    is_found |= needs_state ? it.value.has_value() : may_show_work(it);
  };
  reading.should_stop = [&is_found] { return is_found; };
  for (TopicPartition it{stage.snapshots, 0}; !is_found && it.partition < stage.snapshot_partitions;
       ++it.partition) {
    const Result<Recovery> read = co_await recover_snapshots(cluster, it, reading);
    if (!is_found && !read) co_return read.error();
  }
  co_return is_found;
}

// The topics of stages that `are_starting` must be visible.
Task<void> read_progress(ClusterClient& cluster, std::vector<FoundStage>& stages, bool are_starting,
                         ProgressReading wanted = {}) {
  std::set<std::string> names;
  for (const FoundStage& it : stages) names.insert({it.shape.input, it.snapshots});
  if (names.empty()) co_return Result<void>();
  std::vector<std::string> topics(names.begin(), names.end());
  const Result<protocol::MetadataResponse> metadata =
      co_await cluster.refresh_metadata(std::move(topics));
  if (!metadata) co_return metadata.error();
  for (const auto& it : metadata->topics) {
    if (it.error_code == protocol::ErrorCode::none || client::is_missing(it.error_code)) continue;
    const Error error = client::error_of("Metadata of " + it.name.value_or(""), it.error_code);
    if (are_starting || is_retriable(error)) co_return error;
    names.erase(it.name.value_or(""));
  }
  for (FoundStage& it : stages) {
    it.shape.partitions = cluster.partition_count(it.shape.input);
    it.shape.ids = {cluster.topic_id(it.shape.input), cluster.topic_id(it.snapshots)};
    it.snapshot_partitions = cluster.partition_count(it.snapshots);
    if (!names.contains(it.shape.input)) continue;
    const Result<GroupProgress> progress =
        co_await fetch_group_progress(cluster, it.group, it.shape.input, wanted);
    if (Result<void> stored = store_if_known(progress, it.progress); !stored) co_return stored;
    it.has_lost_offsets = false;
    if (!progress || progress->has_read() || progress->used_partitions() > 0) continue;
    // Offsets expire or are reset to 0, but the stage resumes after its snapshots.
    const Result<bool> found = co_await has_snapshots(cluster, it, false);
    if (!found && is_retriable(found.error())) co_return found.error();
    it.has_lost_offsets = found && *found;
  }
  co_return Result<void>();
}

Task<bool> has_members(ClusterClient& cluster, std::string group) {
  const Result<client::GroupDescription> described =
      co_await client::describe_group(cluster, group, std::string());
  if (!described) co_return described.error();
  const protocol::ErrorCode code = described->error_code;
  if (code != protocol::ErrorCode::none && code != protocol::ErrorCode::group_id_not_found)
    co_return client::error_of("DescribeGroups of " + group, code);
  co_return described->has_members();
}

// Begins at the start of the log if that is later.
Task<Recovery> read_from(ClusterClient& cluster, TopicPartition partition, std::int64_t offset,
                         RecoveryOptions reading) {
  const Result<std::int64_t> start = co_await client::list_offset_within(
      cluster, partition, client::earliest_timestamp, client::IsolationLevel::read_uncommitted,
      reading.stall_timeout, reading.should_stop);
  if (!start) co_return start.error();
  reading.start_offset = std::max(offset, *start);
  co_return co_await recover_snapshots(cluster, partition, reading);
}

// It reads to the high watermark as a recovery does, because a commit may still lack its markers.
Task<std::int64_t> count_unread(ClusterClient& cluster, FoundStage& stage,
                                const GroupProgress& progress, RecoveryOptions reading) {
  std::int64_t count = 0;
  reading.on_record_view = [&count, visit = reading.on_record_view](const protocol::Record& it) {
    if (is_watermark(it)) return;
    ++count;
    visit(it);
  };
  const std::function<bool()> should_stop = reading.should_stop;
  reading.should_stop = [&] { return count >= unread_records_max || should_stop(); };
  TopicPartition partition{stage.shape.input, 0};
  for (const GroupProgress::Partition& it : progress.partitions) {
    bool is_first = stage.shape.is_later();
    reading.on_progress = [&](const RecoveryProgress& start) {
      stage.has_lost_input |=
          std::exchange(is_first, false) && start.position > std::max<std::int64_t>(it.offset, 0);
    };
    const Result<Recovery> read = co_await read_from(cluster, partition, it.offset, reading);
    if (count >= unread_records_max) break;
    if (!read) co_return read.error();
    ++partition.partition;
  }
  co_return count;
}

// The groups whose snapshot topics have names that a stage could have. They may be anybody's.
Task<std::vector<FoundStage>> find_leftovers(ClusterClient& cluster, const Shape& shape) {
  const Result<protocol::MetadataResponse> metadata =
      co_await cluster.refresh_metadata(std::nullopt);
  if (!metadata) co_return metadata.error();
  const std::string prefix = shape.group_of("");
  std::vector<client::OffsetsQuery> queries;
  for (const auto& it : metadata->topics) {
    std::string group = it.name.value_or("");
    if (!group.ends_with(snapshot_topic_suffix)) continue;
    group.resize(group.size() - snapshot_topic_suffix.size());
    if (!group.starts_with(prefix) || shape.find(group.substr(prefix.size())) != nullptr) continue;
    queries.push_back({.group = group, .reads_committed_topics = true, .finds_unstable = false});
  }
  std::vector<FoundStage> stages;
  if (queries.empty()) co_return stages;
  const auto offsets = co_await client::fetch_offsets_of_groups(cluster, queries);
  if (!offsets) co_return offsets.error();
  for (std::size_t i = 0; i < queries.size(); ++i) {
    const Result<client::CommittedOffsets>& found = (*offsets)[i];
    if (!found && is_retriable(found.error())) co_return found.error();
    if (!found) continue;
    const bool has_offsets = !found->offsets.empty();
    StageShape stage{queries[i].group.substr(prefix.size()),
                     has_offsets ? found->offsets.begin()->first.topic : queries[i].group};
    if (stage.input == queries[i].group) stage.after.emplace_back();  // its edges are unknown
    stages.push_back(derived_stage(shape, stage));
  }
  const Result<void> read = co_await read_progress(cluster, stages, false);
  if (!read) co_return read.error();
  co_return stages;
}

// The groups that have last sent watermarks to a later stage; none if its input is unreadable.
Task<std::set<std::string>> read_senders(ClusterClient& cluster, const FoundStage& stage,
                                         RecoveryOptions reading) {
  constexpr std::int64_t tail_offsets = 1'000;
  std::set<std::string> senders;
  if (!stage.shape.is_later() || stage.shape.partitions == 0) co_return senders;
  reading.on_record_view = [&senders](const protocol::Record& it) {
    if (const auto sent = is_watermark(it) ? WatermarkRecord::decode(it) : std::nullopt)
      senders.insert(sent->group);
  };
  const TopicPartition partition{stage.shape.input, 0};
  const Result<std::int64_t> end = co_await client::list_offset_within(
      cluster, partition, client::latest_timestamp, client::IsolationLevel::read_uncommitted,
      reading.stall_timeout, reading.should_stop);
  if (!end) co_return end.error();
  const Result<Recovery> read =
      co_await read_from(cluster, partition, *end - tail_offsets, reading);
  if (!read && is_retriable(read.error())) co_return read.error();
  co_return senders;
}

// The migration from a release without a record. A leftover is ours only if its stamp names this
// topology, or if watermarks connect it with our stages. Those that we have sent may be from before
// a change that is long past, so they count only beside a new stage.
Task<void> read_shapes_of_leftovers(ClusterClient& cluster, Survey& survey,
                                    const RecoveryOptions& reading) {
  const Shape shape = survey.shape();
  Result<std::vector<FoundStage>> stages = co_await find_leftovers(cluster, shape);
  if (!stages) co_return stages.error();
  read_earlier_shapes(survey, *stages);
  if (!survey.earlier.empty() || std::ranges::none_of(survey.stages, &FoundStage::has_run))
    co_return Result<void>();
  // A leftover without offsets was retired long ago, unless ours have expired too.
  if (std::ranges::none_of(survey.stages, &FoundStage::has_lost_offsets))
    std::erase_if(*stages, std::mem_fn(&FoundStage::has_lost_offsets));
  const bool has_leftovers = !stages->empty();
  stages->insert(stages->end(), survey.stages.begin(), survey.stages.end());
  const bool has_new = std::ranges::any_of(
      survey.stages, [](const FoundStage& it) { return it.progress && !it.has_run(); });
  std::map<std::string, std::set<std::string>> linked;
  for (const FoundStage& it : *stages) {
    if (!has_leftovers) break;
    const Result<std::set<std::string>> senders = co_await read_senders(cluster, it, reading);
    if (!senders) co_return senders.error();
    for (const std::string& sender : *senders) {
      linked[it.group].insert(sender);
      if (has_new) linked[sender].insert(it.group);
    }
  }
  std::vector<std::string> ours;
  ours.reserve(stages->size());
  for (const FoundStage& it : survey.stages) ours.push_back(it.group);
  for (std::size_t i = 0; i < ours.size(); ++i)
    for (const std::string& it : std::exchange(linked[ours[i]], {})) ours.push_back(it);
  Shape& inferred = survey.earlier.emplace_back(Shape{shape.name, {}, true});
  for (const FoundStage& it : *stages) {
    const bool is_leftover = shape.find(it.shape.name) == nullptr;
    if (is_leftover && std::ranges::count(ours, it.group) > 0) inferred.stages.push_back(it.shape);
    if (!is_leftover && it.has_run()) inferred.stages.push_back({it.shape.name, it.shape.input});
  }
  co_return Result<void>();
}

std::vector<FoundStage> gone_stages(const Survey& survey) {
  std::vector<FoundStage> gone;
  for (const Shape& shape : survey.earlier)
    for (const StageShape& stage : shape.stages) {
      const auto is_same = [&stage](const FoundStage& it) {
        return it.shape.name == stage.name && it.shape.input == stage.input;
      };
      if (std::ranges::none_of(survey.stages, is_same) && std::ranges::none_of(gone, is_same))
        gone.push_back(derived_stage(shape, stage));
    }
  return gone;
}

bool may_repartition(const Survey& survey, const FoundStage& stage) {
  return (!stage.keys() || (stage.shape.is_later() && stage.keys() == 0)) &&
         (survey.has_grown(stage) || survey.should_grow(stage));
}

// For a stage whose group this principal may not describe. Every takeover begins with a write to
// the snapshots, so a stage whose snapshot topic has never had a record has never run.
Task<void> rule_out_takeovers(ClusterClient& cluster, FoundStage& stage,
                              const RecoveryOptions& reading) {
  if (stage.progress || stage.snapshot_partitions == 0) co_return Result<void>();
  for (TopicPartition it{stage.snapshots, 0}; it.partition < stage.snapshot_partitions;
       ++it.partition) {
    const Result<std::int64_t> end = co_await client::list_offset_within(
        cluster, it, client::latest_timestamp, client::IsolationLevel::read_uncommitted,
        reading.stall_timeout, reading.should_stop);
    if (!end && is_retriable(end.error())) co_return end.error();
    if (!end || *end > 0) co_return Result<void>();
  }
  stage.progress.emplace().partitions.resize(static_cast<std::size_t>(stage.shape.partitions));
  stage.has_members = stage.has_members.value_or(false);
  co_return Result<void>();
}

// Takes the offsets that have expired from their copies, which needs a read of all snapshots.
Task<void> read_copied_offsets(ClusterClient& cluster, const FoundStage& stage,
                               GroupProgress& progress, RecoveryOptions reading) {
  reading.on_record_view = [](const protocol::Record&) {};
  TopicPartition snapshots{stage.snapshots, -1};
  for (GroupProgress::Partition& it : progress.partitions) {
    if (++snapshots.partition >= stage.snapshot_partitions || it.offset >= 0) continue;
    const Result<Recovery> read = co_await recover_snapshots(cluster, snapshots, reading);
    if (!read && is_retriable(read.error())) co_return read.error();
    const std::optional<PositionCopy> copy = PositionCopy::parse(read ? read->position_copy : "");
    if (copy && !is_recreated(parse_offset_metadata(copy->metadata).input, stage.shape.ids.input))
      it.offset = copy->offset;
  }
  co_return Result<void>();
}

// Its unread records, and whether it has state if its offsets do not tell.
Task<void> read_stakes(ClusterClient& cluster, const Survey& survey, FoundStage& stage,
                       RecoveryOptions reading) {
  if (!stage.progress || stage.unread) co_return Result<void>();
  GroupProgress progress = *stage.progress;
  Result<void> read;
  if (stage.has_lost_offsets)
    read = co_await read_copied_offsets(cluster, stage, progress, reading);
  if (!read) co_return read;
  std::set<std::uint32_t> dropped;
  for (const std::string& it : survey.dropped_sources(stage))
    dropped.insert(short_id(survey.earlier[0].group_of(it)));
  reading.on_record_view = [&](const protocol::Record& it) {
    const std::optional<RecordOrigin> origin = RecordOrigin::of(it);
    stage.has_unread_of_dropped |= origin && dropped.contains(origin->group);
  };
  const Result<std::int64_t> count = co_await count_unread(cluster, stage, progress, reading);
  if (Result<void> stored = store_if_known(count, stage.unread); !stored) co_return stored;
  stage.has_unread_of_dropped |= !dropped.empty() && stage.unread >= unread_records_max;
  // The offsets of an earlier release count each position record as a key.
  const std::optional<std::int64_t> keys = stage.keys();
  if (keys == 0 || keys > stage.snapshot_partitions || stage.snapshot_partitions == 0)
    co_return Result<void>();
  const Result<bool> has_state = co_await has_snapshots(cluster, stage, true);
  if (!has_state && is_retriable(has_state.error())) co_return has_state.error();
  stage.is_stateless = has_state && !*has_state;
  co_return Result<void>();
}

// The members come first. Once they are gone and their transactions have ended, the offsets and the
// logs are final.
Task<void> read_details(ClusterClient& cluster, Survey& survey, const RecoveryOptions& reading) {
  for (auto* stages : {&survey.gone, &survey.stages})
    for (FoundStage& it : *stages) {
      const Result<bool> found = co_await has_members(cluster, it.group);
      if (Result<void> stored = store_if_known(found, it.has_members); !stored) co_return stored;
    }
  const ProgressReading wanted{.is_stable = !survey.is_any_running()};
  Result<void> read = co_await read_progress(cluster, survey.gone, false, wanted);
  if (read) read = co_await read_progress(cluster, survey.stages, true, wanted);
  for (FoundStage& it : survey.gone) {
    if (read) read = co_await rule_out_takeovers(cluster, it, reading);
    if (read && survey.is_absent(it) && (!it.keys() || (it.shape.is_later() && it.keys() == 0)))
      read = co_await read_stakes(cluster, survey, it, reading);
  }
  if (!read) co_return read;
  set_unconnected_stages_aside(survey);
  for (auto* stages : {&survey.gone, &survey.stages})
    for (FoundStage& it : *stages)
      if (read && (stages == &survey.gone || may_repartition(survey, it) ||
                   survey.rerouted_from(it) != nullptr || !survey.dropped_sources(it).empty()))
        read = co_await read_stakes(cluster, survey, it, reading);
  co_return read;
}

}  // namespace

Result<Survey> declared_survey(const Topology& topology) {
  const Result<std::vector<Stage>> stages = stages_of(topology);
  if (!stages) return stages.error();
  Survey survey{.name = topology.name, .partitions = topology.partitions};
  for (std::size_t i = 0; i < stages->size(); ++i) {
    const ProcessorOptions& options = (*stages)[i].options;
    PartitionTaskOptions task;
    if (const Result<void> read = resolve_steps(options, task); !read) return read.error();
    FoundStage stage{{topology.stages[i].name, options.input, topology.stages[i].after},
                     task.owner.group_id,
                     options.snapshots};
    stage.shape.adoption = task.owner.adoption;
    stage.starts_at_end = task.owner.starts_at_end;
    stage.accepts_added_partitions = task.owner.safety.on_added_partitions == AddedPartitions::warn;
    stage.accepts_data_loss = task.owner.safety.on_data_loss != OffsetReset::refuse;
    survey.stages.push_back(std::move(stage));
    survey.accepted.insert(task.accepted_changes.begin(), task.accepted_changes.end());
  }
  return survey;
}

Task<Survey> survey_cluster(ClusterClient& cluster, Survey declared,
                            const RecoveryOptions& reading) {
  Survey survey = std::move(declared);
  Result<void> read = co_await read_progress(cluster, survey.stages, true);
  if (!read) co_return read.error();
  read_earlier_shapes(survey, survey.stages);
  if (survey.earlier.empty()) read = co_await read_shapes_of_leftovers(cluster, survey, reading);
  if (!read) co_return read.error();
  survey.gone = gone_stages(survey);
  const auto needs_details = [&survey](const FoundStage& it) {
    return may_repartition(survey, it);
  };
  if (!survey.gone.empty() || survey.needs_stop() ||
      std::ranges::any_of(survey.stages, needs_details))
    read = co_await read_details(cluster, survey, reading);
  if (!read) co_return read.error();
  co_return survey;
}

}  // namespace fencepost::fencing
