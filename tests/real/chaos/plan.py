# SPDX-License-Identifier: Apache-2.0
"""What a seed stands for: a valid file, and rounds of edits, commands and faults.

Pure: a plan depends on its seed alone. Where a step needs the state of the cluster, such as "the
owner of this role", the driver looks it up.
"""

import copy
import dataclasses
import random

ROUNDS = 4
ROLES_MIN, ROLES_MAX = 3, 8
RESOURCES_MAX = 4  # of a role
#: The longest outlasts a lease.
STOP_MS = (0, 0, 100, 100, 400, 2500)
START_MS = (0, 0, 100, 600)
PAUSES = (0, 0, 0.05, 0.3, 1.0, 3.0)
SIGNALS = ("TERM", "INT", "USR1")


@dataclasses.dataclass
class Resource:
    name: str
    work: str  # its first name: what must not run twice, whatever it is called now
    kind: str  # process, script or ocf
    tag: str  # stands for its parameters
    start_ms: int
    stop_ms: int
    signal: str
    is_critical: bool = True
    is_independent: bool = False  # needs = none


@dataclasses.dataclass
class Role:
    name: str
    nodes: list
    resources: list  # their names, in order
    address: int = 0  # the last byte; 0: none
    leader: str = ""  # with
    has_hook: bool = False
    settings: dict = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class File:
    roles: dict
    resources: dict

    def roles_of(self, name):
        return [role for role in self.roles.values() if name in role.resources]

    def needs(self, role, name):
        """The critical resources that are up before this one starts, and stop after it."""
        role = self.roles[role]
        before = role.resources[: role.resources.index(name)]
        names = [] if self.resources[name].is_independent else before
        names = names + (self.roles[role.leader].resources if role.leader else [])
        return {other for other in names if self.resources[other].is_critical}


@dataclasses.dataclass
class Step:
    verb: str
    words: tuple = ()
    member: str = ""  # where it is typed, or whom it harms; "": the owner of `role`
    role: str = ""
    file: File = None  # after an edit
    order: tuple = ()  # in which the members get the file
    pause: float = 0.0  # seconds before the next step

    def __str__(self):
        where = self.member or (self.role and f"the owner of {self.role}")
        return " ".join(filter(None, (self.verb, *self.words, where and f"at {where}")))


class Plan:
    def __init__(self, seed):
        self._random = random.Random(seed)
        self._count = 0
        self.nodes = ["alpha", "beta", "gamma"][: self._random.choice((2, 3))]
        self.members = self.nodes + ["w1"] * (3 - len(self.nodes))
        self._file = File({}, {})
        for _ in range(self._random.randint(ROLES_MIN, ROLES_MAX)):
            self._add_role()
        if self._chance(0.4):
            self._share()
        self.first = copy.deepcopy(self._file)
        self.rounds = [self._round() for _ in range(ROUNDS)]

    def _chance(self, probability):
        return self._random.random() < probability

    def _name(self, prefix):
        self._count += 1
        return f"{prefix}{self._count}"

    def _pick(self, items):
        items = list(items)
        return self._random.choice(items) if items else None

    def _some_nodes(self):
        return self._random.sample(self.nodes, self._pick((2, len(self.nodes))))

    def _leaders(self):
        return [role for role in self._file.roles.values() if not role.leader]

    def _with_room(self):
        return [role for role in self._file.roles.values() if len(role.resources) < RESOURCES_MAX]

    def _unshared(self, spare=False):
        """A resource and its only role; `spare`: that role has another one."""
        found = self._pick(
            (self._file.resources[name], role)
            for role in self._file.roles.values()
            for name in role.resources
            if not name.startswith("shared") and len(role.resources) > spare
        )
        return found or (None, None)

    def _new_resource(self, prefix="res"):
        name = self._name(prefix)
        made = Resource(
            name,
            name,
            self._pick(("process", "process", "script", "ocf")),
            self._name("t"),
            self._pick(START_MS),
            self._pick(STOP_MS),
            self._pick(SIGNALS),
            not self._chance(0.1),
            self._chance(0.1),
        )
        twin = self._pick(self._file.resources.values())
        if twin and self._chance(0.15):  # the same commands, in other work
            made = dataclasses.replace(twin, name=name, work=name)
        self._file.resources[name] = made
        return name

    def _share(self):
        roles = self._with_room()
        leaders = [role for role in roles if not role.leader]
        if len(leaders) >= 2:
            name = self._new_resource("shared")
            for role in self._random.sample(leaders, 2):
                role.resources.insert(0, name)

    def _forget_unused(self):
        self._file.resources = {
            name: resource
            for name, resource in self._file.resources.items()
            if self._file.roles_of(name)
        }

    # Edits. Each returns what it did in words, or None if the file has no place for it.

    def _add_role(self):
        if len(self._file.roles) == ROLES_MAX:
            return None
        other = self._pick(self._leaders())
        role = Role(
            self._name("role"),
            self._some_nodes(),
            [self._new_resource() for _ in range(self._random.randint(1, 3))],
            address=20 + self._count if self._chance(0.3) else 0,
            has_hook=self._chance(0.25),
        )
        if other and self._chance(0.2):
            role.leader, role.nodes = other.name, list(other.nodes)
        elif other and self._chance(0.2):
            role.settings[self._pick(("after", "avoid"))] = other.name
        elif self._chance(0.15):
            role.settings["failback"] = "1s"
        self._file.roles[role.name] = role
        return f"add {role.name}"

    def _remove_role(self):
        named = {
            word
            for role in self._file.roles.values()
            for word in (role.leader, *role.settings.values())
        }
        name = self._pick(name for name in self._file.roles if name not in named)
        if name is None or len(self._file.roles) == ROLES_MIN:
            return None
        del self._file.roles[name]
        return f"remove {name}"

    def _change_nodes(self):
        leader, nodes = self._pick(self._leaders()), self._some_nodes()
        for role in self._file.roles.values():
            if leader.name in (role.name, role.leader):
                role.nodes = list(nodes)
        return f"{leader.name} on {'+'.join(nodes)}"

    def _add_resource(self):
        role = self._pick(self._with_room())
        if role is None:
            return None
        name = self._new_resource()
        role.resources.insert(self._random.randint(0, len(role.resources)), name)
        return f"add {name} to {role.name}"

    def _remove_resource(self):
        resource, role = self._unshared(spare=True)
        if resource is None:
            return None
        role.resources.remove(resource.name)
        return f"remove {resource.name}"

    def _change_command(self, resource=None):
        resource = resource or self._pick(self._file.resources.values())
        resource.tag, resource.signal = self._name("t"), self._pick(SIGNALS)
        return f"change {resource.name}"

    def _change_type(self):
        resource = self._pick(self._file.resources.values())
        resource.kind = self._pick(sorted({"process", "script", "ocf"} - {resource.kind}))
        return f"{self._change_command(resource)} to {resource.kind}"

    def _rename_resource(self):
        resource, role = self._unshared()
        if resource is None or resource.name in self._edited:
            return None
        old, resource.name = resource.name, self._name("res")
        role.resources[role.resources.index(old)] = resource.name
        self._file.resources[resource.name] = self._file.resources.pop(old)
        self._edited.add(resource.name)
        return f"rename {old} to {resource.name}"

    def _give_away(self):
        """One in an edit: two could each need the other node to reload first. Never together with
        a new name, for then nothing says that it is the same work."""
        resource, role = self._unshared(spare=True)
        other = self._pick(other for other in self._with_room() if other is not role)
        if resource is None or other is None or self._edited & {resource.name, "given"}:
            return None
        role.resources.remove(resource.name)
        other.resources.insert(self._random.randint(0, len(other.resources)), resource.name)
        self._edited |= {resource.name, "given"}
        changed = f" and {self._change_command(resource)}" if self._chance(0.5) else ""
        return f"give {resource.name} to {other.name}{changed}"

    def _reorder(self):
        role = self._pick(self._file.roles.values())
        self._random.shuffle(role.resources)
        return f"reorder {role.name}"

    # Steps

    def _edit(self):
        edits = (
            self._add_role,
            self._remove_role,
            self._change_nodes,
            self._add_resource,
            self._remove_resource,
            self._change_command,
            self._change_command,
            self._change_type,
            self._rename_resource,
            self._give_away,
            self._give_away,
            self._reorder,
        )
        self._edited, done = set(), []
        while not done or (len(done) < 3 and self._chance(0.4)):
            done += filter(None, [self._pick(edits)()])
            self._forget_unused()
        return Step(
            "push" if self._chance(0.2) else "reload",
            (f"({'; '.join(done)})",),
            file=copy.deepcopy(self._file),
            order=tuple(self._random.sample(self.members, len(self.members))),
        )

    def _command(self):
        role, leader = self._pick(self._file.roles), self._pick(self._leaders()).name
        node, resource = self._pick(self.nodes), self._pick(self._file.resources)
        words = self._pick(
            (
                ("move", leader),
                ("move", leader, node),
                ("stop", role),
                ("start", role),
                ("drain", node),
                ("drain", node, "--keep-roles"),
                ("resume", node, "--failback"),
                ("clear", role),
                ("restart", role),
                ("restart", resource),
                ("maintenance", "--cluster"),
                ("maintenance", "--cluster", "--end"),
                ("reload",),
                ("maintenance", role, "--for", "3s"),
            )
        )
        return Step(
            "type",
            words,
            role=role,
            member="" if words[:2] == ("maintenance", role) else self._pick(self.members),
        )

    def _mishap(self):
        """What the cluster puts right without the loss of a lease."""
        verb = self._pick(("crash", "crash", "stray", "kill-worker", "kill-worker", "kill-guard"))
        resource = self._pick(self._file.resources)
        words = (resource,) if verb in ("crash", "stray") else ()
        return Step(verb, words, role=self._file.roles_of(resource)[0].name)

    def _fault(self):
        verb = self._pick(("power-off", "isolate", "kill-daemon", "shut-down"))
        member = self._pick(self.members) if self._chance(0.3) else ""
        return Step(verb, member=member, role=self._pick(self._file.roles))

    def _round(self):
        """With one fault at most: a majority remains, so all other members must stay orderly."""
        kinds = self._random.choices(
            (self._edit, self._command, self._mishap), (4, 4, 2), k=self._random.randint(1, 4)
        )
        if self._chance(0.5):
            kinds.insert(self._random.randint(0, len(kinds)), self._fault)
        steps = [dataclasses.replace(kind(), pause=self._pick(PAUSES)) for kind in kinds]
        # No daemon can find a stray by commands that its file does not have any more.
        return [
            step
            for i, step in enumerate(steps)
            if step.verb != "stray" or not any(later.file for later in steps[i:])
        ]
