# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures of two builds side by side: each has a cluster, both run all the
time, and faults take turns. So whatever else the machine does, it does to both."""

import contextlib
import json
import statistics
from pathlib import Path

from cost import SETTLE_S, SHAPES, floor, traffic
from many import ROLES, gathered, many_cluster, outage_once
from measure import (
    PORT,
    PROBE_US,
    VIP,
    Row,
    move_once,
    processor_seconds,
    record_one,
    resident_mib,
    verdict_of,
)
from takeovers import Failures

from lab import Cluster, Lab, Role, boottime, paths
from lab.clients import serve

BOUND_PERCENT = 3
BAD_TAGS_PER_S = 38_000


def add_groups(cluster):
    """Those of the package. To look for one in vain loads every module of the name service."""
    groups = cluster.lab.directory / "group"
    groups.write_text(Path("/etc/group").read_text() + "failoverd:x:0:\nfailoverd-web:x:0:\n")
    for name in cluster.members:
        cluster.inside(name, ["mount", "--bind", groups, "/etc/group"])


def small_cluster(lab, timing, program, role=None):
    cluster = Cluster(lab, timing=timing, roles=[role or Role("web", VIP)], program=program)
    add_groups(cluster)
    cluster.probe_us = PROBE_US
    cluster.start_all()
    cluster.wait_up_on_best("web", "alpha")
    cluster.settle()
    return cluster


def process_cluster(lab, timing, program):
    """The address waits for the process, so the client's outage includes its start and stop."""
    app = {"type": "process", "command": "/bin/sleep 10000", "user": "nobody"}
    role = Role("web", VIP, resources={"app": app})
    role.settings["resources"] = "app, web-ip"
    return small_cluster(lab, timing, program, role)


@contextlib.contextmanager
def both(options, timing, make=small_cluster):
    """The cluster of the other build, and that of this one."""
    with Lab(is_in_memory=True) as one, Lab(is_in_memory=True) as other:
        clusters = [make(one, timing, options.other), make(other, timing, paths.FAILOVERD)]
        yield clusters
        verdict_of(clusters[1])


def compared(name, pairs, unit, percent=BOUND_PERCENT):
    """Two rows with the medians of (other, this) pairs."""
    other, this = zip(*pairs)
    bound = round(statistics.median(other) * (1 + percent / 100), 3)
    return [
        Row(
            f"{name}: {build}",
            statistics.median(values),
            unit,
            limit,
            {"runs": len(values), "worst": round(max(values), 3)},
        )
        for build, values, limit in (("other build", other, None), ("this one", this, bound))
    ]


def measure_moves(options):
    """A host on which anything listens has to look for connections before the address goes."""

    def moves(name, clusters):
        return compared(
            name, [list(map(move_once, clusters)) for _ in range(options.runs or 30)], "ms"
        )

    with both(options, "lan") as clusters:
        for cluster in clusters:
            cluster.probe("web").wait_owner("alpha")
        rows = moves("planned move", clusters)
        for cluster in clusters:
            for node in cluster.nodes:
                serve(cluster.members[node].host)
        rows += moves("the same with an idle TCP server", clusters)
    with both(options, "lan", process_cluster) as clusters:
        for cluster in clusters:
            cluster.probe("web").wait_owner("alpha")
        return rows + moves("planned move with a process", clusters)


def measure_takeovers(options):
    def takeovers(name, make):
        runs = options.runs or 30
        with both(options, "fast", make) as clusters:
            other, this = map(Failures, clusters)
            for run in range(runs):
                for failures in other, this:
                    failures.once(run, runs)
        return compared(name, zip(other.outages_ms, this.outages_ms), "ms")

    return takeovers("takeover, fast", small_cluster) + takeovers(
        "the same with a process", process_cluster
    )


def of_members(clusters, read):
    """For each cluster and member, its processes together."""
    return [
        [sum(map(read, member.daemon.with_starter())) for member in cluster.members.values()]
        for cluster in clusters
    ]


def busiest_percent(clusters, meanwhile):
    before, since = of_members(clusters, processor_seconds), boottime()
    meanwhile()
    after, passed = of_members(clusters, processor_seconds), boottime() - since
    return [max(now - was for was, now in zip(*one)) / passed * 100 for one in zip(before, after)]


def idle_percent(clusters, options):
    return [
        busiest_percent(clusters, lambda: clusters[0].pass_time(options.seconds / 5))
        for _ in range(5)
    ]


def measure_cost(options):
    rows = []
    for timing in "fast", "lan":
        with both(options, timing) as clusters:
            rows += compared(f"processor, {timing}", idle_percent(clusters, options), "% core")
    return rows


def measure_memory(options):
    """Each start places the program elsewhere, which changes by 64 KiB what is mapped of it."""
    pairs = []
    for _ in range(options.runs or 10):
        with both(options, "fast") as clusters:
            clusters[0].pass_time(2)
            pairs.append(list(map(max, of_members(clusters, resident_mib))))
    return compared("resident memory, fast", pairs, "MiB")


def one_by_one(options, measure, *shape):
    """For clusters so large that the machine has no room for two. Pairs up what `measure` lists
    for each build; the order is such that a drift of the machine hits both alike. `shape` is for
    many_cluster."""

    def of(program):
        with Lab(is_in_memory=True) as lab:
            cluster = many_cluster(lab, *shape, program=program)
            found = measure(cluster)
            if program == paths.FAILOVERD:
                verdict_of(cluster)
            return found

    first, second = of(options.other), of(paths.FAILOVERD)
    third, fourth = of(paths.FAILOVERD), of(options.other)
    return list(zip(first + fourth, second + third))


def measure_scale(options):
    def cost(cluster):
        (before, _), since = traffic(cluster), boottime()
        percents = idle_percent([cluster], options)
        rate = (traffic(cluster)[0] - before) / (boottime() - since) / 1000
        return [(used, rate) for (used,) in percents]

    def at_rest(cluster):
        cluster.pass_time(SETTLE_S)
        return cost(cluster)

    rows = []
    for shape in SHAPES:
        pairs = one_by_one(options, at_rest, *shape)
        for place, (what, unit) in enumerate([("processor", "% core"), ("traffic", "kB/s")]):
            rows += compared(
                f"{what}, {shape}", [(other[place], this[place]) for other, this in pairs], unit
            )
        rows += floor(options, shape)
    return rows


def measure_storm(options):
    def outages(cluster):
        return [outage_once(gathered(cluster), ROLES)[0] for _ in range(options.runs or 5)]

    return compared(
        f"power-off, {ROLES} roles, fast", one_by_one(options, outages, ROLES, "fast"), "ms"
    )


def flooder(cluster):
    """A function that sends the owner wrong tags for two seconds; what that costs it."""
    attacker = cluster.lab.host("attacker")
    cluster.switch.connect(attacker, 66)
    alpha, beta = (cluster.switch.ports[name][0].ipv4 for name in cluster.nodes)
    words = [paths.tool("flood"), BAD_TAGS_PER_S, 2, record_one(cluster), beta, f"{alpha}:{PORT}"]

    def flood():
        before = of_members([cluster], processor_seconds)[0][0]
        sent = json.loads(attacker.run(words)[1])["sent"]
        used = of_members([cluster], processor_seconds)[0][0] - before
        return used / (sent / BAD_TAGS_PER_S) * 100

    return flood


def measure_flood(options):
    with both(options, "lan") as clusters:
        floods = list(map(flooder, clusters))
        return compared(
            f"{BAD_TAGS_PER_S} wrong tags a second",
            [[flood() for flood in floods] for _ in range(5)],
            "% core",
            0,
        )


BESIDE_MEASUREMENTS = {
    "takeover": measure_takeovers,
    "move": measure_moves,
    "cost": measure_cost,
    "memory": measure_memory,
    "scale": measure_scale,
    "storm": measure_storm,
    "flood": measure_flood,
}
