# `fencepost check`: its parts, then the command. tests/long/check has the complete checks.
test('check parts', executable('check_test', 'judge_test.cc', 'plan_test.cc',
  override_options: unoptimised, link_with: test_main, dependencies: [check, catch2]))
test('check command', find_program('command.py'), args: [fencepost], timeout: 400, priority: 1)
