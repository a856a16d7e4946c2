#include "tools/probe/exporter/group_memory.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>

#include "client/admin/configs.h"
#include "client/admin/group_reading.h"
#include "client/routing/explained.h"
#include "protocol/base/text.h"
#include "tools/probe/exporter/vanished_offsets.h"

namespace fencepost::tools::txn {

namespace {

// A group whose coordinator moves can be missing from a listing that has no error.
constexpr std::int64_t absences_max = 3;
constexpr std::int64_t recent_loss_ms = 900'000;
constexpr std::int64_t removed_topic_ms = 900'000;
constexpr std::int64_t lost_sight_ms = 3'600'000;
constexpr std::int64_t expired_topic_ms = VanishedOffsets::default_retention_ms;
// Kafka soon deletes an empty group without offsets, so no operator can end this warning.
constexpr std::int64_t uncommitted_warning_ms = 3'600'000;

using TopicLags = std::span<const client::PartitionLag>;

void remove_topic(std::int64_t now_ms, TopicMemory& topic) {
  if (topic.is_removed()) return;
  topic = {.named_ms = now_ms, .is_progress_known = true, .lost_records = topic.lost_records};
}

void judge_knowledge(TopicLags lags, const CheckTime& time, TopicMemory& topic) {
  bool have_all_kept_up = true;
  bool is_paging = false;
  for (const client::PartitionLag& it : lags) {
    const PartitionMemory& partition = topic.partitions.at(it.partition.partition);
    if (topic.watched_since_ms < 0 || (!it.bounds && !partition.has_kept_up))
      topic.watched_since_ms = time.now_ms;
    have_all_kept_up = have_all_kept_up && partition.has_kept_up;
    is_paging = is_paging || partition.stall.severity == StallSeverity::critical;
  }
  topic.is_progress_known = topic.is_progress_known || have_all_kept_up || is_paging;
}

// A classic group's offsets expire after its last member has left, even if an operator has set them
// since. Those of a group that never had a member, a consumer group (KIP-848) or a streams group
// expire after their last commit, and those of a share group never.
void note_expiry_start(const client::GroupDescription& group, std::int64_t now_ms,
                       TopicMemory& topic) {
  if (!group.exists()) return;
  const bool follows_members = group.type == "classic" && !group.protocol_type.empty();
  if (group.type == "share" || (follows_members && group.has_members()))
    topic.alive_ms = now_ms;
  else if (!follows_members)
    topic.alive_ms = topic.moved_ms;
}

void observe_topic(const GroupCheck& check, TopicLags lags, const Uuid& id, const CheckTime& time,
                   TopicMemory& topic) {
  const std::string& name = lags.front().partition.topic;
  if (!id.is_zero()) {
    if (!topic.id.empty() && topic.id != to_string(id)) topic.partitions.clear();
    topic.id = to_string(id);
  }
  topic.absences = 0;
  topic.expired_ms = -1;
  const std::int64_t previous_check_ms = topic.named_ms;
  const bool is_named = check.named_topics.contains(name);
  TopicStanding& standing = topic.standing;
  const bool is_measured =
      std::ranges::any_of(lags, [](const auto& it) { return it.bounds.has_value(); });
  if (topic.is_removed() || (standing.has_offsets ? is_measured : is_named))
    topic.named_ms = time.now_ms;
  for (const client::PartitionLag& it : lags) {
    standing.has_offsets = standing.has_offsets || it.committed_offset;
    standing.is_given_up =
        !is_named && (standing.is_given_up || it.verdict == client::LagVerdict::unsubscribed);
  }
  const bool is_known = !topic.partitions.empty();
  for (const client::PartitionLag& it : lags) {
    const auto [entry, is_new] = topic.partitions.try_emplace(it.partition.partition);
    PartitionMemory& partition = entry->second;
    if (is_new) partition.owes_offset = is_known && !standing.is_given_up;
    const std::int64_t furthest = partition.furthest;
    if (it.bounds && it.bounds->last_stable_offset > partition.stable_end)
      topic.advanced_ms = time.now_ms;
    // By then, a stall that is older than this memory has become a finding again.
    if (topic.watched_since_ms >= 0 && it.bounds &&
        partition.stall.seen_ms - topic.watched_since_ms >= 2 * time.stalled_after_ms)
      partition.has_kept_up = true;
    if (partition.last_offset >= 0 && it.committed_offset > partition.last_offset)
      topic.moved_ms = previous_check_ms;
    const RecordLoss loss = partition.observe(check, it, standing, time);
    if (partition.furthest > furthest) {
      topic.advanced_ms = time.now_ms;
      if (it.verdict != client::LagVerdict::unsubscribed) standing.is_given_up = false;
    }
    topic.lost_records += loss.records;
    topic.recent_loss.add(loss);
    if (loss.records + loss.suspected > 0) topic.lost_ms = time.now_ms;
  }
  judge_knowledge(lags, time, topic);
  note_expiry_start(check.description, time.now_ms, topic);
}

// Nothing can be checked for a group that has left without a commit, so its records keep waiting.
void note_absence(const CheckTime& time, TopicMemory& topic) {
  ++topic.absences;
  for (auto& entry : topic.partitions) {
    PartitionMemory& it = entry.second;
    if (it.waiting == Waiting::nothing) continue;
    if (!topic.standing.has_offsets)
      it.stall.extend(time, StallCause::unknown, StallCause::no_committed_offset);
    else if (topic.expired_ms >= 0)
      it.stall.extend(time, StallCause::offsets_expired, std::nullopt);
  }
}

void note_unknown_topic(const GroupCheck& check, const CheckTime& time, GroupMemory& group) {
  group.has_shown_topics = group.has_shown_topics || !check.named_topics.empty() ||
                           !check.lag.partitions.empty() || check.lag.has_excluded_topics;
  const client::GroupDescription& it = check.description;
  if (group.has_shown_topics) {
    if (group.topics.contains(unknown_topic))
      remove_topic(time.now_ms, group.topics.at(unknown_topic));
  } else if (!check.lag.unlisted && reading_of(it) == client::GroupReading::former_members &&
             (it.type != "classic" || it.protocol_type == "consumer")) {
    TopicMemory& topic = group.topics[unknown_topic];
    topic.named_ms = time.now_ms;
    topic.partitions[-1].waiting = Waiting::unchecked_offsets;
  }
}

bool has_all_visible_topics(const GroupCheck& check) {
  return !check.lag.unlisted || (!is_retriable(*check.lag.unlisted) &&
                                 (check.lag.may_lack_hidden_topics || check.has_unknown_topics));
}

// The topics that the check has measured, or has failed to.
std::set<std::string> topics_in(const GroupCheck& check) {
  std::set<std::string> names;
  for (const client::PartitionLag& it : check.lag.partitions) names.insert(it.partition.topic);
  for (const client::PartitionProducers& it : check.lag.blocking.unchecked)
    names.insert(it.partition.topic);
  return names;
}

// A service that is retired loses its group and its ACLs together, which looks like a denial.
void forget_denied_topics(const GroupCheck& check, const CheckTime& time, GroupMemory& group) {
  std::set<std::string> denied;
  for (const client::PartitionProducers& it : check.lag.blocking.unchecked)
    if (it.failure && !is_retriable(*it.failure)) denied.insert(it.partition.topic);
  const bool is_group_denied =
      check.description.error_code == protocol::ErrorCode::group_authorization_failed;
  for (auto& [name, topic] : group.topics)
    if ((is_group_denied || denied.contains(name)) &&
        time.now_ms - topic.named_ms > lost_sight_ms &&
        std::ranges::all_of(topic.partitions, [](const auto& entry) {
          return entry.second.stall.severity != StallSeverity::critical;
        }))
      remove_topic(time.now_ms, topic);
}

void observe_group(const GroupCheck& check, const client::MetadataCache& metadata,
                   const CheckTime& time, GroupMemory& group) {
  const std::vector<client::PartitionLag>& lags = check.lag.partitions;  // sorted by topic
  for (auto first = lags.begin(), end = first; first != lags.end(); first = end) {
    const std::string& name = first->partition.topic;
    while (end != lags.end() && end->partition.topic == name) ++end;
    observe_topic(check, {first, end}, metadata.topic_id(name), time, group.topics[name]);
  }
  note_unknown_topic(check, time, group);
  forget_denied_topics(check, time, group);
  if (!has_all_visible_topics(check) && !is_gone(check.description)) return;
  const std::set<std::string> present = topics_in(check);
  for (auto& entry : group.topics)
    if (!present.contains(entry.first)) note_absence(time, entry.second);
}

// The records that waited in the last check that saw the topic.
std::int64_t backlog_of(const TopicMemory& topic) {
  std::int64_t records = 0;
  for (const auto& [index, it] : topic.partitions)
    if (it.waiting == Waiting::records && it.furthest >= 0)
      records += it.ledger.records_between(it.furthest, it.stable_end);
  return topic.standing.is_given_up ? 0 : records;
}

void judge_vanished_offsets(const GroupChecks& checks, const std::string& name,
                            TopicMemory& topic) {
  const std::int64_t backlog = checks.deleted_topics.contains(name) ? 0 : backlog_of(topic);
  const bool was_seen_alive = topic.alive_ms >= 0;
  const VanishedOffsets vanished{
      checks.now_ms - (was_seen_alive ? topic.alive_ms : topic.watched_since_ms), was_seen_alive,
      checks.offsets_retention_ms};
  const bool has_expired = topic.expired_ms >= 0;
  if (backlog > 0 && !has_expired && vanished.fate() == OffsetsFate::expired) {
    topic.expired_ms = checks.now_ms;
    for (auto& entry : topic.partitions) entry.second.note_vanished_offset();
    return;
  }
  if (backlog > 0 && has_expired && checks.now_ms - topic.expired_ms < expired_topic_ms) return;
  remove_topic(checks.now_ms, topic);
  if (backlog == 0 || (!has_expired && vanished.fate() == OffsetsFate::deleted)) return;
  topic.recent_loss = {.suspected = backlog, .is_skipped = true};
  topic.lost_ms = checks.now_ms;
}

void forget_old_topics(const GroupChecks& checks, const CheckTime& time, GroupMemory& group) {
  for (auto it = group.topics.begin(); it != group.topics.end();) {
    TopicMemory& topic = it->second;
    if (time.now_ms - topic.lost_ms > recent_loss_ms) topic.recent_loss = {};
    if (topic.standing.has_offsets && topic.absences >= absences_max)
      judge_vanished_offsets(checks, it->first, topic);
    else if (!topic.standing.has_offsets &&
             time.now_ms - topic.named_ms > time.stalled_after_ms + uncommitted_warning_ms)
      remove_topic(time.now_ms, topic);
    it = topic.is_removed() && time.now_ms - topic.named_ms > removed_topic_ms
             ? group.topics.erase(it)
             : std::next(it);
  }
}

TopicsByGroup topics_without_offsets(const GroupMemories& groups) {
  TopicsByGroup topics;
  for (const auto& group : groups)
    for (const auto& topic : group.second.topics)
      if (!topic.second.standing.has_offsets && topic.first != unknown_topic &&
          !topic.second.is_removed())
        topics[group.first].insert(topic.first);
  return topics;
}

// A coordinator silently leaves out the offsets of a topic that the user may no longer describe. So
// a known topic counts as gone only after a request by its name, and is otherwise a gap.
asio::awaitable<void> ask_for_missing_topics(client::ClusterClient& cluster,
                                             const GroupMemories* groups, GroupChecks* checks) {
  std::map<std::string, std::vector<GroupCheck*>> readers;
  for (GroupCheck& check : checks->groups) {
    const auto group = groups->find(check.description.group);
    if (group == groups->end() || !has_all_visible_topics(check)) continue;
    const std::set<std::string> present = topics_in(check);
    for (const auto& topic : group->second.topics)
      if (topic.second.has_been_seen() && !present.contains(topic.first))
        readers[topic.first].push_back(&check);
  }
  if (readers.empty()) co_return;
  std::vector<std::string> names;
  names.reserve(readers.size());
  for (const auto& entry : readers) names.push_back(entry.first);
  const auto metadata = co_await cluster.refresh_metadata(names);
  const auto add_gap = [&readers](const std::string& name, const Error& error) {
    for (GroupCheck* check : readers[name])
      check->lag.blocking.unchecked.push_back({{name, -1}, error, {}});
  };
  if (!metadata) {
    for (const std::string& name : names) add_gap(name, metadata.error());
    co_return;
  }
  for (const auto& topic : metadata->topics)
    if (const std::string name = topic.name.value_or("");
        topic.error_code == protocol::ErrorCode::topic_authorization_failed)
      add_gap(name, client::error_of("Metadata of " + name, topic.error_code));
}

// Asks what tells an expiry of offsets from a deletion, if a backlog has lost its offsets.
asio::awaitable<void> ask_about_vanished_offsets(client::ClusterClient& cluster,
                                                 const GroupMemories* groups, GroupChecks* checks) {
  std::map<std::string, std::string> ids;  // by topic
  for (const auto& group : *groups)
    for (const auto& [name, topic] : group.second.topics)
      if (topic.absences > 0 && backlog_of(topic) > 0) ids[name] = topic.id;
  if (ids.empty()) co_return;
  std::vector<std::string> names;
  names.reserve(ids.size());
  for (const auto& entry : ids) names.push_back(entry.first);
  const auto metadata = co_await cluster.refresh_metadata(names);
  if (!metadata || metadata->brokers.empty()) co_return;
  for (const auto& topic : metadata->topics) {
    const std::string name = topic.name.value_or("");
    if (client::is_missing(topic.error_code) ||
        (!topic.topic_id.is_zero() && to_string(topic.topic_id) != ids[name]))
      checks->deleted_topics.insert(name);
  }
  const std::string key = "offsets.retention.minutes";
  const std::string broker = std::to_string(metadata->brokers.front().node_id);
  const std::set<std::string> brokers{broker};
  const std::vector<std::string> keys{key};
  auto configs = co_await read_configs(cluster, client::ConfigResource::broker, brokers, keys);
  if (const auto minutes = parse_number<std::int32_t>(configs[broker][key]))
    checks->offsets_retention_ms = std::int64_t{60'000} * *minutes;
}

}  // namespace

bool TopicMemory::has_been_seen() const {
  return std::ranges::any_of(partitions,
                             [](const auto& entry) { return entry.second.stable_end >= 0; });
}

bool GroupMemory::has_seen_topics() const {
  return std::ranges::any_of(topics,
                             [](const auto& entry) { return entry.second.has_been_seen(); });
}

void forget_unwanted(const GroupCheckOptions& options, const StallLimits& limits,
                     std::int64_t now_ms, GroupMemories& groups) {
  for (auto& [name, group] : groups) {
    const bool is_wanted = options.group.empty()
                               ? !options.includes_group || options.includes_group(name)
                               : name == options.group;
    const std::int64_t limit_ms = to_milliseconds(limits.of(name).length);
    for (auto& topic : group.topics) {
      if (!is_wanted || (options.includes_topic && !options.includes_topic(topic.first)))
        remove_topic(now_ms, topic.second);
      for (auto& [index, partition] : topic.second.partitions)
        if (partition.stall.length_ms() < limit_ms) partition.stall.severity = StallSeverity::none;
    }
  }
}

void remember_check(const GroupChecks& checks, const client::MetadataCache& metadata,
                    const StallLimits& limits, GroupMemories& groups) {
  std::map<std::string, const GroupCheck*> listed;
  for (const GroupCheck& check : checks.groups) {
    listed[check.description.group] = &check;
    groups.try_emplace(check.description.group);
  }
  for (auto it = groups.begin(); it != groups.end();) {
    const StallLimit limit = limits.of(it->first);
    const CheckTime time{checks.now_ms, checks.ended, to_milliseconds(limit.length)};
    const bool is_missing = !listed.contains(it->first);
    const bool is_absent = checks.absent_groups.contains(it->first);
    const GroupCheck* check = is_missing ? nullptr : listed.at(it->first);
    const bool is_empty = check == nullptr
                              ? is_absent
                              : check->description.state == "Empty" || is_gone(check->description);
    if (limit.is_standby && is_empty)
      for (auto& topic : it->second.topics) remove_topic(time.now_ms, topic.second);
    else if (check != nullptr)
      observe_group(*check, metadata, time, it->second);
    if (is_absent)
      for (auto& topic : it->second.topics) note_absence(time, topic.second);
    forget_old_topics(checks, time, it->second);
    it = is_missing && it->second.topics.empty() ? groups.erase(it) : std::next(it);
  }
}

client::Task<void> check_and_remember(client::ClusterClient& cluster, GroupCheckOptions* options,
                                      const StallLimits* limits, GroupMemories* groups,
                                      GroupChecks* checks) {
  options->earlier_topics = topics_without_offsets(*groups);
  options->known_groups.clear();
  for (const auto& group : *groups)
    for (const auto& topic : group.second.topics)
      if (!topic.second.is_removed()) options->known_groups.insert(group.first);
  if (options->counted == nullptr) options->counted = std::make_shared<client::CountedLogs>();
  const Instant began = cluster.clock().now();
  const Result<void> result = co_await check_groups(cluster, options, checks);
  if (result.ok()) {
    co_await ask_for_missing_topics(cluster, groups, checks);
    co_await ask_about_vanished_offsets(cluster, groups, checks);
    remember_check(*checks, cluster.metadata(), *limits, *groups);
  } else {
    *checks = GroupChecks();
    checks->now_ms = to_timestamp(cluster.clock().wall_time());
  }
  checks->duration = cluster.clock().now() - began;
  co_return result;
}

}  // namespace fencepost::tools::txn
