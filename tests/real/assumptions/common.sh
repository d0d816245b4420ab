# SPDX-License-Identifier: Apache-2.0
# What the scripts of this folder share. test_assumptions.py runs each as root, in an empty
# directory and in namespaces of its own, so that nothing it starts or mounts outlives it.
# shellcheck shell=sh disable=SC2034
set -eu
work=${ASSUMPTION_DIRECTORY:?run this script through pytest tests/real/assumptions}
PATH=$PATH:/usr/sbin:/sbin
export LC_ALL=C
ip link set lo up

skip() {
	echo "$1 is not installed"
	exit 77
}

need() {
	for program in "$@"; do
		command -v "$program" >/dev/null || skip "$program"
	done
}

# wait_for COMMAND...: polls until the command succeeds, and ends the script after a minute.
wait_for() {
	deadline=$(($(date +%s) + 60))
	until "$@"; do
		[ "$(date +%s)" -lt $deadline ] || { echo "timeout: $*" >&2 && exit 1; }
		sleep 0.1
	done
}

# has_link_local_routes COUNT: whether so many link-local addresses have become usable.
has_link_local_routes() { [ "$(ip -6 route show table local | grep -c '^local fe80')" = "$1" ]; }

# need_postgresql OLDEST NEWEST: puts the programs of such a major version into PATH.
need_postgresql() {
	for version in $(seq "$2" -1 "$1"); do
		for place in "$FAILOVERD_BUILD/postgresql-$version" "/usr/lib/postgresql/$version"; do
			[ -x "$place/bin/initdb" ] || continue
			# The user nobody may be unable to enter the checkout.
			mkdir postgresql
			mount --bind "$place" postgresql
			as_owner test -x "$place/bin/initdb" || place=$work/postgresql
			PATH=$place/bin:$PATH
			chown nobody .
			return
		done
	done
	skip "PostgreSQL $1"
}

as_owner() { setpriv --reuid=nobody --regid=nogroup --clear-groups "$@"; }

# The scripts share one prefix, because it takes many seconds to make. It has none of the stand-ins.
need_wine() {
	need wine clang-22 x86_64-w64-mingw32-ld
	export WINEARCH=win64 WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
	unset DISPLAY
	[ -d "$WINEPREFIX" ] || { wineboot --init && wineserver -w; } </dev/null >/dev/null 2>&1
	{ wineserver -p && wineboot; } </dev/null >/dev/null 2>&1
}

compile() { clang-22 --target=x86_64-w64-mingw32 --sysroot=/usr -std=gnu23 "$@"; }
