# The scenario files inside the program.
built_in_source = custom_target(output: 'built_in.cc', depfile: 'built_in.d',
  command: [find_program('embed'), meson.project_source_root() / 'scenarios', '@OUTPUT@', '@DEPFILE@'])
labs_sources = [built_in_source, files('copy.cc', 'lookup.cc')]
labs = declare_dependency(link_with: static_library('labs', labs_sources,
  dependencies: [cli], override_options: hardly_optimised))
