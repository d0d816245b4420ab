# SPDX-License-Identifier: Apache-2.0
# Stories about the reconciler alone. README.md has the language.
reconciler = executable('reconciler',
  '../scenario/transcript.c',
  '../scenario/words.c',
  'file.c',
  'main.c',
  'steps.c',
  'verbs.c',
  'worker.c',
  dependencies: proto)

foreach name : [
  'adoption',
  'edits',
  'everywhere',
  'failures',
  'followers',
  'maintenance',
  'optional',
  'order',
  'release',
  'removed-roles',
  'restart',
  'shared',
  'strays',
  'timeouts',
]
  test('reconciler-' + name, reconciler, args: files(name + '.txt'), suite: 'scenario')
endforeach
