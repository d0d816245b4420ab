# SPDX-License-Identifier: Apache-2.0
# Shared by the scripts that make packages: their arguments, and what makes a build reproducible. To
# be sourced with $needs set to what their usage says of that. Leaves the caller at the top of the
# tree, with $out, $version and SOURCE_DATE_EPOCH set.
# shellcheck shell=sh disable=SC2034,SC2154
umask 022
export LC_ALL=C TZ=UTC
# With a base directory, ccache rewrites paths that end up in the program of the packet gate.
export CCACHE_BASEDIR=

usage() {
	echo "usage: scripts/${0##*/} [OUTPUT DIRECTORY]"
	echo "Needs $needs; writes into . by default."
}

need_programs() {
	for program; do
		command -v "$program" >/dev/null || {
			echo "scripts/${0##*/}: $program is not installed" >&2
			exit 1
		}
	done
}

finish() {
	code=$?
	[ $code -eq 0 ] || tail -n 20 "$work/log" >&4
	rm -rf "$work"
	exit $code
}

# work_in PREFIX: sets $work to a new directory, which is removed at the end. From here on the
# caller sees only what is written to descriptor 3, and the log if something fails.
#
# With a build directory in the tree, all paths that the compiler sees are relative.
work_in() {
	work=$(mktemp -d "$1.XXXXXX")
	trap finish EXIT
	trap 'exit 1' INT TERM
	exec 3>&1 4>&2 >"$work/log" 2>&1
}

case "${1:-}" in
-h | --help)
	usage
	exit 0
	;;
-*)
	usage >&2
	exit 2
	;;
esac

out=$(cd "${1:-.}" && pwd)
cd "$(dirname "$0")/.." || exit
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" meson.build)
# The time of every file. In the source tarball, all files have that of the commit.
if [ -z "${SOURCE_DATE_EPOCH:-}" ]; then
	[ -e .git ] && SOURCE_DATE_EPOCH=$(git log -1 --format=%ct 2>/dev/null) ||
		SOURCE_DATE_EPOCH=$(stat -c %Y meson.build)
fi
export SOURCE_DATE_EPOCH
