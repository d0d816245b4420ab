# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures of two nodes whose witness is a directory: takeovers, and beside two
nodes whose witness is a member, the processor and how long the worker keeps anybody waiting."""

import contextlib
import functools
import statistics
import time

from measure import (
    Row,
    median_and_worst,
    new_cluster,
    power_off_once,
    processor_seconds,
    verdict_of,
)

from lab import Cluster, Lab, LabError, boottime
from lab.shares import Directory, Share, SlowDirectory

RUNS = 5
PROCESSOR_PERCENT = 5
#: TIMES_PER_LEASE of proto/witness/passive.c
POLLS_PER_LEASE = 3
ROUND_TRIPS = 3
#: Until every process that may read the store hangs there.
HUNG_S = 20
ASK_EVERY_S = 0.002


@contextlib.contextmanager
def new_share(kind):
    with Lab(is_in_memory=True) as lab:
        share = Share(functools.partial(Cluster, lab), lab.directory / "share", kind)
        yield share
        verdict_of(share.cluster)


def power_off_heard(cluster):
    """The owner needed the store until the other node voted again; that vote runs out first."""
    cluster.pass_time(cluster.lease)
    return power_off_once(cluster)


def power_off_isolated(cluster, phase):
    """The owner was renewing its vote in the store, so the wait for that begins only now."""
    owner = cluster.owner("web")
    cluster.isolate(owner)
    cluster.pass_time(cluster.promise + phase * cluster.lease / POLLS_PER_LEASE)
    return power_off_once(cluster)


def takeovers(cluster, runs):
    heard = [power_off_heard(cluster) for _ in range(runs)]
    isolated = [power_off_isolated(cluster, run / runs) for run in range(runs)]
    trip = max(
        cluster.status(name).member("share")["witness"]["took_99_ms"] for name in cluster.nodes
    )
    bound = round((cluster.promise + cluster.lease / POLLS_PER_LEASE) * 1000 + ROUND_TRIPS * trip)
    return [
        *median_and_worst("takeover by a directory, lan", heard, "ms", worst=bound),
        *median_and_worst("the same after a partition", isolated, "ms", worst=bound),
    ]


def processor(share, other, seconds):
    """Of the two nodes, with the processes that read the store; the third member is left out."""
    groups = [
        [pid for name in cluster.nodes for pid in cluster.members[name].daemon.wait_both()]
        for cluster in (other, share.cluster)
    ]
    groups[1] += [pid for name in share.cluster.nodes for pid in share.helpers(name)]

    def percent():
        before, since = [sum(map(processor_seconds, pids)) for pids in groups], boottime()
        other.pass_time(seconds / RUNS)
        return [
            (sum(map(processor_seconds, pids)) - was) / (boottime() - since) * 100
            for pids, was in zip(groups, before)
        ]

    member, directory = map(statistics.median, zip(*(percent() for _ in range(RUNS))))
    return [
        Row("processor of two nodes, lan: a member as witness", member, "% core"),
        Row(
            "processor of two nodes, lan: a directory",
            directory,
            "% core",
            round(member * (1 + PROCESSOR_PERCENT / 100), 3),
        ),
    ]


def answer_ms(cluster):
    time.sleep(ASK_EVERY_S)
    since = boottime()
    if cluster.status("alpha") is None:
        raise LabError("alpha does not answer")
    return (boottime() - since) * 1000


def loop_gap(share, other):
    """The worker's loop answers `status`, so a gap in it shows as a late answer."""
    share.store.hang()
    end, pairs = boottime() + HUNG_S, []
    while boottime() < end:
        pairs.append((answer_ms(other), answer_ms(share.cluster)))
    share.wait_health("unreachable")
    member, hung = map(max, zip(*pairs))
    return [
        Row("slowest answer of the worker: a member as witness", member, "ms"),
        Row(
            "slowest answer of the worker: a hung directory",
            hung,
            "ms",
            share.cluster.heartbeat * 1000 / 4,
            {"runs": len(pairs)},
        ),
    ]


def measure_witness(options):
    with Lab(is_in_memory=True) as lab:
        other = new_cluster(lab, "lan")
        with new_share(SlowDirectory) as share:
            rows = loop_gap(share, other)
        with new_share(Directory) as share:
            rows += processor(share, other, options.seconds)
            return rows + takeovers(share.cluster, options.runs or RUNS)
