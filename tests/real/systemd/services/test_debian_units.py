# SPDX-License-Identifier: Apache-2.0
"""Killing ends the units of Debian's common servers, so they need no key and no fencing."""

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, UnitCluster, make_base, make_product
from real.systemd.nodes.base import inside, layer, write
from real.systemd.nodes.fresh import make_installed

PACKAGES = ("nginx-light", "apache2", "haproxy", "redis-server")
UNITS = ("nginx", "apache2", "haproxy", "redis-server")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    directory = tmp_path_factory.mktemp("servers")
    servers = make_installed("systemd-servers", PACKAGES)
    product = make_product(directory, servers)
    with layer(directory, "product", servers) as root:
        inside(root, "systemctl", "disable", *UNITS)
        write(root, "etc/apache2/ports.conf", "ServerName localhost\nListen 8080\n")
    with open_lab() as lab:
        yield UnitCluster(
            lab,
            f"{servers}:{make_base()}",
            product,
            settings={"accept_overlap": "no"},
            roles=[
                Role(unit, resources={unit: {"type": "service", "unit": unit}}) for unit in UNITS
            ],
        ).boot()


def wait_healthy(cluster):
    cluster.wait_for(
        lambda: all(cluster.command(member, "status")[0] == 0 for member in cluster.members),
        lambda: cluster.command("alpha", "status")[1],
        PATIENCE,
    )


def test_neither_status_nor_check_asks_for_a_remedy(cluster):
    wait_healthy(cluster)
    assert " overlap: " not in cluster.must("beta", "check")


@pytest.mark.parametrize("unit", UNITS)
def test_a_server_that_was_killed_is_restarted_and_can_move(cluster, unit):
    cluster.systemctl("alpha", "kill", "--kill-who=main", "-s", "KILL", unit)
    cluster.wait_for(lambda: cluster.status("alpha").restarts(unit) == 1, "a restart in place")
    wait_healthy(cluster)
    cluster.bring(unit, "beta")
    wait_healthy(cluster)
