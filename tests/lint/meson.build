# SPDX-License-Identifier: Apache-2.0
# Each linter has its list of files and its command.
linters = {
  'clang-format': ['c_files', 'clang-format', '--dry-run', '--Werror'],
  'shellcheck': ['shell_files', 'shellcheck', '--format=gcc'],
  'ruff-check': ['python_files', 'ruff', 'check', '--output-format=concise'],
  'ruff-format': ['python_files', 'ruff', 'format', '--diff'],
  'mypy': ['driver_files', 'mypy'],
}
if get_option('b_sanitize') == 'none' and not meson.is_cross_build()
  lint = find_program('lint.sh')
  foreach name, arguments : linters
    test(name, lint, args: arguments, suite: 'lint', timeout: 600)
  endforeach
endif
