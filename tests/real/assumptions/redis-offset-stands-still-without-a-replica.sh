#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: the replication offset of a primary grows with each write, and its replication id lasts
# until it is promoted or restarted, so the two say which of two servers has the newer data.
# Actual: until a replica first connects, the offset stands still. That connection then gives the
# primary a new id, and makes it forget the one that it had before its promotion.
# Seen with redis-server 7.0.15 of Debian 12:
#   offset after a write: 0
#   the id has changed
#   former id: 0000000000000000000000000000000000000000
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need redis-server redis-cli

redis-server --port 0 --unixsocket socket --replicaof 127.0.0.1 0 \
	--repl-diskless-sync-delay 0 >log &

ask() { redis-cli -s socket "$@"; }
fact() { ask info replication | tr -d '\r' | sed -n "s/^$1://p"; }
answers() { ask ping >/dev/null 2>&1; }
wait_for answers

ask replicaof no one >/dev/null
ask set key value >/dev/null
offset=$(fact master_repl_offset) id=$(fact master_replid) former=$(fact master_replid2)
echo "offset after a write: $offset"
ask --rdb copy >/dev/null 2>&1
[ "$(fact master_replid)" != "$id" ] && echo "the id has changed"
echo "former id: $(fact master_replid2)"
[ "$offset" = 0 ] && [ "$(fact master_replid2)" != "$former" ]
