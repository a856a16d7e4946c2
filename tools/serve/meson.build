tools_sources += files(
  'broker_properties.cc',
  'broker_values.cc',
  'cluster_warnings.cc',
  'configured_listeners.cc',
  'configured_security.cc',
  'configured_topics.cc',
  'health_check.cc',
  'own_address.cc',
)
