// The command line of `fencepost conform`: a cluster against another, or against the minibroker in
// this process that looks like it.
#include "tools/commands/conform.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <nlohmann/json.hpp>

#include "minibroker/controller/topic_configuration.h"
#include "protocol/base/terminal_text.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/complain.h"
#include "tools/cli/exit_code.h"
#include "tools/cli/output_file.h"
#include "tools/cli/read_input.h"
#include "tools/cli/table.h"
#include "tools/cli/terminal.h"
#include "tools/conform/acls.h"
#include "tools/conform/as_scenario.h"
#include "tools/conform/degraded_match.h"
#include "tools/conform/failures.h"
#include "tools/conform/field_walk.h"
#include "tools/conform/match.h"
#include "tools/conform/opponent.h"
#include "tools/scenario/guest/guest_command.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/language/settings.h"

namespace fencepost::tools {

namespace {

using conform::Contestant;
using conform::Outcome;

struct ConformOptions {
  ClusterOptions cluster;
  GuestOptions guest;
  std::string against;
  std::string as_version;
  conform::OpponentOptions opponent;
  conform::MatchOptions match;
  std::string replay_file;
  std::string output_file;
  std::string kafka_folder;
  std::string fields_file;
  bool is_json = false;
  bool is_degraded = false;
};

// Both sides, and who they are.
struct Sides {
  std::unique_ptr<ClusterCommand> one_command;
  std::unique_ptr<ClusterCommand> other_command;
  std::unique_ptr<conform::Side> one_side;
  std::unique_ptr<conform::Side> other_side;
  Contestant one;
  Contestant other;
  conform::Names names;
};

Result<std::unique_ptr<conform::Side>> connect(const ClusterOptions& options,
                                               std::unique_ptr<ClusterCommand>& command) {
  Result<std::unique_ptr<ClusterCommand>> made = ClusterCommand::make(options);
  if (!made) return made.error();
  command = std::move(*made);
  command->stop_on_hangup();
  return conform::make_cluster_side(*command);
}

// `command` is null for the minibroker.
Result<void> get_to_know(const ConformOptions& options, ClusterCommand* command,
                         conform::Side& side, Contestant& contestant) {
  const Duration transaction = milliseconds(conform::Offer().transaction_timeout_ms);
  const Duration session = milliseconds(conform::Offer().session_timeout_ms);
  Result<scenario::ClusterOffer> offer = scenario::ClusterOffer();
  if (command != nullptr)
    offer = survey(*command, {options.match.run_name + "-",
                              true,
                              {transaction},
                              {session},
                              {},
                              options.guest.topic_config()});
  if (!offer) return offer.error();
  if (Result<void> checked = offer->check_obstacles(); !checked) return checked;
  // Otherwise both sides would refuse every topic, and be equal.
  if (!offer->plain_topic_refusal.empty() && !options.guest.topic_settings.empty())
    return Error{ErrorKind::refused, offer->plain_topic_refusal};
  Result<conform::Acquaintance> known = conform::get_to_know(side, options.guest.prefix);
  if (!known) return known.error();
  known->topic_config = options.guest.topic_config();
  known->offer.transaction_timeout_ms =
      to_milliseconds(offer->transaction_timeout.nearest(transaction));
  known->offer.session_timeout_ms = to_milliseconds(offer->session_timeout.nearest(session));
  // A program sends its requests to one broker. With ZooKeeper, that has to be the controller.
  if (known->offer.versions_of(protocol::ApiKey::describe_quorum).is_empty() &&
      side.client().brokers().contains(known->controller_id)) {
    known->broker_id = known->controller_id;
    known->address = side.client().brokers().at(known->broker_id);
  }
  contestant = {&side, std::move(*known)};
  return {};
}

// The minibroker, and what was taken over from the cluster.
Result<void> make_opponent(const ConformOptions& options, Sides& sides) {
  Result<conform::Opponent> opponent =
      conform::opponent_of(*sides.one_side, sides.one.known, options.opponent);
  if (!opponent) return opponent.error();
  if (const auto problem =
          minibroker::topic_config_problem(options.guest.topic_config(), opponent->settings))
    return invalid_argument("--topic-config must suit the minibroker too: " + *problem);
  sides.names.other = "minibroker " + opponent->settings.era.name;
  if (!options.is_json) {
    fmt::print("in-process: minibroker as Kafka {}\n", opponent->settings.era.name);
    for (const std::string& note : opponent->notes)
      fmt::print("  copied from the cluster: {}\n", escape_controls(note));
  }
  sides.one.known.join_delay = opponent->settings.group_initial_rebalance_delay;
  if (opponent->settings.era.paces_assignments)
    sides.one.known.assignment_interval = opponent->settings.group_consumer_assignment_interval;
  if (!opponent->is_tenant) {
    sides.other_side = conform::make_simulated_side(std::move(opponent->settings));
    return {};
  }
  complain(
      "fencepost conform: the user may not read the brokers' settings, so only the defaults of "
      "topics are copied; pass others, such as auto.create.topics.enable, with -c. The minibroker "
      "allows every operation on the names {}*\n",
      options.guest.prefix);
  sides.other_side = conform::make_tenant_side(std::move(opponent->settings), options.guest.prefix);
  return {};
}

Result<std::unique_ptr<Sides>> make_sides(const ConformOptions& options) {
  auto sides = std::make_unique<Sides>();
  Result<std::unique_ptr<conform::Side>> one = connect(options.cluster, sides->one_command);
  if (!one) return one.error();
  sides->one_side = std::move(*one);
  if (Result<void> known =
          get_to_know(options, sides->one_command.get(), *sides->one_side, sides->one);
      !known)
    return known.error();
  sides->names.one = sides->one_command->access().bootstrap_text;
  sides->names.as_version = conform::most_similar_era(sides->one.known.offer).name;
  if (options.against.empty()) {
    if (Result<void> made = make_opponent(options, *sides); !made) return made.error();
  } else {
    ClusterOptions against = options.cluster;
    against.bootstrap = options.against;
    Result<std::unique_ptr<conform::Side>> other = connect(against, sides->other_command);
    if (!other) return other.error();
    sides->other_side = std::move(*other);
    sides->names.other = options.against;
  }
  if (Result<void> known =
          get_to_know(options, sides->other_command.get(), *sides->other_side, sides->other);
      !known)
    return known.error();
  return sides;
}

// ---- what is printed

std::string offered(int version) {
  return version < 0 ? "not offered" : fmt::format("up to v{}", version);
}

Table table_of(const Outcome& outcome) {
  Table table{{"Api", "Equal", "Different"}, {}};
  for (const auto& [api, tally] : outcome.tallies)
    table.rows.push_back({std::string(protocol::to_string(api)), std::int64_t{tally.equal},
                          std::int64_t{tally.different}});
  return table;
}

void print_json(const Outcome& outcome) {
  fmt::print("{}", to_json_lines(table_of(outcome)));
  nlohmann::json summary = {{"programs", outcome.programs},
                            {"equalPrograms", outcome.equal_programs},
                            {"answers", outcome.answers()},
                            {"equalAnswers", outcome.equal_answers()}};
  summary["differingSeeds"] = outcome.differing_seeds;
  summary["completePrograms"] = outcome.complete_programs();
  summary["stoppedPrograms"] = outcome.stopped_seeds.size();
  summary["stoppedSeeds"] = outcome.stopped_seeds;
  summary["retriedPrograms"] = outcome.retried_seeds.size();
  summary["retriedSeeds"] = outcome.retried_seeds;
  summary["offers"] = nlohmann::json::array();
  for (const conform::OfferDifference& it : outcome.offers)
    summary["offers"].push_back(
        {{"api", protocol::to_string(it.api)}, {"one", it.one}, {"other", it.other}});
  summary["differences"] = nlohmann::json::array();
  for (const conform::Found& it : outcome.found) {
    nlohmann::json steps = nlohmann::json::array();
    for (const conform::Step& step : it.shrunk.program.steps)
      steps.push_back(nlohmann::json::parse(conform::to_line(step)));
    summary["differences"].push_back({{"seed", it.seed},
                                      {"steps", steps},
                                      {"one", it.shrunk.played.difference->one},
                                      {"other", it.shrunk.played.difference->other}});
  }
  fmt::print("{}\n", escape_json_controls(summary.dump()));
}

void print_seeds(std::string_view title, const std::vector<std::uint64_t>& seeds) {
  if (!seeds.empty()) print_wrapped(fmt::format("\n{}: {}\n", title, fmt::join(seeds, " ")));
}

void print_text(const Outcome& outcome, const conform::Names& names) {
  fmt::print("\n{}", to_text(table_of(outcome)));
  for (const conform::OfferDifference& it : outcome.offers)
    fmt::print("{}: {} on {}, but {} on {}\n", protocol::to_string(it.api), offered(it.one),
               names.one, offered(it.other), names.other);
  for (const conform::Found& it : outcome.found) {
    const conform::Difference& difference = *it.shrunk.played.difference;
    const conform::Step& step = it.shrunk.program.steps[difference.step];
    fmt::print("\nseed {}, {} v{} after {} steps\n  {}: {}\n  {}: {}\n", it.seed,
               protocol::to_string(step.api), step.version, difference.step, names.one,
               escape_controls(difference.one), names.other, escape_controls(difference.other));
  }
  print_seeds("seeds that stopped early", outcome.stopped_seeds);
  print_seeds("seeds that needed a retry", outcome.retried_seeds);
  print_seeds("seeds that differ", outcome.differing_seeds);
  if (!outcome.stopped_seeds.empty())
    fmt::print(
        "\nA program stops early when a result depends on random member ids, or a transaction\n"
        "stays busy on both sides. Its remaining steps are not compared.\n");
  print_wrapped(fmt::format(
      "\n{} of {} programs equal to the end, {} stopped early, {} retried, {} different; {} of {} "
      "responses equal\n",
      outcome.complete_programs(), outcome.programs, outcome.stopped_seeds.size(),
      outcome.retried_seeds.size(), outcome.differing_seeds.size(), outcome.equal_answers(),
      outcome.answers()));
}

// The shortest differing program, to the file or behind everything else.
int write_scenario(const ConformOptions& options, const Outcome& outcome,
                   const conform::Names& names) {
  if (outcome.found.empty() || options.is_degraded) return exit_held;
  const conform::Shrunk& shortest = outcome.found.front().shrunk;
  const std::string text = conform::scenario_text(shortest.program, shortest.played, names);
  if (options.output_file.empty()) {
    if (!options.is_json) fmt::print("\n{}", text);
    return exit_held;
  }
  const Result<void> written =
      write_output_file(options.output_file, OutputKind::counterexample, text);
  return written ? exit_held : refuse("fencepost conform: " + written.error().text);
}

Result<Outcome> play_all(const ConformOptions& options, const Sides& sides) {
  if (!options.replay_file.empty()) {
    const Result<std::string> text = wire::read_file(options.replay_file);
    if (!text) return invalid_argument(text.error().text);
    Result<conform::Program> program = conform::read_program(*text);
    if (!program) return invalid_argument(program.error().text);
    return conform::run_program(*program, sides.one, sides.other, options.match);
  }
  const bool shows_progress = isatty(STDERR_FILENO) != 0;
  Outcome outcome =
      conform::run_match(sides.one, sides.other, options.match, [&](int programs, int equal) {
        if (shows_progress) complain("\r{} programs, {} without a difference", programs, equal);
      });
  if (shows_progress) complain("\r\x1b[K");
  return outcome;
}

// What came of it, and the exit code.
int report(const ConformOptions& options, const Outcome& outcome, const conform::Names& names) {
  if (options.is_json)
    print_json(outcome);
  else
    print_text(outcome, names);
  std::fflush(stdout);
  if (!outcome.unsent.empty())
    complain("fencepost conform: a request could not be encoded, and was not sent: {}\n",
             outcome.unsent);
  if (const int written = write_scenario(options, outcome, names); written != exit_held)
    return written;
  return outcome.is_equal() && outcome.programs > 0 ? exit_held : exit_not_held;
}

// Also after Ctrl-C, which ends only the programs; another one ends this too.
bool remove_programs(ClusterCommand* command, const conform::Side& side,
                     const ConformOptions& options) {
  if (command == nullptr) return true;
  const std::string prefix = options.match.run_name + "-";
  if (command->is_interrupted()) {
    complain("fencepost conform: the topics and groups {}* were not deleted\n", prefix);
    return false;
  }
  scenario::RunNames names{.prefix = prefix, .searches = options.guest.cleans};
  for (const std::string& id : side.transactional_ids)
    if (options.guest.cleans && id.starts_with(prefix)) names.transactional_ids.insert(id);
  const bool is_clean = clean_up(*command, "conform", names);
  if (!options.guest.cleans) return true;
  const auto deleted = command->run(conform::delete_acls(command->cluster(), prefix));
  if (deleted && deleted->ok()) return is_clean;
  complain("fencepost conform: cannot delete the ACLs for {}*: {}\n", prefix,
           deleted ? deleted->error().text : "interrupted");
  return false;
}

int run(ConformOptions options) {
  if (!options.as_version.empty()) {
    if (!options.against.empty())
      return refuse(
          "fencepost conform: --as-version applies only to the minibroker; leave it out with "
          "--against");
    const Result<minibroker::Era> era = scenario::era_named(options.as_version);
    if (!era) return refuse("fencepost conform: " + era.error().text);
    options.opponent.era = *era;
  }
  options.match.run_name = fmt::format("{}conform-{:x}", options.guest.prefix,
                                       to_timestamp(client::SystemClock().now()));
  options.opponent.topic_name = options.match.run_name + "-survey";
  std::vector<std::string> conflicts;
  scenario::merged_config({{"retention.ms", "-1"}}, options.guest.topic_config(),
                          "a program with records from 1970", &conflicts);
  for (const std::string& it : conflicts) complain("fencepost conform: {}\n", it);
  Result<std::unique_ptr<Sides>> made = make_sides(options);
  if (!made) return report_error("conform", made.error());
  const Sides& sides = **made;
  const Result<Outcome> outcome = play_all(options, sides);
  // First, because a report that cannot be printed ends the command.
  bool is_clean = remove_programs(sides.one_command.get(), *sides.one_side, options);
  is_clean &= remove_programs(sides.other_command.get(), *sides.other_side, options);
  if (!outcome) return report_error("conform", outcome.error());
  std::string obstacle = sides.one_side->obstacle;
  if (obstacle.empty() && sides.other_command != nullptr) obstacle = sides.other_side->obstacle;
  const int exit_code = obstacle.empty() ? report(options, *outcome, sides.names)
                                         : report_error("conform", {ErrorKind::refused, obstacle});
  return is_clean || exit_code != exit_held ? exit_code : exit_not_held;
}

int compare_degraded(const ConformOptions& options) {
  conform::DegradedMatch match{options.kafka_folder, options.replay_file, options.output_file,
                               options.as_version, options.match};
  if (!options.is_json) match.on_program = [](const std::string& line) { say(line); };
  const Result<Outcome> outcome = conform::run_degraded(match);
  if (!outcome) return report_error("conform", outcome.error());
  return report(options, *outcome, {"Kafka", "minibroker", ""});
}

int run_chosen_comparison(ConformOptions& it, const CLI::App& command) {
  const bool records = it.is_degraded || command.count("--fields") > 0;
  const Result<void> checked = check_output_file(
      it.output_file, records ? OutputKind::recording : OutputKind::counterexample);
  if (!checked && checked.error().kind == ErrorKind::invalid_argument)
    return report_error("conform", checked.error());
  if (it.is_degraded) return compare_degraded(it);
  if (command.count("--fields") > 0)
    return conform::conform_fields(
        {it.fields_file, it.kafka_folder, it.replay_file, it.output_file});
  if (command.count("--kafka") == 0) {
    it.cluster.default_to_environment("conform");
    return run(it);
  }
  std::optional<int> programs;
  if (command.count("--programs") > 0) programs = it.match.programs;
  return conform_failures({it.kafka_folder, it.as_version, it.match.seed, programs, it.replay_file,
                           it.output_file, it.is_json});
}

void add_match_options(CLI::App& conform, conform::MatchOptions& match) {
  conform.add_option("--seed", match.seed, "Seed of the first program")
      ->check(CLI::NonNegativeNumber)
      ->capture_default_str();
  conform.add_option("--programs", match.programs, "Number of programs (request sequences)")
      ->check(CLI::PositiveNumber)
      ->capture_default_str();
  conform.add_option("--steps", match.steps, "Number of steps per program")
      ->check(CLI::PositiveNumber)
      ->capture_default_str();
  conform
      .add_option("--retries", match.retries,
                  "Run a differing program again up to this many times; it counts as retried")
      ->check(CLI::NonNegativeNumber);
  conform.add_flag_callback(
      "--no-shrink", [&match] { match.shrink_plays_max = 0; },
      "Report a differing program without shortening it");
}

}  // namespace

void add_conform(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ConformOptions>();
  CLI::App* conform = app.add_subcommand(
      "conform", "Compare the simulated cluster with a real one, using random requests");
  conform->footer(
      "Use it only on test clusters. It creates topics, groups and ACLs whose names\nbegin with "
      "conform-, and deletes the topics at the end. --clean deletes the rest.");
  options->cluster.add_to(*conform);
  options->guest.add_to(*conform);
  CLI::Option* against = conform->add_option("--against", options->against,
                                             "Compare with this cluster instead of the minibroker");
  conform->add_option("--as-version", options->as_version,
                      "Kafka release that the minibroker emulates (default: the cluster's)");
  conform
      ->add_option("--feature", options->opponent.features,
                   "Feature level of the minibroker, such as transaction.version=0")
      ->excludes(against);
  conform
      ->add_option("-c,--config", options->opponent.configuration,
                   "Kafka broker setting for the minibroker, as key=value")
      ->excludes(against);
  add_match_options(*conform, options->match);
  conform->add_option("--replay", options->replay_file, "Replay the program in this file");
  conform->add_option("--out", options->output_file,
                      "Write the shortest differing program to this file");
  conform->add_flag("--json", options->is_json, "Print one JSON object per API, and a summary");
  conform
      ->add_option("--kafka", options->kafka_folder,
                   "Run programs with broker failures (default: 5) on throw-away clusters from "
                   "this Kafka distribution or folder of jars")
      ->excludes("--bootstrap", "--against", "--feature", "--config", "--steps", "--command-config",
                 "-X", "--proxy", "--timeout", "--retries");
  conform
      ->add_option("--fields", options->fields_file,
                   "Send the edge values of each request field in this plan to --kafka; --out "
                   "records the responses, and --replay compares with a recording")
      ->excludes("--bootstrap", "--against", "--feature", "--config", "--steps", "--command-config",
                 "-X", "--proxy", "--timeout", "--retries")
      ->excludes("--as-version", "--seed", "--programs", "--no-shrink", "--json");
  conform
      ->add_flag(
          "--degraded", options->is_degraded,
          "Send the random requests to --kafka while it lacks replicas or a leader, and after "
          "it heals; --out records the responses, and --replay compares with a recording")
      ->excludes("--bootstrap", "--against", "--feature", "--config", "--steps", "--command-config",
                 "-X", "--proxy", "--timeout", "--retries", "--fields");
  for (const char* name : {"--prefix", "--clean", "--topic-config"})
    conform->get_option(name)->excludes("--kafka", "--fields", "--degraded");
  conform->callback(
      [options, conform, &exit_code] { exit_code = run_chosen_comparison(*options, *conform); });
}

}  // namespace fencepost::tools
