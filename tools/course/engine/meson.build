command_parts_sources += files('engine.cc', 'request.cc', 'responses.cc')
