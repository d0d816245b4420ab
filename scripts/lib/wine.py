# SPDX-License-Identifier: Apache-2.0
"""The row `windows` of scripts/bench: a node under wine beside one with Linux, in one cluster, each
the owner of a role. The time of the wineserver is not counted."""

import os
import signal
import sys

from measure import ROOT, Row, median_and_worst, processor_seconds

from lab import Cluster, Lab, LabError, Role, boottime
from lab.daemon import read

sys.path.append(str(ROOT / "tests" / "mixed"))

from windows import ACTOR, WindowsNodes, why_impossible  # noqa: E402

PATIENCE = 60
#: A daemon checks its host ten seconds after its start, and then only every ten minutes.
FIRST_CHECK_S = 12
ROLES = [
    Role("a", nodes=["alpha"], resources={"actor": {"type": "service", "unit": "actor"}}),
    Role("b", nodes=["beta"],
         resources={"sleep": {"type": "process", "command": "/bin/sleep infinity"}}),
]


class Pair(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def service_of(self, name):
        return "actor", ACTOR, "service"

    def settle(self):
        self.wait_log("alpha", "a: up", timeout=PATIENCE)
        self.wait_log("beta", "b: up", timeout=PATIENCE)
        self.pass_time(2)   # the last of the start


def private_mib(pid):
    """What it has written to; that includes the data of wine's own libraries."""
    words = read(f"/proc/{pid}/smaps_rollup").split()
    return int(words[words.index(b"Anonymous:") + 1]) / 1024


def measure_idle(cluster, seconds):
    both = [cluster.members[name].daemon.wait_both() for name in cluster.nodes]

    def used():
        return [sum(map(processor_seconds, pids)) for pids in both]
    cluster.pass_time(FIRST_CHECK_S)
    before = used()
    cluster.pass_time(seconds)
    wine, linux = (100 * (new - old) / seconds for new, old in zip(used(), before))
    return [Row("processor, lan: owner under wine", wine, "% core"),
            Row("processor, lan: owner with Linux", linux, "% core"),
            Row("processor, lan: wine against Linux", wine / linux, "times", 2),
            Row("private memory under wine: guard and worker", sum(map(private_mib, both[0])),
                "MiB", 24)]


def notice_death(cluster):
    """Milliseconds until the daemon logs it. Only after a boot does wine start it again."""
    member = cluster.members["alpha"]
    pid = next(pid for pid in member.host.pids() if b"actor.exe" in read(f"/proc/{pid}/cmdline"))
    since = boottime()
    os.kill(pid, signal.SIGKILL)
    line = cluster.wait_log("alpha", "its process has ended", since)
    noticed = next(when for when, text in member.daemon.lines if when >= since and text == line)
    cluster.power_off("alpha")
    cluster.power_on("alpha")
    cluster.settle()
    return 1000 * (noticed - since)


def measure_windows(options):
    if why_impossible() is not None:
        raise LabError(f"{why_impossible()}: run scripts/test windows first")
    with Lab() as lab:
        cluster = Pair(lab, timing="lan", roles=ROLES)
        cluster.start(*cluster.members)
        cluster.settle()
        rows = measure_idle(cluster, options.seconds)
        deaths = [notice_death(cluster) for _ in range(options.runs or 5)]
    return rows + median_and_worst("death of a service noticed under wine", deaths, "ms", worst=100)
