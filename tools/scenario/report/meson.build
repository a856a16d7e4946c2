scenario_sources += files(
  'cluster_watch.cc',
  'observed_watch.cc',
  'report.cc',
  'state_lines.cc',
  'state_tracker.cc',
  'step_json.cc',
  'step_text.cc',
)
subdir('timeline')
