#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a standby synchronizes each failover slot by itself, so one slot that cannot be updated
# does not affect the others.
# Actual: a crash sets a slot of the primary back to its last saved position. While the standby's
# copy is ahead of that, each synchronization ends with an error there, and no later slot is copied.
# Seen with PostgreSQL 18.6 of conda-forge:
#   cannot synchronize local slot "idle"
#   slots on the standby: idle
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_postgresql 17 99

start() { as_owner pg_ctl -sD "$1" -l "$1.log" -o "-k $work -h '' -p $2" start; }
stop() { as_owner pg_ctl -sD "$1" -m immediate stop; }
sql() { as_owner psql -XAtq -h "$work" -p "$1" -c "$2" postgres; }
create() {
	sql 5001 "SELECT pg_create_logical_replication_slot('$1', 'pgoutput', failover => true)"
}
replayed() { [ "$(sql 5002 "SELECT pg_last_wal_replay_lsn() >= '$1'")" = t ]; }
catch_up() { wait_for replayed "$(sql 5001 "SELECT pg_current_wal_flush_lsn()")"; }
as_owner initdb --no-sync -A trust -D primary -c wal_level=logical \
	-c hot_standby_feedback=on -c wal_retrieve_retry_interval=100ms -c autovacuum=off >/dev/null
start primary 5001
as_owner pg_basebackup -d "host=$work port=5001 dbname=postgres" -c fast \
	-RCS standby -D standby
start standby 5002

create idle >/dev/null
catch_up
sql 5002 "SELECT pg_sync_replication_slots()" >/dev/null
for table in saved unsaved; do # the first advance moves restart_lsn too, which saves the slot
	sql 5001 "CREATE TABLE $table ()"
	sql 5001 "SELECT pg_replication_slot_advance('idle', pg_current_wal_flush_lsn())" >/dev/null
done
catch_up
sql 5002 "SELECT pg_sync_replication_slots()" >/dev/null
stop primary
start primary 5001
create later >/dev/null
catch_up

sql 5002 "SELECT pg_sync_replication_slots()" 2>&1 | grep -o 'cannot synchronize local slot "idle"'
slots=$(sql 5002 "SELECT string_agg(slot_name, ' ') FROM pg_replication_slots")
echo "slots on the standby: $slots"
[ "$slots" = idle ]
