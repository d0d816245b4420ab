# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures of processor time at scale: 16 members, one witness of thousands of
clusters, and the least that the same datagrams cost on this machine."""

import json
import re
from pathlib import Path
from typing import NamedTuple

from many import ROLES, many_cluster, sent
from measure import PORT, Row, median_and_worst, processor_seconds, resident_mib, verdict_of

from lab import Lab, LabError, boottime, paths
from lab.daemon import Daemon

RUNS = 5
#: Until `check` has run once on every member.
SETTLE_S = 4
#: Of Ethernet, IPv4 and UDP.
HEADER_BYTES = 14 + 20 + 8
CLUSTERS = 5000
MOVES_PER_S = 50
#: At first the witness checks the signatures of every node, and stores every vote.
START_S = 25


class Shape(NamedTuple):
    """The arguments of many_cluster."""

    roles: int
    timing: str
    witnesses: int
    nodes: int

    def __str__(self):
        roles = f"{self.roles} roles, " if self.roles > 1 else ""
        return f"{self.nodes + self.witnesses} members, {roles}{self.timing}"


SHAPES = [
    Shape(ROLES, "lan", 0, 16),
    Shape(ROLES, "fast", 0, 5),
    Shape(1, "fast", 0, 5),
    Shape(1, "fast", 11, 5),
    Shape(1, "fast", 1, 2),
]


def busiest_percent(groups, wait, seconds):
    """Of each of some spans of time; `groups` has the processes of each member."""

    def once():
        before, since = [sum(map(processor_seconds, pids)) for pids in groups], boottime()
        wait(seconds / RUNS)
        used = [sum(map(processor_seconds, pids)) - was for pids, was in zip(groups, before)]
        return max(used) / (boottime() - since) * 100

    return [once() for _ in range(RUNS)]


def measure_large(options):
    with Lab(is_in_memory=True) as lab:
        cluster = many_cluster(lab, 1, "fast", witnesses=11)
        cluster.pass_time(SETTLE_S)
        groups = [member.daemon.with_starter() for member in cluster.members.values()]
        used = busiest_percent(groups, cluster.pass_time, options.seconds)
        verdict_of(cluster)
    return median_and_worst("processor, 16 members, fast: busiest", used, "% core", 4)


def traffic(cluster):
    """The bytes, with all headers, and the datagrams that the members have sent so far."""
    pids = [member.daemon.wait_both()[1] for member in cluster.members.values()]
    lines = (re.search(r"eth0:(.*)", Path(f"/proc/{pid}/net/dev").read_text()) for pid in pids)
    return sum(int(line.group(1).split()[8]) for line in lines), sum(map(sent, pids))


def page_bytes(cluster):
    cluster.pass_time(SETTLE_S)
    before = traffic(cluster)
    cluster.pass_time(1)
    size, count = (now - was for was, now in zip(before, traffic(cluster)))
    return size // count - HEADER_BYTES


def floor(options, shape):
    """In place of the daemons, a program that only sends and receives as much."""
    with Lab(is_in_memory=True) as lab:
        cluster = many_cluster(lab, *shape)
        words = [paths.tool("chatter"), PORT, round(cluster.heartbeat * 1e6), page_bytes(cluster)]
        addresses = {name: cluster.switch.ports[name][0].ipv4 for name in cluster.members}
        for name in cluster.members:
            cluster.end_daemon(name)
        groups = [
            [
                member.host.start(
                    "chatter",
                    words + [address for other, address in addresses.items() if other != name],
                ).pid
            ]
            for name, member in cluster.members.items()
        ]
        cluster.pass_time(5 * cluster.heartbeat)
        used = busiest_percent(groups, cluster.pass_time, options.seconds)
    return median_and_worst(f"datagrams alone, {shape}", used, "% core")


def measure_floor(options):
    return [row for shape in [*SHAPES, Shape(1, "lan", 1, 2)] for row in floor(options, shape)]


def start_witness(lab, host):
    """(the daemon, its public key)"""
    key, clusters, run = (lab.directory / name for name in ("key", "clusters", "run"))
    public = host.run([paths.FAILOVERD, "keygen", "--out", key])[1].split()[0]
    clusters.mkdir()
    host.run([paths.tool("crowd"), "write", clusters, CLUSTERS, public, PORT])
    daemon = Daemon(
        host,
        "witness",
        run,
        [
            paths.FAILOVERD,
            "run",
            "--clusters",
            clusters,
            "--key",
            key,
            "--log-level",
            "warning",
            "--state-dir",
            lab.directory / "state",
            "--run-dir",
            run,
        ],
    )

    def has_all():
        text = host.run([paths.FAILOVERD, "status", "--run-dir", run])[1]
        return f"witness of {CLUSTERS} clusters" in text

    host.news.wait_for(has_all, 120, "the witness has read all files")
    return daemon, public


def measure_crowd(options):
    with Lab() as lab:
        host = lab.host("witness")
        host.ip("link set lo up")
        daemon, public = start_witness(lab, host)
        pids = daemon.with_starter()
        seconds = START_S + options.seconds + 2
        crowd = host.start(
            "crowd", [paths.tool("crowd"), "run", CLUSTERS, public, PORT, seconds, MOVES_PER_S]
        )

        def wait(span):
            end = boottime() + span
            host.news.wait_for(lambda: boottime() >= end, span + 1, "time passes")

        crowd.wait_line("ready", 60)
        wait(START_S)
        used = busiest_percent([pids], wait, options.seconds)
        each = sum(map(resident_mib, pids)) * 1024 / CLUSTERS
        if crowd.wait_end(seconds) != 0:
            raise LabError(crowd.text())
        told = json.loads(crowd.lines[-1][1])
    name = f"witness of {CLUSTERS} clusters, lan"
    return [
        *median_and_worst(f"{name}: processor", used, "% core", worst=100),
        Row(f"{name}: memory of each", each, "KiB", 64),
        Row(f"{name}: without its vote", CLUSTERS - told["votes"], "", MOVES_PER_S, told),
        Row(f"{name}: a vote, median", told["vote_median_ms"], "ms"),
        Row(f"{name}: pages refused", told["stale"], "", 0),
    ]
