# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures about a large cluster: how long the busiest of five nodes is missed
when it loses its power, with one role and with as many as fit, and what the members cost."""

import contextlib
import statistics
from pathlib import Path

from measure import Row, Stopwatch, nearest_rank, own_processor, processor_seconds, verdict_of

from lab import Cluster, Lab, Role, boottime, paths
from lab.cluster import NODE_NAMES

NODES = 5
ROLES = 64
RUNS = 5
#: Exit codes of `status`: healthy, not healthy, degraded.
ANSWERED = (0, 3, 6)


def many_cluster(lab, roles, timing="lan", witnesses=0, nodes=NODES, program=paths.FAILOVERD):
    """Roles spread over the nodes, so that each has its share; no probers, which would cost more
    than the daemons."""
    names = list(NODE_NAMES[:nodes])
    cluster = Cluster(
        lab,
        nodes=nodes,
        witnesses=witnesses,
        timing=timing,
        program=program,
        roles=[
            Role(f"r{i}", f"10.77.1.{i + 1}/16", nodes=names[i % nodes :] + names[: i % nodes])
            for i in range(roles)
        ],
    )
    cluster.start_all()
    cluster.wait_for(lambda: len(owned(cluster)) == roles, "all roles are up", 60)
    cluster.settle()
    return cluster


def owned(cluster):
    """{role: owner} of those that are up, as one running member sees it."""
    status = cluster.status(cluster.running()[0])
    return (
        {}
        if status is None
        else {
            role["name"]: role["owner"]
            for role in status.json["roles"]
            if role["owner"] is not None and role["phase"] == "up"
        }
    )


def ups(cluster, since):
    """When roles came up after `since`."""
    return [
        when
        for member in cluster.members.values()
        for life in member.lives
        for when, line in life.lines
        if when >= since and ": up at epoch" in line
    ]


def sent(pid):
    """Datagrams that left the machine of this process."""
    names, values = [
        line.split()[1:]
        for line in Path(f"/proc/{pid}/net/snmp").read_text().splitlines()
        if line.startswith("Udp:")
    ]
    return int(dict(zip(names, values))["OutDatagrams"])


class Meter:
    """Datagrams and processor time of the running members from now on."""

    def __init__(self, cluster, names=None):
        self.pids = {
            name: cluster.members[name].daemon.with_starter() for name in names or cluster.running()
        }
        self.begin = self._read()

    def _read(self):
        return boottime(), {
            name: (sent(pids[0]), sum(map(processor_seconds, pids)))
            for name, pids in self.pids.items()
        }

    def read(self):
        """(datagrams a second of all, percent of a core of the busiest)"""
        (start, before), (end, after) = self.begin, self._read()
        datagrams = sum(after[name][0] - before[name][0] for name in after)
        busiest = max(after[name][1] - before[name][1] for name in after)
        return datagrams / (end - start), busiest / (end - start) * 100


@contextlib.contextmanager
def asking_status(cluster, times_ms):
    """Again and again, on the first member that runs; adds how long each call took."""
    asked = cluster.running()[0]
    with own_processor(cluster, asked):
        stopwatch = Stopwatch(cluster, asked, "status")
        try:
            yield
        finally:
            stopwatch.stop()
        times_ms += stopwatch.times_ms(ANSWERED)


def outage_once(cluster, roles, meanwhile=None):
    """(milliseconds until all roles were up again, datagrams a second until then)."""
    owners = list(owned(cluster).values())
    busiest = max(set(owners), key=owners.count)
    meter = Meter(cluster, [name for name in cluster.running() if name != busiest])
    since = cluster.power_off(busiest)
    with meanwhile or contextlib.nullcontext():
        cluster.wait_for(
            lambda: len(ups(cluster, since)) >= owners.count(busiest),
            f"the roles of {busiest} are back",
        )
    datagrams = meter.read()[0]
    cluster.wait_for(
        lambda: len(now := owned(cluster)) == roles and busiest not in now.values(),
        "all roles are up",
    )
    outage = max(ups(cluster, since)) - since
    cluster.power_on(busiest)
    cluster.settle()
    return outage * 1000, datagrams


def measure_many(options):
    found = {}
    for roles in (1, ROLES):
        status = []
        with Lab() as lab:
            cluster = many_cluster(lab, roles)
            found[roles] = [
                outage_once(cluster, roles, asking_status(cluster, status))
                for _ in range(options.runs or RUNS)
            ]
            verdict_of(cluster)
    one = statistics.median(run[0] for run in found[1])
    many = [run[0] for run in found[ROLES]]
    return [
        Row("power-off of one of 5 nodes, 1 role: median", one, "ms"),
        Row(f"the same, {ROLES} roles: median", statistics.median(many), "ms", one * 1.2),
        Row(f"the same, {ROLES} roles: worst", max(many), "ms"),
        Row("status meanwhile: median", statistics.median(status), "ms"),
        Row("status meanwhile: 99 of 100", nearest_rank(status, 99), "ms"),
        Row("status meanwhile: slowest", max(status), "ms", 20, {"calls": len(status)}),
    ]


def gathered(cluster):
    """Moves every role to the first node."""
    first = NODE_NAMES[0]
    for role, owner in owned(cluster).items():
        if owner != first:
            cluster.must(first, "move", role, first, "--wait")
    return cluster


def measure_storm(options, timing="fast", witnesses=0, bound_ms=None, bound_percent=None):
    """As many roles as fit: what they cost while nothing happens, and when the owner of
    all is lost."""
    with Lab() as lab:
        cluster = many_cluster(lab, ROLES, timing, witnesses)
        meter = Meter(cluster)
        cluster.pass_time(options.seconds)
        idle, busiest = meter.read()
        runs = [outage_once(gathered(cluster), ROLES) for _ in range(options.runs or RUNS)]
        verdict_of(cluster)
    outages = [run[0] for run in runs]
    name = f"{ROLES} roles, {NODES + witnesses} members, {timing}"
    return [
        Row(f"{name}: datagrams, idle", idle, "/s"),
        Row(f"{name}: busiest member, idle", busiest, "% core", bound_percent),
        Row(f"{name}: power-off, median", statistics.median(outages), "ms"),
        Row(
            f"{name}: power-off, worst",
            max(outages),
            "ms",
            bound_ms,
            {"runs": [round(outage, 1) for outage in outages]},
        ),
        Row(f"{name}: datagrams meanwhile, most", max(run[1] for run in runs), "/s", 3 * idle),
    ]
