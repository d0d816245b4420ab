# SPDX-License-Identifier: Apache-2.0
"""The row `windows` of scripts/bench: a node under wine beside one with Linux, in one cluster, each
the owner of a role. The time of the wineserver is not counted. And `windows-move`: planned moves
between two nodes under wine, in turns with another build."""

import os
import signal
import statistics

from beside import compared
from measure import VIP, Row, median_and_worst, processor_seconds

from lab import Cluster, Lab, LabError, Role, boottime
from lab.daemon import read


from real.mixed.windows import ACTOR, PROGRAM, WindowsNodes, why_impossible

PATIENCE = 60
#: A daemon checks its host ten seconds after its start, and then only every ten minutes.
FIRST_CHECK_S = 12
ROLES = [
    Role("a", nodes=["alpha"], resources={"actor": {"type": "service", "unit": "actor"}}),
    Role(
        "b",
        nodes=["beta"],
        resources={"sleep": {"type": "process", "command": "/bin/sleep infinity"}},
    ),
]


class Pair(WindowsNodes, Cluster):
    with_windows = ("alpha",)

    def __init__(self, *arguments, **wishes):
        super().__init__(*arguments, **wishes)
        for machine in self._machines.values():
            machine.leave_sending_to_wine()  # the shortcut of the tests would flatter us

    def service_of(self, name):
        return "actor", ACTOR, "service"

    def wait_started(self):
        self.wait_log("alpha", "a: up", timeout=PATIENCE)
        self.wait_log("beta", "b: up", timeout=PATIENCE)
        self.pass_time(2)  # the last of the start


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
    return [
        Row("processor, lan: owner under wine", wine, "% core"),
        Row("processor, lan: owner with Linux", linux, "% core"),
        Row("processor, lan: wine against Linux", wine / linux, "times", 2),
        Row(
            "private memory under wine: guard and worker", sum(map(private_mib, both[0])), "MiB", 24
        ),
    ]


def notice_death(cluster):
    """Milliseconds until the daemon logs it. Only after a boot does wine start it again."""
    member = cluster.members["alpha"]
    pid = next(pid for pid in member.host.pids() if b"actor.exe" in read(f"/proc/{pid}/cmdline"))
    since = boottime()
    os.kill(pid, signal.SIGKILL)
    line = cluster.wait_log("alpha", "the service's process has exited", since)
    noticed = next(when for when, text in member.daemon.lines if when >= since and text == line)
    cluster.power_off("alpha")
    cluster.power_on("alpha")
    cluster.wait_started()
    return 1000 * (noticed - since)


def require_windows():
    if why_impossible() is not None:
        raise LabError(f"{why_impossible()}: run scripts/test windows first")


def measure_windows(options):
    require_windows()
    with Lab() as lab:
        cluster = Pair(lab, timing="lan", roles=ROLES)
        cluster.start(*cluster.members)
        cluster.wait_started()
        rows = measure_idle(cluster, options.seconds)
        deaths = [notice_death(cluster) for _ in range(options.runs or 5)]
    return rows + median_and_worst("death of a service noticed under wine", deaths, "ms", worst=100)


class Movers(Pair):
    """No witness: the other build may not agree with this one on the configuration."""

    with_windows = ("alpha", "beta")

    def __init__(self, lab, program):
        super().__init__(
            lab, witnesses=0, timing="wan", roles=[Role("a", vip=VIP, resources=ROLES[0].resources)]
        )
        self.windows_program = program
        self.start(*self.members)
        self.wait_for(lambda: self.said_anywhere("a: up"), "the role is up", PATIENCE)

    def logged_at(self, name, text, since):
        self.wait_log(name, text, since, PATIENCE)
        return next(
            when for when, line in self.members[name].daemon.lines if when >= since and text in line
        )

    def move(self):
        """Milliseconds from the beginning of the release until the role is up."""
        new, old = sorted(
            self.nodes,
            key=lambda name: max(
                (when for when, line in self.members[name].daemon.lines if "a: up" in line),
                default=0,
            ),
        )
        self.pass_time(2)  # the last of the previous move
        since = boottime()
        self.must(old, "move", "a", new, "--wait")
        return 1000 * (
            self.logged_at(new, "a: up", since) - self.logged_at(old, "a: releasing", since)
        )

    def run_time(self, program, words):
        """Milliseconds that wine takes to run a program that prints one line."""
        line = " & ".join([f"Z:{program} {words}".replace("/", "\\")] * 3)
        shell = self.members["alpha"].host.start(
            "cmd", self._machines["alpha"].command("cmd", "/c", line)
        )
        shell.is_expected_to_end = True
        shell.wait_end(PATIENCE)
        return 1000 * (shell.lines[-1][0] - shell.lines[0][0]) / 2


def measure_windows_move(options):
    require_windows()
    with Lab() as one, Lab() as two:
        other, this = Movers(one, options.other.resolve()), Movers(two, PROGRAM)
        this.pass_time(FIRST_CHECK_S)
        runs = [
            (
                other.move(),
                this.move(),
                this.run_time(ACTOR, "say x"),
                this.run_time(PROGRAM, "version"),
            )
            for _ in range(options.runs or 10)
        ]
    others, these, empty, own = zip(*runs)
    return [
        *compared("move under wine", zip(others, these), "ms"),
        Row("wine runs an empty program", statistics.median(empty), "ms"),
        Row("wine runs failoverd.exe", statistics.median(own), "ms"),
    ]
