# SPDX-License-Identifier: Apache-2.0
"""Judges the record of one partial fault: what the client got, and what each member's status said.

1. Each outage ends within the bound that `check` prints, or some member's status names the fault
   and its node within that bound. An outage lasts from a failed attempt until STEADY attempts in a
   row succeed.
2. If the fault is one that the role has to escape, naming it is not enough.
3. No member says "healthy" once an outage has lasted for the bound.
4. A fault of the standby does not move the role.

Everything here is pure. campaign.py adds the rules that need the cluster: nothing acknowledged is
lost, no two copies serve, and the cluster becomes healthy again by itself.
"""

import dataclasses
import re
from typing import NamedTuple

#: A port that loses most packets, or a disk that crawls, lets single commits through.
STEADY = 3
#: The seconds for which a fault lasts although the client is served, so that late effects show.
QUIET_S = 20
#: The seconds for which an outage is watched beyond the bound, so that each member is asked again.
OVERTIME_S = 2


class View(NamedTuple):
    """One status of one member."""

    time: float
    member: str
    state: str
    owner: str | None
    findings: tuple[str, ...] = ()


class Outage(NamedTuple):
    start: float
    last_failure: float  # when the last failed attempt began
    end: float  # or, unless it is over, until when it is known to have lasted
    is_over: bool

    @property
    def seconds(self):
        return self.end - self.start


@dataclasses.dataclass
class Record:
    #: A finding names the cause if it matches all of these patterns.
    words: tuple[str, ...]
    must_escape: bool
    node: str
    owner: str
    bound: float
    began: float
    #: Both begin with the fault, and are in the order of time. See lab/visitor.py for an attempt.
    attempts: list = dataclasses.field(default_factory=list)
    views: list[View] = dataclasses.field(default_factory=list)


def outages(attempts):
    found, failures, successes = [], [], []
    for attempt in attempts:
        if not attempt.server:
            failures.append(attempt)
            successes = []
        elif failures:
            successes.append(attempt)
            if len(successes) == STEADY:
                found.append(Outage(failures[0].sent, failures[-1].sent, successes[0].ended, True))
                failures = []
    if failures:
        found.append(Outage(failures[0].sent, failures[-1].sent, failures[-1].sent, False))
    return found


def names_cause(record, view):
    """Paths do not count, because those of the lab contain words like "disk" and "alpha"."""
    node = rf"\b{record.node}\b"
    if view.member == record.node:
        node += r"|\bthis (node|host|member)\b"
    return any(
        all(re.search(pattern, text, re.IGNORECASE) for pattern in (node, *record.words))
        for text in (re.sub(r"(?<!\w)/\S+", "", finding) for finding in view.findings)
    )


def named_after(record, start):
    """The seconds from `start` until a status names the cause, or None."""
    later = (view for view in record.views if view.time >= start)
    return next((view.time - start for view in later if names_cause(record, view)), None)


def has_moved(record):
    owners = {view.owner for view in record.views} | {each.server for each in record.attempts}
    return bool(owners - {None, record.owner})


def violations_of_outage(record, outage):
    if outage.seconds <= record.bound:
        return
    late = (
        f"the client failed for {'' if outage.is_over else 'more than '}{outage.seconds:.1f} s, "
        f"and the bound is {record.bound:g} s"
    )
    named = named_after(record, outage.start)
    if named is None or named > record.bound:
        yield f"unnamed: {late}; no status named the fault of {record.node} in time"
    if record.must_escape:
        yield f"unserved: {late}; a healthy node could have served"
    if healthy := {
        view.member
        for view in record.views
        if view.state == "healthy" and outage.start + record.bound < view.time < outage.last_failure
    }:
        yield f"healthy: {late}; {', '.join(sorted(healthy))} still said healthy"


def violations(record):
    """In words; each begins with the name of the rule."""
    found = [
        words
        for outage in outages(record.attempts)
        for words in violations_of_outage(record, outage)
    ]
    if record.node != record.owner and has_moved(record):
        found.append(f"moved: the fault was on the standby {record.node}, and the role moved")
    return found


def is_served(record):
    last = record.attempts[-STEADY:]
    return len(last) == STEADY and all(attempt.server for attempt in last)


def is_clear(record):
    """Whether the fault can end, because its further course cannot change the verdict."""
    if is_served(record):
        last = record.attempts[-1]
        return last.server != record.owner or last.sent - record.began >= QUIET_S
    if not (found := outages(record.attempts)):
        return False
    if found[-1].seconds > record.bound + OVERTIME_S:
        return True
    latest = {view.member: view.state for view in record.views}
    return (
        not record.must_escape
        and found[-1].last_failure - record.began >= QUIET_S
        and named_after(record, found[-1].start) is not None
        and "healthy" not in latest.values()
    )
