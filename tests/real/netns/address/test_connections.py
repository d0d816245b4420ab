# SPDX-License-Identifier: Apache-2.0
"""Clients that wait on a TCP connection while its address moves: resets and tickles."""

import os
import re
import signal
import sys
from pathlib import Path

import pytest

from lab import WAIT, Role, boottime
from lab.clients import PEER, TCP_PORT, connections, hold, serve

VIP, VIP6, LINK_LOCAL = "10.77.0.100", "fd77::64", "fe80::64"
#: Far more than the time in which a standby learns of a connection.
LEARNING_S = 1.5
DROP_INVALID = """table inet wall {
chain in { type filter hook input priority 0; ct state invalid drop; }
}
"""
#: Leaves every processor to real-time threads, such as the daemon's, for half a second.
STARVE = """import os, time
end = time.monotonic() + 0.5
for processor in os.sched_getaffinity(0):
    if os.fork() == 0:
        os.sched_setaffinity(0, {processor})
        while time.monotonic() < end:
            os.sched_yield()
        break
"""


class AddressLast(Role):
    def text(self, all_nodes):
        return super().text(all_nodes).replace("web-ip, app", "app, web-ip")


def boot(make, tickle=False, vip_keys=None, **wishes):
    """The servers run on both nodes, and never close a connection."""
    keys = {**({"tickle": "yes"} if tickle else {}), **(vip_keys or {})}
    cluster = make(roles=[Role("web", f"{VIP}/24, {VIP6}/64", vip_keys=keys)], **wishes).boot()
    for name in cluster.nodes:
        serve(host_of(cluster, name))
    return cluster


def host_of(cluster, name):
    return cluster.members[name].host


def known(cluster, *clients):
    cluster.pass_time(LEARNING_S)
    assert [client.events("told") for client in clients] == [[]] * len(clients)
    return clients


def all_told(*clients):
    for client in clients:
        client.wait_event("told", WAIT)


def stays_blocked(cluster, client):
    return cluster.holds_for(1.5, lambda: not client.events("told"))


@pytest.mark.ci
def test_a_planned_move_resets_clients_although_the_service_stops_last(make):
    app = {
        "type": "process",
        "command": " ".join(map(str, [*PEER, "serve", "app", TCP_PORT, "0.0.0.0"])),
    }
    cluster = make(roles=[AddressLast("web", f"{VIP}/24", resources={"app": app})]).boot()
    cluster.client.plumb(["nft", "-f", "-"], DROP_INVALID)
    client = hold(cluster.client, VIP)
    cluster.must("w1", "move", "web", "beta", "--wait")
    all_told(client)
    cluster.wait_log("alpha", f"resource web-ip: reset 1 connection of {VIP}")


@pytest.mark.parametrize("keys", [{}, {"mac": "virtual"}], ids=["interface", "virtual-mac"])
@pytest.mark.parametrize("how", ["move", "drain", "stop", "restart", "shutdown", "reload"])
def test_every_orderly_end_of_an_address_resets_its_clients(make, how, keys):
    cluster = boot(make, vip_keys=keys)
    clients = [hold(cluster.client, address, 3) for address in (VIP, VIP6)]
    if how == "shutdown":
        cluster.end_daemon("alpha", signal.SIGTERM)
    elif how == "reload":
        cluster.roles[:] = [Role("web", "10.77.0.101/24")]
        cluster.write_configuration()
        cluster.must("alpha", "reload")
    else:
        cluster.must("alpha", how, *{"move": ["web", "beta"], "drain": ["alpha"]}.get(how, ["web"]))
    all_told(*clients)
    if how == "restart":
        assert [
            hold(cluster.client, address).events("waiting")[0]["servers"] for address in (VIP, VIP6)
        ] == [["alpha"]] * 2


@pytest.mark.parametrize("is_routed", [False, True], ids=["neighbour", "behind-a-gateway"])
def test_a_client_that_has_left_the_neighbour_cache_is_reset(make, is_routed):
    cluster = boot(make, timing="lan")
    alpha = host_of(cluster, "alpha")
    if is_routed:
        cluster.client.ip(
            "address add fd99::1/128 dev lo nodad", f"route add {VIP6} dev eth0 src fd99::1"
        )
        alpha.ip("route add fd99::1 via fd77::c8")
    clients = [hold(cluster.client, address, 3) for address in (VIP, VIP6)]
    cluster.probers["web"].program.stop()
    alpha.ip("neighbour flush all")
    cluster.must("w1", "move", "web", "beta", "--wait")
    all_told(*clients)


def test_a_reset_keeps_static_neighbours_and_does_not_wait_for_dead_ones(make):
    cluster = boot(make, timing="lan")
    alpha, port = host_of(cluster, "alpha"), cluster.switch.ports["client"][0]
    for address in (VIP, VIP6):
        hold(cluster.client, address)
    cluster.switch.unplug("client")
    alpha.ip(
        "neighbour flush all",
        f"neighbour replace {port.ipv4} lladdr {port.mac} dev eth0 nud permanent",
    )
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.wait_log("alpha", f"reset 1 connection of {VIP6}")
    assert "INCOMPLETE" in alpha.plumb(["ip", "neighbour", "show", port.ipv6])
    assert "PERMANENT" in alpha.plumb(["ip", "neighbour", "show", port.ipv4])


@pytest.mark.parametrize("address", [VIP, VIP6])
def test_clients_that_connect_again_at_once_do_not_stay_with_the_old_owner(make, address):
    cluster = boot(make, timing="lan")
    client = hold(cluster.client, address, 2000, again=True)
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.wait_for(lambda: client.events("waiting")[-1]["servers"] == ["beta"], "all are at beta")
    assert connections(host_of(cluster, "alpha"), address) == 0


def test_other_connections_of_the_host_and_forwarded_ones_are_left_alone(make):
    cluster = boot(make)
    alpha, behind = host_of(cluster, "alpha"), host_of(cluster, "w1")
    serve(behind)
    alpha.set_kernel(net__ipv4__ip_forward=1)
    alpha.plumb(
        ["nft", "-f", "-"],
        f"""table ip router {{
        chain in {{ type nat hook prerouting priority -100
                    ip daddr {VIP} tcp dport 7001 dnat to 10.77.0.13:{TCP_PORT}; }}
        chain out {{ type nat hook postrouting priority 100; ct status dnat snat to 10.77.0.11; }}
        }}""",
    )
    own, forwarded = hold(cluster.client, "10.77.0.11"), hold(cluster.client, VIP, port=7001)
    local = hold(cluster.client, VIP)
    assert forwarded.events("waiting")[0]["servers"] == ["w1"]
    cluster.must("w1", "move", "web", "beta", "--wait")
    all_told(local)
    assert stays_blocked(cluster, forwarded) and not own.events("told")
    assert connections(behind, "10.77.0.13") == 1


def test_a_reload_and_a_killed_worker_reset_nobody(make):
    cluster = boot(make, tickle=True, timing="lan")
    client, daemon = hold(cluster.client, VIP), cluster.members["alpha"].daemon
    cluster.must("alpha", "reload")
    _, worker = daemon.wait_both()
    daemon.kill_worker()
    daemon.wait_both(other_than=[worker])
    assert stays_blocked(cluster, client)
    assert connections(host_of(cluster, "alpha"), VIP) == 1


@pytest.mark.alone
def test_a_worker_that_dies_during_the_reset_leaves_no_address_that_is_deaf(make):
    cluster = boot(make, timing="lan")
    alpha, daemon = host_of(cluster, "alpha"), cluster.members["alpha"].daemon
    hold(cluster.client, VIP, 10_000)
    _, worker = daemon.wait_both()
    inside = re.search(r"NSpid:.*\t(\d+)", Path(f"/proc/{worker}/status").read_text())[1]
    killer = alpha.start(
        "killer",
        [
            "chrt",
            "-f",
            "90",
            "sh",
            "-c",
            f"""
        ip -4 monitor route | while read -r line; do case $line in
            'Deleted local {VIP} '*) kill -9 {inside}; echo killed; break;;
            blackhole*) echo watching;;
        esac; done""",
        ],
    )

    def watches():
        alpha.ip("route add blackhole 192.0.2.1", "route delete 192.0.2.1")
        return "watching" in killer.text()

    cluster.wait_for(watches, "it watches")
    daemon.deaths_caused += 1
    cluster.command("alpha", "restart", "web")
    killer.wait_line("killed")
    daemon.wait_both(other_than=[worker])
    assert hold(cluster.client, VIP).events("waiting")[0]["servers"] == ["alpha"]


def test_without_tickle_a_client_of_a_lost_owner_waits(make):
    cluster = boot(make)
    (client,) = known(cluster, hold(cluster.client, VIP))
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    assert stays_blocked(cluster, client)


@pytest.mark.ci
@pytest.mark.keys(resource="tickle")
def test_the_next_owner_tickles_the_clients_of_a_lost_one(make):
    cluster = boot(make, tickle=True)
    clients = known(cluster, *(hold(cluster.client, address, 3) for address in (VIP, VIP6)))
    cluster.power_off("alpha")
    all_told(*clients)
    cluster.wait_log("beta", "resource web-ip.2: tickled 3 of 3 connections")


def test_a_client_on_the_next_owner_is_tickled(make):
    cluster = boot(make, tickle=True)
    beta = host_of(cluster, "beta")
    clients = known(cluster, *(hold(beta, address) for address in (VIP, VIP6)))
    cluster.power_off("alpha")
    all_told(*clients)
    assert VIP6 not in beta.plumb(["ip", "-6", "route"])


def test_a_client_on_the_next_owner_is_tickled_beside_a_route_with_the_highest_metric(make):
    cluster = boot(make, tickle=True)
    beta = host_of(cluster, "beta")
    beta.plumb(["ip", "route", "add", VIP6, "dev", "eth0", "metric", str(2**32 - 1)])
    clients = known(cluster, hold(beta, VIP6))
    cluster.power_off("alpha")
    all_told(*clients)


@pytest.mark.alone
def test_a_client_on_the_next_owner_is_tickled_although_the_local_route_comes_late(make):
    """Linux inserts that of an IPv6 address from a work queue, here after the first tickle."""
    cluster = boot(make, tickle=True)
    beta = host_of(cluster, "beta")
    clients = known(cluster, hold(beta, VIP6))
    cluster.isolate("alpha")
    beta.plumb(["chrt", "--rr", "1", sys.executable, "-c", STARVE])
    all_told(*clients)


def test_a_link_local_address_is_tickled(make):
    cluster = make(
        roles=[Role("web", f"{VIP}/24, {LINK_LOCAL}/64", vip_keys={"tickle": "yes"})]
    ).boot()
    serve(host_of(cluster, "alpha"))
    clients = known(cluster, hold(cluster.client, f"{LINK_LOCAL}%eth0"))
    cluster.power_off("alpha")
    all_told(*clients)


@pytest.mark.parametrize("fault", ["isolate", "freeze", "kill_both", "stop_worker"])
def test_clients_are_tickled_however_the_owner_is_lost(make, fault):
    cluster = boot(make, tickle=True, vip_keys={"mac": "virtual"} if fault == "isolate" else {})
    clients = known(cluster, hold(cluster.client, VIP))
    if hasattr(cluster, fault):
        getattr(cluster, fault)("alpha")
    else:
        getattr(cluster.members["alpha"].daemon, fault)()
    cluster.rely_on_gate()
    all_told(*clients)


def test_a_standby_that_is_reloaded_after_the_loss_still_tickles(make):
    cluster = boot(make, tickle=True, timing="lan")
    clients = known(cluster, *(hold(cluster.client, address) for address in (VIP, VIP6)))
    cluster.must("w1", "maintenance", "--cluster")  # the takeover waits for the reload
    cluster.power_off("alpha")
    cluster.must("beta", "reload")
    cluster.must("w1", "maintenance", "--cluster", "--end")
    all_told(*clients)


def test_a_standby_whose_worker_is_killed_after_the_loss_still_tickles(make):
    cluster = boot(make, tickle=True, timing="lan")
    clients = known(cluster, *(hold(cluster.client, address) for address in (VIP, VIP6)))
    cluster.must("w1", "maintenance", "--cluster")  # the takeover waits for the next worker
    cluster.power_off("alpha")
    cluster.wait_log("beta", "alpha is unreachable")
    daemon = cluster.members["beta"].daemon
    _, worker = daemon.wait_both()
    daemon.kill_worker()
    daemon.wait_both(other_than=[worker])
    cluster.must("w1", "maintenance", "--cluster", "--end")
    all_told(*clients)


def test_a_reload_right_after_the_takeover_does_not_end_the_tickles(make):
    cluster = boot(make, tickle=True, timing="lan")
    clients = known(cluster, *(hold(cluster.client, address) for address in (VIP, VIP6)))
    cluster.client.plumb(
        ["nft", "-f", "-"], DROP_INVALID.replace("ct state invalid", f"tcp sport {TCP_PORT}")
    )
    cluster.power_off("alpha")
    cluster.wait_log("beta", "tickled 1 of 1")
    cluster.must("beta", "reload")
    cluster.client.plumb(["nft", "flush", "ruleset"])
    all_told(*clients)


def test_a_standby_that_was_restarted_and_a_third_node_tickle_too(make):
    cluster = boot(make, tickle=True, nodes=3, witnesses=2)
    first = hold(cluster.client, VIP)
    cluster.must("beta", "reload")
    known(cluster, first)
    cluster.power_off("alpha")
    all_told(first)
    (second,) = known(cluster, hold(cluster.client, VIP))
    cluster.power_off(cluster.wait_up("web", after="alpha"))
    all_told(second)


@pytest.mark.parametrize("tickle", [False, True])
def test_no_connection_returns_to_life_with_the_address(make, tickle):
    cluster = boot(make, tickle=tickle)
    cluster.must("alpha", "drain", "beta")
    (client,) = known(cluster, hold(cluster.client, VIP))
    since = boottime()
    cluster.isolate("alpha")
    cluster.wait_log("alpha", f"dropped 1 connection of {VIP}", since)
    cluster.heal()
    cluster.wait_up("web", "alpha", seen_by="alpha")
    assert connections(host_of(cluster, "alpha"), VIP) == 0
    if tickle:
        all_told(client)


def test_the_next_worker_clears_what_the_guard_has_left_of_an_address(make):
    cluster = boot(make, vip_keys={"mac": "virtual"}, timing="lan")
    alpha, daemon = host_of(cluster, "alpha"), cluster.members["alpha"].daemon
    hold(cluster.client, VIP)
    daemon.stop_worker()
    cluster.wait_up("web", "beta", seen_by="beta")
    daemon.kill_worker()
    cluster.wait_for(lambda: connections(alpha, VIP) == 0, "the connection is dropped")
    cluster.wait_for(lambda: "vip-" not in alpha.run(["ip", "link"])[1], "the macvlans are gone")


def test_a_firewall_that_drops_invalid_packets_defeats_the_tickle(make):
    cluster = boot(make, tickle=True)
    cluster.client.plumb(["nft", "-f", "-"], DROP_INVALID)
    # By its sequence numbers, one in four takes the tickle for an old segment and lets it pass.
    (client,) = known(cluster, hold(cluster.client, VIP, 32))
    cluster.power_off("alpha")
    cluster.wait_log("beta", "tickled 32 of 32")
    assert stays_blocked(cluster, client)


def test_the_same_firewall_on_the_new_owner_does_not(make):
    cluster = boot(make, tickle=True)
    host_of(cluster, "beta").plumb(["nft", "-f", "-"], DROP_INVALID)
    clients = known(cluster, hold(cluster.client, VIP))
    cluster.power_off("alpha")
    all_told(*clients)


@pytest.mark.alone
def test_ten_thousand_clients_are_told_and_no_lease_ends(make):
    cluster = boot(make, tickle=True, timing="fast")
    client = hold(cluster.client, VIP, 10_000)
    since = boottime()
    cluster.must("w1", "move", "web", "beta", "--wait")
    all_told(client)
    client = hold(cluster.client, VIP, 10_000)
    cluster.pass_time(2 * LEARNING_S)
    assert cluster.said_anywhere("lease expired", since) == []
    cluster.power_off("beta")
    all_told(client)
    assert cluster.said_anywhere("lease expired", since) == []


@pytest.mark.alone
def test_resets_and_tickles_leave_a_single_processor_to_the_lease(make):
    """The threads that do both have the real-time priority of the loop, and slices of 100 ms."""
    cluster = boot(make, tickle=True, timing="fast", settings={"lease": "80ms"})
    processors = sorted(os.sched_getaffinity(0))
    for name, processor in zip(cluster.nodes, (processors[0], processors[-1])):
        for thread in os.listdir(f"/proc/{cluster.members[name].daemon.worker}/task"):
            os.sched_setaffinity(int(thread), {processor})
    (client,) = known(cluster, hold(cluster.client, VIP, 10_000))
    since = boottime()
    cluster.must("w1", "move", "web", "beta", "--wait")
    all_told(client)
    cluster.wait_log("beta", "tickled 10000 of 10000")
    assert cluster.said_anywhere("lease expired", since) == []
