#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: an IPv6 route that was added with "expires 1" stops applying after a second, whatever its
# type, so a temporary route cleans up after a process that dies.
# Behaviour: for a "throw" route the kernel accepts the lifetime and drops it. The route stays, and
# its destination is unreachable although it lies in a connected network.
# Output: "unicast: expired", "throw: still applies".
# Seen 2027-01-01 with Linux 7.3 and iproute2 6.1.0-3 of Debian 12.
set -eu

if [ "${1:-}" != inside ]; then
	command -v ip >/dev/null || apt-get install -y -qq iproute2=6.1.0-3 >/dev/null
	exec unshare --net "$0" inside
fi

state() {
	ip route get "$1" 2>&1 | grep -q 'dev va' && echo expired || echo still applies
}

ip link set lo up
ip link add name va up type veth peer name vb
ip link set vb up
ip addr add 2001:db8::1/64 dev va nodad
ip route add 2001:db8::100 dev vb expires 1
ip route add throw 2001:db8::101 expires 1
sleep 40 # past a run of the garbage collector
unicast=$(state 2001:db8::100)
throw=$(state 2001:db8::101)
printf 'unicast: %s\nthrow: %s\n' "$unicast" "$throw"
[ "$unicast, $throw" = "expired, still applies" ]
