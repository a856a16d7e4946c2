// `fencepost worker`: a fencing::Processor with the example's fold, until Ctrl-C.
#include "tools/commands/worker.h"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>
#include <memory>

#include "fencing/example/tally.h"
#include "fencing/runtime/settings.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/status_server.h"
#include "tools/process/this_process.h"
#include "tools/processor/status_text.h"
#include "tools/scenario/language/values.h"

namespace fencepost::tools {

namespace {

using fencing::Fence;

const std::map<std::string, Fence> fence_names = {
    {"generation", Fence::generation},
    {"none", Fence::none},
};

struct WorkerCommandOptions {
  ClusterOptions cluster;
  std::string group;
  std::string input;
  std::string snapshots;
  std::string instance_id;
  std::string commit_interval = "5s";
  std::string session_timeout;
  std::string transaction_timeout;
  std::string prefix;
  std::size_t cap = 256;
  std::string protocol;
  std::string fence = "generation";
  std::vector<std::string> policies;  // as settings
  std::string adoption;
  std::string on_bad_record;
  std::string dead_letters;
  std::string recovery_timeout;
  std::string output;
  std::string http;
  int parent = 0;  // without which it does not live; 0: it does
};

Result<Duration> duration_of(const std::string& option, const std::string& text) {
  Result<Duration> duration = scenario::parse_duration(text);
  if (!duration) return invalid_argument(option + ": " + duration.error().text);
  return duration;
}

// The file does not configure the group member, because it is often shared with other consumers.
// Returns the settings that undo those keys, and names the ones that the file has.
std::vector<std::string> undo_member_settings(const std::string& path) {
  client::Settings file;
  // A pipe can be read only once. The Processor reports a file that cannot be read.
  std::error_code failure;
  if (std::filesystem::is_regular_file(path, failure)) (void)file.read_file(path);
  std::vector<std::string> settings;
  for (const std::string key :
       {"auto.offset.reset", "group.instance.id", "group.protocol", "max.poll.interval.ms",
        "partition.assignment.strategy", "session.timeout.ms"}) {
    const client::Setting* it = file.find(key);
    if (it != nullptr && !it->value.empty())
      say(it->origin + key + " is ignored in a file; pass it with -X");
    settings.push_back(key + "=");
  }
  return settings;
}

// A later setting wins: the flags over -X, and -X over the file.
Result<std::vector<std::string>> worker_settings(const WorkerCommandOptions& options) {
  const Result<Duration> session = scenario::parse_duration(options.session_timeout);
  const std::int64_t rebalance_ms =
      std::max<std::int64_t>(session ? to_milliseconds(*session) : 0, 60'000);
  std::vector<std::string> settings = undo_member_settings(options.cluster.property_file);
  settings.push_back("max.poll.interval.ms=" + std::to_string(rebalance_ms));
  std::ranges::copy(settings_from_environment(), std::back_inserter(settings));
  settings.insert(settings.end(), options.cluster.settings.begin(), options.cluster.settings.end());
  for (const auto& [key, value] :
       {std::pair("bootstrap.servers=", options.cluster.bootstrap),
        std::pair("socks5.proxy=", options.cluster.proxy), std::pair("group.id=", options.group),
        std::pair("group.instance.id=", options.instance_id),
        std::pair("transactional.id.prefix=", options.prefix),
        std::pair("state.adopt=", options.adoption),
        std::pair("dead.letters=", options.dead_letters)})
    if (!value.empty()) settings.push_back(key + value);
  for (const auto& [key, flag, text] :
       {std::tuple("request.timeout.ms=", "--timeout", options.cluster.timeout),
        std::tuple("session.timeout.ms=", "--session-timeout", options.session_timeout),
        std::tuple("transaction.timeout.ms=", "--transaction-timeout",
                   options.transaction_timeout)}) {
    if (text.empty()) continue;
    const Result<Duration> duration = duration_of(flag, text);
    if (!duration) return duration.error();
    if (*duration == Duration())
      return invalid_argument(flag + std::string(" must be longer than 0s"));
    settings.push_back(key + std::to_string(to_milliseconds(*duration)));
  }
  const bool has_dead_letters = options.on_bad_record == "dead-letter" ||
                                (options.on_bad_record.empty() && !options.dead_letters.empty());
  if (!has_dead_letters && !options.dead_letters.empty())
    return invalid_argument("--dead-letters needs --on-bad-record dead-letter");
  if (has_dead_letters || !options.on_bad_record.empty())
    settings.push_back("on.bad.record=" +
                       (has_dead_letters ? "dead_letter" : options.on_bad_record));
  std::ranges::copy(options.policies, std::back_inserter(settings));
  if (!options.protocol.empty()) fencing::add_protocol_settings(options.protocol, settings);
  return settings;
}

Result<fencing::ProcessorOptions> worker_options(const WorkerCommandOptions& options) {
  const Result<Duration> commit = duration_of("--commit-interval", options.commit_interval);
  if (!commit) return commit.error();
  const Result<std::vector<std::string>> settings = worker_settings(options);
  if (!settings) return settings.error();
  std::optional<Duration> recovery_timeout;
  if (!options.recovery_timeout.empty()) {
    const Result<Duration> timeout = duration_of("--recovery-timeout", options.recovery_timeout);
    if (!timeout) return timeout.error();
    recovery_timeout = *timeout;
  }
  if (options.output == options.input || options.output == options.snapshots)
    return invalid_argument("--output must differ from --input and --snapshots");
  return fencing::ProcessorOptions{
      .input = options.input,
      .snapshots = options.snapshots,
      .settings = *settings,
      .settings_file = options.cluster.property_file,
      .flush = {.interval = Duration(), .keys_max = options.cap, .offset_interval = *commit},
      .log = [](fencing::LogLevel, const std::string& line) { say(line); },
      .source_in_value = fencing::example::source_in_tally,
      .fence = fence_names.at(options.fence),
      .recovery_timeout = recovery_timeout,
  };
}

Result<void> run_with_status(fencing::Processor& processor, const WorkerCommandOptions& options) {
  if (options.http.empty()) return processor.run();
  Result<client::Address> address = parse_http_address(options.http);
  if (!address) return address.error();
  StatusServer server([&](const std::string& path) -> StatusPage {
    const fencing::ProcessorStatus status = processor.status();
    if (path == "/health" || path == "/")
      return {status.is_healthy() ? 200 : 503, worker::status_json(status), "application/json"};
    if (path == "/metrics")
      return {200, worker::status_metrics(options.input, status, processor.counters()),
              metrics_content_type};
    return {404, "use /health or /metrics\n"};
  });
  address = server.start(*address);
  if (!address) return address.error();
  say("serving /health and /metrics on http://" + to_string(*address));
  return processor.run();
}

int run(const WorkerCommandOptions& options) {
  if (options.parent > 0 && !die_with_parent(options.parent))
    return report_error("worker",
                        Error{ErrorKind::io, "--parent: process " + std::to_string(options.parent) +
                                                 " is not the parent"});
  Result<fencing::ProcessorOptions> processor = worker_options(options);
  if (!processor) return report_error("worker", processor.error());
  fencing::Processor tallies =
      options.output.empty()
          ? fencing::Processor(std::move(*processor), fencing::example::fold_tally)
          : fencing::Processor(std::move(*processor),
                               fencing::example::fold_tally_with_output(options.output));
  const Result<void> ended = run_with_status(tallies, options);
  if (ended) return exit_held;
  if (ended.error().kind == ErrorKind::io) return refuse("worker", ended.error().text);
  return report_error("worker", ended.error());
}

// The first name is the default.
void add_policy_option(CLI::App* worker, WorkerCommandOptions* options, const std::string& flag,
                       const std::vector<std::string>& names, const std::string& help) {
  std::string key = flag.substr(2);
  std::ranges::replace(key, '-', '.');
  worker
      ->add_option_function<std::string>(
          flag,
          [options, key](const std::string& name) {
            options->policies.push_back(key + "=" + name);
          },
          help)
      ->check(CLI::IsMember(names))
      ->default_str(names.front());
}

void add_policy_options(CLI::App* worker, WorkerCommandOptions* options) {
  const std::vector<std::string> resets{"refuse", "earliest", "latest"};
  add_policy_option(worker, options, "--on-missing-offset", resets,
                    "What to do when there are snapshots but the group has no offset");
  add_policy_option(worker, options, "--on-data-loss", resets,
                    "What to do after lost snapshots, a truncation, an offset out of range or a "
                    "recreated topic");
  worker->add_option(
      "--adopt-state", options->adoption,
      "Any new label: trust moved or corrected snapshots and the group's offset once");
  worker
      ->add_flag_callback(
          "--require-compaction",
          [options] { options->policies.emplace_back("requires.compaction=true"); },
          "Refuse a snapshot topic that is not compacted (default)")
      ->trigger_on_parse();
  worker
      ->add_flag_callback(
          "--allow-uncompacted",
          [options] { options->policies.emplace_back("requires.compaction=false"); },
          "Only warn of such a topic")
      ->trigger_on_parse();
  add_policy_option(worker, options, "--on-added-partitions", {"refuse", "warn"},
                    "What to do when partitions are added to the input, which moves keys");
  worker
      ->add_option("--on-bad-record", options->on_bad_record,
                   "What to do with an event that cannot be folded or written (default: stop)")
      ->check(CLI::IsMember({"stop", "pause", "skip", "dead-letter"}));
  worker->add_option("--dead-letters", options->dead_letters,
                     "Topic for such events; implies --on-bad-record dead-letter");
  worker->add_option("--recovery-timeout", options->recovery_timeout,
                     "Exit if a takeover makes no progress for this long (default: keep retrying)");
}

}  // namespace

void add_worker(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<WorkerCommandOptions>();
  CLI::App* worker = app.add_subcommand(
      "worker", "Run the example service, which keeps a count and a sum per key");
  options->cluster.add_to(*worker);
  worker->add_option("--group", options->group, "Consumer group")->required();
  worker->add_option("--input", options->input, "Topic with the events")->required();
  worker
      ->add_option("--snapshots", options->snapshots,
                   "Topic for the snapshots, with as many partitions and cleanup.policy=compact")
      ->required();
  worker->add_option("--protocol", options->protocol, "Rebalance protocol (default: handover)")
      ->check(CLI::IsMember({"handover", "eager", "cooperative", "consumer"}));
  worker->add_option("--instance-id", options->instance_id, "group.instance.id of a static member");
  worker->add_option(
      "--transactional-id-prefix", options->prefix,
      "Prefix of the transactional ids, the same for all workers (default: fencepost)");
  worker
      ->add_option(
          "--commit-interval", options->commit_interval,
          "Interval of offset commits without snapshots; a snapshot always commits its offset")
      ->capture_default_str();
  worker->add_option("--session-timeout", options->session_timeout,
                     "session.timeout.ms (default: 45s)");
  worker->add_option("--transaction-timeout", options->transaction_timeout,
                     "transaction.timeout.ms (default: 60s)");
  worker->add_option("--cap", options->cap, "Most snapshots in one transaction; 0: no limit")
      ->capture_default_str();
  add_policy_options(worker, options.get());
  worker->add_option("--output", options->output,
                     "Topic that gets the key's count and sum for every event, exactly once");
  worker->add_option("--http", options->http,
                     "[HOST:]PORT for /health and Prometheus /metrics (default host: 127.0.0.1)");
  worker
      ->add_option("--fence", options->fence,
                   "Use none to turn fencing off; a stale owner can then overwrite snapshots")
      ->check(CLI::IsMember(fence_names))
      ->capture_default_str();
  worker->add_option("--parent", options->parent)->group("");  // how torture begins one
  worker->callback([options, &exit_code] {
    options->cluster.default_to_environment("worker");
    exit_code = run(*options);
  });
}

}  // namespace fencepost::tools
