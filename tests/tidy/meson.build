# SPDX-License-Identifier: Apache-2.0
# Layering, purity, style, the lists of faults and mutants, and a test that these checks can fail.
python = find_program('python3')
test('sources', python, args: [files('tidy.py'), meson.project_source_root()], suite: 'tidy')
test('cycles', python,
  args: [files('cycles.py'), meson.project_source_root(), meson.project_build_root()],
  depends: failoverd_exe, suite: 'tidy')
test('windows', python, args: [files('windows.py'), meson.project_source_root()], suite: 'tidy')
test('writers', python,
  args: [files('writers.py'), meson.project_source_root(), cc.cmd_array()], suite: 'tidy',
  timeout: 120)
test('architecture', python, args: [files('architecture.py'), meson.project_source_root()],
  suite: 'tidy')
test('faults', python, args: [files('faults.py'), meson.project_source_root()], suite: 'tidy')
test('keys', python, args: [files('keys.py'), keys, meson.project_source_root()], suite: 'tidy')
test('recipes', python, args: [files('recipes.py'), meson.project_source_root()], suite: 'tidy')
test('status fields', python, args: [files('status_fields.py'), meson.project_source_root()],
  suite: 'tidy')
test('typed', python, args: [files('typed.py'), meson.project_source_root(), cc.cmd_array()],
  suite: 'tidy', timeout: 120)
test('mutants', python, args: [files('../mutants/mutants.py'), '--check'], suite: 'tidy')
if get_option('b_sanitize') == 'none' # which leaves out some tests and the man pages
  test('manuals', find_program('manuals.sh'), args: man_pages, suite: 'tidy')
  test('parts', python,
    args: [files('parts.py'), meson.project_source_root(), meson.project_build_root()],
    suite: 'tidy')
endif
test('purity', python, args: [files('symbols.py'), '--pure', proto_lib], suite: 'tidy')
test('variables', python, args: [files('symbols.py'), config_lib, daemon_lib, tools_lib],
  suite: 'tidy')
if is_hardened
  test('hardening', python, args: [files('hardening.py'), failoverd_exe], suite: 'tidy')
  test('hardening of tools', python, args: [files('hardening.py'), tools_exe], suite: 'tidy')
endif
test('wraps', python, args: [files('wraps.py'), meson.project_source_root()], suite: 'tidy')
test('assumptions', python, args: [files('assumptions.py'), meson.project_source_root()],
  suite: 'tidy')
test('links', python, args: [files('links.py'), meson.project_source_root()], suite: 'tidy')
test('teeth', python, args: files('test_tidy.py'), suite: 'tidy',
  env: {'CC': ' '.join(cc.cmd_array())})
