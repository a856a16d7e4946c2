scenario_sources += files(
  'actor.cc',
  'answer.cc',
  'cluster_state.cc',
  'observed_transport.cc',
  'stage.cc',
  'world_choice.cc',
)
