scenario_sources += files(
  'answer_text.cc',
  'request_text.cc',
  'report.cc',
  'state_lines.cc',
)
