// `fencepost torture`: real workers, stopped, woken, cut off, killed and ended by a seeded plan;
// then every claim is checked from the topics alone.
#include "tools/commands/torture.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <memory>
#include <set>

#include "tools/cli/cluster_command.h"
#include "tools/cli/exit_code.h"
#include "tools/faults/proxy.h"
#include "tools/scenario/language/values.h"
#include "tools/torture/audit.h"
#include "tools/torture/evidence.h"
#include "tools/torture/options.h"
#include "tools/torture/outages.h"
#include "tools/torture/quota.h"
#include "tools/torture/topics.h"
#include "tools/torture/worker_process.h"

namespace fencepost::tools {

namespace {

using client::Task;

// For a worker that is asked to end: the last commit, and leaving the group.
constexpr Duration patience_at_end = std::chrono::seconds(20);
// After the last fault, for the writes and commits that a pass needs.
constexpr Duration evidence_wait = std::chrono::minutes(1);

struct Torture {
  const TortureOptions& options;
  ClusterCommand& command;
  TortureTopics topics;
  Duration duration;
  Random random;
  std::vector<std::unique_ptr<WorkerProcess>> workers;
  std::vector<std::unique_ptr<Proxy>> proxies;  // of each worker
  std::set<std::size_t> struck;                 // workers that something is being done to
  bool is_over = false;                         // no more strikes
  bool is_ending = false;                       // the workers have been asked to end
  bool is_interrupted = false;                  // nobody wants to wait any more
  std::optional<Error> failure;                 // why it cannot go on
  std::vector<std::string> broken;              // claims
  std::optional<Result<SentInput>> produced;
  TortureTimeouts timeouts = {};
  std::vector<std::string> unknown = {};  // claims that could not be judged
  std::unique_ptr<client::ClusterClient> watch_client = command.make_client();
  std::optional<OutageWatch> watch = {};
  TortureInput input = {};
  Instant evidence_deadline = Instant::max();

  client::Clock& clock() { return command.clock(); }
  // Before somebody looks again.
  asio::awaitable<void> pause() { co_await clock().sleep_until(clock().now() + milliseconds(20)); }
  // No longer than until an interruption.
  asio::awaitable<void> wait(Duration duration_of_it) {
    const Instant end = clock().now() + duration_of_it;
    while (clock().now() < end && !is_interrupted) co_await pause();
  }
  // After an interruption, nobody waits for the end of an outage.
  Lateness lateness(Instant begin, Duration allowed) {
    const bool is_given_up = is_interrupted && clock().now() >= begin + allowed;
    const Lateness seen = watch->lateness(begin, allowed);
    return seen == Lateness::none && is_given_up ? Lateness::unknown : seen;
  }
  // A moment from `from` to `to`, in milliseconds.
  Duration moment(std::int64_t from, std::int64_t to) {
    return milliseconds(
        from + static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(to - from))));
  }
};

void report_event(Torture& torture, Instant begin, const std::string& what) {
  const double seconds = std::chrono::duration<double>(torture.clock().now() - begin).count();
  say(fmt::format("{:7.1f}s  {}", seconds, what));
}

void report_strike(Torture& torture, Instant begin, std::size_t worker, const std::string& what) {
  report_event(torture, begin, fmt::format("worker {} {}", worker, what));
}

// One entry of the plan.
struct Strike {
  enum class Kind { kill, end, cut_off, stop };
  Kind kind = Kind::stop;
  std::size_t worker = 0;
  // Longer than a session, so that another has taken over when it comes back.
  Duration pause{};
  Duration until_next_life{};
  bool drops_links = false;
};

// Draws the same for each kind: the plan is the seed's, whichever of it is carried out.
Strike draw_strike(Torture& torture) {
  constexpr std::array kinds{Strike::Kind::kill,    Strike::Kind::end,  Strike::Kind::cut_off,
                             Strike::Kind::cut_off, Strike::Kind::stop, Strike::Kind::stop};
  Strike strike;
  strike.worker = static_cast<std::size_t>(torture.random.below(torture.workers.size()));
  strike.kind = kinds[torture.random.below(kinds.size())];
  strike.pause = torture.timeouts.session + torture.moment(1'000, 6'000);
  strike.until_next_life = torture.moment(500, 2'500);
  strike.drops_links = torture.random.below(2) == 0;
  return strike;
}

asio::awaitable<void> stop_and_wake(Torture& torture, Instant begin, Strike strike) {
  WorkerProcess& process = *torture.workers[strike.worker];
  report_strike(torture, begin, strike.worker,
                fmt::format("paused for {} ms", to_milliseconds(strike.pause)));
  process.send(SIGSTOP);
  co_await torture.wait(strike.pause);
  process.send(SIGCONT);
  report_strike(torture, begin, strike.worker, "woken");
}

// The worker goes on meanwhile, and believes what it knew.
asio::awaitable<void> cut_off(Torture& torture, Instant begin, Strike strike) {
  Proxy& proxy = *torture.proxies[strike.worker];
  report_strike(torture, begin, strike.worker,
                fmt::format("disconnected for {} ms", to_milliseconds(strike.pause)));
  proxy.cut();
  co_await torture.wait(strike.pause);
  proxy.heal(strike.drops_links);
  report_strike(torture, begin, strike.worker,
                strike.drops_links ? "reachable again; its old connections are closed"
                                   : "reachable again; its delayed requests arrive");
}

asio::awaitable<void> begin_again(Torture& torture, Instant begin, Strike strike) {
  co_await torture.wait(strike.until_next_life);
  if (torture.failure || torture.is_ending) co_return;
  Result<void> started = torture.workers[strike.worker]->start();
  report_strike(torture, begin, strike.worker, started.ok() ? "restarted" : started.error().text);
}

void give_up(Torture& torture, Error failure) {
  torture.failure = std::move(failure);
  torture.is_over = torture.is_interrupted = true;
}

// A crash, or what a sanitizer found, is a broken claim as well. A refusal ends the torture.
void note_bad_end(Torture& torture, Instant begin, std::size_t worker) {
  if (const auto& refusal = torture.workers[worker]->refusal())
    give_up(torture, Error{ErrorKind::refused, *refusal});
  std::optional<std::string> how = torture.workers[worker]->take_bad_end();
  if (!how.has_value()) return;
  report_strike(torture, begin, worker, *how);
  torture.broken.push_back(fmt::format("worker {} {}", worker, *how));
}

asio::awaitable<void> ask_to_end(Torture& torture, std::size_t worker) {
  WorkerProcess& process = *torture.workers[worker];
  if (!process.is_asked_to_end()) process.send(SIGTERM);
  const Instant begin = torture.clock().now();
  Lateness lateness = Lateness::none;
  while (process.is_running() && lateness == Lateness::none) {
    co_await torture.pause();
    lateness = torture.lateness(begin, patience_at_end);
  }
  if (!process.is_running()) co_return;
  if (lateness == Lateness::unknown)
    torture.unknown.push_back(
        fmt::format("worker {} did not exit while brokers were down", worker));
  else
    torture.broken.push_back(
        fmt::format("worker {} did not exit within {} s of being asked to stop", worker,
                    to_milliseconds(patience_at_end) / 1000));
}

asio::awaitable<void> kill_and_begin_again(Torture& torture, Instant begin, Strike strike) {
  WorkerProcess& process = *torture.workers[strike.worker];
  const bool is_asked = strike.kind == Strike::Kind::end;
  report_strike(torture, begin, strike.worker, is_asked ? "asked to stop" : "killed");
  if (is_asked) co_await ask_to_end(torture, strike.worker);
  process.kill_and_wait();
  note_bad_end(torture, begin, strike.worker);
  co_await begin_again(torture, begin, strike);
}

asio::awaitable<void> carry_out(Torture* torture, Instant begin, Strike strike) {
  switch (strike.kind) {
    case Strike::Kind::kill:
    case Strike::Kind::end:
      co_await kill_and_begin_again(*torture, begin, strike);
      break;
    case Strike::Kind::cut_off:
      co_await cut_off(*torture, begin, strike);
      break;
    case Strike::Kind::stop:
      co_await stop_and_wake(*torture, begin, strike);
      break;
  }
  torture->struck.erase(strike.worker);
}

// Strikes until the time is over, on one worker or several at once, never on the last one left; how
// many.
asio::awaitable<std::int64_t> strike_workers(Torture* torture, Instant begin) {
  std::int64_t strikes = 0;
  const Instant end = begin + torture->duration;
  while (torture->clock().now() < end && !torture->is_over && !torture->produced) {
    co_await torture->wait(torture->moment(300, 2'000));
    if (torture->is_over) break;
    const Strike strike = draw_strike(*torture);
    const std::size_t struck_max = std::max<std::size_t>(torture->workers.size() - 1, 1);
    if (torture->struck.size() >= struck_max || torture->struck.contains(strike.worker)) continue;
    torture->struck.insert(strike.worker);
    asio::co_spawn(torture->command.io(), carry_out(torture, begin, strike), asio::detached);
    ++strikes;
  }
  while (!torture->struck.empty()) co_await torture->pause();
  co_return strikes;
}

// Starts a worker again that has ended by itself.
asio::awaitable<void> watch_workers(Torture* torture, Instant begin) {
  while (!torture->is_ending && !torture->is_interrupted) {
    for (std::size_t i = 0; i < torture->workers.size(); ++i) {
      if (torture->struck.contains(i) || torture->workers[i]->is_running()) continue;
      note_bad_end(*torture, begin, i);
      Strike restart;
      restart.worker = i;
      restart.until_next_life = std::chrono::seconds(1);
      torture->struck.insert(i);
      co_await begin_again(*torture, begin, restart);
      torture->struck.erase(i);
    }
    co_await torture->pause();
  }
}

asio::awaitable<void> end_workers(Torture& torture, Instant begin) {
  torture.is_ending = true;
  for (const auto& worker : torture.workers) worker->send(SIGTERM);
  for (std::size_t i = 0; i < torture.workers.size(); ++i) {
    co_await ask_to_end(torture, i);
    torture.workers[i]->kill_and_wait();
    note_bad_end(torture, begin, i);
  }
}

bool may_await_evidence(Torture& torture) {
  const std::vector<Outage>& outages = torture.watch->outages();
  if (torture.is_interrupted && !outages.empty() && !outages.back().end) return false;
  return !torture.failure && torture.clock().now() < torture.evidence_deadline;
}

asio::awaitable<void> keep_producing(Torture* torture) {
  const InputStop should_stop = [torture](const SentInput& sent) {
    return torture->is_over &&
           !(may_await_evidence(*torture) && needs_more_input(torture->watch->outages(), sent));
  };
  Result<SentInput> produced =
      co_await produce_events(torture->command.cluster(), torture->command.io().get_executor(),
                              torture->topics, torture->input, should_stop);
  if (!produced) give_up(*torture, produced.error());
  torture->produced.emplace(std::move(produced));
}

Task<TortureTimeouts> prepare(Torture* torture) {
  const ClusterAccess& access = torture->command.access();
  client::TcpTransport probe = access.bare_transport;
  Result<void> reached =
      co_await wait_for_broker(torture->command.cluster(), probe, access.bootstrap);
  if (!reached) co_return reached.error();
  co_return co_await prepare_cluster(torture->command.cluster(), torture->topics,
                                     torture->options.protocol == "consumer");
}

bool runs_sessions(const TortureOptions& options) {
  return options.has_output && !options.program.empty();
}

// The last word is a worker's that has all partitions and all events: after the sessions of the
// dead, and as long as it takes to read to the end.
// Returns whether the workers had that time.
asio::awaitable<bool> settle(Torture* torture) {
  co_await torture->wait(std::chrono::seconds(10));
  const std::function<bool()> should_stop = [torture] { return torture->is_interrupted; };
  Instant begin = torture->clock().now();
  Duration allowed = torture->timeouts.session + std::chrono::minutes(1);
  bool is_read = false;
  Lateness lateness = Lateness::none;
  while (!torture->is_interrupted && lateness == Lateness::none) {
    if (!is_read) {
      is_read = co_await is_read_to_end(torture->command.cluster(), torture->topics, should_stop);
      if (is_read && !runs_sessions(torture->options)) co_return true;
      if (is_read) {  // The last sessions close by their timers.
        begin = torture->clock().now();
        allowed = 2 * session_gap;
      }
    }
    co_await torture->wait(std::chrono::seconds(1));
    lateness = torture->watch->lateness(begin, allowed);
  }
  if (lateness == Lateness::unknown)
    torture->unknown.emplace_back("brokers stayed down, so the workers may not have finished");
  co_return lateness == Lateness::late;
}

// After Ctrl-C the workers need not catch up, but a pass still needs a commit in each partition.
asio::awaitable<void> await_commits(Torture* torture) {
  while (may_await_evidence(*torture)) {
    const auto offsets = offsets_after(torture->watch->outages(), torture->produced->value());
    if (std::ranges::count(offsets, -1) != 0) co_return;
    const bool is_done =
        co_await has_committed_past(torture->command.cluster(), torture->topics, offsets);
    if (is_done) co_return;
    co_await torture->clock().sleep_until(torture->clock().now() + milliseconds(200));
  }
}

// Adds what is broken to torture->broken. It begins again if an outage made it fail.
Task<void> check_topics(Torture* torture, bool is_settled, std::int64_t strikes) {
  const SentInput& sent = torture->produced->value();
  // No worker has met an outage that begins during the audit.
  const std::vector<Outage> outages = torture->watch->outages();
  const AuditScope scope{runs_sessions(torture->options), is_settled};
  const Instant begin = torture->clock().now();
  client::ClusterClient& cluster = torture->command.cluster();
  Result<TortureAudit> audit = co_await audit_topics(cluster, torture->topics, sent, scope);
  while (!audit) {
    co_await torture->wait(std::chrono::seconds(1));
    if (torture->lateness(begin, {}) != Lateness::none) co_return audit.error();
    audit = co_await audit_topics(cluster, torture->topics, sent, scope);
  }
  torture->broken.insert(torture->broken.end(), audit->broken.begin(), audit->broken.end());
  const std::size_t count = outages.size();
  say(fmt::format("{} faults, {}{}", strikes, audit->evidence,
                  count == 0 ? "" : fmt::format(", {} outage{}", count, count == 1 ? "" : "s")));
  const std::vector<std::string> missing = missing_evidence(outages, sent, audit->committed);
  torture->unknown.insert(torture->unknown.end(), missing.begin(), missing.end());
  if (missing.empty() && !sent.failures.empty())
    say(fmt::format("{} events were not acknowledged during outages: {}", sent.unacknowledged,
                    sent.failures.back().text));
  co_return Result<void>();
}

// What is broken is in torture->broken.
Task<void> run_torture(Torture* torture) {
  for (const auto& worker : torture->workers)
    if (Result<void> started = worker->start(); !started) co_return started.error();
  asio::co_spawn(torture->command.io(), keep_producing(torture), asio::detached);
  const Instant begin = torture->clock().now();
  asio::co_spawn(torture->command.io(), watch_workers(torture, begin), asio::detached);
  torture->watch.emplace(
      *torture->watch_client, torture->topics.names(),
      [torture, begin](const std::string& it) { report_event(*torture, begin, it); });
  asio::co_spawn(torture->command.io(), torture->watch->run(torture->timeouts.live_brokers),
                 asio::detached);
  const std::int64_t strikes = co_await strike_workers(torture, begin);
  torture->is_over = true;
  torture->evidence_deadline = torture->clock().now() + evidence_wait;
  while (!torture->produced.has_value()) co_await torture->pause();
  const bool is_settled = co_await settle(torture);
  if (!is_settled) co_await await_commits(torture);
  co_await end_workers(*torture, begin);
  Result<void> checked;
  if (torture->failure.has_value())
    checked = *torture->failure;
  else
    checked = co_await check_topics(torture, is_settled, strikes);
  co_await torture->watch->stop();
  co_return checked;
}

// The quota is that of the workers' own client id, so it does not slow the checks down.
Task<void> run_under_quota(Torture* torture) {
  const std::int64_t rate = torture->options.quota_bytes_per_second;
  if (rate == 0) co_return co_await run_torture(torture);
  client::ClusterClient& cluster = torture->command.cluster();
  const Result<void> set = co_await set_quota(cluster, torture->topics.group, rate);
  if (!set) co_return set;
  const Result<void> ended = co_await run_torture(torture);
  const Result<void> removed = co_await set_quota(cluster, torture->topics.group, std::nullopt);
  if (!removed) say("the quota was not removed: " + removed.error().text);
  co_return ended;
}

// Each behind a proxy of its own; none runs yet.
Result<void> add_workers(Torture& torture, const std::filesystem::path& folder) {
  for (int i = 0; i < torture.options.workers; ++i) {
    auto proxy = std::make_unique<Proxy>(torture.command.io().get_executor());
    Result<client::Address> address = proxy->listen();
    if (!address) return address.error();
    torture.proxies.push_back(std::move(proxy));
    torture.workers.push_back(std::make_unique<WorkerProcess>(
        worker_arguments(torture.options, torture.topics, torture.timeouts, *address),
        folder / ("worker-" + std::to_string(i) + ".log"), torture.options.program));
  }
  return {};
}

// What was done so far is checked all the same.
void interrupt(Torture& torture) {
  torture.is_over = torture.is_interrupted = true;
  say("stopping the workers once each partition has a commit; a second signal kills them");
}

int report(const Torture& torture) {
  for (const std::string& claim : torture.broken) say("BROKEN  " + claim);
  for (const std::string& claim : torture.unknown) say("UNKNOWN  " + claim);
  if (!torture.broken.empty() || !torture.unknown.empty()) return exit_not_held;
  say("every claim holds");
  return exit_held;
}

int prepare_and_run(Torture& torture, const std::filesystem::path& folder) {
  // Topics whose creation is under way could appear after their deletion.
  const auto finish_first = [&torture] {
    torture.is_interrupted = true;
    say("waiting for the topics, to delete them; a second signal leaves them");
  };
  const std::optional<Result<TortureTimeouts>> prepared =
      torture.options.guest.cleans ? torture.command.run_to_end(prepare(&torture), finish_first)
                                   : torture.command.run(prepare(&torture));
  if (!prepared || torture.is_interrupted) return exit_unreachable;
  if (!prepared->ok()) return report_error("torture", prepared->error());
  torture.timeouts = **prepared;
  if (Result<void> added = add_workers(torture, folder); !added)
    return report_error("torture", added.error());
  say(fmt::format("topics {} and {}, logs of the workers in {}", torture.topics.input,
                  torture.topics.snapshots, folder.string()));
  say(torture.timeouts.replication);
  for (const std::string& it : torture.timeouts.conflicts) say(it);
  if (torture.timeouts.is_session_assumed)
    say("the brokers do not show group.consumer.session.timeout.ms, so pauses assume its default");
  std::optional<Result<void>> ended =
      torture.command.run_to_end(run_under_quota(&torture), [&torture] { interrupt(torture); });
  if (!ended) return exit_unreachable;
  if (!ended->ok()) return report_error("torture", ended->error());
  return report(torture);
}

int run(const TortureOptions& options) {
  if (options.simulated.is_chosen) return options.simulated.run(options.seed, options.fence);
  const Result<Duration> duration = scenario::parse_duration(options.duration);
  if (!duration)
    return report_error("torture", invalid_argument("--duration: " + duration.error().text));
  Result<std::unique_ptr<ClusterCommand>> command = ClusterCommand::make(options.cluster);
  if (!command) return report_error("torture", command.error());
  (*command)->stop_on_hangup();
  const std::string name = options.guest.prefix + "torture-" +
                           std::to_string(to_timestamp((*command)->clock().now())) + "-" +
                           std::to_string(getpid());
  TortureTopics topics{name + "-in", name + "-state", name, options.partitions, options.replicas};
  if (options.has_output) topics.output = name + "-out";
  topics.config = options.guest.topic_config();
  if (const Result<void> kept = check_retention(topics, *duration); !kept)
    return report_error("torture", kept.error());
  const Result<TortureInput> input = input_of(options, **command);
  if (!input) return report_error("torture", input.error());
  const std::filesystem::path folder = options.log_folder.empty()
                                           ? std::filesystem::temp_directory_path() / name
                                           : std::filesystem::path(options.log_folder);
  std::error_code failure;
  const bool is_new_folder = std::filesystem::create_directories(folder, failure);
  if (failure)
    return report_error("torture", Error{ErrorKind::io, "cannot create " + folder.string()});
  Torture torture{options, **command, topics, *duration, Random(options.seed, "plan"),
                  {},      {},        {},     false,     false,
                  false,   {},        {},     {}};
  torture.input = *input;
  const int exit_code = prepare_and_run(torture, folder);
  // It stays if a worker has written its log there.
  if (is_new_folder) std::filesystem::remove(folder, failure);
  if (!options.guest.cleans || !(*command)->cluster().has_reached_cluster()) return exit_code;
  // After a second signal, the torture is still under way, and the user wants to leave.
  if ((*command)->is_interrupted()) {
    say("the topics and the group " + name + "* were not deleted");
    return exit_code;
  }
  const bool is_clean = clean_up(**command, "torture", names_to_remove(topics));
  return is_clean || exit_code != exit_held ? exit_code : exit_not_held;
}

}  // namespace

void add_torture(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<TortureOptions>();
  CLI::App* torture = app.add_subcommand(
      "torture", "Check that workers keep their state under pauses, network cuts and kills");
  options->add_to(*torture);
  torture->callback([options, &exit_code] {
    if (!options->simulated.is_chosen) options->cluster.default_to_environment("torture");
    exit_code = run(*options);
  });
}

}  // namespace fencepost::tools
