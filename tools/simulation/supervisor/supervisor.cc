#include "tools/simulation/supervisor/supervisor.h"

#include <fmt/format.h>

#include <asio/co_spawn.hpp>
#include <asio/detached.hpp>

#include "minibroker/behaviours.h"
#include "protocol/messages/init_producer_id.h"
#include "tools/simulation/frames.h"
#include "tools/simulation/search/situation_watch.h"

namespace fencepost::simulation {

Supervisor::Supervisor(const Script& script, std::function<void(const std::string&)> trace)
    : script_(script),
      around_{scenario::make_simulated_world(script.cluster), std::move(trace)},
      random_(script.seed, "processes"),
      injector_(around_, script, programs_) {
  const bool has_sasl = script.cluster.authorizer.is_enabled;
  for (const int id : {1, 2, 3}) {
    const std::string host = fmt::format("broker-{}", id);
    if (has_sasl)
      around_.cluster().set_advertised(id, host, scenario::sasl_port, scenario::sasl_listener);
    around_.servers.push_back(fmt::format("{}:{}", host, has_sasl ? scenario::sasl_port : 9092));
  }
  if (has_sasl)
    around_.settings = {
        "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=PLAIN",
        fmt::format(
            R"(sasl.jaas.config=PlainLoginModule required username="service" password="{}";)",
            service_password)};
  if (!around_.on_trace) return;
  around_.taps.emplace_back([this](Host& process, const SharedBytes& request, auto* response) {
    if (response == nullptr && api_key_in(request) != protocol::ApiKey::fetch)
      around_.trace(fmt::format("{} sends {}", process.name(), to_string(api_key_in(request))));
  });
}

SupervisedProgram& Supervisor::add(const std::string& name, Launcher launch) {
  return programs_[name] = {std::move(launch)};
}

void Supervisor::start(const std::string& name, SupervisedProgram& program) {
  around_.trace(name + " starts");
  Host& host = *processes_.emplace_back(program.launch(around_, name, random_.next()));
  program.process = &host;
  const auto watch = std::make_shared<SituationWatch>(around_.findings, around_.cluster());
  WireTap wire;
  wire.on_request = [this, &host, watch](SharedBytes& request) {
    if (api_key_in(request) == protocol::ApiKey::sasl_authenticate &&
        around_.now() < around_.logins_refused_until) {
      std::string spoiled(request.text());
      if (const auto at = spoiled.find(service_password); at != std::string::npos) ++spoiled[at];
      request = SharedBytes::copy_of(spoiled);
    }
    watch->note_request(request);
    for (const auto& tap : around_.taps) tap(host, request, nullptr);
  };
  wire.on_response = [this, &host, watch](const SharedBytes& request, const SharedBytes& response) {
    for (const auto& tap : around_.taps) tap(host, request, &response);
    watch->note_response(request, response);
    if (api_key_in(request) == protocol::ApiKey::init_producer_id)
      transactional_ids_[response_in<protocol::InitProducerIdResponse>(request, response)
                             .producer_id] =
          request_in<protocol::InitProducerIdRequest>(request).transactional_id.value_or("");
  };
  wire.on_unanswered = std::bind_front(&SituationWatch::note_unanswered, watch);
  wire.on_input = [this, &host, &program, watch](const std::string& group,
                                                 const TopicPartition& partition,
                                                 std::int64_t offset) {
    watch->note_input(group, partition, offset);
    injector_.note_input(host);
    if (program.is_overlapped() && program.running() != nullptr)
      around_.findings.meet(Situation::input_during_overlap);
  };
  wire.on_kill = [this, &host, watch] {
    if (!around_.findings.is_over) around_.trace(host.name() + " is killed");
    watch->note_kill();
  };
  host.add_tap(std::move(wire));
}

void Supervisor::supervise() {
  for (auto& [name, it] : programs_) {
    if (it.process != nullptr && it.running() == nullptr) {
      if (it.on_end) it.on_end(*it.process);
      it.process = nullptr;
      it.down_until =
          std::max(it.down_until, around_.now() + tick * static_cast<int>(random_.below(5)));
    }
    if (it.process == nullptr && restarts_ && around_.now() >= it.down_until) start(name, it);
    if (it.process != nullptr) it.process->set_clock_offset(around_.clock_offset + it.clock_skew);
  }
  if (may_drop_markers())
    markers_.note_dropped_markers(around_.cluster(), transactional_ids_,
                                  around_.findings.broker_defects);
}

bool Supervisor::may_drop_markers() const {
  return script_.cluster.era.has(minibroker::behaviour::drops_markers_without_leader) &&
         (script_.has(FaultKind::crash_broker, FaultKind::outage) ||
          script_.has(FaultKind::lose_tail));
}

bool Supervisor::run_until(const std::function<bool()>& is_done, Duration timeout) {
  scenario::World& world = *around_.world;
  const bool watches_leaders = may_drop_markers();
  for (const Instant end = around_.now() + timeout; !around_.findings.is_over;) {
    supervise();
    if (is_done()) return true;
    if (around_.now() >= end) break;
    const Instant next = around_.now() + tick;
    asio::co_spawn(world.io(), world.clock().sleep_until(next), asio::detached);
    const bool has_moved = world.run_until([&] {
      if (watches_leaders) markers_.watch_leaders(around_.cluster());
      if (on_step_) on_step_();
      injector_.watch_deletion();
      if (around_.on_trace)
        for (const minibroker::Event& it : around_.cluster().take_events())
          around_.trace("cluster: " + it.text);
      return around_.now() >= next || around_.findings.is_over;
    });
    if (!has_moved) around_.findings.violate("a process retries without letting time pass");
  }
  return false;
}

void Supervisor::kill_all() {
  for (const auto& it : processes_)
    if (!it->has_ended()) it->kill();
}

bool Supervisor::await_exits(Duration timeout) {
  restarts_ = false;
  const auto has_ended = [](const auto& it) { return it->has_ended(); };
  return run_until([&] { return std::ranges::all_of(processes_, has_ended); }, timeout);
}

const char* Supervisor::cause_of_hang(const TopicPartition& partition) const {
  const minibroker::Era& era = script_.cluster.era;
  if (markers_.was_leaderless(partition)) return dropped_marker_harm;
  if (partition.topic.starts_with("__") ? era.verifies_offset_commits : era.verifies_partitions)
    return nullptr;
  return "a late write leaves a hanging transaction (before KIP-890)";
}

void Supervisor::note_broker_defect(const std::string& cause, const TopicPartition& partition,
                                    std::int64_t producer_id) {
  around_.findings.broker_defects.note(cause, to_string(partition),
                                       transactional_ids_[producer_id]);
}

void Supervisor::look_for_hanging_transactions() {
  for (const HangingTransaction& it : hanging_transactions(around_.cluster()))
    if (const char* cause = cause_of_hang(it.partition))
      note_broker_defect(cause, it.partition, it.producer_id);
}

void Supervisor::look_for_broker_defects() {
  look_for_hanging_transactions();
  for (const auto& [id, logs] : injector_.read_logs())
    look_for_dropped_markers(logs.back().history);
}

void Supervisor::look_for_dropped_markers(const LogHistory& log) {
  for (const std::int64_t producer_id : log.skipped_markers())
    if (markers_.was_leaderless(log.partition()))
      note_broker_defect(dropped_marker_harm, log.partition(), producer_id);
}

// The world may go on, but calls no checker any more.
void Supervisor::end_run() {
  injector_.disarm();
  injector_.set_hooks({});
  on_step_ = nullptr;
  for (auto& [name, it] : programs_) it.process = it.predecessor = nullptr;
  kill_all();
}

void Supervisor::tear_down() {
  end_run();
  std::erase_if(processes_, [](const auto& it) { return it->has_ended(); });
}

Findings Supervisor::finish() {
  for (auto& [name, it] : programs_)
    if (it.process != nullptr && it.on_end) it.on_end(*it.process);
  Findings findings = around_.findings;
  findings.digest = around_.cluster().digest();
  around_.findings.is_over = false;
  end_run();
  // A killed instance may first go through a long queue, and each of its calls takes up to 10 ms.
  if (!await_exits(std::chrono::minutes(30)))
    findings.violate(
        "a killed instance does not return; it must when a call returns NextStep::close");
  around_.findings.is_over = true;
  // After a violation, faults may have requests in flight, which must not outlive the injector.
  around_.world->run_until([this] { return injector_.is_over(); });
  return findings;
}

}  // namespace fencepost::simulation
