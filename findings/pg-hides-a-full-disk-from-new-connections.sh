#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: when PostgreSQL fails for lack of space, it says so, with SQLSTATE 53100 or the text of
# ENOSPC; and a full disk does not keep anyone from reading.
# Behaviour: the first connection after a start writes a cache of the catalog. If the disk is full
# by then, the server is ready, but refuses every connection with "FATAL:  could not write init
# file". Neither that nor its log names the cause.
# Seen 2026-12-30 with PostgreSQL 15.18 of conda-forge. Needs root, for a small tmpfs.
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
micromamba create -q -y -p "$work/pg" --override-channels -c conda-forge postgresql=15.18
cat >"$work/try" <<'TXT'
initdb -D disk/data --no-sync >/dev/null 2>&1
pg_ctl -s -D disk/data -l log -o "-k $PWD -h ''" start
trap 'pg_ctl -s -D disk/data -m immediate stop' EXIT
! cat /dev/zero >disk/filler 2>/dev/null
pg_isready -h "$PWD" -d template1 || true
psql -XAtq -h "$PWD" -d postgres -c 'SELECT 1' 2>&1 || true
cat log
TXT
cd "$work"
mkdir disk
chown nobody .
PATH=$work/pg/bin:$PATH LC_ALL=C unshare --mount sh -ec '
	mount -t tmpfs -o size=64m disk disk
	setpriv --reuid=nobody --regid=nogroup --clear-groups sh -eu try' | tee said
grep -q 'accepting connections' said
grep -q 'psql: .*FATAL:  could not write init file$' said
if grep -qi 'no space' said; then exit 1; fi
