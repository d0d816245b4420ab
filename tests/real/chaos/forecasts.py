# SPDX-License-Identifier: Apache-2.0
"""Forecasts are tested against the future.

In a cluster that has been steady for two leases, every member is asked what a failure or a command
would do. Then it happens, and the answers are compared with where the addresses of the roles are.
The kernel reports that, not a daemon.
"""

import dataclasses
import random
import re

from lab import shares
from lab import Role, boottime

TIMING = {"heartbeat": "100ms", "lease": "1s", "release": "500ms", "boot_wait": "10s"}
#: Seconds: two leases; and longer than any takeover, for an outcome that contradicts a forecast.
STEADY, FINAL = 2.0, 10.0
#: Only a failing run waits that long.
REST = 90
ROUNDS = 3
DISK_KIB = 2048
#: Conditions in which members hear different things, so that a forecast may be vague.
PARTIAL = ("cut", "one-way")
DOWN, UNKNOWN = frozenset([None]), None


@dataclasses.dataclass(frozen=True)
class Round:
    condition: tuple  # (), or a word and the members that it is about: see Trials._impose
    # ("fail", MEMBER), ("reload", KEY, WHOSE, VALUE), or the words of another command.
    # A member may be "owner of ROLE".
    trial: tuple


class Plan:
    """Pure: a file with constraints, and the rounds, by the seed alone."""

    def __init__(self, seed):
        self._random = random.Random(f"forecasts {seed}")
        self.nodes = ["alpha", "beta", "gamma", "delta"][: self._pick((2, 3, 3, 4))]
        self.has_store = len(self.nodes) == 2 and self._chance(0.5)
        self.members = self.nodes + ["w1"] * (len(self.nodes) != 3 and not self.has_store)
        self.capacities = {node: self._pick((2, 3, 4)) for node in self.nodes if self._chance(0.3)}
        self.roles = []
        for number in range(self._random.randint(2, 5)):
            self.roles.append(self._role(number))
        self.small_disk = self._pick(self.members)
        self.rounds = [self._round() for _ in range(ROUNDS)]

    def _pick(self, items):
        return self._random.choice(items)

    def _chance(self, probability):
        return self._random.random() < probability

    def _role(self, number):
        nodes = self._random.sample(self.nodes, self._random.randint(2, len(self.nodes)))
        settings = {}
        if self.roles and self._chance(0.7):
            other, key = self._pick(self.roles), self._pick(("with", "with", "never_with", "avoid"))
            settings[key] = other.name
            if key == "with":
                nodes = other.nodes[: self._random.randint(2, len(other.nodes))]
        for key, value, probability in (
            ("priority", self._pick((1, 2)), 0.3),
            ("load", 2, 0.2),
            ("failover_limit", "1/1h", 0.1),
        ):
            if "with" not in settings and self._chance(probability):
                settings[key] = value
        return Role(f"role{number + 1}", f"10.77.0.{100 + number}/24", nodes, **settings)

    def _condition(self):
        one, other = self._random.sample(self.members, 2)
        return self._pick(
            (
                (),
                (),
                ("cut", one, other),
                ("one-way", one, other),
                ("failing disk", self.small_disk),
                ("pause", self._pick(self.nodes)),
                ("off", one),
                *[("read-only store", one)] * 3 * self.has_store,
            )
        )

    def _edit(self, leaders):
        """A change of the file that may cost a role its node."""
        first, last = leaders[0], leaders[-1]
        is_free = first is not last and not {"never_with", "avoid"} & set(last.settings)
        is_alone = not any(last.name == role.settings.get("with") for role in self.roles)
        return self._pick(
            (
                ("capacity", self._pick(self.nodes), "2"),
                *[("never_with", last.name, first.name)] * is_free,
                *[("nodes", last.name, ",".join(last.nodes[1:]))] * is_alone,
            )
        )

    def _round(self):
        condition = self._condition()
        leaders = [role for role in self.roles if "with" not in role.settings]
        # A reload goes by the status of one member, and does not say when it cannot tell.
        # A member with a failing disk refuses it.
        if (
            not set(condition) & {*PARTIAL, "read-only store"}
            and self._chance(0.15)
            and "failing disk" not in condition
        ):
            return Round(condition, ("reload", *self._edit(leaders)))
        return Round(condition, self._trial(self._pick(leaders)))

    def _trial(self, role):
        owner, node = f"owner of {role.name}", self._pick(self.nodes)
        return self._pick(
            (
                *[("fail", self._pick(self.members))] * 2,
                *[("fail", owner)] * 3,
                ("move", role.name),
                ("move", role.name, self._pick(role.nodes)),
                ("drain", owner),
                ("drain", owner),
                ("drain", owner, node),
                ("roll",),
            )
        )


# What the members say. Pure.


@dataclasses.dataclass
class Forecast:
    source: str  # who said it, and with which command
    text: str
    places: dict  # role: the nodes where it may be, DOWN or UNKNOWN
    is_safe: bool = False  # it promises that no role goes down
    code: int = None  # of a dry run
    is_exact: bool = True  # it has to name one node, unless members hear different things


def place_of(words, owner):
    """Of what follows the name of a role."""
    if "cannot tell" in words:
        return UNKNOWN
    if words.startswith(("down", "stops")):
        return DOWN
    if words.startswith("stays") and not words.startswith("stays on"):
        return frozenset([owner])
    return frozenset(re.split(r"-> |stays on ", words)[-1].partition(":")[0].split(" or "))


def places_in(items, before):
    """A role that no item names stays where it is."""
    named = [re.match(r"(\S+): (.*)", item) for item in items]
    return {
        **{role: frozenset([owner]) for role, owner in before.items()},
        **{
            found[1]: place_of(found[2], before[found[1]])
            for found in named
            if found and found[1] in before
        },
    }


def places_after_reload(text, before, nodes):
    """A reload names no next node, and says nothing of a role that is down."""
    said = dict(re.findall(r"^role (\w+)(?: on \w+)?: (.*)", text, re.M))
    meanings = (
        ("stopped: no node", lambda _: DOWN),
        ("stopped", lambda _: frozenset(nodes)),
        ("moves to another node", lambda owner: frozenset(nodes) - {owner}),
        ("", lambda owner: frozenset([owner])),
    )
    return {
        role: next(
            place(owner) for words, place in meanings if said.get(role, "").startswith(words)
        )
        for role, owner in before.items()
        if owner
    }


def judge(forecasts, before, after, is_partial):
    """In words, each forecast that did not come true. `before` and `after`: the node of each
    role, or None."""
    found = []
    lost = [role for role in before if before[role] and not after[role]]
    for forecast in forecasts:
        wrong = [f"outage: {role} is down" for role in lost if forecast.is_safe]
        for role, nodes in forecast.places.items():
            if nodes is UNKNOWN or len(nodes) > 1:
                wrong += [] if is_partial or not forecast.is_exact else [f"vague about {role}"]
            if nodes is not UNKNOWN and after[role] not in nodes:
                wrong.append(f"wrong node: {role} is on {after[role] or 'none'}")
        found += [f"{'; '.join(wrong)}, but {forecast.source} said:\n{forecast.text}"] * bool(wrong)
    return found


def judge_command(forecasts, before, code, at_exit):
    """The exit code of the command, and the places of the roles at that moment."""
    found = [
        f"exit code {code}, but {forecast.source} had {forecast.code}:\n{forecast.text}"
        for forecast in forecasts
        if forecast.code != code and UNKNOWN not in forecast.places.values()
    ]
    stopped = {
        role
        for forecast in forecasts
        for role, nodes in forecast.places.items()
        if nodes is UNKNOWN or None in nodes
    }
    return found + [
        f"exit code 0 while {role} is down"
        for role in before
        if code == 0 and before[role] and not at_exit[role] and role not in stopped
    ]


class Trials:
    """Plays the rounds of a plan on real daemons."""

    def __init__(self, make, plan, directory):
        self.plan, self.diary, self.compared = plan, [], 0
        self._directory = directory
        self._seen, self._since = None, 0
        self.cluster = make(
            nodes=len(plan.nodes),
            witnesses=len(plan.members) - len(plan.nodes),
            timing="lan",
            settings=TIMING,
            roles=plan.roles,
        )
        self.cluster.capacities = plan.capacities
        self.cluster.write_configuration()
        if plan.has_store:
            shares.add_witness(self.cluster, shares.Directory(None, directory / "store").section)
        self.cluster.give_disk(plan.small_disk, DISK_KIB)
        self.cluster.start_all()
        self.cluster.settle()

    def places(self):
        return {
            role.name: next(iter(self.cluster.watch.standing(role.address)), None)
            for role in self.plan.roles
        }

    def _state(self):
        """All that has to stay the same in a steady cluster."""
        statuses = [self.cluster.status(name) for name in self.cluster.running()]
        return (
            [self.cluster.watch.intervals(role.address) for role in self.plan.roles],
            [
                status and (status.heard(), status.is_abstaining, status.has_quorum)
                for status in statuses
            ],
        )

    def wait_steady(self, seconds=STEADY):
        """Counts from the last change that was seen, or from the tester's last act."""

        def is_steady():
            self.cluster.pass_time(0.1)
            if (now := self._state()) != self._seen:
                self._seen, self._since = now, boottime()
            return boottime() - self._since >= seconds

        self.cluster.wait_for(is_steady, "the cluster is steady", REST)
        return self._seen

    # Asking

    def _ask(self, name, *words):
        code, out, err = self.cluster.command(name, *words, timeout=2 * REST)
        return code, f"`{' '.join(words)}` on {name}", out + err

    def _spell(self, name, words, *options):
        if words[0] == "roll":
            state = self.cluster.members[name].options("state-dir")
            return ("roll", *map(str, state), *options, "true")
        return (*words[: 1 if words[0] == "reload" else None], *options)

    def _typist(self, words, before):
        """The node that is to give roles up, if that runs."""
        running = self.cluster.running()
        giver = words[0] != "roll" and before.get(words[1], words[1])
        return giver if giver in running else running[0]

    def _ask_of_failure(self, name, victim, before):
        code, source, text = self._ask(name, "status")
        roles = self.cluster.status(name).json["roles"]
        yield Forecast(
            source,
            text + str({role["name"]: role["next"] for role in roles}),
            {
                role["name"]: frozenset([role["next"]])
                for role in roles
                if role["owner"] == victim and role["next"]
            },
            is_safe=code == 0,
        )
        code, source, text = self._ask(name, "quorum")
        row = re.search(rf"^{victim} +\S+ +\S+ +(?:up|self) +(.*(?:\n +.*)*)", text, re.M)
        yield Forecast(
            source,
            text,
            places_in(" ".join(row[1].split()).split(", "), before) if row else {},
            is_safe=code == 0,
        )
        code, source, text = self._ask(name, "what-if", victim)
        yield Forecast(source, text, places_in(text.splitlines(), before), is_safe=code == 0)

    def _ask_of_command(self, name, words, before):
        code, source, text = self._ask(name, *self._spell(name, words, "--dry-run"))
        if words[0] == "reload":
            places = places_after_reload(text, before, self.plan.nodes)
            yield Forecast(source, text, places, code=code, is_exact=False)
            return
        if words[0] == "roll":  # its turns depend on where it is typed
            yield from [
                Forecast(
                    source, text, places_in([], before) if code else {}, is_safe=True, code=code
                )
            ] * (name == self._typist(words, before))
            return
        if "from here" in text and name != self._typist(words, before):
            return  # it is about the command as typed on this member
        places = places_in(text.splitlines(), before)
        if code != 0 and UNKNOWN not in places.values():
            places = places_in([], before)
        elif code != 0:  # it may be refused where it is typed, too
            places = {role: nodes and nodes | {before[role]} for role, nodes in places.items()}
        yield Forecast(source, text, places, code=code)

    def ask_all(self, trial):
        """(where the roles are, what every member says), of a cluster that stayed steady."""

        def ask():
            state, before = self.wait_steady(), self.places()
            said = [
                forecast
                for name in self.cluster.running()
                for forecast in (
                    self._ask_of_failure(name, trial[1], before)
                    if trial[0] == "fail"
                    else self._ask_of_command(name, trial, before)
                )
            ]
            return self._state() == state and (before, said)

        return self.cluster.wait_for(ask, "nothing changes while all are asked", 2 * REST)

    # Doing

    def _paused(self):
        return {
            name
            for name in self.cluster.running()
            if self.cluster.status(name).member(name)["paused"]
        }

    def _type(self, words, before, said):
        name, paused = self._typist(words, before), self._paused()
        code, source, text = self._ask(
            name, *self._spell(name, words), *["--wait"] * (words[0] == "move")
        )
        found = judge_command(said, before, code, self.places())
        self.diary.append(f"{source}: exit code {code}:\n{text}")
        return found + [f"left paused: {name}" for name in self._paused() - paused if code != 0]

    def compare(self, trial, before, said, is_partial=False):
        """Lets it happen; in words, what went otherwise than was said."""
        found = []
        if trial[0] == "fail":
            self.cluster.power_off(trial[1])
        elif trial[0] == "reload":
            for name in self.cluster.running():
                self.cluster.must(name, "reload")
        else:
            found = self._type(trial, before, said)
        self._seen = None
        self.wait_steady()
        if judge(said, before, self.places(), is_partial):
            self.wait_steady(FINAL)
        self.compared += len(said)
        self.diary.append(f"{' '.join(trial)}: {before} became {self.places()}")
        return found + judge(said, before, self.places(), is_partial)

    def _impose(self, what=None, one=None, other=None):
        self._seen = None
        if what in PARTIAL:
            for direction in ("in", "out") if what == "cut" else ("in",):
                self.cluster.switch.lose(one, direction, [other], 100)
        elif what == "failing disk":
            self.cluster.break_disk(one)
        elif what == "pause":
            self.cluster.must(one, "drain", "--keep-roles", one)
        elif what == "off":
            self.cluster.power_off(one)
        elif what == "read-only store":
            store = self._directory / "store"
            self.cluster.inside(one, ["mount", "-o", "bind,ro", store, store])

    def _edit(self, key, whose, value):
        role = next((role for role in self.plan.roles if role.name == whose), None)
        if key == "capacity":
            self.cluster.capacities[whose] = value
        elif key == "nodes":
            role.nodes = value.split(",")
        else:
            role.settings[key] = value
        self.cluster.write_configuration()

    def _heal(self, condition):
        cluster = self.cluster
        if condition[:1] == ("failing disk",) and condition[1] in cluster.running():
            cluster.mend_disk(condition[1])
        if condition[:1] == ("read-only store",) and condition[1] in cluster.running():
            cluster.inside(condition[1], ["umount", "--lazy", self._directory / "store"])
        for name in set(self.plan.members) - set(cluster.running()):
            cluster.power_on(name, start=False)
            if name == self.plan.small_disk:
                cluster.give_disk(name, DISK_KIB)
            cluster.start(name)
        cluster.heal()
        self._seen = None
        self.wait_voting()
        for name in self._paused():
            cluster.must(name, "resume", name)

    def wait_voting(self):
        self.cluster.wait_voters(*self.plan.members, *["share"] * self.plan.has_store, timeout=REST)

    def run(self):
        """In words, what went wrong in the first round in which something did."""
        self.wait_voting()
        for each in self.plan.rounds:
            self.wait_steady()
            self.diary.append(f"condition: {' '.join(each.condition) or 'none'}")
            self._impose(*each.condition)
            self.wait_steady()
            owners = {
                f"owner of {role}": node or self.plan.nodes[0]
                for role, node in self.places().items()
            }
            trial = tuple(owners.get(word, word) for word in each.trial)
            if trial[0] == "reload":
                self._edit(*trial[1:])
            if trial[0] != "fail" or trial[1] in self.cluster.running():
                # Through a store, a node that is off looks like one that is cut off.
                is_partial = any(word in PARTIAL for word in each.condition) or (
                    self.plan.has_store and "off" in each.condition
                )
                before, said = self.ask_all(trial)
                if found := self.compare(trial, before, said, is_partial):
                    return found
            if each is not self.plan.rounds[-1]:
                self._heal(each.condition)
        return []
