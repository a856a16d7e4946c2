# `fencepost course`. tests/long/site takes the same journeys through the static site.
# The sanitizers see the same code in the server's test, without the cost of a browser.
foreach name : get_option('b_sanitize') == 'none' ? ['server', 'pages'] : ['server']
  test('course_' + name, find_program(name + '.py'), args: [fencepost],
    suite: 'interop', env: interop_environment, timeout: 400)
endforeach
