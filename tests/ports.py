# SPDX-License-Identifier: Apache-2.0
"""Ports for the servers of tests that share the host's loopback interface.

Binding to port 0 and closing the socket is not enough. While the server is down, the kernel may
give its port to another test, or to the server's own client, which then talks to itself
(tests/real/assumptions/dig-answers-its-own-query.sh).
"""

import errno
import random
import socket
from pathlib import Path

EPHEMERAL_RANGE = Path("/proc/sys/net/ipv4/ip_local_port_range")
#: Above the ports that tests name, and those that browsers block.
PORTS = range(20000, 65536)


def reserve(port):
    """Reserves the port until this process exits. False if it is reserved or in use."""
    with socket.socket(socket.AF_UNIX) as lock:
        try:
            # Like a port, an abstract name belongs to the network namespace.
            lock.bind(f"\0failoverd-test-port-{port}")
            for kind in socket.SOCK_DGRAM, socket.SOCK_STREAM:
                with socket.socket(socket.AF_INET, kind) as probe:
                    probe.bind(("", port))
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
            return False
        lock.detach()
        return True


def free_port():
    """Reserves a port for UDP and TCP outside the ephemeral range."""
    low, high = map(int, EPHEMERAL_RANGE.read_text().split())
    candidates = [port for port in PORTS if not low <= port <= high]
    # Not the lowest: clients of a test that has just ended may still send to it.
    first = random.SystemRandom().randint(0, len(candidates))
    for port in candidates[first:] + candidates[:first]:
        if reserve(port):
            return port
    raise RuntimeError(
        f"no free port above {PORTS.start} outside {EPHEMERAL_RANGE}; narrow that range"
    )
