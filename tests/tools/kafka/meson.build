# Tests of tools/real_cluster that need no Java. tests/long/real-clusters runs real brokers.
tools_tests += files('cluster_plan_test.cc', 'fault_router_test.cc', 'process_test.cc')
test('leftovers', find_program('leftovers'), args: fencepost, timeout: 300, suite: 'quick')
