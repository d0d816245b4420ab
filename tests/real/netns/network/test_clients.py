# SPDX-License-Identifier: Apache-2.0
"""The way to the clients. Heartbeats use the first network, and the role's address is on the
second."""

import pytest

from lab import Role
from lab.host import boottime

VIP = {4: "10.78.0.100/24", 6: "fd78::100/64"}
CLIENTS = 1


def start(make, family=4, has_gateway=True, nodes=2, before=None):
    role = Role("web", VIP[family], vip_keys={"interface": "eth1"})
    cluster = make(nodes=nodes, networks=2, heartbeats=1, roles=[role])
    router = cluster.lab.host("router")
    port = cluster.switch.connect(router, 1)[CLIENTS]
    cluster.gateway = port.ipv4 if family == 4 else port.ipv6
    for name in cluster.nodes if has_gateway else ():
        cluster.members[name].host.ip(f"route add default via {cluster.gateway} dev eth1")
    if before is not None:
        before(cluster)
    return cluster.boot()


def says(cluster, name, words):
    code, out, _ = cluster.command(name, "status")
    return code != 0 and words in " ".join(out.split())


def wait_all_say(cluster, words):
    cluster.wait_for(
        lambda: all(says(cluster, name, words) for name in cluster.members),
        lambda: cluster.command("w1", "status")[1],
    )


def is_healthy(cluster):
    return all(cluster.command(name, "status")[0] == 0 for name in cluster.members)


def stays(cluster, seconds=6):
    return cluster.holds_for(seconds, lambda: cluster.owner("web") == "alpha")


@pytest.mark.parametrize(
    "family, has_gateway, way, percent",
    [
        pytest.param(4, True, "in", 100, marks=pytest.mark.ci),
        (4, False, "out", 100),
        (4, True, "out", 90),
        (6, True, "out", 100),
        (6, False, "in", 100),
    ],
)
def test_a_role_leaves_an_owner_whose_port_is_dead(make, family, has_gateway, way, percent):
    cluster = start(make, family, has_gateway)
    prober = cluster.probe("web")
    prober.wait_owner("alpha")
    since = boottime()
    cluster.switch.lose_at_port("alpha", CLIENTS, way, percent)
    prober.wait_owner("beta", after=since)
    wait_all_say(cluster, "clients cannot reach alpha on eth1")
    assert "clients cannot reach" in cluster.command("beta", "why", "web")[1]
    code, _, err = cluster.command("beta", "move", "web", "alpha")
    assert code == 1 and "clients" in err, err

    cluster.switch.lose_at_port("alpha", CLIENTS, way, 0)
    cluster.wait_for(lambda: is_healthy(cluster), "healthy again")
    assert prober.changes() == ["alpha", "beta"]


def test_the_other_nodes_are_enough_to_judge_an_owner(make):
    cluster = start(make, has_gateway=False, nodes=3)
    cluster.switch.unplug("alpha", CLIENTS)
    cluster.wait_up("web", "beta")


@pytest.mark.parametrize("from_the_start", [False, True])
def test_a_standby_with_a_dead_port_is_named_and_passed_over(make, from_the_start):
    def unplug(cluster):
        cluster.switch.unplug("beta", CLIENTS)

    cluster = start(make, nodes=3, before=unplug if from_the_start else None)
    unplug(cluster)
    wait_all_say(cluster, "clients cannot reach beta on eth1")
    assert cluster.owner("web") == "alpha"
    cluster.power_off("alpha")
    cluster.wait_up("web", "gamma")


def test_a_gateway_that_fails_for_all_is_named_and_moves_nothing(make):
    cluster = start(make)
    cluster.wait_for(lambda: is_healthy(cluster), "healthy")
    cluster.switch.unplug("router", CLIENTS)
    wait_all_say(cluster, f"the gateway {cluster.gateway} no longer answers")
    assert stays(cluster)
    cluster.switch.plug("router", CLIENTS)
    cluster.wait_for(lambda: is_healthy(cluster), "healthy again")
    assert stays(cluster, 3)


def test_ports_that_all_fail_are_named_and_move_nothing(make):
    cluster = start(make)
    assert stays(cluster, 3)
    for name in cluster.nodes:
        cluster.switch.unplug(name, CLIENTS)
    wait_all_say(cluster, "no longer answers")
    assert stays(cluster)
    for name in cluster.nodes:
        since = boottime()
        cluster.must(name, "reload")
        cluster.wait_log(name, "no longer answers", since)
    wait_all_say(cluster, "NOT HEALTHY")
    assert stays(cluster, 3)


def test_an_owner_keeps_its_role_if_no_other_node_could_take_it(make):
    cluster = start(make)
    cluster.must("beta", "drain", "beta")
    cluster.switch.unplug("alpha", CLIENTS)
    wait_all_say(cluster, "clients cannot reach alpha on eth1")
    assert stays(cluster, 3)
    cluster.must("beta", "resume", "beta")
    cluster.wait_up("web", "beta")


@pytest.mark.parametrize("has_gateway", [False, True])
def test_isolated_ports_cause_no_move_and_no_alarm(make, has_gateway):
    def isolate(cluster):
        for name in cluster.members:
            port = cluster.switch.ports[name][CLIENTS].name
            cluster.switch.host.ip(f"link set {port} type bridge_slave isolated on")

    cluster = start(make, has_gateway=has_gateway, before=isolate)
    cluster.wait_for(lambda: is_healthy(cluster), "healthy")
    assert cluster.holds_for(15, lambda: is_healthy(cluster) and cluster.owner("web") == "alpha")
    if has_gateway:
        cluster.switch.unplug("alpha", CLIENTS)
        cluster.wait_up("web", "beta")


def test_a_client_that_leaves_is_no_fault(make):
    cluster = start(make, has_gateway=False)
    cluster.probe("web").wait_owner("alpha")
    assert stays(cluster, 11)
    cluster.switch.unplug("client", CLIENTS)
    assert cluster.holds_for(8, lambda: is_healthy(cluster) and cluster.owner("web") == "alpha")
