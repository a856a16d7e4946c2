command_parts_sources += files(
  'edit_rules.cc',
  'exercise.cc',
  'grader.cc',
  'playthrough.cc',
  'predict.cc',
  'repair.cc',
  'scenario_runs.cc',
  'submitted_text.cc',
  'verdict.cc',
  'yaml_text.cc',
)

# What needs files and processes, and so stays out of the WebAssembly build.
command_parts_sources += files(
  'batch/class_marks.cc',
  'batch/class_report.cc',
  'batch/exercise_folder.cc',
  'batch/exercise_matcher.cc',
  'batch/grading_process.cc',
  'batch/hand_in.cc',
  'batch/partial_solutions.cc',
  'batch/student_name.cc',
  'batch/submission_list.cc',
  'batch/work_file.cc',
  'batch/zip_archive.cc',
)
