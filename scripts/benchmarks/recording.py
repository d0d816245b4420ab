# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures about `recording = yes`: how much more processor time the worker of
a member takes with it, in an idle cluster.

Two clusters differ by more than that by chance, and so does one from minute to minute. So at each
time one of the two nodes records and the other one does not, and a reload changes them over: what
the nodes have in common, and what differs between them for good, counts for neither side."""

import math
import statistics

from measure import VIP, Row, median_and_worst, power_off_once, processor_seconds, verdict_of

from lab import Cluster, Lab, Role

#: After a reload, leases are longer for a moment, and more is said.
SETTLE_SECONDS = 1
SLICE_SECONDS = 4
PAIRS = 60
BOUND_PERCENT = 2


def compare(cluster):
    """How many times the processor time of the second node the first one takes."""
    nodes = [cluster.members[name] for name in cluster.nodes]
    before = [processor_seconds(node.daemon.worker) for node in nodes]
    cluster.pass_time(SLICE_SECONDS)
    first, second = (
        processor_seconds(node.daemon.worker) - was for node, was in zip(nodes, before)
    )
    return first / second


def switch(cluster, words):
    for name, word in zip(cluster.nodes, words):
        member = cluster.members[name]
        file, worker = member.directory / "failoverd.ini", member.daemon.worker
        file.write_text(
            file.read_text()
            .replace("recording = yes", "recording = no")
            .replace("recording = no", f"recording = {word}")
        )
        cluster.must(name, "reload")
        member.daemon.wait_both(other_than=(worker,))
    cluster.settle()
    cluster.pass_time(SETTLE_SECONDS)


def median_between(values):
    """The median, and between which values it lies with 95 % certainty, whatever they are spread
    like: by how many of them a coin would put on one side."""
    ranked = sorted(values)
    aside = max(0, math.floor(len(ranked) / 2 - 0.98 * math.sqrt(len(ranked))) - 1)
    return statistics.median(ranked), ranked[aside], ranked[-1 - aside]


def measure_recording(options):
    more = []
    with Lab() as lab:
        cluster = Cluster(
            lab, timing="fast", roles=[Role("web", VIP)], settings={"recording": "yes"}
        )
        cluster.start_all()
        cluster.wait_up("web")
        words = ["yes", "no"]
        switch(cluster, words)
        for _ in range(options.runs or PAIRS):
            before = compare(cluster)
            words.reverse()
            switch(cluster, words)
            after = compare(cluster)
            with_it, without = (after, before) if words[0] == "yes" else (before, after)
            more.append((math.sqrt(with_it / without) - 1) * 100)
        verdict_of(cluster)
    median, low, high = median_between(more)
    return [
        Row(
            "recording, fast: more processor time, median",
            median,
            "%",
            BOUND_PERCENT,
            {
                "pairs": len(more),
                "from": round(low, 2),
                "to": round(high, 2),
                "each": [round(value, 2) for value in more],
            },
        )
    ]


def measure_recorded_takeover(options):
    """Two clusters take turns. Where in a heartbeat the power fails matters more than anything
    else, so it takes many runs."""
    with Lab() as one, Lab() as other:
        clusters = [
            Cluster(
                lab, timing="fast", roles=[Role("web", VIP)], settings={"recording": word}
            ).boot()
            for lab, word in ((one, "no"), (other, "yes"))
        ]
        pairs = [list(map(power_off_once, clusters)) for _ in range(options.runs or PAIRS)]
        for cluster in clusters:
            verdict_of(cluster)
    without, with_it = zip(*pairs)
    bound = round(statistics.median(without) * (1 + BOUND_PERCENT / 100), 1)
    return median_and_worst("takeover without recording, fast", without, "ms") + median_and_worst(
        "takeover with recording, fast", with_it, "ms", median=bound
    )
