#include "tools/simulation/workloads/processor/fleet.h"

#include <algorithm>

#include "protocol/messages/consumer_group_heartbeat.h"
#include "protocol/messages/fetch.h"
#include "protocol/messages/heartbeat.h"
#include "protocol/messages/sync_group.h"
#include "tools/simulation/frames.h"
#include "tools/simulation/workloads/processor/checkers/fence_checker.h"

namespace fencepost::simulation {

namespace {

// A process may log this many warnings, and one more for each second of its life.
constexpr int warnings_at_once_max = 20;

// The group leader then assigns as if nobody owned anything, as Java 3.3 does for a member whose
// generation it cannot read.
void hide_owned_partitions(const SharedBytes& request, SharedBytes& response) {
  auto joined = response_in<protocol::JoinGroupResponse>(request, response);
  for (auto& member : joined.members) member.metadata = client::encode_subscription({input_topic});
  response = protocol::encode_response(joined, api_version_in(request),
                                       load_big_endian<std::int32_t>(response.data()))
                 ->flatten();
}

// One that only closes a fetch session asks for no records.
bool is_large_fetch(const protocol::FetchRequest& request) {
  const bool only_closes = request.session_epoch == -1 && request.topics.empty();
  return request.max_bytes > small_fetch_bytes && !only_closes;
}

protocol::ErrorCode membership_error(const SharedBytes& request, const SharedBytes& response) {
  switch (api_key_in(request)) {
    case protocol::ApiKey::join_group:
      return response_in<protocol::JoinGroupResponse>(request, response).error_code;
    case protocol::ApiKey::sync_group:
      return response_in<protocol::SyncGroupResponse>(request, response).error_code;
    case protocol::ApiKey::heartbeat:
      return response_in<protocol::HeartbeatResponse>(request, response).error_code;
    case protocol::ApiKey::consumer_group_heartbeat:
      return response_in<protocol::ConsumerGroupHeartbeatResponse>(request, response).error_code;
    default:
      return protocol::ErrorCode::none;
  }
}

}  // namespace

Fleet::Fleet(Context& context, Operator& staff)
    : context_(context), operator_(staff), slots_(static_cast<std::size_t>(context.plan.workers)) {
  Random random(context.plan.seed, "fleet");
  for (int worker = 0; worker < context.plan.workers; ++worker) {
    SupervisedProgram& it = context.supervisor.add(
        worker_name(worker),
        [this, worker](auto&, auto&, std::uint64_t seed) { return start(worker, seed); });
    it.on_end = [this, worker](Host& ended) {
      retire(worker, static_cast<HostedProcessor&>(ended));
    };
    it.down_until =
        context.now() + worker * milliseconds(static_cast<std::int64_t>(random.below(3'000)));
  }
}

WireTap Fleet::tap(int worker) {
  const auto checker = std::make_shared<FenceChecker>(worker_name(worker), context_.findings);
  WireTap tap;
  tap.on_request = [this, worker, checker](const SharedBytes& request) {
    checker->on_request(request);
    if (const HostedProcessor* sender = process(worker))
      RevocationChecker::check_request(*sender, request, context_.findings);
    if (context_.plan.has_small_fetches && api_key_in(request) == protocol::ApiKey::fetch &&
        is_large_fetch(request_in<protocol::FetchRequest>(request)))
      context_.findings.violate(worker_name(worker) + " asks for more than fetch.max.bytes");
  };
  tap.on_response = [this, worker, checker](const SharedBytes& request, SharedBytes& response) {
    checker->on_response(request, response);
    if (context_.plan.has_static_members &&
        membership_error(request, response) == protocol::ErrorCode::fenced_instance_id)
      slot(worker).is_instance_fenced = true;
    if (context_.plan.has_hasty_leader && api_key_in(request) == protocol::ApiKey::join_group)
      hide_owned_partitions(request, response);
  };
  return tap;
}

fencing::ProcessorSettings Fleet::settings_of(int worker) {
  const Plan& plan = context_.plan;
  fencing::ProcessorOptions options = processor_options(plan, context_.around, worker_name(worker));
  if (slot(worker).is_eager_beside_handover)
    fencing::add_protocol_settings("eager", options.settings);
  // The input draws each burst's partition, and the checkers keep a state for each partition.
  options.settings.emplace_back("input.partitioner=any");
  if (!plan.time.is_event_time) options.settings.emplace_back("time.mode=wall-clock");
  options.safety = context_.policies.safety;
  options.on_bad_record = context_.policies.on_bad_record;
  options.recovery_timeout = context_.policies.recovery_timeout;
  options.fence = context_.options.fence;
  // One batch for each flush, so that the unfenced design fails only through a stale owner.
  if (options.fence == fencing::Fence::none) options.settings.emplace_back("batch.size=1000000");
  options.log = std::bind_front(&Fleet::on_log, this, worker);
  if (has_commit_hook(plan)) options.before_commit = std::bind_front(&Sink::flush, &sink_);
  const Application application(plan, context_.options.workload, context_.findings,
                                context_.now_ms());
  if (plan.time.is_event_time)
    options.event_time = std::bind_front(&Application::time_of, application);
  if (!plan.has_output)
    return resolve_settings(options, std::bind_front(&Application::fold_plainly, application))
        .value();
  return resolve_settings(options, std::bind_front(&Application::fold, application),
                          std::bind_front(&Application::on_timer, application))
      .value();
}

// In the first half minute, each partition's dependency is down for two seconds of every seven. A
// call fails after it has used its context, and none of that may take effect.
void Fleet::add_outages(fencing::PartitionTaskOptions& task) const {
  const auto make_flaky = [this](auto& function) {
    if (!function) return;
    function = [this, function](fencing::KeyState state, const auto& subject, auto&... context) {
      fencing::NewState next = function(state, subject, context...);
      const std::int64_t second = (context_.now() - began_at_) / std::chrono::seconds(1);
      if (second < 30 && (second + subject.partition) % 7 < 2)
        throw fencing::RetryLater("the dependency is down");
      return next;
    };
  };
  make_flaky(task.fold);
  make_flaky(task.context_fold);
  make_flaky(task.on_timer);
}

void Fleet::check_revocations() {
  for (int worker = 0; worker < context_.plan.workers; ++worker)
    if (const HostedProcessor* host = process(worker))
      slot(worker).revocations.observe(*host, context_.now(), context_.findings);
}

void Fleet::on_log(int worker, fencing::LogLevel level, const std::string& line) {
  Slot& it = slot(worker);
  context_.trace(worker_name(worker) + "  " + line);
  health_.note_log(worker_name(worker), level);
  if (level != fencing::LogLevel::warning) return;
  if (++it.warnings >
      warnings_at_once_max + (context_.now() - it.started) / std::chrono::seconds(1))
    context_.findings.violate(worker_name(worker) + " floods its log: " + line);
}

void Fleet::on_event(int worker, const fencing::ProcessorEvent& event) {
  operator_.judge_event(worker, slot(worker).policies, event);
  if (event.cause == fencing::EventCause::slow_flush) slot(worker).has_warned_of_slow_flush = true;
}

std::unique_ptr<Host> Fleet::start(int worker, std::uint64_t seed) {
  slot(worker) = {context_.policies, context_.now()};
  slot(worker).is_eager_beside_handover = context_.plan.has_eager_members && seed % 2 == 0;
  fencing::ProcessorSettings settings = settings_of(worker);
  if (context_.plan.has_outages) add_outages(settings.processor.task);
  settings.processor.task.on_event = std::bind_front(&Fleet::on_event, this, worker);
  settings.processor.task.owner.on_late_offsets = [this](std::int32_t) {
    context_.has_late_offsets = true;
  };
  return std::make_unique<HostedProcessor>(context_.world, std::move(settings), tap(worker),
                                           step_cost(context_.plan, seed), seed);
}

void Fleet::retire(int worker, const HostedProcessor& ended) {
  // A new coordinator knows only the strategy that the group has selected.
  if (slot(worker).is_eager_beside_handover &&
      ended.processor().membership().refusal() == protocol::ErrorCode::inconsistent_group_protocol)
    context_.findings.permitted.insert("a new coordinator refuses an eager member, which restarts");
  else if (!ended.is_killed() && ended.result() && !ended.result().value())
    operator_.judge_exit(worker, slot(worker).policies, ended.processor().stop_cause(),
                         ended.result().value().error(), slot(worker).is_instance_fenced);
  const fencing::ProcessorCounters& counters = ended.counters();
  Findings& findings = context_.findings;
  findings.reach("fence: fenced by a newer producer", counters.fenced_by_producer > 0);
  findings.reach("flush: aborted and retried", counters.aborted > 0);
  findings.reach("flush: outcome unknown", counters.unknown_outcomes > 0);
  findings.reach("group: partition lost", counters.lost_partitions > 0);
  findings.reach("reader: truncation detected", counters.truncations > 0);
  findings.reach("group: partition abandoned after its grace", counters.abandoned_partitions > 0);
  findings.reach("takeover: failed", counters.failed_takeovers > 0);
  findings.reach("takeover: verified by the checksum", counters.verified_takeovers > 0);
  findings.reach("flush: shrunk after a slow one", counters.shrunk_flushes > 0);
  findings.reach("flush: overlapped with the next steps", counters.folded_ahead > 0);
  findings.reach("flush: failed with steps folded ahead", counters.dropped_ahead > 0);
  findings.reach("threads: slow folds on several",
                 context_.plan.threads > 1 && context_.plan.step_cost_max > Duration());
  findings.reach("flush: with output", counters.outputs > 0);
  findings.reach("flush: with fired timers", counters.timers > 0);
  findings.reach("time: timers fired in event time",
                 counters.timers > 0 && context_.plan.time.is_event_time);
  if (counters.shrunk_flushes > 0 && !slot(worker).has_warned_of_slow_flush)
    findings.violate(worker_name(worker) + " shrinks its flushes without a warning");
  if (counters.truncations > 0 && !operator_.expects_truncation())
    findings.violate(worker_name(worker) + " reports a truncation that never happened");
}

std::vector<fencing::PartitionStatus> Fleet::status_of(int partition) {
  std::vector<fencing::PartitionStatus> found;
  for (int worker = 0; worker < context_.plan.workers; ++worker)
    if (const HostedProcessor* host = process(worker))
      for (fencing::PartitionStatus& it : host->processor().status().partitions)
        if (it.partition == partition) found.push_back(std::move(it));
  return found;
}

bool Fleet::shut_down() {
  bool are_down = true;
  for (int worker = 0; worker < context_.plan.workers; ++worker) {
    stop(worker, std::chrono::hours(1));
    are_down = are_down && process(worker) == nullptr;
  }
  return are_down;
}

}  // namespace fencepost::simulation
