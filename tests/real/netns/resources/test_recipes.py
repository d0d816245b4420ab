# SPDX-License-Identifier: Apache-2.0
"""The recipes that need no systemd, with a client that holds a TCP session across a move and a
takeover. The session survives in the firewall; elsewhere the client learns of its end."""

import sys
from pathlib import Path

import pytest

from lab import Role, boottime, claims, paths
from lab.clients import TCP_PORT, Session, move_and_take_over, serve
from lab.manual import Manual
from lab.programs import equip, unpack

NETWORK, COOKBOOK = Manual("failoverd-network.7"), Manual("failoverd-cookbook.7")
VIP = "10.77.0.100"


def resources_of(text):
    """{name: keys}, with the addresses of the lab."""
    text = text.replace("10.0.0.", "10.77.0.").replace("192.168.9.", "10.78.0.")
    text = text.replace("/usr/bin/web", "/bin/sleep infinity")
    return {name: dict(pairs) for kind, name, pairs in claims.sections(text) if kind == "resource"}


def printed_role(text):
    """A role with the resources of this text, in its order."""
    return Role("web", resources=resources_of(text))


def boot(cluster):
    cluster.start_all()
    cluster.settle()
    if cluster.wait_up("web") != "alpha":
        cluster.must("alpha", "move", "web", "alpha", "--wait")


def outsider(cluster, name, index):
    host = cluster.lab.host(name)
    cluster.switch.connect(host, index)
    return host


TICKLED = NETWORK.section("EXAMPLES").block("[resource ip]")
ADDRESSES = {
    "example-file": (paths.ROOT / "examples/linux/two-nodes-and-witness.ini").read_text(),
    "tickle": TICKLED,
    "gateway-probe": TICKLED + NETWORK.block("[resource gateway]"),
    "load-balancer": NETWORK.block("health_port"),
}


@pytest.mark.recipes(
    "examples/linux/two-nodes-and-witness.ini",
    "failoverd-network.7: EXAMPLES",
    "failoverd-network.7: Gateways",
    "failoverd-network.7: A load balancer",
)
@pytest.mark.parametrize("recipe", ADDRESSES)
def test_a_waiting_client_of_an_address_opens_a_new_session(make, recipe):
    """The client is the gateway, too. No load balancer is in its way."""
    cluster = make(roles=[printed_role(ADDRESSES[recipe])])
    client = outsider(cluster, "gateway", 1)
    for name in cluster.nodes:
        serve(cluster.members[name].host)
    boot(cluster)
    move_and_take_over(cluster, ["web"], [Session(cluster, client, VIP)])


CONNTRACKD = """
Sync {{
    Mode FTFW {{ }}
    UDP {{
        IPv4_address {own}
        IPv4_Destination_Address {other}
        Port 3780
        Interface eth0
    }}
}}
General {{
    LockFile /run/conntrackd.lock
    UNIX {{ Path /run/conntrackd.ctl }}
    Systemd off
    Filter From Userspace {{
        Protocol Accept {{ TCP }}
        Address Ignore {{
            IPv4_address 10.77.0.108
            IPv4_address 10.78.0.108
        }}
    }}
}}
"""
#: Lets only known connections through, and new ones from inside.
FIREWALL = """table ip wall {
chain forward {
    type filter hook forward priority 0; policy drop;
    ct state established accept
    iifname eth1 tcp flags syn ct state new accept
}
}
"""
#: Asks over one connection for ever.
TALK = f"""
import json, socket, sys, time
session = socket.create_connection((sys.argv[1], {TCP_PORT}))
while session.recv(4096):
    now = time.clock_gettime(time.CLOCK_BOOTTIME)
    print(json.dumps({{"event": "answer", "t": now}}), flush=True)
    time.sleep(0.2)
    session.sendall(b"GET /now")
"""


def furnish_router(cluster, name, other):
    host, ports = cluster.members[name].host, cluster.switch.ports
    equip(host, unpack("conntrack-programs", ("conntrackd",)))
    host.set_kernel(net__ipv4__ip_forward=1, net__netfilter__nf_conntrack_tcp_loose=0)
    host.plumb(["nft", "-f", "-"], FIREWALL)
    settings = CONNTRACKD.format(own=ports[name][0].ipv4, other=ports[other][0].ipv4)
    script = COOKBOOK.block("cp /usr/share/doc/conntrackd").partition("systemctl")[0]
    script += f"cat >/etc/conntrackd/conntrackd.conf <<'END'\n{settings}END\n"
    assert host.run(["sh", "-ec", script]) == (0, "")
    host.start("conntrackd", ["/usr/sbin/conntrackd"])
    cluster.wait_for(lambda: host.run(["/usr/sbin/conntrackd", "-s"])[0] == 0, "conntrackd runs")


@pytest.mark.skipif(
    Path("/proc/self/uid_map").read_text().split() != ["0", "0", "4294967295"],
    reason="only root can run conntrackd",
)
@pytest.mark.recipes("failoverd-cookbook.7: FIREWALL WITH CONNTRACKD")
def test_a_connection_through_the_firewall_survives(make):
    cluster = make(networks=2, roles=[printed_role(COOKBOOK.block("[role gateway]"))])
    furnish_router(cluster, "alpha", "beta")
    furnish_router(cluster, "beta", "alpha")
    server, client = outsider(cluster, "outside", 210), outsider(cluster, "inside", 211)
    server.ip("link set eth1 down", "route add default via 10.77.0.108")
    client.ip("link set eth0 down", "route add default via 10.78.0.108")
    serve(server)
    boot(cluster)
    talk = client.start("client", [sys.executable, "-c", TALK, "10.77.0.210"])

    def wait_known(name):
        host = cluster.members[name].host
        cluster.wait_for(
            lambda: "ESTABLISHED src=10.78.0.211" in host.run(["/usr/sbin/conntrackd", "-e"])[1],
            f"{name} knows the connection",
        )

    wait_known("beta")
    cluster.must("alpha", "move", "web", "beta", "--wait")
    talk.wait_event("answer", after=boottime() + 1)
    wait_known("alpha")
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha")
    talk.wait_event("answer", after=boottime())
