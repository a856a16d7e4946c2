scenario_sources += files(
  'actor.cc',
  'answer.cc',
  'cluster_state.cc',
  'matching.cc',
  'naming.cc',
  'observed_transport.cc',
  'setting_notes.cc',
  'stage.cc',
  'world_choice.cc',
)
