# SPDX-License-Identifier: Apache-2.0
# One executable for each test_NAME.c; those that wait longest begin first. Those that need a
# network make one of their own or are skipped by name.

# What knows no system is tested on each.
plain_fixtures = static_library('plain_fixtures', files('durable.c', 'play.c'),
  include_directories: root, dependencies: [daemon, check])
foreach name : [
  'acknowledged',
  'address_conflict',
  'audit',
  'dates',
  'escalation',
  'findings_all',
  'consequence',
  'group',
  'group_needs',
  'group_restarts',
  'kinds',
  'output_lines',
  'probe_count',
  'reannounce',
  'refrain',
  'repairs',
  'request',
  'role_order',
  'service_judge',
  'state_file',
  'status_verdict',
  'status_voters',
  'watchdog_feeder',
  'watchdog_rules',
  'why',
]
  test(name, executable('test_daemon_' + name, 'test_' + name + '.c',
      include_directories: root, link_with: [plain_fixtures, proto_fixtures],
      dependencies: [daemon, check]),
    env: in_one_process, suite: ['unit', 'pure'], protocol: 'exitcode', timeout: 60)
endforeach
# So is the contract of daemon/platform.
foreach name : ['contract', 'wakeup']
  test(name, executable('test_daemon_' + name, 'test_' + name + '.c', 'loop_fixture.c', 'place.c',
      include_directories: root, dependencies: [daemon, check]),
    suite: 'unit', protocol: 'exitcode', timeout: 60)
endforeach
if host_machine.system() != 'linux'
  subdir_done()
endif

daemon_fixtures = static_library('daemon_fixtures',
  files('address_fixture.c', 'enforce_fixture.c', 'loop_fixture.c', 'shared_memory_fixture.c',
    'net_fixture.c', 'process_fixture.c', 'rival_fixture.c', 'stage.c', 'stepper.c',
    'witness_fixture.c', '../lab/tools/question.c'),
  include_directories: root, dependencies: [daemon, check])
daemon_tests = [
  'account',
  'agenda',
  'address',
  'adopt',
  'apart',
  'child',
  'child_adopt',
  'clean',
  'control',
  'dropped',
  'enforce',
  'enforce_again',
  'enforce_child',
  'enforce_service',
  'guard',
  'guard_link',
  'join',
  'journal',
  'maintenance',
  'match_look',
  'match_looker',
  'reboot_reason',
  'ledger',
  'ledger_race',
  'lifetime_race',
  'follow',
  'gate_moves',
  'config_versions',
  'run_records',
  'address_lifetime',
  'hook',
  'log',
  'shared',
  'shared_memory',
  'net',
  'network',
  'ocf',
  'platform',
  'process',
  'probing',
  'reboot',
  'runner',
  'script',
  'service',
  'store',
  'run_tracking',
  'task_environment',
  'vip',
  'vip_apart',
  'vip_link',
  'vote_store',
  'watchdog_device',
  'witness',
  'witness_directory',
  'witness_seal',
]
# They speak in datagrams.
foreach name : ['hosts', 'remote', 'resource_news']
  test(name, executable('test_daemon_' + name, 'test_' + name + '.c',
      include_directories: root, link_with: [daemon_fixtures, proto_fixtures],
      dependencies: [daemon, check]),
    suite: 'unit', protocol: 'exitcode', timeout: 60)
endforeach
realtime_tests = ['address', 'adopt', 'apart', 'child', 'child_adopt', 'clean', 'control', 'follow',
  'guard', 'hook', 'join', 'log', 'maintenance', 'match_looker', 'net', 'network', 'ocf', 'probing',
  'process', 'run_records', 'run_tracking', 'runner', 'script', 'service', 'shared', 'store', 'vip',
  'vip_apart', 'vip_link', 'witness']
store_tests = [] # run again by tests/witness
foreach name : daemon_tests
  program = executable('test_daemon_' + name, 'test_' + name + '.c',
    include_directories: root, link_with: [daemon_fixtures, plain_fixtures],
    link_args: name == 'address' ? ['-Wl,--wrap=mnl_socket_sendto'] : [],
    dependencies: [daemon, check])
  if name in ['vote_store', 'witness']
    store_tests += program
  endif
  # It is stopped at every instruction: those that a sanitizer adds are many, and not what is
  # tested.
  if name == 'ledger_race' and get_option('b_sanitize') != 'none'
    continue
  endif
  marks = name in realtime_tests ? ['realtime'] : []
  if name == 'ledger_race'
    marks = ['pure']
  endif
  test(name, program, suite: ['unit'] + marks,
    protocol: 'exitcode', timeout: name == 'address_lifetime' ? 180 : 60,
    priority: name == 'address_lifetime' ? 1 : 0)
endforeach

# Fence agents: one that behaves as it is told, and a real one where it is installed.
fence_fixtures = static_library('fence_fixtures', files('fence_fixture.c'),
  include_directories: root, dependencies: [daemon, check])
foreach name : ['fence', 'fence_command', 'fence_ipmilan', 'redact']
  test(name, executable('test_daemon_' + name, 'test_' + name + '.c', include_directories: root,
      link_with: [fence_fixtures, daemon_fixtures], dependencies: [daemon, check]),
    env: ['FENCE_FAKE=' + meson.current_source_dir() / 'fence_fake.py'],
    suite: ['unit', 'realtime'], protocol: 'exitcode', timeout: 120, priority: 1)
endforeach

# The binary itself, without privileges and without a network beyond loopback. Some distributions
# have another python3 first in PATH, without pytest.
daemon_python = find_program('/usr/bin/python3', 'python3')
foreach name : ['in_maintenance', 'restart',
    'bundle', 'check', 'check_html', 'check_ocf', 'cleanup', 'cli', 'clusters',
    'complete', 'dns',
    'ends', 'guard_process', 'history', 'init', 'life', 'local', 'long_history', 'notify', 'owner',
    'probe', 'placing', 'replay', 'screen', 'self_fencing', 'status', 'strays', 'watch']
  # These wait longest, so several of their tests run at a time.
  at_once = name in ['dns', 'guard_process', 'local'] ? ['--numprocesses', '3'] : []
  test(name, daemon_python,
    args: ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', at_once, files('test_' + name + '.py')],
    env: ['FAILOVERD=' + failoverd_exe.full_path(), 'PYTHONDONTWRITEBYTECODE=1',
      'FLOOD=' + meson.project_build_root() / 'tests/lab/tools/flood'],
    depends: failoverd_exe, suite: ['program', 'realtime'], timeout: 300, priority: 1)
endforeach

if has_web
  test('web_verdicts', executable('test_daemon_web_verdicts', 'test_web_verdicts.c',
      include_directories: root, dependencies: [web, check]),
    env: in_one_process, suite: ['unit', 'pure'], protocol: 'exitcode', timeout: 60)
  foreach name : ['screens_agree', 'web']
    test(name, daemon_python,
      args: ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', files('test_' + name + '.py')],
      env: ['FAILOVERD=' + failoverd_exe.full_path(), 'FAILOVERD_WEB=' + web_exe.full_path(),
        'PYTHONDONTWRITEBYTECODE=1'],
      depends: [failoverd_exe, web_exe], suite: ['program', 'realtime'], timeout: 300, priority: 1)
  endforeach
endif

# The packet gate, where this build has one.
if is_variable('gate_is_possible') and gate_is_possible
  gate_fixtures = static_library('gate_fixtures', files('gate_fixture.c', 'gateframe.c'),
    include_directories: root, dependencies: [daemon, check])
  # The silence is a matter of milliseconds: measured alone, by `scripts/test gate_silence`.
  foreach name : ['gate', 'gate_frames', 'gate_silence', 'gatekeeper']
    test(name, executable('test_daemon_' + name, 'test_' + name + '.c', include_directories: root,
        link_with: [gate_fixtures, daemon_fixtures], dependencies: [daemon, check]),
      suite: name == 'gate_silence' ? 'timing' : 'unit', protocol: 'exitcode', timeout: 120)
  endforeach
endif
