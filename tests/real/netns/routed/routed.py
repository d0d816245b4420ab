# SPDX-License-Identifier: Apache-2.0
"""A cluster that is set up as failoverd-network(7) says, and a client beyond its router."""

import contextlib
from pathlib import Path

import pytest

from lab import Prober, Role, boottime, claims
from lab.clients import Session, serve
from lab.manual import Manual
from lab.network import IPV4, IPV6
from lab.programs import equip

MANUAL = Manual("failoverd-network.7")
ROUTER = f"{IPV4[0]}.1", f"{IPV6[0]}1"
#: Long enough for programs that take seconds; much shorter than the hold time of BGP.
PATIENCE = 90

needs_root = pytest.mark.skipif(
    Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"],
    reason="only root can run programs as their own users",
)


def printed(*words):
    """The block of the manual, with the addresses of the lab."""
    return MANUAL.block(*words).replace("10.0.0.", f"{IPV4[0]}.").replace("2001:db8::", IPV6[0])


class PrintedRole(Role):
    """Its sections are exactly this text."""

    def __init__(self, text):
        super().__init__(next(name for kind, name, _ in claims.sections(text) if kind == "role"))
        self._text = text

    def text(self, all_nodes):
        return self._text


def shell(host, script):
    code, text = host.run(["sh", "-ec", script])
    assert code == 0, f"{host.name}: {script}\n{text}"
    return text


def put(host, path, text):
    shell(
        host,
        f"mkdir -p {Path(path).parent}; rm -f {path}\n"
        f"cat >{path} <<'END'\n{text}END\nchmod 755 {path}",
    )


class Site:
    """`programs`: a directory of lab.programs.unpack. A subclass has `furnish(node)`."""

    def __init__(self, cluster, programs, addresses):
        self.cluster, self.programs = cluster, programs
        self.router, client = cluster.lab.host("router"), cluster.lab.host("client")
        self.client = client
        cluster.switch.connect(self.router, 1)
        equip(self.router, programs)
        self.router.set_kernel(net__ipv4__ip_forward=1, net__ipv6__conf__all__forwarding=1)
        self.router.ip(
            f"link add out up type veth peer name eth0 netns {client.pid}",
            "addr add 198.51.100.1/24 dev out",
            "addr add fd99::1/64 dev out nodad",
        )
        client.ip(
            "link set eth0 up",
            "addr add 198.51.100.2/24 dev eth0",
            "addr add fd99::2/64 dev eth0 nodad",
            "route add default via 198.51.100.1",
            "route add ::/0 via fd99::1",
        )
        self.clients = [
            Prober(client, address, cluster.switch, period_us=5000) for address in addresses
        ]
        cluster.probers.update({client.address: client for client in self.clients})

    def prepare(self, name):
        host = self.cluster.members[name].host
        equip(host, self.programs)
        host.ip(f"route add default via {ROUTER[0]}", f"route add ::/0 via {ROUTER[1]}")
        self.furnish(host)

    def boot(self):
        """The owner, and the other node."""
        self.cluster.start_all()
        self.cluster.settle()
        owner = self.cluster.wait_up("web", timeout=PATIENCE)
        self.wait_served(owner)
        return owner, next(name for name in self.cluster.nodes if name != owner)

    def power_on(self, name):
        self.cluster.power_on(name, start=False)
        self.prepare(name)
        self.cluster.start(name)

    def move(self, name):
        self.cluster.settle()
        self.cluster.wait_for(
            lambda: self.cluster.status(name).is_ready("web", name), f"{name} is ready", PATIENCE
        )
        since = boottime()
        self.cluster.must(name, "move", "web", name)
        return since

    def wait_served(self, name, since=None, what=""):
        """Prints the outage, for those who run the test with -s."""
        for client in self.clients:
            client.wait_owner(name, PATIENCE)
            if since is not None:
                longest = max((outage["ms"] for outage in client.outages(since)), default=0)
                print(f"\n{what}: {client.address} was away for {longest:.0f} ms")

    def renew_sessions(self, keepalive=False):
        """A client that waits on each address learns of a move and of a power cut."""
        for name in self.cluster.nodes:
            serve(self.cluster.members[name].host)
        first, second = self.boot()
        sessions = [
            Session(self.cluster, self.client, prober.address, keepalive=keepalive)
            for prober in self.clients
        ]
        for change, owner in (self.move, second), (self.cluster.power_off, first):
            with contextlib.ExitStack() as stack:
                for session in sessions:
                    stack.enter_context(session.is_renewed(by=owner))
                change(second)
                self.wait_served(owner)
                self.cluster.wait_up("web", owner, PATIENCE, seen_by=owner)

    def changes(self, since):
        return [name for client in self.clients for name in client.changes(since)]
