minibroker_sources += files(
  'broker_config_keys.cc',
  'config_values.cc',
  'configuration.cc',
  'defects.cc',
  'described_config.cc',
  'security_configuration.cc',
  'topic_config_keys.cc',
  'topic_configuration.cc',
)
