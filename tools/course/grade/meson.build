grade_lib = static_library('grade', files(
  'edit_rules.cc',
  'exercise.cc',
  'grader.cc',
  'playthrough.cc',
  'predict.cc',
  'repair.cc',
  'scenario_runs.cc',
  'verdict.cc',
  'yaml_text.cc',
), dependencies: [scenario], override_options: hardly_optimised)
grade = declare_dependency(link_with: grade_lib, dependencies: [scenario])

# What needs files and processes, and so stays out of the WebAssembly build.
grade_batch_lib = static_library('grade_batch', files(
  'batch/class_report.cc',
  'batch/exercise_folder.cc',
  'batch/grading_process.cc',
), dependencies: [grade], override_options: hardly_optimised)
grade_batch = declare_dependency(link_with: grade_batch_lib, dependencies: [grade])
