#include "tools/course/grade/batch/identity.h"

#include <algorithm>

#include "protocol/base/text.h"

namespace fencepost::grade {

namespace {

// The same for "Lee, Ann", "ann_lee" and "Ann Lee".
std::string person_key(const std::string& name) {
  std::vector<std::string> words = name_words(name);
  std::ranges::sort(words);
  return words.empty() ? name : join(words, " ");
}

bool has_answers(const AnswerFile& file) {
  return !file.answers.empty();
}

// True if every answer carries one name, or if a file carries the name of its entry.
bool is_signed_by_one(const StudentFiles& it) {
  const std::set<std::string> names = it.signatures();
  const auto is_signer = [&names](const std::string& name) {
    return !names.empty() && person_key(name) == person_key(*names.begin());
  };
  return std::ranges::all_of(names, is_signer) &&
         (is_signer(it.student.name) || std::ranges::none_of(it.files, [](const AnswerFile& file) {
            return has_answers(file) && file.signature.empty();
          }));
}

std::optional<std::string> repeated_answer(const std::vector<AnswerFile>& files) {
  std::map<std::string, std::string> paths;
  for (const AnswerFile& file : files)
    for (const auto& [exercise, text] : file.answers)
      if (const auto [first, is_new] = paths.emplace(exercise, file.path); !is_new)
        return "'" + first->second + "' and '" + file.path + "' both answer " + exercise;
  return std::nullopt;
}

// One candidate for each entry of the innermost folder that holds all the files.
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
      parts.push_back({student_name(path.substr(start), false), {path}, {}});
    parts[index].files.push_back(file);
  }
  return parts;
}

class StudentIdentifier {
 public:
  StudentIdentifier(const std::vector<StudentFiles>& candidates, const GradeSheet* roster)
      : roster_(roster) {
    for (const StudentFiles& it : candidates)
      if (it.student.platform == Platform::canvas)
        canvas_names_[it.student.id].insert(it.student.name);
    if (roster == nullptr) return;
    for (const SheetRow& row : roster->rows) {
      for (const std::string& key : row.keys()) enrolled_by_name_[key] = row.name;
      // A Moodle group's number is not a participant's.
      if (row.group.empty()) enrolled_by_id_[row.id] = row.name;
    }
  }

  void add(StudentFiles candidate) {
    separate_classmates(candidate);
    if (candidate.files.empty()) return;
    const std::optional<std::string> why = why_separate(candidate);
    if (!why) return rows_.push_back(std::move(candidate));
    for (StudentFiles& part : parts_of(candidate)) {
      if (!enrolled_name(part.student))
        part.warnings = {"'" + part.entries.front() + "' is marked separately, because " + *why};
      add(std::move(part));
    }
  }

  std::vector<StudentFiles> finish() {
    join_signed_parts();
    for (StudentFiles& it : rows_)
      if (!has_platform_id(it.student) && !enrolled_name(it.student) && !is_signed_by_one(it))
        it.warnings.emplace_back(
            std::ranges::count_if(it.files, has_answers) > 1
                ? "no platform, roster or name in the files shows that they are one student's"
                : "no platform, roster or name in the file shows whose work this is");
    warn_of_shared_names();
    return std::move(rows_);
  }

 private:
  // The rows that carry a name, by its keys.
  using RowsByName = std::map<std::string, std::set<std::size_t>>;

  [[nodiscard]] std::optional<std::string> enrolled_name(const StudentName& student) const {
    const bool has_id =
        roster_ != nullptr && !student.id.empty() && student.platform == roster_->platform;
    const auto& names = has_id ? enrolled_by_id_ : enrolled_by_name_;
    const auto found = names.find(has_id ? student.id : join(name_words(student.name), ""));
    return found == names.end() ? std::nullopt : std::optional(found->second);
  }

  // Anybody can name a file WORD_NUMBER_NUMBER_REST. Canvas gives each student another number.
  [[nodiscard]] bool has_platform_id(const StudentName& student) const {
    if (student.platform != Platform::canvas) return student.platform != Platform::none;
    if (roster_ != nullptr && roster_->platform == Platform::canvas && student.name != "anon")
      return enrolled_name(student).has_value();
    return canvas_names_.size() > 1 && canvas_names_.at(student.id).size() == 1;
  }

  [[nodiscard]] std::optional<std::string> why_separate(const StudentFiles& it) const {
    const Platform platform = it.student.platform;
    if (it.files.size() < 2 || enrolled_name(it.student) || is_signed_by_one(it))
      return std::nullopt;
    if (platform == Platform::canvas && it.entries.size() > 1)
      return has_platform_id(it.student)
                 ? why_several_students(it)
                 : "no roster shows that " + it.student.id + " is a student's id in Canvas";
    if (platform != Platform::none) return std::nullopt;
    // The roster would take one file's name for that of the whole folder.
    if (it.signatures().size() == 1)
      return "only some files are signed " + *it.signatures().begin();
    return why_several_students(it);
  }

  // A file or subfolder with the name of an enrolled student is not its folder's.
  void separate_classmates(StudentFiles& folder) {
    if (roster_ == nullptr || !folder.student.id.empty() || folder.files.size() < 2) return;
    const std::optional<std::string> own = enrolled_name(folder.student);
    std::vector<AnswerFile> kept;
    for (StudentFiles& part : parts_of(folder)) {
      if (const auto name = enrolled_name(part.student); !name || name == own) {
        kept.insert(kept.end(), part.files.begin(), part.files.end());
        continue;
      }
      if (own) part.warnings = {"'" + part.entries.front() + "' lies in the folder of " + *own};
      add(std::move(part));
    }
    folder.files = std::move(kept);
  }

  // Namesakes and copies would answer the same exercises, unlike the parts of one student's work.
  void join_signed_parts() {
    std::map<std::string, std::vector<std::size_t>> by_signature;
    for (std::size_t i = 0; i < rows_.size(); ++i)
      if (const StudentFiles& it = rows_[i]; it.student.id.empty() && !it.signatures().empty() &&
                                             is_signed_by_one(it) && !signed_classmate(it))
        by_signature[person_key(*it.signatures().begin())].push_back(i);
    for (const auto& [key, parts] : by_signature) {
      StudentFiles whole{{*rows_[parts.front()].signatures().begin()}, {}, {}};
      for (const std::size_t i : parts) {
        whole.entries.push_back(rows_[i].entries.front());
        whole.files.insert(whole.files.end(), rows_[i].files.begin(), rows_[i].files.end());
      }
      if (parts.size() == 1 || repeated_answer(whole.files)) continue;
      whole.warnings = {"joined by the name in their files: " + join(whole.entries, ", ")};
      for (const std::size_t i : parts) rows_[i].entries.clear();
      rows_[parts.front()] = std::move(whole);
    }
    std::erase_if(rows_, [](const StudentFiles& it) { return it.entries.empty(); });
  }

  // A name in the files of an enrolled student that is another one's in the roster.
  [[nodiscard]] std::optional<std::string> signed_classmate(const StudentFiles& it) const {
    if (const std::optional<std::string> own = enrolled_name(it.student))
      for (const std::string& name : it.signatures())
        if (enrolled_name({name}).value_or(*own) != *own) return name;
    return std::nullopt;
  }

  [[nodiscard]] const StudentFiles* other_row(const RowsByName& index, const std::string& name,
                                              const StudentFiles& own) const {
    for (const std::string& key : name_keys(name))
      if (const auto found = index.find(key); found != index.end())
        for (const std::size_t i : found->second)
          if (&rows_[i] != &own) return &rows_[i];
    return nullptr;
  }

  // Logins and anonymous ids have no name to compare, but a copied file repeats its signature.
  void warn_of_shared_names() {
    RowsByName named, signed_with;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      for (const std::string& key : name_keys(rows_[i].student.name)) named[key].insert(i);
      for (const std::string& name : rows_[i].signatures())
        for (const std::string& key : name_keys(name)) signed_with[key].insert(i);
    }
    for (StudentFiles& it : rows_) {
      if (const StudentFiles* other = other_row(named, it.student.name, it);
          other != nullptr && (it.student.id.empty() || it.folder != other->folder))
        it.warnings.push_back("'" + other->entries.front() + "' has the same name, in its own row");
      const std::string own = enrolled_name(it.student).value_or(it.student.name);
      const std::optional<std::string> classmate = signed_classmate(it);
      for (const std::string& name : it.signatures()) {
        const bool is_own = may_be_same_person(name, own) && name != classmate;
        if (is_own && !it.student.id.empty()) continue;
        if (name == classmate || (!is_own && other_row(named, name, it) != nullptr))
          it.warnings.push_back("the files carry another student's name: " + name);
        else if (const StudentFiles* other = other_row(signed_with, name, it))
          it.warnings.push_back("'" + other->entries.front() + "' is also signed " + name);
      }
    }
  }

  const GradeSheet* roster_;
  std::map<std::string, std::set<std::string>> canvas_names_;  // by id
  std::map<std::string, std::string> enrolled_by_name_, enrolled_by_id_;
  std::vector<StudentFiles> rows_;
};

}  // namespace

std::set<std::string> StudentFiles::signatures() const {
  std::set<std::string> names;
  for (const AnswerFile& it : files)
    if (!it.signature.empty()) names.insert(it.signature);
  return names;
}

std::optional<std::string> why_several_students(const StudentFiles& candidate) {
  if (is_signed_by_one(candidate)) return std::nullopt;
  const std::set<std::string> names = candidate.signatures();
  for (const std::string& name : names)
    if (person_key(name) != person_key(*names.begin()))
      return "the files are signed " + *names.begin() + " and " + name;
  return repeated_answer(candidate.files);
}

std::vector<StudentFiles> identify_students(std::vector<StudentFiles> candidates,
                                            const GradeSheet* roster) {
  StudentIdentifier identifier(candidates, roster);
  for (StudentFiles& it : candidates) identifier.add(std::move(it));
  return identifier.finish();
}

}  // namespace fencepost::grade
