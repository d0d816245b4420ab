# SPDX-License-Identifier: Apache-2.0
"""What networks and firewalls do to datagrams and announcements."""

import pytest

from lab import boottime, NO_GATE, paths, Role

VIP = "10.77.0.100/24"
PORT = 7360
#: Beyond the promise: the votes of the taker, its address and announcement, on a busy machine.
SLACK_MS = 300


def firewall(cluster, name, chains):
    cluster.members[name].host.plumb(
        ["nft", "-f", "-"],
        f"table inet firewall\ndelete table inet firewall\ntable inet firewall {{\n{chains}\n}}\n",
    )


def test_an_isolated_bystander_that_heals_moves_nothing(make, calm):
    """Fault 7: a bystander is isolated and comes back."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.isolate("beta")
        cluster.wait_for(lambda: "beta" not in cluster.status("alpha").heard(), "beta is missed")
        cluster.pass_time(3 * cluster.promise)
        cluster.heal()
        cluster.settle()


REFUSED = f"chain out {{ type filter hook output priority 0;\nudp dport {PORT} drop\n}}"


@pytest.mark.alone  # on a busy machine, nft starts so slowly that the refusal outlasts the lease
def test_a_firewall_that_refuses_shortly_moves_nothing(make, calm):
    """Fault 40: a firewall is reloaded, and sending is not permitted for half of the lease."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    with calm(cluster, seconds=2 * cluster.promise):
        firewall(cluster, "alpha", REFUSED)
        cluster.pass_time(cluster.lease / 2)
        firewall(cluster, "alpha", "")
    cluster.settle()


def test_a_firewall_that_goes_on_refusing_is_an_isolation(make):
    """Fault 40: sending is not permitted for longer than the lease."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    firewall(cluster, "alpha", REFUSED)
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")
    # The lifetime of the address can run out just before the lease, and alpha then restores it.
    *_, alpha, beta = cluster.watch.intervals("10.77.0.100")
    assert alpha[2] < beta[1]
    firewall(cluster, "alpha", "")
    cluster.settle()
    assert cluster.owner("web") == "beta"


def test_small_packets_and_no_fragments_are_enough(make):
    """Fault 41: links of 1,280 bytes, and fragments are dropped."""
    count = 40
    roles = [Role("web", VIP)] + [
        Role(
            f"role-with-a-rather-long-name-{i:02}",
            resources={f"sleep-{i:02}": {"type": "process", "command": "/bin/sleep 1000"}},
        )
        for i in range(count)
    ]
    cluster = make(nodes=3, witnesses=0, timing="lan", roles=roles)
    for name in cluster.members:
        cluster.members[name].host.ip("link set eth0 mtu 1280")
        firewall(
            cluster,
            name,
            "chain in { type filter hook prerouting priority -500;\n"
            "ip frag-off & 0x3fff != 0 drop\n}",
        )
    cluster.boot()
    for name in cluster.members:
        sent = ip_counters(cluster, name)
        assert int(sent["FragCreates"]) == 0 and int(sent["FragFails"]) == 0
    owner = cluster.power_off("alpha") and cluster.wait_up("web", after="alpha")
    cluster.probe("web").wait_owner(owner)
    for role in roles:
        cluster.wait_up(role.name, after="alpha")


def narrow_cluster(make):
    """Its renewals fit into 576 bytes, and the pages of a takeover do not."""
    sleep = {"type": "process", "command": "/bin/sleep 1000"}
    return make(
        timing="lan", roles=[Role(f"r{i}", resources={f"sleep{i}": sleep}) for i in range(40)]
    ).boot()


def test_a_link_that_is_too_narrow_for_pages_carries_their_fragments(make):
    """Fault 41: an MTU of 576."""
    cluster = narrow_cluster(make)
    for member in cluster.members.values():
        member.host.ip("link set eth0 mtu 576")
    cluster.power_off("alpha")
    for role in cluster.roles:
        cluster.wait_up(role.name, "beta")
    assert int(ip_counters(cluster, "beta")["FragCreates"]) > 0


def test_check_names_a_path_that_drops_large_datagrams(make):
    """Fault 41: renewals pass, so nothing else shows it before a takeover."""
    cluster = narrow_cluster(make)
    firewall(
        cluster,
        "alpha",
        "chain in { type filter hook input priority 0;\n"
        f"udp dport {PORT} meta length > 1000 drop\n}}",
    )
    code, out, _ = cluster.command("alpha", "check", "--all")
    assert code == 1 and "MTU" in out, out


def ip_counters(cluster, name):
    text = cluster.inside(name, ["cat", "/proc/net/snmp"])
    names, values = [line.split()[1:] for line in text.splitlines() if line.startswith("Ip:")]
    return dict(zip(names, values))


def test_an_announcement_that_cannot_leave_is_told_and_tried_again(make):
    """Fault 38: the first announcements of the taker are lost."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    prober = cluster.probe("web")
    beta = cluster.members["beta"].host
    beta.ip("link set eth0 txqueuelen 1000")
    beta.plumb(
        [
            "nft",
            "add table netdev deaf; add chain netdev deaf out "
            "{ type filter hook egress device eth0 priority 0; }; "
            "add rule netdev deaf out ether type arp drop",
        ]
    )
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    moment = boottime()
    cluster.pass_time(0.2)
    beta.plumb(["nft", "delete table netdev deaf"])
    prober.wait_owner("beta")
    assert boottime() - moment < 2, "the next of the burst arrived"


@pytest.mark.parametrize("vip", ["10.77.0.100/24", "fd77::64/64"])
def test_a_client_that_missed_the_takeover_is_told_when_it_heals(make, vip):
    """Fault 39: a client was cut off together with the old owner, and keeps its old neighbour."""
    cluster = make(roles=[Role("web", vip)]).boot()
    prober = cluster.probe("web")
    cluster.switch.unplug("alpha")
    cluster.switch.unplug("client")
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.pass_time(4)  # the burst of announcements is over
    healed = boottime()
    cluster.switch.plug("alpha")
    cluster.switch.plug("client")
    prober.wait_owner("beta")
    assert prober.outages(healed)[-1]["end"] - healed < 2


def test_an_ipv6_address_is_usable_although_its_old_owner_still_has_it(make):
    """Fault 37: an IPv6 address that somebody behind a cut still has."""
    cluster = make(timing="lan", roles=[Role("web", "fd77::64/64")]).boot()
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    prober = cluster.probe("web")
    daemon = cluster.members["alpha"].daemon
    since = daemon.stop_both()
    prober.wait_owner("beta")
    assert [o for o in prober.outages(since) if o["ms"] > cluster.promise * 1000 + SLACK_MS] == []
    text = cluster.inside("beta", ["ip", "-6", "addr", "show", "dev", "eth0"])
    assert "tentative" not in text and "dadfailed" not in text
    daemon.cont_both()
    cluster.settle()


def test_an_owner_that_nobody_hears_on_the_network_of_its_address_hands_over(make):
    """Fault 34: its port there is dead, with the carrier on; over the other network all is well."""
    cluster = make(networks=2, timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()
    prober = cluster.probe("web")
    prober.wait_owner("alpha")
    since = boottime()
    cluster.switch.unplug("alpha", network=0)
    prober.wait_owner("beta")
    took = max(o["ms"] for o in prober.outages(since)) / 1000
    # Silent for a lease, beyond doubt for four heartbeats, and a move.
    assert took <= cluster.lease + 5 * cluster.heartbeat + 1.0, took
    print(f"back after {took:.2f} s")
    cluster.wait_log(
        "alpha", "clients cannot reach this node on the network of the role's address", since
    )
    assert cluster.status("alpha").owner("web") == "beta"
    code, _, err = cluster.command("w1", "move", "web", "alpha", "--wait")
    assert code != 0 and "alpha cannot acquire web" in err, err
    cluster.switch.plug("alpha", network=0)
    cluster.wait_for(
        lambda: cluster.command("w1", "move", "web", "alpha", "--wait")[0] == 0,
        "alpha can own it again",
    )
    prober.wait_owner("alpha")


def test_a_network_that_is_dead_for_all_moves_nothing(make):
    """Fault 34: the switch of the network of the address is off."""
    cluster = make(networks=2, timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()
    epoch = cluster.status("alpha").epoch("web")
    for name in cluster.members:
        cluster.switch.unplug(name, network=0)
    cluster.wait_log("alpha", "network 1 is silent: no member")
    cluster.pass_time(3)
    status = cluster.status("alpha")
    assert status.owner("web") == "alpha" and status.epoch("web") == epoch


def test_networks_that_are_one_for_this_host_are_told_by_check(make):
    """Fault 34: two cards in one network send by the first, and two addresses have one cable."""
    cluster = make(networks=2, timing="lan", roles=[Role("web", VIP)]).boot()
    beta = cluster.members["beta"]
    second = cluster.switch.ports["beta"][1].ipv4
    check = [paths.FAILOVERD, "check", *beta.options("config", "key", "state-dir", "run-dir")]
    before = beta.host.run(check)[1]
    assert "leave through" not in before and "share the interface" not in before, before
    beta.host.ip(f"route add {cluster.switch.ports['alpha'][1].ipv4}/32 dev eth0")
    other = beta.host.run(check)[1]
    assert (
        "over network 2" in other and "leave through interface eth0, not through eth1" in other
    ), other
    beta.host.ip(
        f"route del {cluster.switch.ports['alpha'][1].ipv4}/32 dev eth0",
        f"addr del {second}/24 dev eth1",
        f"addr add {second}/24 dev eth0",
    )
    shared = beta.host.run(check)[1]
    assert "networks 1 and 2 share the interface eth0 on this host" in shared, shared


def test_a_member_runs_on_the_networks_that_it_has(make):
    """Fault 35: an address of the member is missing at its start, comes, goes and returns."""
    cluster = make(networks=2, roles=[Role("web", VIP)])
    alpha, own = cluster.members["alpha"].host, cluster.switch.ports["alpha"][1].ipv4
    down = f"network 2 is down on alpha: {own} is not an address of this host"

    def shows_down(name):
        return down in " ".join(cluster.command(name, "status")[1].split())

    alpha.ip(f"addr del {own}/24 dev eth1")
    checked = " ".join(cluster.checked("alpha").split())
    assert "the daemon uses its other heartbeat networks" in checked, checked
    cluster.boot()
    for verb in "add", "del", "add":
        is_down = verb == "add"
        cluster.wait_for(
            lambda d=is_down: (
                cluster.status("beta").paths("alpha") == [True, not d]
                and shows_down("alpha") == shows_down("beta") == d
            ),
            f"both members show the network as {'down' if is_down else 'up'}",
        )
        alpha.ip(f"addr {verb} {own}/24 dev eth1")
    cluster.wait_for(lambda: cluster.status("alpha").paths("beta") == [True, True], "it is back")
    assert cluster.owner("web") == "alpha" and not cluster.said_anywhere("web: releas")
