# SPDX-License-Identifier: Apache-2.0
"""An address in a VLAN for which the nodes have no interface."""

import json

import pytest

from lab import LabError, Prober, Role

ADDRESS = "10.79.0.100"
#: With the MAC address of the interface, and with one of its own.
KEYS = [{}, {"mac": "virtual"}]


@pytest.fixture(params=KEYS, ids=["interface", "virtual"])
def cluster(request, make):
    """Two nodes, and a client in that VLAN that asks for the address."""
    ip = {"type": "vip", "address": f"{ADDRESS}/24", "interface": "eth0", "vlan": "100"}
    made = make(roles=[Role("web", resources={"ip": {**ip, **request.param}})])
    client = made.lab.host("client")
    made.switch.connect(client, 200)
    try:
        client.ip("link add link eth0 name eth0.100 type vlan id 100")
    except LabError:
        pytest.skip("this kernel has no VLANs")
    client.ip("link set eth0.100 up", "addr add 10.79.0.200/24 dev eth0.100")
    made.client = client
    made.probers["web"] = Prober(client, ADDRESS, made.switch, "eth0.100")
    return made.boot()


def made_interfaces(cluster, name):
    _, text = cluster.members[name].host.run(["ip", "-json", "link", "show", "type", "vlan"])
    return [link["ifname"] for link in json.loads(text) if link]


@pytest.mark.keys(resource="vlan")
def test_it_moves_and_leaves_no_interface_behind(cluster):
    prober = cluster.probers["web"]
    prober.wait_owner("alpha")
    assert made_interfaces(cluster, "alpha") == ["eth0.100"]
    cluster.must("alpha", "move", "web", "beta", "--wait")
    prober.wait_owner("beta")
    cluster.wait_for(lambda: made_interfaces(cluster, "alpha") == [], "it is removed")
    cluster.members["beta"].daemon.stop_worker()
    prober.wait_owner("alpha")
    cluster.members["beta"].daemon.cont_worker()
    cluster.wait_for(lambda: made_interfaces(cluster, "beta") == [], "it is removed")
    assert cluster.watch.overlaps(ADDRESS) == []
