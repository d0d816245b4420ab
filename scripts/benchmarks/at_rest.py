# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench at-rest` measures: the processor time that the owner of one address uses
while nothing happens, for failoverd and keepalived at the same time.

keepalived runs twice: with its default of one advertisement a second, and as often as failoverd
sends a heartbeat by default.

`scripts/bench beside-rest` compares two builds in the same way, for three kinds of role.
"""

import contextlib
import statistics
import time

from beside import compared, small_cluster
from contenders import Failoverd, Keepalived
from database import SETTLE_S
from measure import VIP, Row, processor_seconds
from replicated import SETTINGS, drivers_of

from lab import Lab, LabError, Role, boottime, paths
from lab.groups import Meter
from lab.postgresql import PostgresCluster

RUNS, SECONDS = 3, 20
CONTENDERS = {
    "failoverd, lan": lambda lab: Failoverd(lab, "lan"),
    "keepalived 1 s": lambda lab: Keepalived(lab, advert_s=1),
    "keepalived 0.2 s": lambda lab: Keepalived(lab, advert_s=0.2),
}


def used_seconds(host):
    return sum(map(processor_seconds, host.pids(without=("host", "responder"))))


def milliseconds_a_minute(hosts):
    before = list(map(used_seconds, hosts))
    time.sleep(SECONDS)
    return [(used_seconds(host) - then) * 60_000 / SECONDS for host, then in zip(hosts, before)]


def measure_at_rest(options):
    runs = options.runs or RUNS
    with contextlib.ExitStack() as stack:
        pairs = [make(stack.enter_context(Lab(is_in_memory=True))) for make in CONTENDERS.values()]
        for pair in pairs:
            pair.wait_ready()
        owners = [pair.host("alpha") for pair in pairs]
        series = list(zip(*(milliseconds_a_minute(owners) for _ in range(runs))))
    return [
        Row(
            f"processor time at rest: {name}",
            statistics.median(times),
            "ms/min",
            None,
            {"runs": runs, "worst": round(max(times), 1)},
        )
        for name, times in zip(CONTENDERS, series)
    ]


def address_role(lab, program, _drivers):
    return small_cluster(lab, "lan", program)


def process_role(lab, program, _drivers):
    """The process names a directory, whose file system the daemon watches."""
    app = {"type": "process", "command": "/bin/sleep infinity", "directory": lab.directory}
    return small_cluster(lab, "lan", program, Role("web", VIP, resources={"app": app}))


def postgresql_role(lab, program, drivers):
    return PostgresCluster(lab, program=program, drivers=drivers, settings=SETTINGS).boot().seed()


def meter_of(cluster, node):
    """For the daemon, the driver and the server together."""
    meter = Meter(cluster.lab, node)
    meter.take(cluster.members[node].host.pids(without=("host", "responder")))
    return meter


def metered_milliseconds_a_minute(meters):
    before, since = [meter.seconds() for meter in meters], boottime()
    time.sleep(SECONDS)
    scale = 60_000 / (boottime() - since)
    return [(meter.seconds() - then) * scale for meter, then in zip(meters, before)]


def measure_rest_beside(options):
    if reason := PostgresCluster.why_impossible():
        raise LabError(reason)
    builds = (options.other, drivers_of(options.other)), (paths.FAILOVERD, paths.DRIVERS)
    roles = {"an address": address_role, "a process": process_role, "PostgreSQL": postgresql_role}
    rows = []
    for name, make in roles.items():
        with Lab() as one, Lab() as other:
            clusters = [make(lab, *build) for lab, build in zip((one, other), builds)]
            meters = [meter_of(each, node) for node in ("alpha", "beta") for each in clusters]
            time.sleep(SETTLE_S)
            runs = [metered_milliseconds_a_minute(meters) for _ in range(options.runs or RUNS)]
        rows += compared(f"at rest, {name}, owner", [run[:2] for run in runs], "ms/min")
        rows += compared(f"at rest, {name}, standby", [run[2:] for run in runs], "ms/min")
    return rows
