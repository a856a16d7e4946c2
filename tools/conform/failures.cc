#include "tools/conform/failures.h"
#include <fmt/format.h>
#include <fstream>
#include <nlohmann/json.hpp>
#include "protocol/base/terminal_text.h"
#include "tools/cli/cluster_command.h"
#include "tools/cli/exit_code.h"
#include "tools/scenario/kafka/cluster_pool.h"
#include "tools/scenario/kafka/failure_program.h"
#include "tools/scenario/kafka/transcript.h"
#include "tools/scenario/labs/scenario_files.h"
#include "tools/scenario/language/settings.h"
#include "tools/scenario/parse/parser.h"

namespace fencepost::tools {

namespace {

class FailureComparison {
 public:
  FailureComparison(const FailureMatch& match, kafka::ClusterPool& pool, const std::string& era)
      : match_(match) {
    real_.source = &pool;
    simulated_.as_version = era;
  }

  // Returns what the real cluster did.
  Result<kafka::Transcript> compare(const scenario::Scenario& program) {
    Result<kafka::Transcript> ours = kafka::transcribe(program, simulated_);
    if (!ours) return ours;
    Result<kafka::Transcript> real = kafka::transcribe(program, real_);
    if (!real) return real;
    if (real->size() != ours->size())
      return Error{ErrorKind::refused, "a request was held on only one of the clusters"};
    const std::size_t known = differences_.size();
    for (std::size_t i = 0; i < real->size(); ++i)
      if ((*real)[i].result != (*ours)[i].result)
        add_difference(program.file, (*real)[i], (*ours)[i].result);
    const std::size_t found = differences_.size() - known;
    ++programs_;
    equal_programs_ += found == 0 ? 1 : 0;
    answers_ += real->size();
    show(fmt::format("{}: {} of {} responses equal", program.file, real->size() - found,
                     real->size()));
    return real;
  }

  [[nodiscard]] bool is_equal() const { return differences_.empty(); }

  [[nodiscard]] int summarize() const {
    const std::size_t equal = answers_ - differences_.size();
    show(fmt::format("{} of {} programs equal to the end; {} of {} responses equal",
                     equal_programs_, programs_, equal, answers_));
    const nlohmann::json summary{{"programs", programs_},
                                 {"equalPrograms", equal_programs_},
                                 {"answers", answers_},
                                 {"equalAnswers", equal},
                                 {"differences", differences_}};
    if (match_.is_json)
      fmt::print("{}\n", escape_json_controls(summary.dump(
                             -1, ' ', false, nlohmann::json::error_handler_t::replace)));
    return is_equal() ? exit_held : exit_not_held;
  }

 private:
  void show(const std::string& line) const {
    if (!match_.is_json) say(escape_controls(line));
  }

  void add_difference(const std::string& program, const kafka::StepResult& real,
                      const std::string& ours) {
    differences_.push_back({{"program", program},
                            {"line", real.line},
                            {"step", real.step},
                            {"one", real.result},
                            {"other", ours}});
    show(fmt::format("{}, line {}, {}", program, real.line, real.step));
    show("  Kafka:      " + real.result);
    show("  minibroker: " + ours);
  }

  const FailureMatch& match_;
  scenario::RunOptions real_, simulated_;
  nlohmann::json differences_ = nlohmann::json::array();
  std::size_t programs_ = 0, equal_programs_ = 0, answers_ = 0;
};

int compare_generated(const FailureMatch& match, const std::string& era,
                      FailureComparison& comparison) {
  constexpr int default_programs = 5;
  std::string first_different;
  for (int i = 0; i < match.programs.value_or(default_programs); ++i) {
    const std::uint64_t seed = match.seed + static_cast<std::uint64_t>(i);
    const std::string text = kafka::failure_program(seed);
    const auto real =
        comparison.compare(scenario::parse_scenario(fmt::format("seed {}", seed), text).scenario);
    if (!real) return report_error("conform", real.error());
    if (first_different.empty() && !comparison.is_equal())
      first_different =
          fmt::format("as_version: \"{}\"\n{}", era, kafka::with_expectations(text, *real));
  }
  const int exit_code = comparison.summarize();
  if (first_different.empty()) return exit_code;
  if ((std::ofstream(match.output_file) << first_different).flush()) return exit_code;
  if (!match.is_json) fmt::print("\n{}", first_different);
  return match.output_file.empty() ? exit_code
                                   : refuse("conform", "cannot write " + match.output_file);
}

}  // namespace

int conform_failures(const FailureMatch& match) {
  const auto distribution = kafka::find_distribution(match.kafka_folder);
  if (!distribution) return report_error("conform", distribution.error());
  const auto era =
      scenario::era_named(match.as_version.empty() ? distribution->era_name() : match.as_version);
  if (!era) return refuse("conform", era.error().text + "; choose one with --as-version");
  const auto pool = kafka::ClusterPool::make({match.kafka_folder}, distribution->era_name());
  if (!pool) return report_error("conform", pool.error());
  FailureComparison comparison(match, **pool, era->name);
  if (match.replay_file.empty()) return compare_generated(match, era->name, comparison);
  const auto files = read_scenarios({match.replay_file},
                                    [](const auto&) { return std::vector<scenario::Mistake>(); });
  if (!files) return exit_wrong_input;
  for (const scenario::Scenario& file : *files)
    if (const auto real = comparison.compare(file); !real)
      return report_error("conform", real.error());
  return comparison.summarize();
}

}  // namespace fencepost::tools
