# SPDX-License-Identifier: Apache-2.0
"""Plays stories while calls fail, and judges them. README.md explains the method."""

import json
from collections import Counter
from typing import NamedTuple

from lab import LabError, boottime
from real.mixed.injection.sites import ERRORS, Site
from real.mixed.injection.stories import LEASE_S, STORIES

#: So many sites fail in one play, and more if all of them were harmless in other cases.
BATCH, BATCH_OF_HARMLESS = 24, 96
#: These stories try all that they reach, for they adopt or release what runs.
THOROUGH = ("dead_guard", "dead_worker", "move", "hung_worker", "lost_lease", "stop")
#: libuv has words of its own for errors of Windows.
WORDS_OF_LIBUV = {
    5: "operation not permitted",
    8: "not enough memory",
    32: "resource busy",
    33: "resource busy",
    112: "no space left",
    1117: "i/o error",
    1450: "not enough memory",
    0xC000009A: "not enough memory",
    10050: "network is down",
    10055: "no buffer space",
}
#: The daemon explains some refusals in its own words. Windows refuses a pipe whose name is taken.
REFUSALS = (
    "may neither start nor stop it",
    "cannot read it",
    "another process has this named pipe",
)
VIOLATIONS = ("two copies", "unexplained")


class Case(NamedTuple):
    story: str
    site: Site
    error: str
    is_persistent: bool

    def __str__(self):
        manner = "persistently" if self.is_persistent else "once"
        return f"{self.story}: {self.site}: {self.error} {manner}"


class Outcome(NamedTuple):
    injected: list  # in the order of their first failures
    verdict: str  # "harmless", "explained", or one of VIOLATIONS
    details: str
    suspect: Case | None  # the last to fail, if possible of those whose error is in the log


def _names_cause(slot, lines):
    words = [slot.text, WORDS_OF_LIBUV.get(slot.number), f"error {slot.number}", f"({slot.number})"]
    if slot.number > 0xFFFF:
        words.append(f"0x{slot.number:x}")
    if slot.number == 8:
        words += ["no memory", "out of memory"]
    if slot.number == 5:
        words += REFUSALS
    return any(word and word in line for line in lines for word in words)


class Play:
    """One run of a story, in which the sites of some cases fail."""

    def __init__(self, stage, story, cases):
        self.stage, self.story, self.cases = stage, story, cases
        self.since, self.slots, self.calls = None, {}, {}

    def _arm(self):
        self.calls = self.stage.sites.read()
        self.slots = {case: self.calls[case.site] for case in self.cases}
        self.since = boottime()
        for case, slot in self.slots.items():
            error = ERRORS[case.site.function].index(case.error)
            self.stage.sites.arm(slot, error, case.is_persistent)

    def _disarm(self):
        for slot in self.slots.values():
            self.stage.sites.disarm(slot)

    def _injected(self):
        now = self.stage.sites.read() if self.slots else {}
        return {case: now[case.site] for case in self.slots if now[case.site].failures > 0}

    def _is_explained(self):
        lines = self.stage.said_since(self.since)
        return any(_names_cause(slot, lines) for slot in self._injected().values())

    def _is_decided(self):
        """Once the cause is in the log, the rest of a long wait could prove nothing."""
        return boottime() > self.since + LEASE_S and self._is_explained()

    def _prepare(self):
        # An earlier story may have left harm that shows only now.
        for remedy in (self.stage.repair, self.stage.reboot, None):
            steps = STORIES[self.story](self.stage)
            try:
                next(steps)
                return steps
            except LabError as error:
                print(error, *self.stage.said_since(0)[-30:], sep="\n", flush=True)
                if remedy is None:
                    raise
                remedy()
        raise AssertionError

    def run(self):
        steps, trouble = self._prepare(), None
        twice = self.stage.two_copies()
        assert not twice, f"between two stories, {twice}"
        self._arm()
        self.stage.gives_up = self._is_decided
        try:
            next(steps, None)
            self._disarm()
            after = self.stage.sites.read()
            self.reached = [
                site
                for site, slot in after.items()
                if site not in self.calls or slot.calls > self.calls[site].calls
            ]
            next(steps, None)
        except LabError as error:
            trouble = str(error)
        self._disarm()
        self.stage.gives_up = lambda: False
        verdict = "explained" if self._is_explained() else "unexplained"
        log = self.stage.said_since(self.since)
        if trouble is not None and self.story != "start":
            self.stage.repair()
        twice = self.stage.two_copies()
        verdict = "two copies" if twice else "harmless" if trouble is None else verdict
        details = "\n".join([*twice, trouble or "", *log[:150]])
        slots = self._injected()
        injected = sorted(slots, key=lambda case: slots[case].since)
        named = [case for case in injected if _names_cause(slots[case], log)]
        return Outcome(injected, verdict, details, (named or injected or [None])[-1])


def survey(stage, stories):
    """Plays the stories without a failure, and returns the sites that each reaches."""
    reached = {}
    for story in stories:
        play = Play(stage, story, [])
        outcome = play.run()
        assert outcome.verdict == "harmless", f"{story}: {outcome.verdict}: {outcome.details}"
        reached[story] = sorted(play.reached)
    return reached


def rounds(reached):
    """Yields lists of cases, the most telling first. A list has a site only once per story."""
    first = {}
    for story, sites in reached.items():
        for site in sites:
            first.setdefault(site, story)
    pairs = [(story, site) for site, story in first.items()]
    again = [
        (story, site)
        for story in THOROUGH
        for site in reached.get(story, ())
        if first[site] != story
    ]
    for error in range(max(map(len, ERRORS.values()))):
        for which, is_persistent in (pairs, True), (again, True), (pairs, False):
            yield [
                Case(story, site, ERRORS[site.function][error], is_persistent)
                for story, site in which
                if error < len(ERRORS[site.function])
            ]


class Record:
    """The verdicts so far, in a file with a line for each. The last line about a case counts.
    Campaigns that run at the same time may share the file."""

    def __init__(self, path):
        self.path = path
        self.read()

    def read(self):
        lines = self.path.read_text().split("\n")[:-1] if self.path.exists() else []
        self.verdicts = {entry["case"]: entry["verdict"] for entry in map(json.loads, lines)}

    def sites_with(self, *verdicts):
        """Returns the sites that have had one of these verdicts, as `str(site)` names them."""
        return {case.split(": ")[1] for case, its in self.verdicts.items() if its in verdicts}

    def verdict(self, case):
        """Where a case keeps every worker from starting, the guard does the same in each story."""
        at_start = self.verdicts.get(str(case._replace(story="start")))
        default = "prevents any start" if at_start == "explained" else "not tried yet"
        return self.verdicts.get(str(case), default)

    def is_settled(self, case):
        return self.verdict(case) not in (*VIOLATIONS, "not tried yet")

    def add(self, case, verdict, details=""):
        self.verdicts[str(case)] = verdict
        with open(self.path, "a", encoding="utf-8") as file:
            print(
                json.dumps({"case": str(case), "verdict": verdict, "details": details}), file=file
            )


def _next_batch(cases, record):
    """Chooses cases of one story, first those that are likely to settle the most in one play."""
    harmful = record.sites_with("explained", *VIOLATIONS)
    harmless = record.sites_with("harmless") - harmful
    likely = [case for case in cases if str(case.site) not in harmful]
    if not likely:
        return cases[:1]
    story = Counter(case.story for case in likely).most_common(1)[0][0]
    if any(case.story == "start" for case in likely):
        story = "start"  # its verdicts settle cases of the other stories
    own = [case for case in likely if case.story == story]
    known = [case for case in own if str(case.site) in harmless]
    if len(known) > BATCH:
        return known[:BATCH_OF_HARMLESS]
    # A process that fails at one site often does not reach the next, so those are kept apart.
    return own[:: -(-len(own) // BATCH)]


def _try(stage, batch, record, until):
    """Many sites fail in one play. If that does any harm, they are tried apart, so that only the
    message about a case itself can excuse it. Returns the cases that have got a verdict."""
    if not batch or boottime() > until:
        return {}
    injected, verdict, details, suspect = Play(stage, batch[0].story, batch).run()
    print(f"{batch[0].story}: {len(injected)} of {len(batch)} failed: {verdict}", flush=True)
    if verdict == "two copies":
        print(*injected, details, sep="\n", flush=True)
        assert injected, "there were two copies without a failed call"
    if len(injected) > 1 and verdict != "harmless":
        found = _try(stage, [suspect], record, until)
        others = [case for case in injected if case != suspect]
        if found.get(suspect) != verdict:
            for half in others[::2], others[1::2]:
                found |= _try(stage, half, record, until)
        return found
    found = dict.fromkeys(injected, verdict) or dict.fromkeys(batch, "not reached again")
    for case, its in found.items():
        record.add(case, its, details if its in ("explained", *VIOLATIONS) else "")
    return found


def try_all(stage, cases, record, until):
    """Gives each case a verdict, unless the record has a good one or the time is over."""
    while boottime() < until:
        record.read()
        cases = [case for case in cases if not record.is_settled(case)]
        if not cases:
            return
        found = _try(stage, _next_batch(cases, record), record, until)
        cases = [case for case in cases if case not in found]


def summary(stage, reached, cases, record):
    sites = {site for sites in reached.values() for site in sites}
    callers = {(site.function, site.caller.partition("+")[0]) for site in sites}
    lines = [
        f"not reached: {function} in {caller}"
        for function, caller in sorted(set(stage.sites.symbols.imports()) - callers)
    ]
    verdicts = Counter(map(record.verdict, cases))
    return lines + [
        f"{len({site.function for site in sites})} of {len(ERRORS)} functions with errors reached",
        f"{len({site[:2] for site in sites})} call sites, {len(sites)} counted by process",
        f"{len(cases)} cases: {dict(verdicts)}",
    ]
