# SPDX-License-Identifier: Apache-2.0
"""A program that outlives its lease writes nothing to its database."""

import sys

import pytest

from lab import NO_GATE, Role, boottime
from lab.groups import Delegation

pytestmark = pytest.mark.skipif(not Delegation.is_possible(), reason=NO_GATE)

#: Says when it wrote each line.
WRITER = """
import os, socket, sys, time
with socket.create_connection((sys.argv[1], 5432)) as database:
    while True:
        now = time.clock_gettime(time.CLOCK_BOOTTIME)
        database.sendall(f"{os.environ['FAILOVERD_NODE']} {now}\\n".encode())
        time.sleep(float(sys.argv[2]))
"""
DATABASE = """
import os, socket, socketserver
class Session(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            os.write(1, line)
        os.write(1, b"closed by " + line)
class Server(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6
server = Server(("::", 5432), Session)
os.write(1, b"ready\\n")
server.serve_forever()
"""
#: Longer than TCP waits before it sends the same data a fourth time.
RETRANSMISSIONS_S = 3.5


class Site:
    """A role without an address, and the database of its program."""

    def __init__(self, make, pause_s=0.02, family="ipv4", **keys):
        self.cluster = cluster = make(timing="lan", settings={"gate": "required"})
        host = cluster.lab.host("database")
        cluster.switch.connect(host, 67)
        self.database = host.start("database", [sys.executable, "-c", DATABASE])
        cluster.wait_for(lambda: "ready" in self.database.text(), "the database listens")
        writer = cluster.lab.directory / "writer.py"
        writer.write_text(WRITER)
        self.address = address = getattr(cluster.switch.ports["database"][0], family)
        cluster.roles.append(
            Role(
                "job",
                resources={
                    "app": {
                        "type": "process",
                        "command": f"{sys.executable} {writer} {address} {pause_s}",
                        **keys,
                    }
                },
            )
        )
        cluster.write_configuration()
        group = Delegation(cluster.lab, "alpha")
        cluster.inside("alpha", group.mount_command())
        cluster.start("alpha")
        self.daemon = cluster.members["alpha"].daemon
        group.take(self.daemon.wait_both())
        cluster.start("beta", "w1")
        cluster.wait_up_on_best("job", "alpha")
        cluster.settle()
        if not cluster.rely_on_gate():
            pytest.skip(NO_GATE)
        self.wait_write("alpha", 0)

    def writes(self, node):
        """When it wrote each line that has arrived."""
        return [
            float(line.split()[1])
            for line in self.database.text().splitlines()
            if line.startswith(node)
        ]

    def last_write(self, node):
        return max(self.writes(node), default=0)

    def wait_write(self, node, after):
        self.cluster.wait_for(lambda: self.last_write(node) > after, f"{node} writes")

    def lose_alpha(self):
        """Until beta writes; the lease end of alpha."""
        self.daemon.stop_both()
        end = self.daemon.lease_end()
        self.wait_write("beta", end + self.cluster.release)
        return end


def test_what_is_written_after_the_lease_end_never_arrives(make):
    """Not while the program runs, and not from the socket that it leaves when it is killed."""
    site = Site(make)
    end = site.lose_alpha()
    assert site.last_write("alpha") < end
    site.daemon.cont_both()
    site.cluster.settle()
    site.wait_write("beta", boottime() + RETRANSMISSIONS_S)
    assert site.last_write("alpha") < end


def test_what_a_partition_held_back_does_not_arrive_when_the_role_returns(make):
    """The old socket is silent while its lease expires, and its role has a lease here again."""
    site = Site(make)
    cluster = site.cluster
    cluster.inside("alpha", ["ip", "route", "add", "blackhole", site.address])
    cluster.isolate("alpha")
    cut = boottime()
    site.wait_write("beta", cut)
    cluster.heal()
    cluster.inside("alpha", ["ip", "route", "del", "blackhole", site.address])
    cluster.settle()
    back = boottime()
    cluster.wait_up_on_best("job", "alpha")
    site.wait_write("alpha", boottime() + 2 * RETRANSMISSIONS_S)
    assert [when for when in site.writes("alpha") if cut < when < back] == []


@pytest.mark.parametrize("family", ["ipv4", "ipv6"])
def test_the_database_sees_the_end_of_an_idle_connection(make, family):
    site = Site(make, 1000, family)
    assert "(gated)" in site.cluster.command("alpha", "status", "job")[1]
    site.cluster.isolate("alpha")
    site.cluster.wait_for(lambda: "closed by alpha" in site.database.text(), "the connection ends")


def test_a_program_keeps_its_gate_when_a_reload_gives_its_role_another_place(make):
    site = Site(make)
    other = {"idle": {"type": "process", "command": "/bin/sleep infinity"}}
    site.cluster.roles.insert(0, Role("first", nodes=["beta"], resources=other))
    site.cluster.write_configuration()
    for name in site.cluster.members:
        site.cluster.upgrade(name)
    site.wait_write("alpha", boottime() + site.cluster.lease)
    since = site.daemon.stop_both()
    site.wait_write("beta", since + site.cluster.promise)
    assert site.last_write("alpha") < since + site.cluster.lease + site.cluster.release


def test_a_program_keeps_writing_when_the_gate_is_turned_off(make):
    site = Site(make)
    file = site.cluster.members["alpha"].directory / "failoverd.ini"
    file.write_text(file.read_text().replace("gate = required", "gate = off"))
    site.cluster.upgrade("alpha")
    site.wait_write("alpha", boottime() + site.cluster.promise)
    assert "(gated)" not in site.cluster.command("alpha", "status", "job")[1]


@pytest.mark.keys(resource="everywhere")
def test_a_program_that_runs_everywhere_is_not_silenced(make):
    site = Site(make, everywhere="yes")
    site.daemon.stop_both()
    try:
        site.cluster.wait_up("job", "beta", seen_by="beta")
        now = boottime()
        site.wait_write("alpha", now)
        site.wait_write("beta", now)
    finally:
        site.daemon.cont_both()
    assert "closed by" not in site.database.text()
