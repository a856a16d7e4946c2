#include "tools/probe/group_check.h"

#include <algorithm>
#include <utility>

#include "client/admin/group_reading.h"
#include "client/admin/group_sample.h"
#include "client/admin/partitions.h"
#include "client/routing/explained.h"
#include "tools/probe/abort_verdict.h"
#include "tools/probe/aborting_producers.h"
#include "tools/probe/group_watch.h"
#include "tools/probe/replica_verdict.h"
#include "tools/txn/replica_report.h"

namespace fencepost::tools::txn {

namespace {

// Surveys the coordinators' logs, and the topics of the groups that have been checked so far.
client::Task<void> survey_group_replicas(client::ClusterClient& cluster, GroupChecks* checks) {
  std::set<std::string> names;
  names.insert(client::offsets_log_topic);
  names.insert(client::transaction_log_topic);
  names.insert(client::share_log_topic);
  for (const GroupCheck& check : checks->groups) {
    names.insert(check.description.topics.begin(), check.description.topics.end());
    for (const client::PartitionLag& it : check.lag.partitions) names.insert(it.partition.topic);
  }
  const std::vector<std::string> topics(names.begin(), names.end());
  auto survey = co_await client::survey_replicas(cluster, topics, checks->survey.silent_brokers);
  if (!survey) co_return survey.error();
  checks->survey = std::move(*survey);
  co_return Result<void>();
}

// Runs before any request that would wait for a failed broker.
client::Task<void> survey_coordinators(client::ClusterClient& cluster, GroupChecks* checks) {
  const auto silent = co_await client::find_silent_brokers(cluster);
  if (!silent) co_return silent.error();
  checks->survey.silent_brokers = *silent;
  co_return co_await survey_group_replicas(cluster, checks);
}

// The offsets of a share group come from many brokers, and which ones is not known beforehand.
void note_missing_replicas(const client::ReplicaSurvey& survey, std::vector<CheckedGroup>& groups) {
  const bool is_degraded = std::ranges::any_of(survey.partitions, [](const auto& entry) {
    return entry.second.state() != client::ReplicaState::in_sync;
  });
  for (CheckedGroup& it : groups) {
    const auto* log = survey.log_of(client::offsets_log_topic, it.description.group);
    it.lacks_replicas =
        it.description.type == "share" ? is_degraded : log != nullptr && log->blocks_writes();
  }
}

bool has_unknown_topics(const client::GroupDescription& group, const client::GroupLag& lag) {
  return !lag.unlisted && reading_of(group) == client::GroupReading::hidden_subscription &&
         lag.partitions.empty() && !lag.has_excluded_topics;
}

// Why the partitions of a group are not known, although its offsets could be fetched.
std::optional<Error> why_unlisted(const client::GroupDescription& group,
                                  const client::GroupLag& lag) {
  if (is_gone(group)) return Error{ErrorKind::refused, "there is no group " + group.group};
  if (group.error_code == protocol::ErrorCode::topic_authorization_failed)
    return Error{ErrorKind::refused,
                 "the group cannot be described (TOPIC_AUTHORIZATION_FAILED); grant this user "
                 "DESCRIBE on all topics of its members"};
  if (!group.exists())
    return client::error_of("DescribeGroups of " + group.group, group.error_code);
  if (has_unknown_topics(group, lag))
    return Error{ErrorKind::refused,
                 "the group has committed no offset, and its assignment is not known"};
  return lag.unlisted;
}

client::GroupActivity activity_of(const CheckedGroup& group, const client::GroupLag& lag) {
  if (group.had_members) return client::GroupActivity::some;
  if (group.points.empty()) return client::GroupActivity::not_watched;
  for (const auto& [partition, points] : group.points)
    for (const client::OffsetPoint& it : points)
      if (it.committed_offset != points.front().committed_offset)
        return client::GroupActivity::some;
  for (const client::PartitionLag& it : lag.partitions)
    if (it.committed_offset &&
        (!group.points.contains(it.partition) ||
         group.points.at(it.partition).back().committed_offset != it.committed_offset))
      return client::GroupActivity::some;
  return client::GroupActivity::none;
}

void add_last_points(Instant now, GroupCheck& check) {
  for (const client::PartitionLag& it : check.lag.partitions) {
    std::vector<client::OffsetPoint>& points = check.points[it.partition];
    if (it.bounds && it.committed_offset)
      points.push_back(offset_point(now, *it.committed_offset, *it.bounds));
  }
}

GroupWatch watch_of(const GroupCheck& check, const client::RebalanceCounter& rebalances,
                    Duration duration, std::int64_t now_ms) {
  GroupWatch watch{rebalances, {}, duration};
  const bool is_settled = check.description.has_members() && rebalances.rebalances() == 0;
  for (const client::PartitionLag& it : check.lag.partitions) {
    watch.trends[it.partition] = client::judge_trend(check.points.at(it.partition), it);
    // There is no offset to watch, but nobody reads a partition that a stable group leaves out.
    if (!is_settled || it.committed_offset || it.verdict != client::LagVerdict::no_member ||
        !it.oldest_unread)
      continue;
    // A timestamp far in the future is no sign of a new record either.
    const std::int64_t span_ms = to_milliseconds(duration);
    const std::int64_t since_ms =
        std::clamp(it.oldest_unread->timestamp_ms, now_ms - span_ms, now_ms + span_ms);
    const Duration waited = std::chrono::abs(milliseconds(now_ms - since_ms));
    if (2 * waited >= duration) watch.trends[it.partition] = {client::Trend::stuck, {}, waited};
  }
  return watch;
}

// `lag` is null for a group that could not be measured.
GroupCheck check_of(const CheckedGroup& group, Result<client::GroupLag>* lag) {
  GroupCheck check;
  check.description = group.description;
  check.named_topics = group.named_topics;
  for (std::size_t i = 0; i < group.description.members.size(); ++i)
    for (const TopicPartition& it : group.description.members[i].partitions)
      check.owners.emplace(it, i);
  if (lag == nullptr) {
    check.lag.unlisted = group.failure;
  } else if (!lag->ok()) {
    check.lag.unlisted = lag->error();
  } else {
    check.lag = std::move(**lag);
    check.has_unknown_topics = has_unknown_topics(group.description, check.lag);
    check.lag.unlisted = why_unlisted(group.description, check.lag);
  }
  return check;
}

// Adds the known groups that the listing lacks, if an ACL and not a broker's failure may explain
// that.
client::Task<std::vector<CheckedGroup>> list_wanted_groups(client::ClusterClient& cluster,
                                                           const GroupCheckOptions* options,
                                                           GroupChecks* checks) {
  const Result<client::GroupListing> listing = co_await client::list_visible_groups(cluster);
  if (!listing) co_return listing.error();
  checks->gaps = listing->gaps;
  std::vector<CheckedGroup> groups;
  std::set<std::string> missing = options->known_groups;
  for (const client::GroupDescription& it : listing->groups) {
    missing.erase(it.group);
    if (!options->includes_group || options->includes_group(it.group))
      groups.emplace_back().description = it;
  }
  if (!checks->gaps.empty()) co_return groups;
  const Result<GroupVisibility> visibility = co_await survey_group_visibility(cluster);
  if (visibility.ok())
    checks->visibility = *visibility;
  else
    checks->gaps.push_back(visibility.error());
  for (const std::string& name : missing) groups.emplace_back().description.group = name;
  const std::optional<Error> gap = visibility_gap(checks->visibility);
  if (gap && checks->visibility == GroupVisibility::some && !options->earlier_topics)
    checks->gaps.push_back(*gap);
  co_return groups;
}

// Lists and describes the groups to check.
client::Task<std::vector<CheckedGroup>> select_groups(client::ClusterClient& cluster,
                                                      const GroupCheckOptions* options,
                                                      GroupChecks* checks) {
  const bool is_sweep = options->group.empty();
  std::vector<CheckedGroup> groups;
  if (is_sweep) {
    Result<std::vector<CheckedGroup>> listed =
        co_await list_wanted_groups(cluster, options, checks);
    if (!listed) co_return listed;
    groups = std::move(*listed);
  } else {
    groups.emplace_back().description.group = options->group;
    const auto* log = checks->survey.log_of(client::offsets_log_topic, options->group);
    if (log != nullptr && !log->leader_id) {
      groups.front().failure = no_leader_error(*log);
      co_return groups;
    }
  }
  co_await describe_all_again(cluster, options, &groups, &checks->absent_groups);
  // This user is shown denied groups too, so a denied one that is not listed has been deleted. Any
  // other may only lack its coordinator.
  if (is_sweep && checks->gaps.empty() && checks->visibility == GroupVisibility::all)
    std::erase_if(groups, [checks](const CheckedGroup& it) {
      const bool is_deleted =
          !it.description.listed_by &&
          it.description.error_code == protocol::ErrorCode::group_authorization_failed;
      if (is_deleted) checks->absent_groups.insert(it.description.group);
      return is_deleted;
    });
  if (!is_sweep && groups.front().failure) co_return *groups.front().failure;
  co_return groups;
}

bool relies_on_offsets(const GroupCheck& check) {
  return !check.lag.unlisted && query_of(check.description, {}).options.reads_committed_topics;
}

// Filters that leave nothing may be misspelt, and an alert on them would never fire.
void drop_filtered_groups(const GroupCheckOptions& options, GroupChecks& checks) {
  const Error nothing{ErrorKind::refused,
                      "the filters leave nothing to check; a pattern has to match the whole name"};
  const auto is_filtered = [&](const GroupCheck& it) {
    return options.includes_topic && it.lag.partitions.empty() && it.description.topics.empty() &&
           it.lag.blocking.unchecked.empty() && !it.lag.unlisted;
  };
  if (options.group.empty())
    std::erase_if(checks.groups, [&](const GroupCheck& it) {
      if (is_filtered(it)) checks.absent_groups.insert(it.description.group);
      return is_filtered(it);
    });
  else if (is_filtered(checks.groups.front()))
    checks.groups.front().lag.unlisted = nothing;
  if (checks.groups.empty() && (options.includes_group || options.includes_topic))
    checks.gaps.push_back(nothing);
}

}  // namespace

bool is_gone(const client::GroupDescription& group) {
  return group.error_code == protocol::ErrorCode::group_id_not_found || group.state == "Dead";
}

std::vector<Error> GroupChecks::doubts() const {
  std::vector<Error> errors;
  const std::optional<Error> gap = visibility_gap(visibility);
  if (gap && std::ranges::count(gaps, *gap) == 0) errors.push_back(*gap);
  if (topic_visibility == TopicVisibility::unprotected)
    errors.push_back({ErrorKind::refused,
                      "topics that have ACLs may be hidden, with the offsets of groups without "
                      "members; grant this user DESCRIBE on the cluster"});
  if (topic_visibility == TopicVisibility::some)
    errors.push_back({ErrorKind::refused,
                      "ACLs hide topics, on which a group without members may have offsets; grant "
                      "this user DESCRIBE on them"});
  return errors;
}

const client::MemberDescription* GroupCheck::owner_of(const TopicPartition& partition) const {
  if (owners.count(partition) != 1) return nullptr;
  return &description.members[owners.find(partition)->second];
}

bool GroupCheck::is_unassigned(const TopicPartition& partition) const {
  return description.is_assignment_known && !owners.contains(partition) &&
         description.topics.contains(partition.topic);
}

bool GroupCheck::may_be_intended(const client::PartitionReplicas& log) const {
  return log.has_too_few_replicas && log.missing().empty() &&
         std::ranges::none_of(missing_replicas,
                              [&log](const auto& it) { return it.second == log.partition; });
}

std::optional<client::LagTrend> GroupCheck::trend_of(const TopicPartition& partition) const {
  if (!watch) return std::nullopt;
  client::LagTrend trend = watch->trends.at(partition);
  if (watch->rebalances.is_rebalancing_repeatedly() && trend.trend >= client::Trend::unknown)
    trend = {client::Trend::rebalancing};
  return trend;
}

client::Task<void> check_groups(client::ClusterClient& cluster, const GroupCheckOptions* options,
                                GroupChecks* checks) {
  Result<void> surveyed = co_await survey_coordinators(cluster, checks);
  if (!surveyed) co_return surveyed;
  Result<std::vector<CheckedGroup>> selected = co_await select_groups(cluster, options, checks);
  if (!selected) co_return selected.error();
  std::vector<CheckedGroup>& groups = *selected;
  note_missing_replicas(checks->survey, groups);
  const Instant began = cluster.clock().now();
  std::optional<client::GroupSample> halfway;
  if (options->watch > Duration() && (options->group.empty() || !groups.front().failure)) {
    halfway = co_await watch_groups(cluster, options, &groups, &checks->absent_groups);
    surveyed = co_await survey_coordinators(cluster, checks);
    if (!surveyed) co_return surveyed;
    note_missing_replicas(checks->survey, groups);
  }

  checks->budget.bytes_left = options->read_bytes_max;
  std::vector<client::GroupQuery> queries = queries_for(*options, groups);
  const std::size_t count = queries.size();
  checks->ended = cluster.clock().now();
  const client::GroupSample* earlier = halfway ? &*halfway : nullptr;
  auto lags = co_await client::measure_group_lags(cluster, std::move(queries), &checks->budget,
                                                  earlier, options->counted.get());
  if (!lags) lags = std::vector<Result<client::GroupLag>>(count, lags.error());
  auto next = lags->begin();
  for (const CheckedGroup& it : groups)
    checks->groups.push_back(check_of(it, it.can_be_measured() ? &*next++ : nullptr));
  // The counts do not depend on these reads, so stopping them does not make them estimates.
  client::ReadBudget rest{checks->budget.bytes_left};
  *options->tails = co_await read_aborted_tails(cluster, logs_that_may_only_abort(*checks),
                                                options->tails.get(), &rest);
  co_await judge_aborting_producers(cluster, checks, options->tails.get(), &rest);
  checks->budget.bytes_left = rest.bytes_left;
  surveyed = co_await survey_group_replicas(cluster, checks);
  checks->now_ms = to_timestamp(cluster.clock().wall_time());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    GroupCheck& check = checks->groups[i];
    if (!surveyed) check.lag.unlisted = surveyed.error();
    judge_replicas(checks->survey, cluster.metadata(), check);
    if (const std::optional<Duration> age = options->abandoned_after)
      mark_if_abandoned(reading_of(check.description), activity_of(groups[i], check.lag),
                        checks->now_ms - to_milliseconds(*age), check.lag);
    check.points = std::move(groups[i].points);
    add_last_points(checks->ended, check);
    judge_aborts(*options->tails, check);
    if (options->watch > Duration())
      check.watch = watch_of(check, groups[i].rebalances, checks->ended - began, checks->now_ms);
  }
  drop_filtered_groups(*options, *checks);
  if (std::ranges::any_of(checks->groups, relies_on_offsets))
    checks->topic_visibility = co_await survey_topic_visibility(cluster);
  co_return Result<void>();
}

}  // namespace fencepost::tools::txn
