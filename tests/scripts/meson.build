# SPDX-License-Identifier: Apache-2.0
# What scripts/test makes of tests that fail.
test('repeats', daemon_python,
  args: ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', files('test_repeats.py')],
  env: ['PYTHONDONTWRITEBYTECODE=1'], suite: ['unit', 'pure'], timeout: 120, priority: 1)
