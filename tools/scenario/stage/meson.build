scenario_sources += files(
  'stage.cc',
  'stepper.cc',
)
