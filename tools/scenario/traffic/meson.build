scenario_sources += files(
  'answer_text.cc',
  'observed_transport.cc',
  'request_text.cc',
  'used_names.cc',
)
