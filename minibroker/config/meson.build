minibroker_sources += files(
  'broker_config_keys.cc',
  'config_values.cc',
  'configuration.cc',
  'group_settings.cc',
  'security_configuration.cc',
  'topic_config_keys.cc',
)
