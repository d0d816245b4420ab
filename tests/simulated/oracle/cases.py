# SPDX-License-Identifier: Apache-2.0
"""Draws configurations and the events that happen to them, and makes them smaller.

A case uses the rows of the table in failoverd-comparison(7) that decide where a role runs. The only
configurations that are left out are those that failoverd refuses to load.
"""

import dataclasses
import itertools
import random
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

#: The node on which each running role is up.
Placement = dict[str, str]


@dataclass(frozen=True)
class Role:
    name: str
    nodes: tuple[str, ...]
    #: False stands for a role without the key `nodes`, whose order failoverd chooses by itself.
    has_preference: bool = True
    resources: int = 1
    fails_back: bool = False
    leader: str = ""
    never_with: tuple[str, ...] = ()
    avoid: tuple[str, ...] = ()
    after: tuple[str, ...] = ()
    priority: int = 0
    load: int = 1


class Event(NamedTuple):
    """`kind` is one of these:

    start   all nodes boot
    lose    the node loses power
    return  the node boots again
    fail    the resource uses up its restarts on the node, but could be started there again
    break   the resource fails on the node, and no start of it succeeds there any more
    clear   the resource is repaired on the node, and an operator clears its failures
    probe   a weighted probe of the role begins to fail on the node
    """

    kind: str
    node: str = ""
    role: str = ""
    resource: int = 0


@dataclass(frozen=True)
class Case:
    #: The capacity of each node; 0 means that it has none.
    nodes: dict[str, int]
    has_witness: bool
    roles: tuple[Role, ...]
    events: tuple[Event, ...]

    def role(self, name: str) -> Role:
        return next(role for role in self.roles if role.name == name)

    def root(self, name: str) -> str:
        """Returns the role that chooses the node for the family of this one."""
        leader = self.role(name).leader
        return self.root(leader) if leader else name

    def lost(self) -> set[str]:
        """Returns the nodes that are down after the last event."""
        last = {event.node: event.kind for event in self.events if event.kind in ("lose", "return")}
        return {node for node, kind in last.items() if kind == "lose"}

    def broken(self) -> dict[tuple[str, str], int]:
        """Returns which resource cannot start after the last event, for each role and node."""
        found = {}
        for event in self.events:
            if event.kind == "break":
                found[event.role, event.node] = event.resource
            elif event.kind == "clear":
                found.pop((event.role, event.node), None)
        return found

    def has_quorum(self) -> bool:
        voters = len(self.nodes) + self.has_witness
        return 2 * (voters - len(self.lost())) > voters

    def until(self, step: int) -> "Case":
        """Returns the case that ends with the event of this index."""
        return replace(self, events=self.events[: step + 1])


def needs_itself(case: Case, name: str, path: tuple[str, ...] = ()) -> bool:
    role = case.role(name)
    needed = filter(None, (role.leader, *role.after))
    return name in path or any(needs_itself(case, other, (*path, name)) for other in needed)


def is_refused(case: Case, role: Role) -> bool:
    """Mirrors the errors among `role_rules` in config/role.c."""
    leader = case.role(role.leader or role.name)
    return (
        any(case.root(other) == case.root(role.name) for other in role.never_with)
        or not set(role.nodes) & set(leader.nodes)
        or role.priority > leader.priority
        or all(0 < case.nodes[node] < role.load for node in role.nodes)
        or (role.fails_back and not role.has_preference)
    )


def possible_events(case: Case) -> Iterator[Event]:
    """Yields what can happen next, each with the first resource of its role."""
    lost, broken = case.lost(), case.broken()
    failed = {(event.role, event.node) for event in case.events if event.kind in ("fail", "break")}
    for node in case.nodes:
        yield Event("return" if node in lost else "lose", node)
    for role in case.roles:
        for node in (node for node in role.nodes if node not in lost):
            kinds = [] if (role.name, node) in broken else ["fail", "break"]
            kinds += ["clear"] if (role.name, node) in failed and case.has_quorum() else []
            yield from (Event(kind, node, role.name) for kind in (*kinds, "probe"))


def is_valid(case: Case) -> bool:
    return (
        not any(needs_itself(case, role.name) for role in case.roles)
        and not any(is_refused(case, role) for role in case.roles)
        and all(
            event._replace(resource=0) in possible_events(case.until(step))
            and (not event.role or event.resource < case.role(event.role).resources)
            for step, event in enumerate(case.events[1:])
        )
    )


def draw_role(rng: random.Random, name: str, names: list[str], nodes: list[str]) -> Role:
    def others(chance: float) -> tuple[str, ...]:
        return tuple(other for other in names if other != name and rng.random() < chance)

    has_preference = rng.random() < 0.85
    has_bans = has_preference and rng.random() < 0.4
    return Role(
        name,
        nodes=tuple(rng.sample(nodes, rng.randint(1, len(nodes)) if has_bans else len(nodes))),
        has_preference=has_preference,
        resources=rng.choice((1, 1, 2, 3)),
        fails_back=rng.random() < 0.3,
        leader=next(iter(others(0.35 / len(names))), ""),
        never_with=others(0.3 / len(names)),
        avoid=others(0.15 / len(names)),
        after=others(0.2 / len(names)),
        priority=rng.choice((0, 0, 0, 1, 2)),
        load=rng.choice((1, 1, 2)),
    )


def draw_event(rng: random.Random, case: Case) -> Event:
    """A fault is more likely on the node where its role probably runs."""
    weights = {"lose": 4, "return": 5, "fail": 1, "break": 4, "clear": 3, "probe": 1}
    events = list(possible_events(case))
    kinds = sorted({event.kind for event in events})
    kind = rng.choices(kinds, [weights[kind] for kind in kinds])[0]
    events = [event for event in events if event.kind == kind]
    if not events[0].role:
        return rng.choice(events)
    name = rng.choice(events).role
    preferred = [*case.role(case.root(name)).nodes, *case.nodes]
    events = sorted((e for e in events if e.role == name), key=lambda e: preferred.index(e.node))
    event = events[0] if rng.random() < 0.7 else rng.choice(events)
    return event._replace(resource=rng.randrange(case.role(name).resources))


def draw(seed: int) -> Case:
    """Returns a valid case in which at least one node is lost and one resource fails."""
    rng = random.Random(seed)
    nodes = [f"n{number + 1}" for number in range(rng.choice((2, 2, 3, 3, 3, 4, 5)))]
    names = [f"r{number + 1}" for number in range(rng.randint(2, 5))]
    has_capacity = rng.random() < 0.25
    has_witness = len(nodes) == 2 or rng.random() < 0.5
    while True:
        capacities = {node: rng.randint(0, 4) if has_capacity else 0 for node in nodes}
        roles = tuple(draw_role(rng, name, names, nodes) for name in names)
        start = Case(capacities, has_witness, roles, (Event("start"),))
        if is_valid(start):
            break
    while True:
        case = start
        for _ in range(rng.randint(2, 4)):
            case = replace(case, events=(*case.events, draw_event(rng, case)))
        kinds = {event.kind for event in case.events}
        if "lose" in kinds and kinds & {"fail", "break"}:
            return case


def without(case: Case, name: str) -> Case:
    """Removes a role or a node, and everything that names it."""

    def rest(names: tuple[str, ...]) -> tuple[str, ...]:
        return tuple(other for other in names if other != name)

    roles = tuple(
        replace(
            role,
            nodes=rest(role.nodes),
            leader="" if role.leader == name else role.leader,
            never_with=rest(role.never_with),
            avoid=rest(role.avoid),
            after=rest(role.after),
        )
        for role in case.roles
        if role.name != name
    )
    nodes = {node: capacity for node, capacity in case.nodes.items() if node != name}
    events = tuple(event for event in case.events if name not in (event.role, event.node))
    return Case(nodes, case.has_witness or len(nodes) == 2, roles, events)


def smaller(case: Case) -> Iterator[Case]:
    """Yields the valid cases that lack one role, node, event or key of this one."""
    names = [role.name for role in case.roles] if len(case.roles) > 1 else []
    names += list(case.nodes) if len(case.nodes) > 2 else []
    found = [without(case, name) for name in names]
    for step in range(1, len(case.events)):
        found.append(replace(case, events=case.events[:step] + case.events[step + 1 :]))
    found.append(replace(case, nodes=dict.fromkeys(case.nodes, 0)))
    found.append(replace(case, events=tuple(e._replace(resource=0) for e in case.events)))
    for role, field in itertools.product(case.roles, dataclasses.fields(Role)[2:]):
        plain = replace(role, **{field.name: field.default})  # type: ignore[arg-type]
        found.append(replace(case, roles=tuple(plain if r is role else r for r in case.roles)))
    return (other for other in found if other != case and is_valid(other))
