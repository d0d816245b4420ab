# SPDX-License-Identifier: Apache-2.0
"""The way to the clients on a node with Windows. Wine can show this for ICMP over IPv4 only."""

import pytest

from lab import Cluster, Lab, Role
from real.mixed.conftest import OPEN_CLUSTERS
from real.mixed.windows import ACTOR, WindowsNodes
from real.systemd.nodes import PATIENCE

CLIENTS = 1


class TwoNetworks(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def __init__(self, lab):
        role = Role("web", "10.78.0.100/24", vip_keys={"interface": "eth1"})
        settings = {"lease": "20s", "release": "2s"}
        super().__init__(lab, networks=2, heartbeats=1, roles=[role], settings=settings)
        gateway = self.switch.connect(lab.host("router"), 1)[CLIENTS].ipv4
        for name in self.nodes:
            self.members[name].host.ip(f"route add default via {gateway}")

    def service_of(self, name):
        return "unused", ACTOR


@pytest.fixture
def cluster():
    with Lab() as lab:
        made = TwoNetworks(lab)
        OPEN_CLUSTERS.append(made)
        try:
            made.start("alpha")
            made.wait_log("alpha", "address filter: active", timeout=PATIENCE)
            made.start("beta", "w1")
            yield made
        finally:
            OPEN_CLUSTERS.remove(made)


def test_a_role_leaves_a_dead_port_of_windows_and_windows_takes_it_from_one(cluster):
    def is_ready(node):
        return all(cluster.status(name).is_ready("web", node) for name in ("beta", "w1"))

    owner = cluster.wait_up("web", timeout=PATIENCE, seen_by="w1")
    for _ in cluster.nodes:
        (other,) = set(cluster.nodes) - {owner}
        cluster.wait_for(lambda node=other: is_ready(node), f"{other} is ready", PATIENCE)
        cluster.switch.unplug(owner, CLIENTS)
        cluster.wait_up("web", other, timeout=PATIENCE, seen_by="w1")
        assert f"clients cannot reach {owner} on eth1" in cluster.log(owner)
        cluster.switch.plug(owner, CLIENTS)
        owner = other
