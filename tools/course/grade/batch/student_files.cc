#include "tools/course/grade/batch/student_files.h"

#include <algorithm>
#include "tools/course/grade/submitted_text.h"

namespace fencepost::grade {

namespace {

// The same for a file and a repeated download of it.
std::string download_path(const AnswerFile& file) {
  return without_copy_number(student_name(file.path, false).name);
}

}  // namespace

bool StudentFiles::has_unreadable_name() const {
  return has_lost_letters(student.name) || std::ranges::any_of(signatures(), has_lost_letters);
}

std::set<std::string> StudentFiles::signatures() const {
  std::set<std::string> names;
  for (const AnswerFile& it : files)
    if (!it.signature.empty()) names.insert(it.signature);
  return names;
}

std::vector<StudentFiles> parts_of(const StudentFiles& whole) {
  std::string common = whole.files.front().path;
  for (const AnswerFile& it : whole.files)
    common.erase(std::ranges::mismatch(common, it.path).in1, common.end());
  const std::size_t start = common.rfind('/') + 1;
  std::vector<StudentFiles> parts;
  std::map<std::string, std::size_t> folders;
  for (const AnswerFile& file : whole.files) {
    const std::string path = file.path.substr(0, file.path.find('/', start));
    const std::size_t index =
        path == file.path ? parts.size() : folders.emplace(path, parts.size()).first->second;
    if (index == parts.size())
      parts.push_back(
          {student_name(path.substr(start), false), {path}, {}, {}, {}, whole.entries.front()});
    parts[index].files.push_back(file);
  }
  return parts;
}

std::vector<std::string> distinct_people(const std::set<std::string>& names) {
  constexpr std::size_t people_max = 10;
  std::vector<std::string> longest_first(names.begin(), names.end()), people;
  std::ranges::stable_sort(longest_first, std::greater(), [](const auto& it) { return it.size(); });
  for (const std::string& name : longest_first) {
    const auto is_the_same = [&name](const std::string& it) { return may_stand_for(name, it); };
    if (people.size() < people_max && std::ranges::none_of(people, is_the_same))
      people.push_back(name);
  }
  return people;
}

bool is_signed_by_one(const StudentFiles& candidate) {
  const std::vector<std::string> people = distinct_people(candidate.signatures());
  if (people.size() == 1 && may_stand_for(candidate.student.name, people.front())) return true;
  return people.size() < 2 && std::ranges::all_of(candidate.files, [](const AnswerFile& file) {
           return file.answers.empty() || !file.signature.empty();
         });
}

bool is_loose_answer(const AnswerFile& file) {
  if (!file.signature.empty() || file.answers.size() != 1) return false;
  const std::string name = student_name(file.path.substr(file.path.rfind('/') + 1), false).name;
  const std::string& exercise = file.answers.begin()->first;
  return name.starts_with(exercise) &&
         name.find_first_not_of(" -()0123456789", exercise.size()) == std::string::npos;
}

std::size_t unsigned_authors(const StudentFiles& folder) {
  std::map<std::string, std::set<std::string>> names;  // by exercise
  for (const StudentFiles& part : parts_of(folder)) {
    // A single digit counts versions. A longer number may be a student's.
    std::string name = without_copy_number(part.student.name);
    if (name.size() > 1 && name.find_last_not_of("0123456789") == name.size() - 2) name.pop_back();
    for (const AnswerFile& file : part.files)
      for (const auto& [exercise, text] : file.answers)
        if (file.signature.empty()) names[exercise].insert(name);
  }
  std::size_t most = 0;
  for (const auto& [exercise, own] : names) {
    std::vector<std::string> stems;
    for (const std::string& name : own)
      if (stems.empty() || !name.starts_with(stems.back())) stems.push_back(name);
    most = std::max(most, stems.size());
  }
  return most;
}

std::optional<std::string> repeated_answer(const std::vector<AnswerFile>& files) {
  std::map<std::string, std::string> paths;
  for (const AnswerFile& file : files)
    for (const auto& [exercise, text] : file.answers)
      if (const auto [first, is_new] = paths.emplace(exercise, file.path); !is_new)
        return "'" + first->second + "' and '" + file.path + "' both answer " + exercise;
  return std::nullopt;
}

std::optional<std::string> why_several_students(const StudentFiles& candidate) {
  if (is_signed_by_one(candidate)) return std::nullopt;
  const std::vector<std::string> people = distinct_people(candidate.signatures());
  if (people.size() > 1) return "the files are signed " + people[0] + " and " + people[1];
  std::vector<AnswerFile> unsigned_files;
  std::set<std::string> seen;
  for (const AnswerFile& it : candidate.files)
    if (it.signature.empty() && !it.answers.empty() && seen.insert(download_path(it)).second)
      unsigned_files.push_back(it);
  if (std::optional<std::string> repeated = repeated_answer(unsigned_files)) return repeated;
  if (people.empty() || std::ranges::all_of(unsigned_files, is_loose_answer)) return std::nullopt;
  return "only some files are signed " + people.front();
}

}  // namespace fencepost::grade
