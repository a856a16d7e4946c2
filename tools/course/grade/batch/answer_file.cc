#include "tools/course/grade/batch/answer_file.h"

#include <re2/re2.h>

#include <algorithm>

#include "protocol/base/text.h"
#include "tools/course/grade/batch/work_file.h"
#include "tools/course/grade/grader.h"
#include "tools/course/grade/submitted_text.h"
#include "tools/scenario/language/document.h"

namespace fencepost::grade {

namespace {

// What a template puts into every repository.
bool is_repository_furniture(const std::string& path) {
  static const RE2 furniture(R"((?i)/(\.|(readme|licen[cs]e)[^/]*$))");
  return RE2::PartialMatch(submitted_text(path), furniture);
}

bool has_answer_extension(const std::string& path) {
  static const RE2 extension(R"((?i)\.(ya?ml|json|txt|pdf|docx?|odt|rtf|zip|rar|7z|gz)$)");
  return RE2::PartialMatch(submitted_text(path), extension);
}

bool has_typed_text(const HandIn& receipt) {
  static const RE2 field(R"((?m)^Submission Field:[ \t]*\n\s*([^\n]*))");
  static const RE2 empty("There is no student submission text.*|Comments:\\s*|");
  return std::ranges::any_of(receipt.read(), [](const HandedInFile& it) {
    std::string line;
    return it.bytes && RE2::PartialMatch(submitted_text(*it.bytes), field, &line) &&
           !RE2::FullMatch(line, empty);
  });
}

// Students get these files together with the starter.
bool is_task_file(const std::string& path, const std::string& text,
                  const std::vector<NamedExercise>& exercises) {
  static const RE2 kind("(?m)^kind: ");
  if (path.ends_with("/exercise.yaml")) return RE2::PartialMatch(text, kind);
  return path.ends_with("/scenario.yaml") &&
         std::ranges::any_of(exercises, [&text](const NamedExercise& it) {
           return it.exercise.kind != Kind::repair && it.exercise.scenario_text == text;
         });
}

std::string clipped_signature(const std::string& name) {
  constexpr std::size_t name_bytes_max = 200;
  return std::string(trimmed(name).substr(0, name_bytes_max));
}

// Patterns search UTF-8, so they get a file in UTF-16 or UTF-32 as the YAML parser has read it.
std::string searchable_text(const std::string& text) {
  if (!text.contains('\0') || text.size() > submission_bytes_max) return text;
  std::vector<scenario::Mistake> mistakes;
  std::string lines;
  for (const auto& entry : scenario::parse_document(text, mistakes).entries)
    lines += entry.key + ": " + to_string(entry.value) + "\n";
  return lines.empty() ? text : lines;
}

std::optional<AnswerFile> answers_in(const HandedInFile& file, bool is_in_repository,
                                     const std::vector<NamedExercise>& exercises,
                                     const ExerciseMatcher& matcher) {
  static const RE2 signature(
      R"((?im)^(?:name|student|author):[ \t]*["']?([^#"\n]*?)["']?[ \t]*(?:#|$))");
  const std::string path = submitted_text(file.path);
  if (!file.bytes) return AnswerFile{path, file.bytes.error().text};
  const std::string text = submitted_text(*file.bytes);
  if (is_work_file(text)) {
    const Result<WorkFile> work = parse_work_file(text);
    if (!work) return AnswerFile{path, work.error().text};
    return AnswerFile{path, "", clipped_signature(work->student), work->submissions};
  }
  const std::string searchable = searchable_text(text);
  if (is_task_file(path, text, exercises)) return std::nullopt;
  const Result<std::size_t> exercise =
      file.bytes->size() > submission_bytes_max
          ? invalid_argument(why_not_text(text).value_or("an answer cannot be larger than 64 KiB"))
          : matcher.match(path, searchable);
  if (!exercise && is_in_repository && !has_answer_extension(path)) return std::nullopt;
  if (!exercise) return AnswerFile{path, exercise.error().text};
  std::string name;
  RE2::PartialMatch(searchable, signature, &name);
  return AnswerFile{path, "", clipped_signature(name), {{exercises[*exercise].name, text}}};
}

}  // namespace

std::vector<AnswerFile> read_answer_files(const ClassEntry& entry,
                                          const std::vector<NamedExercise>& exercises,
                                          const ExerciseMatcher& matcher) {
  const HandIn& hand_in = entry.hand_in;
  std::vector<AnswerFile> files;
  if (entry.is_receipt && has_typed_text(hand_in))
    files.push_back({submitted_text(hand_in.name), "text typed into Blackboard is not graded"});
  if (entry.is_receipt) return files;
  for (const HandedInFile& it : hand_in.read()) {
    if (hand_in.is_repository && is_repository_furniture(it.path)) continue;
    if (auto file = answers_in(it, hand_in.is_repository, exercises, matcher))
      files.push_back(std::move(*file));
  }
  if (files.empty())
    files.push_back({submitted_text(hand_in.name), "the folder has no files with answers"});
  return files;
}

}  // namespace fencepost::grade
