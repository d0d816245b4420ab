#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a process that gets SIGKILL is gone within a millisecond or two, whatever sockets it
# has, so that a supervisor can start the next one at once.
# Actual: closing a packet socket waits for a grace period of RCU, and a process that ends closes
# one after the other before its parent hears of the end. With 32 packet sockets, as for watching
# ARP for 32 addresses, that takes some hundred milliseconds; with 32 UDP sockets about one.
# Seen with Linux 7.3 and python3 3.11.2-1+b1 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"

/usr/bin/python3 - <<'PY'
import os, signal, socket, sys, time

def ms_to_end(family):
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        sockets = [socket.socket(family, socket.SOCK_DGRAM) for _ in range(32)]
        os.write(writer, b"r")
        signal.pause()
    os.read(reader, 1)
    since = time.monotonic()
    os.kill(child, signal.SIGKILL)
    os.waitpid(child, 0)
    return (time.monotonic() - since) * 1000

udp, packet = (min(ms_to_end(family) for _ in range(3))
               for family in (socket.AF_INET, socket.AF_PACKET))
print(f"SIGKILL to the end: {udp:.1f} ms with UDP sockets, {packet:.1f} ms with packet sockets")
sys.exit(0 if packet > 20 * udp and packet > 50 else 1)
PY
