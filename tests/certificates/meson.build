# SPDX-License-Identifier: Apache-2.0
# The same certificates, keys and digests for the X.509 library of every system.
if has_x509
  test('certificate', executable('test_certificates_certificate', 'test_certificate.c',
      c_args: '-DFIXTURES="@0@"'.format(meson.current_source_dir()),
      include_directories: root, dependencies: [daemon, check]),
    env: in_one_process, suite: ['unit', 'pure'],
    protocol: 'exitcode', timeout: 60)
endif
