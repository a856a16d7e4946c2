// The verbs of an actor that runs a real fencing::Processor. It keeps working between its steps.
#include <array>

#include "client/consumer/reader.h"
#include "protocol/base/text.h"
#include "tools/scenario/language/default_timeouts.h"
#include "tools/scenario/traffic/used_names.h"
#include "tools/scenario/verbs/actor.h"
#include "tools/simulation/frames.h"
#include "tools/simulation/host/hosted_processor.h"

namespace fencepost::scenario {

struct ActorProcess {
  std::optional<std::string> pause_before;  // the name of an API
  std::string last_warning;
  std::unique_ptr<simulation::HostedProcessor> host;
};

namespace {

constexpr Duration processor_timeout = std::chrono::minutes(2);

// "SUM@NEXT_OFFSET" is the form in which the properties read a snapshot.
fencing::NewState sum_with_offset(fencing::KeyState state, const fencing::InputRecord& record) {
  if (!record.value) return std::nullopt;
  const std::optional<std::int32_t> number = parse_number<std::int32_t>(*record.value);
  if (!number) throw std::invalid_argument("its value is not a 32-bit whole number");
  const std::int64_t sum = state ? std::stoll(std::string(*state)) : 0;
  return std::to_string(sum + *number) + "@" + std::to_string(record.offset + 1);
}

// The actor's Processor if it runs. Otherwise nullptr, and the step's answer says why.
ActorProcess* running_process(StepRun& run) {
  ActorProcess* process =
      run.actor->processes.empty() ? nullptr : run.actor->processes.back().get();
  Error reason = invalid_argument(run.actor->name + " runs no Processor; start one first");
  if (process != nullptr && !process->host->is_killed()) {
    const std::optional<Result<void>>& result = process->host->result();
    if (!result) return process;
    if (!result->ok())
      reason = Error{result->error().kind, run.naming->shown(result->error().text)};
  }
  run.answer = answer_of(reason);
  return nullptr;
}

fencing::ProcessorOptions actor_processor_options(const StepRun& run) {
  const Arguments& arguments = run.arguments();
  const Duration session =
      arguments.duration("session_timeout")
          .value_or(run.limits().session_timeout.nearest(default_processor_session_timeout));
  const Duration transaction =
      run.limits().transaction_timeout.nearest(default_transaction_timeout);
  fencing::ProcessorOptions options{
      .input = run.naming->real(arguments.text("input").value()),
      .snapshots = run.naming->real(arguments.text("snapshots").value()),
      .settings = {"bootstrap.servers=" + to_string(run.world->bootstrap().front()),
                   "group.id=" + run.naming->real(run.actor->group),
                   "session.timeout.ms=" + std::to_string(to_milliseconds(session)),
                   "transactional.id.prefix=" + run.naming->real("fencepost"),
                   "input.partitioner=any"},  // a scenario names each record's partition
      .flush = {.interval = Duration()},
      .fence =
          arguments.text("fence") == "none" ? fencing::Fence::none : fencing::Fence::generation,
  };
  if (transaction != default_transaction_timeout)
    options.settings.push_back("transaction.timeout.ms=" +
                               std::to_string(to_milliseconds(transaction)));
  fencing::add_protocol_settings(arguments.text("protocol").value_or("eager"), options.settings);
  return options;
}

Answer launch_processor(StepRun& run) {
  Actor& actor = *run.actor;
  if (running_process(run) != nullptr)
    return answer_of(
        invalid_argument(actor.name + " runs a Processor already; stop or kill it first"));
  actor.group = run.arguments().text("group").value_or(actor.group);
  Result<fencing::ProcessorSettings> settings =
      resolve_settings(actor_processor_options(run), sum_with_offset);
  if (!settings) return answer_of(settings.error());
  ActorProcess* process = actor.processes.emplace_back(std::make_shared<ActorProcess>()).get();
  settings->client = actor.client.options();
  settings->processor.membership.seed =
      Random(static_cast<std::uint64_t>(run.step->place.line), actor.name).next();
  settings->processor.task.log = [process](fencing::LogLevel level, const std::string& line) {
    if (level == fencing::LogLevel::warning) process->last_warning = ": " + line;
  };
  simulation::WireTap tap;
  const std::shared_ptr<UsedNames> names = actor.transport.used_names();
  if (names)
    tap.on_response = [names](const SharedBytes& request, const SharedBytes& response) {
      names->note_frames(request, &response);
    };
  tap.on_request = [process, names](const SharedBytes& request) {
    if (names) names->note_frames(request, nullptr);
    if (process->pause_before != to_string(simulation::api_key_in(request))) return;
    process->pause_before.reset();
    process->host->pause();
  };
  process->host = std::make_unique<simulation::HostedProcessor>(*run.world, std::move(*settings),
                                                                std::move(tap));
  return {};
}

// Start, pause, resume and kill take no time.
asio::awaitable<void> signal_processor(StepRun& run) {
  const Verb verb = run.step->verb->id;
  if (verb == Verb::start) {
    run.answer = launch_processor(run);
  } else if (ActorProcess* process = running_process(run)) {
    process->pause_before = run.arguments().text("before");
    if (verb == Verb::pause && !process->pause_before) process->host->pause();
    if (verb == Verb::resume) process->host->resume();
    if (verb == Verb::kill) process->host->kill();
  }
  co_return;
}

// Lets a little time pass. Returns false, with the answer STALLED, once the deadline is over.
asio::awaitable<bool> keep_waiting(StepRun& run, const ActorProcess& process, Instant deadline) {
  client::Clock& clock = run.world->clock();
  co_await clock.sleep_until(clock.now() + milliseconds(50));
  if (clock.now() < deadline) co_return true;
  const bool is_idle = process.host->processor().tasks().empty();
  run.answer =
      answer_of(Error{ErrorKind::stalled, is_idle ? "the Processor owns no partition"
                                                  : "the Processor makes no progress" +
                                                        run.naming->shown(process.last_warning)});
  co_return false;
}

void answer_fenced_count(StepRun& run, const simulation::HostedProcessor& host) {
  run.answer.set("fenced_commits",
                 number_node(host.counters().fenced_by_group + host.counters().fenced_by_producer));
}

asio::awaitable<void> stop_processor(StepRun& run) {
  ActorProcess* process = running_process(run);
  if (process == nullptr) co_return;
  simulation::HostedProcessor& host = *process->host;
  process->pause_before.reset();
  host.resume();
  host.stop();
  const Instant deadline = run.world->clock().now() + processor_timeout;
  for (bool is_in_time = true; is_in_time && !host.result();)
    is_in_time = co_await keep_waiting(run, *process, deadline);
  if (host.result() && !host.result()->ok()) run.answer = answer_of(host.result()->error());
  answer_fenced_count(run, host);
}

asio::awaitable<bool> has_committed_input(StepRun& run, const simulation::HostedProcessor& host) {
  const fencing::AsyncProcessor::Tasks tasks = host.processor().tasks();
  for (const auto& it : tasks) {
    if (!it.second->flushed_offset()) co_return false;
    const Result<std::int64_t> end = co_await client::list_offset_within(
        run.actor->client, it.first, client::latest_timestamp,
        client::IsolationLevel::read_committed, std::chrono::seconds(1));
    run.actor->transport.take_exchanges();  // the wait is not part of the scenario
    if (!end || it.second->flushed_offset() != *end) co_return false;
  }
  co_return !tasks.empty() && tasks == host.processor().tasks();
}

asio::awaitable<void> await_processor_state(StepRun& run) {
  const Instant deadline =
      run.world->clock().now() + run.arguments().duration("timeout").value_or(processor_timeout);
  const ActorProcess* process = running_process(run);
  for (; process != nullptr && !process->host->is_paused(); process = running_process(run)) {
    const bool is_done = co_await has_committed_input(run, *process->host);
    if (is_done) break;
    const bool is_in_time = co_await keep_waiting(run, *process, deadline);
    if (!is_in_time) co_return;
  }
  if (process == nullptr) co_return;
  std::map<std::string, std::string> state;
  std::vector<std::string> partitions;
  for (const auto& [partition, task] : process->host->processor().tasks()) {
    state.merge(task->table().copy());
    partitions.push_back(run.naming->shown(to_string(partition)));
  }
  run.answer.set("state", map_node({state.begin(), state.end()}));
  run.answer.set("partitions", list_node(partitions));
  answer_fenced_count(run, *process->host);
}

constexpr std::array processor_verb_actions{
    VerbAction{Verb::start, signal_processor},  VerbAction{Verb::pause, signal_processor},
    VerbAction{Verb::resume, signal_processor}, VerbAction{Verb::kill, signal_processor},
    VerbAction{Verb::stop, stop_processor},     VerbAction{Verb::state, await_processor_state},
};

}  // namespace

std::span<const VerbAction> processor_actions() {
  return processor_verb_actions;
}

void kill_processor(Actor& actor) {
  if (!actor.processes.empty()) actor.processes.back()->host->kill();
}

}  // namespace fencepost::scenario
