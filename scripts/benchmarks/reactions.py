# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures about services that fail: how soon the daemon acts when the process
of a unit dies, and when a server hangs."""

import random
import re
import shutil
import signal
import sys

from measure import median_and_worst, verdict_of

from lab import Cluster, Lab, LabError, Role, boottime, paths


from real.systemd.nodes import BEACON, Beacons, UnitCluster, make_base, make_product
from real.systemd.nodes import why_impossible as why_no_systemd

#: Each failure is the first within its window, so that none is delayed.
WINDOW_S = 1
RESTART = f"3/{WINDOW_S}s"
#: The defaults of probes.
INTERVAL_S, FALL = 5, 3
SERVERS = 10


class BeaconCluster(Beacons, UnitCluster):
    def equip(self, name):
        upper = self.upper(name)
        for directory in ("etc/systemd/system", "usr/local/bin", "srv/beacon"):
            (upper / directory).mkdir(parents=True, exist_ok=True)
        shutil.copy(paths.tool("beacon"), upper / "usr/local/bin/beacon")
        (upper / "etc/systemd/system/app.service").write_text(
            f"[Unit]\nStartLimitIntervalSec=0\n[Service]\nExecStart={BEACON.format('app')}\n"
        )


def death_ms(cluster):
    """From its last sign of life, up to 2 ms before its death, until the journal has the decision
    to restart it."""
    cluster.pass_time(WINDOW_S * 1.2)
    since, (_, pid) = cluster.beats("alpha", "app")[-1]
    cluster.signal("alpha", signal.SIGKILL, pid)
    cluster.pass_time(0.1)  # looking would take a processor from what is measured
    cluster.wait_silence("app", since)
    told = re.findall(r"\[ *([\d.]+)\].* resource app: .*; restart", cluster.log("alpha"))
    return (
        min(when for when in map(float, told) if when > since) - cluster.end("app", since)
    ) * 1000


def measure_death(options):
    if (reason := why_no_systemd()) is not None:
        raise LabError(reason)
    with Lab() as lab:
        cluster = BeaconCluster(
            lab,
            make_base(),
            make_product(lab.directory),
            nodes=1,
            witnesses=0,
            timing="lan",
            roles=[
                Role(
                    "web",
                    resources={
                        "app": {"type": "service", "unit": "app.service", "restart": RESTART}
                    },
                )
            ],
        )
        try:
            cluster.equip("alpha")
            cluster.boot()
            times = [death_ms(cluster) for _ in range(options.runs or 30)]
            verdict_of(cluster)
        finally:
            cluster.close()
    return median_and_worst("death of a unit's process to first action", times, "ms", worst=20)


def server_role(number):
    port = 8080 + number
    return Role(
        f"web{number}",
        resources={
            f"app{number}": {
                "type": "process",
                "command": f"{sys.executable} -m http.server -b 127.0.0.1 {port}",
                "probe": f"http http://127.0.0.1:{port}/",
            }
        },
    )


def measure_hang(_options):
    """Several servers stop, each at another moment of its interval. Their ports stay open."""
    with Lab() as lab:
        cluster = Cluster(
            lab, nodes=1, witnesses=0, timing="lan", roles=map(server_role, range(SERVERS))
        ).boot()
        daemon, stopped = cluster.members["alpha"].daemon, {}
        for name in (f"app{number}" for number in range(SERVERS)):
            cluster.pass_time(random.uniform(0.8, 1.2) * INTERVAL_S / SERVERS)
            pid = cluster.status("alpha").process(name)
            stopped[name] = boottime()
            cluster.inside("alpha", ["kill", "-STOP", pid])

        def acted(name):
            return next(
                (
                    when
                    for when, line in daemon.lines
                    if f"resource {name}: " in line and "; restart" in line
                ),
                None,
            )

        cluster.wait_for(lambda: all(map(acted, stopped)), "all restart", 3 * INTERVAL_S * FALL)
        verdict_of(cluster)
    return median_and_worst(
        "hung server to first action",
        [acted(name) - since for name, since in stopped.items()],
        "s",
        worst=INTERVAL_S * FALL,
    )
