#include "tools/course/grade/batch/class_marks.h"

#include <fmt/format.h>

#include <algorithm>

#include "protocol/base/text.h"
#include "tools/course/grade/batch/identity.h"
#include "tools/course/grade/grader.h"
#include "tools/course/grade/submitted_text.h"

namespace fencepost::grade {

namespace {

constexpr std::size_t answers_per_exercise_max = 10;

// One candidate for each id of a platform, and one for each other entry.
std::vector<StudentFiles> read_candidates(const ClassLayout& layout,
                                          const std::vector<NamedExercise>& exercises) {
  const ExerciseMatcher matcher(exercises);
  std::vector<StudentFiles> candidates;
  std::map<std::string, std::size_t> by_id;
  for (const ClassEntry& entry : layout.entries) {
    const StudentName& name = entry.student;
    const std::string key = fmt::format("{}/{}/{}", static_cast<int>(name.platform), name.id,
                                        name.platform == Platform::blackboard ? "" : name.name);
    const std::size_t index =
        name.id.empty() ? candidates.size() : by_id.emplace(key, candidates.size()).first->second;
    if (index == candidates.size()) candidates.push_back({name, {}, {}, entry.folder});
    candidates[index].entries.push_back(submitted_text(entry.hand_in.name));
    for (AnswerFile& file : read_answer_files(entry, exercises, matcher))
      candidates[index].files.push_back(std::move(file));
  }
  for (StudentFiles& it : candidates)
    if (it.files.empty())
      it.files.push_back({it.entries.front(),
                          "there is only this receipt; text typed into Blackboard is not graded"});
  return candidates;
}

bool is_nameless(const StudentFiles& row) {
  if (row.has_unreadable_name()) return true;
  if (row.is_folder() && row.entries.size() == 1) return false;
  return std::ranges::all_of(row.files, [](const AnswerFile& it) {
    return is_loose_answer(it) || name_words(it.signature).size() == 1;
  });
}

class ClassMarker {
 public:
  ClassMarker(const std::vector<NamedExercise>& exercises, const ClassOptions& options)
      : exercises_(exercises), options_(options) {}

  void add_student(const StudentFiles& row) {
    students_.push_back({{row.student,
                          row.entries,
                          row.signatures(),
                          {},
                          row.warnings,
                          {},
                          row.split_from,
                          is_nameless(row)}});
    for (const AnswerFile& file : row.files) add_file(students_.back(), file);
  }

  Result<ClassMarks> mark() {
    const auto keep = [this](std::size_t, const Json& verdict) { verdicts_.push_back(verdict); };
    const Result<void> graded =
        grade_in_processes(jobs_, options_.limits, options_.processes_max, keep);
    if (!graded) {
      const Exercise* faulty = jobs_[verdicts_.size()].exercise;
      const auto named = std::ranges::find(exercises_, faulty,
                                           [](const NamedExercise& it) { return &it.exercise; });
      return invalid_argument(named->name + ": " + graded.error().text);
    }
    ClassMarks marks;
    for (const NamedExercise& it : exercises_) {
      marks.exercises.push_back(it.name);
      marks.titles[it.name] = trimmed(it.exercise.title);
    }
    for (const std::string& name : column_names())
      marks.columns.emplace_back(name, score_max(exercises_[index_of(name).value()].exercise));
    for (Student& student : students_) {
      for (const auto& [index, answers] : student.answers)
        count_best(student.marks, exercises_[index].name, answers);
      if (student.marks.signatures.size() > 1)
        student.marks.problems.push_back("the files carry different names: " +
                                         join(student.marks.signatures, ", "));
      marks.students.push_back(std::move(student.marks));
    }
    note_wrong_set(marks);
    const auto is_partial = [&marks](const StudentMarks& it) {
      return it.results.size() < marks.columns.size();
    };
    const bool is_uneven = marks.students.size() > 1 && marks.columns.size() > 1 &&
                           std::ranges::any_of(marks.students, is_partial);
    if (options_.counted.empty() && (is_uneven || options_.roster != nullptr))
      marks.notes.emplace_back(
          "Every exercise that somebody answered counts. To fix the maximum, name the exercises or "
          "a set, as in: fencepost grade relay-lab --class FOLDER");
    return marks;
  }

 private:
  struct Answer {
    std::string path;
    std::size_t job = 0;
  };
  struct Student {
    StudentMarks marks;
    std::map<std::size_t, std::vector<Answer>> answers = {};  // by exercise
    std::set<std::string> uncounted = {};                     // the other exercises with an answer
  };

  static void report(Student& student, const std::string& path, const std::string& reason) {
    student.marks.problems.push_back(path + ": " + reason);
  }

  // A class that did another lab would otherwise get low marks without a word.
  void note_wrong_set(ClassMarks& marks) const {
    const auto count = static_cast<std::size_t>(std::ranges::count_if(
        students_, [](const Student& it) { return it.uncounted.size() > it.answers.size(); }));
    const auto is_complete = [&marks](const Student& it) {
      return it.answers.size() == marks.columns.size();
    };
    if (2 * count > students_.size() && std::ranges::none_of(students_, is_complete))
      marks.notes.push_back(fmt::format(
          "Most answers in {} of {} hand-ins are to exercises that do not count. Is this the right "
          "set? `fencepost labs --exercises` lists the sets.",
          count, students_.size()));
  }

  [[nodiscard]] std::optional<std::size_t> index_of(const std::string& name) const {
    const auto found = std::ranges::find(exercises_, name, &NamedExercise::name);
    if (found == exercises_.end()) return std::nullopt;
    return static_cast<std::size_t>(found - exercises_.begin());
  }

  [[nodiscard]] bool is_counted(const std::string& name) const {
    return options_.counted.empty() || std::ranges::count(options_.counted, name) != 0;
  }

  void add_file(Student& student, const AnswerFile& file) {
    const std::string& path = file.path;
    if (!file.problem.empty()) {
      report(student, path, file.problem);
      return student.marks.unread.push_back(student.marks.problems.back());
    }
    if (file.answers.empty()) report(student, path, "the work file has no answers");
    // A work file holds all that the student has tried, so other exercises are no problem.
    const bool has_counted =
        std::ranges::any_of(file.answers, [this](const auto& it) { return is_counted(it.first); });
    std::vector<std::string> unknown;
    for (const auto& [name, submission] : file.answers) {
      if (!is_counted(name)) student.uncounted.insert(name);
      if (has_counted && !is_counted(name)) continue;
      if (const std::optional<std::size_t> exercise = index_of(name))
        add_answer(student, *exercise, path, submission);
      else
        unknown.push_back(name);
    }
    if (!unknown.empty())
      report(student, path, "add these exercises with --exercises: " + join(unknown, ", "));
  }

  void add_answer(Student& student, std::size_t exercise, const std::string& path,
                  const std::string& text) {
    const std::string& name = exercises_[exercise].name;
    if (!is_counted(name)) return report(student, path, "not counted, because it answers " + name);
    std::vector<Answer>& answers = student.answers[exercise];
    if (answers.size() == answers_per_exercise_max)
      return report(student, path, "not graded: there are more than 10 answers to " + name);
    // Many students hand in the same text.
    const auto [job, is_new] = job_numbers_.try_emplace({exercise, text}, jobs_.size());
    if (is_new) jobs_.push_back({&exercises_[exercise].exercise, text});
    if (std::ranges::count(answers, job->second, &Answer::job) == 0)
      answers.push_back({path, job->second});
  }

  [[nodiscard]] std::vector<std::string> column_names() const {
    if (!options_.counted.empty()) return options_.counted;
    std::vector<std::string> names;
    for (std::size_t i = 0; i < exercises_.size(); ++i) {
      const auto has_answer = [i](const Student& it) { return it.answers.contains(i); };
      if (exercises_[i].is_given || std::ranges::any_of(students_, has_answer))
        names.push_back(exercises_[i].name);
    }
    return names;
  }

  // Students can check their answers before they hand in, so the best of several is no advantage.
  void count_best(StudentMarks& marks, const std::string& exercise,
                  const std::vector<Answer>& answers) const {
    const auto rank = [this](const Answer& it) {
      return std::pair(verdicts_[it.job].value("score", 0),
                       verdicts_[it.job].at("status") != "invalid");
    };
    const Answer& best = *std::ranges::max_element(answers, {}, rank);
    Json& result = marks.results[exercise] = {{"submission", best.path}, {"exercise", exercise}};
    result.update(verdicts_[best.job]);
    std::vector<std::string> others;
    for (const Answer& it : answers) {
      if (&it != &best) others.push_back(it.path);
      const Json& verdict = verdicts_[it.job];
      if (verdict.at("status") == "invalid" || verdict.at("status") == "limit")
        marks.problems.push_back(fmt::format("{}: cannot be graded as {}: {}", it.path, exercise,
                                             verdict.at("findings").at(0).value("message", "")));
    }
    if (!others.empty())
      marks.problems.push_back(fmt::format("{} has {} answers; the best counts: {}, and not {}",
                                           exercise, answers.size(), best.path,
                                           join(others, ", ")));
  }

  const std::vector<NamedExercise>& exercises_;
  const ClassOptions& options_;
  std::vector<Student> students_;
  std::vector<GradingJob> jobs_;
  std::map<std::pair<std::size_t, std::string>, std::size_t> job_numbers_;
  std::vector<Json> verdicts_;
};

}  // namespace

std::size_t StudentMarks::total() const {
  std::size_t sum = 0;
  for (const auto& [exercise, result] : results) sum += result.at("score").get<std::size_t>();
  return sum;
}

std::size_t ClassMarks::total_max() const {
  std::size_t sum = 0;
  for (const auto& [exercise, points] : columns) sum += points;
  return sum;
}

Result<ClassMarks> mark_class(const ClassLayout& layout,
                              const std::vector<NamedExercise>& exercises,
                              const ClassOptions& options) {
  std::vector<StudentFiles> rows = read_candidates(layout, exercises);
  if (!options.is_one_hand_in)
    rows = identify_students(std::move(rows), options.roster);
  else if (const std::optional<std::string> why = why_several_students(rows.front()))
    rows.front().warnings.push_back("marked as one student, although " + *why +
                                    "; mark a class with --class");
  ClassMarker marker(exercises, options);
  for (const StudentFiles& row : rows) marker.add_student(row);
  Result<ClassMarks> marks = marker.mark();
  if (marks) marks->notes.insert(marks->notes.begin(), layout.notes.begin(), layout.notes.end());
  return marks;
}

}  // namespace fencepost::grade
