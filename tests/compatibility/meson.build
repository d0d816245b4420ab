# SPDX-License-Identifier: Apache-2.0
# What each release wrote and offered, against the present code: failoverd-compatibility(7).
describe = executable('describe', 'describe.c', 'facts.c', '../daemon/fixtures/durable.c',
  '../proto/pages.c', '../proto/random.c', '../../tools/web/metrics.c',
  dependencies: [daemon, check])
test('compatibility', find_program('python3'), args: [files('check.py'), failoverd_exe, describe],
  env: 'PYTHONDONTWRITEBYTECODE=1', suite: 'golden', timeout: 120)
if get_option('b_sanitize') == 'none' # it starts a program for each of several hundred files
  test('every key in a valid file', find_program('/usr/bin/python3', 'python3'),
    args: [files('write.py'), '--check'], depends: describe, suite: 'golden', timeout: 120,
    env: ['PYTHONDONTWRITEBYTECODE=1', 'FAILOVERD_BUILD=' + meson.project_build_root()])
endif
