#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: once a host has added the address of its peer, its connected sockets deliver locally, as
# they do with IPv4.
# Behaviour: after `ip address add ... nodad` a connected IPv6 socket keeps its cached route and
# goes on sending to the link. Adding and removing any route to the address cures that.
# Output: "after the address: lost", "after a route: delivered".
# Seen 2026-12-29 with Linux 7.3 and iproute2 6.1.0-3 of Debian 12.
set -eu

if [ "${1:-}" != inside ]; then
	{ command -v ip && command -v python3; } >/dev/null ||
		apt-get install -y -qq iproute2=6.1.0-3 'python3=3.11.2-*' >/dev/null
	exec unshare --net "$0" inside
fi

ip link set lo up
ip link add name va up type veth peer name vb
ip link set vb up
ip addr add 2001:db8::1/64 dev va nodad
ip neighbour add 2001:db8::100 lladdr 02:00:00:00:00:02 dev va
sleep 4 # until the link-local addresses have passed duplicate address detection
python3 - <<'PYTHON'
import os, select, socket, sys, time
server, client = (socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) for _ in range(2))
server.bind(("", 7))
client.connect(("2001:db8::100", 7))
client.send(b"x")

def after(what, command):
    os.system(command)
    time.sleep(0.5)
    client.send(b"x")
    arrived = bool(select.select([server], [], [], 1)[0])
    print(f"after {what}:", "delivered" if arrived else "lost")
    return arrived

seen = [after("the address", "ip addr add 2001:db8::100/64 dev va nodad"),
        after("a route", "ip route add throw 2001:db8::100; ip route del throw 2001:db8::100")]
sys.exit(seen != [False, True])
PYTHON
