# Targets for libFuzzer; tests/fuzz/run builds and runs them.
foreach target : ['batches', 'bodies', 'frames', 'json']
  executable('fuzz_' + target, target + '_fuzz.cc', 'picked_message.cc',
    cpp_args: fuzzed, link_args: '-fsanitize=fuzzer',
    link_with: message_types, dependencies: protocol, build_by_default: false)
endforeach

# These parsers are compiled again with coverage, and take precedence over their library's copy.
# Coverage in the whole library would slow down every sanitized test.
parsers = {
  'control': ['minibroker/server/control', ['access', 'api', 'checks', 'fault_routes', 'fields', 'world_routes']],
  'scenario': ['tools/scenario', ['language/document', 'parse/parse_explore', 'parse/parse_header', 'parse/parse_steps', 'parse/parser', 'language/values', '../cli/scalars']],
  'jaas': ['client/settings', ['jaas']],
  'jks': ['client/settings', ['jks']],
  'properties': ['client/settings', ['properties', '../../client/text/text_file']],
}
foreach target, parser : parsers
  parser_sources = []
  foreach name : parser[1]
    parser_sources += files('../..' / parser[0] / name + '.cc')
  endforeach
  executable('fuzz_' + target, target + '_fuzz.cc', 'duplicate_symbols.cc', parser_sources,
    cpp_args: fuzzed, link_args: ['-fsanitize=fuzzer', '-Wl,--allow-multiple-definition'],
    dependencies: scenario, build_by_default: false)
endforeach
