# SPDX-License-Identifier: Apache-2.0
"""The key `track`: an address on a bridge, which keeps its carrier without its uplink."""

import re

import pytest

from lab import Role, boottime
from lab.manual import Manual

VIP = "10.77.0.100/24"


def bridged(make, **keys):
    """Each node has its addresses on br0, with the uplink eth0 and the port of a guest."""
    cluster = make(networks=2, roles=[Role("web", VIP, vip_keys={"interface": "br0", **keys})])
    for name in cluster.nodes:
        port = cluster.switch.ports[name][0]
        cluster.members[name].host.ip(
            f"link add br0 address {port.mac} type bridge forward_delay 0 mcast_snooping 0",
            "link add veth0 type veth peer name guest0",
            "addr flush dev eth0",
            "link set veth0 master br0 up",
            "link set guest0 arp off up",
            "link set eth0 master br0",
            "link set br0 up",
            f"addr add {port.ipv4}/24 dev br0",
        )
    return cluster


@pytest.mark.ci
@pytest.mark.keys(resource="track")
def test_a_bridge_whose_uplink_is_pulled_gives_the_role_away(make):
    recipe = Manual("failoverd-network.7").section("Bridges and bonds").blocks()[0]
    cluster = bridged(make, **dict(re.findall(r"^(track) = (.*)", recipe, re.M))).boot()
    reason = "tracked interface eth0 is down or has no carrier"
    cluster.switch.carrier("alpha", False, network=0)
    cluster.probe("web").wait_owner("beta")
    cluster.wait_log("alpha", reason)
    for name, *words in ("alpha", "status"), ("beta", "status"), ("alpha", "why", "web"):
        cluster.wait_for(
            lambda: reason in cluster.command(name, *words)[1],
            lambda: f"{name} names it: {cluster.command(name, *words)}",
        )
    assert not cluster.status("beta").is_ready("web", "alpha")

    cluster.switch.carrier("alpha", True, network=0)
    cluster.wait_for(lambda: cluster.status("beta").is_ready("web", "alpha"), "alpha is ready")
    cluster.must("beta", "move", "web", "alpha", "--wait")
    cluster.probe("web").wait_owner("alpha")


def test_each_node_follows_the_names_of_its_own_list(make):
    cluster = bridged(make, **{"track": "eth0, veth0", "track.beta": "eth0, lan7"})
    cluster.members["beta"].host.ip("link set veth0 down")
    cluster.boot()
    beta = cluster.members["beta"].host

    def wait_ready(is_ready):
        cluster.wait_for(
            lambda: cluster.status("alpha").is_ready("web", "beta") == is_ready,
            f"beta is ready: {is_ready}",
        )

    cluster.wait_log("beta", "tracked interface lan7 does not exist")
    assert "tracked interface lan7 does not exist on this host" in cluster.checked("beta")
    wait_ready(False)
    for change, is_ready in [
        (["link add lan7 up type veth peer name far7", "link set far7 up"], True),
        (["link set lan7 name lan8"], False),
        (["link property add dev lan8 altname lan7"], True),
        (["link del lan8"], False),
    ]:
        beta.ip(*change)
        wait_ready(is_ready)


def test_in_a_maintenance_the_address_stays_and_is_announced_when_the_uplink_returns(make):
    cluster = bridged(make, track="eth0").boot()
    cluster.must("alpha", "maintenance", "web")
    since = boottime()
    cluster.switch.carrier("alpha", False, network=0)
    cluster.wait_log("alpha", "tracked interface eth0 is down", since)
    cluster.switch.carrier("alpha", True, network=0)
    cluster.wait_log(
        "alpha",
        "interface eth0 has changed; announcing address 10.77.0.100 to the network again",
        since,
    )
    assert [stay[0] for stay in cluster.watch.intervals("10.77.0.100") if stay[2] > since] == [
        "alpha"
    ]


def test_check_names_the_uplink_and_a_reload_adds_it_without_touching_the_address(make):
    cluster = bridged(make).boot()
    advice = "track = eth0"
    assert advice in cluster.checked("alpha")
    cluster.members["beta"].host.ip("link del veth0")
    assert advice not in cluster.checked("beta")

    stays = cluster.watch.intervals("10.77.0.100")
    cluster.roles[0].vip_keys["track"] = "eth0"
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload")
    cluster.settle()
    assert advice not in cluster.checked("alpha")
    assert cluster.watch.intervals("10.77.0.100") == stays
    cluster.switch.carrier("alpha", False, network=0)
    cluster.probe("web").wait_owner("beta")
