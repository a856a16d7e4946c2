minibroker_sources += files(
  'broker.cc',
  'broker_lifecycle.cc',
  'broker_replication.cc',
  'broker_requests.cc',
  'broker_settle.cc',
  'internal_topics.cc',
  'java_hash.cc',
  'log_errors.cc',
  'log_maintenance.cc',
  'replicas.cc',
)
