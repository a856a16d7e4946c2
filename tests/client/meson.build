# Tests of client. The scripted broker serves the tests of fencing too.
client_world = static_library('client_world', 'world.cc', override_options: unoptimised,
  dependencies: [client])

test('client', executable('client_test', files(
  'cluster_client_test.cc',
  'connection_test.cc',
  'fetch_session_test.cc',
  'group_member_test.cc',
  'group_membership_test.cc',
  'configuration_test.cc',
  'partition_reader_test.cc',
  'retry_test.cc',
  'sasl_test.cc',
  'tls_test.cc',
  'tcp_transport_test.cc',
  'transaction_admin_test.cc',
  'transactional_producer_test.cc',
  'transactional_session_test.cc',
  'visible_records_test.cc',
  'settings_test.cc',
  'token_source_test.cc',
  'fetcher_test.cc',
  'partitioner_test.cc',
  'lasting_conditions_test.cc',
  'dialer_test.cc',
  'tls_files_test.cc',
), override_options: unoptimised, link_with: [test_main, client_world],
  dependencies: [client, minibroker, certificates, simulated_cluster, catch2]), suite: ['libraries', 'quick'])

settings_page = executable('settings_page', 'settings_page.cc', override_options: unoptimised,
  dependencies: [client])
test('settings page', find_program('sh'),
  args: ['-c', '"$0" | diff -u "$1" -', settings_page, files('../../client/SETTINGS.md')],
  suite: 'quick')

test('client blocking', executable('blocking_test', files(
  'codec_threads_test.cc',
  'consumer_test.cc',
  'edge_test.cc',
  'exactly_once_session_test.cc',
  'process_limits_test.cc',
  'producer_test.cc',
), override_options: unoptimised, link_with: test_main,
  dependencies: [client_blocking, minibroker_server, catch2]), timeout: 240, suite: ['libraries', 'quick'])

client_threads = executable('threads', 'threads.cc', override_options: unoptimised,
  dependencies: [client_blocking])

test('client at exit', find_program('at_exit.py'), timeout: 120,
  args: [fencepost, executable('at_exit', 'at_exit.cc', override_options: unoptimised,
    dependencies: [client_blocking])])

executable('read_to_end', 'read_to_end.cc', override_options: unoptimised,
  dependencies: [client_blocking], build_by_default: false)

executable('differential_driver', 'differential/driver.cc', override_options: unoptimised,
  dependencies: [client_blocking, dependency('nlohmann_json')], build_by_default: false)

executable('releases_driver', 'releases/driver.cc', override_options: unoptimised,
  dependencies: [client_blocking], build_by_default: false)

client_simulation = executable('client_simulation', files(
  'simulation/actor.cc',
  'simulation/admins.cc',
  'simulation/backlog_run.cc',
  'simulation/consumers.cc',
  'simulation/liveness.cc',
  'simulation/main.cc',
  'simulation/plan.cc',
  'simulation/producers.cc',
  'simulation/real_run.cc',
  'simulation/relays.cc',
  'simulation/safety.cc',
  'simulation/simulated_run.cc',
  'simulation/tokens.cc',
  'simulation/transaction_loop.cc',
  'simulation/wire_watch.cc',
), override_options: hardly_optimised, dependencies: [simulated_clients])
test('client simulation of a start whose new topics delayed replication', client_simulation,
  args: ['seed=7705689', 'runs=1', 'faults=0'], timeout: 120)
foreach name, run : {
  'retries=0 and a request that was never sent': ['seed=41004161', 'faults=0'],
  'commits to a coordinator that has just restarted': ['seed=43007227', 'faults=0,5,8'],
  'an offset that a deposed leader finds out of range': ['seed=43007496'],
  'a transaction that expires while its topic is recreated': ['seed=44000598', 'faults=0,1,2,4'],
  'transactions to a topic that is recreated with fewer partitions': ['seed=44020333', 'faults=0,4'],
  'commits that each add one of 200 topics': ['seed=44015388', 'faults=0,2'],
  'a loop with small batches and a short delivery timeout': ['seed=596820807'],
  'a loop with small batches and a short transaction timeout': ['seed=44019143'],
  'an old record whose callback another thread runs': ['seed=786215810', 'faults=0,2,14'],
}
  test('client simulation of ' + name, client_simulation, args: run + ['runs=1'], timeout: 120,
    suite: 'libraries')
endforeach
foreach name, seed : {
  'waits to decompress': '300544360',
  'follows an overdraft': '700384',
}
  test('client simulation of a backlog whose partition ' + name, client_simulation,
    args: ['seed=' + seed, 'runs=1', 'faults=0', 'backlogs=1'], timeout: 120, suite: 'libraries')
endforeach
test('client simulation sample', client_simulation, args: ['seed=1', 'runs=20'], timeout: 400,
  suite: ['libraries', 'quick'])
if exhaustive
  test('client simulation', client_simulation, args: ['seed=1', 'runs=400'], timeout: 400,
    priority: 1)
endif
test('client simulation twice', client_simulation, timeout: 120,
  args: ['seed=2000', 'twice=1', exhaustive ? 'runs=40' : 'runs=2'])

test('client in virtual time', executable('virtual_time_test', files(
  'behaviours_test.cc',
  'billing_test.cc',
  'bound_transaction_test.cc',
  'commits_test.cc',
  'compression_test.cc',
  'defaults_test.cc',
  'error_reactions_test.cc',
  'deposed_coordinator_test.cc',
  'abort_test.cc',
  'operations_test.cc',
  'porting_test.cc',
  'resume_test.cc',
  'request_cost_test.cc',
  'service_test.cc',
  'simulation/tokens.cc',
  'transaction_loop_test.cc',
  'seek_test.cc',
  'unfinished_batch_test.cc',
), objects: optimized_objects, override_options: unoptimised, link_with: [test_main, client_world],
  dependencies: [simulated_clients, golden, catch2]), suite: 'quick', timeout: 600)

foreach example : ['session', 'consuming', 'loop']
  configure_file(input: '../../client/README.md', output: example + '_example.inc', capture: true,
    command: [find_program('extract_example'), '@INPUT@', example])
endforeach
test('manual examples', executable('manual_examples_test', 'manual_examples_test.cc',
  override_options: unoptimised, link_with: test_main, dependencies: [simulated_clients, catch2]),
  timeout: 400)

foreach loop, place : {
  'consuming': ['README', 'Consuming'],
  'own_transactions': ['README', 'Your own transaction loop'],
  'warm_up': ['TRANSACTIONS', 'Warm a cache'],
  'bad_records': ['TRANSACTIONS', 'Skipping a bad record'],
  'events': ['OPERATIONS', 'Event loops'],
  'producing': ['LIBRDKAFKA', 'From librdkafka'],
  'billing': ['SIMULATION', 'Testing your service'],
}
  configure_file(input: '../../client' / place[0] + '.md', output: loop + '_loop.inc',
    capture: true, command: [find_program('extract_loop'), '@INPUT@', place[1]])
endforeach
executable('manual_loops', 'manual_loops.cc', override_options: unoptimised,
  dependencies: [client_blocking])

reported_services = executable('reported_services', files(
  'services/errors.cc',
  'services/main.cc',
  'services/offsets.cc',
  'services/relays.cc',
), override_options: hardly_optimised, dependencies: [simulated_clients])
test('reported services', reported_services, timeout: 400,
  args: exhaustive ? ['searches=0', 'runs=4'] : ['searches=0', 'runs=2', 'only=dead-letter-unconfirmed'])
