# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures about the packet gate: how long after the lease end an owner whose
daemon cannot act still answers."""

from faults import ADDRESS, RUNS, SHORT_MS, back_home, complain, daemon_of, fault_cluster
from measure import Row

from lab import Knocker, Lab, LabError


def knock_once(cluster, lab, how):
    """When each kind of question was last answered, in milliseconds after the lease end."""
    owner = back_home(cluster)
    neighbour = next((host for host in lab.hosts if host.name == "neighbour"), None)
    if neighbour is None:
        neighbour = lab.host("neighbour")
        cluster.switch.connect(neighbour, 67)
    knocker = Knocker(neighbour, ADDRESS, cluster.members[owner].host, cluster.switch)
    cluster.pass_time(2.1 * cluster.promise)  # a node that loses new leases backs off
    daemon = daemon_of(cluster, owner)
    since = getattr(daemon, how)()
    end = daemon.lease_end()
    other = next(name for name in cluster.nodes if name != owner)
    cluster.wait_up("web", after=owner, seen_by=other)
    cluster.pass_time(0.2)
    last = knocker.stop()
    if min(last.values()) < since - 1:
        raise LabError(f"a kind of question was not answered before: {last}")
    if how == "stop_both":
        daemon.cont_both()
    else:
        cluster.start(owner)
    return {kind: (when - end) * 1000 for kind, when in last.items()}


def measure_gate(options):
    rows = []
    for timing in ("lan", "fast"):
        options.timing = timing
        for how, words in (("kill_both", "killed"), ("stop_both", "stopped")):
            with Lab() as lab:
                cluster = fault_cluster(lab, options)
                found = [knock_once(cluster, lab, how) for _ in range(options.runs or RUNS)]
                complain(cluster)
            worst = {kind: round(max(f[kind] for f in found), 3) for kind in found[0]}
            rows.append(
                Row(
                    f"gate, {timing}, both {words}: last answer after lease end",
                    max(worst.values()),
                    "ms",
                    SHORT_MS,
                    {"runs": len(found), **worst},
                )
            )
    return rows
