#include "tools/simulation/fleet.h"

#include <algorithm>
#include <array>

#include "tools/simulation/fence_checker.h"
#include "tools/simulation/frames.h"

namespace fencepost::simulation {

namespace {

// Paths that show only in a worker's log: a part of the line, and the path.
constexpr auto logged_paths = std::to_array<std::pair<std::string_view, const char*>>({
    {"a transaction is open on", "takeover: waited for an open transaction"},
    {"holds the offset", "takeover: waited for an unstable offset"},
    {"delete.retention.ms", "takeover: outlasted delete.retention.ms and was repeated"},
    {"is stale", "reader: stale leader recognized"},
    {"given up, fenced", "fence: flush at revocation refused"},
    {"on_missing_offset", "policy: continued without an offset after a refusal"},
    {"on_data_loss", "policy: continued behind a truncation after a refusal"},
});

// The group leader then assigns as if nobody owned anything, as Java 3.3 does for a member whose
// generation it cannot read.
void hide_owned_partitions(const SharedBytes& request, SharedBytes& response) {
  auto joined = response_in<protocol::JoinGroupResponse>(request, response);
  for (auto& member : joined.members) member.metadata = client::encode_subscription({input_topic});
  response = protocol::encode_response(joined, api_version_in(request),
                                       load_big_endian<std::int32_t>(response.data()))
                 ->flatten();
}

}  // namespace

Fleet::Fleet(Context& context, RequestHook on_request)
    : context_(context), on_request_(std::move(on_request)) {
  Random random(context.plan.seed, "fleet");
  for (int worker = 0; worker < context.plan.workers; ++worker)
    slots_.push_back({nullptr, context.start + worker * milliseconds(static_cast<std::int64_t>(
                                                            random.below(3'000)))});
  for (const auto& [part, path] : logged_paths) context.findings.reach(path, false);
}

WireTap Fleet::tap(int worker) {
  const auto checker = std::make_shared<FenceChecker>(worker_name(worker), context_.findings);
  WireTap tap;
  tap.on_request = [this, worker, checker](const SharedBytes& request) {
    checker->on_request(request);
    on_request_(worker, api_key_in(request));
  };
  tap.on_response = [this, checker](const SharedBytes& request, SharedBytes& response) {
    checker->on_response(request, response);
    if (context_.plan.has_hasty_leader && api_key_in(request) == protocol::ApiKey::join_group)
      hide_owned_partitions(request, response);
  };
  return tap;
}

void Fleet::start(int worker) {
  fencing::ProcessorOptions options = processor_options(context_.plan, worker);
  options.safety = safety_;
  options.fence = context_.options.fence;
  // One batch for each flush, so that the unfenced design fails only through a stale owner.
  if (options.fence == fencing::Fence::none) options.settings.emplace_back("batch.size=1000000");
  options.log = [this, worker](fencing::LogLevel, const std::string& line) {
    context_.trace(worker_name(worker) + "  " + line);
    for (const auto& [part, path] : logged_paths)
      if (line.find(part) != std::string::npos) context_.findings.reach(path);
  };
  fencing::ProcessorSettings settings =
      resolve_settings(options, context_.options.workload.fold).value();
  const std::uint64_t seed = Random(context_.plan.seed).next() + 1'000 * processes_.size();
  settings.processor.membership.seed = settings.processor.task.owner.pipeline.seed = seed;
  context_.trace(worker_name(worker) + "  starts");
  processes_.push_back(
      std::make_unique<HostedProcessor>(*context_.world, std::move(settings), tap(worker)));
  slot(worker).process = processes_.back().get();
}

void Fleet::supervise() {
  for (int worker = 0; worker < context_.plan.workers; ++worker) {
    if (const HostedProcessor* it = process(worker); it != nullptr && it->result()) {
      if (!it->result()->ok()) judge_exit(worker, it->result()->error());
      retire(worker);
    }
    if (process(worker) == nullptr && context_.now() >= slot(worker).down_until) start(worker);
  }
}

void Fleet::judge_exit(int worker, const Error& error) {
  context_.trace(worker_name(worker) + "  exits: " + error.text);
  const auto names = [&error](std::string_view part) {
    return error.text.find(part) != std::string::npos;
  };
  if (context_.plan.expires_offsets && names("on_missing_offset"))
    safety_.on_missing_offset = fencing::OffsetReset::earliest;
  else if (expects_data_loss_ && names("truncated"))
    safety_.on_data_loss = fencing::OffsetReset::earliest;
  else if (context_.plan.has_static_members && names("FENCED_INSTANCE_ID"))
    context_.findings.permitted.insert(
        "a late join request fences a static member, which restarts");
  else if (names("on_missing_offset") && !context_.findings.offset_defect.empty())
    context_.findings.end_as_permitted(context_.findings.offset_defect);
  else if (names("on_missing_offset"))  // a dropped marker can lose the first offset
    context_.findings.report_wrong_state(worker_name(worker) + " exits: " + error.text);
  else
    context_.findings.violate(worker_name(worker) + " exits: " + error.text);
}

void Fleet::retire(int worker) {
  const fencing::ProcessorCounters& counters =
      std::exchange(slot(worker).process, nullptr)->counters();
  Findings& findings = context_.findings;
  findings.reach("fence: fenced by a newer producer", counters.fenced_by_producer > 0);
  findings.reach("flush: aborted and retried", counters.aborted > 0);
  findings.reach("flush: outcome unknown", counters.unknown_outcomes > 0);
  findings.reach("group: partition lost", counters.lost_partitions > 0);
  findings.reach("reader: truncation detected", counters.truncations > 0);
  findings.reach("takeover: failed", counters.failed_takeovers > 0);
  if (counters.truncations > 0 && !expects_data_loss_)
    findings.violate(worker_name(worker) + " reports a truncation that never happened");
}

void Fleet::stop(int worker, Duration downtime) {
  slot(worker).down_until = std::max(slot(worker).down_until, context_.now() + downtime);
  if (process(worker) != nullptr) process(worker)->stop();
}

void Fleet::kill(int worker, Duration downtime) {
  stop(worker, downtime);
  if (process(worker) == nullptr) return;
  process(worker)->kill();
  retire(worker);
}

bool Fleet::shut_down() {
  for (int worker = 0; worker < context_.plan.workers; ++worker)
    stop(worker, std::chrono::hours(1));
  return std::ranges::all_of(slots_, [](const Slot& it) { return it.process == nullptr; });
}

}  // namespace fencepost::simulation
