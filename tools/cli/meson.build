# What the commands share. cluster_command.cc and topics.cc are compiled with other sources that
# include CLI11, which is slow to parse.
cli_dependencies = [protocol, dependency('fmt'), dependency('nlohmann_json')]
cli = declare_dependency(dependencies: cli_dependencies,
  link_with: static_library('cli', 'prometheus_text.cc', 'read_input.cc', 'scalars.cc', 'table.cc',
    'terminal.cc',
    dependencies: cli_dependencies, override_options: hardly_optimised))
