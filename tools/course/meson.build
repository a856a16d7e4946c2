# `fencepost course`, with its pages inside the program.
course_assets = custom_target(output: 'assets.cc', depfile: 'assets.d',
  command: [find_program('python3'), '-B', files('site/embed_assets.py'), '@OUTPUT@', '@DEPFILE@'])
course_assets_lib = static_library('course_assets', course_assets, include_directories: root,
  override_options: no_unity)
command_parts_sources += files('content.cc', 'engine_process.cc', 'web_server.cc')
