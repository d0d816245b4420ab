# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench lost-route` measures: the time until a default route that was taken from the
owner is back, under failoverd and under keepalived. The route's gateway is reached through an
address of the role on an interface that has no other.
"""

import statistics
import sys

from contenders import Keepalived
from measure import VIP, Row, verdict_of

from lab import Cluster, Lab, Role

RUNS = 10
INSIDE, ROUTE = "10.90.0.1/24", "default via 10.90.0.254 dev lan0"
LINK = ("link add lan0 up type veth peer name lan1", "link set lan1 up")
KEEPALIVED = f"""vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority PRIORITY
    advert_int 1
    virtual_ipaddress {{
        {VIP} dev eth0
        {INSIDE} dev lan0
    }}
    virtual_routes {{
        {ROUTE}
    }}
}}
"""
FAULTS = {
    "ip route del": "ip route del default",
    "ip addr flush": "ip -loops 1 addr flush dev lan0",
}
#: Prints the milliseconds from the kernel's notification of the loss to that of the new route.
WATCH = """
import socket, struct, subprocess, sys, time
NEWROUTE, DELROUTE, DELADDR, IPV4_ADDRESSES_AND_ROUTES = 24, 25, 21, 0x50
news = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
news.bind((0, IPV4_ADDRESSES_AND_ROUTES)), news.settimeout(30)
fault, lost = subprocess.Popen(sys.argv[1].split(), stderr=subprocess.DEVNULL), None
while True:
    message, now = news.recv(65536), time.monotonic()
    kind, prefix = struct.unpack_from("H", message, 4)[0], message[17]
    if lost is None and kind in (DELROUTE, DELADDR):
        lost = now
    elif lost is not None and kind == NEWROUTE and prefix == 0:
        break
print((now - lost) * 1000)
"""


class KeepalivedGateway(Keepalived):
    def start(self, host):
        host.ip(*LINK)
        file = self.lab.directory / f"{host.name}.conf"
        file.write_text(KEEPALIVED.replace("PRIORITY", "200" if host.name == "alpha" else "100"))
        return host.start(
            "keepalived",
            ["keepalived", "--dont-fork", "--log-console", "--vrrp", "--use-file", file],
        )


def lose_often(host, wait_ready, runs):
    """The median for each fault."""

    def lose(command):
        wait_ready()
        return float(host.plumb([sys.executable, "-IS", "-c", WATCH, command]))

    return {
        fault: statistics.median(lose(command) for _ in range(runs))
        for fault, command in FAULTS.items()
    }


def measure_lost_route(options):
    runs = options.runs or RUNS
    with Lab(is_in_memory=True) as lab:
        pair = KeepalivedGateway(lab)
        theirs = lose_often(pair.host("alpha"), pair.wait_ready, runs)
    resources = {
        "inside": {"type": "vip", "address": INSIDE, "interface": "lan0"},
        "uplink": {"type": "route", "route": ROUTE, "user": None},
    }
    with Lab(is_in_memory=True) as lab:
        roles = [Role("web", VIP, resources=resources)]
        cluster = Cluster(lab, nodes=2, witnesses=1, timing="lan", roles=roles)
        for name in cluster.nodes:
            cluster.members[name].host.ip(*LINK)
        cluster.boot()
        ours = lose_often(cluster.members["alpha"].host, cluster.settle, runs)
        verdict_of(cluster)
    return [
        row
        for fault in FAULTS
        for row in (
            Row(f"keepalived: route back after {fault}", theirs[fault], "ms"),
            Row(f"failoverd: route back after {fault}", ours[fault], "ms", round(theirs[fault], 2)),
        )
    ]
