# SPDX-License-Identifier: Apache-2.0
"""ROUTED NETWORKS of failoverd-network(7), with BIRD and with FRR on the nodes and the router.
With the timing `fast` an address has no lifetime, so nothing else takes it from a dead daemon."""

import json
import re
import signal

import pytest

from lab import boottime
from lab.programs import unpack
from real.netns.routed.routed import (
    PATIENCE,
    ROUTER,
    PrintedRole,
    Site,
    needs_root,
    printed,
    put,
    shell,
)

pytestmark = needs_root

ADDRESSES = "192.0.2.100", "2001:db8:100::100"
SCRIPT = "/usr/local/sbin/bgp-role"
#: What the packages do when they are installed.
ACCOUNTS = """
for name in bird frr frrvty; do getent group $name || groupadd -r $name; done
id bird || useradd -r -g bird bird
id frr || useradd -r -g frr -G frrvty frr
install -d -o bird -g bird /run/bird
install -d -o frr -g frr /run/frr /etc/frr
"""


class Bird(Site):
    user = "bird"

    def run(self, host, configuration):
        put(host, "/etc/bird/bird.conf", configuration)
        return [host.start("bird", ["/usr/sbin/bird", "-f", "-u", "bird", "-g", "bird"])]

    def furnish(self, host):
        shell(host, ACCOUNTS + "install -d -o bird /var/lib/bgp-role")
        put(host, SCRIPT, printed("birdc configure"))
        self.announce(host)

    def announce(self, host):
        own = self.cluster.switch.ports[host.name][0].ipv4
        self.daemons[host.name] = self.run(
            host, printed("protocol bfd").replace("id 10.77.0.11", f"id {own}")
        )

    def route(self, neighbours):
        self.run(
            self.router,
            f"""router id {ROUTER[0]};
protocol device {{}}
protocol bfd {{ interface "*" {{ interval 300 ms; multiplier 3; }}; }}
protocol kernel {{ ipv4 {{ export all; }}; }}
protocol kernel {{ ipv6 {{ export all; }}; }}
"""
            + "".join(
                f"protocol bgp {{ local as 65000; neighbor {address} as 65001; bfd;\n"
                f"error wait time 1, 2; {family} {{ import all; export none; }}; }}\n"
                for family, address in neighbours
            ),
        )

    def paths(self):
        return shell(self.router, "birdc show route").count("unicast [")


class Frr(Site):
    user = "frr"

    def run(self, host, configuration):
        put(host, "/etc/frr/frr.conf", configuration)
        put(host, "/etc/frr/vtysh.conf", "service integrated-vtysh-config\n")
        daemons = []
        for name in "zebra", "bfdd", "bgpd":
            daemons.append(host.start(name, [f"/usr/lib/frr/{name}", "-P", "0"]))
            self.cluster.wait_for(
                lambda name=name: host.run(["vtysh", "-d", name, "-c", "show version"])[0] == 0,
                lambda: daemons[-1].text(),
            )
        shell(host, "vtysh -b")
        return daemons

    def furnish(self, host):
        shell(host, ACCOUNTS)
        put(host, SCRIPT, printed("set_med"))
        self.announce(host)

    def announce(self, host):
        self.daemons[host.name] = self.run(host, printed("router bgp"))

    def route(self, neighbours):
        self.run(
            self.router,
            "router bgp 65000\n no bgp ebgp-requires-policy\n"
            " no bgp default ipv4-unicast\n"
            + "".join(
                f" neighbor {address} remote-as 65001\n neighbor {address} bfd\n"
                f" neighbor {address} timers connect 2\n"
                f" address-family {family} unicast\n  neighbor {address} activate\n"
                " exit-address-family\n"
                for family, address in neighbours
            ),
        )

    def paths(self):
        return sum(
            len(paths)
            for family in ("ipv4", "ipv6")
            for paths in json.loads(
                shell(self.router, f"vtysh -c 'show bgp {family} unicast json'")
            )
            .get("routes", {})
            .values()
        )


@pytest.fixture(params=[Bird, Frr], ids=["bird", "frr"])
def site(request, make):
    role = printed("bgp-role session").replace("= bird", f"= {request.param.user}")
    cluster = make(timing="fast", roles=[PrintedRole(role)])
    site = request.param(cluster, unpack("routing-programs", ("bird2 frr",)), ADDRESSES)
    site.daemons = {}
    shell(site.router, ACCOUNTS)
    ports = [cluster.switch.ports[name][0] for name in cluster.nodes]
    site.route([pair for port in ports for pair in (("ipv4", port.ipv4), ("ipv6", port.ipv6))])
    for name in cluster.nodes:
        site.prepare(name)
    for name in cluster.nodes:
        wait_for_sessions(site, name)
    return site


def wait_for_sessions(site, name):
    """Of BGP and of BFD, in both families. BFD ends only a session that it has seen up."""
    look = {
        "bird": "(birdc show protocols; birdc show bfd sessions) | grep -cE 'Established| Up '",
        "frr": "vtysh -c 'show bgp neighbors' -c 'show bfd peers'"
        " | grep -cE 'state = Established|Status: up$'",
    }[site.user]
    host = site.cluster.members[name].host
    site.cluster.wait_for(
        lambda: host.run(["sh", "-c", look])[1] == "4", f"{name} has its sessions", PATIENCE
    )


def wait_for_one_path_each(site):
    site.cluster.wait_for(lambda: site.paths() == len(ADDRESSES), "the old routes are gone")


def test_clients_follow_a_move_and_a_power_cut(site):
    cluster = site.cluster
    first, second = site.boot()
    for member in cluster.members[first], cluster.members[second]:
        report = member.host.run([member.binary, "check", *member.options()])[1]
        verdicts = re.findall(r"^(\S+) +(?:ip|med|session)\b", report, re.M)
        assert set(verdicts) == {"ok"}, report
    site.wait_served(second, site.move(second), f"{site.user}, move")
    wait_for_one_path_each(site)
    site.wait_served(first, cluster.power_off(second), f"{site.user}, power cut")
    wait_for_one_path_each(site)

    since = boottime()
    site.power_on(second)
    wait_for_sessions(site, second)
    cluster.settle()
    assert site.changes(since) == [] and site.paths() == len(ADDRESSES)
    site.wait_served(second, site.move(second), f"{site.user}, move back")


@pytest.mark.recipes("failoverd-network.7: ROUTED NETWORKS")
def test_a_waiting_client_opens_a_new_session(site):
    site.renew_sessions()


def test_a_frozen_owner_loses_the_route_for_good(site):
    owner, other = site.boot()
    site.wait_served(other, site.cluster.freeze(owner), f"{site.user}, frozen")
    wait_for_one_path_each(site)
    since = site.cluster.thaw(owner)
    wait_for_sessions(site, owner)
    wait_for_one_path_each(site)
    assert site.changes(since) == []


def test_an_owner_that_only_the_router_hears_withdraws_the_route(site):
    owner, other = site.boot()
    since = boottime()
    site.cluster.isolate(owner)
    site.wait_served(other, since, f"{site.user}, cut off")
    wait_for_one_path_each(site)


def test_the_new_owner_wins_over_a_routing_daemon_that_outlives_failoverd(site):
    """In both directions, as routers break ties by the age of a route or the ID of its node."""
    cluster = site.cluster
    first, second = site.boot()
    for owner, other in (first, second), (second, first):
        since = boottime()
        cluster.end_daemon(owner, signal.SIGKILL)
        site.wait_served(other, since, f"{site.user}, failoverd killed")
        assert site.paths() == 2 * len(ADDRESSES), "the old owner still announces"
        cluster.start(owner)
        wait_for_one_path_each(site)
        cluster.settle()
        cluster.wait_for(lambda name=owner: cluster.status(name).is_ready("web", name), "ready")


def test_the_role_leaves_a_node_whose_routing_daemon_has_died(site):
    owner, other = site.boot()
    since = boottime()
    for daemon in site.daemons[owner]:
        daemon.stop(signal.SIGKILL)
    site.wait_served(other, since, f"{site.user}, routing daemon killed")


def test_an_address_with_a_lifetime_is_announced_without_a_gap(site):
    """It is renewed more than twice a second, and the kernel tells the routing daemon each time."""
    cluster = site.cluster
    cluster.timing = "lan"
    cluster.write_configuration()
    owner, other = site.boot()
    assert "dynamic" in cluster.inside(owner, ["ip", "address", "show", "lo"])
    monitor = site.router.start("monitor", ["ip", "monitor", "route"])
    assert cluster.holds_for(5, lambda: not any(a in monitor.text() for a in ADDRESSES))
    site.wait_served(other, cluster.power_off(owner), f"{site.user}, power cut with lan")
    monitor.wait_line(ADDRESSES[0])
