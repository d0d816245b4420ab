# SPDX-License-Identifier: Apache-2.0
# Configurations of other clusters, made by hand after their documentation, and exactly what comes
# of them (after a change: import_wsfc --update DIRECTORY/wsfc, and read the difference).
foreach name : ['keepalived', 'wsfc']
  program = executable('import_' + name, name + '.c', 'golden.c', include_directories: root,
    dependencies: [daemon, check])
  test('import-' + name, program, args: meson.current_source_dir() / name, env: in_one_process,
    suite: 'golden', timeout: 300)
  if name == 'wsfc' and not meson.is_cross_build()
    test('import-wsfc-all-values', program, args: meson.current_source_dir() / name,
      env: in_one_process + 'IMPORT_VARIES_ALL=1', suite: ['golden', 'release'], timeout: 300)
  endif
endforeach
