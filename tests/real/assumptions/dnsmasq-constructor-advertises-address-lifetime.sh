#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: dnsmasq advertises a prefix for the lease time of its dhcp-range, whether the range
# names the prefix or constructs it from an address of the interface.
# Actual: a constructed prefix gets no more than the remaining lifetime of that address. Behind an
# address whose short lifetime is renewed all the time, those of clients expire in seconds.
# Output: "named: long", "constructed: short".
# Seen with dnsmasq 2.90 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need dnsmasq

if [ $# = 0 ]; then
	named=$(unshare --net sh "$0" 2001:db8::)
	constructed=$(unshare --net sh "$0" ::,constructor:va)
	printf 'named: %s\nconstructed: %s\n' "$named" "$constructed"
	[ "$named, $constructed" = "long, short" ]
	exit
fi

echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad
ip link add name va type veth peer name vb
echo 0 >/proc/sys/net/ipv6/conf/va/accept_ra
ip link set va up
ip link set vb up
ip addr add 2001:db8::1/64 dev va nodad valid_lft 50 preferred_lft 50
dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=va \
	--dhcp-range="$1,ra-only,1h" >/dev/null 2>&1 &
trap 'kill $!' EXIT
lifetime() {
	ip -6 -oneline addr show vb scope global | sed -n 's/.*valid_lft \([0-9]*\)sec.*/\1/p'
}
is_advertised() { [ -n "$(lifetime)" ]; }
wait_for is_advertised
if [ "$(lifetime)" -gt 50 ]; then echo long; else echo short; fi
