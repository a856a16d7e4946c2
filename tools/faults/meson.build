# The TCP fault proxy, and the names of message faults.
faults_dependencies = [client, minibroker_server, dependency('threads')]
faults_sources = files('fault_proxy.cc', 'fault_router.cc', 'proxy.cc', 'socks5_server.cc',
  'vocabulary.cc')
faults = declare_dependency(dependencies: faults_dependencies,
  link_with: static_library('faults', faults_sources,
    dependencies: faults_dependencies, override_options: hardly_optimised))
