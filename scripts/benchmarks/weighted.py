# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench weighted-probe` measures: the time from a fault that a weighted probe detects
until another node answers for the address, for failoverd and keepalived in turns.

Both run the same command every second and another every 30 seconds, and both have their default
timing. One failure counts. The faults come at evenly spread moments of the probe's interval.
"""

import statistics

from contenders import PRIORITIES, Failoverd, Keepalived, must
from measure import VIP, Row
from peers import CLIENT_INDEX, TAKEOVER_S, asking, pass_time

from lab import Cluster, Lab, Role, boottime

RUNS = 10
INTERVALS_S = {"quick": 1, "slow": 30}
WEIGHT = 10
#: Each node gets a /run of its own, so the file makes the probe fail on that node only.
COMMAND = "/usr/bin/test ! -e /run/{}-fails"

SCRIPT = """vrrp_script {name} {{
    script "{command}"
    interval {interval_s}
    weight -{weight}
    fall 1
    rise 1
}}
"""
KEEPALIVED = """global_defs {{
    script_user root
    max_auto_priority -1
}}
{scripts}
vrrp_instance web {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority {priority}
    virtual_ipaddress {{
        {address} dev eth0
    }}
    track_script {{
        quick
        slow
    }}
}}
"""


class TrackingKeepalived(Keepalived):
    def start(self, host):
        file = self.lab.directory / f"{host.name}.conf"
        scripts = "".join(
            SCRIPT.format(name=name, command=COMMAND.format(name), interval_s=each, weight=WEIGHT)
            for name, each in INTERVALS_S.items()
        )
        priority = PRIORITIES[host.name]
        file.write_text(KEEPALIVED.format(scripts=scripts, priority=priority, address=VIP))
        return host.start(
            "keepalived",
            ["keepalived", "--dont-fork", "--log-console", "--vrrp", "--use-file", file],
        )

    def wait_ready(self):
        self.lab.wait_for(self.is_ready, TAKEOVER_S, "alpha is the master")


class ProbingFailoverd(Failoverd):
    def __init__(self, lab):
        resources = {
            name: {
                "type": "probe",
                "probe": f"exec {COMMAND.format(name)}",
                "probe_interval": f"{each}s",
                "probe_weight": WEIGHT,
                "probe_fall": 1,
                "probe_rise": 1,
            }
            for name, each in INTERVALS_S.items()
        }
        self.lab = lab
        self.cluster = Cluster(lab, timing="lan", roles=[Role("web", VIP, resources=resources)])
        self.switch = self.cluster.switch
        for name in self.cluster.nodes:
            must(self.host(name), "mount -t tmpfs none /run")
        self.cluster.start_all()
        self.cluster.wait_up("web")

    def wait_ready(self):
        """An operator brings the role back, because a failback would be slower each time."""
        self.cluster.wait_for(
            lambda: all(n["penalty"] == 0 for n in self.cluster.status("w1").role("web")["nodes"]),
            "no node has a penalty",
        )
        self.cluster.must("w1", "move", "web", "alpha", "--wait")
        self.cluster.settle()


def seconds_until_moved(nodes, client, phase_s):
    nodes.wait_ready()
    with asking(client, nodes.switch) as prober:
        prober.wait_owner("alpha", TAKEOVER_S)
        pass_time(nodes.lab, 1 + (phase_s - boottime()) % 1)
        must(nodes.host("alpha"), "touch /run/quick-fails")
        since = boottime()
        prober.wait_owner("beta", 3 * TAKEOVER_S)
        seconds = boottime() - since
    must(nodes.host("alpha"), "rm /run/quick-fails")
    return seconds


def measure_weighted_probe(options):
    runs = options.runs or RUNS
    with Lab(is_in_memory=True) as one, Lab(is_in_memory=True) as other:
        pairs = [
            (nodes, nodes.lab.host("client"))
            for nodes in (TrackingKeepalived(one), ProbingFailoverd(other))
        ]
        for nodes, client in pairs:
            nodes.switch.connect(client, CLIENT_INDEX)
        theirs, ours = zip(
            *([seconds_until_moved(*pair, run / runs) for pair in pairs] for run in range(runs))
        )
        pairs[1][0].verify()
    return [
        Row(
            f"a weighted probe moves the address: {name}",
            statistics.median(times),
            "s",
            bound,
            {"runs": runs, "worst": round(max(times), 3)},
        )
        for name, times, bound in (
            ("keepalived", theirs, None),
            ("failoverd", ours, round(statistics.median(theirs), 3)),
        )
    ]
