#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: nftables `redirect` leads to the first address that an interface got, as with IPv4, or
# at least not to a deprecated one while there is another.
# Actual: IPv6 addresses of one scope are listed newest first, and `redirect` takes the first,
# deprecated or not. Adding a second address moves redirected traffic away from a proxy that listens
# on the host's own.
# Output: "redirected to 2001:db8::100", which was added last with preferred_lft 0.
# Seen with Linux 7.3, nftables 1.0.6 and iproute2 6.1.0-3 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need nft

ip link add name va up address 02:00:00:00:00:01 type veth peer name vb
ip link set vb up
ip addr add 2001:db8::1/64 dev va nodad
ip addr add 2001:db8::100/64 dev va nodad preferred_lft 0
nft -f - <<'RULES'
table ip6 t {
	chain in { type nat hook prerouting priority 0; udp dport 7 redirect; }
}
RULES
python3 - <<'PYTHON'
import socket, struct, sys
end = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
end.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
end.bind(("", 7))
end.settimeout(5)
source, target = (socket.inet_pton(socket.AF_INET6, f"2001:db8:1::{n}") for n in (8, 9))
udp = struct.pack("!HHHH", 7, 7, 8, 0)
total = sum(struct.unpack("!20H", source + target + udp)) + 8 + 17
udp = udp[:6] + struct.pack("!H", 0xffff - total % 0xffff)
packet = struct.pack("!IHBB", 6 << 28, 8, 17, 9) + source + target + udp
socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM).sendto(
    packet, ("vb", 0x86dd, 0, 0, bytes([2, 0, 0, 0, 0, 1])))
to = socket.inet_ntop(socket.AF_INET6, end.recvmsg(9, 100)[1][0][2][:16])
print("redirected to", to)
sys.exit(to != "2001:db8::100")
PYTHON
