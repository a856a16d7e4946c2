# `fencepost course`. tests/long/site takes the same journeys through the static site.
foreach name : ['server', 'pages']
  test('course_' + name, find_program(name + '.py'), args: [fencepost],
    suite: 'interop', env: interop_environment, timeout: 400)
endforeach
