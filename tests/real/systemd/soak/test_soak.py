# SPDX-License-Identifier: Apache-2.0
"""Hours of random faults, commands and mistakes against three members under the shipped unit.

A new process hides what the old one has leaked. So the steps that end the daemons of all members
come first, and after them one node and the witness are spared: their guard, worker and starter
have to last to the end. Usage is measured after an eighth of the time and at the end, each time
after the same commands and with the same owners.

FAILOVERD_SOAK_MINUTES is the length, FAILOVERD_SOAK_PERIOD the seconds from step to step, and
FAILOVERD_SOAK_SEED repeats a plan. FAILOVERD_SOAK_STEPS names the steps of a short run instead,
separated by spaces.
"""

import math
import os
import random
import re
import signal
import time

import pytest

from real.systemd.soak import careless
from real.systemd.soak import usage
from real.systemd.soak.careless import EDIT, Careless
from real.systemd.conftest import open_lab
from lab import base, boottime
from lab.campaign import FREEZES, PARTITIONS, Campaign, plan
from lab.production import POOLER
from real.systemd.soak.machines import PATIENCE, SERVICES, WEB, SoakCluster, make_layers
from real.systemd.nodes import UNIT
from real.systemd.nodes.database import ADDRESS, ROLE

#: These may end the daemon of any member; the next, only that of the victim; the last, none.
OPENING = (
    *careless.OPENING,
    "push",
    "push_and_rollback",
    "reload",
    "power_both",
    "power_witness",
    "replica_then_primary",
    "primary_then_successor",
)
ENDING = (
    *FREEZES,
    *careless.ENDING,
    "power_primary",
    "power_replica",
    "power_during_move",
    "power_during_rejoin",
    "partition_during_rejoin",
    "kill_worker",
    "kill_guard",
    "kill_both",
    "restart_unit",
    "edit_and_rollback",
)
SPARING = (
    *PARTITIONS,
    *careless.SPARING,
    "back_up",
    "rebuild",
    "kill_server",
    "kill_service",
    "move",
    "move_web",
    "drain",
    "stop_and_start",
    "restart",
    "maintenance",
    "suspend_failover",
    "look",
)
#: Seconds, after which the nodes ask whether the address of a role without an owner is in use.
OWNERLESS = 15
#: The memory for `why` and `history --all` grows with the journal up to 128 KB: failoverd(8).
FILL_JOURNAL = f"""while [ "$(stat -c %s /var/lib/failoverd/journal.jsonl)" -lt 140000 ]; do
    failoverd start {WEB} >/dev/null
done"""
SSH = ("--", "ssh", "root@%m")
#: Commands that change nothing, and their exit codes in a cluster that is well.
LOOKS = {
    "status": (0, 6),
    f"status {ROLE} --json": (0, 6),
    f"why {ROLE}": (0,),
    f"why {WEB}": (0,),
    "history": (0,),
    "history --all": (0,),
    "quorum": (0,),
    "what-if alpha": (0,),
    "check": (0,),
    "check --all": (0,),
    "bundle /root/bundle.tar": (0,),
}


class Soak(Careless, Campaign):
    def __init__(self, cluster, seed):
        super().__init__(cluster, cluster.ledger, ROLE, ADDRESS)
        self.seed, self.dice = seed, random.Random(seed)
        self.spared, self.victim = self.dice.sample(cluster.nodes, 2)
        self.kind = self.web = None
        self.daemons = {}
        self.faults = []  # that need not end the run

    def choose_steps(self, count, kinds):
        """Returns the opening steps and the later steps: those in `kinds`, or else `count`."""
        opening = [kind for kind in kinds or OPENING if kind in OPENING]
        later = [kind for kind in kinds or ENDING + SPARING if kind not in OPENING]
        return (
            plan(self.seed, len(opening), opening),
            plan(self.seed, (len(kinds) or count) - len(opening), later),
        )

    def run(self, opening, later, period):
        print(f"{self.spared} and {self.cluster.witness} are spared after {len(opening)} steps")
        self.settle(may_end=self.cluster.members)
        self.delete_kept(self.replica)  # the seed has kept it, and it would hide later growth
        self.back_up_states()
        steps = opening + later
        began, first = boottime(), None
        for number, (kind, details) in enumerate(steps, 1):
            self.step(number, kind, details)
            self.cluster.pass_time(max(began + number * period - boottime(), 0))
            if first is None and number >= max(len(steps) // 8, len(opening)):
                for container in self.cluster.containers.values():
                    container.must("sh", "-ec", FILL_JOURNAL, timeout=PATIENCE)
                first = self.measure()
        table, grown = usage.compare(first, self.measure())
        print(self.summary(), f"{len(self.cluster.pages.commits())} pages", table, sep="\n")
        self.audit(boottime() - began)
        self.faults += grown + base.crashes("".join(map(self.cluster.log, self.cluster.members)))
        if lost := self.cluster.lost_in_restore(self.ledger.commits()):
            self.faults.append(f"a restore of the first backup lacks {len(lost)} commits")
        assert not self.faults, "\n".join(self.faults)

    def step(self, number, kind, details):
        print(f"{time.strftime('%T', time.gmtime())} {number:3} {kind:23}", end=" ", flush=True)
        self.kind, self.dice = kind, random.Random(details)
        if kind in ENDING:
            self.aim()
        since = boottime()
        print(f"{ROLE} {self.primary:5} {WEB} {self.web:5}", end=" ", flush=True)
        getattr(self, kind)()
        self.settle(self.cluster.members if kind in OPENING else [self.victim] * (kind in ENDING))
        self.silences[kind].append(self.ledger.longest_silence(since))
        worker = self.daemons[self.spared]["worker"]
        print(
            f"silent for {self.silences[kind][-1]:4.1f} and "
            f"{self.cluster.pages.longest_silence(since):4.1f} s; spared worker: "
            f"{worker.memory} KiB, {worker.count('fd')} descriptors",
            flush=True,
        )

    def aim(self):
        """Gives the victim the part that the fault is for."""
        if self.kind.endswith(("_primary", "_briefly", "_replica")):
            self.place(ROLE, self.spared if self.kind.endswith("_replica") else self.victim)
        self.place(WEB, self.dice.choice([self.victim, self.victim, self.spared]))

    def place(self, role, node):
        if self.cluster.owner(role) != node:
            self.must(node, "move", role, node, "--wait")
            self.wait_well()

    def either(self):
        return self.victim if self.kind in ENDING else super().either()

    def anybody(self):
        return self.dice.choice(list(self.cluster.members))

    def must(self, name, *words):
        return self.cluster.must(name, *words, timeout=PATIENCE)

    # verdict

    def discard_kept(self):
        """After a double fault a copy may be kept aside. The oracle has found no commit missing."""
        for node in self.cluster.nodes:
            if self.cluster.status(node).copy(ROLE, node)["kept_aside"]:
                assert self.kind not in ("power_primary", "power_replica", "move"), self.kind
                self.delete_kept(node)
                self.must(node, "clear", ROLE, node)

    def wait_well(self):
        cluster = self.cluster

        def find():
            seen = list(map(cluster.status, cluster.members))
            return (
                None not in seen
                and all(
                    status.json["healthy"]
                    and status.voters == set(cluster.members)
                    and status.may_vote
                    and status.is_active(WEB)
                    and status.owner(WEB) == seen[0].owner(WEB)
                    and all(status.is_ready(WEB, node) for node in cluster.nodes)
                    for status in seen
                )
                and seen[0].owner(WEB)
            )

        super().settle()
        self.discard_kept()
        self.web = cluster.wait_for(
            find,
            lambda: (
                "all is well, but:\n"
                + "".join(cluster.command(name, "status")[1] for name in cluster.members)
            ),
            PATIENCE,
        )
        cluster.pages.wait_commit(server=self.web)
        cluster.wait_for(self.pool_serves, "PgBouncer serves", PATIENCE)

    def pool_serves(self):
        return self.cluster.client.run(self.ledger.query(POOLER, "SELECT 1"))[0] == 0

    def settle(self, may_end=()):
        self.wait_well()
        found = self.cluster.second_copies()
        assert not found, found
        self.cluster.keep_recordings()
        for name in self.cluster.members:
            daemon = self.cluster.wait_for(
                lambda: usage.daemon_of(self.cluster, name),
                f"guard, worker and starter of {name}",
                PATIENCE,
            )
            if name not in may_end and daemon != self.daemons[name]:
                self.faults.append(f"the daemon of {name} was replaced in or before {self.kind}")
                print(self.faults[-1], flush=True)
            self.daemons[name] = daemon

    def audit(self, seconds):
        done = self.cluster.audit()
        print("audit:", done.stdout, end="", flush=True)
        covered = re.search(r"of 3 members, (\d+) s", done.stdout)
        # The last seconds may not be written yet.
        if done.returncode != 0 or not covered or int(covered[1]) < seconds - 5:
            self.faults.append(f"audit of {seconds:.0f} s: {done.stdout}")

    def wait_slots(self, node, position):
        """Waits until no slot of the node keeps earlier WAL for the replica or for the archive."""
        query = f"SELECT slot_name FROM pg_replication_slots WHERE restart_lsn < '{position}'"

        def behind():
            return self.ledger.sql(self.cluster.address(node), query)

        self.cluster.wait_for(
            lambda: self.cluster.pass_time(0.5) or not behind(),
            lambda: f"the slots {behind()} of {node} pass {position}",
            PATIENCE,
        )

    def store_maintenance(self):
        """A cluster maintenance leaves two small files on each member, which later ones reuse."""
        stored = "/var/lib/failoverd/maintenance"
        self.must(self.spared, "maintenance", "--cluster", "--reason", "measuring")
        for name, container in self.cluster.containers.items():
            self.cluster.wait_for(
                lambda container=container: (
                    container.run("grep", "-q", "measuring", stored)[0] == 0
                ),
                f"{name} stores the maintenance",
                PATIENCE,
            )
        self.must(self.spared, "maintenance", "--cluster", "--end")

    def measure(self):
        """The victim's daemon is equally young each time. What is allocated on first use is no
        leak: so both roles have been without an owner and on each node, and each member has
        answered every question."""
        self.kind, self.dice = "measure", random.Random(self.seed)
        self.cluster.systemctl(self.victim, "restart", UNIT, timeout=PATIENCE)
        self.settle([self.victim])
        self.store_maintenance()
        for verb, seconds in ("stop", OWNERLESS), ("start", 0):
            for role in ROLE, WEB:
                self.must(self.spared, verb, role)
            self.cluster.pass_time(seconds)
        self.settle()
        for node in self.spared, self.victim, self.spared:
            self.place(ROLE, node)
            self.place(WEB, node)
        self.look()
        for _ in range(2):  # WAL is removed by whole segments, when both copies are past them
            (end,) = self.ledger.sql(ADDRESS, "SELECT pg_switch_wal()")
            for node in self.primary, self.replica:
                self.wait_slots(node, end)
                self.ledger.sql(self.cluster.address(node), "CHECKPOINT")
                self.ledger.wait_commit()
        self.settle()
        # A worker returns its free memory ten seconds after such a question, and the next status
        # takes 5 % again. So none may fall between the two.
        for name in self.cluster.nodes:
            self.must(name, "history", "--all")
        figures = usage.measure(self.cluster, self.daemons)
        for name, daemon in self.daemons.items():
            print(
                f"measured {name}:",
                "; ".join(
                    f"{what} {process.age / 60:.0f} min old, {process.memory} KiB"
                    for what, process in daemon.items()
                ),
                flush=True,
            )
        return figures

    # processes

    def kill_worker(self):
        self.cluster.kill(self.victim, "worker")
        self.writes_go_on()

    def kill_guard(self):
        self.cluster.signal(self.victim, signal.SIGKILL, self.cluster.guard(self.victim))
        self.writes_go_on()

    def kill_both(self):
        self.cluster.kill(self.victim, "daemon")
        self.writes_go_on()

    def restart_unit(self):
        self.cluster.systemctl(self.victim, "restart", UNIT, timeout=PATIENCE)

    def kill_service(self):
        self.cluster.shell(
            self.web,
            self.dice.choice(
                [
                    "kill -KILL $(cat /run/nginx.pid)",
                    f"kill -KILL {self.cluster.status(self.web).process('app')}",
                ]
            ),
        )
        self.cluster.pages.wait_commit(boottime() + self.cluster.promise)

    # commands

    def back_up(self):
        self.cluster.run_script(self.primary, f"{self.cluster.tool} --type=diff backup")

    def rebuild(self):
        self.must(self.replica, "rebuild", ROLE, self.replica)

    def move_web(self):
        self.must(self.anybody(), "move", WEB, self.other(self.web), "--wait")

    def drain(self):
        node = self.either()
        self.must(self.anybody(), "drain", node)
        self.ledger.wait_commit(server=self.other(node))
        self.cluster.pages.wait_commit(server=self.other(node))
        self.must(self.anybody(), "resume", node)

    def stop_and_start(self):
        role = self.dice.choice([ROLE, WEB])
        self.must(self.anybody(), "stop", role)
        self.cluster.wait_for(
            lambda: all(
                node["phase"] not in ("up", "starting", "stopping")
                for name in self.cluster.nodes
                for node in self.cluster.status(name).role(role)["nodes"]
            ),
            f"{role} stops",
            PATIENCE,
        )
        since = boottime()
        self.cluster.pass_time(self.cluster.promise)
        assert not (self.ledger if role == ROLE else self.cluster.pages).commits(since)
        self.must(self.anybody(), "start", role)

    def restart(self):
        self.must(self.anybody(), "restart", self.dice.choice([ROLE, WEB, *SERVICES]))

    def maintenance(self):
        self.must(self.web, "maintenance", WEB)
        self.cluster.systemctl(self.web, "restart", "nginx")
        self.dawdle(2 * self.cluster.promise)
        self.must(self.web, "maintenance", WEB, "--end")

    def suspend_failover(self):
        self.must(name := self.anybody(), "maintenance", "--cluster")
        self.isolate(self.either())
        self.dawdle(3 * self.cluster.promise)
        self.cluster.heal()
        self.must(name, "maintenance", "--cluster", "--end")

    def look(self):
        for name in self.cluster.members:
            for words, codes in LOOKS.items():
                code, out, err = self.cluster.command(name, *words.split(), timeout=PATIENCE)
                if code not in codes:
                    self.faults.append(f"{name}: {words}: exit code {code}: {out}{err}")
                    print(self.faults[-1], flush=True)
            self.cluster.shell(name, "rm -f /root/bundle.tar")

    def distribute(self, name, verb):
        with self.cluster.logins(name):
            self.must(name, "config", verb, *SSH)

    def push(self):
        self.cluster.shell(name := self.anybody(), EDIT)
        self.distribute(name, "push")
        return name

    def push_and_rollback(self):
        self.distribute(self.push(), "rollback")

    def edit_and_rollback(self):
        self.cluster.shell(self.victim, f"{EDIT}; systemctl reload {UNIT}")
        self.dawdle(self.cluster.promise)
        self.must(self.victim, "config", "rollback")


@pytest.fixture
def cluster(tmp_path):
    with open_lab(is_in_memory=True) as lab:
        yield SoakCluster(lab, make_layers(tmp_path)).boot().start_clients()


def test_hours_of_faults_break_no_promise_and_leak_nothing(cluster):
    seed = int(os.environ.get("FAILOVERD_SOAK_SEED") or random.randrange(10**6))
    minutes = float(os.environ.get("FAILOVERD_SOAK_MINUTES") or 120)
    period = float(os.environ.get("FAILOVERD_SOAK_PERIOD") or 60)
    print(
        f"replay with FAILOVERD_SOAK_SEED={seed} FAILOVERD_SOAK_MINUTES={minutes:g} "
        f"FAILOVERD_SOAK_PERIOD={period:g}",
        flush=True,
    )
    soak, kinds = Soak(cluster, seed), os.environ.get("FAILOVERD_SOAK_STEPS", "").split()
    soak.run(*soak.choose_steps(math.ceil(60 * minutes / period), kinds), period)
