project('fencepost', 'cpp',
  version: run_command('grep', 'software_version =', files('client/version.h'),
    check: true).stdout().split('"')[1],
  license: 'Apache-2.0',
  meson_version: '>=1.0.1',
  default_options: ['buildtype=release', 'warning_level=3',
    # Small files that include the same headers compile several times faster together. Who works on
    # one for longer sets up a folder with -Dunity=off, where all take longer and each is quick.
    'unity=on', 'unity_size=60'])

libraries = get_option('libraries')
builds_program = libraries == [] and not meson.is_subproject()
builds_tests = builds_program and get_option('tests')
if builds_program or 'simulation' in libraries
  libraries = ['client', 'fencing', 'minibroker', 'simulation']
elif 'client' not in libraries and (libraries == [] or 'fencing' in libraries)
  libraries += 'client'
endif

# The oldest accepted version of the compiler, and of each library for its first dependency() call.
oldest = {}
foreach line : import('fs').read('tools/packaging/dependencies.txt').split('\n')
  if line != '' and not line.startswith('#')
    oldest += {line.split()[0]: '>=' + line.split()[3]}
  endif
endforeach

is_clang = meson.get_compiler('cpp').get_id() == 'clang'
compiler_name = is_clang ? 'clang++-22' : 'g++'
assert(meson.get_compiler('cpp').version().version_compare(oldest[compiler_name]),
  'The compiler must have version @0@, but has @1@. tools/prepare installs a newer one'.format(
    oldest[compiler_name], meson.get_compiler('cpp').version()))

# Debian 12's Meson does not accept c++23 for the option cpp_std.
add_project_arguments('-std=c++23', '-Wshadow', '-Wconversion', '-Wsign-conversion',
  '-Wno-missing-field-initializers', language: 'cpp')
# With as little memory as it takes by itself, GCC spends a tenth of its time on looking for more.
if not is_clang
  add_project_arguments('--param=ggc-min-heapsize=600000', language: 'cpp')  # KiB
endif
# Unity files name their sources by absolute paths. This keeps those out of the text of a failed
# CHECK, so that ccache can serve several checkouts.
add_project_arguments('-fmacro-prefix-map=' + meson.global_build_root() + '/../=', language: 'cpp')
# It links in half the time of the default one, and there are many test programs.
if meson.get_compiler('cpp').has_link_argument('-fuse-ld=gold')
  add_project_link_arguments('-fuse-ld=gold', language: 'cpp')
endif
# Where several files are compiled at once, what each keeps to itself is taken for a header's, and GCC
# sees overflows in fmt and mismatched deletes in coroutines that are none.
if get_option('unity') == 'on' or meson.is_subproject()
  add_project_arguments(
    meson.get_compiler('cpp').get_supported_arguments(
      '-Wno-subobject-linkage', '-Wno-stringop-overflow', '-Wno-mismatched-new-delete',
      is_clang ? '-Wno-shadow' : []),
    language: 'cpp')
endif

# Most of the compile time goes to template instances, and each translation unit compiles its own
# copy of those that it uses. So each library is one unit, and its private names must be unique.
# A smaller -Dunity_size is honoured, because it makes the rebuild after an edit faster.
one_unit = get_option('unity_size') < 60 ? [] : ['unity_size=1000']
if meson.is_subproject()  # the unity options are the parent's
  one_unit = ['unity=on', 'unity_size=1000']
endif
# For generated sources. A unit would include them by their absolute paths, and Ninja would notice
# a change one build too late.
no_unity = ['unity=off']
is_release = get_option('optimization') == '3'
hardly_optimised = one_unit + (is_release ? ['optimization=1'] : [])
# Lets GCC inline the functions of a position-independent library. It is not for fencing/ and client/,
# whose functions tests/long/mutants replaces at link time.
inlined = is_clang ? [] : ['-fno-semantic-interposition']
# For large units of cold code. Without its slowest passes, -O1 compiles about as fast as -O0.
cold = is_clang or not is_release ? inlined : inlined + ['-fno-inline-functions-called-once',
  '-fno-tree-pta', '-fno-tree-fre', '-fno-tree-dominator-opts', '-fno-tree-loop-optimize',
  '-fno-ipa-modref', '-fno-dse', '-fno-forward-propagate']

# tests/fuzz/run looks for what reaches new code here. The fuzzer's counters are not thread-safe.
fuzzed = is_clang and 'address' in get_option('b_sanitize') ? ['-fsanitize=fuzzer-no-link'] : []

root = include_directories('.')

# Of clang Asio does not know by itself that it has coroutines.
asio_coroutines = ['-DASIO_HAS_CO_AWAIT=1', '-DASIO_HAS_STD_COROUTINE=1']

# Asio is compiled once, here, for the few folders that may use it. Whether it takes aligned_alloc
# depends on what was included before it, so that one file would free what another allocated
# otherwise: it is told not to.
asio_options = ['-DASIO_STANDALONE', '-DASIO_SEPARATE_COMPILATION', '-DASIO_NO_DEPRECATED',
  '-DASIO_DISABLE_STD_ALIGNED_ALLOC']
asio = declare_dependency(compile_args: asio_options + (is_clang ? asio_coroutines : []),
  dependencies: [dependency('threads')])
meson.get_compiler('cpp').has_header('asio/version.hpp', required: true)  # Debian: libasio-dev
asio_number = meson.get_compiler('cpp').get_define('ASIO_VERSION',
  prefix: '#include <asio/version.hpp>').to_int()
asio_version = '@0@.@1@'.format(asio_number / 100000, asio_number / 100 % 1000)
assert(asio_version.version_compare(oldest['asio/version.hpp']),
  'Asio @0@ is needed, but this is @1@'.format(oldest['asio/version.hpp'], asio_version))
asio_lib = static_library('asio', 'client/network/asio.cc', dependencies: [asio],
  override_options: ['warning_level=0'])
asio = declare_dependency(dependencies: [asio], link_with: asio_lib)

# Arguments of a custom_target() that joins its inputs into an installed library. In a build with
# tests, the tests that install the libraries depend on them.
installed_archive = {
  'command': [find_program('tools/packaging/merge_archives'), '@OUTPUT@', '@INPUT@'],
  'build_by_default': not builds_tests and not meson.is_subproject(),
  'install': not meson.is_subproject(),
  'install_dir': get_option('libdir'),
}

subdir('protocol')
foreach name : ['minibroker', 'client', 'fencing']
  if name in libraries
    subdir(name)
  endif
endforeach
if not builds_program
  if 'simulation' in libraries
    subdir('tools/simulation')
  endif
  subdir('tools/packaging')
  subdir_done()
endif

subdir('tools')
# --git-dir, because unpacked sources may lie inside somebody else's repository.
version_source = vcs_tag(input: 'tools/commands/version.cc.in', output: 'version.cc',
  command: ['git', '-C', meson.project_source_root(), '--git-dir=.git', 'describe', '--always',
    '--dirty', '--exclude=*'], fallback: 'unknown')
version_lib = static_library('version', version_source, override_options: no_unity,
  cpp_args: '-DFENCEPOST_QUICK=@0@'.format(get_option('quick')))
if get_option('quick')
  subdir('tools/packaging/quick')
  executable('fencepost', link_whole: quick_libs, dependencies: quick_dependencies,
    link_with: [asio_lib, version_lib, course_assets_lib, built_in_lib])
  subdir_done()
endif
tools_dependencies += declare_dependency(link_with: version_lib)
# The linker keeps the first copy of a template instance, so the optimized libraries come first.
# With small units, Meson 1.0 would name one object too many if the last unit is exactly full.
optimized_objects = []
foreach optimized : [protocol_lib, client_lib, fencing_lib, minibroker_lib, minibroker_server_lib,
    simulation_lib, message_tables]
  optimized_objects += one_unit == [] ? [] : optimized.extract_all_objects(recursive: false)
endforeach
fencepost = executable('fencepost', tools_sources, dependencies: tools_dependencies,
  objects: optimized_objects, cpp_args: cold, override_options: hardly_optimised, install: true)
# The wrong program of the README, which tools/demo builds too.
lossy_relay = executable('lossy_relay', 'client/example/lossy_relay.cc',
  dependencies: [client_blocking])
subdir('tools/packaging')
if builds_tests
  subdir('tests')
endif
