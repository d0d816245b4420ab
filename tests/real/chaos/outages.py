# SPDX-License-Identifier: Apache-2.0
"""`why` is tested against what the tester did and what its client measured.

Each round plants one cause in a cluster at rest. For every outage of every role until it is at rest
again, all members must tell the same story, which names that cause, has each start that failed, and
gives the length within 10 % or 100 ms. Nothing else is allowed for.

The client is served while all critical resources of a role are up on one node, by the records of
the resources themselves (service.c).
"""

import collections
import copy
import dataclasses
import datetime
import fcntl
import os
import re
import signal
import threading
import time
import uuid
from pathlib import Path

from real.chaos import oracle
from real.chaos import plan
from real.chaos.driver import REST, Driver
from lab import boottime

ROLES, ROUNDS = 3, 3
#: No daemon can date a change more exactly than it checks for it. So checks have the shortest
#: interval, and a start takes so long that this is within 10 % where the whole interval counts: for
#: a script that the tester ends, and for a process that outlasts the quick first probes.
CHECK_INTERVAL, SLOW_START_MS = "100ms", 1500
#: `why` takes a failure within a second of a start for a part of the outage before it.
STEADY = 1.0
#: What the first line of `why` says; {node} is where the step was taken, {word} what it names.
CAUSES = {
    "power-off": "{node} lost power",
    "isolate": "{node} was cut off",
    "shut-down": "the daemon on {node} was shut down",
    "crash": "resource {word}: ",
    "move": r"it was moved by \w+, on {node}",
    "drain": r"{word} was drained by \w+, on {node}",
    "stop": r"it was stopped by \w+, on {node}",
    "restart": r"it was restarted by \w+, on {node}",
    "reload": r"a configuration reload that changes {word}\b",
}

#: At `time` the tester cut the copies on `node` off from the client, or only those of `resource`.
Blow = collections.namedtuple("Blow", "time node resource")
#: `failures`: how many starts failed, by resource and node.
Outage = collections.namedtuple("Outage", "began ended failures")


class Plan(plan.Plan):
    """Pure: the first roles of the file of that seed, and one cause for each round."""

    def __init__(self, seed):
        super().__init__(seed)
        self._file = copy.deepcopy(self.first)
        self._file.roles = dict(list(self._file.roles.items())[:ROLES])
        self._forget_unused()
        for role in self._file.roles.values():
            role.settings.pop("failback", None)  # a second cause
            own = [name for name in role.resources if not name.startswith("shared")]
            self._file.resources[own[-1]].is_critical = True  # or no client would miss the role
        self.restarts = {
            name: self._pick(("none", "1/1m", "32/1m")) for name in self._file.resources
        }
        # If its roles parted, a resource could not tell for which of them a start has failed.
        self.restarts |= {name: "32/1m" for name in self.restarts if name.startswith("shared")}
        self.first = copy.deepcopy(self._file)
        self.rounds = [self._prelude() + [self._cause()] for _ in range(ROUNDS)]
        steps = [steps[-1] for steps in self.rounds]
        self.crashed = {step.words[0] for step in steps if step.verb == "crash"}
        for file in self.first, *(step.file for step in steps if step.file):
            for one in file.resources.values():
                if one.start_ms > 100 if one.kind == "process" else one.name in self.crashed:
                    one.start_ms = SLOW_START_MS

    def _prelude(self):
        """A new worker has adopted the roles."""
        role = self._pick(self._file.roles)
        return [plan.Step("kill-worker", role=role, pause=STEADY)] * self._chance(0.2)

    def _cause(self):
        role, verb = self._pick(self._file.roles.values()), self._pick((*CAUSES, "crash", "crash"))
        resource = self._pick(
            name for name in role.resources if self._file.resources[name].is_critical
        )
        if verb == "crash":
            return plan.Step(verb, (resource, self._pick("0123")), role=role.name)
        if verb == "reload":
            self._change_command(self._file.resources[resource])
            return plan.Step(
                verb,
                (resource,),
                role=role.name,
                file=copy.deepcopy(self._file),
                order=tuple(self._random.sample(self.members, len(self.members))),
            )
        if verb in ("power-off", "isolate", "shut-down"):
            pauses = (2.5, 5) if verb == "isolate" else (0, 1, 5)
            return plan.Step(verb, role=role.name, pause=self._pick(pauses))
        word = role.leader or role.name if verb == "move" else role.name
        word = self._pick((word, resource)) if verb == "restart" else word
        return plan.Step(verb, (word,), self._pick(self.members), role.name)


# What the client measured, and what `why` says. Pure.


def measure(events, blows, names):
    """The outages of the role whose critical resources have these names."""
    changes = [(event.time, event.kind, event.copy) for event in events]
    changes += [(blow.time, "blow", blow) for blow in blows]
    up, outages, began, failures, was_up = set(), [], None, collections.Counter(), False
    for moment, kind, which in sorted(changes, key=lambda change: change[0]):
        if kind == "blow":
            up = {
                (name, node)
                for name, node in up
                if node != which.node or which.resource not in (None, name)
            }
        elif kind in ("up", "stop"):
            (up.add if kind == "up" else up.discard)((which.name, which.node))
        elif kind == "note" and which.name in names:
            failures[which.name, which.node] += 1
        is_up = any(all((name, node) in up for name in names) for _, node in up)
        if was_up and not is_up:
            began, failures = moment, collections.Counter()
        elif is_up and not was_up and began is not None:
            outages.append(Outage(began, moment, failures.copy()))
        was_up = is_up
    return outages


def wrong_length(text, words, outage):
    """In words, what is wrong with the length that follows `words`; None: nothing."""
    told, measured = re.search(rf" {words} ([\d.]+) (ms|s)\b", text), outage.ended - outage.began
    seconds = told and float(told[1]) / (1000 if told[2] == "ms" else 1)
    if told and abs(seconds - measured) <= max(0.1, 0.1 * measured):
        return None
    return f"it should say '{words} {measured * 1000:.0f} ms'"


def disagreement(texts, cause, outage):
    """In words, what is wrong with these outputs of `why`, one of each member; None: nothing."""
    text = texts[0]
    summary = "".join(re.findall(r"^\d+ attempts? to start the role failed:.*", text, re.M))
    failures = {
        (name, node): int(times or 1)
        for name, node, times in re.findall(r"(\w+) on (\w+)(?: \((\d+) times\))?", summary)
    }
    if len(set(texts)) > 1:
        return "members tell different stories"
    if not re.search(cause, text.partition("\n")[0]):
        return f"it should name the cause '{cause}'"
    if failures != outage.failures:
        return f"it should have the failed attempts {dict(outage.failures)}"
    return wrong_length(text, "was down for", outage)


class Tester(Driver):
    """Takes the steps of a Plan, and asks the members after each round."""

    def __init__(self, make, plan_of_seed, place):
        self._blows, self._planted = [], None
        super().__init__(make, plan_of_seed, place)

    def _keys(self, resource):
        keys = {**super()._keys(resource), "restart": self.plan.restarts[resource.name]}
        if resource.kind == "process":
            keys["probe_interval"] = CHECK_INTERVAL
            keys["probe_timeout"] = "10s"
        elif resource.name in self.plan.crashed:
            keys["status_interval"] = CHECK_INTERVAL
        return keys

    def play(self, steps):
        return super().play(steps) or (self._judge() if steps else [])

    def _take(self, step):
        node = step.member or self._owner(step.role)
        if step.verb == "drain":
            step = dataclasses.replace(step, words=(self._owner(step.role),))
        if step.verb in ("move", "drain"):  # a node holds back for a while after a short lease
            self.cluster.wait_for(
                lambda: self.cluster.command(node, step.verb, *step.words, "--dry-run")[0] == 0,
                "a node is ready for it",
                REST,
            )
        self._planted = (boottime(), step, node)
        if step.member:
            self.say(step)
            self.cluster.must(
                node, step.verb, *step.words, *["--wait"] * (step.verb == "move"), timeout=REST
            )
            if step.verb == "stop":
                own = {
                    name
                    for name in self.files[-1].roles[step.role].resources
                    if not name.startswith("shared")
                }
                self.cluster.wait_for(
                    lambda: not own & {one.name for one in self.note("look")}, "it is down", REST
                )
        else:
            super()._take(dataclasses.replace(step, member=node))

    def _crash(self, step, node):
        name, failures = step.words
        (self.place / f"doomed-{name}").write_text("x" * int(failures))
        victim = next(one for one in self.note("look") if (one.name, one.node) == (name, node))
        self.note(f"crash={victim}")
        pids = [
            pid
            for pid in self.cluster.members[node].host.pids()
            if pid_in_namespace(pid) == victim.pid
        ]
        self._blows.append(Blow(boottime(), node, name))
        if victim.pid == "0":
            self.end_copy(victim)
        else:
            os.kill(pids[0], signal.SIGKILL)

    def _power_off(self, step, node):
        self.cluster.members[node].daemon.stop_both()
        self._blows.append(Blow(boottime(), node, None))
        super()._power_off(step, node)
        self._repairs.insert(-1, lambda: self._name_boot(node))

    def _name_boot(self, node):
        """Otherwise all namespaces have the boot of this host."""
        boot = self.place / f"boot-{uuid.uuid4()}"
        boot.write_text(f"{uuid.uuid4()}\n")
        self.cluster.inside(node, ["mount", "--bind", boot, "/proc/sys/kernel/random/boot_id"])

    def _isolate(self, _, node):
        """In the order of Cluster.isolate; the others miss the node after the first half."""
        self._harm(node, self.cluster.heal)
        for one in self.note("look"):
            if one.node == node and one.pid != "0":
                threading.Thread(target=self._await_end, args=[one], daemon=True).start()
        self.cluster.switch.lose(node, "out", self.cluster.others(node), 100)
        self._blows.append(Blow(boottime(), node, None))
        self.cluster.switch.lose(node, "in", self.cluster.others(node), 100)

    def _await_end(self, process):
        """One that is killed when its lease expires records nothing, but its lock ends."""
        with (self.place / "copies" / str(process)).open() as file:
            fcntl.flock(file, fcntl.LOCK_SH)
        self._blows.append(Blow(boottime(), process.node, process.name))

    def _heal(self):
        super()._heal()
        if self._planted and self._planted[1].verb == "crash":
            for role in self.files[-1].roles:  # or the next move finds no node
                self.cluster.must(self.plan.members[0], "clear", role)

    def _ask(self, role, outage):
        middle = time.time() - boottime() + (outage.began + outage.ended) / 2
        moment = datetime.datetime.fromtimestamp(middle, datetime.timezone.utc)
        words = ("why", role, "--at", f"{moment.isoformat(timespec='milliseconds')[:-6]}Z")
        return ["".join(self.cluster.command(member, *words)[1:]) for member in self.plan.members]

    def _judge(self):
        since, step, node = self._planted
        cause = CAUSES[step.verb].format(node=node, word="".join(step.words[:1]))
        events, file = oracle.parse((self.place / "events").read_text()), self.files[-1]
        found, count = [], 0
        for role in file.roles.values():
            names = {name for name in role.resources if file.resources[name].is_critical}
            for outage in measure(events, self._blows, names):
                if outage.ended < since:
                    continue
                count += 1
                texts = self._ask(role.name, outage)
                problem = disagreement(texts, cause, outage)
                if step.verb == "isolate":  # and for a client that is not cut off
                    blows = [blow for blow in self._blows if blow.resource or blow.time < since]
                    problem = problem or wrong_length(
                        texts[0], "and waited", measure(events, blows, names)[-1]
                    )
                self.say(f"why {role.name}: {outage.ended - outage.began:.3f} s: {problem}")
                if problem:
                    found.append(
                        "\n".join([f"{step}: why {role.name}: {problem}", *dict.fromkeys(texts)])
                    )
        return found if count else [f"{step}: the client saw no outage"]


def pid_in_namespace(pid):
    """None if the process has ended."""
    try:
        return re.search(r"^NSpid:.*\s(\d+)$", Path(f"/proc/{pid}/status").read_text(), re.M)[1]
    except OSError:
        return None
