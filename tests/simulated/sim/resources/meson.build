# SPDX-License-Identifier: Apache-2.0
# Random histories for the reconciler; see README.md.
histories = executable('resources', 'acts.c', 'files.c', 'main.c', 'oracle.c', 'replay.c', 'tell.c',
  'trial.c', dependencies: [world, config])

test('resources', histories, args: ['1', '1000'], suite: ['sim', 'smoke'], timeout: 600)
# Each of these seeds has once failed.
foreach seed : ['700040', '703399', '709084', '714473']
  test('resources-' + seed, histories, args: [seed, '1'], suite: ['sim', 'smoke'])
endforeach
test('resources-more', histories, args: ['1001', '99000'], suite: ['sim', 'release'],
  timeout: 3600, priority: 2)
