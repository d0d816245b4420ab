# SPDX-License-Identifier: Apache-2.0
"""A cluster of real daemons on machines of the lab: its configuration, its members, their commands.

Every member has a machine with a responder in it; a machine named client asks the virtual
addresses. Knows nothing of single tests.
"""

import json
import math
import shutil
import signal
import subprocess
from pathlib import Path

from . import base, paths, recordings
from .daemon import Daemon
from .faults import Faults
from .host import WAIT, LabError, boottime
from .network import Switch
from .observe import PERIOD_US, Prober, RESPONDER_PORT, Watch
from .status import ask, why_unsettled

NODE_NAMES = (
    "alpha",
    "beta",
    "gamma",
    "delta",
    "epsilon",
    "zeta",
    "eta",
    "theta",
    "iota",
    "kappa",
    "lambda",
    "mu",
    "nu",
    "xi",
    "omicron",
    "pi",
)
CLIENT_INDEX = 200
IDLE_INDEX = 201
#: Why a test is skipped that relies on it.
NO_GATE = "this host can have no packet gate"

#: heartbeat, lease, release in seconds
TIMINGS = {
    "ultra": (0.005, 0.036, 0.008),
    "fast": (0.02, 0.2, 0.05),
    "lan": (0.2, 2.0, 0.5),
    "wan": (1.0, 10.0, 2.0),
}
DRIFT = 0.01
#: What stands for the release of a role with `release_mode = gate`.
GATED_RELEASE = 0.001


class Role:
    """One role of the configuration: a virtual address, if any, and then further resources."""

    def __init__(
        self, name, vip=None, nodes=None, resources=None, others=(), vip_keys=None, **settings
    ):
        self.name, self.vip, self.nodes, self.settings = name, vip, nodes, settings
        self.others = others  # resources that another role describes
        self.vip_keys = vip_keys or {}
        self.resources = dict(resources or {})  # name: {key: value}

    @property
    def addresses(self):
        return [item.split("/")[0].strip() for item in self.vip.split(",")] if self.vip else []

    @property
    def address(self):
        return self.addresses[0] if self.vip else None

    def text(self, all_nodes):
        parts = dict(self.resources)
        if self.vip:
            address = {"type": "vip", "address": self.vip, "interface": "eth0", **self.vip_keys}
            parts = {f"{self.name}-ip": address, **parts}
        # These daemons run as root, and what they run writes where only root may.
        parts = {
            name: values if values["type"] == "vip" else {"user": "root", **values}
            for name, values in parts.items()
        }
        role = {
            "nodes": ", ".join(self.nodes or all_nodes),
            "resources": ", ".join([*parts, *self.others]),
            **self.settings,
        }
        return section("role", self.name, role) + "".join(
            section("resource", name, values) for name, values in parts.items()
        )


def idle_roles(count, nodes):
    """Roles that fill a file. They have no addresses, because each address gets a client at
    real-time priority, and so many clients would starve the other tests."""
    idle = {"type": "process", "command": "/bin/sleep infinity"}
    return [Role(f"idle{i}", nodes=nodes, resources={f"sleep{i}": idle}) for i in range(count)]


def section(kind, name, values):
    head = f"[{kind} {name}]" if name else f"[{kind}]"
    lines = (f"{key} = {value}" for key, value in values.items() if value is not None)
    return "\n".join([head, *lines]) + "\n\n"


class Member(base.Member):
    def __init__(self, name, kind, index, directory, program):
        super().__init__(name, kind, directory, directory / "failoverd.ini", directory / "node.key")
        self.index = index
        self.host = None
        self.daemon = None
        self.lives = []  # every daemon that ever ran
        self.binary = directory / "failoverd"  # its own, so that it can be replaced
        self.freezer = None
        self.settings = {}  # in the environment of its next daemon
        self.launcher = []  # the words before the command of its next daemon
        self.is_honest = True  # what it recorded counts
        self.is_current = True  # its status follows the schema of this version
        self.earlier = None  # the program of another version that it has had
        for part in ("state", "run"):
            (directory / part).mkdir()
        self.install(program)

    def install(self, program=paths.FAILOVERD):
        """Puts new files in the place of the programs, as a package would."""
        fresh = self.directory / "failoverd.new"
        tools = Path(program).resolve().with_name(paths.TOOLS.name)
        shutil.copy(tools if tools.exists() else paths.TOOLS, fresh)
        fresh.rename(self.directory / tools.name)
        shutil.copy(program, fresh)
        fresh.rename(self.binary)
        self.is_current = program == paths.FAILOVERD
        self.earlier = self.earlier if self.is_current else program
        self.commands = paths.FAILOVERD if self.is_current else self.binary


class Cluster(Faults, base.Cluster):
    @staticmethod
    def why_impossible():
        """What this kind of cluster needs beyond machines, if this host lacks it."""
        return None

    def __init__(
        self,
        lab,
        nodes=2,
        witnesses=1,
        networks=1,
        timing="lan",
        roles=(),
        settings=None,
        sections=None,
        program=paths.FAILOVERD,
        heartbeats=None,
    ):
        """`heartbeats`: how many of the networks carry them, from the first on; by default all."""
        self._heartbeats = heartbeats
        self.lab, self.timing, self.roles = lab, timing, list(roles)
        self._settings = settings or {}
        # Most tests run scripts without fencing. An earlier program may not know these keys.
        defaults = {"digest_key": base.DIGEST_KEY, "accept_overlap": "yes"}
        self._defaults = defaults if program == paths.FAILOVERD else {}
        self._sections = sections or {}  # further ones: {(kind, name): {key: value}}
        self.heartbeat, self.lease, self.release = TIMINGS[timing]
        self.promise = (self.lease + self.release) * (1 + DRIFT) / (1 - DRIFT)
        self.switch = Switch(lab, networks)
        self.watch = Watch(self.switch)
        self.probers = {}
        self.probe_us = PERIOD_US  # how often those of the next probe() ask
        self.started_with = set()  # the text of each file with which a daemon was started
        self.client = None
        self._idle = None
        # A gate keeps an address silent where nothing is left that could remove it.
        self.may_stand_in_silence = False
        names = [(name, "node") for name in NODE_NAMES[:nodes]]
        names += [(f"w{i + 1}", "witness") for i in range(witnesses)]
        self.members = {
            name: Member(name, kind, 11 + i, lab.directory / name, program)
            for i, (name, kind) in enumerate(names)
        }
        super().__init__(self.members.values())
        self.nodes = [name for name, kind in names if kind == "node"]
        for member in self.members.values():
            self._power_on(member)
        self.unlisted = set()  # members that the next file does not have
        self.voteless = set()  # and those to which it gives no vote
        self.capacities = {}  # of nodes, in the next file
        self.listen = {}  # the `listen` of members, in the next file
        self.keys = {name: [self.make_key(name)] for name in self.members}
        self.write_configuration()
        lab.clusters.append(self)

    # configuration

    def write_configuration(self, *names, keys=None, file="failoverd.ini"):
        """Into the files of these members, of all if none is named; `keys`: more than the first of
        each."""
        text = section(
            "cluster",
            "",
            {"name": "lab", "timing": self.timing, **self._defaults, **self._settings},
        )
        for member in self.members.values():
            if member.name in self.unlisted:
                continue
            ports = self.switch.ports[member.name][: self._heartbeats]
            text += section(
                member.kind,
                member.name,
                {
                    "address": ", ".join(port.ipv4 for port in ports),
                    "listen": self.listen.get(member.name),
                    "key": ", ".join((keys or self.keys)[member.name]),
                    **(
                        {"capacity": self.capacities[member.name]}
                        if member.name in self.capacities
                        else {}
                    ),
                    **({"votes": 0} if member.name in self.voteless else {}),
                },
            )
        text += "".join(
            section(*head, values)
            for head, values in self._sections.items()
            if head[0] != "fence" or head[1] not in self.unlisted
        )
        nodes = [name for name in self.nodes if name not in self.unlisted]
        self.configuration = text + "".join(role.text(nodes) for role in self.roles)
        for name in names or self.members:
            (self.members[name].directory / file).write_text(self.configuration)

    def add_section(self, kind, name, values):
        self._sections[(kind, name)] = values
        self.write_configuration()

    def make_key(self, name, file="node.key"):
        """Makes a secret key for the member; the public one."""
        member = self.members[name]
        return member.make_key(member.directory / file)

    # machines

    def _power_on(self, member):
        member.host = self.lab.host(member.name)
        self.switch.connect(member.host, member.index)
        member.host.start("responder", [paths.tool("responder"), member.name, RESPONDER_PORT])
        self.watch.add(member.host)

    def probe(self, role_name, index=0):
        """A client that asks the address of the role, or one of several, from now on."""
        if self.client is None:
            self.client = self.lab.host("client")
            self.switch.connect(self.client, CLIENT_INDEX)
        name = f"{role_name}, address {index + 1}" if index > 0 else role_name
        if name not in self.probers:
            role = next(role for role in self.roles if role.name == role_name)
            self.probers[name] = Prober(
                self.client, role.addresses[index], self.switch, period_us=self.probe_us
            )
        return self.probers[name]

    def idle_prober(self):
        """Asks an address that nobody touches: what it misses, the test machine itself lost."""
        if self._idle is None:
            host = self.lab.host("idle")
            port = self.switch.connect(host, IDLE_INDEX)[0]
            host.start("responder", [paths.tool("responder"), "idle", RESPONDER_PORT])
            self._idle = Prober(self.client, port.ipv4, self.switch)
            self._idle.wait_owner("idle")
        return self._idle

    def power_off(self, name):
        """As if the plug were pulled; returns the moment at which the machine fell silent."""
        member = self.members[name]
        # First the cable: the kernel of a machine answers a little longer than its processes live.
        moment = boottime()
        if member.host.is_on():  # one that has rebooted itself took its cable along
            self.switch.unplug(name)
        self.watch.powered_off(name, boottime())
        for daemon in member.lives:
            daemon.is_expected_to_end = True
        member.host.power_off()
        member.daemon = None
        return moment

    def power_on(self, name, start=True):
        member = self.members[name]
        # On a real machine this directory is a file system in memory.
        shutil.rmtree(member.directory / "run")
        (member.directory / "run").mkdir()
        self._power_on(member)
        if start:
            self.start(name)

    # daemons

    def start_all(self):
        """Starts the daemons of all members; the best node is a little ahead, so that it votes
        first and owns first, however busy this machine is."""
        first, *others = self.members
        self.start(first)
        self.wait_for(lambda: self.status(first), f"the daemon of {first} answers")
        self.start(*others)

    def start(self, *names, words=()):
        """Starts the daemons of these members, with more words for `run`."""
        for name in names:
            member = self.members[name]
            self.started_with.add((member.directory / "failoverd.ini").read_text())
            member.daemon = Daemon(
                member.host,
                name,
                member.directory / "run",
                [
                    *member.launcher,
                    member.binary,
                    "run",
                    "--log-level",
                    "debug",
                    *words,
                    *member.options(),
                ],
                member.settings,
            )
            member.lives.append(member.daemon)

    def found(self):
        """Founds the cluster without starting a role, and ends the daemons. Afterwards a majority
        of the members is enough."""
        files = [member.directory / "failoverd.ini" for member in self.members.values()]
        texts = {file: file.read_text() for file in files}
        for file, text in texts.items():
            file.write_text(base.without_roles(text))
        self.start(*self.members)
        self.settle()
        for name in self.members:
            self.end_daemon(name, signal.SIGTERM)
        for file, text in texts.items():
            file.write_text(text)
        return self

    def boot(self):
        """Starts all daemons and waits until every role is up on its best node; a prober for each
        address."""
        self.start_all()
        self.settle()
        for role in self.roles:
            self.wait_up_on_best(role.name, (role.nodes or self.nodes)[0])
            if role.vip:
                self.probe(role.name).wait_owner(self.owner(role.name), WAIT)
        self.settle()
        self.wait_for(lambda: not self._outdated_links(), self._outdated_links)
        return self

    def _outdated_links(self):
        """An owner that won before the last voter stopped abstaining lists that voter only in its
        next heartbeat. Until then, the other members take the link between the two for broken."""
        return [
            risk
            for name in self.running()
            if (status := self.status(name))
            for risk in status.json["risks"]
            if "does not receive the heartbeats of" in risk
        ]

    def wait_up_on_best(self, role, best):
        """Moves it there if that one was late; the owner refuses until it may vote."""
        owner = self.wait_up(role)
        if owner != best:
            self.wait_for(lambda: self.status(owner).is_ready(role, best), f"{best} may own {role}")
            self.must(owner, "move", role, best, "--wait")

    def end_daemon(self, name, number=signal.SIGKILL):
        """Ends guard and worker alone; the exit code. The machine stays."""
        return self.members[name].daemon.end(number)

    def give_key_to_thief(self, name, lie, rate=None, **settings):
        """From now on the member tells this lie (thief.c), with so many pages a second."""
        self.members[name].is_honest = False
        self.restart_with(
            name,
            paths.tool("thief"),
            {"THIEF_LIE": lie, **({"THIEF_RATE": str(rate)} if rate else {}), **settings},
        )

    def take_key_back(self, name):
        self.restart_with(name, paths.FAILOVERD)

    def restart_with(self, name, program, settings=None):
        """Ends the daemon in order, and starts this program in its place."""
        member = self.members[name]
        self.end_daemon(name, signal.SIGTERM)
        member.install(program)
        member.settings = settings or {}
        self.start(name)

    def upgrade(self, name, program=paths.FAILOVERD):
        """Replaces the program and lets the daemon go on with it; the moment before."""
        self.members[name].install(program)
        moment = boottime()
        self.must(name, "reload")
        return moment

    def command(self, name, *words, timeout=60):
        """Runs `failoverd WORDS` at a member: (exit code, standard output, standard error)."""
        member = self.members[name]
        accepted = {
            "check": ("config", "key", "state-dir", "run-dir"),
            "reload": ("config", "key", "run-dir"),
            "key": ("config", "key", "run-dir"),
            "why": ("state-dir", "run-dir"),
        }.get(words[0], ("run-dir",))
        done = member.command(*words, *member.options(*accepted), timeout=timeout)
        return done.returncode, done.stdout, done.stderr

    def must(self, name, *words, timeout=60):
        """As command, which must succeed: its standard output."""
        code, out, err = self.command(name, *words, timeout=timeout)
        if code != 0:
            raise LabError(f"{name}: failoverd {' '.join(words)}: exit code {code}: {out}{err}")
        return out

    def checked(self, name):
        """What `failoverd check` says inside the machine of this member."""
        member = self.members[name]
        options = member.options("config", "key", "state-dir", "run-dir")
        return member.host.run([member.binary, "check", *options])[1]

    def status(self, name):
        """What this member sees; None when its daemon does not answer."""
        status = ask(self.members[name].directory / "run")
        if status is not None and self.members[name].is_current:
            self.members[name].seen = status
        return status

    # waiting

    def running(self):
        return [
            name
            for name, member in self.members.items()
            if member.daemon is not None and member.daemon.is_running()
        ]

    def owner(self, role, seen_by=None):
        """Who owns the role and has it up, as `seen_by` or any running member sees it."""
        for name in [seen_by] if seen_by else self.running():
            status = self.status(name)
            if status is not None and status.owner(role) is not None and status.is_active(role):
                return status.owner(role)
        return None

    def wait_for(self, predicate, what, timeout=WAIT):
        return self.lab.wait_for(predicate, timeout, what)

    def pass_time(self, seconds):
        self.holds_for(seconds, lambda: True)

    def holds_for(self, seconds, predicate):
        """Whether it is true for so long."""
        end = boottime() + seconds
        self.wait_for(lambda: boottime() >= end or not predicate(), "the end", seconds + 5)
        return predicate()

    def wait_up(self, role, node=None, timeout=WAIT, seen_by=None, after=None):
        """Until the role is up, on `node` if given, on another one than `after` if that is given;
        the name of the node."""

        def find():
            owner = self.owner(role, seen_by)
            return owner if node in (None, owner) and owner != after else None

        return self.wait_for(
            find,
            lambda: (
                f"role {role} is up on {node or 'a node'}, but "
                f"{self.owner(role) or 'nobody'} has it"
            ),
            timeout,
        )

    def settle(self, *names, timeout=2 * WAIT):
        """Waits until these members, or all running members, have settled: see why_unsettled."""

        def reasons():
            return why_unsettled({name: self.status(name) for name in names or self.running()})

        self.wait_for(
            lambda: not reasons(),
            lambda: "the cluster settles, but " + "; ".join(reasons()),
            timeout,
        )

    def force_all(self, name):
        """Forces the quorum with all members that run, as `status` advises after lost states."""
        words = ["force-quorum", "--voters", ",".join(self.running()), "--reason", "lost states"]
        self.wait_for(lambda: self.command(name, *words, "--dry-run")[0] == 0, "it can be forced")
        self.must(name, *words)

    def wait_voters(self, *names, timeout=2 * WAIT):
        """Until these are the voters for every running member, and all that run may vote."""

        def seen():
            return {
                name: (status := self.status(name))
                and not status.is_abstaining
                and status.json["generation"]["open"]
                and status.voters
                for name in self.running()
            }

        self.wait_for(
            lambda: all(voters == set(names) for voters in seen().values()),
            lambda: f"the voters are {names}, but members say {seen()}",
            timeout,
        )

    def journal(self, name):
        """The entries that the member has written so far."""
        done = subprocess.run(
            [paths.FAILOVERD, "history", "--json", *self.members[name].options("state-dir")],
            capture_output=True,
            text=True,
            check=True,
        )
        return [json.loads(line) for line in done.stdout.splitlines()]

    def log(self, name):
        return "\n".join(daemon.text() for daemon in self.members[name].lives)

    def rely_on_gate(self):
        """From now on an address may stand on two machines: the gate keeps one of them silent.
        False where this host has none."""
        self.may_stand_in_silence = all(self._is_gated(name) for name in self.nodes)
        return self.may_stand_in_silence

    def gated_promise(self):
        return (self.lease + GATED_RELEASE) * (1 + DRIFT) / (1 - DRIFT)

    def _is_gated(self, name):
        return "packet gate: active" in self.log(name)

    def said_anywhere(self, text, after=0.0):
        """ "MEMBER: LINE" for each line of any log since then that contains the text."""
        return [
            f"{name}: {line}"
            for name, member in self.members.items()
            for daemon in member.lives
            for line in daemon.said(text, after)
        ]

    def wait_log(self, name, text, after=0.0, timeout=WAIT):
        return self.members[name].daemon.program.wait_line(text, timeout, after)

    # what clients see

    def assert_uninterrupted(self, role, since, loss=None):
        """Checks that one node has answered all the time. Queries may have been lost for `loss`
        seconds, or by default for one heartbeat interval."""
        prober = self.probe(role)
        prober.wait_owner()
        assert prober.changes(since) == [], prober.changes(since)
        assert prober.longest_loss(since) <= (loss or self.heartbeat), prober.losses(since)
        assert prober.longest_outage(since) < self.promise, prober.outages(since)

    def assert_handed_over(self, role, since):
        """Checks that no new owner has waited for a lease to expire. scripts/bench measures how
        long a handover takes."""
        prober = self.probe(role)
        assert prober.longest_outage(since) < self.lease / 2, prober.outages(since)

    def assert_taken_over(self, role, since, owner, successor):
        """Checks that the role has changed its owner once, and that the successor has waited for
        only one promise. scripts/bench measures how long a takeover takes."""
        outages = [o for o in self.probe(role).outages(since) if o["before"] != o["after"]]
        assert [(o["before"], o["after"]) for o in outages] == [(owner, successor)], outages
        assert outages[0]["ms"] / 1000 < self.promise + self.lease / 2, outages

    # verdict

    def audited(self):
        """The directories whose recordings the verdict audits."""
        return [member.directory / "state" for member in self.members.values() if member.is_honest]

    def violations(self):
        found = [dual for prober in self.probers.values() for dual in prober.duals()]
        silenced = [name for name in self.nodes if self._is_gated(name)]
        found += [
            overlap
            for role in self.roles
            if not self.may_stand_in_silence
            for address in role.addresses
            for overlap in self.watch.overlaps(address, silenced)
        ]
        earlier = next((each.earlier for each in self.members.values() if each.earlier), None)
        found += recordings.violations(self.audited(), earlier)
        return found + super().violations() + self.complaints()

    def complaints(self):
        """The part of it that no measurement can be about."""
        found = [
            words
            for member in self.members.values()
            for daemon in member.lives
            for words in daemon.complaints()
        ]
        for prober in self.probers.values():
            if not prober.program.is_running() and not prober.program.is_expected_to_end:
                found.append("a prober ended by itself: nobody watched")
        return found

    def report(self):
        parts = [super().report()]
        parts += [
            f"== prober of {role}\n" + prober.program.text()
            for role, prober in self.probers.items()
        ]
        for role in self.roles:
            for address in role.addresses:
                parts.append(
                    f"== where {address} stood\n"
                    + "\n".join(
                        f"{name}: {start:.6f} to {'now' if math.isinf(end) else f'{end:.6f}'}"
                        for name, start, end in self.watch.intervals(address)
                    )
                )
        return "\n".join(parts)
