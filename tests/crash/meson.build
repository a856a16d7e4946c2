# SIGKILL in the middle of load: a few rounds here; tests/crash/crash.py runs as many as it is told.
if rdkafka.found() and add_languages('c', native: false, required: false)
  crash_client = executable('crash_client', 'crash_client.c',
    dependencies: [rdkafka, dependency('threads')])
  rounds = get_option('b_sanitize') == 'none' ? '5' : '2'
  foreach brokers : ['1', '3']
    test('crash_' + brokers, find_program('crash.py'),
      args: [fencepost, crash_client, '--rounds', rounds, '--brokers', brokers],
      suite: 'crash', env: interop_environment, timeout: 180)
  endforeach
endif
