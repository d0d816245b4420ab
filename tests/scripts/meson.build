# SPDX-License-Identifier: Apache-2.0
# How scripts/test counts tests that fail, when scripts/release makes a tag, which ports tests get,
# how the scripts answer a wrong argument, and that the mutants leave no process behind.
foreach name : ['runner', 'release', 'ports', 'usage', 'orphans']
  test(name, find_program('/usr/bin/python3', 'python3'),
    args: ['-m', 'pytest', '-q', files('test_' + name + '.py')],
    env: ['PYTHONDONTWRITEBYTECODE=1'], suite: ['unit', 'pure'] + (name == 'release' ? [name] : []),
    timeout: 120, priority: 1)
endforeach
