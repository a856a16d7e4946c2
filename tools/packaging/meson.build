# The pkg-config and CMake packages. `parts` names other packages of ours, and `modules` names
# third-party pkg-config modules. `variables` names the dependencies of this build that it contains.
shared_modules = ['libssl', 'libcrypto', 'libisal', 'liblz4', 'libzstd', 'snappy', 'zlib', 're2',
  'cpp-httplib']
# On a Debian without dpkg-dev, Meson installs into lib64, where CMake does not look.
is_hidden = get_option('libdir') == 'lib64' and import('fs').exists('/etc/debian_version')
cmake_folder = (is_hidden ? 'lib' : get_option('libdir')) / 'cmake'
packages = {
  'fencepost': {
    'description': 'The blocking Kafka client, as a shared library with its Asio hidden',
    'is_shared': true,
  },
  'client': {
    'variables': ['client_blocking'],
    'description': 'A Kafka transaction client',
    'modules': shared_modules,
    'flags': asio_options + asio_coroutines,
  },
  'fencing': {
    'variables': ['fencing_example', 'client_blocking'],
    'description': 'Exactly-once stateful processing on Kafka, with one writer per partition',
    'parts': ['client'],
  },
  'minibroker': {
    'variables': ['minibroker_server'],
    'description': 'A Kafka cluster in one process, deterministic, for tests',
    'modules': shared_modules + ['libxxhash'],
  },
  'simulation': {
    'variables': ['simulated_clients', 'fencing_example', 'minibroker_server'],
    'description': 'Deterministic simulation of clients and Processors under random faults',
    'parts': ['fencing', 'minibroker'],
    'modules': ['fmt'],
  },
}

# A subproject installs nothing. Its parent links the static libraries under their package names.
if meson.is_subproject()
  foreach name : libraries
    linked = []
    foreach variable : packages[name]['variables']
      linked += get_variable(variable)
    endforeach
    meson.override_dependency('fencepost-' + name, declare_dependency(dependencies: linked))
  endforeach
  subdir_done()
endif

shared_client = []
if 'client' in libraries and get_option('b_staticpic')
  # Only source code is compatible between releases, so each has its own soname.
  shared_client = shared_library('fencepost', link_whole: client_installed, link_language: 'cpp',
    dependencies: [client_blocking], link_depends: 'exports.map',
    # A name lookup can outlast its client, so dlclose() must leave the code in memory.
    link_args: ['-Wl,-z,nodelete', '-Wl,--version-script=' + meson.current_source_dir() / 'exports.map'],
    override_options: ['b_lundef=false'], soversion: meson.project_version(), install: true)
endif

header_folder = get_option('includedir') / 'fencepost'
meson.add_install_script('install_headers', header_folder, libraries)
install_data('../../LICENSE', install_dir: get_option('datadir') / 'doc/fencepost')

foreach name, package : packages
  is_shared = package.get('is_shared', false)
  if (is_shared ? 'client' : name) not in libraries
    continue
  endif
  full_name = is_shared ? name : 'fencepost-' + name
  parts = package.get('parts', [])
  modules = package.get('modules', [])
  flags = package.get('flags', [])

  required = []
  foreach part : parts
    required += 'fencepost-' + part
  endforeach
  import('pkgconfig').generate(name: full_name, description: package['description'],
    libraries: ['-L${libdir}', '-l' + full_name, '-pthread'] + (is_shared ? ['-Wl,-rpath,${libdir}'] : []),
    requires: required + modules, extra_cflags: flags, subdirs: ['.', 'fencepost'])

  foreach file : ['config.cmake', 'config-version.cmake']
    configure_file(input: file + '.in', output: full_name + '-' + file,
      install_dir: cmake_folder / full_name,
      configuration: {
        'name': name,
        'kind': is_shared ? 'SHARED' : 'STATIC',
        'file': 'lib' + full_name + (is_shared ? '.so' : '.a'),
        'version': meson.project_version(),
        'parts': ' '.join(parts),
        'modules': ' '.join(modules),
        'flags': ';'.join(flags),
        'folder': get_option('prefix') / cmake_folder / full_name,
        'libdir': get_option('prefix') / get_option('libdir'),
        'includedir': get_option('prefix') / header_folder,
      })
  endforeach
endforeach

if not builds_program
  subdir_done()
endif
installable = [fencepost, client_installed, fencing_installed, minibroker_installed,
  simulation_installed, shared_client]
alias_target('installable', installable)

# The program of the packages: the same objects, linked to look for their libraries
# beside them. Unlike DT_RUNPATH, DT_RPATH also applies to the dependencies of those libraries.
executable('fencepost-portable', 'portable_openssl.cc',
  objects: [optimized_objects, fencepost.extract_all_objects(recursive: false)],
  dependencies: tools_dependencies,
  link_args: ['-Wl,--disable-new-dtags',
    '-Wl,--wrap=OSSL_PROVIDER_load', '-Wl,--wrap=SSL_CTX_set_default_verify_paths'],
  build_rpath: '$ORIGIN/../libexec/fencepost', build_by_default: false)
