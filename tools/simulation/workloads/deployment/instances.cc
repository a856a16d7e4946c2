#include "tools/simulation/workloads/deployment/instances.h"

#include <algorithm>

#include "client/routing/response_error.h"
#include "protocol/base/text.h"
#include "tools/simulation/frames.h"
#include "tools/simulation/workloads/processor/checkers/health_checker.h"

namespace fencepost::simulation {

namespace {

// A dead instance keeps its session and its transaction for up to this long.
constexpr Duration afterlife = std::chrono::seconds(7);

bool only_reads(protocol::ApiKey key) {
  using enum protocol::ApiKey;
  constexpr std::array reads{api_versions,
                             metadata,
                             find_coordinator,
                             offset_fetch,
                             describe_groups,
                             consumer_group_describe,
                             list_offsets,
                             fetch,
                             offset_for_leader_epoch,
                             describe_configs,
                             describe_producers,
                             describe_transactions,
                             list_transactions,
                             list_groups};
  return std::ranges::count(reads, key) > 0;
}

// Only further stages that are connected to nothing leave its instances in place.
bool is_excluded_by(const fencing::Shape& record, const Version& version) {
  const std::vector<fencing::TopologyStage>& stages = version.topology.stages;
  return edges_of(record.stages) != edges_of(stages) ||
         std::ranges::any_of(stages,
                             [&](const auto& it) { return record.find(it.name) == nullptr; });
}

// An instance that missed this would send keys to their old partitions.
bool grows_topic_between_stages(const fencing::Shape& before, const fencing::Shape& after) {
  return std::ranges::any_of(before.stages, [&after](const fencing::StageShape& it) {
    const fencing::StageShape* const next = after.find(it.name);
    return it.is_later() && next != nullptr && next->partitions > it.partitions;
  });
}

bool has_audits(const minibroker::Cluster& cluster) {
  LogHistory results({priced_topic, 0});
  while (results.update(cluster)) continue;
  return std::ranges::any_of(results.entries(), [](const LogHistory::Entry& it) {
    return it.fate == LogHistory::Fate::committed && it.record.value &&
           it.record.value->text().starts_with("audit ");
  });
}

}  // namespace

Instances::Instances(Context& context)
    : context_(context), slots_(static_cast<std::size_t>(context.plan.workers)) {
  for (int worker = 0; worker < context.plan.workers; ++worker) {
    SupervisedProgram& it = context.supervisor.add(
        worker_name(worker),
        [this, worker](auto&, auto&, std::uint64_t seed) { return launch(worker, seed); });
    it.on_end = [this, worker](Host& ended) {
      judge_exit(slot(worker), static_cast<HostedTopology&>(ended));
      slot(worker).runs_stages = false;
    };
  }
}

HostedTopology* Instances::process(int worker) const {
  return static_cast<HostedTopology*>(context_.supervisor.program(worker_name(worker)).running());
}

fencing::Topology Instances::topology_for(const Version& version, const std::string& name) const {
  fencing::Topology topology = version.topology;
  topology.replication_factor = static_cast<std::int16_t>(context_.plan.replicas);
  for (const std::string& it : processor_options(context_.plan, context_.around, name).settings)
    if (!it.starts_with("group.id=")) topology.settings.push_back(it);
  topology.settings.emplace_back("input.partitioner=any");  // the ledger places the sales itself
  for (fencing::TopologyStage& stage : topology.stages)
    stage.configure = [this,
                       prefix = name + " " + stage.name + "  "](fencing::ProcessorOptions& it) {
      it.flush = context_.plan.flush;
      it.safety.on_missing_offset = context_.plan.safety.on_missing_offset;
      it.log = [this, prefix](auto, const std::string& line) { context_.trace(prefix + line); };
    };
  return topology;
}

std::unique_ptr<Host> Instances::launch(int worker, std::uint64_t seed) {
  Slot& it = slot(worker);
  it = {it.assigned, it.assigned, context_.now()};
  const std::string name = worker_name(worker);
  HostedTopologyOptions options{
      topology_for(*it.version, name), {}, !it.version->layout.is_released};
  options.hooks.log = [this, name, &it](fencing::LogLevel level, const std::string& line) {
    it.has_warned |= level == fencing::LogLevel::warning;
    it.version->has_named_web_sales |=
        level == fencing::LogLevel::warning && line.find(web_topic) != std::string::npos;
    context_.trace(name + "  " + line);
  };
  options.hooks.on_objections = [&it](const std::vector<fencing::Objection>& objections) {
    it.objections = objections;
    it.had_consent |= objections.empty();
  };
  options.hooks.stop_timeout = afterlife + std::chrono::seconds(3);
  options.on_start = [this, &it] {
    follow_record();
    it.runs_stages = true;
    it.is_replaced = recorded_ && is_excluded_by(*recorded_, *it.version);
    if (!it.is_replaced) note_start(*it.version);
  };
  options.cost = step_cost(context_.plan, seed);
  auto host = std::make_unique<HostedTopology>(context_.world, std::move(options), seed);
  host->add_tap(tap_of(it));
  host->add_tap({[this, worker](const SharedBytes& request) {
    if (delay_.worker == worker && !only_reads(api_key_in(request)) && delay_.requests-- == 0)
      freeze(worker, delay_.duration);
  }});
  return host;
}

// Every flush commits an offset, so a replaced instance that gets none accepted does no work.
WireTap Instances::tap_of(Slot& slot) {
  WireTap tap;
  tap.on_request = [this, &slot](const SharedBytes& request) {
    const protocol::ApiKey key = api_key_in(request);
    if (!slot.first_write && !slot.had_consent && !only_reads(key)) slot.first_write = key;
    if (key != protocol::ApiKey::txn_offset_commit || slot.version->layout.is_released) return;
    follow_record();
    // A retired, unconnected stage may be recorded again before its instance has looked.
    if (slot.is_replaced &&
        (slot.has_other_edges || is_excluded_by(recorded_.value(), *slot.version)))
      slot.late_commits.emplace(request.text());
    if (!recorded_)
      context_.findings.violate("an instance works before its deployment is recorded");
  };
  tap.on_response = [this, &slot](const SharedBytes& request, const SharedBytes& response) {
    if (slot.is_replaced && slot.late_commits.contains(std::string(request.text())) &&
        client::first_error(response_in<protocol::TxnOffsetCommitResponse>(request, response)) ==
            protocol::ErrorCode::none)
      context_.findings.violate(
          "an instance works on after a deployment with other edges or partitions has replaced it");
  };
  return tap;
}

void Instances::note_start(Version& version) {
  if (std::exchange(version.has_started, true)) return;
  version.started_at = context_.now();
  judge_first_start(version);
}

// The record decides a change of the edges, even if its instance dies before any work.
void Instances::follow_record() {
  std::size_t next = record_.entries().size();
  while (record_.update(context_.cluster)) continue;
  for (; next < record_.entries().size(); ++next) {
    const protocol::Record& entry = record_.entries()[next].record;
    const std::vector<std::string> fields =
        split_at(entry.value.value_or(SharedBytes()).text(), ':');
    const std::optional<fencing::Shape> shape = fencing::Shape::parse(fields.back());
    if (!shape) continue;
    if (fields[0] != std::to_string(entry.offset)) {
      context_.findings.reach("deployment: a proposal lost against another entry");
      continue;
    }
    context_.trace(fmt::format("deployment {} is recorded: {}", fields[1], shape->text()));
    const bool moves_keys = recorded_ && grows_topic_between_stages(*recorded_, *shape);
    recorded_ = shape;
    for (Slot& it : slots_) {
      if (!it.runs_stages) continue;
      it.is_replaced |= moves_keys || is_excluded_by(*shape, *it.version);
      it.has_other_edges |=
          moves_keys || edges_of(shape->stages) != edges_of(it.version->topology.stages);
    }
    if (target_->before == nullptr) continue;
    if (is_excluded_by(*shape, *target_)) {
      if (std::exchange(target_->has_started, false))
        context_.findings.reach("deployment: a restarted old instance recorded a rollback");
    } else if (is_excluded_by(*shape, *target_->before)) {
      note_start(*target_);
    }
  }
}

void Instances::judge_start_health(const Slot& slot, const HostedTopology& host) {
  const bool is_overdue = context_.now() >= slot.launched_at + stall_report_time;
  if (slot.version->layout.is_released || (!is_overdue && slot.objections.empty())) return;
  if (host.start_status().is_healthy())
    context_.findings.violate(host.name() + " reports itself healthy, although it cannot start");
  if (!is_overdue) return;
  if (!slot.has_warned)
    context_.findings.violate(host.name() + " cannot start, and gives no warning");
  context_.findings.reach("deployment: a blocked start was reported");
}

void Instances::freeze(int worker, Duration duration) {
  slot(worker).was_frozen = true;
  if (HostedTopology* it = process(worker)) it->freeze_until(context_.now() + duration);
}

void Instances::tick() {
  follow_record();
  for (int worker = 0; worker < context_.plan.workers; ++worker) {
    const Slot& it = slot(worker);
    const HostedTopology* host = process(worker);
    if (host != nullptr && !host->stages().empty()) it.version->ran_at = context_.now();
    if (host != nullptr && host->stages().empty()) judge_start_health(it, *host);
    if (it.assigned == nullptr || (host != nullptr && it.version != it.assigned))
      context_.supervisor.program(worker_name(worker)).stop(context_.now() + 2 * Supervisor::tick);
  }
}

bool Instances::is_as_assigned(int worker) const {
  const Slot& it = slots_.at(static_cast<std::size_t>(worker));
  const HostedTopology* host = process(worker);
  if (it.assigned == nullptr || host == nullptr) return it.assigned == nullptr && host == nullptr;
  return it.version == it.assigned && !host->stages().empty();
}

bool Instances::all_run(const Version& version) const {
  for (int worker = 0; worker < context_.plan.workers; ++worker)
    if (assigned(worker) != &version || !is_as_assigned(worker)) return false;
  for (std::size_t index = 0; index < version.topology.stages.size(); ++index) {
    const fencing::TopologyStage& stage = version.topology.stages[index];
    std::set<std::int32_t> running;
    for (int worker = 0; worker < context_.plan.workers; ++worker)
      for (const auto& it : process(worker)->stages()[index].processor().status().partitions)
        if (it.phase == fencing::PartitionPhase::running) running.insert(it.partition);
    const StageTruth truth(context_.cluster, version.topology, stage);
    if (std::ssize(running) < truth.partitions() ||
        (stage.after.empty() && !truth.has_offsets_everywhere()))
      return false;
  }
  return true;
}

std::string Instances::describe() const {
  std::string text = last_exit_.empty() ? "" : "; " + last_exit_;
  for (int worker = 0; worker < context_.plan.workers; ++worker)
    if (const HostedTopology* host = process(worker))
      for (const HostedProcessor& stage : host->stages())
        for (const fencing::PartitionStatus& it : stage.processor().status().partitions)
          if (it.phase != fencing::PartitionPhase::running || !it.clock_problem.empty())
            text += fmt::format("; a partition is {}: {}{}", to_string(it.phase), it.last_error,
                                it.clock_problem);
  return text;
}

bool Instances::was_disturbed(const Slot& slot) const {
  return disturbed_at_ + afterlife > slot.launched_at;
}

// Other safeguards often save the results of a change that should have been refused. Without
// faults, a deployment that has run for a while has stored its shape, and its instances are
// members.
void Instances::judge_first_start(const Version& version) {
  const Version* const before = version.before;
  if (version.has_lost_topics)
    context_.findings.violate("a stage starts empty after its topics were deleted");
  if (before == nullptr || before->layout.is_released || !context_.plan.faults.empty() ||
      before->ran_at < before->started_at + std::chrono::seconds(3))
    return;
  if (version.moves_keys) context_.findings.violate("a stage starts although its keys have moved");
  const bool is_running = std::ranges::any_of(slots_, [&](const Slot& it) {
    return it.assigned == before && it.version == before && it.runs_stages && !it.was_frozen &&
           it.launched_at < version.aimed_at;
  });
  // A branch counts once it has committed work.
  if (!is_running && before->layout.has_audit && !version.layout.has_audit &&
      !has_audits(context_.cluster))
    return;
  // A first stage that has read nothing leaves all of its input to the stage that takes its place.
  fencing::Topology used = before->topology;
  std::erase_if(used.stages, [&](const fencing::TopologyStage& it) {
    return !is_running && it.after.empty() &&
           std::ranges::count(version.topology.stages, it.input, &fencing::TopologyStage::input) >
               0 &&
           !StageTruth(context_.cluster, before->topology, it).has_read();
  });
  if (!true_stakes(context_.cluster, used, version.topology, is_running).empty())
    context_.findings.violate(
        fmt::format("a change starts although {}", is_running ? "an old instance has other edges"
                                                              : "it strands or repeats records"));
}

void Instances::judge_exit(const Slot& slot, const HostedTopology& ended) {
  const std::optional<Result<void>>& result = ended.result();
  if (context_.findings.is_over || ended.is_killed() || !result || *result) return;
  last_exit_ = ended.name() + " exits: " + result->error().text;
  context_.trace(last_exit_);
  if (ended.stages().empty()) {
    if (result->error().kind == ErrorKind::refused) return judge_refusal(slot);
    if (!was_disturbed(slot)) context_.findings.violate(last_exit_);
    return;
  }
  follow_record();
  const bool is_outdated = slot.version != target_ || slot.is_replaced;
  for (const HostedProcessor& it : ended.stages()) {
    const std::optional<Result<void>>& own = it.result();
    if (!own || *own) continue;
    const fencing::EventCause cause = it.processor().stop_cause().cause;
    if ((is_outdated && cause == fencing::EventCause::newer_deployment) ||
        ((is_outdated || slot.version->moves_keys) &&
         cause == fencing::EventCause::added_partitions))
      context_.findings.reach("deployment: an outdated instance stopped itself");
    else if (slot.version->has_edited_state && cause == fencing::EventCause::checksum_mismatch)
      slot.version->has_reported_edit = true;
    else if (!slot.version->layout.crashing.empty() && cause == fencing::EventCause::fold_failed)
      slot.version->has_crashed = true;
    else
      context_.findings.violate(ended.name() + " exits: " + own->error().text);
  }
}

// Each objection must be true. Only faults may keep a start from seeing that the old instances have
// stopped and committed, and it is then repeated.
void Instances::judge_refusal(const Slot& slot) {
  using fencing::Harm;
  Findings& findings = context_.findings;
  if (slot.first_write)
    return findings.violate(
        fmt::format("a refused start has sent {}: {}", to_string(*slot.first_write), last_exit_));
  if (slot.objections.empty()) return findings.violate(last_exit_);
  Version& version = *slot.version;
  if (&version != target_) return;
  std::set<Harm> stakes;
  if (version.before != nullptr)
    stakes = true_stakes(
        context_.cluster, version.before->topology, version.topology,
        version.before->ran_at + 2 * Supervisor::tick + group_session_timeout > context_.now());
  // The join would not wait for what a retired source has sent.
  if (version.before != nullptr && version.before->layout.has_web && !version.layout.has_web &&
      StageTruth(context_.cluster, version.topology, {version.layout.join, {}, {"web"}})
          .has_unread_records())
    stakes.insert(Harm::stranded_records);
  if (version.moves_keys) stakes.insert(Harm::moved_keys);
  if (version.has_lost_topics) stakes.insert(Harm::lost_topic);
  for (const fencing::Objection& it : slot.objections) {
    const bool may_be_stale = it.may_pass || it.harm == Harm::stranded_records;
    if (stakes.contains(it.harm))
      version.objections = slot.objections;
    else if (!may_be_stale || !was_disturbed(slot))
      findings.violate(fmt::format("{} is refused without a cause: {}",
                                   version.before != nullptr ? "a change" : "a restart or rollback",
                                   it.text));
  }
}

}  // namespace fencepost::simulation
