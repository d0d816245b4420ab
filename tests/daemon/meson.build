# SPDX-License-Identifier: Apache-2.0
# The folders are those of daemon/, and check/, tools/ and web/ for the other two programs.
# Each FOLDER/test_NAME.c is the test NAME. Linking takes longer
# than most tests, so those of a folder share one program: `test_daemon_FOLDER NAME`. Marks:
#   pure, release   suites: see tests/meson.build
#   timing          a matter of milliseconds: measured alone, by `scripts/test daemon-timing`
#   portable        also runs on Windows
#   slow            gets more time, and begins first
#   traced          stopped at every instruction, of which a sanitizer would add too many
#   gate, web       only where the build has the packet gate, or the web server
#   own             replaces functions of the daemon or takes arguments, so it has a program of its
#                   own: test_daemon_FOLDER_NAME
# Tests that need a network create one, or are skipped. Each FOLDER/test_NAME.py runs failoverd
# itself on loopback, and belongs to pytest.
daemon_tests = {
  'base': {
    'keyvalue': ['pure', 'portable'],
    'log_throttle': ['pure', 'portable'],
    'request': ['pure', 'portable'],
  },
  'check': {
    'findings_all': ['pure', 'portable'],
  },
  'child': {
    'account': [],
    'output_lines': ['pure', 'portable'],
  },
  'control': {
    'control': [],
  },
  'enforce': {
    'address_lifetime': ['slow', 'release'],
    'enforce': ['own'],
    'enforce_again': ['own'],
    'enforce_child': [],
    'enforce_service': [],
    'escalation': ['pure', 'portable'],
    'gate_moves': ['own'],
    'gate_silence': ['gate', 'slow', 'timing'],
    'gatekeeper': ['gate', 'slow'],
    'guard': ['own'],
    'guard_link': ['own'],
    'ledger': [],
    'ledger_race': ['pure', 'traced'],
    'lifetime_race': ['own'],
    'reboot_reason': ['own'],
    'shared_memory': [],
    'watchdog_feeder': ['pure', 'portable', 'own'],
    'watchdog_rules': ['pure', 'portable'],
  },
  'fence': {
    'fence': ['slow'],
    'fence_command': ['slow'],
    'fence_ipmilan': ['slow', 'release'],
    'redact': ['slow'],
  },
  'io': {
    'handover': [],
    'log': [],
    'writer': [],
  },
  'journal': {
    'dates': ['pure', 'portable'],
    'journal': [],
    'why': ['pure', 'portable'],
  },
  'peers': {
    'net': [],
    'remote': [],
    'bulletin': [],
    'resource_reports': [],
  },
  'platform': {
    'child': [],
    'child_adopt': [],
    'contract': ['portable'],
    'gate': ['gate', 'slow'],
    'gate_frames': ['gate', 'slow'],
    'network': [],
    'platform': [],
    'reboot': ['own'],
    'wakeup': ['portable'],
    'watchdog_device': [],
    'watchdog_pace': ['pure'],
  },
  'readiness': {
    'host_role': [],
    'hosts': [],
    'match_look': [],
    'match_looker': [],
  },
  'replica': {
    'driver_status': ['pure', 'portable'],
  },
  'resource': {
    'address': ['own'],
    'address_conflict': ['pure', 'portable'],
    'adopt': [],
    'apart': [],
    'clean': [],
    'dropped': [],
    'follow': [],
    'hook': [],
    'kinds': ['pure', 'portable'],
    'maintenance': [],
    'ocf': [],
    'probing': ['own'],
    'process': ['own'],
    'reannounce': ['pure', 'portable'],
    'repairs': ['pure', 'portable'],
    'run_records': [],
    'run_tracking': [],
    'runner': [],
    'script': [],
    'service': ['own'],
    'service_judge': ['pure', 'portable'],
    'shared': [],
    'task_environment': [],
    'vip': [],
    'vip_apart': [],
    'vip_link': [],
  },
  'state': {
    'small_files': [],
    'state_file': ['pure', 'portable'],
    'store': [],
  },
  'status': {
    'status_verdict': ['pure', 'portable'],
    'status_voters': ['pure', 'portable'],
  },
  'tools': {
    'acknowledged': ['pure', 'portable'],
    'audit': ['pure', 'portable'],
    'config_versions': [],
    'decode': ['pure', 'portable'],
    'join': [],
    'new_role': ['pure', 'portable'],
    'role_order': ['pure', 'portable'],
  },
  'vote_store': {
    'vote_store': ['own'],
    'witness': ['own'],
    'witness_caches': ['own'],
    'witness_directory': [],
    'witness_seal': [],
  },
  'web': {
    'console_session': ['pure', 'own', 'web'],
    'console_words': ['pure', 'own', 'web'],
    'web_verdicts': ['pure', 'own', 'web'],
  },
  'witness': {
    'agenda': [],
  },
}

on_linux = host_machine.system() == 'linux'
with_gate = is_variable('gate_is_possible') and gate_is_possible
fixture_sources = files(
  'fixtures/durable.c', 'fixtures/loop_fixture.c', 'fixtures/place.c')
if on_linux
  fixture_sources += files('../lab/tools/question.c',
    'fixtures/address_fixture.c', 'fixtures/enforce_fixture.c', 'fixtures/fence_fixture.c',
    'fixtures/net_fixture.c', 'fixtures/process_fixture.c', 'fixtures/rival_fixture.c',
    'fixtures/shared_memory_fixture.c', 'fixtures/stage.c', 'fixtures/stepper.c',
    'fixtures/witness_fixture.c')
endif
if with_gate
  fixture_sources += files('fixtures/gate_fixture.c', 'fixtures/gateframe.c')
endif
daemon_fixtures = static_library('daemon_fixtures', fixture_sources, include_directories: root,
  dependencies: [daemon, check])
own_link_args = {'address': ['-Wl,--wrap=mnl_socket_sendto'],
  'witness_caches': ['-Wl,--wrap=uv_fs_stat,--wrap=uv_fs_open,--wrap=uv_fs_scandir_next']}

foreach folder, tests : daemon_tests
  programs = {}
  names = []
  libraries = []
  foreach name, marks : tests
    if ((not on_linux and 'portable' not in marks) or ('gate' in marks and not with_gate)
        or ('web' in marks and not has_web)
        or ('traced' in marks and get_option('b_sanitize') != 'none'))
      continue
    endif
    source = folder / 'test_' + name + '.c'
    if 'own' in marks
      programs += {name: executable('_'.join('test_daemon', folder, name), source,
        include_directories: root, link_with: [daemon_fixtures, proto_fixtures],
        link_args: own_link_args.get(name, []),
        dependencies: ['web' in marks ? web : daemon, check])}
    else
      names += name
      libraries += static_library('test_' + name, source, include_directories: root,
        c_args: ['-Dmain=main_' + name, '-Wno-missing-prototypes'], dependencies: [daemon, check])
    endif
  endforeach

  if names.length() > 0
    rows = []
    foreach name : names
      rows += '{"@0@", main_@0@}'.format(name)
    endforeach
    shared_program = executable('test_daemon_' + folder,
      configure_file(input: 'main.c.in', output: folder + '_main.c', configuration: {
        'MAINS': 'main_' + '(void), main_'.join(names) + '(void)', 'ROWS': ', '.join(rows)}),
      link_with: [libraries, daemon_fixtures, proto_fixtures], dependencies: [daemon, check])
  endif

  foreach name : names + programs.keys()
    marks = tests[name]
    suites = 'timing' in marks ? ['timing'] : ['unit']
    foreach mark : ['pure', 'release']
      suites += mark in marks ? [mark] : []
    endforeach
    test(name, name in names ? shared_program : programs[name], args: name in names ? [name] : [],
      env: ['FENCE_FAKE=' + meson.current_source_dir() / 'fence/fence_fake.py']
        + ('pure' in marks and 'traced' not in marks ? in_one_process : []),
      suite: suites, protocol: 'exitcode', timeout: 'slow' in marks ? 180 : 60,
      priority: 'slow' in marks ? 1 : 0)
  endforeach
endforeach
