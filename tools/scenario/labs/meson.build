# The scenario files inside the program.
built_in_source = custom_target(output: 'built_in.cc', depfile: 'built_in.d',
  command: [find_program('embed'), meson.project_source_root() / 'scenarios', '@OUTPUT@', '@DEPFILE@'])
built_in_lib = static_library('built_in', built_in_source, include_directories: root,
  override_options: no_unity)
labs_sources = files('copy.cc', 'lookup.cc')
labs = declare_dependency(link_with: static_library('labs', labs_sources, link_with: built_in_lib,
  dependencies: [cli], override_options: hardly_optimised))
