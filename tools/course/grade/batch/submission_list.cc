#include "tools/course/grade/batch/submission_list.h"

#include "protocol/base/text.h"
#include "tools/course/grade/batch/exercise_folder.h"
#include "tools/course/grade/batch/exercise_matcher.h"
#include "tools/course/grade/batch/hand_in.h"
#include "tools/course/grade/batch/work_file.h"
#include "tools/course/grade/grader.h"
#include "tools/course/grade/submitted_text.h"

namespace fencepost::grade {

namespace {

namespace fs = std::filesystem;

Result<std::string> answer_in_work_file(const std::string& text, const std::string& exercise_name) {
  const Result<WorkFile> work = parse_work_file(text);
  if (!work) return work.error();
  const auto found = work->submissions.find(exercise_name);
  if (found == work->submissions.end())
    return invalid_argument("the work file has no answer to " + exercise_name);
  return found->second;
}

void list_file(HandedInFile file, bool is_named, const std::string& exercise_name,
               SubmissionList& list) {
  const std::string text = file.bytes ? submitted_text(*file.bytes) : "";
  if (is_work_file(text)) {
    list.submissions.push_back({file.path, answer_in_work_file(text, exercise_name)});
  } else if (is_named || has_yaml_extension(file.path) || lower_case(file.path).ends_with(".txt")) {
    if (file.bytes && file.bytes->size() > submission_bytes_max)
      file.bytes->resize(submission_bytes_max + 1);  // enough for the grader to refuse it
    list.submissions.push_back({file.path, std::move(file.bytes)});
  } else {
    const std::string other = "its name does not end in .yaml, .yml or .txt";
    list.skipped.push_back(
        file.path + ": " +
        (file.bytes ? why_not_text(text).value_or(other) : file.bytes.error().text));
  }
}

void list_argument(const fs::path& path, const std::string& exercise_name, SubmissionList& list) {
  std::error_code ignored;
  const bool is_folder = fs::is_directory(path, ignored) && !fs::is_symlink(path, ignored);
  if (!is_folder) {
    for (const HandedInFile& file : read_hand_in(path))
      list_file(file, file.path == path, exercise_name, list);
    return;
  }
  // Each entry has the limits of one hand-in.
  std::set<fs::path> entries;
  for (fs::directory_iterator it(path, ignored), end; it != end; it.increment(ignored))
    if (!is_litter(it->path().filename())) entries.insert(it->path());
  for (const fs::path& entry : entries) {
    const std::vector<HandedInFile> files = read_hand_in(entry);
    if (files.empty()) list.skipped.push_back(entry.string() + ": the folder has no files");
    for (const HandedInFile& file : files) list_file(file, false, exercise_name, list);
  }
}

}  // namespace

SubmissionList list_submissions(const std::vector<std::string>& arguments,
                                const std::string& exercise_name) {
  SubmissionList list;
  for (const std::string& argument : arguments) {
    const std::size_t before = list.submissions.size();
    list_argument(argument, exercise_name, list);
    if (list.submissions.size() == before)
      list.submissions.push_back(
          {argument, invalid_argument("the folder has no readable YAML file")});
  }
  return list;
}

// A cheat must be "failed": one that is merely invalid tests no check.
SubmissionList list_self_test(const std::string& folder, const ExerciseFiles& files) {
  SubmissionList list;
  const auto add = [&](const std::string& name, const std::string& subfolder, const char* status) {
    const fs::path path = fs::path(folder) / name;
    if (files.contains(name))
      list.submissions.push_back({path, files.at(name), status});
    else
      list.submissions.push_back({path, invalid_argument("the file is missing"), status});
    for (const std::string& it : yaml_files_in(fs::path(folder) / subfolder))
      list.submissions.push_back({it, read_regular_file(it, submission_bytes_max), status});
  };
  add("solution.yaml", "alternatives", "passed");
  add("starter.yaml", "cheats", "failed");
  return list;
}

}  // namespace fencepost::grade
