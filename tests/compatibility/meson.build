# SPDX-License-Identifier: Apache-2.0
# What each release wrote and offered, against the present code: failoverd-compatibility(7).
describe = executable('describe', 'describe.c', 'facts.c', '../daemon/fixtures/durable.c',
  '../proto/pages.c', '../proto/random.c', '../../daemon/tools/web/metrics.c',
  dependencies: [daemon, check])
test('compatibility', find_program('python3'), args: [files('check.py'), failoverd_exe, describe],
  env: 'PYTHONDONTWRITEBYTECODE=1', suite: 'golden', timeout: 120)
