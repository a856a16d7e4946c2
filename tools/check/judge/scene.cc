#include "tools/check/judge/scene.h"

namespace fencepost::check {

using protocol::ApiKey;

namespace {

// What has been fetched from the consumed topics, and how much of it commits cover.
class WorkTally {
 public:
  explicit WorkTally(const Evidence& run) : run_(run) {}

  void add_fetch(const Entry& entry) {
    for (const FetchedRange& it : entry.fetched)
      if (entry.is(ApiKey::share_fetch))
        acquired_.push_back(it);
      else if (it.records_end > it.begin && (run_.options.is_input(it.partition.topic) ||
                                             run_.fault_free.may_commit(it.partition.topic)))
        add_range(it);
  }

  void add_commit(const Entry& entry) {
    for (const AcknowledgedRange& it : entry.acknowledged)
      if (it.is_final()) finished_.push_back(it);
    if (entry.is(ApiKey::offset_commit)) add_offsets(entry);
    if (entry.is(ApiKey::txn_offset_commit))
      pending_[entry.request.transactional_id].push_back(&entry);
    if (!entry.is(ApiKey::end_txn)) return;
    for (const Entry* it : std::exchange(pending_[entry.request.transactional_id], {}))
      if (entry.request.is_commit == true) add_offsets(*it);
  }

  [[nodiscard]] std::vector<OffsetRange> rest() const {
    std::vector<OffsetRange> ranges;
    for (const FetchedRange& it : acquired_)
      if (!is_finished(it)) ranges.push_back({it.partition, it.begin, it.end});
    for (auto [partition, range] : fetched_) {
      if (committed_.contains(partition)) range.begin = committed_.at(partition);
      if (range.begin < range.end) ranges.push_back(range);
    }
    return ranges;
  }

 private:
  [[nodiscard]] bool is_finished(const FetchedRange& range) const {
    std::int64_t next = range.begin;
    for (std::int64_t before = -1; next < range.end && next != before;) {
      before = next;
      for (const AcknowledgedRange& it : finished_)
        if (it.first <= next && next <= it.last && it.partition == range.partition)
          next = std::min(it.last, range.end) + 1;
    }
    return next >= range.end;
  }

  void add_range(const FetchedRange& it) {
    OffsetRange& range =
        fetched_.try_emplace(it.partition, OffsetRange{it.partition, it.begin}).first->second;
    range.begin = std::min(range.begin, it.begin);
    range.end = it.records_end;
  }

  void add_offsets(const Entry& entry) {
    for (const auto& it : entry.request.partitions)
      committed_[it.partition] = it.offset.value_or(0);
  }

  const Evidence& run_;
  std::vector<FetchedRange> acquired_;
  std::vector<AcknowledgedRange> finished_;
  std::map<TopicPartition, OffsetRange> fetched_;
  std::map<TopicPartition, std::int64_t> committed_;
  std::map<std::string, std::vector<const Entry*>> pending_;  // by transactional id
};

}  // namespace

bool announces_rebalance(const Entry& entry) {
  using protocol::ErrorCode;
  if (!entry.response) return false;
  const minibroker::sim::ResponseSummary& response = *entry.response;
  if (entry.is(ApiKey::consumer_group_heartbeat) && entry.succeeded())
    return response.generation != entry.request.generation || !response.partitions.empty();
  return response.error == ErrorCode::rebalance_in_progress ||
         response.error == ErrorCode::illegal_generation;
}

const Entry* first_in(Scene::Entries entries, const Scene::Test& test) {
  for (const SharedEntry& it : entries)
    if (test(*it)) return it.get();
  return nullptr;
}

bool is_accepted_commit(const Entry& entry) {
  return entry.succeeded() && (entry.is(ApiKey::offset_commit) || entry.request.is_commit == true ||
                               entry.finishes_records());
}

Scene::Scene(const Evidence& run, std::size_t index)
    : run_(&run),
      index_(index),
      end_(index + 1),
      fault_(run.history.at(index)->fault.value_or(Fault())) {
  const History& history = run.history;
  while (end_ < history.size() && history[end_]->mark != Mark::completed && !history[end_]->fault)
    ++end_;
}

std::optional<Scene> Scene::from(const Evidence& run, std::size_t index) {
  for (; index < run.history.size(); ++index)
    if (run.history[index]->fault) return Scene(run, index);
  return std::nullopt;
}

const Entry* Scene::completion() const {
  const History& history = run_->history;
  return end_ < history.size() && history[end_]->mark == Mark::completed ? history[end_].get()
                                                                         : nullptr;
}

bool Scene::has_uncommitted_work(const std::string& process, Duration moment) const {
  WorkTally tally(*run_);
  Duration polled_until = moment;
  for (const SharedEntry& it : run_->history) {
    if (it->process != process || it->issued_at() > moment) continue;
    tally.add_commit(*it);
    if ((it->is(ApiKey::offset_commit) || it->is(ApiKey::share_acknowledge)) &&
        it->delivered_at.value_or(it->at) >= moment)
      polled_until = std::min(polled_until, it->issued_at());
  }
  for (const SharedEntry& it : run_->history)
    if (it->process == process && it->delivered_at.value_or(Duration::max()) <= polled_until)
      tally.add_fetch(*it);
  return !tally.rest().empty();
}

std::vector<OffsetRange> Scene::in_flight() const {
  const Duration moment = target() != nullptr ? target()->issued_at() : strike().at;
  WorkTally tally(*run_);
  for (const SharedEntry& it : run_->history) {
    if (it->process != strike().process) continue;
    const bool is_target = it.get() == target();
    if (is_target || it->delivered_at.value_or(Duration::max()) <= moment) tally.add_fetch(*it);
    if (!is_target && it->succeeded() && it->at <= moment) tally.add_commit(*it);
  }
  return tally.rest();
}

bool Scene::has_committed_past() const {
  WorkTally tally(*run_);
  for (const SharedEntry& it : before()) tally.add_fetch(*it);
  for (const SharedEntry& it : Entries(run_->history).first(end_))
    if (it->succeeded()) tally.add_commit(*it);
  return tally.rest().empty() && any_in(during(), is_accepted_commit);
}

bool Scene::has_led_to_next() const {
  const std::optional<Scene> following = next();
  const Entry* write = following ? following->target() : nullptr;
  return write != nullptr && completion() != nullptr && write->issued_at() <= completion()->at &&
         leads_to(fault_, following->fault(), run_->fault_free);
}

const Entry* Scene::rebalance_notice() const {
  return first_in(after(), [this](const Entry& it) {
    return it.process == strike().process && it.delivered_at && announces_rebalance(it);
  });
}

}  // namespace fencepost::check
