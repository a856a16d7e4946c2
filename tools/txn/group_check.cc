#include "tools/txn/group_check.h"

#include <algorithm>
#include <utility>

#include "client/admin/group_reading.h"
#include "client/admin/group_sample.h"
#include "client/admin/partitions.h"
#include "client/routing/explained.h"
#include "tools/txn/replica_report.h"
#include "tools/txn/replica_verdict.h"

namespace fencepost::tools::txn {

namespace {

// A group that is being checked.
struct CheckedGroup {
  client::GroupDescription description;
  std::optional<Error> failure;  // of the last attempt to describe it
  client::RebalanceCounter rebalances;
  OffsetPoints points;
  bool had_members = false;  // in any description
  std::optional<std::set<std::string>> last_subscription;
  std::set<std::string> named_topics;
  bool lacks_replicas = false;  // see GroupLagOptions

  [[nodiscard]] bool can_be_measured() const { return !failure; }
};

// Returns the number of requests. A sweep drops the groups that were deleted meanwhile.
asio::awaitable<std::size_t> describe_all_again(client::ClusterClient& cluster,
                                                const GroupCheckOptions* options,
                                                std::vector<CheckedGroup>* groups) {
  std::vector<client::GroupDescription> known;
  for (const CheckedGroup& it : *groups) known.push_back(it.description);
  client::DescribedGroups described = co_await client::describe_groups(cluster, std::move(known));
  auto next = described.groups.begin();
  for (CheckedGroup& group : *groups) {
    Result<client::GroupDescription>& description = *next++;
    group.failure.reset();
    if (!description) {
      group.failure = description.error();
      continue;
    }
    group.description = std::move(*description);
    group.rebalances.observe(group.description);
    group.had_members = group.had_members || group.description.has_members();
    if (options->includes_topic)
      std::erase_if(group.description.topics, std::not_fn(options->includes_topic));
    group.named_topics.insert(group.description.topics.begin(), group.description.topics.end());
    if (reading_of(group.description) == client::GroupReading::subscription)
      group.last_subscription = group.description.topics;
  }
  if (options->group.empty())
    std::erase_if(*groups, [](const CheckedGroup& it) { return is_gone(it.description); });
  co_return described.requests;
}

std::vector<client::GroupQuery> queries_for(const GroupCheckOptions& options,
                                            const std::vector<CheckedGroup>& groups) {
  std::vector<client::GroupQuery> queries;
  for (const CheckedGroup& it : groups) {
    if (!it.can_be_measured()) continue;
    queries.push_back(query_of(it.description, it.last_subscription));
    client::GroupLagOptions& wanted = queries.back().options;
    wanted.lacks_replicas = it.lacks_replicas;
    wanted.includes_topic = options.includes_topic;
    if (!options.earlier_topics) continue;
    wanted.earlier_topics = it.named_topics;
    const auto earlier = options.earlier_topics->find(it.description.group);
    if (earlier != options.earlier_topics->end())
      wanted.earlier_topics.insert(earlier->second.begin(), earlier->second.end());
  }
  return queries;
}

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

client::OffsetPoint offset_point(Instant time, std::int64_t offset, const client::LogBounds& log) {
  return {time, offset, log.high_watermark, log.last_stable_offset, log.log_start_offset};
}

// A sample that fails is left out. The check at the end reports a failure that lasts.
asio::awaitable<std::optional<client::GroupSample>> add_offset_points(
    client::ClusterClient& cluster, const GroupCheckOptions* options, client::SampleDepth depth,
    std::vector<CheckedGroup>* groups) {
  std::vector<client::GroupQuery> queries = queries_for(*options, *groups);
  Result<client::SampledGroups> sample =
      co_await client::sample_groups(cluster, std::move(queries), depth);
  if (!sample) co_return std::nullopt;
  auto next = sample->committed.begin();
  for (CheckedGroup& group : *groups) {
    if (!group.can_be_measured()) continue;
    const Result<client::CommittedOffsets>& committed = *next++;
    if (!committed) continue;
    for (const auto& entry : committed->offsets) {
      const auto bounds = sample->logs.bounds.find(entry.first);
      if (bounds != sample->logs.bounds.end() && bounds->second.ok())
        group.points[entry.first].push_back(
            offset_point(cluster.clock().now(), entry.second, *bounds->second));
    }
  }
  co_return std::move(sample->logs);
}

// A rebalance is short, so the groups are described more often than their offsets are sampled, as
// long as that takes at most eight requests a second and a fifth of the time. Returns the open
// transactions at half time, if it got that far.
asio::awaitable<std::optional<client::GroupSample>> watch_groups(
    client::ClusterClient& cluster, const GroupCheckOptions* options,
    std::vector<CheckedGroup>* groups) {
  constexpr Duration time_per_request = milliseconds(125);
  const Duration sample_interval = options->watch / 20;
  const client::SampleDepth depth =
      options->earlier_topics ? client::SampleDepth::log_starts : client::SampleDepth::offsets;
  client::Clock& clock = cluster.clock();
  const Instant end = clock.now() + options->watch;
  Instant next_offsets = clock.now();
  Instant next_description = clock.now();
  std::optional<client::GroupSample> halfway;
  while (clock.now() < end && !options->ends_watch) {
    if (clock.now() >= next_offsets) {
      next_offsets = clock.now() + sample_interval;
      if (!halfway && clock.now() >= end - options->watch / 2)
        halfway = co_await add_offset_points(cluster, options,
                                             client::SampleDepth::open_transactions, groups);
      else
        co_await add_offset_points(cluster, options, depth, groups);
    }
    co_await clock.sleep_until(std::min(end, clock.now() + time_per_request));
    const Instant now = clock.now();
    if (now < std::min(next_description, end)) continue;
    const std::size_t requests = co_await describe_all_again(cluster, options, groups);
    const Duration pause = std::min(static_cast<int>(requests) * time_per_request, sample_interval);
    next_description = now + std::max(pause, 5 * (clock.now() - now));
  }
  co_return halfway;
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
  if (!lag.unlisted && reading_of(group) == client::GroupReading::hidden_subscription &&
      lag.partitions.empty() && !lag.has_excluded_topics)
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
    check.lag.unlisted = why_unlisted(group.description, check.lag);
  }
  return check;
}

// Lists and describes the groups to check.
client::Task<std::vector<CheckedGroup>> select_groups(client::ClusterClient& cluster,
                                                      const GroupCheckOptions* options,
                                                      GroupChecks* checks) {
  const bool is_sweep = options->group.empty();
  std::vector<CheckedGroup> groups;
  if (is_sweep) {
    Result<client::GroupListing> listing = co_await client::list_all_groups(cluster);
    if (!listing) co_return listing.error();
    checks->gaps = listing->gaps;
    for (const client::GroupDescription& it : listing->groups)
      if (!options->includes_group || options->includes_group(it.group))
        groups.emplace_back().description = it;
  } else {
    groups.emplace_back().description.group = options->group;
    const auto* log = checks->survey.log_of(client::offsets_log_topic, options->group);
    if (log != nullptr && !log->leader_id) {
      groups.front().failure = no_leader_error(*log);
      co_return groups;
    }
  }
  co_await describe_all_again(cluster, options, &groups);
  if (!is_sweep && groups.front().failure) co_return *groups.front().failure;
  co_return groups;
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
    std::erase_if(checks.groups, is_filtered);
  else if (is_filtered(checks.groups.front()))
    checks.groups.front().lag.unlisted = nothing;
  if (checks.groups.empty() && (options.includes_group || options.includes_topic))
    checks.gaps.push_back(nothing);
}

}  // namespace

bool is_gone(const client::GroupDescription& group) {
  return group.error_code == protocol::ErrorCode::group_id_not_found || group.state == "Dead";
}

const client::MemberDescription* GroupCheck::owner_of(const TopicPartition& partition) const {
  if (owners.count(partition) != 1) return nullptr;
  return &description.members[owners.find(partition)->second];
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
    halfway = co_await watch_groups(cluster, options, &groups);
    surveyed = co_await survey_coordinators(cluster, checks);
    if (!surveyed) co_return surveyed;
    note_missing_replicas(checks->survey, groups);
  }

  checks->budget.bytes_left = options->read_bytes_max;
  std::vector<client::GroupQuery> queries = queries_for(*options, groups);
  const std::size_t count = queries.size();
  checks->ended = cluster.clock().now();
  const client::GroupSample* earlier = halfway ? &*halfway : nullptr;
  auto lags =
      co_await client::measure_group_lags(cluster, std::move(queries), &checks->budget, earlier);
  if (!lags) lags = std::vector<Result<client::GroupLag>>(count, lags.error());
  auto next = lags->begin();
  for (const CheckedGroup& it : groups)
    checks->groups.push_back(check_of(it, it.can_be_measured() ? &*next++ : nullptr));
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
    if (options->watch > Duration())
      check.watch = watch_of(check, groups[i].rebalances, checks->ended - began, checks->now_ms);
  }
  drop_filtered_groups(*options, *checks);
  co_return Result<void>();
}

}  // namespace fencepost::tools::txn
