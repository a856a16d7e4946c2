minibroker_tests = files(
  'administration_test.cc',
  'cluster_test.cc',
  'config_keys_test.cc',
  'configuration_test.cc',
  'era_test.cc',
  'idle_partitions_test.cc',
  'shared_map_test.cc',
  'reading_test.cc',
  'reassignment_test.cc',
  'time_of_day_test.cc',
  'two_phase_commit_test.cc',
  'nodes_test.cc',
  'internal_topics_test.cc',
  'topics_test.cc',
)
subdir('disk')
subdir('log')
subdir('transaction')
subdir('group')
subdir('quota')
subdir('security')
subdir('share')

test('minibroker', executable('minibroker_test', minibroker_tests,
  override_options: unoptimised, link_with: test_main, dependencies: [minibroker, golden, catch2]),
  env: {'TEST_EXHAUSTIVE': '0'}, timeout: 120, suite: ['libraries', 'quick'])
# The address sanitizer counts allocations too.
if get_option('b_sanitize') == 'none'
  test('minibroker memory', executable('memory_test', files('../memory_use.cc', 'log/memory_test.cc'),
    override_options: unoptimised, link_with: test_main, dependencies: [minibroker, catch2]))
endif
subdir('server')
