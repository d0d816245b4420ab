#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: dig fails if no name server listens on the local port that it asks.
# Actual: if that port is in the ephemeral range, dig may get it as its source port. It then
# receives its own query, warns, prints it as an empty answer, and succeeds. A range of one port
# makes this certain.
# Seen with dig 9.18.49 of Debian 12, on Linux 7.3:
#   outside the range: exit 9, connection refused
#   inside the range: exit 0, status: NOERROR
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need dig

echo 50000 50000 >/proc/sys/net/ipv4/ip_local_port_range

ask() {
	code=0
	dig -r @127.0.0.1 -p "$1" +tries=1 example.org >output 2>&1 || code=$?
	echo "exit $code, $(grep -o -m 1 -e 'connection refused' -e 'status: [A-Z]*' output)"
}

outside=$(ask 20000) inside=$(ask 50000)
echo "outside the range: $outside"
echo "inside the range: $inside"
[ "$outside" = "exit 9, connection refused" ] && [ "$inside" = "exit 0, status: NOERROR" ]
