# SPDX-License-Identifier: Apache-2.0
# What scripts/test makes of tests that fail, when scripts/release makes a tag, and which ports
# tests get.
foreach name : ['repeats', 'release', 'ports']
  test(name, daemon_python,
    args: ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', files('test_' + name + '.py')],
    env: ['PYTHONDONTWRITEBYTECODE=1'], suite: ['unit', 'pure'], timeout: 120, priority: 1)
endforeach
