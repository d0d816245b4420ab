# SPDX-License-Identifier: Apache-2.0
"""Routes and routing rules as a part of a role: they come with it, are repaired, and go with it."""

import signal

import pytest

from lab import Role, boottime

#: The key of each resource, and what `ip` shows of it.
ENTRIES = {
    "default": ("route", "default via 10.90.0.254", "default via 10.90.0.254 dev lan0 proto 251"),
    "six": ("route", "fd99::/64 via fd90::fe src fd90::1 metric 7", "fd99::/64 via fd90::fe"),
    "direct": ("route", "10.98.0.0/16 dev lan0 table 700 mtu 1300", "dev lan0 table 700 proto 251"),
    "hole": ("route", "blackhole 10.97.0.0/16", "blackhole 10.97.0.0/16 proto 251"),
    "policy": ("rule", "from 10.90.0.1 fwmark 0x2/3 table 700 priority 100", "0x2/0x3 lookup 700"),
    "policy6": ("rule", "not to fd96::/64 iif lan0 prohibit pref 101", "iif lan0 prohibit"),
}
ALL = set(ENTRIES)


def shown(host):
    return host.plumb(["sh", "-c", "ip route show table all; ip rule; ip -6 rule"])


def present(cluster, name):
    text = shown(cluster.members[name].host)
    return {resource for resource, (_, _, line) in ENTRIES.items() if line in text}


def wait_present(cluster, name, expected):
    cluster.wait_for(
        lambda: present(cluster, name) == expected, lambda: shown(cluster.members[name].host)
    )


def boot(make, **keys):
    """The addresses of the role are the only ones on lan0, as on the inside of a gateway."""
    resources = {
        "inside": {"type": "vip", "address": "10.90.0.1/24, fd90::1/64", "interface": "lan0"},
        **{
            name: {"type": "route", key: value, "user": None, **keys}
            for name, (key, value, _) in ENTRIES.items()
        },
    }
    cluster = make(timing="lan", roles=[Role("gate", "10.77.0.100/24", resources=resources)])
    for name in cluster.nodes:
        cluster.members[name].host.ip(
            "link add lan0 up type veth peer name lan1", "link set lan1 up"
        )
    return cluster.boot()


@pytest.mark.ci
@pytest.mark.keys(resource="route rule")
def test_routes_come_with_the_role_are_repaired_and_go_with_it(make):
    cluster = boot(make)
    host = cluster.members["alpha"].host
    assert present(cluster, "alpha") == ALL and present(cluster, "beta") == set()
    for damage in (
        "ip route del default; ip route del fd99::/64; ip route del 10.98.0.0/16 table 700",
        "ip rule del priority 100; ip -6 rule del priority 101",
        # The addresses are back before a second round, so `ip` calls every flush incomplete.
        "ip -loops 1 addr flush dev lan0 2>&1 | grep -q 'remains incomplete'",
        "ip route replace default via 10.77.0.200",
    ):
        host.plumb(["sh", "-ec", damage])
        wait_present(cluster, "alpha", ALL)
    assert cluster.owner("gate") == "alpha"
    assert "via 10.90.0.254" in host.plumb(["ip", "route", "get", "198.51.100.1"])
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    assert present(cluster, "alpha") == set() and present(cluster, "beta") == ALL
    assert "default via 10.77.0.200" in shown(host), "the route of the host stays"


def test_the_guard_removes_the_routes_when_the_lease_ends(make):
    cluster = boot(make)
    daemon = cluster.members["alpha"].daemon
    daemon.stop_worker()
    cluster.wait_up("gate", "beta", seen_by="beta")
    assert present(cluster, "alpha") == set()
    cluster.wait_log("alpha", "guard: resource default: route removed")
    daemon.cont_worker()


@pytest.mark.parametrize("first, last", [("web", "mail"), ("mail", "web")])
def test_a_shared_route_stays_until_the_last_role_leaves(make, first, last):
    """`import keepalived` writes such a route for instances that have the same one."""
    route = {"type": "route", "route": ENTRIES["hole"][1], "user": None, "critical": "no"}
    roles = [
        Role("web", "10.77.0.100/24", resources={"hole": route}),
        Role("mail", "10.77.0.101/24", others=["hole"]),
    ]
    cluster = make(timing="lan", roles=roles).boot()
    for role in (first, last):
        cluster.must("alpha", "move", role, "alpha", "--wait")
    assert present(cluster, "alpha") == {"hole"} and present(cluster, "beta") == set()
    since = boottime()
    cluster.must("alpha", "move", first, "beta", "--wait")
    assert present(cluster, "alpha") == {"hole"} and present(cluster, "beta") == {"hole"}
    assert cluster.said_anywhere("restored", since) == []
    cluster.members["alpha"].host.ip("route del 10.97.0.0/16")
    wait_present(cluster, "alpha", {"hole"})
    cluster.must("alpha", "move", last, "beta", "--wait")
    assert present(cluster, "alpha") == set() and present(cluster, "beta") == {"hole"}


def test_cleanup_removes_the_routes(make):
    cluster = boot(make)
    alpha = cluster.members["alpha"]
    alpha.daemon.kill_both()
    options = alpha.options("config", "state-dir", "run-dir")
    code, text = alpha.host.run([alpha.binary, "cleanup", *options])
    assert code == 0 and "blackhole 10.97.0.0/16: removed" in text, text
    assert present(cluster, "alpha") == set()


def test_a_new_worker_keeps_repairs_and_replaces_routes(make):
    cluster = boot(make)
    alpha = cluster.members["alpha"]
    since = boottime()
    cluster.must("alpha", "reload", "--force")
    assert present(cluster, "alpha") == ALL and cluster.said_anywhere("restored", since) == []
    alpha.daemon.stop_worker()
    alpha.host.ip("route del default")
    alpha.daemon.kill_worker(signal.SIGKILL)
    wait_present(cluster, "alpha", ALL)
    cluster.settle()
    for member in cluster.members.values():
        file = member.directory / "failoverd.ini"
        file.write_text(file.read_text().replace("10.97.0.0/16", "10.95.0.0/16"))
    cluster.must("alpha", "reload", "--force")
    cluster.wait_for(lambda: "blackhole 10.95.0.0/16" in shown(alpha.host), "the new route")
    assert present(cluster, "alpha") == ALL - {"hole"}


def boot_with_uplink(make, before=None, **keys):
    route = {"type": "route", "route": "default via 10.91.0.254 dev wan0", "user": None, **keys}
    role = Role("gate", "10.77.0.100/24", resources={**(before or {}), "uplink": route})
    cluster = make(timing="lan", roles=[role])
    for name in cluster.nodes:
        cluster.members[name].host.ip(
            "link add wan0 up type veth peer name wan1",
            "link set wan1 up",
            "addr add 10.91.0.1/24 dev wan0",
        )
    return cluster.boot()


def test_status_reports_an_optional_route_until_its_link_returns(make):
    cluster = boot_with_uplink(make, critical="no")
    host = cluster.members["alpha"].host
    host.ip("link set wan0 down")
    for name in "alpha", "beta":
        cluster.wait_for(
            lambda name=name: (
                "uplink: this optional resource is not up, and the role runs without it"
                in str(cluster.status(name).json)
            ),
            f"the report of {name}",
        )
    code, text = cluster.command("alpha", "status")[:2]
    assert code != 0 and "cannot add the route" in text, text
    host.ip("link set wan0 up")
    cluster.wait_for(lambda: "default via 10.91.0.254" in shown(host), "the route")
    cluster.wait_for(lambda: cluster.command("alpha", "status")[0] == 0, "a healthy status")
    assert cluster.status("alpha").restarts("uplink") == 0


def test_a_critical_route_that_cannot_be_repaired_moves_the_role(make):
    cluster = boot_with_uplink(make, restart="none")
    cluster.members["alpha"].host.ip("addr flush dev wan0")
    cluster.wait_up("gate", "beta")
    assert cluster.said_anywhere("cannot add the route")
    assert "default via 10.91.0.254" in shown(cluster.members["beta"].host)


@pytest.mark.parametrize("route", ["default via 10.91.0.254 dev wan0", "default via 10.91.0.254"])
def test_status_reports_an_optional_route_without_a_carrier(make, route):
    cluster = boot_with_uplink(make, critical="no", route=route)
    host = cluster.members["alpha"].host
    host.ip("link set wan1 down")
    cluster.wait_for(lambda: cluster.command("alpha", "status")[0] != 0, "a warning")
    assert "interface wan0 has no carrier" in cluster.command("alpha", "status")[1]
    host.ip("link set wan1 up")
    cluster.wait_for(lambda: cluster.command("alpha", "status")[0] == 0, "a healthy status")
    host.ip("link set wan1 down")
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    assert "proto 251" not in shown(host)


def test_a_critical_route_without_a_carrier_moves_the_role(make):
    cluster = boot_with_uplink(make, route="default via 10.91.0.254", restart="none")
    cluster.members["alpha"].host.ip("link set wan1 down")
    cluster.wait_up("gate", "beta")


def test_a_node_without_the_interface_of_a_route_is_no_standby(make):
    cluster = boot_with_uplink(make)
    alpha, beta = (cluster.members[name].host for name in cluster.nodes)
    beta.ip("link set wan1 down")
    cluster.wait_for(lambda: not cluster.status("alpha").is_ready("gate", "beta"), "no standby")
    assert "interface wan0 is down or has no carrier" in cluster.command("beta", "status")[1]
    beta.ip("link set wan1 up")
    cluster.wait_for(lambda: cluster.status("alpha").is_ready("gate", "beta"), "a standby")
    alpha.ip("link del wan0")
    cluster.wait_up("gate", "beta")
    assert cluster.status("alpha").restarts("uplink") == 0


def test_the_interface_of_a_route_may_come_with_the_role(make):
    tunnel = {
        "type": "script",
        "start": "/bin/sh -c 'ip link add tun0 up type veth peer name tun1; ip link set tun1 up'",
        "stop": "/bin/sh -c 'ip link del tun0; true'",
    }
    cluster = boot_with_uplink(make, {"tunnel": tunnel}, route="10.92.0.0/16 dev tun0")
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    assert "10.92.0.0/16 dev tun0" in shown(cluster.members["beta"].host)


def wait_first(cluster, family, network, words):
    """Until the first route to the network begins with these words."""

    def routes():
        return cluster.members["alpha"].host.plumb(["ip", family, "route", "show", network])

    cluster.wait_for(lambda: routes().startswith(f"{network} {words}"), routes)


@pytest.mark.parametrize(
    "family, ours, theirs", [("-4", "10.77.0.254", "10.77.0.200"), ("-6", "fd77::fe", "fd77::c8")]
)
def test_a_route_stays_ahead_of_those_of_the_host(make, family, ours, theirs):
    cluster = boot_with_uplink(make, route=f"default via {ours}")
    host = cluster.members["alpha"].host
    host.ip(f"route prepend default via {theirs}")  # as route(8) does
    wait_first(cluster, family, "default", f"via {ours} dev eth0 proto 251")
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    wait_first(cluster, family, "default", f"via {theirs}")


def test_an_ipv6_route_gets_its_source_back(make):
    cluster = boot(make)
    cluster.members["alpha"].host.ip("addr del fd90::1/64 dev lan0")
    wait_first(cluster, "-6", "fd99::/64", "via fd90::fe dev lan0 proto 251 src fd90::1")


def test_each_node_looks_up_the_name_of_a_table(make, tmp_path):
    resources = {
        "way": {"type": "route", "route": "default table isp via 10.77.0.254", "user": None},
        "policy": {"type": "route", "rule": "from 10.77.0.100 lookup isp pref 9", "user": None},
    }
    cluster = make(timing="lan", roles=[Role("gate", "10.77.0.100/24", resources=resources)])
    for name in cluster.nodes:
        (tmp_path / name / "rt_tables.d").mkdir(parents=True)
        mount = ["mount", "--bind", str(tmp_path / name), "/etc/iproute2"]
        assert cluster.members[name].host.run(mount)[0] == 0
    (tmp_path / "alpha/rt_tables").write_text("#7 isp\n8 isp2\n700\tisp # the first\n")
    cluster.start_all()
    cluster.wait_up("gate", "alpha")
    alpha, beta = (cluster.members[name].host for name in cluster.nodes)
    assert "table 700 proto 251" in shown(alpha) and "lookup 700 proto 251" in shown(alpha)
    assert "table isp is not in /etc/iproute2/rt_tables" in cluster.checked("beta")
    cluster.wait_log("beta", "table isp is not in")
    assert not cluster.status("alpha").is_ready("gate", "beta")
    (tmp_path / "beta/rt_tables.d/isp.conf").write_text("0x2bd isp\n")
    cluster.must("beta", "reload", "--force")
    cluster.wait_for(lambda: cluster.status("alpha").is_ready("gate", "beta"), "a standby")
    (tmp_path / "alpha/rt_tables").unlink()
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    assert "proto 251" not in shown(alpha) and "lookup 701 proto 251" in shown(beta)


def test_a_route_with_several_next_hops_is_watched(make):
    route = "default table 7 nexthop via 10.91.0.254 dev wan0 weight 3 nexthop via 10.77.0.254"
    cluster = boot_with_uplink(make, critical="no", route=route)
    host = cluster.members["alpha"].host

    def is_whole():
        text = shown(host)
        hops = "via 10.91.0.254 dev wan0 weight 3 \n", "via 10.77.0.254 dev eth0 weight 1 \n"
        return all(hop in text for hop in hops) and cluster.command("alpha", "status")[0] == 0

    assert is_whole()
    host.ip("route flush table 7")
    cluster.wait_for(is_whole, lambda: shown(host))
    for damage, repair in ("wan1 down", "wan1 up"), ("wan0 down", "wan0 up"):
        host.ip(f"link set {damage}")
        cluster.wait_for(lambda: cluster.command("alpha", "status")[0] != 0, "a warning")
        assert "via 10.77.0.254" in shown(host), "the other next hop stays"
        host.ip(f"link set {repair}")
        cluster.wait_for(is_whole, lambda: shown(host))
    host.ip("link set wan0 down", "link set wan0 name old0")
    cluster.must("alpha", "move", "gate", "beta", "--wait")
    assert "proto 251" not in shown(host)
