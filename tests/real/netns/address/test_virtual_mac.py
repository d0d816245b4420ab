# SPDX-License-Identifier: Apache-2.0
"""An address with a MAC address of its own: no cache of a neighbour changes, and there is never a
second station with that address."""

import json
import re
import signal

import pytest

from lab import Knocker, Role, boottime

VIPS = ["10.77.0.100/24", "fd77::64/64"]
#: How late the last answer of a stuck node may seem on a busy test machine.
BUSY_S = 0.05


def boot(make, vip=VIPS[0], **wishes):
    return make(roles=[Role("web", vip, vip_keys={"mac": "virtual"})], **wishes).boot()


def stations(cluster, is_on=True):
    """MAC addresses of the macvlan interfaces of each node that is on; also of those that are
    switched off, and so nobody's."""
    found = {}
    for name in cluster.nodes:
        if cluster.members[name].daemon is None:
            continue
        _, text = cluster.members[name].host.run(["ip", "-json", "link", "show", "type", "macvlan"])
        found[name] = [
            link["address"]
            for link in json.loads(text)
            if link and (not is_on or "UP" in link["flags"])
        ]
    return found


def known_as(cluster, vip):
    """The MAC address of the virtual address, as its client knows it."""
    _, text = cluster.client.run(["ip", "-json", "neigh", "show", vip.split("/")[0]])
    return json.loads(text)[0]["lladdr"]


@pytest.mark.parametrize("vip", VIPS)
def test_clients_know_it_by_the_same_mac_address_after_a_takeover(make, vip):
    """Fault 1: the owner loses its power."""
    cluster = boot(make, vip)
    prober = cluster.probe("web")
    mac = known_as(cluster, vip)
    assert stations(cluster) == {"alpha": [mac], "beta": []}
    beta = cluster.members["beta"]
    _, said = beta.host.run(
        [beta.binary, "check", *beta.options("config", "key", "state-dir", "run-dir")]
    )
    assert f"web-ip: the virtual MAC address is {mac}" in said, said
    cluster.power_off("alpha")
    prober.wait_owner("beta")
    assert known_as(cluster, vip) == mac
    assert stations(cluster) == {"beta": [mac]}


@pytest.mark.keys(resource="address interface mac")
def test_a_planned_move_removes_the_station_before_another_comes(make):
    cluster = boot(make)
    prober = cluster.probe("web")
    mac = known_as(cluster, VIPS[0])
    since = boottime()
    for target in ("beta", "alpha", "beta"):
        cluster.must("alpha", "move", "web", target, "--wait")
        prober.wait_owner(target)
        other = "alpha" if target == "beta" else "beta"
        assert stations(cluster) == {target: [mac], other: []}
        cluster.wait_for(lambda: stations(cluster, is_on=False)[other] == [], "it is removed")
    print("outages:", [round(outage["ms"]) for outage in prober.outages(since)])
    _, said = cluster.members["alpha"].host.run(["sysctl", "-n", "net.ipv4.conf.eth0.arp_ignore"])
    assert said.strip() == "0"


@pytest.mark.alone
def test_the_guard_removes_the_station_of_a_worker_that_hangs(make):
    """Fault 3: the worker stands still for longer than the lease."""
    # With a longer lease the address would have a lifetime, and the kernel would remove it too.
    cluster = boot(make, timing="fast")
    mac = known_as(cluster, VIPS[0])
    daemon = cluster.members["alpha"].daemon
    daemon.stop_worker()
    cluster.probe("web").wait_owner("beta")
    assert stations(cluster) == {"alpha": [], "beta": [mac]}
    daemon.cont_worker()
    cluster.settle()


def test_a_killed_worker_leaves_the_station_to_the_next(make, calm):
    """Fault 33: the worker alone is killed."""
    cluster = boot(make)
    before = stations(cluster)
    daemon = cluster.members["alpha"].daemon
    _, worker = daemon.wait_both()
    with calm(cluster, seconds=1):
        daemon.kill_worker()
        daemon.wait_both(other_than=[worker])
    assert stations(cluster) == before


def test_a_node_without_guard_and_worker_is_silent_from_its_lease_end_on(make):
    """Fault 3: guard and worker of the owner are stopped together. Another owner would answer with
    the same MAC address, so there is no other node."""
    cluster = boot(make, nodes=1, witnesses=2, timing="lan")
    if not cluster.rely_on_gate():
        pytest.skip("this host can have no packet gate")
    host = cluster.lab.host("neighbour")
    cluster.switch.connect(host, 67)
    alpha = cluster.members["alpha"]
    knocker = Knocker(host, "10.77.0.100", alpha.host, cluster.switch, known_as(cluster, VIPS[0]))
    since = alpha.daemon.stop_both()
    end = alpha.daemon.lease_end()
    cluster.wait_for(lambda: boottime() > end + 0.5, "the lease has ended")
    assert since < knocker.stop()["neighbour"] < end + BUSY_S
    prober = cluster.probe("web")
    assert prober.owner is None and prober.program.events("silent")[-1]["t"] < end + BUSY_S
    alpha.daemon.cont_both()


@pytest.mark.parametrize("has_expired", [False, True])
def test_cleanup_removes_the_station(make, has_expired):
    """Fault 32: guard and worker are killed together."""
    cluster = boot(make, nodes=1, witnesses=0, timing="wan")
    cluster.end_daemon("alpha", signal.SIGKILL)
    alpha = cluster.members["alpha"]
    assert len(stations(cluster)["alpha"]) == 1
    if has_expired:
        alpha.host.ip("addr flush to 10.77.0.100/32")
    code, said = alpha.host.run(
        [alpha.binary, "cleanup", *alpha.options("config", "key", "state-dir", "run-dir")]
    )
    assert code == 0 and re.search(r"10.77.0.100 on interface (eth0|vip-\w+): removed", said), said
    assert stations(cluster, is_on=False)["alpha"] == []


def test_a_reload_gives_and_takes_the_station_without_a_move(make):
    """Fault 55: the file changes, on one member after the other."""
    cluster = boot(make)
    prober, since = cluster.probe("web"), boottime()
    virtual = stations(cluster)["alpha"]
    for keys, expected in (({}, []), ({"mac": "virtual"}, virtual)):
        cluster.roles[0].vip_keys = keys
        cluster.write_configuration()
        for name in cluster.members:
            cluster.must(name, "reload")
        cluster.settle()
        prober.wait_owner("alpha")
        assert stations(cluster)["alpha"] == expected
        assert len(cluster.watch.standing("10.77.0.100")) == 1
    assert prober.changes(since) == []
    print("outages:", [round(outage["ms"]) for outage in prober.outages(since)])


def test_a_role_with_another_name_keeps_the_station_that_it_has_made(make):
    """Its address comes back on the same node while a thread still deletes the old interface."""
    cluster = boot(make, ", ".join(VIPS), timing="lan")
    virtual = sorted(stations(cluster)["alpha"])
    for name in ("shop", "web"):
        cluster.roles[0].name = name
        cluster.write_configuration()
        for member in ("w1", "beta", "alpha"):
            cluster.must(member, "reload")
        cluster.wait_up(name, "alpha", seen_by="alpha")
        assert cluster.holds_for(1, lambda: not cluster.said_anywhere("another program")), (
            cluster.said_anywhere("another program")
        )
        assert sorted(stations(cluster)["alpha"]) == virtual


def test_the_loop_turns_while_dozens_of_stations_are_switched_off(make):
    """That can take longer than the leases of all roles. How long depends on the kernel's load, so
    the evidence is a status from the middle of the release."""
    cluster = boot(make, ", ".join(f"10.77.0.{100 + i}/24" for i in range(48)), timing="lan")
    alpha = cluster.members["alpha"]
    watch = alpha.host.start(
        "watch", [alpha.binary, "status", "--watch", "--json", *alpha.options("run-dir")]
    )

    def counts():
        return [
            sum(resource["state"] == "up" for resource in json.loads(text)["resources"])
            for _, text in watch.lines
        ]

    cluster.wait_for(lambda: 48 in counts(), "the watch has begun")
    cluster.must("alpha", "stop", "web")
    cluster.wait_for(lambda: 0 in counts(), "all are down")
    assert set(counts()) - {0, 48}
