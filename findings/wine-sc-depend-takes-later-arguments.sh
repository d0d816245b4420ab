#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: `sc create NAME depend= db binPath= ...` stores one dependency, db.
# Behaviour: wine also stores the arguments that follow, and sometimes other text, as dependencies.
# Output: "DependOnService REG_MULTI_SZ db\0binPath=\0C:\front.exe", perhaps with more after it.
# Seen 2026-12-29 with wine 8.0~repack-4 of Debian 12.
set -eu

command -v wine >/dev/null ||
	apt-get install -y -qq --no-install-recommends wine=8.0~repack-4 \
		wine64=8.0~repack-4 >/dev/null

work=$(mktemp -d)
export WINEPREFIX="$work/prefix" WINEARCH=win64 WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
unset DISPLAY
trap 'wineserver -k >/dev/null 2>&1 || true; rm -rf "$work"' EXIT

wineboot --init </dev/null >/dev/null 2>&1
wine sc create front depend= db binPath= 'C:\front.exe' </dev/null >/dev/null 2>&1
wine reg query 'HKLM\SYSTEM\CurrentControlSet\Services\front' /v DependOnService \
	</dev/null >"$work/out" 2>/dev/null
grep -a 'DependOnService.*binPath=' "$work/out"
