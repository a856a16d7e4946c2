# The program has the page, and the viewer for other pages, as text.
fs = import('fs')
viewer_script = ''
foreach script : fs.read('viewer.list').split()
  viewer_script += fs.read(script)
endforeach
page_html = fs.read('page.html').replace('<link rel="stylesheet" href="page.css">',
  '<style>\n' + fs.read('page.css') + '</style>')
foreach script : ['page.js', 'live.js']
  page_html = page_html.replace('<script src="' + script + '"></script>',
    '<script>\n' + fs.read(script) + '</script>')
endforeach
configure_file(input: 'page_text.h.in', output: 'page_text.h',
  configuration: {'page': page_html, 'script': viewer_script, 'style': fs.read('viewer.css')})
page_sources = files('page.cc')
page = declare_dependency(link_with: static_library('page', page_sources, dependencies: [protocol],
  override_options: hardly_optimised))
