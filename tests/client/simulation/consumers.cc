// Random calls of Consumer: as a group member, and with partitions that it assigns itself.
#include "client/consumer.h"

#include <poll.h>
#include "protocol/base/text.h"
#include "tests/client/simulation/actor.h"

namespace fencepost::simulation::workload {

namespace {

using Partitions = std::vector<TopicPartition>;

struct WorkFailure {
  bool is_caught = false;  // before the consumer's destructor runs
};

class Reader {
 public:
  explicit Reader(Actor& actor) : actor_(actor), consumer_(actor.options()) {}

  void run() {
    actor_.nested_call = [this] { return consumer_.commit(); };
    choose_topics();
    while (actor_.is_running() && poll()) {
      if (program_.role == Role::auditor) continue;
      if (actor_.is_calm()) {
        work_calmly();
        continue;
      }
      if (me_.is_joining && program_.is_cooperative() && !me_.owned.empty() && dice_.one_in(2))
        commit_through_rebalance();
      if (dice_.one_in(50)) break;
      if (dice_.one_in(2)) make_random_call();
    }
    const Duration timeout = milliseconds(dice_.one_in(4) ? 5 : 3'000);
    const Instant patient_until = actor_.instance.now() + std::min(timeout, api_timeout_) / 4;
    const Status closed =
        call("Consumer::close", timeout, [&] { return consumer_.close(in_ms(timeout)); });
    // It may report the failure of an earlier automatic commit, which a fault has held up.
    if (!actor_.plan.is_disturbed()) check_commit(closed, patient_until);
    actor_.require(commits_ended_ == commits_begun_, "commit callback", "close() has left one out");
  }

 private:
  // The time in callbacks is the application's own.
  Status call(const char* name, Duration limit, const std::function<Status()>& function) {
    return actor_.call(name, limit + (commits_on_revocation_ ? 2 * api_timeout_ : Duration()),
                       function);
  }

  void choose_topics() {
    const Plan& plan = actor_.plan;
    std::set<std::string> topics{dice_.pick(plan.topics)};
    for (const std::string& it : plan.topics)
      if (!dice_.one_in(3)) topics.insert(it);
    if (program_.role == Role::auditor) topics = {plan.output};
    Partitions partitions;
    for (const minibroker::TopicSettings& it : plan.script.cluster.topics)
      for (int i = 0; !is_member_ && topics.contains(it.name) && i < it.partition_count; ++i)
        partitions.push_back({it.name, i});
    std::vector<std::string> names(topics.begin(), topics.end());
    if (program_.uses_pattern) names = {"^(" + join(names, "|") + ")$"};
    const Status status =
        call(is_member_ ? "Consumer::subscribe" : "Consumer::assign", api_timeout_, [&] {
          if (!is_member_) return consumer_.assign(partitions);
          return consumer_.subscribe(names, {[this](const Partitions& it) { on_assigned(it); },
                                             [this](const Partitions& it) { on_taken(it, false); },
                                             [this](const Partitions& it) { on_taken(it, true); }});
        });
    actor_.require(status.ok(), "subscription", status.text);
    actor_.require(!is_member_ || me_.owned.empty(), "callbacks", "a partition went without one");
    const bool has_chosen = !std::exchange(me_.topics, topics).empty();
    me_.owned.clear();
    paused_.clear();
    for (const TopicPartition& it : partitions) me_.owned[it];
    if (has_chosen) me_.rewinds_allowed += static_cast<int>(partitions.size());
    polled_at_ = actor_.instance.now();
  }

  void trace(const char* verb, const TopicPartition& partition) const {
    if (actor_.history.trace)
      actor_.history.trace(fmt::format("{} {} {}", program_.name, verb, to_string(partition)));
  }

  void on_assigned(const Partitions& partitions) {
    const auto lock = actor_.lock();
    for (const TopicPartition& it : partitions) {
      trace("is assigned", it);
      actor_.require(me_.topics.contains(it.topic), "subscription", "it lacks " + to_string(it));
      actor_.require(me_.owned.try_emplace(it).second, "callbacks", "twice " + to_string(it));
      forfeited_.erase(it);
    }
  }

  void on_taken(const Partitions& partitions, bool is_lost) {
    const auto lock = actor_.lock();
    if (!is_lost && commits_on_revocation_) (void)commit();
    for (const TopicPartition& it : partitions) {
      trace(is_lost ? "loses" : "gives up", it);
      actor_.require(me_.owned.erase(it) == 1, "callbacks", "it never had " + to_string(it));
      paused_.erase(it);
    }
  }

  void await_descriptor() {
    actor_.check_health(consumer_.health());
    pollfd event{-1, POLLIN, 0};
    if (!consumer_.descriptor(event.fd)) return;
    const Instant begin = actor_.instance.now();
    while (actor_.is_running() && ::poll(&event, 1, 0) == 0) {
      const Instant since = std::max(begin, actor_.history.held_until(actor_.instance));
      actor_.require(actor_.instance.now() < since + poll_interval_ / 2 + actor_.history.slack,
                     "descriptor", "it lets max.poll.interval.ms pass");
      actor_.sleep(20, 200);
    }
  }

  void assign_again(const TopicPartition& id) {
    const Status taken = actor_.call("Consumer::incremental_unassign", api_timeout_,
                                     [&] { return consumer_.incremental_unassign({id}); });
    const Status given = actor_.call("Consumer::incremental_assign", {},
                                     [&] { return consumer_.incremental_assign({id}); });
    actor_.require(taken && given, "subscription", taken.text + given.text);
    paused_.erase(id);
    me_.owned.at(id) = {};
    ++me_.rewinds_allowed;
  }

  // Returns false if the consumer is to be closed.
  bool poll() {
    if (program_.is_operated) await_descriptor();
    const Duration slack = actor_.history.slack;
    if (is_member_ && actor_.instance.now() > polled_at_ + poll_interval_ + slack)
      for (const auto& [id, position] : me_.owned) forfeited_.insert(id);
    Duration timeout = milliseconds(dice_.one_in(8) ? 0 : dice_.between(100, 1'500));
    if (program_.is_operated) timeout = {};
    const Status status =
        call("Consumer::poll", timeout, [&] { return consumer_.poll(batch_, in_ms(timeout)); });
    return take_batch(status, program_.role != Role::auditor);
  }

  void store(const client::ConsumedRecord& record) {
    const Status status =
        actor_.call("Consumer::store_offset", {}, [&] { return consumer_.store_offset(record); });
    actor_.require(status.ok(), "store_offset", status.text);
  }

  // As with a committed offset, the group must have had every record before it.
  void take_end(const client::PartitionEnd& end) {
    const TopicPartition id{std::string(end.topic), end.partition};
    actor_.require(me_.owned.contains(id) && !paused_.contains(id), "ownership",
                   "the end of a paused or unassigned partition");
    actor_.history.paths.insert("the end of a partition is reported");
    if (!may_be_replaced(id))
      actor_.history.offsets.push_back({actor_.instance.now(), program_.group, id, end.offset});
  }

  void commit_async() {
    const auto callback = [this, number = commits_begun_](const Status&, const auto&) {
      const auto lock = actor_.lock();
      actor_.require(number == commits_ended_++, "commit callback", "it is out of order");
    };
    if (actor_.call("Consumer::commit_async", {}, [&] { return consumer_.commit_async(callback); }))
      ++commits_begun_;
  }

  bool take_batch(const Status& status, bool may_throw = false) {
    polled_at_ = actor_.instance.now();
    actor_.require(batch_.size() <= program_.number("max.poll.records"), "max.poll.records",
                   "exceeded");
    bool is_left = false;
    for (const client::ConsumedRecord& record : batch_) {
      worked_at_ = std::min(worked_at_, polled_at_);
      const TopicPartition id{std::string(record.topic), record.partition};
      actor_.require(me_.owned.contains(id) && !paused_.contains(id), "ownership",
                     "a record of a paused or unassigned partition");
      actor_.require(!forfeited_.contains(id), "ownership after a late poll", "it reads on");
      actor_.require(!is_member_ || polled_at_ <= me_.confirmed_at.value_or(polled_at_) +
                                                      group_session_timeout,
                     "ownership after the session timeout", "it reads on");
      if (may_throw && !actor_.is_calm() && dice_.one_in(100))
        throw WorkFailure{record.offset % 2 == 0};
      is_left = may_throw && !actor_.is_calm() && dice_.one_in(60);
      if (is_left) {
        has_left_twice_ |= !left_at_.emplace(id, record.offset).second;
        break;
      }
      actor_.note_read(record, me_.owned[id]);
      if (program_.has("enable.auto.offset.store", "false") && !dice_.one_in(4)) store(record);
    }
    if (is_left) {
      actor_.history.paths.insert(left_batch_path);
      me_.rewinds_allowed += static_cast<int>(me_.owned.size());
      return !dice_.one_in(3);
    }
    for (const client::PartitionEnd& it : batch_.ends()) take_end(it);
    if (status || (has_left_twice_ && status.next == NextStep::fix)) return true;
    const Script& script = actor_.plan.script;
    const bool was_never_let_in = std::ranges::any_of(script.faults, [&](const Fault& it) {
      return it.kind == FaultKind::withdraw_credentials &&
             script.cluster.start + it.start < worked_at_;
    });
    // A JoinGroup that arrives late fences its own static member.
    const bool is_fenced =
        status.error_code == protocol::ErrorCode::fenced_instance_id && actor_.plan.is_disturbed();
    const bool has_cause = script.has(FaultKind::deny_groups, FaultKind::deny_topic) ||
                           script.has(FaultKind::delete_topic);
    actor_.require(was_never_let_in || (status.next == NextStep::close ? is_fenced : has_cause),
                   status.next == NextStep::close ? "consumer ends" : "poll fails", status.text);
    actor_.sleep(0, 100);
    return status.next != NextStep::close;
  }

  Status commit() {
    const Instant patient_until = actor_.instance.now() + api_timeout_ / 4;
    Status status =
        actor_.call("Consumer::commit", api_timeout_, [&] { return consumer_.commit(); });
    if (program_.is_cooperative() || !actor_.plan.is_disturbed())
      check_commit(status, patient_until);
    return status;
  }

  // A rebalance that the member takes part in may delay its commit, but not refuse it outright.
  void check_commit(const Status& status, Instant patient_until) const {
    actor_.require(!is_of_rebalance(status.error_code) || actor_.instance.now() >= patient_until,
                   "commit in a rebalance", status.text);
  }

  // The coordinator refuses commits only for the round trip between JoinGroup and SyncGroup, which
  // a single commit at a random time hardly ever meets.
  void commit_through_rebalance() {
    const Instant end = actor_.instance.now() + program_.time("heartbeat.interval.ms");
    while (me_.is_joining && actor_.instance.now() < end && commit()) actor_.sleep(1, 2);
  }

  void work_calmly() {
    while (!paused_.empty()) set_paused(TopicPartition(*paused_.begin()), false);
    if (me_.has_committed) return;
    const Status status = commit();
    me_.has_committed = status.ok();
    // A commit rightly fails while a seek waits for a leader that never returns.
    for (auto& [id, position] : me_.owned)
      if (is_member_ && status.next == NextStep::retry && !actor_.history.available.contains(id) &&
          !consumer_.position(id) && consumer_.seek(id, 0))
        position = {0, {}};
  }

  void make_random_call() {
    const int choice = dice_.between(0, 43);
    if (choice < 4) return commit_async();
    if (choice < 8) return (void)commit();
    if (choice < 14) return actor_.sleep(0, 1'000);
    if (choice == 14) return choose_topics();
    if (choice == 15) return stall();
    if (choice == 16) return wake_from_another_thread();
    const Partitions assigned = consumer_.assignment();
    actor_.require(assigned.size() == me_.owned.size(), "callbacks", "assignment() differs");
    if (me_.owned.empty()) return;
    auto& [id, position] =
        *std::next(me_.owned.begin(), dice_.between(0, static_cast<int>(me_.owned.size()) - 1));
    actor_.require(consumer_.statistics().partitions.size() == assigned.size(), "statistics",
                   "the partitions differ");
    if (choice >= 40) return administer(actor_, consumer_.admin(), id, position);
    if (choice == 39 && !is_member_) return assign_again(id);
    if (choice < 21) return seek(id, position);
    if (choice < 27) return commit_one(id, position);
    set_paused(id, !paused_.contains(id));
    if (choice < 33) set_paused(id, false);
  }

  void set_paused(const TopicPartition& id, bool is_paused) {
    trace(is_paused ? "pauses" : "resumes", id);
    const Status status = actor_.call(is_paused ? "Consumer::pause" : "Consumer::resume", {}, [&] {
      return is_paused ? consumer_.pause(id) : consumer_.resume(id);
    });
    actor_.require(status.ok(), "ownership", status.text);
    paused_.erase(id);
    if (is_paused) paused_.insert(id);
  }

  // An offset that the application passes in has no topic id and no leader epoch.
  [[nodiscard]] bool may_be_replaced(const TopicPartition& id) const {
    return actor_.plan.script.has(FaultKind::delete_topic, FaultKind::lose_tail, id.topic);
  }

  void seek(const TopicPartition& id, Position& position) {
    trace("seeks in", id);
    ++me_.rewinds_allowed;
    if (actor_.plan.may_skip && dice_.one_in(2)) {
      position = {};
      (void)actor_.call("Consumer::seek_to_end", {}, [&] { return consumer_.seek_to_end(id); });
    } else if (position.offset <= 0 || may_be_replaced(id) || dice_.one_in(3)) {
      position = {0, {}};
      (void)actor_.call("Consumer::seek_to_beginning", {},
                        [&] { return consumer_.seek_to_beginning(id); });
    } else {
      const std::int64_t offset = dice_.between(0, static_cast<int>(position.offset));
      position = {offset, {}};
      (void)actor_.call("Consumer::seek", {}, [&] { return consumer_.seek(id, offset); });
    }
  }

  void commit_one(const TopicPartition& id, const Position& position) {
    if (!position.after) return;
    // The later commit must win.
    if (dice_.one_in(2)) (void)consumer_.commit_async({{id, position.offset - 1}});
    const std::int64_t offset = position.offset;
    actor_.require(may_be_replaced(id) || consumer_.position(id).value_or(offset) >= offset,
                   "position", "it is before a delivered record");
    const Status status = actor_.call("Consumer::commit of offsets", api_timeout_, [&] {
      return consumer_.commit({{id, offset}});
    });
    std::int64_t stored = -1;
    const Status read = actor_.call("Consumer::committed", api_timeout_,
                                    [&] { return consumer_.committed(id, stored); });
    if (status && read && !is_member_ && !actor_.plan.is_disturbed() && !may_be_replaced(id))
      actor_.require(stored == offset, "commit", "committed() differs after a successful commit");
  }

  void stall() {
    const bool must_leave = is_member_ && poll_interval_ < std::chrono::seconds(4) &&
                            !me_.owned.empty() && !program_.settings.contains("group.instance.id");
    actor_.sleep(4'500, 6'000);
    if (must_leave && !actor_.plan.is_disturbed())
      actor_.require(me_.has_left.value_or(true), "max.poll.interval.ms", "it stays in its group");
  }

  void wake_from_another_thread() {
    actor_.run_threads(2, [this](int thread) {
      if (thread == 0) {
        actor_.sleep(0, 300);
        return actor_.unlocked([this] { consumer_.wake(); });
      }
      take_batch(call("Consumer::poll until wake", milliseconds(300),
                      [&] { return consumer_.poll(batch_, std::chrono::milliseconds::max()); }));
    });
  }

  Actor& actor_;
  Dice& dice_ = actor_.dice;
  const Program& program_ = actor_.program;
  Standing& me_ = *actor_.standing;
  const bool is_member_ = program_.role == Role::member;
  const bool commits_on_revocation_ = is_member_ && dice_.one_in(3);
  const Duration api_timeout_ = program_.time("default.api.timeout.ms");
  const Duration poll_interval_ = program_.time("max.poll.interval.ms");
  std::set<TopicPartition> paused_;
  std::set<TopicPartition> forfeited_;  // by a late poll, and not assigned since
  std::set<std::pair<TopicPartition, std::int64_t>> left_at_;
  bool has_left_twice_ = false;  // at one record, which poll() refuses
  int commits_begun_ = 0;
  int commits_ended_ = 0;
  Instant polled_at_{};
  Instant worked_at_ = Instant::max();
  client::Batch batch_;
  client::Consumer consumer_;
};

}  // namespace

void consume(Actor& actor) {
  // The destructor's callbacks take the history's mutex.
  actor.unlocked([&actor] {
    try {
      Reader reader(actor);
      const auto lock = actor.lock();
      try {
        reader.run();
      } catch (const WorkFailure& failure) {
        if (!failure.is_caught) throw;
        actor.history.paths.insert("a consumer is destroyed in the middle of a batch");
      }
    } catch (const WorkFailure&) {
      return;  // it must not have committed the rest of its batch
    }
  });
}

}  // namespace fencepost::simulation::workload
