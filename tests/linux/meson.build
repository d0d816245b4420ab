# SPDX-License-Identifier: Apache-2.0
# Parts of the Linux platform that its contract does not reach.
test('unit_facts', executable('test_linux_unit_facts', 'test_unit_facts.c',
    include_directories: root, dependencies: [daemon, check]),
  env: in_one_process, suite: 'unit', protocol: 'exitcode', timeout: 60)
test('starter', executable('test_linux_starter', 'test_starter.c', '../daemon/fixtures/place.c',
    include_directories: root, dependencies: [daemon, check]),
  suite: 'unit', protocol: 'exitcode', timeout: 60)
