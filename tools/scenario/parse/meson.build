scenario_sources += files(
  'check_steps.cc',
  'document.cc',
  'parse_explore.cc',
  'parse_header.cc',
  'parse_steps.cc',
  'schema.cc',
  'settings.cc',
  'values.cc',
  'words.cc',
  'parse_blocks.cc',
  'parse_relay.cc',
  'parse_teaching.cc',
)
