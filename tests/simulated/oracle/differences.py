# SPDX-License-Identifier: Apache-2.0
"""The deliberate differences from Pacemaker, which failoverd-comparison(7) lists by these names.

No rule excuses a result by its looks. A rule changes the CIB so that Pacemaker follows one sentence
of our manuals, and Pacemaker must then put every role exactly where failoverd has put it.
"""

import copy
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from itertools import takewhile

from cases import Case, Placement, Role
from pacemaker import AVOIDANCE, INFINITY, PROBE, Cib, Scheduler, failures_of, translate


@dataclass
class Step:
    """The last event of a case, as Pacemaker is told of it, and what failoverd made of it."""

    case: Case
    cib: Cib
    ours: Placement
    #: The roles and nodes whose failures no operator has cleared, whether or not the node rebooted.
    uncleared: set[tuple[str, str]]

    def family(self, name: str) -> list[str]:
        return [r.name for r in self.case.roles if self.case.root(r.name) == self.case.root(name)]

    def usable(self, name: str) -> set[str]:
        """Returns the nodes on which the role could start if there were no other roles."""
        nodes = set(self.case.role(name).nodes) - self.cib.lost
        return {n for n in nodes if (name, n) not in self.cib.broken and self.fit(n, [name])}

    def was_up(self, name: str, node: str | None) -> bool:
        """Whether the role ran on the node before the event, and the event has not ended that."""
        event = self.case.events[-1]
        failed = event.role if event.kind in ("fail", "break") and event.node == node else None
        leader = self.case.role(name).leader
        is_led = not leader or self.was_up(leader, node)
        return node is not None and self.cib.running.get(name) == node and name != failed and is_led

    def stays(self, name: str) -> bool:
        return self.was_up(name, self.ours.get(name))

    def order(self) -> list[str]:
        """Returns the roles in the order of SEVERAL ROLES in failoverd-placement(7)."""
        found: list[str] = []
        visited: set[str] = set()

        def append(role: Role) -> None:
            found.append(role.name)
            for follower in (r for r in self.case.roles if r.leader == role.name):
                append(follower)

        def visit(name: str) -> None:
            if name not in visited:
                visited.update(self.family(name))
                for member in self.family(name):
                    for first in sorted(self.case.role(member).after):
                        visit(first)
                append(self.case.role(self.case.root(name)))

        for role in self.case.roles:
            visit(role.name)
        return sorted(found, key=lambda name: -self.case.role(name).priority)

    def was_stopped_in_vain(self, name: str) -> bool:
        """Whether the role had to make room for a higher priority, whose start then failed."""
        node = self.cib.running.get(name)
        there = [other for other in self.cib.running if self.cib.running[other] == node]
        return any(
            where == node
            and self.case.role(other).priority > self.case.role(name).priority
            and not self.stays(other)
            and not self.fit(where, [other, *there])
            for other, where in self.cib.broken
        )

    def precedence(self) -> list[str]:
        """Sorts by priority. Among equals, running roles come first and just stopped ones last."""

        def rank(name: str) -> tuple[int, bool, bool]:
            has_failed = (name, self.cib.running.get(name)) in self.cib.failed
            was_stopped = has_failed or self.was_stopped_in_vain(name)
            return -self.case.role(name).priority, not self.stays(name), was_stopped

        return sorted(self.order(), key=rank)

    def has_node_before(self, other: str, name: str) -> bool:
        """Whether `other` has its node when the family of `name` chooses one."""
        order, root = self.order(), self.case.root
        is_earlier = order.index(root(other)) < order.index(root(name))
        return other in self.ours and (is_earlier or self.stays(other))

    def makes_way(self, other: str, name: str) -> bool:
        """Whether it is up to `other` to leave when the two roles, which avoid each other, meet."""
        order, root = self.order(), self.case.root
        if order.index(root(other)) < order.index(root(name)):
            return False
        return self.ours[other] == self.ours[name] or (
            self.case.role(root(other)).fails_back
            and all(self.ours[name] in self.usable(member) for member in self.arriving(other))
        )

    def fit(self, node: str, names: Iterable[str]) -> bool:
        roles = [self.case.role(name) for name in set(names)]
        excluded = {other for role in roles for other in role.never_with}
        load, capacity = sum(role.load for role in roles), self.case.nodes[node]
        return not any(role.name in excluded for role in roles) and not 0 < capacity < load

    def arriving(self, name: str) -> list[str]:
        """Returns the members of the role's family that run after the event."""
        return [member for member in self.family(name) if member in self.ours]

    def leaders(self) -> list[str]:
        """Returns the running roles that choose their own nodes."""
        return [name for name in self.ours if not self.case.role(name).leader]


def step_of(case: Case, history: list[Placement]) -> Step:
    """history[i] is what ran in failoverd before event i, and so after event i - 1."""
    kept = [step for step, event in enumerate(case.events) if event.kind != "lose"]
    without_losses = replace(case, events=tuple(case.events[step] for step in kept))
    uncleared = set(failures_of(without_losses, [history[step] for step in kept]))
    return Step(case, translate(case, history), history[len(case.events)], uncleared)


def pairs(cib: Cib, score: int) -> list[tuple[str, str]]:
    return [pair for pair, value in cib.colocations.items() if value == score]


def tie(step: Step, cib: Cib) -> None:
    """One point for our node decides between equal scores, and between no others."""
    for name in step.leaders():
        if not step.case.role(name).has_preference or len(step.family(name)) > 1:
            cib.groups[name].scores[step.ours[name]] += 1


def whole_role(_: Step, cib: Cib) -> None:
    """The failure of a later member of a group counts as one of its first member."""
    cib.failed = dict.fromkeys(cib.failed, 0)
    cib.broken = dict.fromkeys(cib.broken, 0)


def make_last_choice(step: Step, cib: Cib, name: str, node: str) -> None:
    """A lower penalty still brings a role back to a node on which it has failed only once."""
    kinds = [e.kind for e in reversed(step.case.events) if (e.role, e.node) == (name, node)]
    failures = [kind for kind in takewhile("clear".__ne__, kinds) if kind != "probe"]
    is_mild = failures == ["fail"]
    for other in cib.groups[name].scores.keys() - {node}:
        cib.groups[name].scores[other] += PROBE // 2 if is_mild else 2 * PROBE


def retry(step: Step, cib: Cib) -> None:
    """A node where a role has failed, and can start again, becomes its last choice."""
    for name, node in step.cib.failed.keys() - step.cib.broken.keys():
        del cib.failed[name, node]
        if not step.was_up(name, node):
            make_last_choice(step, cib, name, node)


def remembered_failure(step: Step, cib: Cib) -> None:
    """The same holds for a node that has rebooted since, where Pacemaker has no fail count."""
    for name, node in step.uncleared - step.cib.failed.keys() - step.cib.broken.keys():
        if not step.was_up(name, node):
            make_last_choice(step, cib, name, node)


def leader_chooses(step: Step, cib: Cib) -> None:
    """A follower keeps its bans and probes, and loses its preferences and its stickiness."""
    for role in (role for role in step.case.roles if role.leader):
        group = cib.groups[role.name]
        group.scores = {node: score // PROBE * PROBE for node, score in group.scores.items()}
        group.stickiness = 0


def precedence(step: Step, cib: Cib) -> None:
    """Of two roles that cannot share a node, the one with precedence chooses first."""
    order = step.precedence()
    for pair in pairs(cib, -INFINITY):
        del cib.colocations[pair]
        first, second = sorted(pair, key=order.index)
        cib.groups[second].scores.pop(step.ours.get(first, ""), None)
    for place, name in enumerate(order):
        for node in (node for node, capacity in cib.capacities.items() if capacity):
            earlier = [other for other in order[:place] if step.ours.get(other) == node]
            needed = {name, step.case.root(name)}
            if sum(cib.groups[n].load for n in needed.union(earlier)) > cib.capacities[node]:
                cib.groups[name].scores.pop(node, None)
    cib.capacities = dict.fromkeys(cib.capacities, 0)


def stops_nothing(step: Step, cib: Cib) -> None:
    """A family passes over a node where it would stop a role, if it runs without stopping one."""

    def displaces(name: str, node: str) -> bool:
        there = [other for other in step.ours if step.ours[other] == node]
        if not step.stays(name):
            there = [other for other in there if step.has_node_before(other, name)]
            # A failback comes later than a start, so the room that it makes is not yet free.
            before = [other for other in step.ours if step.was_up(other, node)]
            if node != step.ours[name] and not step.fit(node, before + step.arriving(name)):
                return True
        return not step.fit(node, there + step.arriving(name))

    for name in step.leaders():
        for node in [node for node in cib.groups[name].scores if displaces(name, node)]:
            del cib.groups[name].scores[node]


def last_node(step: Step, cib: Cib) -> None:
    """A family passes over the only node of another role that needs one."""
    for name in step.leaders():
        for other in (n for n in cib.groups if n not in step.family(name) and not step.stays(n)):
            if len(step.usable(other)) != 1:
                continue
            (node,) = step.usable(other)
            there = [n for n in step.ours if step.ours[n] == node]
            is_taken = not step.fit(node, [other, *there, *step.arriving(name)])
            if is_taken and node != step.ours[name] and not step.was_up(name, node):
                cib.groups[name].scores.pop(node, None)


def avoidance(step: Step, cib: Cib) -> None:
    """A finite anti-colocation lowers the node of the role that was there first, for the other."""
    avoided: set[tuple[str, ...]] = set()
    for pair in pairs(cib, -AVOIDANCE):
        del cib.colocations[pair]
        for name, other in (pair, pair[::-1]):
            root = step.case.root(name)
            if other in step.family(name):
                continue
            if step.stays(name):
                if other in step.ours and not step.makes_way(other, name):
                    avoided.add((root, step.ours[other]))
            elif step.has_node_before(other, name):
                avoided.add((root, step.ours[other]))
            elif len(step.usable(other)) == 1:
                avoided.add((root, *step.usable(other)))
    for name, node in avoided:
        if node in cib.groups[name].scores:
            cib.groups[name].scores[node] -= AVOIDANCE


def whole_family(step: Step, cib: Cib) -> None:
    """A leader passes over the nodes from which one of its running followers is banned."""
    for name in step.leaders():
        scores = cib.groups[name].scores
        for follower in step.arriving(name):
            for node in scores.keys() - (
                cib.groups[follower].scores.keys() & step.usable(follower)
            ):
                if node not in cib.lost and follower != name:
                    del scores[node]


def keep_only(cib: Cib, name: str, nodes: Iterable[str]) -> None:
    scores = cib.groups[name].scores
    for node in scores.keys() - set(nodes):
        del scores[node]


def retried_follower(step: Step, cib: Cib) -> None:
    """A leader passes over the nodes that a follower does not list, while that one is retried."""
    for name in filter(step.stays, step.leaders()):
        for follower in map(step.case.role, set(step.family(name)) - step.ours.keys()):
            if follower.leader in step.ours and (follower.name, step.ours[name]) in step.cib.broken:
                keep_only(cib, name, follower.nodes)


def order_holds(step: Step, cib: Cib) -> None:
    """A family stays where it is while a role that it starts after is down."""
    for name in filter(step.stays, step.leaders()):
        firsts = {first for member in step.arriving(name) for first in step.case.role(member).after}
        if firsts - step.ours.keys():
            cib.groups[name].stickiness = 6 * PROBE
        # Only a role of the family itself can be started by a move for a follower.
        if firsts - step.ours.keys() - set(step.family(name)):
            keep_only(cib, name, [step.ours[name]])


def boot_wait(step: Step, cib: Cib) -> None:
    """A node that has just booted and waits for a lost one is passed over by those that ran on."""
    event = step.case.events[-1]
    for name in step.leaders() if event.kind == "return" else []:
        nodes = step.case.role(name).nodes
        is_waiting = cib.lost.intersection(takewhile(event.node.__ne__, nodes))
        if is_waiting and name not in cib.running and step.ours[name] != event.node:
            cib.groups[name].scores.pop(event.node, None)


RULES: dict[str, Callable[[Step, Cib], None]] = {
    "whole role": whole_role,
    "leader chooses": leader_chooses,
    "retry": retry,
    "remembered failure": remembered_failure,
    "avoidance": avoidance,
    "tie": tie,
    "precedence": precedence,
    "stops nothing": stops_nothing,
    "last node": last_node,
    "whole family": whole_family,
    "retried follower": retried_follower,
    "order": order_holds,
    "boot wait": boot_wait,
}


def answer(scheduler: Scheduler, step: Step, rules: Iterable[str]) -> Placement:
    """Returns what Pacemaker runs after these rules have changed its CIB."""
    cib = copy.deepcopy(step.cib)
    for name in rules:
        RULES[name](step, cib)
    return scheduler.place(cib)


def explain(scheduler: Scheduler, step: Step) -> list[str] | None:
    """Returns the rules that are needed to make Pacemaker agree, or None if all do not suffice."""
    if answer(scheduler, step, []) == step.ours:
        return []
    rules = list(RULES)
    if answer(scheduler, step, rules) != step.ours:
        return None
    for name in reversed(RULES):
        fewer = [other for other in rules if other != name]
        if answer(scheduler, step, fewer) == step.ours:
            rules = fewer
    return rules
