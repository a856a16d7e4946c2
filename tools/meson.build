# The fencepost command; the program itself is at the root of the build.

# A third of all there is to compile, and nothing that takes long itself: what explores spends its time
# in the broker.
hardly_optimised = get_option('optimization') == '3' ? ['optimization=1'] : []

subdir('simulation')

scenario_sources = files(
  'scenario/run/actor.cc',
  'scenario/verbs/admin_verbs.cc',
  'scenario/run/answer.cc',
  'scenario/report/answer_text.cc',
  'scenario/parse/check_steps.cc',
  'scenario/run/cluster_state.cc',
  'scenario/verbs/cluster_steps.cc',
  'scenario/verbs/consumer_verbs.cc',
  'scenario/parse/document.cc',
  'scenario/engine.cc',
  'explore/choice.cc',
  'explore/counterexample.cc',
  'explore/cut_table.cc',
  'explore/execution.cc',
  'explore/explorer.cc',
  'explore/jobs.cc',
  'explore/program.cc',
  'explore/samples.cc',
  'explore/progress.cc',
  'explore/search.cc',
  'explore/shared_states.cc',
  'explore/shares.cc',
  'explore/state_digest.cc',
  'scenario/verbs/group_verbs.cc',
  'scenario/run/observed_transport.cc',
  'scenario/parse/parse_explore.cc',
  'scenario/parse/parse_header.cc',
  'scenario/parse/parse_steps.cc',
  'scenario/parser.cc',
  'scenario/verbs/producer_verbs.cc',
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
  'scenario/verbs/read_verbs.cc',
  'scenario/verbs/reader_mistakes.cc',
  'scenario/run/real_world.cc',
  'scenario/report/request_text.cc',
  'scenario/report/report.cc',
  'scenario/parse/schema.cc',
  'scenario/parse/settings.cc',
  'scenario/run/stage.cc',
  'scenario/report/state_lines.cc',
  'scenario/parse/values.cc',
  'scenario/parse/words.cc',
  'scenario/verbs/processor_verbs.cc',
)
scenario_dependencies = [minibroker_server, client, fencing, simulation, dependency('fmt'), dependency('yaml-cpp'),
  dependency('nlohmann_json')]
# The tables have names of their own for the types of arguments.
verbs_lib = static_library('verbs', 'scenario/verbs/actor_verb_table.cc', 'scenario/verbs/verbs.cc',
  'scenario/verbs/world_verb_table.cc', dependencies: scenario_dependencies)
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
  'commands/cluster_command.cc',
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
  link_with: static_library('tables', 'commands/table.cc', 'txn/tables.cc', dependencies: tables_dependencies))

tools_sources = files(
  'commands/api.cc',
  'commands/decode.cc',
  'commands/encode.cc',
  'commands/bench.cc',
  'bench/measurements.cc',
  'bench/experiments.cc',
  'commands/explore.cc',
  'commands/conform.cc',
  'commands/explore_table.cc',
  'main.cc',
  'commands/probe.cc',
  'commands/recover.cc',
  'commands/run.cc',
  'commands/scenario_files.cc',
  'commands/security_options.cc',
  'commands/serve.cc',
  'commands/topics.cc',
  'commands/torture.cc',
  'torture/proxy.cc',
  'torture/topics.cc',
  'commands/txn.cc',
  'txn/commands.cc',
  'commands/worker.cc',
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
  'commands/labs.cc',
)
tools_dependencies = [client, fencing_example, torture_parts, minibroker_server, conform, labs, page, scenario, tables, wire, dependency('fmt'), dependency('CLI11')]
