# SPDX-License-Identifier: Apache-2.0
"""Judges a run by what its resources recorded (service.c) and by the files alone. Pure.

The tester announces what it does in notes among the events, and only these excuse anything:

    edit            the next file is written; members may use either
    edited          every member uses it
    harm=NODE       this node may lose its leases, and stop its resources by force
    crash=COPY      the tester ends this copy
    stray=COPY      the tester starts this copy
    rest            all is healed and at rest, which ends the excuses
"""

import collections
import dataclasses

Event = collections.namedtuple("Event", "time kind copy detail copies")


class Copy(collections.namedtuple("Copy", "name node tag pid")):
    @classmethod
    def of(cls, text):
        return cls(*text.split(","))

    def __str__(self):
        return ",".join(self)


def parse(text):
    """A line without its final dot is from a writer that was killed."""
    lines = [line.split() for line in text.splitlines() if line.endswith(" .")]
    return [
        Event(float(time), kind, Copy.of(copy), detail, frozenset(map(Copy.of, copies[:-1])))
        for time, kind, copy, detail, *copies in lines
    ]


@dataclasses.dataclass
class Life:
    role: str
    first_file: int  # the oldest that its daemon may have used at its start
    state: str = "start"


class Oracle:
    """`files`: the first, and that of each edit in the order of the notes."""

    def __init__(self, files):
        self._files = files
        self._works = {r.name: r.work for file in files for r in file.resources.values()}
        self._oldest = self._newest = 0  # of the files that a member may use now
        self._rested = 0  # the file of the last rest
        self._lives = {}
        self._hooked = set()  # (role, node) between before-start and after-stop
        self._harmed, self._crashed, self._strays = set(), set(), set()
        self._found = []

    def judge(self, events):
        """In words, everything that must not have happened."""
        acts = {
            "note": self._note,
            "start": self._start,
            "up": self._up,
            "stop": self._stop,
            "end": self._end,
            "before-start": self._hook,
            "after-stop": self._hook,
        }
        for event in events:
            self._miss(event)
            acts[event.kind](event)
        return self._found

    def _report(self, event, text):
        self._found.append(f"{event.time:.3f}: {text}")

    def _miss(self, event):
        for copy in [copy for copy in self._lives if copy not in event.copies]:
            is_ending = event.kind == "end" and copy == event.copy
            if not is_ending and copy.node not in self._harmed and copy not in self._crashed:
                self._report(event, f"killed: {copy} is gone without an orderly end")
            del self._lives[copy]

    def _note(self, event):
        what, _, which = event.detail.partition("=")
        if what == "edit":
            self._newest += 1
        elif what == "edited":
            self._oldest = self._newest
        elif what == "harm":
            self._harmed.add(which)
        elif what == "crash":
            self._crashed.add(Copy.of(which))
        elif what == "stray":
            self._strays.add(Copy.of(which))
        elif what == "rest":
            self._harmed, self._crashed, self._strays = set(), set(), set()
            self._rested = self._oldest

    def _needs(self, copy):
        """What it needs by every file since its start that has it in its role."""
        life = self._lives[copy]
        if copy.name.startswith("shared"):
            return set()
        needs = [
            file.needs(life.role, copy.name)
            for file in self._files[life.first_file : self._newest + 1]
            if life.role in file.roles and copy.name in file.roles[life.role].resources
        ]
        return set.intersection(*needs) if needs else set()

    def _dependants(self, base):
        return [
            str(copy)
            for copy in self._lives
            if copy.node == base.node and base.name in self._needs(copy)
        ]

    def _start(self, event):
        copy = event.copy
        self._strays.discard(copy)
        for other in event.copies - self._strays - {copy}:
            is_apart = copy.name.startswith("shared") and other.node != copy.node
            if self._works[other.name] == self._works[copy.name] and not is_apart:
                self._report(event, f"two copies: {copy} starts while {other} runs")
        is_repeated = copy in self._lives  # a script may be started again while it is up
        if not is_repeated:
            self._lives[copy] = Life(event.detail, self._rested)
        if not is_repeated and copy.node not in self._harmed:
            self._check_start_order(event)

    def _check_start_order(self, event):
        copy = event.copy
        up = {
            other.name
            for other, life in self._lives.items()
            if other.node == copy.node and life.state == "up"
        }
        crashed = {other.name for other in self._crashed if other.node == copy.node}
        for name in sorted(self._needs(copy) - up - crashed):
            self._report(event, f"order: {copy} starts before {name} is up")
        for other in self._dependants(copy):
            self._report(event, f"order: {copy} starts beneath {other}")
        has_hook = any(
            event.detail in file.roles and file.roles[event.detail].has_hook for file in self._files
        )
        if (
            has_hook
            and not copy.name.startswith("shared")
            and (event.detail, copy.node) not in self._hooked
        ):
            self._report(event, f"hook: {copy} starts without before-start")

    def _up(self, event):
        if event.copy in self._lives:
            self._lives[event.copy].state = "up"

    def _stop(self, event):
        copy = event.copy
        if event.detail == "wrong-signal":
            self._report(event, f"signal: {copy} got another one than its stop signal")
        if copy in self._lives:
            self._lives[copy].state = "stop"
            for other in self._dependants(copy) if copy.node not in self._harmed else ():
                self._report(event, f"order: {copy} is stopped beneath {other}")

    def _end(self, event):
        """_miss has seen to it."""

    def _hook(self, event):
        role, node = event.detail, event.copy.node
        if event.kind == "before-start":
            self._hooked.add((role, node))
            return
        self._hooked.discard((role, node))
        for copy, life in self._lives.items():
            if (
                (life.role, copy.node) == (role, node)
                and node not in self._harmed
                and not copy.name.startswith("shared")
            ):
                self._report(event, f"hook: after-stop of {role} runs before the end of {copy}")


def unrest(file, copies):
    """In words, how these copies differ from a healthy cluster with this file."""
    found, wanted, owners = [], set(), {}
    have = collections.Counter((copy.name, copy.node, copy.tag) for copy in copies)
    for role in file.roles.values():

        def on(node, role=role):
            return {(name, node, file.resources[name].tag) for name in role.resources}

        owners[role.name] = [node for node in role.nodes if on(node) <= set(have)]
        own = [name for name in role.resources if not name.startswith("shared")]
        if not owners[role.name]:
            found.append(f"down: {role.name} does not run whole on any of its nodes")
        for node in owners[role.name][: 1 if own else None]:
            wanted |= on(node)
    for role in file.roles.values():
        if role.leader and not set(owners[role.name]) <= set(owners[role.leader]):
            found.append(f"apart: {role.name} is not with {role.leader}")
    return found + [
        f"left over: {','.join(copy)}"
        for copy, count in sorted(have.items())
        if count > (copy in wanted)
    ]
