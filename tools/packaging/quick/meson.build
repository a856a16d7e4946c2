# The units of `tools/demo --quick`. Without optimization, most of the compile time goes to headers
# and template instances, so libraries that use the same ones share a unit. The private names within
# a unit must be unique. The largest units come first.
quick_units = {
  'commands': command_parts_sources,
  'scenario': scenario_sources,
  'broker': protocol_sources + table_sources + minibroker_sources + minibroker_server_sources,
  'client': client_sources + fencing_sources + fencing_example_sources,
  'main': tools_sources + labs_sources + page_sources,
  'simulation': simulation_sources + faults_sources + verbs_sources + cli_sources + process_sources,
}
quick_dependencies = protocol_dependencies + minibroker_dependencies
quick_dependencies = declare_dependency(dependencies: [command_parts, quick_dependencies])
quick_dependencies = quick_dependencies.partial_dependency(compile_args: true, includes: true,
  link_args: true)
quick_libs = []
foreach name, sources : quick_units
  quick_libs += static_library('quick_' + name, sources, cpp_args: httplib_args,
    dependencies: quick_dependencies, override_options: ['unity=on', 'unity_size=1000'])
endforeach
