# `fencepost course`, with its pages inside the program.
course_assets = custom_target(output: 'assets.cc', depfile: 'assets.d',
  command: [find_program('python3'), '-B', files('site/embed_assets.py'), '@OUTPUT@', '@DEPFILE@'])
command_parts_sources += [course_assets, files('content.cc', 'engine_process.cc', 'web_server.cc')]
