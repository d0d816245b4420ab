# SPDX-License-Identifier: Apache-2.0
"""Carries out a plan on real daemons, as an operator and as fate, and heals after each round.

Asks the daemons only whom to harm and whether they call the cluster healthy. What ran where and
when is for oracle.py to say.
"""

import signal
import subprocess

from real.chaos import oracle
from lab import LabError, Role, boottime, paths
from lab.remote import Remote
from lab.status import why_unsettled

SERVICE = paths.BUILD / "tests/real/chaos/service"
#: Seconds in which a healed cluster comes to rest; only a failing run waits that long.
REST = 90
#: Longer than the time between two looks at a script, and than failback.
CALM = 1.5
#: Seconds after which an operator types a refused reload again.
RETRY = 0.5
HEALTHY = (0, 6)
AGENT = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="service"><parameters><parameter name="words"/>
</parameters><actions/></resource-agent>' ;;
monitor) {service} status $OCF_RESKEY_words || exit 7 ;;
start | stop) exec {service} $1 $OCF_RESKEY_words ;;
esac
"""


class Driver:
    def __init__(self, make, plan, place):
        self.plan, self.place, self.files = plan, place, [plan.first]
        self._diary, self._typed, self._repairs, self._unloaded = [], [], [], []
        self._with_strays = set()  # the nodes that got one since the last rest
        self._harmed = None
        (place / "copies").mkdir()
        (place / "events").touch()
        self.cluster = make(
            nodes=len(plan.nodes),
            witnesses=len(plan.members) - len(plan.nodes),
            timing="lan",
            settings={"release": "1500ms", "notify_user": "root"},
        )
        self._describe(plan.first)
        self.cluster.write_configuration()
        for name in plan.nodes:
            self._install_agent(name)

    # The file

    def _install_agent(self, node):
        (self.place / "agent").write_text(AGENT.format(service=SERVICE))
        self.cluster.inside(
            node,
            [
                "sh",
                "-ec",
                f"""
            upper={self.place}/overlay; mkdir -p $upper; mount -t tmpfs agents $upper
            mkdir -p $upper/work $upper/lib/ocf/resource.d/lab
            install {self.place}/agent $upper/lib/ocf/resource.d/lab/service
            mount -t overlay -o lowerdir=/usr/lib,upperdir=$upper/lib,workdir=$upper/work \\
                agents /usr/lib""",
            ],
        )

    def words(self, resource):
        number = int(signal.Signals["SIG" + resource.signal])
        words = f"{self.place} {resource.tag} {resource.start_ms} {resource.stop_ms}"
        return f"{words} {number}" if resource.kind == "process" else words

    def _keys(self, resource):
        words = self.words(resource)
        keys = {
            "process": {
                "command": f"{SERVICE} run {words}",
                "stop_signal": resource.signal,
                "probe": f"exec {SERVICE} ready {words}",
            },
            "script": {
                "status_interval": "1s",
                **{verb: f"{SERVICE} {verb} {words}" for verb in ("start", "stop", "status")},
            },
            "ocf": {"agent": "ocf:lab:service", "param.words": words, "status_interval": "1s"},
        }
        return {
            "type": resource.kind,
            **keys[resource.kind],
            "restart": "32/1m",
            **({} if resource.is_critical else {"critical": "no"}),
            **({"needs": "none"} if resource.is_independent else {}),
        }

    def _describe(self, file):
        described, self.cluster.roles = set(), []
        for role in file.roles.values():
            address = [f"{role.name}-ip"] if role.address else []
            settings = {**role.settings, **({"with": role.leader} if role.leader else {})}
            if role.has_hook:
                settings |= {"hook": f"{SERVICE} hook {self.place} - 0 0", "hook_timeout": "30s"}
            self.cluster.roles.append(
                Role(
                    role.name,
                    role.address and f"10.77.0.{role.address}/24" or None,
                    role.nodes,
                    {
                        name: self._keys(file.resources[name])
                        for name in role.resources
                        if name not in described
                    },
                    **settings,
                )
            )
            self.cluster.roles[-1].settings["resources"] = ", ".join(address + role.resources)
            described |= set(role.resources)

    def _write(self, name):
        """At once: a daemon that is starting must not read half a file."""
        directory = self.cluster.members[name].directory
        self.cluster.write_configuration(name, file="edited.ini")
        (directory / "edited.ini").rename(directory / "failoverd.ini")

    # What the resources have recorded

    def note(self, text):
        """Returns the copies that exist."""
        subprocess.run([SERVICE, "note", self.place, text, "0", "0"], check=True)
        last = (self.place / "events").read_text().rpartition(f" note -,-,-,0 {text} ")[2]
        return {oracle.Copy.of(word) for word in last.partition("\n")[0].split()[:-1]}

    def violations(self):
        self.note("look")
        return oracle.Oracle(self.files).judge(oracle.parse((self.place / "events").read_text()))

    def say(self, text):
        if f"* {text}" not in [said for _, said in self._diary[-2:]]:
            self._diary.append((boottime(), f"* {text}"))

    def story(self):
        """The steps and the events, in the order of their times."""
        events = [
            (event.time, f"{event.kind} {event.copy} {event.detail}")
            for event in oracle.parse((self.place / "events").read_text())
            if event.kind != "note"
        ]
        return "\n".join(f"{time:.3f} {text}" for time, text in sorted(self._diary + events))

    # Steps

    def run(self):
        """In words, what went wrong in the first round in which something did."""
        with Remote(self.cluster) as self._remote:
            self.cluster.start_all()
            self.cluster.settle()
            for steps in [[], *self.plan.rounds]:
                if found := self.play(steps):
                    break
        return found

    def play(self, steps):
        """Takes the steps and heals; in words, what went wrong so far."""
        found = []
        try:
            for step in steps:
                self._take(step)
            self._heal()
        except LabError as error:
            found = [str(error)]
        return self.violations() + self.cluster.complaints() + found

    def _take(self, step):
        member = step.member or self._owner(step.role)
        self.say(f"{step}" + (f": {member}" if step.role and not step.member else ""))
        getattr(self, "_" + step.verb.replace("-", "_"))(step, member)
        self.cluster.pass_time(step.pause)

    def _owner(self, role):
        for name in self.cluster.running():
            status = self.cluster.status(name)
            for known in status.json["roles"] if status else ():
                if known["name"] == role and known["owner"]:
                    return known["owner"]
        return self.plan.nodes[0]

    def _type(self, step, name):
        """The operator does not wait for the command, and it may be refused."""
        member = self.cluster.members[name]
        if member.daemon is not None and (step.words[0] != "reload" or not self._unloaded):
            options = ("config", "key", "run-dir") if step.words[0] == "reload" else ("run-dir",)
            self._typed.append(
                (
                    step,
                    member.host.start(
                        "operator", [member.binary, *step.words, *member.options(*options)]
                    ),
                )
            )

    def _reload(self, step, _, is_pushed=False):
        if self._unloaded:  # an operator finishes one edit before the next
            self._repair()
            self._load_all()
        self.files.append(step.file)
        self.note("edit")
        self._describe(step.file)
        self._unloaded = list(step.order)
        if is_pushed and self._harmed is None:
            self._write(step.order[0])
            code, text = self._remote.config(step.order[0], "push")
            self.say(f"push: exit code {code}: {text!r}")
            self._unloaded = self._unloaded if code != 0 else []
        self._load()

    def _push(self, step, name):
        self._reload(step, name, is_pushed=True)

    def _load(self):
        """Gives the file to the members that take it; a member may want another to go first."""
        for _ in list(self._unloaded):
            for name in list(self._unloaded):
                self._write(name)
                is_down = self.cluster.members[name].daemon is None
                if is_down and name in self._with_strays:
                    continue  # its start may refuse the file, so it is reloaded afterwards
                code, out, err = (0, "", "") if is_down else self.cluster.command(name, "reload")
                # The operator accepts an outage, and insists if another fault has undone the edit.
                if code == 1 and ("would be stopped" in err or "still has the edit" in err):
                    self.say(f"reload at {name} needs --force: {out + err!r}")
                    code, out, err = self.cluster.command(name, "reload", "--force")
                self.say(f"reload at {name}: exit code {code}: {out + err!r}")
                if code == 0:
                    self._unloaded.remove(name)
        if not self._unloaded:
            self.note("edited")
        return not self._unloaded

    def _load_all(self):
        self.cluster.wait_for(
            lambda: self._load() or self.cluster.pass_time(RETRY),
            lambda: f"{self._unloaded} take the valid file",
            REST,
        )

    def _crash(self, step, node):
        for copy in self.note("look"):
            if (copy.name, copy.node) == (step.words[0], node):
                self.note(f"crash={copy}")
                self.end_copy(copy)

    def end_copy(self, copy, number=signal.SIGKILL):
        if copy.pid == "0":
            (self.place / "copies" / str(copy)).unlink(missing_ok=True)
        else:
            self.cluster.members[copy.node].host.run(["sh", "-c", f"kill -{number:d} {copy.pid}"])

    def _stray(self, step, owner):
        """Started by hand on a standby. No daemon can know of a process that was, nor tell
        apart two resources with the same commands."""
        resource = self.files[-1].resources[step.words[0]]
        standbys = [
            node
            for node in self.files[-1].roles[step.role].nodes
            if node not in (owner, self._harmed)
        ]
        has_twin = any(
            (other.kind, other.tag) == (resource.kind, resource.tag)
            for other in self.files[-1].resources.values()
            if other is not resource
        )
        if resource.kind != "process" and not has_twin and standbys and not self._unloaded:
            copy = oracle.Copy(resource.name, standbys[0], resource.tag, "0")
            self.note(f"stray={copy}")
            self._with_strays.add(copy.node)
            (self.place / "copies" / str(copy)).touch()

    def _both(self, name):
        """Its daemon, once it has a guard and a worker; None while the member is harmed."""
        if name == self._harmed:
            return None
        self.cluster.wait_for(lambda: self.cluster.status(name), f"{name} answers")
        self.cluster.members[name].daemon.wait_both()
        return self.cluster.members[name].daemon

    def _kill_worker(self, _, name):
        if daemon := self._both(name):
            old = daemon.worker
            daemon.kill_worker()
            daemon.wait_both(other_than=[old])

    def _kill_guard(self, _, name):
        if daemon := self._both(name):
            old = daemon.guard
            daemon.kill_guard()
            daemon.wait_both(other_than=[old])

    def _harm(self, name, *repairs):
        self._harmed, self._repairs = name, list(repairs)
        (self.place / f"hurry-{name}").touch()
        self.note(f"harm={name}")

    def _power_off(self, _, name):
        self._harm(
            name,
            lambda: self.cluster.power_on(name, start=False),
            lambda: self._install_agent(name),
            lambda: self.cluster.start(name),
        )
        # Scripts first: their work would outlive the machine for as long as this takes.
        self.cluster.members[name].daemon.stop_both()
        self._remove_copies(name)
        self.cluster.power_off(name)
        self._remove_copies(name)

    def _remove_copies(self, node):
        for path in (self.place / "copies").glob(f"*,{node},*"):
            path.unlink(missing_ok=True)

    def _isolate(self, _, name):
        self._harm(name, self.cluster.heal)
        self.cluster.isolate(name)

    def _kill_daemon(self, _, name):
        """The service manager starts it again at once."""
        self._harm(name)
        self.cluster.end_daemon(name)
        self.cluster.start(name)

    def _shut_down(self, _, name):
        """No harm: everything stops in order."""
        member = self.cluster.members[name]
        self._both(name).end(signal.SIGTERM, REST)
        self._harmed, self._repairs, member.daemon = name, [lambda: self.cluster.start(name)], None

    # Healing

    def _repair(self):
        while self._repairs:
            self.say("repair")
            self._repairs.pop(0)()

    def _undo_commands(self):
        while self._typed:
            step, program = self._typed.pop(0)
            self.say(f"{step}: exit code {program.wait_end(2 * REST)}: {program.text()!r}")
        first = self.plan.members[0]
        commands = [
            ("maintenance", "--cluster", "--end"),
            *(("resume", node) for node in self.plan.nodes),
            *(("start", role) for role in self.files[-1].roles),
        ]
        for words in commands:
            self.cluster.wait_for(
                lambda words=words: self.cluster.command(first, *words)[0] == 0,
                f"{' '.join(words)} succeeds",
                REST,
            )

    def unrest(self):
        found = oracle.unrest(self.files[-1], self.note("look"))
        for name in [] if found else self.plan.members:
            code, out, _ = self.cluster.command(name, "status")
            found += [] if code in HEALTHY else [f"status at {name} exits {code}:\n{out}"]
        members = self.plan.members
        return found or why_unsettled({name: self.cluster.status(name) for name in members})

    def _is_calm(self):
        def count():
            text = (self.place / "events").read_text()
            return text.count("\n") - text.count(" note ")

        before = count()
        return self.cluster.holds_for(CALM, lambda: count() == before) and not self.unrest()

    def _heal(self):
        """Until all that could run runs."""
        self.say("heal")
        self._repair()
        self._load_all()
        self._undo_commands()
        self.cluster.wait_for(self._is_calm, lambda: "rest: " + "; ".join(self.unrest()), REST)
        if self._harmed:
            (self.place / f"hurry-{self._harmed}").unlink(missing_ok=True)
        self._harmed = None
        self._with_strays.clear()
        self.note("rest")
