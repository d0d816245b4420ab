# SPDX-License-Identifier: Apache-2.0
"""What every measurement of scripts/bench is made with: rows of its table, clusters, and a verdict
that nothing happened which must never happen."""

import contextlib
import math
import os
import statistics
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests"))

from lab import SHORTEST_MS, Cluster, LabError, Role, boottime, paths  # noqa: E402
from lab.capture import one_datagram  # noqa: E402

VIP = "10.77.0.100/24"
PORT = 7360
#: How often the client asks whose outages are measured: each is known to that.
PROBE_US = 200
#: Of a stopwatch that nobody stops: about an hour.
RUNS_MAX = 1_000_000


class Row:
    """One line of the table: what was measured, in which unit, and the bound if there is one."""

    def __init__(self, name, value, unit, bound=None, details=None):
        self.name, self.value, self.unit, self.bound = name, value, unit, bound
        self.details = details or {}

    @property
    def holds(self):
        return self.bound is None or self.value <= self.bound

    def as_json(self):
        return {
            "name": self.name,
            "value": round(self.value, 3),
            "unit": self.unit,
            "bound": self.bound,
            "holds": self.holds,
            **self.details,
        }

    def as_text(self):
        bound = "" if self.bound is None else f"at most {self.bound:g} {self.unit}"
        verdict = "" if self.bound is None else ("ok" if self.holds else "MISSED")
        return f"{self.name:<54} {self.value:>9.2f} {self.unit:<8} {bound:<22} {verdict}"


def median_and_worst(name, values, unit, median=None, worst=None):
    """Two rows; `median` and `worst` are their bounds."""
    details = {"runs": len(values)}
    return [
        Row(f"{name}: median", statistics.median(values), unit, median, details),
        Row(f"{name}: worst", max(values), unit, worst, details),
    ]


def processor_seconds(pid):
    """Time on a processor of all threads, exactly where the kernel tells it."""
    tasks = Path(f"/proc/{pid}/task").iterdir()
    return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks) / 1e9


def resident_mib(pid):
    """What processes share is divided among them."""
    rollup = Path(f"/proc/{pid}/smaps_rollup").read_text()
    line = next(line for line in rollup.splitlines() if line.startswith("Pss:"))
    return int(line.split()[1]) / 1024


def nearest_rank(values, percent):
    ranked = sorted(values)
    return ranked[max(0, math.ceil(len(ranked) * percent / 100) - 1)]


def verdict_of(cluster):
    found = cluster.violations()
    if found:
        raise LabError("what must never happen: " + "; ".join(found[:5]))


def new_cluster(lab, timing, nodes=2, witnesses=1, probe_us=1000, **wishes):
    cluster = Cluster(
        lab, nodes=nodes, witnesses=witnesses, timing=timing, roles=[Role("web", VIP, **wishes)]
    )
    cluster.probe_us = probe_us
    return cluster.boot()


class Stopwatch:
    """Types a command on a member, again and again, and times it from before the program starts
    until it has ended. It begins at once; `runs` None: until `stop`."""

    def __init__(self, cluster, name, *words, runs=None):
        self.words = words
        self.output = (cluster.lab.directory / "stopwatch").open("w+")
        argv = (
            paths.tool("stopwatch"),
            runs or RUNS_MAX,
            paths.FAILOVERD,
            *words,
            *cluster.members[name].options("run-dir"),
        )
        self.process = subprocess.Popen(
            [str(word) for word in argv], stdin=subprocess.PIPE, stdout=self.output
        )

    def stop(self):
        self.process.stdin.close()

    def times_ms(self, codes=(0,)):
        """Waits for the last run. Each must have ended with one of the exit codes."""
        with self.process, self.output:
            if self.process.wait() != 0:
                raise LabError(f"failoverd {' '.join(self.words)} could not be run")
            self.output.seek(0)
            runs = [[int(word) for word in line.split()] for line in self.output]
        for _, code in runs:
            if code not in codes:
                raise LabError(f"failoverd {' '.join(self.words)}: exit code {code}")
        return [ns / 1e6 for ns, _ in runs]


@contextlib.contextmanager
def own_processor(cluster, name):
    """For this member and for the commands typed meanwhile, as if it had a host. The others have
    real-time priority and send at the same moments: 15 of them take two processors for 60 ms."""
    every = os.sched_getaffinity(0)
    own = {min(every)}

    def give(to_it, to_others):
        os.sched_setaffinity(0, to_it)
        for member in cluster.running():
            for pid in cluster.members[member].daemon.wait_both():
                for thread in os.listdir(f"/proc/{pid}/task"):
                    os.sched_setaffinity(int(thread), to_it if member == name else to_others)

    give(own, every - own or own)
    try:
        yield
    finally:
        give(every, every)


def record_one(cluster):
    """A file with one real heartbeat of beta to the owner."""
    return str(one_datagram(cluster, "beta", "alpha"))


def move_once(cluster):
    """The outage of the client in milliseconds."""
    prober = cluster.probe("web")
    target = "beta" if cluster.owner("web") == "alpha" else "alpha"
    since = boottime()
    cluster.must("w1", "move", "web", target, "--wait")
    prober.wait_owner(target)
    # One too short to be told of counts as the longest of those.
    return max(sum(o["ms"] for o in prober.outages(since)), SHORTEST_MS * PROBE_US / 1000)


def power_off_once(cluster):
    """The outage of the client in milliseconds."""
    prober = cluster.probe("web")
    owner = cluster.owner("web")
    since = cluster.power_off(owner)
    taker = cluster.wait_up("web", after=owner)
    prober.wait_owner(taker)
    outage = next(o["ms"] for o in prober.outages(since) if o["after"] == taker)
    cluster.power_on(owner)
    cluster.settle()
    return outage
