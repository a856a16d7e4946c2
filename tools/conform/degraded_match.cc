#include "tools/conform/degraded_match.h"

#include <fmt/format.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "protocol/base/text.h"
#include "tools/cli/read_input.h"
#include "tools/conform/degraded_side.h"
#include "tools/scenario/kafka/cluster_pool.h"
#include "tools/scenario/language/settings.h"

namespace fencepost::conform {

namespace {

struct RecordedProgram {
  std::string release;
  Program program;
  std::vector<std::string> responses;  // by step; empty if the step was not compared
};

Contestant degraded_contestant(DegradedSide& side, const Offer& offer) {
  // A JoinGroup that is still waiting after the write timeout waits for another member.
  return {&side, {offer, {}, 1, degraded_write_timeout + milliseconds(100)}};
}

struct ReadySide {
  std::unique_ptr<DegradedSide> side;
  Offer offer;
};

// get_to_know also uses up producer id 0, which responses show for an unknown transactional id.
Result<ReadySide> ready_side(scenario::WorldSource* source, const std::string& release) {
  const auto era = scenario::era_named(release);
  if (!era) return invalid_argument(era.error().text + "; choose one with --as-version");
  auto side = DegradedSide::open(source, era->name);
  if (!side) return side.error();
  const Result<Acquaintance> known = get_to_know(**side);
  if (!known) return known.error();
  return ReadySide{std::move(*side), known->offer};
}

Result<Played> play_against_simulation(const Program& program, DegradedSide& side,
                                       const std::string& release, const Offer& offer) {
  const auto ours = ready_side(nullptr, release);
  if (!ours) return ours.error();
  for (DegradedSide* it : {&side, ours->side.get()})
    if (const Result<void> empty = it->reset(); !empty) return empty.error();
  Played played =
      play(program, degraded_contestant(side, offer), degraded_contestant(*ours->side, offer),
           fmt::format("conform-{}-", program.seed));
  if (played.is_interrupted) return Error{ErrorKind::cannot_connect, side.failure()};
  return played;
}

void count_degraded(const DegradedMatch& match, const Program& program, const Played& played,
                    Outcome& outcome) {
  outcome.add(program.seed, played);
  if (played.difference) outcome.found.push_back({program.seed, {program, played}});
  match.on_program(fmt::format("seed {}, {}: {}", program.seed, degraded_state_of(program.seed),
                               played.difference   ? "different"
                               : played.is_stopped ? "stopped early"
                                                   : "equal"));
}

Result<std::vector<RecordedProgram>> recorded_programs(
    const std::vector<std::vector<std::string>>& rows) {
  Error wrong = invalid_argument("the file was not written by --degraded --out");
  std::vector<RecordedProgram> programs;
  for (const std::vector<std::string>& row : rows) {
    if (row.size() != 4) return wrong;
    const auto seed = parse_number<std::uint64_t>(row[1]);
    const Result<Step> step = parse_step(row[2]);
    if (!seed || !step) return wrong;
    if (programs.empty() || programs.back().program.seed != *seed)
      programs.push_back({row[0], {*seed, {}}, {}});
    programs.back().program.steps.push_back(*step);
    programs.back().responses.push_back(row[3] == "-" ? "" : row[3]);
  }
  if (programs.empty()) return wrong;
  return programs;
}

Played compared_with_recording(const RecordedProgram& recorded, Played ours) {
  Played result;
  result.unsent = ours.unsent;
  result.is_stopped = recorded.responses.back().empty();
  ours.exchanges.resize(recorded.responses.size());
  for (std::size_t i = 0; i < recorded.responses.size(); ++i) {
    const std::string& real = recorded.responses[i];
    if (real.empty()) continue;
    const std::string& answer = ours.exchanges[i].answer;
    Tally& tally = result.tallies[recorded.program.steps[i].api];
    ++(real == answer ? tally.equal : tally.different);
    if (real != answer && !result.difference) result.difference = Difference{i, real, answer};
  }
  return result;
}

Result<Outcome> replay_degraded_file(const DegradedMatch& match) {
  if (!match.output_file.empty())
    return invalid_argument("--out records Kafka's responses, so it needs --kafka");
  const Result<std::string> text = tools::wire::read_file(match.replay_file);
  if (!text) return invalid_argument(text.error().text);
  std::vector<std::vector<std::string>> rows;
  for (const std::string& line : split_at(*text, '\n'))
    if (!line.empty()) rows.push_back(split_at(line, '\t'));
  try {
    return replay_degraded(rows, match);
  } catch (const nlohmann::json::exception& error) {
    return invalid_argument(match.replay_file + ": " + error.what());
  }
}

void record_degraded(std::ostream& file, const std::string& release, const Program& program,
                     const Played& played) {
  for (std::size_t i = 0; i < program.steps.size(); ++i) {
    const bool has_answer = i < played.exchanges.size() && !played.exchanges[i].answer.empty();
    file << fmt::format("{}\t{}\t{}\t{}\n", release, program.seed, to_line(program.steps[i]),
                        has_answer ? played.exchanges[i].answer : "-");
  }
}

}  // namespace

Result<Outcome> replay_degraded(const std::vector<std::vector<std::string>>& rows,
                                const DegradedMatch& match) {
  const auto programs = recorded_programs(rows);
  if (!programs) return programs.error();
  Outcome outcome;
  for (const RecordedProgram& it : *programs) {
    const std::string& release = match.as_version.empty() ? it.release : match.as_version;
    // A second simulation takes Kafka's place, and its responses are compared with the recording.
    const auto second = ready_side(nullptr, release);
    if (!second) return second.error();
    Program reached = it.program;
    while (!reached.steps.empty() && it.responses[reached.steps.size() - 1].empty())
      reached.steps.pop_back();
    if (reached.steps.empty())
      return invalid_argument(fmt::format("seed {} has no recorded response", reached.seed));
    Result<Played> played = play_against_simulation(reached, *second->side, release, second->offer);
    if (!played) return played.error();
    count_degraded(match, it.program, compared_with_recording(it, std::move(*played)), outcome);
  }
  return outcome;
}

Result<Outcome> run_degraded(const DegradedMatch& match) {
  if (match.kafka_folder.empty() == match.replay_file.empty())
    return invalid_argument("--degraded needs either --kafka or --replay");
  if (match.kafka_folder.empty()) return replay_degraded_file(match);
  const auto distribution = kafka::find_distribution(match.kafka_folder);
  if (!distribution) return distribution.error();
  if (distribution->needs_zookeeper())
    return invalid_argument("--degraded needs a Kafka release that runs with KRaft");
  const std::string real_release = distribution->era_name();
  const std::string release = match.as_version.empty() ? real_release : match.as_version;
  const auto ours = ready_side(nullptr, release);
  if (!ours) return ours.error();
  const auto pool = kafka::ClusterPool::make({match.kafka_folder}, real_release);
  if (!pool) return pool.error();
  std::ofstream file;
  if (!match.output_file.empty()) file.open(match.output_file);
  if (!file) return invalid_argument("cannot write " + match.output_file);
  const auto real = ready_side(pool->get(), release);
  if (!real) return real.error();
  const Offer offer = common_offer(real->offer, ours->offer);
  Outcome outcome;
  outcome.offers = offer_differences(real->offer, ours->offer);
  for (int i = 0; i < match.programs.programs; ++i) {
    const Program program = generate_degraded(match.programs.seed + static_cast<std::uint64_t>(i),
                                              match.programs.steps, offer);
    const Result<Played> played = play_against_simulation(program, *real->side, release, offer);
    if (!played) return played.error();
    count_degraded(match, program, *played, outcome);
    if (!file.is_open()) continue;
    record_degraded(file, real_release, program, *played);
    if (!file.flush()) return invalid_argument("cannot write " + match.output_file);
  }
  return outcome;
}

}  // namespace fencepost::conform
