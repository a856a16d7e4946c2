# The fencepost command; the program itself is at the root of the build.

# The subfolders above simulation/ use the same templates, so they share three translation units:
# scenario_sources, command_parts_sources, and tools_sources with the flags. They are hardly
# optimised, because their time is spent in the broker and the client.

subdir('process')
subdir('cli')
subdir('faults')
subdir('simulation')
subdir('real_cluster')

scenario_sources = real_cluster_sources
subdir('scenario/language')
subdir('scenario/language/request')
subdir('scenario/properties')
subdir('scenario/parse')
subdir('scenario/traffic')
subdir('scenario/view')
subdir('scenario/verbs')
subdir('scenario/stage')
subdir('scenario/workers')
subdir('scenario/report')
subdir('scenario/guest')
subdir('scenario/verdict')
subdir('scenario/run')
subdir('scenario/explore')
subdir('scenario/kafka')
scenario_dependencies = [minibroker_server, client, fencing, real_cluster_dependencies,
  dependency('fmt'), dependency('yaml-cpp', version: oldest['yaml-cpp']),
  dependency('nlohmann_json'), dependency('re2')]
# The tables have names of their own for the types of arguments.
verbs_sources = files('scenario/language/actor_verb_table.cc', 'scenario/language/verbs.cc',
  'scenario/language/operator_verb_table.cc', 'scenario/language/processor_verb_table.cc',
  'scenario/language/worker_verb_table.cc', 'scenario/language/world_verb_table.cc')
verbs_lib = static_library('verbs', verbs_sources, dependencies: scenario_dependencies)
scenario_lib = static_library('scenario', scenario_sources, link_with: verbs_lib, cpp_args: cold,
  dependencies: scenario_dependencies, override_options: hardly_optimised)
scenario = declare_dependency(link_with: scenario_lib, dependencies: scenario_dependencies)

command_parts_sources = files(
  'cli/cluster_command.cc',
  'torture/claims.cc',
  'torture/output_claims.cc',
  'torture/worker_process.cc',
  'cli/topics.cc',
  'probe/abort_verdict.cc',
  'probe/aborted_tail.cc',
  'probe/aborting_producers.cc',
  'probe/blocker_report.cc',
  'probe/delivery_advice.cc',
  'probe/fitted_table.cc',
  'probe/reset_advice.cc',
  'txn/end_on_partition.cc',
  'probe/exporter/exporter_metrics.cc',
  'probe/exporter/group_memory.cc',
  'probe/exporter/group_sight.cc',
  'probe/exporter/invalid_offset.cc',
  'probe/exporter/loss_ledger.cc',
  'probe/exporter/partition_memory.cc',
  'probe/exporter/stall_limits.cc',
  'probe/exporter/state_file.cc',
  'txn/fence.cc',
  'probe/findings.cc',
  'probe/lag_report.cc',
  'probe/probe_metrics.cc',
  'txn/suggested_commands.cc',
  'txn/replica_report.cc',
  'probe/replica_verdict.cc',
  'probe/group_summary.cc',
  'txn/summaries.cc',
  'probe/group_check.cc',
  'probe/group_visibility.cc',
  'probe/group_watch.cc',
  'probe/name_filter.cc',
  'txn/tables.cc',
  'txn/two_phase.cc',
  'wire/batch_json.cc',
  'wire/code_names.cc',
  'wire/decode_bytes.cc',
  'wire/decode_file.cc',
  'wire/input.cc',
  'wire/json_layout.cc',
  'wire/lines.cc',
  'wire/message_lookup.cc',
  'wire/printer.cc',
  'wire/decode_segment.cc',
  'wire/file_name.cc',
  'wire/text_files.cc',
  'torture/audit.cc',
  'torture/evidence.cc',
  'torture/input.cc',
  'torture/input_claims.cc',
  'torture/outages.cc',
  'torture/setup.cc',
  'torture/topics.cc',
)

subdir('scenario/page')
subdir('scenario/labs')
subdir('course/grade')
subdir('course/engine')
subdir('course')
subdir('check')
subdir('conform')
command_parts_dependencies = [scenario, fencing_example, httplib,
  dependency('CLI11', version: oldest['CLI11']), dependency('libzip', version: oldest['libzip'])]
command_parts = declare_dependency(dependencies: command_parts_dependencies,
  link_with: static_library('command_parts', command_parts_sources, link_with: course_assets_lib,
    cpp_args: cold + (get_option('b_sanitize') == 'none' ? [] : ['-DFENCEPOST_SANITIZED']),
    dependencies: command_parts_dependencies, override_options: hardly_optimised))

meson.get_compiler('cpp').has_header('toml++/toml.h', required: true)  # Debian: libtomlplusplus-dev
tools_sources = []
subdir('serve')
tools_sources += files(
  'commands/api.cc',
  'commands/check.cc',
  'commands/decode.cc',
  'commands/encode.cc',
  'commands/bench.cc',
  'bench/measurements.cc',
  'bench/experiments.cc',
  'commands/explore.cc',
  'commands/conform.cc',
  'conform/failures.cc',
  'conform/run_cleaner.cc',
  'scenario/explore/report/explore_table.cc',
  'scenario/explore/report/progress.cc',
  'commands/grade.cc',
  'commands/course.cc',
  'main.cc',
  'commands/help.cc',
  'commands/options_file.cc',
  'commands/parse_arguments.cc',
  'commands/examples.cc',
  'commands/probe.cc',
  'commands/recover.cc',
  'commands/run.cc',
  'commands/run_guarantees.cc',
  'commands/run_junit.cc',
  'scenario/labs/scenario_files.cc',
  'serve/security_options.cc',
  'commands/serve.cc',
  'cli/cluster_flags.cc',
  'commands/torture.cc',
  'commands/txn.cc',
  'txn/change_commands.cc',
  'txn/commands.cc',
  'commands/worker.cc',
  'cli/status_server.cc',
  'processor/status_text.cc',
  'probe/exporter/exporter.cc',
  'txn/find_hanging.cc',
  'txn/kafka_arguments.cc',
  'txn/prometheus.cc',
  'txn/running.cc',
  'torture/join_chain.cc',
  'torture/options.cc',
  'torture/quota.cc',
  'torture/simulated.cc',
  'commands/labs.cc',
  'probe/group_report.cc',
  'probe/next_step.cc',
  'scenario/guest/guest_command.cc',
)
tools_dependencies = [command_parts, labs, page]
