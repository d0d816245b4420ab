# SPDX-License-Identifier: Apache-2.0
"""A health port, the probe `ping` and the signs of a cloud on a node with Windows."""

import pytest

from real.mixed.conftest import OPEN_CLUSTERS
from lab import Cluster, Lab, Role, boottime
from real.systemd.nodes import PATIENCE
from real.mixed.windows import ACTOR, PROGRAM, WindowsNodes

PORT = 59999
ASK = f"""import sys, urllib.request
for host in sys.argv[1:]:
    try: print(urllib.request.build_opener(urllib.request.ProxyHandler({{}})).open(
        f"http://{{host}}:{PORT}/", timeout=10).status)
    except OSError as error: print(type(error.reason).__name__)"""


class CloudCluster(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def __init__(self, lab):
        port = {"type": "health_port", "port": PORT}
        super().__init__(
            lab,
            timing="lan",
            settings={"lease": "20s", "release": "2s"},
            roles=[
                Role("web", resources={"lb": port}),
                Role("plain", "10.77.0.100/24", nodes=["beta", "alpha"]),
            ],
        )

    def service_of(self, name):
        return "unused", ACTOR

    def at_alpha(self, *words, before=()):
        return self.members["alpha"].host.run(
            [*before, *self._machines["alpha"].command(PROGRAM, *words)]
        )

    def answers(self):
        port = self.switch.ports["alpha"][0]
        hosts = [port.ipv4, f"[{port.ipv6}]"]
        return self.inside("w1", ["/usr/bin/python3", "-c", ASK, *hosts]).split()

    def bring(self, node):
        if self.wait_up("web", timeout=PATIENCE, seen_by="w1") != node:
            self.wait_for(
                lambda: all(self.status(name).is_ready("web", node) for name in ("beta", "w1")),
                f"{node} may own it",
                PATIENCE,
            )
            self.must("w1", "move", "web", node, "--wait", timeout=PATIENCE)


@pytest.fixture(scope="module")
def cluster():
    with Lab() as lab:
        made = CloudCluster(lab)
        OPEN_CLUSTERS.append(made)
        try:
            made.start("alpha")
            made.wait_log("alpha", "address filter: active", timeout=PATIENCE)
            made.start("beta", "w1")
            yield made
        finally:
            OPEN_CLUSTERS.remove(made)


def test_the_port_is_open_on_the_owner_only_and_outlives_a_worker(cluster):
    cluster.bring("alpha")
    cluster.wait_for(lambda: cluster.answers() == ["200"] * 2, "both families answer", PATIENCE)
    assert "already in use" in cluster.at_alpha("internal", "health-port", "try", PORT)[1]
    since = boottime()
    cluster.members["alpha"].daemon.kill_worker()
    assert cluster.answers() == ["200"] * 2
    assert "continues" in cluster.wait_log("alpha", "resource lb: process", since, PATIENCE)
    cluster.bring("beta")
    assert cluster.answers() == ["ConnectionRefusedError"] * 2
    assert "did not stop" not in cluster.log("alpha")


def test_ping(cluster):
    code, text = cluster.at_alpha("internal", "probe", "ping", "10.77.0.12")
    assert (code, text.strip()) == (0, "ok")


def test_check_reads_the_asset_tag(cluster):
    """Wine makes its SMBIOS table from sysfs, and looks for the tag under a name of its own."""
    script = """mount -t tmpfs tmpfs /sys/class && mkdir -p /sys/class/dmi/id &&
        cd /sys/class/dmi/id && echo $0 | tee chassis_tag >chassis_asset_tag &&
        exec "$@" """
    for tag, is_azure in (("7783-7084-3265-9085-8269-3286-77", True), ("1234", False)):
        _, text = cluster.at_alpha(
            "check",
            *cluster.members["alpha"].options(),
            before=["unshare", "--mount", "sh", "-c", script, tag],
        )
        assert "lb port" in text and ("this host runs in Azure" in text) == is_azure
