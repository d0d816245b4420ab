# SPDX-License-Identifier: Apache-2.0
"""TCP clients that wait for an answer, and their servers: starts tcp_peer.py in a machine."""

import contextlib
import sys
from pathlib import Path

from .host import WAIT, boottime

PEER = [sys.executable, Path(__file__).with_name("tcp_peer.py")]
SESSION = [sys.executable, Path(__file__).with_name("session.py")]
TCP_PORT = 7000
#: For ten thousand connections on a busy machine.
CONNECTING_S = 60
#: Far more than the time in which a standby learns of a connection.
LEARNING_S = 3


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


class Session:
    """A client on `host` that holds a TCP session and only waits on it: see session.py."""

    def __init__(self, cluster, host, address, port=TCP_PORT, protocol="greeting", keepalive=False):
        self._cluster = cluster
        self.program = host.start(
            f"session with {address}",
            [*SESSION, protocol, address, port, *["keepalive"] * keepalive],
        )

    def wait_held(self):
        """Returns when the present session is so old that the standbys know of it."""

        def is_known():
            last = self.program.events()[-1:]
            return last and last[0]["event"] == "held" and last[0]["t"] < boottime() - LEARNING_S

        self._cluster.wait_for(is_known, f"the {self.program.name} is open", CONNECTING_S)

    @contextlib.contextmanager
    def is_renewed(self, by=None):
        """The body takes the role to another node, and waits until it is up. The client must then
        learn that its session has ended, and open another: with the server that greets as `by`."""
        self.wait_held()
        since = boottime()
        yield
        lost = self.program.wait_event("lost", after=since)
        held = self.program.wait_event("held", after=lost["t"])
        assert by in (None, held["answer"])


def move_and_take_over(cluster, roles, sessions, timeout=WAIT):
    """Moves the roles from alpha to beta, and then cuts the power of beta. Each time, every session
    has to be renewed."""

    def move():
        for role in roles:
            cluster.must("alpha", "move", role, "beta", "--wait", timeout=2 * timeout)
        cluster.settle(timeout=2 * timeout)

    for change, owner in (move, "beta"), (lambda: cluster.power_off("beta"), "alpha"):
        with contextlib.ExitStack() as stack:
            for session in sessions:
                stack.enter_context(session.is_renewed())
            change()
            for role in roles:
                cluster.wait_up(role, owner, seen_by=owner, timeout=timeout)
