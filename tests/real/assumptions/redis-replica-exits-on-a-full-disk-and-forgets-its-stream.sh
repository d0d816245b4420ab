#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a replica whose disk is full falls behind, and continues when there is room again.
# Actual: it exits at the next write from its primary. Its append-only file has no replication id,
# so after a start it needs a whole copy.
# Seen with redis-server 7.0.15 of Debian 12:
#   the log: Replica was unable to write command to disk
#   whole copies before and after: 1 2
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need redis-server redis-cli

primary() { redis-cli -p 16398 "$@"; }
copies() { primary info | tr -d '\r' | sed -n 's/^sync_full://p'; }
says() { words=$1 && shift && redis-cli "$@" 2>&1 | grep -q "$words"; }
has_exited() { primary set item "$(printf %8192s x)" >/dev/null && says refused -p 16399 ping; }
start_replica() {
	redis-server --bind 127.0.0.1 --port 16399 --dir disk --save '' --appendonly yes \
		--crash-memcheck-enabled no --replicaof 127.0.0.1 16398 >>log 2>&1 &
	replica=$!
	wait_for says master_link_status:up -p 16399 info
	wait_for says aof_rewrite_in_progress:0 -p 16399 info
}

mkdir disk
mount -t tmpfs -o size=1m none disk
redis-server --bind 127.0.0.1 --port 16398 --save '' --repl-diskless-sync-delay 0 >primary.log &
wait_for says PONG -p 16398 ping
start_replica
before=$(copies)
cat /dev/zero >disk/filler 2>/dev/null || true
wait_for has_exited
wait "$replica" 2>/dev/null || true
cause=$(grep -o 'Replica was unable to write command to disk' log | head -n 1)
rm disk/filler
start_replica

echo "the log: $cause"
echo "whole copies before and after: $before $(copies)"
[ -n "$cause" ] && [ "$before $(copies)" = "1 2" ]
