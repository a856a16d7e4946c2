# Throw-away real Kafka clusters.
real_kafka_sources = files(
  'admin_channel.cc',
  'cluster_plan.cc',
  'cluster_pool.cc',
  'failure_program.cc',
  'kafka_world.cc',
  'local_cluster.cc',
  'node_config.cc',
  'placement.cc',
  'process/child_process.cc',
  'process/distribution.cc',
  'process/launcher.cc',
  'process/log_files.cc',
  'process/scratch_directory.cc',
  'proxy/fault_proxy.cc',
  'proxy/fault_router.cc',
  'proxy/frame_socket.cc',
  'real_faults.cc',
  'settler.cc',
  'transcript.cc',
)
real_kafka_dependencies = [scenario, dependency('threads')]
real_kafka = declare_dependency(dependencies: real_kafka_dependencies,
  link_with: static_library('real_kafka', real_kafka_sources, dependencies: real_kafka_dependencies,
    override_options: hardly_optimised))
