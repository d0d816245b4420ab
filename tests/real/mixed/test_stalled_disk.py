# SPDX-License-Identifier: Apache-2.0
"""The guard on Windows ends everything at the end of the lease, although a disk has stalled."""

import pytest

from lab import Cluster, Lab, Role, wants
from lab.daemon import read
from real.mixed.windows import ACTOR, WindowsNodes

PATIENCE = 120
PROCESS = {"type": "process", "command": f"Z:{ACTOR} sleep"}
SERVICE = {"type": "service", "unit": "beacon"}
#: The lease ends well before the guard would replace a worker that hangs.
TIMES = {"heartbeat": "500ms", "lease": "5s", "release": "1s"}


class Node(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def __init__(self, lab, vip, resources):
        roles = [Role("app", vip, resources=resources)]
        super().__init__(lab, nodes=1, witnesses=2, timing="wan", settings=TIMES, roles=roles)
        self.alpha = self.members["alpha"]

    def service_of(self, name):
        return "beacon", ACTOR, "service"

    def actors(self):
        """How many of the role's programs run."""
        lines = [read(f"/proc/{pid}/cmdline") for pid in self.alpha.host.pids()]
        return sum(line.split(b"\0")[0].endswith(b"actor.exe") for line in lines)

    def up(self):
        self.start("w1", "w2", "alpha")
        self.wait_up("app", timeout=PATIENCE)
        assert self.actors() == 2


@pytest.fixture(params=[("10.77.0.100/24", PROCESS), (None, SERVICE)], ids=["address", "service"])
def node(request):
    """The guard has something to log before it kills: that the address is removed, or that it
    replaces the worker for the service's stop."""
    vip, second = request.param
    with Lab() as lab:
        made = Node(lab, vip, {"first": PROCESS, "second": second})
        yield made
        print(made.log("alpha"))


@pytest.mark.skipif(wants.why_not("disk") is not None, reason=f"{wants.why_not('disk')}")
def test_a_stalled_log_keeps_nothing_alive_beside_a_worker_that_hangs(node):
    log = wants.give_stalling_log(node, "alpha")
    node.up()
    with wants.disk(node, "alpha", log.parent):
        node.alpha.daemon.stop_worker()
        node.isolate("alpha")
        node.wait_for(lambda: node.actors() == 0, "everything has ended", 30)
    node.wait_for(lambda: " guard: " in node.inside("alpha", ["cat", log]), "the guard's lines")


def test_a_worker_that_cannot_be_read_from_disk_keeps_nothing_alive(node):
    node.up()
    stalled = node.alpha.directory / "windows/drive_c/lab/stalled"
    stalled.touch()
    node.alpha.daemon.kill_worker()
    node.wait_for(lambda: node.actors() == 0, "everything has ended", 30)
    assert node.alpha.daemon.worker is None
    stalled.unlink()
    node.wait_for(lambda: node.actors() == 2, "the role is back", PATIENCE)
