# `run --bootstrap`: a run on a cluster that belongs to somebody else.
scenario_sources += files(
  'cluster_fit.cc',
  'cluster_offer.cc',
  'cluster_survey.cc',
  'coordinator_search.cc',
  'guest_cleanup.cc',
  'guest_faults.cc',
  'guest_ledger.cc',
  'guest_plan.cc',
  'guest_topics.cc',
  'guest_transport.cc',
  'guest_world.cc',
  'transaction_pace.cc',
)
