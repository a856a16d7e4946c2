scenario_sources += files(
  'broker_links.cc',
  'cluster_observer.cc',
  'cluster_state.cc',
  'coordinator_observer.cc',
  'direct_view.cc',
  'log_observer.cc',
  'offer.cc',
  'tracking.cc',
)
