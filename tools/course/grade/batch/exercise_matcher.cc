#include "tools/course/grade/batch/exercise_matcher.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>

#include "protocol/base/text.h"
#include "tools/course/grade/scenario_runs.h"

namespace fencepost::grade {

namespace {

using WordSet = std::set<std::string>;

constexpr double fit_min = 0.5;

// The first group of each match, outside comments.
WordSet words_matching(const RE2& pattern, std::string text) {
  static const RE2 comment(R"((?m)(^|\s)#.*)");
  RE2::GlobalReplace(&text, comment, "");
  WordSet words;
  re2::StringPiece rest(text);
  for (std::string word; RE2::FindAndConsume(&rest, pattern, &word);) words.insert(word);
  return words;
}

// Question ids, moves, or all words of a scenario.
WordSet telling_words(Kind kind, const std::string& text) {
  static const RE2 key(R"(([\pL\pN_.-]+)["']?\s*:)");
  static const RE2 move(
      R"(([\pL\pN_-]+\.[a-z_]+|\b(?:crash|hold|hold_markers|lose_reply|clock)\b))");
  static const RE2 word(R"(([\pL\pN_.@-]+))");
  static const RE2 stage(R"(\bstage["']?\s*:\s*(\d+))");
  if (kind == Kind::repair) return words_matching(word, text);
  if (kind == Kind::relay) return words_matching(stage, text);
  const std::string start = kind == Kind::predict ? "answers" : "schedule";
  if (!words_matching(key, text).contains(start)) return {};
  WordSet words = words_matching(kind == Kind::predict ? key : move, text.substr(text.find(start)));
  for (const char* other : {"answers", "name", "student", "id", "email"}) words.erase(other);
  return words;
}

WordSet vocabulary_of(const Exercise& exercise) {
  if (exercise.kind == Kind::repair) return telling_words(Kind::repair, exercise.scenario_text);
  if (exercise.kind == Kind::relay) return {std::to_string(exercise.relay.number)};
  WordSet words;
  for (const Question& question : exercise.questions) words.insert(question.id);
  if (exercise.kind == Kind::predict) return words;
  for (const Step& step : exercise.scenario.steps)
    if (!step.actor.empty()) words.insert(step_name(step));
  const scenario::ExploreBounds faults =
      exercise.scenario.explore.value_or(scenario::ExploreBounds());
  if (faults.crashes > 0) words.insert("crash");
  if (faults.held > 0) words.insert("hold");
  if (faults.held_markers > 0) words.insert("hold_markers");
  if (faults.lost_replies > 0) words.insert("lose_reply");
  if (!faults.clock.empty()) words.insert("clock");
  return words;
}

// From 0 to 1. An unfinished answer or schedule lacks words, but a repair keeps nearly all of them.
double fit_of(Kind kind, const WordSet& words, const WordSet& vocabulary) {
  const auto shared = static_cast<double>(
      std::ranges::count_if(vocabulary, [&](const std::string& it) { return words.contains(it); }));
  if (shared == 0) return 0;
  const double known = shared / static_cast<double>(words.size());
  const double covered = shared / static_cast<double>(vocabulary.size());
  return kind == Kind::repair ? known * covered : known * (0.8 + 0.2 * covered);
}

// "Three Restarts" and "three_restarts" are the same.
std::string letters_and_digits(const std::string& text) {
  std::string letters = lower_case(text);
  std::erase_if(letters, [](unsigned char it) { return it < 0x80 && std::isalnum(it) == 0; });
  return letters;
}

}  // namespace

ExerciseMatcher::ExerciseMatcher(const std::vector<NamedExercise>& exercises)
    : exercises_(exercises) {
  for (const NamedExercise& it : exercises) vocabularies_.push_back(vocabulary_of(it.exercise));
}

// The file's own name comes first, then its folders. Of two names in one part, the longer wins.
std::optional<std::size_t> ExerciseMatcher::named_in(const std::string& path) const {
  for (std::vector<std::string> parts = split_at(path, '/'); !parts.empty(); parts.pop_back()) {
    const std::string part = letters_and_digits(parts.back());
    std::optional<std::size_t> found;
    std::size_t longest = 0;
    for (std::size_t i = 0; i < exercises_.size(); ++i) {
      const std::string name = letters_and_digits(exercises_[i].name);
      if (name.size() <= longest || part.find(name) == std::string::npos) continue;
      found = i;
      longest = name.size();
    }
    if (found) return found;
  }
  return std::nullopt;
}

std::vector<double> ExerciseMatcher::fits_of(const std::string& text) const {
  std::map<Kind, WordSet> words;
  for (const Kind kind : {Kind::predict, Kind::break_design, Kind::repair, Kind::relay})
    words[kind] = telling_words(kind, text);
  if (!words[Kind::relay].empty()) words[Kind::break_design].clear();  // it has a schedule too
  std::vector<double> fits;
  for (std::size_t i = 0; i < exercises_.size(); ++i) {
    const Kind kind = exercises_[i].exercise.kind;
    fits.push_back(fit_of(kind, words[kind], vocabularies_[i]) +
                   (exercises_[i].is_given ? 1e-6 : 0));
  }
  return fits;
}

Result<std::size_t> ExerciseMatcher::match(const std::string& path, const std::string& text) const {
  if (const std::optional<std::string> reason = why_not_text(text))
    return invalid_argument(*reason);
  if (trimmed(text).empty()) return invalid_argument("the file is empty");
  const std::vector<double> fits = fits_of(text);
  const auto best = std::ranges::max_element(fits);
  if (const auto named = named_in(path); named && (*best < fit_min || fits[*named] >= 0.75 * *best))
    return *named;
  if (*best < fit_min)
    return invalid_argument(
        "neither its content nor its name matches an exercise; if it answers one, rename it after "
        "that exercise");
  std::vector<std::string> tied;
  for (std::size_t i = 0; i < fits.size(); ++i)
    if (fits[i] == *best) tied.push_back(exercises_[i].name);
  if (tied.size() > 1)
    return invalid_argument("it fits " + join(tied, " and ") + "; rename it after one of them");
  return static_cast<std::size_t>(best - fits.begin());
}

std::optional<std::string> why_not_text(const std::string& text) {
  const std::string advice = "; an answer is a plain text file";
  if (text.starts_with("%PDF")) return "this is a PDF document" + advice;
  if (text.starts_with("PK\3\4") || text.starts_with("{\\rtf"))
    return "this is a word processor's document" + advice;
  if (text.starts_with("Rar!") || text.starts_with("7z\xbc") || text.starts_with("\x1f\x8b"))
    return "only zip archives are unpacked; unpack this archive by hand";
  if (text.find('\0') != std::string::npos)
    return "this is a binary file" + advice + "; save it as UTF-8";
  if (trimmed(text).starts_with('<')) return "this is a web page" + advice;
  return std::nullopt;
}

}  // namespace fencepost::grade
