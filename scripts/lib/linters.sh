# SPDX-License-Identifier: Apache-2.0
# Finds the linters and formatters, and the files that they work on. Source it after prepare.sh, at
# the top of the tree.
# shellcheck shell=bash disable=SC2154

PATH=$root/build/linters/bin:$PATH

# pinned_version TOOL
pinned_version() {
	printf '%s\n' "${conda_linters[@]}" | sed -n "s/^$1=//p"
}

# has_linter TOOL: only the pinned version counts, because other versions give other results.
has_linter() {
	"$1" --version 2>/dev/null | grep -qwF "$(pinned_version "$1")"
}

# find_sources EXPRESSION...: runs find on the project's own files. A source archive has no git.
find_sources() {
	find . \( -path ./.git -o -path './build*' -o -path ./subprojects -o -name __pycache__ \) \
		-prune -o -type f \( "$@" \)
}

# scripts_of PATTERN: prints the files whose first line names a matching interpreter.
scripts_of() {
	# shellcheck disable=SC2016 # awk expands $0
	find_sources -exec awk -v pattern="^#!.*[/ ]($1)( |$)" \
		'$0 ~ pattern { print FILENAME } { nextfile }' {} +
}

c_files() { find_sources -name '*.[ch]' -print; }
python_files() { find_sources -name '*.py' -print && scripts_of python3; }
shell_files() { find_sources \( -name '*.sh' -o -name '*.bash' \) -print && scripts_of 'sh|bash'; }
driver_files() { python_files | grep '^./drivers/'; }

# run_on LIST COMMAND...: appends the files that the function LIST prints. An empty list fails.
run_on() {
	local -a files
	mapfile -t files < <("$1" | sort -u)
	[ ${#files[@]} -gt 0 ] || die "$1 found no files"
	"${@:2}" "${files[@]}"
}
