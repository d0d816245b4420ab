# SPDX-License-Identifier: Apache-2.0
# What scripts/test makes of tests that fail, when scripts/release makes a tag, and which ports
# tests get.
foreach name : ['runner', 'release', 'ports']
  test(name, find_program('/usr/bin/python3', 'python3'),
    args: ['-m', 'pytest', '-q', files('test_' + name + '.py')],
    env: ['PYTHONDONTWRITEBYTECODE=1'], suite: ['unit', 'pure'] + (name == 'release' ? [name] : []),
    timeout: 120, priority: 1)
endforeach
