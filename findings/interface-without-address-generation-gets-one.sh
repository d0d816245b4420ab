#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: an interface with `addrgenmode none` gets no IPv6 address by itself.
# Behaviour: only the link-local one is left out. From a router advertisement the kernel still makes
# an address, and takes the default route. Nothing but `accept_ra = 0` prevents that.
# Seen 2026-12-20 with Linux 6.18, iproute2 6.1.0-3 and radvd 1:2.19-1+b1 of Debian 12.
set -eu

if [ "${1:-}" != inside ]; then
	{ command -v ip && command -v radvd; } >/dev/null ||
		apt-get install -y -qq iproute2=6.1.0-3 radvd=1:2.19-1+b1 >/dev/null
	exec unshare --net "$0" inside
fi

work=$(mktemp -d)
router=
trap '[ -z "$router" ] || { kill "$router"; wait "$router" || true; }; rm -rf "$work"' EXIT

cat >"$work/conf" <<'TXT'
interface router {
	AdvSendAdvert on;
	MinRtrAdvInterval 3;
	MaxRtrAdvInterval 4;
	prefix 2001:db8:1::/64 { };
};
TXT
ip link add name router type veth peer name host
echo 0 >/proc/sys/net/ipv6/conf/router/accept_dad
echo 0 >/proc/sys/net/ipv6/conf/host/accept_dad
echo 1 >/proc/sys/net/ipv6/conf/router/forwarding
ip link set host addrgenmode none
ip link set router up
ip link set host up
radvd -n -C "$work/conf" -p "$work/pid" -m stderr 2>"$work/log" &
router=$!
for _ in 1 2 3 4 5 6 7 8 9 10; do
	listed=$(ip -6 -o addr show dev host | awk '{ print $4 }')
	[ -z "$listed" ] || break
	sleep 1
done
routes=$(ip -6 route show default dev host)
echo "addresses of the host: ${listed:-none}"
echo "default route: ${routes:-none}"
case $listed in 2001:db8:1:*) ;; *) exit 1 ;; esac
[ -n "$routes" ]
