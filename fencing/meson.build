# The single-writer library.
fencing_lib = static_library('fencing', files(
  'generation_fence.cc',
  'offset_ledger.cc',
  'partition_owner.cc',
  'recover_snapshots.cc',
  'snapshot_writer.cc',
  'stored_positions.cc',
  'takeover.cc',
  'topic_check.cc',
  'processor.cc',
  'processor/async_processor.cc',
  'processor/fenced_store.cc',
  'processor/partition_task.cc',
  'processor/plain_store.cc',
  'processor/settings.cc',
  'processor/state_store.cc',
  'processor/state_table.cc',
), dependencies: [client])
fencing = declare_dependency(link_with: fencing_lib, dependencies: [client])

# The fold of `fencepost worker`.
fencing_example_lib = static_library('fencing_example', files(
  'example/adapters.cc',
  'example/tally.cc',
), dependencies: [fencing])
fencing_example = declare_dependency(link_with: fencing_example_lib, dependencies: [fencing])

fencing_installed = custom_target(output: 'libfencepost-fencing.a',
  input: [fencing_lib, fencing_example_lib], kwargs: installed_archive)

fencing_service = executable('service', 'example/service.cc', dependencies: [fencing])
