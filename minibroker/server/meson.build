# The TCP front door; the only part of the broker that does I/O.
httplib = dependency('cpp-httplib')
# control/bounded_http.cc overrides parts of the library that later versions declare differently.
httplib_args = httplib.version().version_compare('<0.15') ? ['-DFENCEPOST_WRAPS_HTTP_STREAM'] : []
minibroker_server_lib = static_library('minibroker_server', files(
    'connection.cc',
    'connection_limits.cc',
    'control/api.cc',
    'control/fault_routes.cc',
    'control/fields.cc',
    'control/http.cc',
    'control/state_json.cc',
    'control/state_routes.cc',
    'control/world_routes.cc',
    'data_directory.cc',
    'file_storage.cc',
    'frame_reader.cc',
    'listener.cc',
    'saver.cc',
    'server.cc',
    'write_queue.cc',
    'file_role.cc',
    'file_system.cc',
    'control/access.cc',
    'control/bounded_http.cc',
    'control/checks.cc',
    'cluster_control.cc',
    'loop_calls.cc',
  ),
  cpp_args: httplib_args,
  dependencies: [minibroker, asio, httplib, dependency('nlohmann_json')])
minibroker_server = declare_dependency(link_with: minibroker_server_lib,
  dependencies: [minibroker, asio])

# Meson 1.0 looks for one unit too many in a library that goes into another, when they come out even.
foreach sources : [protocol_sources, minibroker_sources]
  assert(get_option('unity') == 'off' or sources.length() % get_option('unity_size') != 0,
    'choose another unity_size: @0@ files divide by it'.format(sources.length()))
endforeach

# The cluster as an installed library, for test processes: one archive, its headers, pkg-config.
minibroker_installed = static_library('fencepost-minibroker',
  link_whole: [protocol_lib, minibroker_lib, minibroker_server_lib, asio_lib],
  install: true, build_by_default: false)
import('pkgconfig').generate(
  name: 'fencepost-minibroker',
  description: 'A Kafka cluster in one process, deterministic, for tests',
  libraries: [minibroker_installed, '-pthread'],
  requires: ['libssl', 'libcrypto', 'libisal', 'liblz4', 'libzstd', 'snappy', 'zlib', 're2',
    'libxxhash', 'cpp-httplib'],
  subdirs: 'fencepost')
meson.add_install_script('install_headers', get_option('includedir') / 'fencepost')
