# Throw-away real Kafka clusters.
real_cluster_sources = files(
  'admin_channel.cc',
  'distribution.cc',
  'java_command.cc',
  'kafka_world.cc',
  'launcher.cc',
  'local_cluster.cc',
  'log_files.cc',
  'node_config.cc',
  'placement.cc',
  'real_faults.cc',
  'real_world.cc',
  'settler.cc',
)
real_cluster_dependencies = [cli, faults, process, simulation]
