# The fencepost command; the program itself is at the root of the build.

# A third of all there is to compile, and nothing that takes long itself: what explores spends its time
# in the broker.
hardly_optimised = get_option('optimization') == '3' ? ['optimization=1'] : []

subdir('simulation')

scenario_sources = files(
  'scenario/actor.cc',
  'scenario/admin_verbs.cc',
  'scenario/answer.cc',
  'scenario/answer_text.cc',
  'scenario/check_steps.cc',
  'scenario/cluster_state.cc',
  'scenario/cluster_steps.cc',
  'scenario/consumer_verbs.cc',
  'scenario/document.cc',
  'scenario/engine.cc',
  'scenario/explore/choice.cc',
  'scenario/explore/counterexample.cc',
  'scenario/explore/cut_table.cc',
  'scenario/explore/execution.cc',
  'scenario/explore/explorer.cc',
  'scenario/explore/jobs.cc',
  'scenario/explore/program.cc',
  'scenario/explore/samples.cc',
  'scenario/explore/progress.cc',
  'scenario/explore/search.cc',
  'scenario/explore/shared_states.cc',
  'scenario/explore/shares.cc',
  'scenario/explore/state_digest.cc',
  'scenario/group_verbs.cc',
  'scenario/observed_transport.cc',
  'scenario/parse_explore.cc',
  'scenario/parse_header.cc',
  'scenario/parse_steps.cc',
  'scenario/parser.cc',
  'scenario/producer_verbs.cc',
  'scenario/properties/aborted_records_stay_hidden.cc',
  'scenario/properties/all_or_nothing.cc',
  'scenario/properties/batches_are_in_sequence.cc',
  'scenario/properties/committed_offsets_never_lead_snapshots.cc',
  'scenario/properties/decisions_are_final.cc',
  'scenario/properties/everything_is_decided.cc',
  'scenario/properties/last_stable_offset_never_moves_back.cc',
  'scenario/properties/last_stable_offset_waits_for_open_transactions.cc',
  'scenario/properties/markers_come_once.cc',
  'scenario/properties/newest_snapshot_survives.cc',
  'scenario/properties/one_epoch_one_writer.cc',
  'scenario/properties/operations_are_linearizable.cc',
  'scenario/properties/owners_are_not_refused.cc',
  'scenario/properties/property.cc',
  'scenario/properties/recovery_is_complete.cc',
  'scenario/properties/snapshots.cc',
  'scenario/read_verbs.cc',
  'scenario/reader_mistakes.cc',
  'scenario/real_world.cc',
  'scenario/request_text.cc',
  'scenario/report.cc',
  'scenario/schema.cc',
  'scenario/settings.cc',
  'scenario/stage.cc',
  'scenario/state_lines.cc',
  'scenario/values.cc',
  'scenario/words.cc',
  'scenario/processor_verbs.cc',
)
scenario_dependencies = [minibroker_server, client, fencing, simulation, dependency('fmt'), dependency('yaml-cpp'),
  dependency('nlohmann_json')]
# The tables have names of their own for the types of arguments.
verbs_lib = static_library('verbs', 'scenario/actor_verb_table.cc', 'scenario/verbs.cc',
  'scenario/world_verb_table.cc', dependencies: scenario_dependencies)
scenario_lib = static_library('scenario', scenario_sources, link_with: verbs_lib,
  dependencies: scenario_dependencies, override_options: hardly_optimised)
scenario = declare_dependency(link_with: scenario_lib, dependencies: scenario_dependencies)

wire_sources = files(
  'wire/batch_json.cc',
  'wire/decode_bytes.cc',
  'wire/decode_file.cc',
  'wire/input.cc',
  'wire/json_layout.cc',
  'wire/lines.cc',
  'wire/message_lookup.cc',
  'wire/printer.cc',
  'wire/read_input.cc',
  'wire/decode_segment.cc',
  'wire/file_name.cc',
  'wire/text_files.cc',
)
wire_dependencies = [protocol, dependency('fmt'), dependency('nlohmann_json')]
wire_lib = static_library('wire', wire_sources, dependencies: wire_dependencies)
wire = declare_dependency(link_with: wire_lib, dependencies: wire_dependencies)

subdir('page')
subdir('labs')

torture_parts = declare_dependency(dependencies: [fencing_example],
  link_with: static_library('torture_parts', 'torture/claims.cc', 'torture/worker_process.cc',
    dependencies: [fencing_example]))

conform_sources = files(
  'cluster_command.cc',
  'conform/acquaintance.cc',
  'conform/as_scenario.cc',
  'conform/batch.cc',
  'conform/bindings.cc',
  'conform/bindings_shown.cc',
  'conform/clean_up.cc',
  'conform/complete.cc',
  'conform/generate.cc',
  'conform/generate_admin.cc',
  'conform/generate_consumers.cc',
  'conform/generate_groups.cc',
  'conform/generate_reads.cc',
  'conform/generate_transactions.cc',
  'conform/match.cc',
  'conform/opponent.cc',
  'conform/play.cc',
  'conform/player.cc',
  'conform/program.cc',
  'conform/shrink.cc',
  'conform/side.cc',
)
conform_dependencies = [scenario, dependency('CLI11')]
conform_lib = static_library('conform', conform_sources, dependencies: conform_dependencies,
  override_options: hardly_optimised)
conform = declare_dependency(link_with: conform_lib, dependencies: conform_dependencies)

tables_dependencies = [client, dependency('nlohmann_json')]
tables = declare_dependency(dependencies: tables_dependencies,
  link_with: static_library('tables', 'table.cc', 'txn/tables.cc', dependencies: tables_dependencies))

tools_sources = files(
  'api.cc',
  'decode.cc',
  'encode.cc',
  'bench.cc',
  'bench/measurements.cc',
  'bench/experiments.cc',
  'explore.cc',
  'conform.cc',
  'explore_table.cc',
  'main.cc',
  'probe.cc',
  'recover.cc',
  'run.cc',
  'scenario_files.cc',
  'security_options.cc',
  'serve.cc',
  'topics.cc',
  'torture.cc',
  'torture/proxy.cc',
  'torture/topics.cc',
  'txn.cc',
  'txn/commands.cc',
  'worker.cc',
  'txn/blocker_report.cc',
  'txn/end_on_partition.cc',
  'txn/fence.cc',
  'txn/find_hanging.cc',
  'txn/kafka_arguments.cc',
  'txn/prometheus.cc',
  'txn/running.cc',
  'txn/summaries.cc',
  'torture/options.cc',
  'torture/simulated.cc',
  'labs.cc',
)
tools_dependencies = [client, fencing_example, torture_parts, minibroker_server, conform, labs, page, scenario, tables, wire, dependency('fmt'), dependency('CLI11')]
