# SPDX-License-Identifier: Apache-2.0
# Makes calls of Windows fail: see README.md.
functions_py = files('functions.py')
test('functions', python, suite: 'unit', args: [functions_py, 'check',
  find_program('objdump').full_path().replace('objdump', 'nm'),
  find_program('x86_64-w64-mingw32-gcc', native: true).full_path(), daemon_lib, tools_lib])

injector = static_library('injection', 'injector.c', include_directories: root,
  sources: custom_target(output: 'functions.inc', input: 'functions.ini', capture: true,
    command: [python, functions_py, 'rows']))

foreach name : ['changing_directory', 'failing_rights']
  test(name, executable('test_' + name, 'test_' + name + '.c', include_directories: root,
      link_with: [daemon_fixtures, injector], dependencies: [daemon, check]),
    suite: 'unit', protocol: 'exitcode')
endforeach

foreach name : ['failing_children', 'failing_host', 'failing_matches', 'failing_services',
    'failing_undo']
  test(name, executable('test_' + name, 'test_' + name + '.c', 'sweep.c', include_directories: root,
      link_with: [daemon_fixtures, injector], dependencies: [daemon, check]),
    depends: actor, suite: name == 'failing_host' ? 'unit' : ['unit', 'release'],
    protocol: 'exitcode', timeout: 600)
endforeach

test('failing_witnesses', python, suite: ['unit', 'release'], timeout: 1200,
  args: [files('stores.py'), executable('test_failing_witnesses', 'test_failing_witnesses.c',
    'sweep.c', include_directories: root, link_with: [daemon_fixtures, injector],
    dependencies: [daemon, check])])

# For commands.py and tests/real/mixed/injection.
injector_dll = shared_module('injector', 'library.c', name_prefix: '', include_directories: root,
  link_with: injector, link_args: '-static')
executable('pulse', 'pulse.c')

# These sweeps select call sites by their source file, which only an unoptimized build records.
foreach name : ['probes', 'iis', 'installation', 'settings', 'daemon', 'cleanup', 'share']
  test('failing_' + name, python, suite: ['unit', 'release', 'sweeps'], is_parallel: false,
    timeout: 1800,
    args: [files('commands.py'), failoverd_exe, injector_dll, actor, appcmd, name])
endforeach
