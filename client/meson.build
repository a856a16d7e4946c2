# The client library: one coroutine code for the TCP and the simulated transport.
client_sources = files(
  'network/address.cc',
  'group/classic_membership.cc',
  'routing/cluster_client.cc',
  'routing/cluster_confirmation.cc',
  'routing/named_coordinator.cc',
  'settings/configuration.cc',
  'network/connection.cc',
  'group/consumer_membership.cc',
  'network/event.cc',
  'routing/explained.cc',
  'consumer/fetch_session.cc',
  'consumer/partition_reader.cc',
  'producer/produce_batch.cc',
  'producer/produce_pipeline.cc',
  'producer/producer_outcome.cc',
  'settings/properties.cc',
  'routing/response_error.cc',
  'routing/retry.cc',
  'network/sasl.cc',
  'network/system_clock.cc',
  'network/tcp_transport.cc',
  'admin/transaction_admin.cc',
  'producer/transactional_producer.cc',
  'producer/transactional_session.cc',
  'consumer/visible_records.cc',
  'group/consumer_member.cc',
  'group/group_member.cc',
  'group/group_membership.cc',
  'group/group_offsets.cc',
  'network/manual_clock.cc',
  'producer/produce_gate.cc',
  'group/range_assignor.cc',
  'consumer/reader.cc',
  'network/socks5.cc',
  'network/dialer.cc',
  'network/directory.cc',
  'routing/connections.cc',
  'group/sticky_assignor.cc',
)

subdir('admin')

# Settings and credentials.
client_sources += files(
  'network/background.cc',
  'network/bearer_token.cc',
  'network/resolver.cc',
  'network/login.cc',
  'network/token_command.cc',
  'network/token_endpoint.cc',
  'network/token_source.cc',
  'settings/jaas.cc',
  'settings/jks.cc',
  'settings/key_store.cc',
  'settings/key_table.cc',
  'settings/keys.cc',
  'settings/oauth_settings.cc',
  'settings/pkcs12.cc',
  'settings/providers.cc',
  'settings/readers.cc',
  'settings/sasl_settings.cc',
  'settings/settings.cc',
  'system/process_limits.cc',
  'system/stop_signals.cc',
  'text/text_file.cc',
  'settings/tls_settings.cc',
)

# Fetching by leader, and what else a client of many partitions needs.
client_sources += files(
  'consumer/fetch_cursor.cc',
  'consumer/fetch_quota.cc',
  'consumer/fetcher.cc',
  'consumer/fetcher_state.cc',
  'consumer/leader_fetch.cc',
  'consumer/leader_fetch_response.cc',
  'consumer/record_cursor.cc',
  'consumer/stream_buffer.cc',
  'producer/partitioner.cc',
  'routing/admin_requests.cc',
  'routing/cluster_warnings.cc',
  'routing/interruptions.cc',
  'routing/shared_metadata.cc',
  'routing/metadata_cache.cc',
  'routing/problem.cc',
  'consumer/offset_lister.cc',
  'group/offset_reader.cc',
  'group/offset_topics.cc',
  'network/connection_versions.cc',
  'producer/produce_results.cc',
  'consumer/leader_fetch_turns.cc',
  'settings/tls_files.cc',
  'producer/produce_encoding.cc',
)

client_lib = static_library('client', client_sources, override_options: one_unit,
  dependencies: [protocol, asio, dependency('cpp-httplib', version: oldest['cpp-httplib']),
    dependency('nlohmann_json'), dependency('re2'), dependency('zlib')])
client = declare_dependency(link_with: client_lib, dependencies: [protocol, asio])

# The blocking interface. It is a library of its own, because the program does not use it.
client_blocking_lib = static_library('client_blocking', files(
  'blocking/assignment.cc',
  'blocking/assignment_health.cc',
  'blocking/assignment_starts.cc',
  'blocking/batch_writer.cc',
  'blocking/committer.cc',
  'blocking/subscription.cc',
  'blocking/broker_watch.cc',
  'blocking/client_settings.cc',
  'blocking/logger.cc',
  'blocking/readiness.cc',
  'blocking/delivery.cc',
  'blocking/host.cc',
  'blocking/monitor.cc',
  'blocking/receiver.cc',
  'blocking/runtime.cc',
  'blocking/sender.cc',
  'blocking/statuses.cc',
  'blocking/topic_router.cc',
  'blocking/consumer.cc',
  'blocking/exactly_once_session.cc',
  'blocking/producer.cc',
  'blocking/admin.cc',
  'blocking/commit_queue.cc',
  'blocking/delivery_reports.cc',
  'blocking/receiver_commits.cc',
  'blocking/sender_records.cc',
  'blocking/topic_requests.cc',
  'blocking/unrouted_records.cc',
  'blocking/assignment_offsets.cc',
  'blocking/assignment_rewinds.cc',
  'blocking/bound_consumer.cc',
  'blocking/checkpoint.cc',
  'blocking/sender_offsets.cc',
  'blocking/loop_log.cc',
  'blocking/codec_threads.cc',
), cpp_args: inlined, override_options: one_unit, dependencies: [client, dependency('re2')])
client_blocking = declare_dependency(link_with: client_blocking_lib, dependencies: [client])

client_installed = custom_target(output: 'libfencepost-client.a',
  input: [protocol_lib, client_lib, client_blocking_lib, asio_lib], kwargs: installed_archive)

if not builds_program
  subdir_done()
endif
client_relay = executable('relay', 'example/relay.cc', dependencies: [client_blocking])
executable('ten_records', 'example/ten_records.cc', dependencies: [client_blocking])
executable('totals', 'example/totals.cc', dependencies: [client_blocking])
