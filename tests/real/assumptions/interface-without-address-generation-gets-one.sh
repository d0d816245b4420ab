#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: an interface with `addrgenmode none` gets no IPv6 address by itself.
# Actual: only the link-local one is left out. From a router advertisement the kernel still makes an
# address, and takes the default route. Nothing but `accept_ra = 0` prevents that.
# Seen with Linux 6.18, iproute2 6.1.0-3 and dnsmasq 2.90 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need dnsmasq

ip link add name router type veth peer name host
echo 0 >/proc/sys/net/ipv6/conf/router/accept_dad
echo 0 >/proc/sys/net/ipv6/conf/host/accept_dad
echo 1 >/proc/sys/net/ipv6/conf/router/forwarding
ip link set host addrgenmode none
ip link set router up
ip link set host up
ip addr add 2001:db8:1::1/64 dev router nodad
dnsmasq --no-daemon --conf-file=/dev/null --port=0 --interface=router \
	--dhcp-range=2001:db8:1::,ra-only,1h >log 2>&1 &
addresses() { ip -6 -o addr show dev host | awk '{ print $4 }'; }
has_address() { [ -n "$(addresses)" ]; }
wait_for has_address
listed=$(addresses)
routes=$(ip -6 route show default dev host)
echo "addresses of the host: $listed"
echo "default route: ${routes:-none}"
case $listed in 2001:db8:1:*) ;; *) exit 1 ;; esac
[ -n "$routes" ]
