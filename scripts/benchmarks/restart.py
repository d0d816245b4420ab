# SPDX-License-Identifier: Apache-2.0
"""How long the others hear nothing of an owner whose worker is killed or whose program is replaced,
on a machine with no idle processor, and whether its lease outlasts that."""

import os

from faults import APP, FLOOD_RATE, back_home, complain, kill_worker, upgrade
from measure import PORT, VIP, Row, median_and_worst

from lab import Cluster, Lab, Role, boottime, paths

RUNS = 50
SPINNERS_EACH = 2  # of ordinary priority, for each processor
#: The guard takes one more within a minute for a fault of the program. A new guard counts anew.
DEATHS_BORNE = 4
RESTART_MS = 20


class Restarts:
    """Of one kind."""

    def __init__(self, cluster, pulse, disturb):
        self._cluster, self._pulse, self._disturb = cluster, pulse, disturb
        self.gaps, self.delays, self.lost = [], [], 0

    def run(self):
        cluster = self._cluster
        if back_home(cluster) != "alpha":
            cluster.wait_up_on_best("web", "alpha")
        before = cluster.wait_for(lambda: self._ownership(cluster), "the service runs")
        since = self._disturb(cluster, "alpha")
        first = self._pulse.wait_event("incarnation", after=since)
        cluster.pass_time(first["t"] + cluster.promise - boottime())
        self.gaps.append((first["t"] - first["last"]) * 1000)
        self.delays.append((first["t"] - since) * 1000)
        self.lost += self._ownership(cluster) != before

    @staticmethod
    def _ownership(cluster):
        status = cluster.status("alpha")
        if status is None or status.owner("web") != "alpha" or not status.is_active("web"):
            return None
        return status.epoch("web"), status.process("app")

    def rows(self, name):
        return [
            *median_and_worst(f"{name}: gap in heartbeats", self.gaps, "ms"),
            Row(
                f"{name}: owner, epoch or process lost", self.lost, "", 0, {"runs": len(self.gaps)}
            ),
        ]


def load(cluster):
    """Junk at the owner, and work for every processor."""
    attacker = cluster.lab.host("attacker")
    cluster.switch.connect(attacker, 66)
    target = f"{cluster.switch.ports['alpha'][0].ipv4}:{PORT}"
    attacker.start("flood", [paths.tool("flood"), FLOOD_RATE, 36000, "random", "own", target])
    for _ in range(SPINNERS_EACH * len(os.sched_getaffinity(0))):
        attacker.start("spinner", ["sh", "-c", "while :; do :; done"])


def wait_for_usual_lease(cluster):
    """An upgrade leaves a longer one, which any restart would outlast."""
    daemon = cluster.members["alpha"].daemon
    cluster.pass_time(daemon.lease_end() - cluster.lease - boottime())


def measure_restart(options):
    runs = options.runs or RUNS
    with Lab() as lab:
        cluster = Cluster(
            lab,
            timing=options.timing,
            settings={"gate": options.gate},
            roles=[Role("web", VIP, resources={"app": APP})],
        )
        witness = cluster.members["w1"]
        pulse = witness.host.start(
            "pulse",
            [
                paths.tool("pulse"),
                cluster.switch.ports["alpha"][0].ipv4,
                cluster.keys["alpha"][0],
                "lab",
                witness.directory / "node.key",
            ],
        )
        cluster.boot()
        pulse.wait_event("ready")
        load(cluster)
        kills, upgrades = Restarts(cluster, pulse, kill_worker), Restarts(cluster, pulse, upgrade)
        for done in range(runs):
            if done > 0 and done % DEATHS_BORNE == 0:
                upgrades.run()
                wait_for_usual_lease(cluster)
            kills.run()
        while len(upgrades.gaps) < runs:
            upgrades.run()
        complain(cluster)
    name = f"worker killed, {options.timing}"
    return [
        *median_and_worst(f"{name}: until it is heard", kills.delays, "ms", worst=RESTART_MS),
        *kills.rows(name),
        *upgrades.rows(f"program replaced, {options.timing}"),
    ]
