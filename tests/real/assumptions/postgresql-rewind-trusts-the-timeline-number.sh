#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: when pg_rewind exits 0, the target has nothing that the source does not have.
# Actual: not if both were promoted from timeline 1 without knowing of each other, as after two
# failovers in a row without an archive. Each calls its timeline 2, and pg_rewind compares only the
# numbers: "source and target cluster are on the same timeline", "no rewind required", exit code 0.
# The target keeps its own row. Even the two history files are equal.
# Seen with PostgreSQL 18.6 of conda-forge.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_postgresql 15 99

cat >"$work/try" <<'TXT'
initdb -D one --data-checksums --no-sync >/dev/null 2>&1
echo "listen_addresses = ''" >>one/postgresql.conf
touch one/standby.signal
cp -a one two
start() { pg_ctl -s -D "$1" -l "$1.log" -o "-k $PWD" start; }
ask() { psql -XAtq -h "$PWD" -d postgres -c "$1"; }
for server in one two; do
	start $server
	pg_ctl -s -D $server promote
	ask "CREATE TABLE t AS SELECT '$server' AS origin"
	pg_ctl -s -D $server stop
done
cmp one/pg_wal/00000002.history two/pg_wal/00000002.history
pg_rewind -D one --source-pgdata two 2>&1
start one
echo "after the rewind from two, one has the row of $(ask 'TABLE t')"
pg_ctl -s -D one stop
TXT
as_owner sh -eu try | tee said
grep -q 'no rewind required' said
grep -q 'has the row of one' said
