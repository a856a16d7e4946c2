# The scenario files inside the program.
built_in_source = custom_target(output: 'built_in.cc', depfile: 'built_in.d',
  command: [find_program('embed'), meson.project_source_root() / 'scenarios', '@OUTPUT@', '@DEPFILE@'])
labs = declare_dependency(link_with: static_library('labs', built_in_source, 'copy.cc', 'lookup.cc',
  dependencies: [cli], override_options: hardly_optimised))
