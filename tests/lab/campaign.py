# SPDX-License-Identifier: Apache-2.0
"""Random faults against a role with replicated data on two nodes, while a Ledger writes to it.

Each fault begins with both copies in sync. Writes must go on wherever one node and a majority are
left. After the repair both copies must be in sync again without a command, and the oracle is asked.

Knows nothing of what the machines are. Of a cluster it needs `nodes`, `promise`, `status`,
`command`, `wait_for`, `pass_time`, `power_off`, `power_on`, `freeze` and `thaw`, and:

    witness             the name of the third voter
    deafen(name, *to)   `name` receives nothing from these members; a store is neither read nor
                        written
    heal()              undoes that
    kill(name, what)    ends "server", "worker" or "daemon" by SIGKILL (only for PROCESSES)
"""

import os
import random
import time
from collections import defaultdict

from .host import boottime
from .status import wait_in_sync

POWER = ("power_primary", "power_replica", "power_witness", "power_both")
PARTITIONS = (
    "isolate_primary",
    "isolate_replica",
    "part_nodes",
    "part_all",
    "part_witness",
    "deafen_primary",
    "one_way",
    "flap",
)
FREEZES = ("freeze_primary", "freeze_replica", "freeze_briefly")
MOVES = ("move", "power_during_move")
SEQUENCES = (
    "replica_then_primary",
    "primary_then_successor",
    "power_during_rejoin",
    "partition_during_rejoin",
)
PROCESSES = ("kill_server", "kill_daemon", "reload")
KINDS = POWER + PARTITIONS + FREEZES + MOVES + SEQUENCES + PROCESSES


def wishes(faults):
    """The seed and the number of faults: those of the environment, or seed 1 and `faults`."""
    return (
        int(os.environ.get("FAILOVERD_CAMPAIGN_SEED") or 1),
        int(os.environ.get("FAILOVERD_CAMPAIGN_FAULTS") or faults),
    )


def plan(seed, count, kinds=KINDS):
    """(kind, seed of its details) for each fault. Every kind comes once before any comes again."""
    dice, faults = random.Random(seed), []
    while len(faults) < count:
        faults += [(kind, dice.getrandbits(32)) for kind in dice.sample(kinds, len(kinds))]
    return faults[:count]


class Campaign:
    """`address` is that of the role. `rejoin` is about how many seconds pass from the return of
    `power_on` until the copy is in sync: faults during a rejoin come within that time."""

    def __init__(self, cluster, ledger, role, address, rejoin=3.0):
        self.cluster, self.ledger, self.role, self.address = cluster, ledger, role, address
        self.rejoin = rejoin
        self.silences = defaultdict(list)  # for each kind, the longest one of each fault
        self.dice = self.primary = self.replica = None

    def run(self, seed, count, kinds=KINDS):
        print(f"replay with FAILOVERD_CAMPAIGN_SEED={seed} FAILOVERD_CAMPAIGN_FAULTS={count}")
        try:
            self.settle()
            for number, (kind, details) in enumerate(plan(seed, count, kinds), 1):
                since, self.dice = boottime(), random.Random(details)
                print(
                    f"{time.strftime('%T', time.gmtime())} ({since:.3f}): fault {number}, "
                    f"{kind}, primary {self.primary}",
                    flush=True,
                )
                getattr(self, kind)()
                self.settle()
                self.silences[kind].append(self.ledger.longest_silence(since))
        finally:
            print(self.summary(), flush=True)

    def summary(self):
        return "".join(
            f"{len(times):4} {kind:24} no commit for at most {max(times):.2f} s\n"
            for kind, times in sorted(self.silences.items())
        ) + (
            f"{sum(map(len, self.silences.values())):4} faults, "
            f"{len(self.ledger.commits())} commits, "
            f"{self.ledger.program.text().count('cancelled')} cancels"
        )

    def settle(self):
        nodes = self.cluster.nodes
        self.ledger.wait_commit()
        self.primary = wait_in_sync(self.cluster, self.role, nodes, self.ledger.patience)
        (self.replica,) = set(nodes) - {self.primary}
        self.ledger.wait_commit(server=self.primary)
        self.judge()

    def judge(self):
        found = self.ledger.violations(self.address)
        assert not found, found

    # steps

    def dawdle(self, seconds):
        self.cluster.pass_time(self.dice.uniform(0, seconds))

    def either(self):
        return self.dice.choice([self.primary, self.replica])

    def other(self, node):
        return self.replica if node == self.primary else self.primary

    def writes_go_on(self, server=None):
        """Also once every lease from before the fault has ended."""
        self.ledger.wait_commit(boottime() + self.cluster.promise, server)

    def writes_stop(self):
        since = boottime() + self.cluster.promise
        self.cluster.pass_time(3 * self.cluster.promise)
        assert not self.ledger.commits(since), self.ledger.commits(since)[0]

    def lose(self, node):
        self.cluster.power_off(node)
        self.writes_go_on(self.other(node))

    def part(self, name, *others):
        for other in others:
            self.cluster.deafen(other, name)
        self.cluster.deafen(name, *others)

    def isolate(self, node):
        self.part(node, self.other(node), self.cluster.witness)

    def wait_stale(self, node):
        """It has booted, and votes. Its data lacks commits, so it must not become the primary."""
        self.cluster.wait_for(
            lambda: (status := self.cluster.status(node)) and status.may_vote,
            f"{node} votes",
            self.ledger.patience,
        )
        self.writes_stop()

    # power cuts

    def power_primary(self):
        self.lose(self.primary)
        self.cluster.power_on(self.primary)

    def power_replica(self):
        self.lose(self.replica)
        self.cluster.power_on(self.replica)

    def power_witness(self):
        self.cluster.power_off(self.cluster.witness)
        self.writes_go_on()
        self.cluster.power_on(self.cluster.witness)

    def power_both(self):
        for change in (self.cluster.power_off, self.cluster.power_on):
            first = self.either()
            change(first)
            self.dawdle(self.dice.choice([0, 2 * self.cluster.promise]))
            change(self.other(first))

    # partitions

    def isolate_primary(self):
        self.isolate(self.primary)
        self.writes_go_on(self.replica)
        self.cluster.heal()

    def isolate_replica(self):
        self.isolate(self.replica)
        self.writes_go_on(self.primary)
        self.cluster.heal()

    def part_nodes(self):
        """Both still reach the witness."""
        self.part(self.primary, self.replica)
        self.writes_go_on()
        self.cluster.heal()

    def part_all(self):
        self.isolate(self.primary)
        self.part(self.replica, self.cluster.witness)
        self.writes_stop()
        self.cluster.heal()

    def part_witness(self):
        self.part(self.either(), self.cluster.witness)
        self.writes_go_on()
        self.cluster.heal()

    def deafen_primary(self):
        """It is still heard, and may lose its replica before it loses its lease."""
        self.cluster.deafen(self.primary, self.replica, self.cluster.witness)
        self.writes_go_on(self.replica)
        self.cluster.heal()

    def one_way(self):
        node = self.either()
        others = [self.other(node), self.cluster.witness][: self.dice.randint(1, 2)]
        if self.dice.getrandbits(1):
            self.cluster.deafen(node, *others)
        else:
            for other in others:
                self.cluster.deafen(other, node)
        self.writes_go_on()
        self.cluster.heal()

    def flap(self):
        """Partitions that end while the cluster is still reacting to them."""
        for _ in range(3):
            self.isolate(self.either())
            self.dawdle(1.5 * self.cluster.promise)
            self.cluster.heal()
            self.dawdle(self.cluster.promise)

    # freezes

    def freeze(self, node):
        self.cluster.freeze(node)
        self.writes_go_on(self.other(node))
        self.cluster.thaw(node)

    def freeze_primary(self):
        self.freeze(self.primary)

    def freeze_replica(self):
        self.freeze(self.replica)

    def freeze_briefly(self):
        self.cluster.freeze(self.primary)
        self.dawdle(1.5 * self.cluster.promise)
        self.cluster.thaw(self.primary)

    # moves

    def order_move(self, *words):
        code, out, err = self.cluster.command(
            self.either(), "move", self.role, self.replica, *words
        )
        assert code == 0, out + err

    def move(self):
        self.order_move("--wait")
        self.ledger.wait_commit(server=self.replica)

    def power_during_move(self):
        """The survivor may be left with a stale copy, so writes need not go on."""
        self.order_move()
        self.dawdle(self.rejoin / 4)
        self.cluster.power_off(node := self.either())
        self.dawdle(3 * self.cluster.promise)
        self.cluster.power_on(node)

    # failures in a row

    def stale_returns_first(self, stale):
        self.lose(stale)
        self.cluster.power_off(self.other(stale))
        self.cluster.power_on(stale)
        self.wait_stale(stale)
        self.cluster.power_on(self.other(stale))

    def replica_then_primary(self):
        self.stale_returns_first(self.replica)

    def primary_then_successor(self):
        self.stale_returns_first(self.primary)

    def begin_rejoin(self):
        self.lose(node := self.either())
        self.cluster.power_on(node)
        self.dawdle(self.rejoin)

    def power_during_rejoin(self):
        self.begin_rejoin()
        self.cluster.power_off(node := self.either())
        self.dawdle(2 * self.cluster.promise)
        self.cluster.power_on(node)

    def partition_during_rejoin(self):
        self.begin_rejoin()
        self.isolate(self.either())
        self.dawdle(3 * self.cluster.promise)
        self.cluster.heal()

    # processes

    def kill_server(self):
        self.cluster.kill(self.either(), "server")
        self.writes_go_on()

    def kill_daemon(self):
        self.cluster.kill(self.either(), self.dice.choice(["worker", "daemon"]))
        self.writes_go_on()

    def reload(self):
        """It disturbs nothing."""
        before = self.ledger.wait_commit()
        for node in self.dice.sample(self.cluster.nodes, 2):
            code, out, err = self.cluster.command(node, "reload")
            assert code == 0, out + err
        self.writes_go_on()
        assert {
            (commit.server, commit.timeline) for commit in self.ledger.commits(before.sent)
        } == {(before.server, before.timeline)}
