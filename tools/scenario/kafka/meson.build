scenario_sources += files(
  'cluster_plan.cc',
  'cluster_pool.cc',
  'failure_program.cc',
  'transcript.cc',
)
