#include "tools/course/grade/batch/identity.h"

#include <algorithm>

#include "protocol/base/text.h"
#include "tools/course/grade/batch/shared_folders.h"
#include "tools/course/grade/submitted_text.h"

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

class StudentIdentifier {
 public:
  StudentIdentifier(std::vector<StudentFiles> candidates, const GradeSheet* roster)
      : enrolment_(roster), rows_(split_shared_folders(std::move(candidates), enrolment_)) {}

  std::vector<StudentFiles> finish() {
    join_enrolled();
    join_signed_parts();
    for (StudentFiles& it : rows_)
      if ((it.student.id.empty() || !it.student.is_id_certain) && !enrolment_.name_of(it.student) &&
          !is_signed_by_one(it))
        it.warnings.emplace_back(
            std::ranges::count_if(it.files, has_answers) > 1
                ? "no platform, roster or name in the files shows that they are one student's"
                : "no platform, roster or name in the file shows whose work this is");
    for (StudentFiles& it : rows_)
      if (it.student.id.empty() && !enrolment_.name_of(it.student) && it.has_unreadable_name())
        it.warnings.emplace_back("a name is not UTF-8; save the file as UTF-8, or rename it");
    warn_of_shared_names();
    return std::move(rows_);
  }

 private:
  // The rows that carry a name, by its keys.
  using RowsByName = std::map<std::string, std::set<std::size_t>>;

  // A second download or a late file, under a name that only one student of the roster has.
  void join_enrolled() {
    std::map<std::size_t, StudentFiles*> first;  // by the roster's row
    for (StudentFiles& it : rows_) {
      const std::set<std::size_t> found = enrolment_.rows_of(it.student);
      if (found.size() != 1 || !enrolment_.name_of(it.student)) continue;
      StudentFiles& whole = *first.emplace(*found.begin(), &it).first->second;
      if (&whole == &it || (!whole.student.id.empty() && !it.student.id.empty())) continue;
      if (whole.student.id.empty()) whole.student = it.student;
      whole.warnings.push_back("joined by the roster with '" + it.entries.front() + "'");
      whole.warnings.insert(whole.warnings.end(), it.warnings.begin(), it.warnings.end());
      whole.entries.insert(whole.entries.end(), it.entries.begin(), it.entries.end());
      whole.files.insert(whole.files.end(), it.files.begin(), it.files.end());
      it.entries.clear();
    }
    std::erase_if(rows_, [](const StudentFiles& it) { return it.entries.empty(); });
  }

  // Namesakes and copies would answer the same exercises, unlike the parts of one student's work.
  // Two folders are two students.
  void join_signed_parts() {
    std::map<std::string, std::vector<std::size_t>> by_signature;
    for (std::size_t i = 0; i < rows_.size(); ++i)
      if (const StudentFiles& it = rows_[i]; it.student.id.empty() && !it.signatures().empty() &&
                                             is_signed_by_one(it) && !signed_classmate(it) &&
                                             !has_lost_letters(*it.signatures().begin()))
        by_signature[person_key(*it.signatures().begin())].push_back(i);
    for (const auto& [key, parts] : by_signature) {
      StudentFiles whole{{*rows_[parts.front()].signatures().begin()}, {}, {}};
      for (const std::size_t i : parts) {
        whole.entries.push_back(rows_[i].entries.front());
        whole.files.insert(whole.files.end(), rows_[i].files.begin(), rows_[i].files.end());
      }
      const auto is_folder = [this](std::size_t i) { return rows_[i].is_folder(); };
      if (parts.size() == 1 || repeated_answer(whole.files) ||
          std::ranges::count_if(parts, is_folder) > 1 ||
          enrolment_.rows_of(whole.student).size() > 1)
        continue;
      whole.split_from = rows_[parts.front()].split_from;
      whole.warnings = {"joined by the name in their files: " + join(whole.entries, ", ")};
      for (const std::size_t i : parts) rows_[i].entries.clear();
      rows_[parts.front()] = std::move(whole);
    }
    std::erase_if(rows_, [](const StudentFiles& it) { return it.entries.empty(); });
  }

  // A name in the files of an enrolled student that is another one's in the roster.
  [[nodiscard]] std::optional<std::string> signed_classmate(const StudentFiles& it) const {
    if (const std::optional<std::string> own = enrolment_.name_of(it.student))
      for (const std::string& name : it.signatures())
        if (enrolment_.name_of({name}).value_or(*own) != *own) return name;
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
      const std::string own = enrolment_.name_of(it.student).value_or(it.student.name);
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

  Enrolment enrolment_;
  std::vector<StudentFiles> rows_;
};

}  // namespace

std::vector<StudentFiles> identify_students(std::vector<StudentFiles> candidates,
                                            const GradeSheet* roster) {
  return StudentIdentifier(std::move(candidates), roster).finish();
}

}  // namespace fencepost::grade
