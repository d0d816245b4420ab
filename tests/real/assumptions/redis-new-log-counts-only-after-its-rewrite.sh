#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a server that was started with `appendonly yes` and `appendfsync always`, and reports
# aof_enabled:1, has every write that it acknowledges on disk.
# Actual: a full resynchronization begins the log again, and the new one counts only after its first
# rewrite. A replica that is promoted meanwhile acknowledges writes. If it is then killed, it starts
# with the data that it had before the resynchronization.
# Seen with redis-server 7.0.15 of Debian 12:
#   aof_enabled: 1
#   the write: OK
#   keys before the kill: acknowledged copied
#   keys after the start: former
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need redis-server redis-cli

ask() { redis-cli -s socket "$@"; }
fact() { ask info | tr -d '\r' | sed -n "s/^$1://p"; }
keys() { ask keys '*' | sort | xargs; }
answers() { [ "$(redis-cli "$@" ping 2>&1)" = PONG ]; }
is_linked() { [ "$(fact master_link_status)" = up ]; }
start_replica() {
	setsid redis-server --port 0 --unixsocket socket --save '' --appendonly yes \
		--appendfsync always >log &
	replica=$!
	wait_for answers -s socket
}

redis-server --bind 127.0.0.1 --port 16398 --save '' --repl-diskless-sync-delay 0 >primary.log &
wait_for answers -p 16398
redis-cli -p 16398 set copied 1 >/dev/null
start_replica
ask set former 1 >/dev/null
ask config set rdb-key-save-delay 10000000 >/dev/null # in place of much data
ask replicaof 127.0.0.1 16398 >/dev/null
wait_for is_linked
ask replicaof no one >/dev/null

enabled=$(fact aof_enabled) answer=$(ask set acknowledged 1)
echo "aof_enabled: $enabled"
echo "the write: $answer"
echo "keys before the kill: $(keys)"
kill -KILL "-$replica"
wait "$replica" 2>/dev/null || true
start_replica
echo "keys after the start: $(keys)"
[ "$enabled $answer $(keys)" = "1 OK former" ]
