# Child processes and temporary folders.
process_sources = files(
  'child_process.cc',
  'process_tree.cc',
  'scratch_directory.cc',
  'this_process.cc',
  'watchdog.cc',
  'write_stall.cc',
  'write_trap.cc',
)
process = declare_dependency(dependencies: [client],
  link_with: static_library('process', process_sources, dependencies: [protocol],
    override_options: hardly_optimised))
