# SPDX-License-Identifier: Apache-2.0
# mypy: allow-untyped-calls, disable-error-code="import-not-found"
"""What `scripts/bench sick` measures: the client's outage when the owner's disk hangs or fills, or
its port to the clients dies, for failoverd, Patroni and keepalived under their default settings.

Each contender has a new lab for each fault, and all meet the fault at the same time. tests/lab has
the contenders: failoverd in served.py, and the others in peers.py.
"""

from __future__ import annotations

import argparse
import contextlib
import functools
import math
import statistics
import time
from collections.abc import Callable
from typing import Any

from measure import Row

from lab import Lab, LabError, boottime
from lab.peers import Keepalived, Patroni
from lab.served import CLIENT_NETWORK, Postgres, Service

#: In seconds: between two attempts of the client, and until an outage counts as endless.
PERIOD, LIMIT = 0.25, 60
#: A time without a commit that is longer than this is part of the outage.
PAUSE_S = 1
#: The outage is over when commits have followed each other for so long.
STEADY_S = 5


def failoverd(kind: Any, lab: Any, period: float) -> Any:
    return kind(lambda cluster, **wishes: cluster(lab, **wishes), period)


CONTENDERS: dict[str, Callable[[Any, float], Any]] = {
    "PostgreSQL, failoverd": functools.partial(failoverd, Postgres),
    "PostgreSQL, Patroni": Patroni,
    "service, failoverd": functools.partial(failoverd, Service),
    "service, keepalived": Keepalived,
}


def kill_port(contender: Any, owner: str) -> None:
    contender.switch.unplug(owner, CLIENT_NETWORK)


#: Each fault, and failoverd's goal in seconds.
FAULTS: dict[str, tuple[Callable[[Any, str], object], int | None]] = {
    "hung disk": (lambda contender, owner: contender.disks[owner].hang(), 15),
    "full disk": (lambda contender, owner: contender.disks[owner].fill(), None),
    "dead client port": (kill_port, 3),
}


class Outage(Row):
    """The median of the runs. An outage that has not ended within the limit is infinite."""

    def __init__(self, name: str, seconds: list[float], goal: int | None) -> None:
        each = [round(one, 2) if math.isfinite(one) else None for one in seconds]
        details = {"runs": len(seconds), "each": each, "limit_s": LIMIT}
        super().__init__(name, statistics.median(seconds), "s", goal, details)

    def as_json(self) -> dict[str, Any]:
        return {**super().as_json(), **({} if math.isfinite(self.value) else {"value": None})}

    def as_text(self) -> str:
        return str(super().as_text()).replace("  inf s", "never  ")


def outage(contender: Any, since: float) -> float | None:
    """The seconds from the first pause of the commits to the end of the last, or None if it is too
    early to say. Without a pause, it is the longest time between two commits."""
    times = sorted(each.ended for each in contender.visitor.attempts() if each.server)
    gaps = [(a, b) for a, b in zip(times, times[1:]) if b > since]
    pauses = [(a, b) for a, b in gaps if b - a > PAUSE_S]
    if pauses and times[-1] - pauses[-1][1] >= STEADY_S:
        return float(pauses[-1][1] - pauses[0][0])
    if boottime() - since < LIMIT + STEADY_S:
        return None
    if pauses or times[-1] < since + LIMIT:
        return math.inf
    return float(max(b - a for a, b in gaps))


def meet(fault: Callable[[Any, str], object], names: list[str]) -> dict[str, float]:
    """The outage of each of these contenders."""
    with contextlib.ExitStack() as stack:
        ready = {
            name: CONTENDERS[name](stack.enter_context(Lab(is_in_memory=True)), PERIOD)
            for name in names
        }
        owners = {name: each.visitor.wait_served(LIMIT) for name, each in ready.items()}
        began: dict[str, float] = {}
        for name, contender in ready.items():
            began[name] = boottime()
            fault(contender, owners[name])
        found: dict[str, float] = {}
        while len(found) < len(ready):
            time.sleep(1)
            for name in ready.keys() - found.keys():
                if (seconds := outage(ready[name], began[name])) is not None:
                    found[name] = seconds
        return found


def measure_sick(options: argparse.Namespace) -> list[Row]:
    if reason := Postgres.why_impossible() or Patroni.why_impossible():
        raise LabError(reason)
    rows: list[Row] = []
    for title, (fault, goal) in FAULTS.items():
        runs = [meet(fault, list(CONTENDERS)) for _ in range(options.runs or 1)]
        for name in CONTENDERS:
            seconds = [run[name] for run in runs]
            rows.append(Outage(f"{title}: {name}", seconds, goal if "failoverd" in name else None))
    return rows
