#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a standby can stream any WAL that a physical replication slot or wal_keep_size has
# retained on the primary.
# Actual: not with archive_mode = on, if the primary is promoted twice within one WAL segment while
# the standby is down. The second promotion renames the middle timeline's segment to .partial, and
# the WAL sender reports the segment as removed each time the standby connects. The newest
# timeline's file has the same WAL: a copy of that file in the standby's pg_wal lets the standby
# continue. A standby that missed no WAL of the first timeline gets the error only once.
# Seen with PostgreSQL 18.6 of conda-forge:
#   slot: reserved
#   000000010000000000000005.partial
#   000000020000000000000005.partial
#   000000030000000000000005
#   requested WAL segment 000000020000000000000005 has already been removed
#   after the copy, the standby streams timeline 3
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_postgresql 15 99

start() { as_owner pg_ctl -sD "$1" -l "$1.log" -o "-k $work -h '' -p $2" start; }
stop() { as_owner pg_ctl -sD "$1" -m immediate stop; }
sql() { as_owner psql -XAtq -h "$work" -p "$1" -c "$2" postgres; }
replayed() { [ "$(sql 5002 "SELECT pg_last_wal_replay_lsn() >= '$1'")" = t ]; }
catch_up() { wait_for replayed "$(sql 5001 "SELECT pg_current_wal_flush_lsn()")"; }
refused_three_times() { [ "$(grep -c "$error" standby.log)" -ge 3 ]; }
as_owner initdb --no-sync --no-locale -A trust -D primary >/dev/null
printf '%s\n' wal_keep_size=1GB archive_mode=on archive_command=true \
	wal_retrieve_retry_interval=200ms >>primary/postgresql.conf
start primary 5001
as_owner pg_basebackup -h "$work" -p 5001 -c fast --no-sync -RCS standby -D standby
start standby 5002
sql 5001 "CREATE TABLE replicated ()"
catch_up
stop standby
sql 5001 "CREATE TABLE missed ()"

for _ in 1 2; do
	stop primary
	as_owner touch primary/standby.signal
	start primary 5001
	as_owner pg_ctl -sD primary promote
done
slot=$(sql 5001 "SELECT wal_status FROM pg_replication_slots")
echo "slot: $slot"
[ "$slot" = reserved ]
newest=$(sql 5001 "SELECT pg_walfile_name(pg_current_wal_lsn())")
segment=${newest#00000003}
(cd primary/pg_wal && ls -1 "00000001$segment.partial" "00000002$segment.partial" "$newest")

error="requested WAL segment 00000002$segment has already been removed"
start standby 5002
wait_for refused_three_times
grep -om 1 "$error" standby.log

as_owner cp "primary/pg_wal/$newest" standby/segment
mv standby/segment "standby/pg_wal/$newest"
sql 5001 "CREATE TABLE after_copy ()"
catch_up
timeline=$(sql 5002 "SELECT received_tli FROM pg_stat_wal_receiver")
echo "after the copy, the standby streams timeline $timeline"
[ "$timeline" = 3 ]
