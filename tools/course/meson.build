# `fencepost course`, with its pages inside the program.
course_assets = custom_target(output: 'assets.cc', depfile: 'assets.d',
  command: [find_program('python3'), '-B', files('site/embed_assets.py'), '@OUTPUT@', '@DEPFILE@'])
course_lib = static_library('course', course_assets, 'content.cc', 'engine_process.cc', 'web_server.cc',
  cpp_args: get_option('b_sanitize') == 'none' ? [] : '-DFENCEPOST_SANITIZED',
  dependencies: [engine, grade_batch, httplib], override_options: hardly_optimised)
course = declare_dependency(link_with: course_lib)
