# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench at-rest` measures: the processor time that the owner of one address uses
while nothing happens, for failoverd and keepalived at the same time.

keepalived runs twice: with its default of one advertisement a second, and as often as failoverd
sends a heartbeat by default.
"""

import contextlib
import statistics
import time

from contenders import Failoverd, Keepalived
from measure import Row, processor_seconds

from lab import Lab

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
