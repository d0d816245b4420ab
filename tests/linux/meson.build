# SPDX-License-Identifier: Apache-2.0
# Pure parts of the Linux platform, which its contract does not reach.
test('unit_facts', executable('test_linux_unit_facts', 'test_unit_facts.c',
    include_directories: root, dependencies: [daemon, check]),
  env: in_one_process, suite: 'unit', protocol: 'exitcode', timeout: 60)
