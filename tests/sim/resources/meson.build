# SPDX-License-Identifier: Apache-2.0
# Random histories for the reconciler; see README.md.
histories = executable('resources', 'acts.c', 'files.c', 'main.c', 'oracle.c', 'replay.c', 'tell.c',
  'trial.c', dependencies: [world, config])

test('resources', histories, args: ['1', '1000'], suite: ['sim', 'smoke'], timeout: 600)
test('resources-more', histories, args: ['1001', '99000'], suite: ['sim', 'release'],
  timeout: 3600, priority: 2)
