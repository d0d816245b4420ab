# SPDX-License-Identifier: Apache-2.0
"""Voters change while the cluster runs, and clients notice nothing.

FAILOVERD_RUNS says how often a cluster grows and shrinks (1), FAILOVERD_SEED the first seed (1).
"""

import json
import os
import random
import re
import signal

import pytest

from lab import Role, boottime
from lab.remote import Remote
from lab.shares import Directory, add_witness

VIP = "10.77.0.100/24"
#: Queries that a move may lose on a busy machine, as in test_moves.py; on an idle one, a few.
MOVE_MS = 250
FIRST_SEED = int(os.environ.get("FAILOVERD_SEED", 1))
SEEDS = range(FIRST_SEED, FIRST_SEED + int(os.environ.get("FAILOVERD_RUNS", 1)))


def roll_out(cluster):
    cluster.write_configuration()
    for name in cluster.running():
        cluster.must(name, "reload")


def decisions(cluster):
    """{number of a generation: its size and majority, as the journals of the members have it}."""
    found = {}
    for name in cluster.members:
        for entry in cluster.journal(name):
            if entry["event"] == "voters-changed":
                number, size = re.fullmatch(r"generation (\d+): .*; (.*)", entry["text"]).groups()
                found.setdefault(int(number), set()).add(size)
    return found


class Client:
    """Asks every millisecond, and accounts for each query that gets no answer. It counts queries,
    not time: a test machine that stands still delays them, but loses none."""

    def __init__(self, cluster):
        # A prober that begins before the role is up loses the queries that overflow its ARP queue.
        cluster.wait_up("web")
        self.cluster, self.prober = cluster, cluster.probe("web")
        self.seen = self.look()
        self.since = self.began = boottime()
        self.lost = {"takeover": [], "hand-over": []}

    def look(self):
        """The owner, its epoch, and how often the address was added anywhere."""
        owner = self.cluster.wait_up("web")
        self.prober.wait_owner(owner)
        self.cluster.wait_for(
            lambda: self.cluster.watch.standing(self.prober.address) == [owner],
            f"the address stands on {owner}",
        )
        return (
            owner,
            self.cluster.status(owner).epoch("web"),
            len(self.cluster.watch.intervals(self.prober.address)),
        )

    def account(self, change=None):
        """Since the last call nothing happened to the role, or only this change of its owner."""
        cluster, before, now = self.cluster, self.seen, self.look()
        losses = self.prober.losses(self.since)
        assert cluster.said_anywhere("lease expired") == []
        if change is None:
            assert (now, losses) == (before, [])
        else:
            assert now[0] != before[0] and now[2] == before[2] + 1
            assert [(loss["before"], loss["after"]) for loss in losses] in (
                [],
                [(before[0], now[0])],
            )
            self.lost[change].append(sum(loss["count"] for loss in losses))
            # The time that `check` prints for a failed owner.
            wait_s = cluster.promise + cluster.heartbeat if change == "takeover" else 0
            assert self.prober.longest_loss(self.since) <= wait_s + MOVE_MS / 1000
        self.seen, self.since = now, max([self.since, *(loss["t"] + 1e-6 for loss in losses)])

    def figures(self):
        """For the JUnit report. Silences without a loss are those of the test machine."""
        outages = self.prober.outages(self.began)
        return {
            "lost queries": self.lost,
            "changes, ms": [o["ms"] for o in outages if o["before"] != o["after"]],
            "longest other silence, ms": max(
                (o["ms"] for o in outages if o["before"] == o["after"]), default=0
            ),
        }


class Steps:
    """Each step changes one voter, while a command is given and a member is killed."""

    def __init__(self, cluster, seed):
        self.cluster, self.random = cluster, random.Random(seed)
        self.voters, self.generations = {"alpha"}, {}
        self.wanted, self.client = "started", Client(cluster)

    def command(self):
        self.wanted = "stopped" if self.wanted == "started" else "started"
        self.cluster.must(
            self.random.choice(sorted(self.voters)),
            "stop" if self.wanted == "stopped" else "start",
            "job",
        )

    def kill(self, may_lose_a_voter):
        """Its power, if the voters can spare one before and after; else its worker. Whether that
        was the end of the owner."""
        cluster = self.cluster
        victim, owner = self.random.choice(cluster.running()), cluster.wait_up("web")
        cluster.pass_time(self.random.uniform(0, 2 * cluster.heartbeat))
        if not may_lose_a_voter:
            daemon = cluster.members[victim].daemon
            _, worker = daemon.wait_both()
            daemon.kill_worker()
            daemon.wait_both(other_than=[worker])
            return False
        cluster.power_off(victim)
        cluster.wait_up("web", after=victim)
        cluster.power_on(victim)
        return victim == owner

    def change(self, voters, start=()):
        cluster = self.cluster
        self.command()
        roll_out(cluster)
        cluster.start(*start)
        was_owner = self.kill(min(len(voters), len(self.voters)) >= 3)
        cluster.wait_voters(*voters)
        cluster.settle()
        self.voters = voters
        self.client.account("takeover" if was_owner else None)
        for name in cluster.running():
            cluster.wait_for(
                lambda: cluster.status(name).role("job")["wanted"] == self.wanted,
                f"{name} knows the last command",
            )
            number = cluster.status(name).json["generation"]["number"]
            assert self.generations.setdefault(number, voters) == voters

    def add(self, name):
        self.cluster.unlisted.remove(name)
        self.change(self.voters | {name}, start=[name])

    def remove(self, name):
        cluster = self.cluster
        cluster.voteless.add(name)
        self.change(self.voters - {name})
        was_owner = cluster.wait_up("web") == name
        cluster.end_daemon(name, signal.SIGTERM)
        cluster.probe("web").wait_owner(cluster.wait_up("web", after=name))
        cluster.unlisted.add(name)
        roll_out(cluster)
        self.client.account("hand-over" if was_owner else None)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_cluster_grows_from_one_to_five_and_shrinks_back(make, record_property, seed):
    """Fault 56: members come and go, and one is killed at each step."""
    job = Role("job", resources={"sleeper": {"type": "process", "command": "/usr/bin/sleep 1111"}})
    cluster = make(nodes=5, witnesses=0, timing="lan", roles=[Role("web", VIP), job])
    cluster.unlisted.update(cluster.nodes[1:])
    cluster.write_configuration()
    cluster.start("alpha")
    steps = Steps(cluster, seed)
    for name in cluster.nodes[1:]:
        steps.add(name)
    for name in steps.random.sample(cluster.nodes, 4):
        steps.remove(name)
    record_property("client", json.dumps(steps.client.figures()))
    assert len(steps.generations) == 8
    found = decisions(cluster)
    assert found.keys() >= steps.generations.keys()
    assert all(len(sizes) == 1 for sizes in found.values()), found


def test_a_push_replaces_a_voter_and_one_that_was_away_follows(make, calm):
    cluster = make(nodes=4, witnesses=1, timing="lan", roles=[Role("web", VIP)])
    cluster.voteless.update(["gamma", "delta"])
    cluster.write_configuration()
    cluster.boot()
    cluster.power_off("delta")
    cluster.voteless = {"w1", "delta"}
    with calm(cluster, seconds=0), Remote(cluster) as remote:
        cluster.write_configuration("alpha")
        code, text = remote.config("alpha", "push", "--without", "delta")
        assert code == 0, text
        cluster.wait_voters("alpha", "beta", "gamma")
    cluster.power_on("delta")
    cluster.wait_voters("alpha", "beta", "gamma")
    cluster.power_off("w1")
    cluster.power_off("alpha")
    cluster.wait_up("web", after="alpha")


def test_two_nodes_get_a_share_as_third_vote_and_give_it_up(make, calm, tmp_path):
    cluster = make(nodes=2, witnesses=0, timing="lan", roles=[Role("web", VIP)]).boot()
    alone = cluster.configuration
    with calm(cluster, seconds=0):
        add_witness(cluster, Directory(cluster, tmp_path / "share").section)
        roll_out(cluster)
        cluster.wait_voters("alpha", "beta", "share")
    cluster.wait_for(lambda: cluster.status("beta").json["generation"]["spare"] == 1, "it votes")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    for member in cluster.members.values():
        (member.directory / "failoverd.ini").write_text(alone)
    code, _, text = cluster.command("beta", "reload")
    assert code == 1 and "the new file no longer lists voter share" in text, text
    cluster.write_configuration("alpha")
    cluster.power_on("alpha")
    cluster.wait_voters("alpha", "beta", "share")
    cluster.settle()
    with calm(cluster, seconds=0):
        for name, member in cluster.members.items():
            (member.directory / "failoverd.ini").write_text(alone)
            cluster.must(name, "reload")
        cluster.wait_voters("alpha", "beta")


def test_new_members_that_join_are_no_majority_among_themselves(make, calm):
    """Not after a reboot either, where nobody says --join."""
    cluster = make(nodes=3, witnesses=0, timing="lan", roles=[Role("web", VIP)])
    cluster.unlisted.update(["beta", "gamma"])
    cluster.write_configuration()
    cluster.start("alpha")
    cluster.probe("web").wait_owner(cluster.wait_up("web"))
    cluster.unlisted.clear()
    roll_out(cluster)
    cluster.isolate("alpha")
    with calm(cluster, seconds=2 * cluster.promise):
        cluster.start("beta", "gamma", words=["--join"])
        cluster.wait_for(lambda: cluster.status("beta"), "beta runs")
        assert not (cluster.members["beta"].directory / "state" / "join").exists()
        cluster.power_off("beta")
        cluster.power_on("beta")
    assert all(cluster.status(name).json["generation"]["joining"] for name in ("beta", "gamma"))
    assert not cluster.status("gamma").json["quorum"]["seen"]
    assert "no quorum" in cluster.command("gamma", "what-if", "alpha")[1]
    with calm(cluster, seconds=0):
        cluster.heal()
        cluster.wait_voters("alpha", "beta", "gamma")
