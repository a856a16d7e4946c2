#include "tools/check/arguments.h"

#include <fmt/format.h>

#include <set>

#include "client/text/text_file.h"
#include "minibroker/config/configuration.h"
#include "minibroker/controller/topic_configuration.h"
#include "protocol/base/text.h"
#include "tools/check/plan/plan.h"
#include "tools/check/plan/record_lines.h"
#include "tools/check/program/deployment.h"
#include "tools/cli/scalars.h"
#include "tools/faults/vocabulary.h"
#include "tools/scenario/language/settings.h"

namespace fencepost::check {

namespace {

constexpr int partition_count_max = 64;
constexpr std::size_t full_burst_records = 5000;

Result<kafka::Distribution> real_release(const std::string& folder, const Arguments& arguments) {
  Result<kafka::Distribution> found = kafka::find_distribution(folder);
  if (!found) return invalid_argument("--kafka: " + found.error().text);
  // The gateway has to decode every version that the brokers offer.
  if (found->needs_zookeeper() || !minibroker::find_era(found->era_name()))
    return invalid_argument(fmt::format("--kafka: {} has Kafka {}; use a release from 3.5 to {}",
                                        folder, found->version, minibroker::eras().back().name));
  if (arguments.is_version_given &&
      !(arguments.as_version + ".").starts_with(found->era_name() + "."))
    return invalid_argument(fmt::format("--kafka: {} has Kafka {}, but --as-version asks for {}",
                                        folder, found->version, arguments.as_version));
  return found;
}

Result<minibroker::ClusterSettings> trial_cluster(const Arguments& arguments,
                                                  const std::optional<kafka::Distribution>& real) {
  const Result<minibroker::Era> era =
      scenario::era_named(real ? real->era_name() : arguments.as_version);
  if (!era) return era.error();
  minibroker::ClusterSettings settings;
  settings.era = *era;
  settings.seed = arguments.options.seed;
  settings.broker_count = 3;
  settings.connections_keep_order = true;
  settings.num_partitions = 2;
  settings.default_replication_factor = 2;
  settings.offsets_topic_num_partitions = settings.transaction_state_log_num_partitions = 1;
  settings.offsets_topic_replication_factor = settings.transaction_state_log_replication_factor = 2;
  // With two replicas, the cluster must stay writable when a trial stops a broker.
  settings.transaction_state_log_min_isr = 1;
  // On a busy machine, a JVM can miss its heartbeats for seconds.
  settings.broker_session_timeout = milliseconds(real ? 6000 : 1000);
  settings.auto_leader_rebalance_enable = false;
  settings.group_initial_rebalance_delay = settings.group_consumer_assignment_interval = Duration();
  settings.group_consumer_heartbeat_interval = milliseconds(500);
  settings.group_min_session_timeout = milliseconds(1000);
  settings.replica_fetch_backoff = milliseconds(50);
  settings.transaction_abort_timed_out_transaction_cleanup_interval = milliseconds(1000);
  settings.share_state_topic_num_partitions = settings.share_state_topic_min_isr = 1;
  settings.share_state_topic_replication_factor = 2;
  if (settings.era.share_version > 0) {
    settings.broker_config["group.share.min.heartbeat.interval.ms"] = "1";
    settings.broker_config["group.share.heartbeat.interval.ms"] = "500";
  }
  if (settings.era.paces_assignments)
    settings.broker_config["group.share.assignment.interval.ms"] = "0";
  // Retention would delete input with old timestamps in the middle of a run.
  settings.log_initial_task_delay = std::chrono::hours(24);
  // A program may refuse to write output that is older than its topic's retention.
  settings.broker_config["log.retention.ms"] = "-1";
  for (const std::string& feature : arguments.features)
    if (const Result<void> set = set_feature(settings, feature); !set) return set.error();
  for (const std::string& assignment : arguments.configuration)
    if (const Result<void> set = configure(settings, assignment); !set) return set.error();
  for (const std::string& text : arguments.users) {
    const auto user = minibroker::security::parse_user(text);
    if (!user) return invalid_argument("--user: " + user.error().text);
    settings.sasl.users.insert_or_assign(user->first, user->second);
  }
  return settings;
}

Result<void> add_topic(const std::string& text, minibroker::ClusterSettings& settings) {
  std::vector<std::string> parts = split_at(text, ':');
  minibroker::TopicSettings topic{parts[0], settings.num_partitions,
                                  settings.default_replication_factor};
  if (parts.size() > 1 && parts.back() == "compact") {
    topic.config["cleanup.policy"] = "compact";
    parts.pop_back();
  }
  if (parts.size() > 1) topic.partition_count = parse_number<int>(parts[1]).value_or(0);
  if (parts.size() > 2 || topic.partition_count < 1 || topic.partition_count > partition_count_max)
    return invalid_argument(fmt::format(
        "write NAME[:PARTITIONS][:compact], with 1 to {} partitions", partition_count_max));
  if (std::ranges::count(settings.topics, topic.name, &minibroker::TopicSettings::name) > 0)
    return invalid_argument("the topic is named twice");
  settings.topics.push_back(topic);
  const auto problems = topic_problems(settings);
  if (!problems.empty()) return invalid_argument(problems.begin()->second);
  return {};
}

Error option_error(std::string_view option, const std::string& value, const Error& error) {
  return invalid_argument(fmt::format("{} {}: {}", option, value, error.text));
}

// An error never repeats the address, which may be a URL with a password.
Result<Addresses> parse_dependencies(const std::vector<std::string>& texts) {
  std::set<std::string> variables;
  for (const char* it :
       {"bootstrap", "instance", "dir", "shared", "run", "input", "output", "observed", "topic"})
    variables.insert(variable_for(it));
  Addresses dependencies;
  for (const std::string& text : texts) {
    const std::string name = text.substr(0, text.find('='));
    if (name == text || !is_dependency_name(name))
      return invalid_argument(
          "--dependency: write NAME=HOST:PORT, with a name in lower case, as in db=127.0.0.1:5432");
    const std::string rest = lower_case(text.substr(name.size() + 1));
    const Result<std::vector<client::Address>> parsed = client::parse_addresses(rest);
    if (!parsed ||
        rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-:[]") != std::string::npos)
      return invalid_argument("--dependency " + name + ": write only HOST:PORT after the =");
    for (const char* part : {"", ".host", ".port"})
      if (!variables.insert(variable_for(name + part)).second)
        return invalid_argument("--dependency " + name + ": that name is taken");
    dependencies[name] = parsed->front();
  }
  return dependencies;
}

// Also takes the paths of jq and JSONPath, such as $.items[*].at.
Result<void> normalize_field_path(std::string& path) {
  const std::string given = path;
  for (const std::string_view all : {"[]", "[*]"})
    while (path.find(all) != std::string::npos) path.erase(path.find(all), all.size());
  path.erase(0, path.starts_with("$.") ? 2 : path.starts_with('.') ? 1 : 0);
  if (!path.empty() && path.find('[') == std::string::npos) return {};
  return invalid_argument(
      "--ignore-field " + given +
      ": write a path such as meta.id; it applies to every element of an array");
}

Result<void> check_trial_name(const std::string& name, const Options& options) {
  if (is_trial_pattern(name)) return {};
  const Result<Faults> faults = parse_faults(name);
  if (!faults) return faults.error();
  if (options.has_plain_input && has_trait(faults->front().action, Trait::needs_input_markers))
    return invalid_argument("--plain-input leaves that trial out");
  for (const Fault& it : *faults)
    if (it.point && !it.point->dependency.empty() && !it.is_at_file() &&
        !options.dependencies.contains(it.point->dependency))
      return invalid_argument(it.point->dependency +
                              " is neither a Kafka request, such as EndTxn, nor a --dependency");
  return {};
}

Result<void> parse_durations(const Arguments& arguments, Options& options) {
  std::vector given{std::tuple("--timeout", arguments.timeout, &options.timeout),
                    std::tuple("--settle", arguments.settle, &options.settle),
                    std::tuple("--budget", arguments.budget, &options.budget)};
  if (arguments.hold) given.emplace_back("--hold", *arguments.hold, &options.hold.emplace());
  for (const auto& [option, text, target] : given) {
    const Result<Duration> duration = tools::parse_duration(text);
    if (!duration) return option_error(option, text, duration.error());
    if (*duration <= Duration() && target != &options.budget)
      return invalid_argument(fmt::format("{} must be longer than 0s", option));
    *target = std::min<Duration>(*duration, std::chrono::years(1));
  }
  return {};
}

// The topics of --output, and the rows of --observe.
std::vector<std::string> output_names(const Options& options) {
  std::vector<std::string> names = options.outputs;
  if (!options.observe_command.empty()) names.emplace_back(observed_topic);
  return names;
}

Result<Comparisons> parse_comparisons(const std::vector<std::string>& texts,
                                      const Options& options) {
  Comparisons comparisons;
  std::set<std::string> named;
  for (const std::string& text : texts) {
    const std::size_t sign = text.find('=');
    const bool is_usual = sign == std::string::npos;
    const std::string output = is_usual ? "" : text.substr(0, sign);
    const auto* name = std::ranges::find(comparison_names, is_usual ? text : text.substr(sign + 1));
    if (name == comparison_names.end())
      return invalid_argument("--compare must be one of " + join(comparison_names, ", ") +
                              ", or TOPIC= and one of those");
    if (!is_usual && !std::ranges::contains(output_names(options), output))
      return invalid_argument(
          fmt::format("--compare {}: the outputs are {}", text, join(output_names(options), ", ")));
    if (!named.insert(output).second)
      return invalid_argument("--compare " + text +
                              ": an earlier --compare is for the same output");
    (is_usual ? comparisons.usual : comparisons.by_output[output]) =
        static_cast<Comparison>(name - comparison_names.begin());
  }
  return comparisons;
}

// A template without a placeholder would send the program to its usual brokers and databases.
Result<void> load_templates(const std::vector<std::string>& paths, Options& options) {
  Placeholders known = Deployment().placeholders(options.dependencies, 0);
  known.insert({{"bootstrap", ""}, {"instance", ""}, {"dir", ""}});
  for (const std::string& path : paths) {
    Result<std::string> text = client::read_setting_file(path, "--template");
    if (!text) return text.error();
    if (filled_in(*text, known) == *text)
      return invalid_argument("--template " + path +
                              " has no placeholder; write {bootstrap} without a $, and do not save "
                              "the file as UTF-16");
    if (!options.templates.emplace(std::filesystem::path(path).filename(), std::move(*text)).second)
      return invalid_argument("--template " + path + ": an earlier one has the same file name");
  }
  return {};
}

Result<void> require_fitting_comparisons(const Options& options) {
  const Comparisons& wanted = options.comparisons;
  const bool has_copy =
      wanted.usual == Comparison::copy || options.has_comparison(Comparison::copy);
  if (has_copy && !options.normalize_command.empty())
    return invalid_argument("--normalize cannot be used with --compare copy");
  if (has_copy && (options.is_source() || options.outputs.empty()))
    return invalid_argument("--compare copy needs --input and --output");
  if (options.is_ordered && std::ranges::none_of(output_names(options), [&](const auto& it) {
        return allows_repeats(wanted.of(it));
      }))
    return invalid_argument("--ordered needs --compare at-least-once");
  for (const std::string& topic : options.ignored_keys) {
    if (!options.is_output(topic))
      return invalid_argument("--ignore-key " + topic + ": name a topic of --output");
    if (wanted.of(topic) == Comparison::last_value)
      return invalid_argument("--ignore-key " + topic + ": --compare last-value needs the keys");
  }
  return {};
}

Result<void> require_fitting_kind(const Options& options) {
  if (options.outputs.empty() && options.observe_command.empty() && options.verify_command.empty())
    return invalid_argument("--output is required, or for a sink --observe or --verify");
  if (options.is_source() && options.outputs.empty())
    return invalid_argument("--input is required, or for a source --output");
  if (Result<void> fitting = require_fitting_comparisons(options); !fitting) return fitting;
  if (!options.is_source()) return {};
  if (!options.dead_letters.empty()) return invalid_argument("--dead-letter needs --input");
  if (!options.records_file.empty()) return invalid_argument("--records needs --input");
  for (const std::string& name : options.only)
    if (const Result<Faults> faults = parse_faults(name);
        faults && has_trait(faults->front().action, Trait::opens_trial))
      return invalid_argument("--only " + name + " needs --input");
  return {};
}

}  // namespace

Result<Options> parse_options(const Arguments& arguments) {
  Options options = arguments.options;
  if (!options.is_burst_given && !options.is_quick && options.records_file.empty())
    options.burst_records = full_burst_records;
  if (arguments.kafka_folder) {
    Result<kafka::Distribution> release = real_release(*arguments.kafka_folder, arguments);
    if (!release) return release.error();
    options.kafka = std::move(*release);
    options.features = arguments.features;
    // Each job needs a cluster of its own.
    options.jobs = std::max(options.jobs, 1);
  }
  Result<minibroker::ClusterSettings> cluster = trial_cluster(arguments, options.kafka);
  if (!cluster) return cluster.error();
  options.cluster = std::move(*cluster);
  for (const auto& [option, list] :
       {std::pair("--input", &arguments.inputs), std::pair("--output", &arguments.outputs),
        std::pair("--topic", &arguments.topics),
        std::pair("--dead-letter", &arguments.dead_letters)})
    for (const std::string& text : *list) {
      if (const Result<void> added = add_topic(text, options.cluster); !added)
        return option_error(option, text, added.error());
      if (list == &arguments.inputs) options.inputs.push_back(options.cluster.topics.back());
      if (list == &arguments.outputs) options.outputs.push_back(options.cluster.topics.back().name);
      if (list == &arguments.dead_letters)
        options.dead_letters.push_back(options.cluster.topics.back().name);
    }
  if (const Result<void> parsed = parse_durations(arguments, options); !parsed)
    return parsed.error();
  Result<Addresses> dependencies = parse_dependencies(arguments.dependencies);
  if (!dependencies) return dependencies.error();
  options.dependencies = std::move(*dependencies);
  for (std::string& path : options.ignored_fields)
    if (const Result<void> valid = normalize_field_path(path); !valid) return valid.error();
  for (const auto& [option, list] :
       {std::pair("--only", &options.only), std::pair("--skip", &options.skip)})
    for (std::string& name : *list) {
      name = tools::as_trial_name(name);
      if (const Result<void> valid = check_trial_name(name, options); !valid)
        return option_error(option, name, valid.error());
    }
  Result<Comparisons> comparisons = parse_comparisons(arguments.comparisons, options);
  if (!comparisons) return comparisons.error();
  options.comparisons = std::move(*comparisons);
  if (const Result<void> loaded = load_templates(arguments.templates, options); !loaded)
    return loaded.error();
  if (const Result<void> fitting = require_fitting_kind(options); !fitting) return fitting.error();
  return options;
}

Result<Inputs> load_inputs(const Options& options, Instant now) {
  if (options.is_source()) return Inputs{Input(1), Input(1), Input(1), Input(1), Input(1)};
  if (options.records_file.empty()) return generate_inputs(options, to_timestamp(now));
  const Result<std::string> text = client::read_setting_file(options.records_file, "--records");
  if (!text) return text.error();
  const Result<RecordList> records = parse_record_lines(*text, options, to_timestamp(now));
  if (!records) return option_error("--records", options.records_file, records.error());
  return inputs_from(*records, options.has_plain_input, options.burst_records);
}

}  // namespace fencepost::check
