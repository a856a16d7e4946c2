scenario_sources += files(
  'callback_runner.cc',
  'fair_run.cc',
  'host.cc',
  'instance.cc',
  'membership.cc',
  'state_key.cc',
  'workers.cc',
)
