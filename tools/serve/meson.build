tools_sources += files(
  'broker_properties.cc',
  'configured_listeners.cc',
  'configured_security.cc',
)
