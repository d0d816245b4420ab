# SPDX-License-Identifier: Apache-2.0
"""TCP clients that wait for an answer, and their servers: starts tcp_peer.py in a machine."""

import sys
from pathlib import Path

PEER = [sys.executable, Path(__file__).with_name("tcp_peer.py")]
TCP_PORT = 7000
#: For ten thousand connections on a busy machine.
CONNECTING_S = 60


def serve(host, port=TCP_PORT, *address):
    server = host.start("server", [*PEER, "serve", host.name, port, *address])
    server.wait_event("listening")
    return server


def waiting(host, *words):
    """A client with these arguments, once it waits."""
    client = host.start("client", [*PEER, *words])
    client.is_expected_to_end = True
    client.wait_event("waiting", CONNECTING_S)
    return client


def hold(host, address, count=1, port=TCP_PORT, again=False):
    return waiting(host, "hold", address, port, count, *["again"] * again)


def connections(host, address):
    """How many the machine has at this address of its own."""
    literal = f"[{address}]" if ":" in address else address
    return len(host.plumb(["ss", "-Htn", "state", "established", "src", literal]).splitlines())
