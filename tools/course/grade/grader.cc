#include "tools/course/grade/grader.h"

#include <algorithm>

#include "tools/course/grade/edit_rules.h"
#include "tools/course/grade/playthrough.h"
#include "tools/course/grade/predict.h"
#include "tools/course/grade/relay/judge.h"
#include "tools/course/grade/repair.h"
#include "tools/course/grade/submitted_text.h"
#include "tools/course/grade/worker_rules.h"
#include "tools/scenario/explore/model/program.h"
#include "tools/scenario/language/answer.h"
#include "tools/scenario/language/indentation.h"
#include "tools/scenario/parse/parser.h"
#include "tools/scenario/parse/parser_parts.h"

namespace fencepost::grade {

namespace {

struct Submission {
  Verdict form;  // a pass if the submission can be graded
  Node root = {};
  Scenario design = {};  // of a repair
};

Verdict check_schedule(const Node& root) {
  scenario::Mistakes mistakes;
  const Node* schedule = root.find("schedule");
  if (schedule == nullptr || !(schedule->is_list() || schedule->is_null())) {
    mistakes.add(root.place, "write schedule: [MOVE, ...], as in starter.yaml");
  } else {
    // YAML appends an item that is indented too far to the one before it.
    for (const Node& move : schedule->items)
      if (!move.is_scalar() || move.text.find(" - ") != std::string::npos)
        mistakes.add(move.place, "write one move per item, as plain text such as P.produce");
  }
  return verdict_of(Status::invalid, "syntax", mistakes.list());
}

Verdict grade_schedule(const Scenario& world, const Node& root) {
  Playthrough game(world, world.variants.front());
  for (const Node& move : root.find("schedule")->items) {
    if (game.execution().violation()) break;
    if (const Result<void> played = game.play(move.text); !played)
      return verdict_of(Status::failed, "move", {{move.place, played.error().text}});
  }
  if (const std::vector<Move> next = game.moves(); next.size() == 1 && !next[0].choice)
    game.play(next[0].id).value();
  if (game.execution().violation()) return {Status::passed, {}, game.counterexample()};
  return {Status::failed, {{"schedule", "every property still holds; " + game.describe_moves()}}};
}

// The title, and unknown top-level keys such as `name`, are the student's own business.
void set_own_keys_aside(Node& root) {
  std::vector<std::string> known = scenario::scenario_keys();
  // A callback at the top has lost its indentation, and the parser reports it.
  known.insert(known.end(), scenario::callback_names.begin(), scenario::callback_names.end());
  std::erase_if(root.entries, [&known](const Node::Entry& entry) {
    return entry.key == "title" ||
           (std::ranges::count(known, entry.key) == 0 && !scenario::is_key_of_step(entry.key));
  });
  root.entries.push_back({"title", root.place, scenario::text_node("Submission")});
}

Submission parse_submitted_text(const Exercise& exercise, const std::string& text) {
  std::vector<Mistake> mistakes;
  Node root = scenario::parse_document(text, mistakes);
  if (!mistakes.empty()) return {verdict_of(Status::invalid, "syntax", mistakes)};
  if (exercise.kind == Kind::predict) return {check_answers(exercise, root), root};
  if (exercise.kind == Kind::break_design) return {check_schedule(root), root};
  if (exercise.kind == Kind::relay) return {check_relay(root), root};
  set_own_keys_aside(root);
  scenario::ParsedScenario parsed = scenario::parse_scenario_tree("submission", root);
  if (!parsed.mistakes.empty()) return {verdict_of(Status::invalid, "syntax", parsed.mistakes)};
  mistakes = has_workers(exercise.scenario)
                 ? forbidden_worker_edits(exercise, root, parsed.scenario)
                 : forbidden_edits(exercise, root);
  if (mistakes.empty() && has_workers(exercise.scenario))
    mistakes = scenario::explore_refusals(parsed.scenario);
  if (mistakes.empty() && has_workers(exercise.scenario))
    parsed.scenario = as_the_rules_judge(exercise, std::move(parsed.scenario));
  return {verdict_of(Status::failed, "edit", mistakes), root, std::move(parsed.scenario)};
}

Submission parse_submission(const Exercise& exercise, const std::string& bytes) {
  if (bytes.size() > submission_bytes_max)
    return {verdict_of(Status::invalid, "file", {{{}, "the submission is larger than 64 KiB"}})};
  const std::string text = submitted_text(bytes);
  Submission submission = parse_submitted_text(exercise, text);
  if (submission.form.status != Status::invalid) return submission;
  if (has_lost_letters(text))
    submission.form.findings.push_back({"file", "the file is not UTF-8; save it as UTF-8"});
  // The other findings would only be its consequences.
  if (const std::optional<Mistake> wrong = scenario::wrong_indentation(text))
    return {verdict_of(Status::invalid, "syntax", {*wrong})};
  return submission;
}

Result<Verdict> judge(const Exercise& exercise, Submission submission,
                      const SearchObserver& observer) {
  if (submission.form.status != Status::passed) return std::move(submission.form);
  if (exercise.kind == Kind::predict) return grade_answers(exercise, submission.root);
  if (exercise.kind == Kind::break_design)
    return grade_schedule(exercise.scenario, submission.root);
  if (exercise.kind == Kind::relay) return grade_relay(exercise, submission.root, observer);
  if (has_workers(exercise.scenario)) return grade_workers(exercise, submission.design, observer);
  return grade_repair(exercise, std::move(submission.design.steps), observer);
}

}  // namespace

std::size_t score_max(const Exercise& exercise) {
  if (exercise.kind == Kind::relay) return relay_score_max;
  return exercise.kind == Kind::predict ? exercise.questions.size() : 1;
}

Verdict check_submission(const Exercise& exercise, const std::string& text) {
  return parse_submission(exercise, text).form;
}

Result<Verdict> grade_submission(const Exercise& exercise, const std::string& text,
                                 const SearchObserver& observer) {
  Result<Verdict> verdict = judge(exercise, parse_submission(exercise, text), observer);
  if (!verdict) return verdict;
  verdict->score_max = score_max(exercise);
  if (verdict->status == Status::passed) verdict->score = verdict->score_max;
  return verdict;
}

std::vector<Finding> explain_submission(const Exercise& exercise, const std::string& text,
                                        const SearchObserver& observer) {
  if (exercise.kind != Kind::repair || !has_workers(exercise.scenario)) return {};
  const Submission submission = parse_submission(exercise, text);
  if (submission.form.status != Status::passed) return {};
  return explain_workers(exercise, submission.design, observer);
}

}  // namespace fencepost::grade
