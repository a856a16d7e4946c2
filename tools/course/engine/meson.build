engine_lib = static_library('engine', 'engine.cc', 'request.cc', 'responses.cc',
  dependencies: [grade], override_options: hardly_optimised)
engine = declare_dependency(link_with: engine_lib, dependencies: [grade])
