#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: an IPv6 route that was added with "expires 1" stops applying after a second, whatever
# its type, so a temporary route cleans up after a process that dies.
# Actual: for a "throw" route the kernel accepts the lifetime and drops it. The route stays, and its
# destination is unreachable although it lies in a connected network.
# Output: "unicast: expired", "throw: still applies".
# Seen with Linux 7.3 and iproute2 6.1.0-3 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"

state() {
	ip route get "$1" 2>&1 | grep -q 'dev va' && echo expired || echo still applies
}

ip link add name va up type veth peer name vb
ip link set vb up
ip addr add 2001:db8::1/64 dev va nodad
ip route add throw 2001:db8::101 expires 1
ip route add 2001:db8::100 dev vb expires 1
# An expired route is listed until the garbage collector runs, which would also take the older one.
is_collected() { [ -z "$(ip -6 route show 2001:db8::100)" ]; }
wait_for is_collected
unicast=$(state 2001:db8::100)
throw=$(state 2001:db8::101)
printf 'unicast: %s\nthrow: %s\n' "$unicast" "$throw"
[ "$unicast, $throw" = "expired, still applies" ]
