# SPDX-License-Identifier: Apache-2.0
search = executable('search', 'clusters.c', 'fingerprint.c', 'liveness.c', 'moves.c', 'search.c',
  dependencies: world)

# The bounds of each cluster: moves and interruptions.
foreach cluster, moves : {
  'two': '4', 'pair': '4', 'witness': '3', 'witness-fenced': '3', 'passive': '4',
  'passive-fenced': '4', 'three': '3', 'three-fenced': '3', 'three-passive': '3',
}
  test(cluster + '-short', search, args: [cluster, '2', '0'], suite: 'search', timeout: 600)
  test(cluster + '-deep', search, args: [cluster, moves, '0'], suite: ['search', 'long'],
    timeout: 3600)
  test(cluster + '-interrupted', search, args: [cluster, '2', '1'], suite: ['search', 'long'],
    timeout: 3600)
endforeach
