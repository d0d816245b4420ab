#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: dig fails if no name server listens on the local port that it asks.
# Behaviour: if that port is in the ephemeral range, dig may get it as its source port. It then
# receives its own query, warns, prints it as an empty answer, and succeeds. A range of one port
# makes this certain.
# Seen 2027-01-01 with dig 9.18.49 of Debian 12, on Linux 7.3:
#   outside the range: exit 9, connection refused
#   inside the range: exit 0, status: NOERROR
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
version=1:9.18.49-1~deb12u3
apt-get download -qq bind9-dnsutils=$version bind9-libs=$version libuv1 libfstrm0 libjemalloc2 \
	libjson-c5 liblmdb0 libmaxminddb0 libnghttp2-14 libprotobuf-c1 libxml2 libicu72 \
	>/dev/null 2>&1
for package in *.deb; do
	dpkg-deb -x "$package" .
done
LD_LIBRARY_PATH=$(echo "$work"/usr/lib/*-linux-gnu)
export LD_LIBRARY_PATH

ask() {
	code=0
	unshare --map-root-user --net sh -c "ip link set lo up &&
		echo 50000 50000 >/proc/sys/net/ipv4/ip_local_port_range &&
		usr/bin/dig -r @127.0.0.1 -p $1 +tries=1 example.org" >output 2>&1 || code=$?
	echo "exit $code, $(grep -o -m 1 -e 'connection refused' -e 'status: [A-Z]*' output)"
}

outside=$(ask 20000) inside=$(ask 50000)
echo "outside the range: $outside"
echo "inside the range: $inside"
[ "$outside" = "exit 9, connection refused" ] && [ "$inside" = "exit 0, status: NOERROR" ]
