scenario_sources += files(
  'actor.cc',
  'admin_verbs.cc',
  'cluster_steps.cc',
  'consumer_verbs.cc',
  'group_verbs.cc',
  'offset_calls.cc',
  'operator_verbs.cc',
  'processor_verbs.cc',
  'producer_verbs.cc',
  'read_verbs.cc',
  'reader_mistakes.cc',
  'request_verb.cc',
)
