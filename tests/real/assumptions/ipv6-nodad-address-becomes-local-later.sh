#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: an IPv6 address that skips duplicate address detection is local as soon as the kernel
# has acknowledged it, as an IPv4 address is.
# Actual: its local route is inserted afterwards. A lookup right after the acknowledgement sometimes
# still leads to the link.
# Output: "IPv4: 0 of 1000 not yet local", "IPv6: N of 1000 not yet local", with N above 0.
# Seen with Linux 7.3 and iproute2 6.1.0-3 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"

ip link add name va up type veth peer name vb
ip link set vb up
ip address add 192.0.2.1/24 dev va
ip address add 2001:db8::1/64 dev va nodad
wait_for has_link_local_routes 2

# count ADDRESS PREFIX [FLAG]
count() {
	for _ in $(seq 1000); do
		echo "address add $1/$2 dev va ${3:-}"
		echo "route get $1"
		echo "address delete $1/$2 dev va"
	done | ip -oneline -batch - | grep -c "^$1 " || true
}

four=$(count 192.0.2.100 32)
six=$(count 2001:db8::100 128 nodad)
echo "IPv4: $four of 1000 not yet local"
echo "IPv6: $six of 1000 not yet local"
[ "$four" -eq 0 ] && [ "$six" -gt 0 ]
