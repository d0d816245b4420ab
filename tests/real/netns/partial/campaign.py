# SPDX-License-Identifier: Apache-2.0
"""Runs partial faults against one cluster after the other, and keeps the evidence of violations.

A cluster serves until a fault shows a violation. The lab does for it only what a host does: it
starts a daemon that has ended, as the unit would, and boots a machine that has reset itself.
"""

import contextlib
import itertools
import json
import os
import random
import threading
import time
import traceback

from lab import Lab, LabError, boottime, paths
from lab.daemon import read
from lab.postgresql import ROLE
from lab.served import SERVICES

from . import judge
from .faults import FAULTS

EVIDENCE = paths.BUILD / "partial-failures"
#: Has a line for each fault as soon as it is judged.
PROGRESS = paths.BUILD / "partial-campaign.log"
POLL_S = 0.5
#: A node on which a role has failed often waits for five minutes.
RECOVERY_S = 330
#: After a violation, the wait for a server that can be asked for lost commits.
LAST_CHANCE_S = 30
#: Such waits double with each fault, so a cluster is replaced after one of this length.
SLOW_RECOVERY_S = 45


class Statuses:
    """Asks each member in a thread of its own, because a sick member may not answer."""

    def __init__(self, cluster):
        self.views, self._is_over = [], threading.Event()
        for name in cluster.members:
            threading.Thread(target=self._watch, args=(cluster, name), daemon=True).start()

    def _watch(self, cluster, name):
        while not self._is_over.wait(POLL_S):
            if status := cluster.status(name):
                findings = tuple(finding["text"] for finding in status.json["findings"])
                seen = status.json["summary"]["state"], status.owner(ROLE), findings
            else:
                seen = "silent", None
            self.views.append(judge.View(boottime(), name, *seen))

    def close(self):
        self._is_over.set()


class Stage:
    """One cluster with its client."""

    def __init__(self, service):
        self.lab, self.statuses = Lab(is_in_memory=True), None
        self._service = service

    def open(self):
        self.served = SERVICES[self._service](lambda kind, **wishes: kind(self.lab, **wishes))
        self.cluster = self.served.cluster
        self.bound = self.served.bound() or float(os.environ.get("FAILOVERD_CAMPAIGN_BOUND", 0))
        if not self.bound:
            raise LabError(f"`check` prints no bound:\n{self.cluster.checked('alpha')}")
        self.statuses = Statuses(self.cluster)
        self.events = []
        record = judge.Record((), False, "", "", self.bound, boottime())
        if not self.watch(record, lambda: self.is_whole(record, record.began), LAST_CHANCE_S):
            raise LabError(f"a new cluster is not healthy: {record.views[-3:]}")

    def close(self):
        if self.statuses:
            self.statuses.close()
        self.lab.close()

    def note(self, text):
        self.events.append((boottime(), text))

    def supervise(self):
        for name, member in self.cluster.members.items():
            # The first process of a machine has no command line once it is exiting.
            if not read(f"/proc/{member.host.pid}/cmdline"):
                self.note(f"{name} has reset itself")
                with contextlib.suppress(LabError):  # its port may be gone already
                    self.cluster.switch.unplug(name)
                member.host.power_off()
                self.cluster.power_off(name)
                self.cluster.power_on(name)
            elif not member.daemon.is_running():
                self.note(f"the daemon of {name} has ended, and is started again")
                self.cluster.start(name)

    def watch(self, record, is_done, seconds=float("inf")):
        """Fills the record until it is done, or for so long. Returns whether it is done."""
        end = boottime() + seconds
        while boottime() < end:
            time.sleep(POLL_S)
            self.supervise()
            record.attempts = self.served.visitor.attempts(record.began)
            recent = itertools.takewhile(
                lambda view: view.time >= record.began, reversed(self.statuses.views)
            )
            record.views = sorted(recent, key=lambda view: view.time)
            if is_done():
                return True
        return False

    def is_whole(self, record, since):
        """Whether the client has been served since then, and all members say healthy meanwhile."""
        if not judge.is_served(record) or record.attempts[-judge.STEADY].sent < since:
            return False
        last = record.attempts[-judge.STEADY :]
        views = [view for view in record.views if view.time >= last[0].sent]
        return {(view.member, view.state, view.owner) for view in views} == {
            (name, "healthy", last[-1].server) for name in self.cluster.members
        }

    def excuse_deaths(self, node, since):
        """The lab complains of a worker or guard that ends, unless a test has caused that."""
        lives = self.cluster.members[node].lives
        for daemon in lives:
            daemon.deaths_caused += sum(
                len(daemon.said(f"guard: the worker {how}", since))
                for how in ("was killed", "exited")
            )
            daemon.guard_deaths_caused += len(daemon.said("the daemon, has died", since))
            daemon.is_expected_to_end |= daemon is not lives[-1]

    def begin(self, kind):
        fault, side = kind.split(".")
        owner = self.served.visitor.attempts()[-1].server
        (standby,) = set(self.cluster.nodes) - {owner}
        node = owner if side == "owner" else standby
        wanted, self.events = FAULTS[fault], []
        return judge.Record(wanted.words, wanted.must_escape, node, owner, self.bound, boottime())

    def play(self, record, kind, dice, result):
        """Fills in the result, whose `violations` are a list."""
        wanted = FAULTS[kind.split(".")[0]]
        with wanted.fault(self.served, record.node, dice) as details:
            result["details"] = details or ""
            self.note(f"the fault has begun on {record.node}: {kind} {result['details']}")
            self.watch(record, lambda: judge.is_clear(record))
            self.note("the fault ends")
            self.at_end = {name: each.seen.json for name, each in self.cluster.members.items()}
        ended = boottime()
        patience = LAST_CHANCE_S if judge.violations(record) else RECOVERY_S
        is_whole = self.watch(record, lambda: self.is_whole(record, ended), patience)
        result.update(lasted=ended - record.began, recovery=boottime() - ended)
        result["violations"] += judge.violations(record)
        if not is_whole and patience == RECOVERY_S:
            result["violations"].append(f"stuck: not healthy {RECOVERY_S} s after the fault's end")
        if wanted.hits_daemon:
            self.excuse_deaths(record.node, record.began)
        if judge.is_served(record):
            result["violations"] += [f"lost: {words}" for words in self.served.losses()]
        result["violations"] += [f"unsafe: {words}" for words in self.cluster.violations()]


def timeline(record, events):
    """Each change of what the client got or a member said, in seconds since the fault began."""
    lines = list(events)
    for _, (first, *_) in itertools.groupby(record.attempts, lambda each: each[3:]):
        lines.append((first.sent, f"client: {first.server or 'fails'}: {first.detail}"))
    last = {}
    for view in record.views:
        findings = "".join(f"\n{'':12}{finding}" for finding in view.findings)
        text = f"{view.member}: {view.state}, owner {view.owner}{findings}"
        if last.get(view.member) != (shape := "".join(filter(str.isalpha, text))):
            last[view.member] = shape
            lines.append((view.time, text))
    return "\n".join(f"{when - record.began:7.1f} {text}" for when, text in sorted(lines))


def keep_evidence(stage, record, result):
    parts = ["== violations", *result["violations"], f"== fault\n{json.dumps(result)}"]
    if record:
        began = time.strftime("%T", time.gmtime(time.time() - boottime() + record.began))
        parts.append(f"== from {began} UTC ({record.began:.3f})\n{timeline(record, stage.events)}")
        parts += [
            f"== status of {name} at the end of the fault\n{json.dumps(status)}"
            for name, status in getattr(stage, "at_end", {}).items()
        ]
    parts += [cluster.report() for cluster in stage.lab.clusters]
    EVIDENCE.mkdir(exist_ok=True)
    file = EVIDENCE / "{service}-{seed}-{number}-{kind}.txt".format(**result)
    file.write_text("\n".join(parts))
    return str(file)


def figures(record):
    named = judge.named_after(record, record.began)
    outage = max((each.seconds for each in judge.outages(record.attempts)), default=0.0)
    return {
        "moved": judge.has_moved(record),
        "outage": outage,
        "named": named,
        "bound": record.bound,
    }


def describe(result):
    text = "{service} {number} {kind} ({details}):".format(**result).replace(" ()", "")
    text += "".join(
        f" {key} {result[key]:.1f} s,"
        for key in ("lasted", "outage", "named", "recovery")
        if result.get(key) is not None
    )
    text += " moved" if result.get("moved") else " stayed"
    return "\n    ".join([text, *result["violations"], *filter(None, [result.get("evidence")])])


def run(service, seed, faults, report):
    """`faults` has the number, the kind and the seed of each. `report` gets each result."""
    stage = None
    try:
        for number, kind, details in faults:
            result = {"service": service, "seed": seed, "number": number, "kind": kind}
            result.update(details="", violations=[])
            record = None
            try:
                if stage is None:
                    stage = Stage(service)
                    stage.open()
                record = stage.begin(kind)
                stage.play(record, kind, random.Random(details), result)
            except (LabError, OSError, AssertionError):
                result["violations"].append(f"error: {traceback.format_exc(limit=-4)}")
            result.update(figures(record) if record else {})
            if result["violations"] or os.environ.get("FAILOVERD_CAMPAIGN_EVIDENCE"):
                result["evidence"] = keep_evidence(stage, record, result)
            with open(PROGRESS, "a") as file:
                print(time.strftime("%T", time.gmtime()), describe(result), file=file)
            report(result)
            if result["violations"] or result["recovery"] > SLOW_RECOVERY_S:
                stage, used = None, stage
                used.close()
    finally:
        if stage:
            stage.close()


def table(results):
    """The lines of a table with a row for each service and kind of fault."""

    def row(name, some):
        named = [each["named"] for each in some if each.get("named") is not None]
        return (
            f"{name:26}{len(some):7}{sum(each.get('moved', False) for each in some):7}"
            f"{len(named):7}{max(each.get('outage', 0) for each in some):12.1f} s"
            f"{max(each.get('recovery', 0) for each in some):14.1f} s"
            f"{sum(bool(each['violations']) for each in some):12}"
        )

    ordered = sorted(results, key=lambda each: (each["service"], each["kind"]))
    for service, (*of_service,) in itertools.groupby(ordered, lambda each: each["service"]):
        title = f"{service}, bound {max(each.get('bound', 0) for each in of_service):g} s"
        yield f"{title:26} faults  moves  named  worst outage  worst recovery  violations"
        for kind, (*some,) in itertools.groupby(of_service, lambda each: each["kind"]):
            yield row(f"  {kind}", some)
        yield row("  all", of_service)
