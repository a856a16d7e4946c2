// The phases of a simulated run: random calls under faults, a calm with the lasting faults, and
// the comparison with the logs.
#include "tests/client/simulation/runs.h"
#include "tests/client/simulation/wire_watch.h"
#include "tools/simulation/supervisor/supervisor.h"

namespace fencepost::simulation::workload {

namespace {

// Whether that is what a reader must tell its application when this fault blocks it.
bool names_cause(const NamedCause& named, const Fault& fault) {
  using client::WarningCause;
  using protocol::ErrorCode;
  const auto is = [&named](auto... causes) { return ((named == NamedCause(causes)) || ...); };
  if (fault.trouble == SetupTrouble::failed_handshake) return is(WarningCause::tls);
  if (fault.trouble == SetupTrouble::failed_lookup || fault.trouble == SetupTrouble::no_socket)
    return is(WarningCause::unreachable);
  if (fault.kind == FaultKind::withdraw_credentials)
    return is(WarningCause::login, ErrorCode::sasl_authentication_failed);
  if (fault.kind == FaultKind::deny_groups) return is(ErrorCode::group_authorization_failed);
  if (fault.kind == FaultKind::deny_topic)
    return is(WarningCause::topic_missing, ErrorCode::topic_authorization_failed);
  return is(WarningCause::retrying) || (!fault.error && is(WarningCause::unreachable));
}

class SimulatedRun {
 public:
  SimulatedRun(const Plan& plan, const RunOptions& options)
      : plan_(plan), options_(options), supervisor_(plan.script, options.trace) {
    history_.violate = [this](const std::string& property, const std::string& text) {
      violate(property, text);
    };
    history_.permit = [this](const std::string& harm) { around_.findings.end_as_permitted(harm); };
    if (options.trace) history_.trace = [this](const std::string& line) { around_.trace(line); };
    history_.held_until = [](Instance& it) {
      return static_cast<Process&>(it).threads().held_until();
    };
    around_.taps.emplace_back(WireWatch(history_));
    for (const char* path :
         {refused_commit_path, left_batch_path, left_transaction_path, left_handler_path,
          refused_seek_path, warm_commit_path, warm_abort_path, read_past_path, dead_letter_path})
      around_.findings.reach(path, false);
    for (const Program& it : plan.programs)
      supervisor_.add(it.name,
                      blocking([this, &it](Instance& self) { run_program(history_, it, self); }));
  }

  Findings run(Duration& elapsed) {
    const auto is_over = [this] {
      return around_.now() >= around_.start + plan_.script.window &&
             supervisor_.injector().is_over();
    };
    if (!run_until(is_over)) violate("simulation", "a fault does not end");
    await_progress();
    if (!plan_.calm_faults.empty()) block_calm_readers();
    history_.phase = Phase::closing;
    if (!supervisor_.await_exits(2 * progress_timeout))
      violate("closing", "a program does not end");
    if (!around_.last_exception.empty()) violate("exception", around_.last_exception);
    supervisor_.injector().heal();
    if (!run_until([this] { return supervisor_.injector().is_whole() && is_settled(); }))
      violate("simulation", "the cluster does not heal");
    supervisor_.look_for_broker_defects();
    if (!around_.findings.is_over) check_against_logs(history_, supervisor_.injector().read_logs());
    for (const std::string& it : history_.paths) around_.findings.reach(it);
    elapsed += around_.now() - around_.start;
    return supervisor_.finish();
  }

 private:
  void violate(const std::string& property, const std::string& text) {
    Findings& findings = around_.findings;
    if (findings.is_over || !violated_.insert(property).second) return;
    around_.trace("VIOLATION " + property + ": " + text);
    const bool rests_on_markers = property == "progress" || property == "atomicity" ||
                                  property == "exactly once" || property == "false result";
    if (rests_on_markers && !findings.broker_defects.empty())
      findings.end_as_permitted(findings.broker_defects.any_cause());
    else if ((property == recreated || (property == "progress" && history_.has_bad_offset)) &&
             !offset_excuse().empty())
      findings.end_as_permitted(offset_excuse());
    else if (options_.on_violation)
      options_.on_violation(property + ": " + text);
    else
      findings.violate(property + ": " + text);
  }

  // A commit without a topic id is safe only if the topic stays away for longer than the client
  // trusts its metadata, and than the request takes.
  [[nodiscard]] std::string offset_excuse() const {
    const minibroker::Era& era = plan_.script.cluster.era;
    const bool has_ids = plan_.relays_both && history_.standings.contains("auditor")
                             ? era.versions_of(protocol::ApiKey::txn_offset_commit).last >= 6
                             : era.versions_of(protocol::ApiKey::offset_commit).last >= 10;
    for (const Fault& it : plan_.script.faults)
      if (it.kind == FaultKind::delete_topic && !has_ids &&
          (it.duration < milliseconds(1'100) || plan_.is_disturbed()))
        return "a commit without a topic id meets a recreated topic";
    return around_.findings.offset_defects.any_cause();
  }

  bool run_until(const std::function<bool()>& is_done) {
    return supervisor_.run_until([&] { return observe_offsets(), check_health(), is_done(); },
                                 progress_timeout);
  }

  void check_health() {
    health_.blocked.clear();
    for (const Program& it : plan_.programs)
      if (Host* process = supervisor_.program(it.name).running())
        static_cast<Process*>(process)->check_health(
            health_, [&](const NamedCause& named) { return is_injected(named, it.name); });
  }

  [[nodiscard]] bool is_injected(const NamedCause& named, const std::string& process) const {
    for (const Fault& it : plan_.script.faults)
      if ((it.is_permanent || !history_.calm_faults_added_at) && names_cause(named, it))
        return true;
    return history_.calm_faults_added_at &&
           std::ranges::any_of(plan_.calm_faults, [&](const Fault& it) {
             return it.process == process && names_cause(named, it);
           });
  }

  [[nodiscard]] std::string missing_recovery() const {
    std::string missing = missing_progress(history_);
    for (const TopicPartition& it : health_.blocked)
      if (missing.empty() && history_.available.contains(it))
        missing = "health still says that " + to_string(it) + " cannot be read";
    return missing;
  }

  void observe_offsets() {
    for (const minibroker::GroupState& group : cluster_.groups())
      for (const minibroker::CommittedOffset& it : group.offsets) {
        if (it.is_pending) continue;
        const TopicPartition id{it.topic, it.partition};
        std::size_t log = 0;
        if (plan_.script.has(FaultKind::delete_topic, it.topic)) {
          const std::deque<PartitionLog>& logs = supervisor_.injector().read_logs(it.topic).at(id);
          log = logs.size() - 1;
        }
        if (std::exchange(last_offsets_[{group.group_id, id, log}], it.offset) != it.offset)
          history_.offsets.push_back({around_.now(), group.group_id, id, it.offset, log});
      }
  }

  // Returns false if a coordinator or a partition for transactions is unavailable.
  bool find_available_partitions() {
    history_.available.clear();
    bool can_work = true;
    for (const minibroker::PartitionState& it : cluster_.partitions(0)) {
      const bool is_up = it.leader_id >= 0 && supervisor_.injector().is_healthy(it.leader_id) &&
                         2 * it.in_sync_replicas.size() > it.replicas.size();
      const bool is_denied = std::ranges::any_of(plan_.script.faults, [&](const Fault& harm) {
        return harm.is_permanent && harm.kind == FaultKind::deny_topic && harm.topic == it.topic;
      });
      if (is_up && !is_denied && !it.topic.starts_with("__"))
        history_.available.insert({it.topic, it.index});
      if (!is_up && (it.replicas.size() > 1 || supervisor_.injector().is_healthy(it.replicas[0])))
        can_work = false;
    }
    return can_work;
  }

  void await_progress() {
    around_.trace("the calm begins");
    history_.phase = Phase::calm;
    if (run_until([this] { return find_available_partitions() && missing_recovery().empty(); }))
      return around_.findings.reach("progress is shown");
    if (!find_available_partitions()) {
      around_.findings.permitted.insert(
          "a broker that never returns has the only complete replica");
      return;
    }
    supervisor_.look_for_broker_defects();
    violate("progress", missing_recovery());
  }

  void block_calm_readers() {
    Injector& injector = supervisor_.injector();
    history_.calm_faults_added_at = around_.now();
    for (const Fault& it : plan_.calm_faults) injector.add(it);
    if (run_until([&injector] { return injector.is_over(); })) await_progress();
  }

  [[nodiscard]] bool is_settled() const {
    return std::ranges::all_of(cluster_.partitions(0),
                               [](const auto& it) {
                                 return it.leader_id >= 0 && it.high_watermark == it.log_end_offset;
                               }) &&
           std::ranges::none_of(cluster_.transactions(), [](const auto& it) {
             return it.has_pending_change || it.state.starts_with("Prepare");
           });
  }

  const Plan& plan_;
  const RunOptions& options_;
  History history_{plan_};
  std::set<std::string> violated_;
  std::map<std::tuple<std::string, TopicPartition, std::size_t>, std::int64_t> last_offsets_;
  Supervisor supervisor_;
  Surroundings& around_ = supervisor_.around();
  minibroker::Cluster& cluster_ = around_.cluster();
  HealthCheck health_{around_, [this](const std::string& text) { violate("health", text); },
                      plan_.script.has(FaultKind::quota),
                      plan_.script.has(FaultKind::isolate_broker)};
};

}  // namespace

Findings run_simulated(const Plan& plan, const RunOptions& options, Duration& elapsed) {
  return SimulatedRun(plan, options).run(elapsed);
}

}  // namespace fencepost::simulation::workload
