# SPDX-License-Identifier: Apache-2.0
"""Floods that last, of datagrams that pass every cheap check, in the names of members.

FAILOVERD_FLOOD_SECONDS is how long each goes on: 10 seconds, if it is not set. Each test
prints the rate that it reached. The rate depends on the machine, so no test asserts it.
"""

import json
import os
from pathlib import Path

import pytest

from lab import Role, boottime
from lab.capture import PORT, one_datagram
from lab.paths import tool

VIP = "10.77.0.100/24"
ATTACKER_INDEX = 66
RATE, SIGNED_RATE = 100_000, 10_000
SECONDS = int(os.environ.get("FAILOVERD_FLOOD_SECONDS", "10"))
#: So much more is offered: a sender that was kept waiting does not make all of it up.
SURPLUS = 1.05


@pytest.fixture
def attacked(make, request):
    """A cluster, and a machine beside it that is no member."""
    cluster = make(timing=request.param, roles=[Role("web", VIP)]).boot()
    attacker = cluster.lab.host("attacker")
    cluster.switch.connect(attacker, ATTACKER_INDEX)
    return cluster, attacker


def udp(pid):
    """What the kernel has counted on the host of this process."""
    names, numbers = (
        line.split()[1:]
        for line in Path(f"/proc/{pid}/net/snmp").read_text().splitlines()
        if line.startswith("Udp:")
    )
    return dict(zip(names, map(int, numbers)))


def arrived(pid):
    """Datagrams that were read there, or dropped from the full queue of a socket."""
    counted = udp(pid)
    return counted["InDatagrams"] + counted["RcvbufErrors"]


@pytest.fixture
def reached(request, capsys):
    """`reached(ASIDE, what=RATE...)` prints the rates."""

    def show(aside, **rates):
        told = ", ".join(f"{rate:.0f} a second {what}" for what, rate in rates.items())
        with capsys.disabled():
            print(f"\n{request.node.name}, {SECONDS} s: {told}; {aside}")

    return show


@pytest.mark.alone
@pytest.mark.parametrize(
    "sources, target",
    [
        pytest.param(("beta",), "alpha", id="one", marks=pytest.mark.long),
        pytest.param(("beta", "w1"), "alpha", id="all"),
        pytest.param(("alpha", "beta"), "w1", id="all-at-the-witness", marks=pytest.mark.long),
    ],
)
@pytest.mark.parametrize("attacked", ["lan", "fast"], indirect=True)
def test_a_flood_in_the_names_of_members_ends_no_lease(attacked, calm, reached, sources, target):
    """Fault 60: with the right start, cluster and address, and wrong tags, all at one member. Its
    own address is left out: the kernel drops what comes in with that."""
    cluster, attacker = attacked
    address = {name: cluster.switch.ports[name][0].ipv4 for name in cluster.members}
    page, worker = one_datagram(cluster, "beta", target), cluster.members[target].daemon.worker
    since, before = boottime(), arrived(worker)
    with calm(cluster, seconds=1, loss=cluster.lease):
        program = attacker.start(
            "flood",
            [
                tool("flood"),
                int(RATE * SURPLUS),
                SECONDS,
                f"segments:{page}",
                ",".join(address[name] for name in sources),
                f"{address[target]}:{PORT}",
            ],
        )
        program.is_expected_to_end = True
        program.wait_end(SECONDS * 10)
        end, after = boottime(), arrived(worker)
    usual = (arrived(worker) - after) / (boottime() - end)  # of clients and members
    count = after - before - usual * (end - since)
    flood, refused = json.loads(program.text()), cluster.status(target).refused("bad-tag")
    reached(
        f"{target} has checked and refused {refused}",
        sent=flood["per_second"],
        arrived=count / flood["seconds"],
    )
    assert refused > 0
    assert cluster.said_anywhere("lease expired", since) == []
    cluster.wait_log(target, "datagrams from beta refused: bad-tag (", timeout=30)


def flood_the_owner_alone(cluster, processors):
    """In life each has a host. Here thief and three victims, all with real-time priority, would
    keep each other from two processors for longer than a short lease. So the owner gets the flood
    and a processor, and the thief what the voters leave of another."""
    os.sched_setaffinity(cluster.members["alpha"].daemon.worker, processors[:1])
    for name in "beta", "w1":
        os.sched_setaffinity(cluster.members[name].daemon.worker, processors[-1:])
        address = cluster.switch.ports[name][0].ipv4
        cluster.inside("gamma", ["ip", "route", "add", "blackhole", address])
    cluster.give_key_to_thief("gamma", "seeks", int(SIGNED_RATE * SURPLUS), THIEF_YIELDS="yes")
    os.sched_setaffinity(cluster.members["gamma"].daemon.wait_both()[1], processors[-1:])


@pytest.mark.alone
@pytest.mark.parametrize("timing", ["lan", "fast"])
def test_a_member_that_floods_ends_no_lease_of_others(make, calm, reached, timing):
    """Fault 60: with its own key, and each page asks for another vote: none is a renewal, so
    each that is let in costs a node a signature."""
    cluster = make(nodes=3, timing=timing, roles=[Role("web", VIP, nodes=["alpha", "beta"])]).boot()
    since = boottime()
    with calm(cluster, seconds=SECONDS, loss=cluster.lease):
        processors = sorted(os.sched_getaffinity(0))
        if timing == "fast" and len(processors) < len(cluster.members):
            flood_the_owner_alone(cluster, processors)
            victims = 1
        else:
            cluster.give_key_to_thief("gamma", "seeks", int(SIGNED_RATE * SURPLUS))
            victims = len(cluster.members) - 1
        cluster.wait_log("alpha", "gamma changes what it reports all the time")
        thief = cluster.members["gamma"].daemon.wait_both()[1]
        begin, before = boottime(), udp(thief)["OutDatagrams"]
    sent = (udp(thief)["OutDatagrams"] - before) / victims / (boottime() - begin)
    refused = cluster.status("alpha").refused("too-many")
    reached(f"to each of {victims}; alpha has refused {refused} as too many", sent=sent)
    assert refused > 0
    for name in ("alpha", "beta", "w1"):
        assert [
            line for line in cluster.said_anywhere("lease expired", since) if line.startswith(name)
        ] == []
        # What it may cause at once, and then one line a second.
        assert len(cluster.members[name].daemon.said("gamma", since)) < 300 + 2 * SECONDS
    cluster.wait_log("alpha", "datagrams from gamma refused: too-many (", timeout=30)
