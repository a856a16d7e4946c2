# The single-writer library.
meson.get_compiler('cpp').has_header('tsl/robin_set.h', required: true)  # Debian: robin-map-dev
fencing_sources = files(
  'async_processor.cc',
  'deployment_log.cc',
  'generation_fence.cc',
  'offset_ledger.cc',
  'partition_owner.cc',
  'recover_snapshots.cc',
  'snapshot_writer.cc',
  'stored_positions.cc',
  'takeover.cc',
  'takeover_rule.cc',
  'reset_advice.cc',
  'topic_check.cc',
  'deployment/change.cc',
  'deployment/deployment.cc',
  'deployment/shape.cc',
  'deployment/survey.cc',
  'deployment/topology_runner.cc',
  'deployment/topology_topics.cc',
  'deployment/unconnected_stages.cc',
  'health/clock_watch.cc',
  'health/events.cc',
  'health/partition_reporter.cc',
  'health/status.cc',
  'health/status_board.cc',
  'health/upstream_watch.cc',
  'partition/count_rule.cc',
  'partition/count_search.cc',
  'partition/deployment_watch.cc',
  'partition/downstream_watch.cc',
  'partition/fenced_store.cc',
  'partition/flush_builder.cc',
  'partition/flush_failures.cc',
  'partition/flush_schedule.cc',
  'partition/group_progress.cc',
  'partition/input_watch.cc',
  'partition/lost_input.cc',
  'partition/partition_flush.cc',
  'partition/partition_folder.cc',
  'partition/partition_input.cc',
  'partition/partition_job.cc',
  'partition/partition_recovery.cc',
  'partition/partition_task.cc',
  'partition/plain_store.cc',
  'partition/retention_watch.cc',
  'partition/state_store.cc',
  'partition/topic_growth.cc',
  'partition/topic_watch.cc',
  'partition/workers.cc',
  'runtime/memory_watch.cc',
  'runtime/policy_settings.cc',
  'runtime/processor.cc',
  'runtime/settings.cc',
  'runtime/test_driver.cc',
  'runtime/topology.cc',
  'runtime/topology_driver.cc',
  'runtime/worker_threads.cc',
  'stages/stage_gate.cc',
  'stages/waiting_records.cc',
  'state/flush_limits.cc',
  'state/state_table.cc',
  'steps/bad_steps.cc',
  'steps/key_placement.cc',
  'steps/ruled_out_partitioners.cc',
  'steps/output_buffer.cc',
  'steps/refusals.cc',
  'steps/step_blame.cc',
  'steps/step_context.cc',
  'steps/step_runner.cc',
  'time/partition_time.cc',
  'time/waiting_range.cc',
  'time/watermarks.cc',
)
fencing_lib = static_library('fencing', fencing_sources,
  cpp_args: '-DXXH_INLINE_ALL', override_options: one_unit,
  dependencies: [client,
    dependency('libxxhash', version: oldest['libxxhash']).partial_dependency(compile_args: true)])
fencing = declare_dependency(link_with: fencing_lib, dependencies: [client])

# The fold of `fencepost worker`, and the queries that `fencepost torture --simulated` runs.
fencing_example_sources = files(
  'example/nexmark/batch.cc',
  'example/nexmark/events.cc',
  'example/nexmark/queries.cc',
  'example/tally.cc',
)
fencing_example_lib = static_library('fencing_example', fencing_example_sources,
  dependencies: [fencing], override_options: one_unit)
fencing_example = declare_dependency(link_with: fencing_example_lib, dependencies: [fencing])

fencing_installed = custom_target(output: 'libfencepost-fencing.a',
  input: [fencing_lib, fencing_example_lib], kwargs: installed_archive)

if not builds_program
  subdir_done()
endif
fencing_service = executable('service', 'example/service.cc', dependencies: [fencing])
fencing_orders = executable('orders', 'example/orders.cc', dependencies: [fencing])
fencing_sessions = executable('sessions', 'example/sessions.cc', dependencies: [fencing])
executable('prices', 'example/prices.cc', dependencies: [fencing])
executable('nexmark', 'example/nexmark/main.cc', dependencies: [fencing_example])
libpq = dependency('libpq', required: false)
if libpq.found()
  executable('postgres_copier', 'example/postgres.cc', dependencies: [fencing, libpq],
    override_options: hardly_optimised)
endif
