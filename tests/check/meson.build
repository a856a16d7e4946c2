# `fencepost check`: its parts, then the command. tests/long/check has the complete checks.
test('check parts', executable('check_test', 'cause_test.cc', 'commits_test.cc', 'decide_test.cc',
  'dependency_test.cc', 'early_commits_test.cc',
  'java_options_test.cc', 'judge_test.cc', 'plan_test.cc', 'verdict_test.cc', 'wire_test.cc',
  'postcondition_test.cc', 'record_faults_test.cc',
  cpp_args: '-DPOSTCONDITIONS_PAGE="@0@"'.format(meson.project_source_root() / 'tools/check/POSTCONDITIONS.md'),
  override_options: unoptimised, link_with: test_main, dependencies: [command_parts, catch2]),
  timeout: 120, suite: 'quick')
# These cases need no other client.
test('check sample', find_program('command.py'),
  args: [fencepost, 'usage', 'never_connected', 'fence', exhaustive ? 'no_fence' : []],
  timeout: 400, priority: 1, suite: 'quick')
# All cases side by side are too slow under the sanitizers.
if get_option('b_sanitize') == 'none'
  test('check command', find_program('command.py'), args: fencepost, timeout: 400, priority: 1)
endif
program_cases = get_option('b_sanitize') == 'none' ? [] : ['usage', 'source']
test('check_programs', find_program('programs.py'), args: [fencepost, program_cases], timeout: 600,
  priority: 1, suite: 'campaigns')
test('check_production', find_program('production.py'), args: fencepost, timeout: 600,
  suite: 'campaigns')
test('check_comparisons', find_program('comparisons.py'), args: fencepost, timeout: 600,
  suite: 'campaigns')
