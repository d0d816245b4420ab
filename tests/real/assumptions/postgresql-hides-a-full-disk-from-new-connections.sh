#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: when PostgreSQL fails for lack of space, it says so, with SQLSTATE 53100 or the text of
# ENOSPC; and a full disk does not keep anyone from reading.
# Actual: the first connection after a start writes a cache of the catalog. If the disk is full by
# then, the server is ready, but refuses every connection with "FATAL:  could not write init file".
# Neither that nor its log names the cause.
# Seen with PostgreSQL 15.18 of conda-forge.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_postgresql 15 15

mkdir disk
mount -t tmpfs -o size=64m disk disk
as_owner initdb -D disk/data --no-sync >/dev/null 2>&1
as_owner pg_ctl -s -D disk/data -l log -o "-k $work -h ''" start
if cat /dev/zero >disk/filler 2>/dev/null; then exit 1; fi
{
	as_owner pg_isready -h "$work" -d template1 || true
	as_owner psql -XAtq -h "$work" -d postgres -c 'SELECT 1' 2>&1 || true
	cat log
} | tee said
grep -q 'accepting connections' said
grep -q 'psql: .*FATAL:  could not write init file$' said
if grep -qi 'no space' said; then exit 1; fi
