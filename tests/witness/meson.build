# SPDX-License-Identifier: Apache-2.0
# Stores of votes on servers: their unit tests, run again with a server.
test('stores', daemon_python,
  args: ['-m', 'pytest', '-q', '-p', 'no:cacheprovider', files('test_stores.py')],
  env: ['FAILOVERD=' + failoverd_exe.full_path(), 'PYTHONDONTWRITEBYTECODE=1',
    'FAILOVERD_BUILD=' + meson.project_build_root()],
  depends: [failoverd_exe, store_tests], suite: 'program', timeout: 300, priority: 1)
