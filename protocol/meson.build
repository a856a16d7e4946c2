protocol_sources = files(
  'annotation.cc',
  'base/base64.cc',
  'base/bytes.cc',
  'base/check.cc',
  'base/nearest.cc',
  'base/result.cc',
  'base/utf8.cc',
  'base/uuid.cc',
  'codec_annotate.cc',
  'codec_decode.cc',
  'codec_describe.cc',
  'codec_encode.cc',
  'codec_json.cc',
  'codec_message.cc',
  'codec_walk.cc',
  'error_code.cc',
  'frames.cc',
  'json.cc',
  'reader.cc',
  'sasl/scram.cc',
  'sasl/scram_messages.cc',
  'tls/context.cc',
  'tls/distinguished_name.cc',
  'tls/session.cc',
  'writer.cc',
)

# Constant tables, and the small functions that forward to the codec. One .cc per API key.
table_sources = files('api.cc', 'catalog.cc')
foreach message : [
  'add_offsets_to_txn',
  'add_partitions_to_txn',
  'alter_configs',
  'alter_partition_reassignments',
  'alter_replica_log_dirs',
  'alter_client_quotas',
  'alter_user_scram_credentials',
  'api_versions',
  'consumer_group_describe',
  'consumer_group_heartbeat',
  'create_acls',
  'create_partitions',
  'create_topics',
  'delete_acls',
  'delete_groups',
  'delete_records',
  'delete_topics',
  'describe_acls',
  'describe_cluster',
  'describe_configs',
  'describe_groups',
  'describe_log_dirs',
  'describe_producers',
  'describe_quorum',
  'describe_topic_partitions',
  'describe_transactions',
  'describe_client_quotas',
  'describe_user_scram_credentials',
  'elect_leaders',
  'end_txn',
  'fetch',
  'find_coordinator',
  'headers',
  'heartbeat',
  'incremental_alter_configs',
  'init_producer_id',
  'join_group',
  'leave_group',
  'list_config_resources',
  'list_groups',
  'list_offsets',
  'list_partition_reassignments',
  'list_transactions',
  'metadata',
  'offset_commit',
  'offset_delete',
  'offset_fetch',
  'offset_for_leader_epoch',
  'produce',
  'sasl_authenticate',
  'sasl_handshake',
  'sync_group',
  'txn_offset_commit',
  'update_features',
  'write_txn_markers',
]
  table_sources += files('messages/' + message + '.cc')
endforeach

foreach records : [
  'broker_registration_log',
  'consumer_group_log',
  'consumer_protocol',
  'control_records',
  'controller_log',
  'group_log',
  'metadata_log',
  'quorum_log',
  'security_log',
  'transaction_log',
]
  table_sources += files('records/' + records + '.cc')
endforeach

foreach records : [
  'compression',
  'control_batch',
  'record_batch',
  'record_batch_annotation',
  'record_batch_builder',
  'record_iterator',
  'segment_files',
  'snappy_frames',
]
  protocol_sources += files('records/' + records + '.cc')
endforeach

protocol_sources += files('base/terminal_text.cc', 'coordinator_partition.cc')
protocol_sources += files('tls/algorithms.cc')

protocol_dependencies = [
  dependency('nlohmann_json'),
  dependency('libcrypto'),
  dependency('libisal'),
  dependency('liblz4'),
  dependency('libssl'),
  dependency('libzstd'),
  dependency('snappy'),
  dependency('zlib'),
]
message_tables = static_library('message_tables', table_sources, include_directories: root,
  override_options: hardly_optimised, cpp_args: fuzzed + inlined, dependencies: protocol_dependencies)

protocol_lib = static_library('protocol', protocol_sources,
  objects: message_tables.extract_all_objects(recursive: false), include_directories: root,
  override_options: one_unit, cpp_args: fuzzed + inlined, dependencies: protocol_dependencies)
protocol = declare_dependency(link_with: protocol_lib, include_directories: root)
