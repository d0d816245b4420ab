# SPDX-License-Identifier: Apache-2.0
# Suites: unit (one module), program (failoverd on loopback), scenario (text with narration), sim
# (seeds), golden (config), tidy (style and layering), timing (milliseconds).
# Two more are marks. `pure`: a unit test that waits for no clock and needs nothing of the host;
# scripts/test runs these by default. `realtime`: it has limits in real time, so a failure during a
# stall of the machine is repeated (scripts/lib/repeats.py). No test of a race or a promise has it.

# Each program made with Check begins with suite_run.
check = declare_dependency(dependencies: dependency('check'),
  link_with: static_library('suite', 'suite.c', include_directories: root,
    dependencies: dependency('check')))

# For tests of what only computes. Check forks a process for each test, which with sanitizers costs
# more than most tests: each looks for leaks at its end.
in_one_process = ['CK_FORK=no']

parts = ['proto', 'config', 'daemon', 'certificates', 'import', 'world', 'sim', 'scenario']
if host_machine.system() == 'linux'
  parts += ['chaos', 'compatibility', 'fuzz', 'lab/tools', 'linux', 'recorded', 'search', 'tidy',
    'witness']
  if get_option('b_sanitize') == 'none'
    parts += 'scripts'
  endif
else
  parts += host_machine.system()
endif
foreach part : parts
  subdir(part)
endforeach
