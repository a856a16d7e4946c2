# The TCP fault proxy, and the names of message faults.
faults_dependencies = [client, minibroker_server, dependency('threads')]
faults = declare_dependency(dependencies: faults_dependencies,
  link_with: static_library('faults', 'fault_proxy.cc', 'fault_router.cc', 'proxy.cc',
    'socks5_server.cc', 'vocabulary.cc',
    dependencies: faults_dependencies, override_options: hardly_optimised))
