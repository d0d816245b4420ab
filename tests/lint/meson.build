# SPDX-License-Identifier: Apache-2.0
# The linters. Those of this table read old and new files alike; each has its list and its command.
linters = {
  'clang-format': ['c_files', 'clang-format', '--dry-run', '--Werror'],
  'shellcheck': ['shell_files', 'shellcheck', '--format=gcc'],
  'ruff-check': ['python_files', 'ruff', 'check', '--output-format=concise'],
  'ruff-format': ['python_files', 'ruff', 'format', '--diff'],
  'mypy of the drivers': ['driver_files', 'mypy'],
}
lint = find_program('lint.sh')
foreach name, arguments : linters
  test(name, lint, args: arguments, suite: 'lint', timeout: 600)
endforeach

# These leave out the files in exempt.txt.
python = find_program('python3')
foreach name : ['clang-tidy', 'eslint', 'mypy', 'tsc']
  test(name, python,
    args: ['-B', files('check.py'), '--build', meson.project_build_root(), '--only', name],
    depends: [tools_types, dashboard, get_variable('gate_object', [])],
    suite: 'lint', timeout: 600, priority: name == 'clang-tidy' ? 1 : 0)
endforeach
test('exempt', python, args: files('exempt.py'), suite: 'lint')
test('the checks can fail', python, args: ['-B', files('test_lint.py')], suite: 'lint',
  timeout: 120)
