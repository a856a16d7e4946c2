#include "tools/simulation/run.h"

#include <algorithm>

#include "minibroker/behaviours.h"
#include "tools/simulation/fault_injector.h"

namespace fencepost::simulation {

namespace {

constexpr int bursts_under_faults = 20;
constexpr Duration tick_interval = milliseconds(250);
constexpr Duration liveness_timeout = std::chrono::seconds(90);

// The partitions that hold a transaction open although its coordinator has ended it.
std::set<TopicPartition> hanging_partitions(const minibroker::Cluster& cluster) {
  std::set<TopicPartition> hanging;
  std::set<std::int64_t> active;
  for (const minibroker::TransactionState& it : cluster.transactions())
    if (it.state == "Ongoing" || it.state.starts_with("Prepare")) active.insert(it.producer_id);
  for (const minibroker::PartitionState& partition : cluster.partitions(0)) {
    for (const minibroker::ProducerState& it : cluster.producers(partition.topic, partition.index))
      if (it.transaction_start_offset && !active.contains(it.producer_id))
        hanging.insert({partition.topic, partition.index});
  }
  return hanging;
}

// Notices a coordinator that finishes with a partition while that partition has no leader.
class DroppedMarkerWatch {
 public:
  // Compares the cluster with how it was at the previous call.
  bool has_dropped_marker(const minibroker::Cluster& cluster) {
    std::set<std::string> leaderless = std::exchange(leaderless_, {});
    for (const minibroker::PartitionState& it : cluster.partitions(0))
      if (it.leader_id < 0) leaderless_.insert(to_string(TopicPartition{it.topic, it.index}));
    leaderless.insert(leaderless_.begin(), leaderless_.end());
    bool has_dropped = false;
    for (const minibroker::TransactionState& now : cluster.transactions()) {
      const auto before = std::exchange(transactions_[now.transactional_id], now);
      for (const std::string& partition : before.partitions)
        if (leaderless.contains(partition) &&
            (now.started != before.started || std::ranges::count(now.partitions, partition) == 0))
          has_dropped = true;
    }
    // A transaction can begin and complete between two calls. It then shows when the leader is
    // back.
    if (leaderless != leaderless_)
      for (const TopicPartition& it : hanging_partitions(cluster))
        if (leaderless.contains(to_string(it))) has_dropped = true;
    return has_dropped;
  }

 private:
  std::set<std::string> leaderless_;
  std::map<std::string, minibroker::TransactionState> transactions_;
};

class Run {
 public:
  Run(const Plan& plan, const SimulationOptions& options)
      : context_{plan, options},
        producers_(context_),
        fleet_(context_,
               [this](int worker, protocol::ApiKey key) { injector_.on_request(worker, key); }),
        injector_(context_, fleet_, producers_, checkers_) {
    for (int partition = 0; partition < plan.partitions; ++partition)
      checkers_.emplace_back(context_.cluster, partition, options.workload.fold, context_.findings);
  }

  Findings play() {
    context_.trace(describe_world(context_.plan));
    producers_.feed(bursts_under_faults, 5 * fault_window / 2 / bursts_under_faults);
    tick();
    run_until([this] { return producers_.is_idle() && injector_.is_over(); },
              std::chrono::hours(1));
    injector_.disarm();
    context_.trace("the faults are over");
    producers_.feed(2 * context_.plan.partitions, milliseconds(50));
    is_caught_up_ = false;
    if (!run_until([this] { return is_caught_up_; }, liveness_timeout)) judge_standstill();
    for (StateChecker& checker : checkers_) checker.finish();
    if (!run_until([this] { return fleet_.shut_down(); }, liveness_timeout))
      context_.findings.violate("a worker does not end after stop()");
    for (int worker = 0; worker < context_.plan.workers; ++worker) fleet_.kill(worker, Duration());
    context_.findings.digest = context_.cluster.digest();
    return context_.findings;
  }

 private:
  // Returns false after a violation or the timeout.
  bool run_until(const std::function<bool()>& is_done, Duration timeout) {
    const Instant deadline = context_.now() + timeout;
    auto& agenda = context_.agenda;
    while (!context_.findings.is_over && context_.now() < deadline) {
      if (is_done()) return true;
      const bool has_moved = context_.world->run_until([&] {
        for (StateChecker& checker : checkers_) checker.update();
        if (context_.options.trace)
          for (const minibroker::Event& it : context_.cluster.take_events())
            context_.trace("cluster   " + it.text);
        return context_.findings.is_over || agenda.begin()->first <= context_.now();
      });
      if (!has_moved) context_.findings.violate("a worker retries without letting time pass");
      if (!context_.findings.is_over) agenda.extract(agenda.begin()).mapped()();
    }
    return false;
  }

  void tick() {
    fleet_.supervise();
    if (context_.plan.era.has(minibroker::behaviour::drops_markers_without_leader) &&
        context_.plan.replicas > 1 && markers_.has_dropped_marker(context_.cluster))
      context_.findings.broker_defect =
          "the marker of a partition without a leader is dropped (KAFKA-20734)";
    std::vector<std::int64_t> offsets(checkers_.size(), -1);
    for (const minibroker::GroupState& group : context_.cluster.groups())
      for (const minibroker::CommittedOffset& it : group.offsets)
        if (!it.is_pending) offsets.at(static_cast<std::size_t>(it.partition)) = it.offset;
    lagging_.clear();
    for (std::size_t i = 0; i < checkers_.size(); ++i)
      if (!checkers_[i].check_offset(offsets[i]))
        lagging_ = fmt::format("{}-{} ends at {} and its committed offset is {}", input_topic, i,
                               checkers_[i].input().end_offset(), offsets[i]);
    is_caught_up_ = lagging_.empty() && producers_.is_idle();
    context_.after(tick_interval, [this] { tick(); });
  }

  void judge_standstill() {
    if (context_.findings.is_over) return;
    const minibroker::Era& era = context_.plan.era;
    std::string cause;
    if (std::ranges::all_of(checkers_, [](StateChecker& it) { return it.has_all_input(); }))
      cause = context_.findings.offset_defect;
    for (const TopicPartition& it : hanging_partitions(context_.cluster)) {
      if (!(it.topic.starts_with("__") ? era.verifies_offset_commits : era.verifies_partitions))
        cause = "a late write leaves a hanging transaction (before KIP-890)";
      if (it.topic == snapshot_topic &&
          checkers_.at(static_cast<std::size_t>(it.partition)).snapshots().has_lost_records())
        cause = "a transaction hangs because all replicas lost its marker";
    }
    if (cause.empty())
      context_.findings.report_wrong_state("the input is not folded after the faults ended: " +
                                           lagging_);
    else
      context_.findings.permitted.insert(cause);
  }

  Context context_;
  std::vector<StateChecker> checkers_;
  Producers producers_;
  Fleet fleet_;
  FaultInjector injector_;
  DroppedMarkerWatch markers_;
  std::string lagging_;  // about a partition that was behind at the last tick
  bool is_caught_up_ = false;
};

}  // namespace

Findings run_plan(const Plan& plan, const SimulationOptions& options) {
  return Run(plan, options).play();
}

}  // namespace fencepost::simulation
