# SPDX-License-Identifier: Apache-2.0
"""A gateway: one role with as many resources as there may be, on several interfaces."""

import math

import pytest

from lab import NO_GATE, Knocker, Role, boottime
from lab.network import IPV4, IPV6

MOST = 64
NETWORKS = 2
#: As in test_gate.py.
BUSY_S = 0.05


def vip(network, count, first=0):
    items = [
        f"{IPV6[network]}{0x100 + i:x}/64" if i % 2 else f"{IPV4[network]}.{100 + i}/24"
        for i in range(first, first + count)
    ]
    return {"type": "vip", "interface": f"eth{network}", "address": ", ".join(items)}


def gateway(last=21):
    return Role(
        "gw", resources={"wan": vip(1, 22), "dmz": vip(1, 21, first=50), "lan": vip(0, last)}
    )


def addresses(role):
    return [
        item.split("/")[0].strip()
        for values in role.resources.values()
        for item in values.get("address", "").split(",")
        if item
    ]


def boot(make, role, timing="lan"):
    cluster = make(roles=[role], networks=NETWORKS, timing=timing).boot()
    wait_all_on(cluster, "alpha")
    return cluster


def wait_all_on(cluster, *names):
    cluster.wait_for(
        lambda: all(
            cluster.watch.standing(address) == list(names)
            for address in addresses(cluster.roles[0])
        ),
        f"all on {names}",
    )


def assert_never_twice(cluster):
    assert [
        address for address in addresses(cluster.roles[0]) if cluster.watch.overlaps(address)
    ] == []


def assert_untouched(cluster, these, since):
    for address in these:
        name, start, end = cluster.watch.intervals(address)[-1]
        assert name == "alpha" and start < since and math.isinf(end), address


def reload(cluster, role):
    cluster.roles[:] = [role]
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload")


@pytest.mark.parametrize(
    "role",
    [gateway(), Role("gw", resources={"lan": vip(0, MOST)})],
    ids=["three lists", "one list"],
)
def test_all_addresses_are_moved_and_taken_over(make, role):
    assert len(addresses(role)) == MOST
    cluster = boot(make, role)
    cluster.must("w1", "move", "gw", "beta", "--wait")
    wait_all_on(cluster, "beta")
    cluster.settle()
    cluster.power_off("beta")
    wait_all_on(cluster, "alpha")
    cluster.wait_up("gw", "alpha")
    assert_never_twice(cluster)


def test_a_killed_worker_leaves_all_addresses_to_the_next(make):
    cluster = boot(make, gateway())
    daemon = cluster.members["alpha"].daemon
    _, worker = daemon.wait_both()
    since = boottime()
    daemon.kill_worker()
    daemon.wait_both(other_than=[worker])
    cluster.settle()
    assert_untouched(cluster, addresses(gateway()), since)
    cluster.must("w1", "stop", "gw")
    wait_all_on(cluster)


def test_the_guard_removes_all_addresses_of_a_worker_that_hangs(make):
    cluster = boot(make, gateway())
    daemon = cluster.members["alpha"].daemon
    daemon.stop_worker()
    wait_all_on(cluster, "beta")
    daemon.cont_worker()
    cluster.settle()
    assert_never_twice(cluster)


def test_the_gate_silences_the_last_address(make):
    cluster = boot(make, gateway())
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    neighbour = cluster.lab.host("neighbour")
    cluster.switch.connect(neighbour, 67)
    alpha = cluster.members["alpha"]
    knocker = Knocker(neighbour, addresses(gateway())[-1], alpha.host, cluster.switch)
    since = alpha.daemon.kill_both()
    end = alpha.daemon.lease_end()
    cluster.wait_up("gw", "beta", seen_by="beta")
    last = knocker.stop()
    assert last and all(since < when <= end + BUSY_S for when in last.values()), last


def test_a_reload_adds_or_removes_the_last_address_and_touches_no_other(make):
    cluster = boot(make, gateway(last=20))
    *others, last = addresses(gateway())
    since = boottime()
    reload(cluster, gateway())
    wait_all_on(cluster, "alpha")
    cluster.settle()
    reload(cluster, gateway(last=20))
    cluster.wait_for(lambda: cluster.watch.standing(last) == [], "it is gone")
    cluster.settle()
    assert_untouched(cluster, others, since)


def test_the_last_resource_is_maintained_and_restarted_by_itself(make, tmp_path):
    role = gateway(last=20)
    role.resources["app"] = {
        "type": "process",
        "command": f"/bin/sh -c 'echo >>{tmp_path}/starts; exec sleep 1000'",
    }
    cluster = boot(make, role)
    since = boottime()
    cluster.must("alpha", "maintenance", "app")
    risks = [line for line in cluster.status("alpha").json["risks"] if "maintenance" in line]
    assert len(risks) == 1 and "app" in risks[0], risks
    cluster.must("alpha", "maintenance", "app", "--end")
    cluster.must("alpha", "restart", "app")
    cluster.wait_for(lambda: (tmp_path / "starts").read_text() == "\n\n", "a second start")
    assert_untouched(cluster, addresses(role), since)
