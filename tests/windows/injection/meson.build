# SPDX-License-Identifier: Apache-2.0
# Makes calls of Windows fail: see README.md.
functions_py = files('functions.py')
test('functions', python, suite: 'unit', args: [functions_py, 'check',
  find_program('objdump').full_path().replace('objdump', 'nm'), cc.cmd_array()[-1], daemon_lib,
  tools_lib])

injector = static_library('injection', 'injector.c', include_directories: root,
  sources: custom_target(output: 'functions.inc', input: 'functions.ini', capture: true,
    command: [python, functions_py, 'rows']))

foreach name : ['failing_children', 'failing_host', 'failing_services']
  test(name, executable('test_' + name, 'test_' + name + '.c', 'sweep.c', include_directories: root,
      link_with: [daemon_fixtures, injector], dependencies: [daemon, check]),
    depends: actor, suite: name == 'failing_host' ? 'unit' : ['unit', 'release'],
    protocol: 'exitcode', timeout: 600)
endforeach

# For tests/mixed/injection.
shared_module('injector', 'library.c', name_prefix: '', include_directories: root,
  link_with: injector, link_args: '-static')
executable('pulse', 'pulse.c')
