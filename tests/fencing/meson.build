owner_world = static_library('owner_world', 'owner_world.cc', override_options: unoptimised,
  dependencies: [fencing, simulated_cluster])

fencing_test = executable('fencing_test', files(
  'generation_fence_test.cc',
  'offset_ledger_test.cc',
  'partition_owner_test.cc',
  'recover_snapshots_test.cc',
  'snapshot_writer_test.cc',
  'worker_test.cc',
  'braced_arguments_test.cc',
  'deployment_test.cc',
  'idle_chain_test.cc',
  'processor_test.cc',
  'processor_bad_records_test.cc',
  'processor_checksum_test.cc',
  'processor_conditions_test.cc',
  'processor_context_test.cc',
  'processor_overlap_test.cc',
  'processor_refusals_test.cc',
  'processor_stages_test.cc',
  'processor_status_test.cc',
  'processor_threads_test.cc',
  'processor_time_test.cc',
  'stage_gate_test.cc',
  'state_table_test.cc',
  'test_driver_test.cc',
  'topology_test.cc',
  'waiting_records_test.cc',
  'simulation_test.cc',
  'deployment_record_test.cc',
  'processor_races_test.cc',
  'processor_position_test.cc',
  'takeover_rule_test.cc',
  'count_rule_test.cc',
  'processor_count_test.cc',
  'memory_watch_test.cc',
  'processor_availability_test.cc',
  'processor_retry_test.cc',
  'processor_placement_test.cc',
  'processor_retention_test.cc',
  'stop_signals_test.cc',
), objects: optimized_objects, override_options: unoptimised, link_with: [test_main, client_world, owner_world],
  dependencies: [fencing_example, process, simulated_cluster, catch2])
test('fencing', fencing_test, args: '~[simulation]~[availability]', timeout: 120, suite: 'quick')
test('fencing availability', fencing_test, args: '[availability]', timeout: 120)
# Under the sanitizers, all of them take ten minutes.
test('fencing sample', fencing_test, timeout: 120, suite: 'libraries',
  args: '[fencing]~[simulation],[races]~[simulation],[overlap]~[simulation],[threads]~[simulation]')

executable('threads', 'threads.cc', build_by_default: false, dependencies: [fencing_example])

test('simulation sample', fencepost, timeout: 400, priority: 1,
  args: ['torture', '--simulated', '--runs', '8'], suite: 'quick')
# These seeds have a chain, deployments and repairs, and the first repairs use the consumer protocol.
test('simulation twice', find_program('sh'), timeout: 400, args: ['-c',
  'one=$("$0" "$@") && two=$("$0" "$@" --jobs 2) && [ "$one" = "$two" ]',
  fencepost, 'torture', '--simulated', '--runs', '8'])
foreach name, seed : {
  'growth while the first state is being committed': '22274208',
  'growth after an accepted loss of all keys': '22277466',
  'a quota that lets only empty flushes commit': '22275701',
}
  test('simulation of ' + name, fencepost, timeout: 120,
    args: ['torture', '--simulated', '--runs', '1', '--seed', seed])
endforeach
if exhaustive
  test('simulation', fencepost, timeout: 400, priority: 1,
    args: ['torture', '--simulated', '--runs', '200'])
  test('fencing simulation', fencing_test, args: '[simulation]', timeout: 400)
endif

# What the single writer claims: on minibrokers in virtual time, and, by the same bodies, on the
# cluster that FENCEPOST_BOOTSTRAP names (tests/interop/single_writer).
fencing_claims = executable('fencing_claims', files(
  '../../tools/real_cluster/real_world.cc',
  'claims/claim_world.cc',
  'claims/ownership_test.cc',
  'claims/rebalance_test.cc',
  'claims/recovery_test.cc',
  'claims/writer_test.cc',
), override_options: unoptimised, link_with: [test_main, owner_world],
  dependencies: [fencing_example, simulated_cluster, catch2])
test('fencing_claims', fencing_claims, suite: ['libraries', 'quick'])
