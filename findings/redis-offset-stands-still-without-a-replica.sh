#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: the replication offset of a primary grows with each write, and its replication id lasts
# until it is promoted or restarted, so the two say which of two servers has the newer data.
# Behaviour: until a replica first connects, the offset stands still. That connection then gives the
# primary a new id, and makes it forget the one that it had before its promotion.
# Seen 2026-12-29 with redis-server 7.0.15 of Debian 12:
#   offset after a write: 0
#   the id has changed
#   former id: 0000000000000000000000000000000000000000
set -eu

work=$(mktemp -d)
trap 'kill "$server"; wait; rm -rf "$work"' EXIT
cd "$work"
apt-get download -qq redis-tools=5:7.0.15-1~deb12u10 libjemalloc2 liblzf1 libatomic1 >/dev/null 2>&1
for package in *.deb; do
	dpkg-deb -x "$package" .
done
LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH
ln -s usr/bin/redis-check-rdb redis-server
./redis-server --port 0 --unixsocket socket --replicaof 127.0.0.1 0 \
	--repl-diskless-sync-delay 0 >log &
server=$!

ask() { usr/bin/redis-cli -s socket "$@"; }
fact() { ask info replication | tr -d '\r' | sed -n "s/^$1://p"; }
until ask ping >/dev/null 2>&1; do sleep 0.1; done

ask replicaof no one >/dev/null
ask set key value >/dev/null
offset=$(fact master_repl_offset) id=$(fact master_replid) former=$(fact master_replid2)
echo "offset after a write: $offset"
ask --rdb copy >/dev/null 2>&1
[ "$(fact master_replid)" != "$id" ] && echo "the id has changed"
echo "former id: $(fact master_replid2)"
[ "$offset" = 0 ] && [ "$(fact master_replid2)" != "$former" ]
