# SPDX-License-Identifier: Apache-2.0
# Suites: unit (one module), scenario (text with narration), sim (seeds), search, golden (config),
# tidy (style and layering), lint, timing (milliseconds). Further suites serve as marks:
#   pure     a unit test that waits for no clock and needs nothing of the host
#   smoke    a simulation that the default set of scripts/test runs
#   release  a test that is too slow for the set ci, or depends on the speed of the machine
#   long     a test that runs only in the set long; a plain `meson test` leaves it out
add_test_setup('short', exclude_suites: 'long', is_default: true)
add_test_setup('all')

# Each program made with Check begins with suite_run. The tests' own code is not optimized, because
# the optimizer would spend more time on Check's macros than the tests take to run.
libcheck = dependency('check', include_type: 'system')
check = declare_dependency(dependencies: libcheck, link_args: '-Wl,--wrap=_mark_point',
  compile_args: ['-O0', '-U_FORTIFY_SOURCE'],
  link_with: static_library('suite', 'suite.c', host_machine.system() / 'disarm.c',
    include_directories: root, dependencies: libcheck))

# For tests of what only computes. Check forks a process for each test, which with sanitizers costs
# more than most tests: each looks for leaks at its end.
in_one_process = ['CK_FORK=no']

parts = ['proto', 'config', 'daemon', 'certificates', 'import', 'simulated/world',
  'simulated/sim', 'simulated/scenario', 'simulated/reconciler']
if host_machine.system() == 'linux'
  parts += ['real/chaos', 'compatibility', 'fuzz', 'lab/tools', 'linux', 'simulated/recorded',
    'simulated/search', 'tidy']
  if get_option('b_sanitize') == 'none'
    parts += ['lint', 'scripts']
  endif
else
  parts += host_machine.system()
endif
foreach part : parts
  subdir(part)
endforeach
