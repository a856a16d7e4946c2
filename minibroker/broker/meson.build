minibroker_sources += files(
  'broker.cc',
  'broker_lifecycle.cc',
  'broker_notices.cc',
  'broker_replication.cc',
  'broker_requests.cc',
  'broker_settle.cc',
  'log_maintenance.cc',
  'replicas.cc',
  'broker_share_calls.cc',
  'shares.cc',
  'broker_verification.cc',
  'waiting_fetches.cc',
)
