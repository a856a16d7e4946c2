minibroker_sources = files(
  'broker/broker.cc',
  'config/broker_config_keys.cc',
  'broker/broker_lifecycle.cc',
  'broker/broker_replication.cc',
  'broker/broker_requests.cc',
  'broker/broker_settle.cc',
  'cluster.cc',
  'config/config_values.cc',
  'config/configuration.cc',
  'controller/controller.cc',
  'controller/controller_configuration.cc',
  'controller/controller_elections.cc',
  'config/defects.cc',
  'config/described_config.cc',
  'era.cc',
  'handlers/error_answers.cc',
  'broker/internal_topics.cc',
  'broker/java_hash.cc',
  'broker/log_errors.cc',
  'broker/log_maintenance.cc',
  'sim/message_facts.cc',
  'controller/metadata_image.cc',
  'broker/replicas.cc',
  'config/security_configuration.cc',
  'config/topic_config_keys.cc',
  'config/topic_configuration.cc',
  'sim/world.cc',
  'sim/world_messages.cc',
  'sim/world_nodes.cc',
)
subdir('disk')
subdir('log')
subdir('transaction')
subdir('group')
subdir('handlers')
subdir('quota')
subdir('security')
subdir('sim')

# Patterns of subscriptions, and the hash that consumer groups keep of their topics.
minibroker_dependencies = [protocol, dependency('re2'), dependency('libxxhash')]
minibroker_lib = static_library('minibroker', minibroker_sources,
  dependencies: minibroker_dependencies)
minibroker = declare_dependency(link_with: minibroker_lib, dependencies: [protocol])
subdir('server')
