command_parts_sources += files(
  'edit_rules.cc',
  'exercise.cc',
  'grader.cc',
  'playthrough.cc',
  'predict.cc',
  'repair.cc',
  'scenario_runs.cc',
  'verdict.cc',
  'yaml_text.cc',
)

# What needs files and processes, and so stays out of the WebAssembly build.
command_parts_sources += files(
  'batch/class_report.cc',
  'batch/exercise_folder.cc',
  'batch/grading_process.cc',
)
