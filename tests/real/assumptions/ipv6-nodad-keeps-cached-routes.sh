#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: once a host has added the address of its peer, its connected sockets deliver locally, as
# they do with IPv4.
# Actual: after `ip address add ... nodad` a connected IPv6 socket keeps its cached route and goes
# on sending to the link. Adding and removing any route to the address cures that.
# Output: "after the address: lost", "after a route: delivered".
# Seen with Linux 7.3 and iproute2 6.1.0-3 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"

ip link add name va up type veth peer name vb
ip link set vb up
ip addr add 2001:db8::1/64 dev va nodad
ip neighbour add 2001:db8::100 lladdr 02:00:00:00:00:02 dev va
# The route of a link-local address would invalidate the cache, so both must be in place first.
wait_for has_link_local_routes 2
python3 - <<'PYTHON'
import os, select, socket, sys, time
server, client = (socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) for _ in range(2))
server.bind(("", 7))
client.connect(("2001:db8::100", 7))
client.send(b"x")

def after(what, command):
    os.system(command)
    limit = time.monotonic() + 10
    while not os.popen("ip -6 route show table local 2001:db8::100").read():
        assert time.monotonic() < limit, "the address has no local route"
    client.send(b"x")
    arrived = bool(select.select([server], [], [], 1)[0])
    print(f"after {what}:", "delivered" if arrived else "lost")
    return arrived

seen = [after("the address", "ip addr add 2001:db8::100/64 dev va nodad"),
        after("a route", "ip route add throw 2001:db8::100; ip route del throw 2001:db8::100")]
sys.exit(seen != [False, True])
PYTHON
