# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench peers` measures: how long a client is without an answer, and for how long two
nodes answer it, when failoverd and other failover daemons meet the same faults on the same network.
Knows nothing of their settings, which are in contenders.py.
"""

import contextlib
import json
import statistics
import subprocess
import time

from contenders import ADDRESS, Failoverd, Keepalived, Pacemaker, Ucarp
from faults import REPEATS
from measure import Row

from lab import SHORTEST_MS, Lab, Prober, boottime, paths

RUNS = 10
PROBE_US = 200
#: The prober asks everyone on the network in each fifth period.
QUESTION_MS = 5 * PROBE_US / 1000
CLIENT_INDEX = 200
TAKEOVER_S = 30
#: Long enough for each of them to take over, and to see that two answer.
FAULT_S = 6
#: After a takeover, for what may still come of it.
AFTER_S = 0.3

CUT = """table bridge lab
delete table bridge lab
table bridge lab {{
chain cut {{
type filter hook forward priority 0;
iifname {{ {owner} }} oifname {{ {others} }} drop
iifname {{ {others} }} oifname {{ {owner} }} drop
}}
}}
"""
#: Not by this process, which is late while it reads what the prober has to tell of two owners.
HEAL_AFTER = 'nft -f -; sleep "$1"; nft delete table bridge lab'

#: Row of scripts/bench: (its name in the table, how the two nodes are made)
PEERS = {
    "failoverd-ultra": ("failoverd ultra", lambda lab: Failoverd(lab, "ultra")),
    "failoverd-fast": ("failoverd fast", lambda lab: Failoverd(lab, "fast")),
    "failoverd-lan": ("failoverd lan", lambda lab: Failoverd(lab, "lan")),
    "keepalived-10ms": ("keepalived 0.01 s", lambda lab: Keepalived(lab, advert_s=0.01)),
    "keepalived-100ms": ("keepalived 0.1 s", lambda lab: Keepalived(lab, advert_s=0.1)),
    "ucarp": ("ucarp 1 s", lambda lab: Ucarp(lab, advbase=1, deadratio=1)),
    "pacemaker-130ms": ("pacemaker, token 130 ms", lambda lab: Pacemaker(lab, token_ms=130)),
    "pacemaker-1s": ("pacemaker, token 1 s", lambda lab: Pacemaker(lab, token_ms=1000)),
}


class Comparison(Row):
    """How one of them met one fault: [(silence, how long two answered)] in milliseconds."""

    def __init__(self, name, found, repeated):
        silences = [silence for silence, _ in found]
        super().__init__(
            name,
            statistics.median(silences),
            "ms",
            None,
            {
                "runs": len(found),
                "least_ms": min(silences),
                "worst_ms": max(silences),
                "two_answered_ms": max(both for _, both in found),
                "repeated": repeated,
            },
        )

    def as_text(self):
        found = self.details
        return (
            f"{self.name:<44} {found['least_ms']:>8.1f} {self.value:>8.1f} "
            f"{found['worst_ms']:>8.1f} ms  two answered: {found['two_answered_ms']:.0f} ms"
        )


def lose_power(nodes, owner, _other, wait_taker):
    nodes.power_off(owner)
    wait_taker()
    return lambda: nodes.power_on(owner)


def hand_over(nodes, owner, other, wait_taker):
    nodes.move(owner, other)
    wait_taker()
    return lambda: None


def isolate(nodes, owner, _other, _wait_taker):
    """At the switch, from the other members only: the client still reaches all of them."""
    switch = nodes.switch
    ports = {name: f'"{ports[0].name}"' for name, ports in switch.ports.items() if name != "client"}
    switch.host.plumb(
        ["sh", "-ec", HEAL_AFTER, "sh", str(FAULT_S)],
        CUT.format(owner=ports.pop(owner), others=", ".join(ports.values())),
    )
    return lambda: None


def strike_daemon(method):
    """The machine and its network go on. Afterwards it is rebooted."""

    def begin(nodes, owner, _other, _wait_taker):
        def boot():
            nodes.power_off(owner)
            nodes.power_on(owner)

        getattr(nodes, method)(owner)
        pass_time(nodes.lab, FAULT_S)
        return boot

    return begin


FAULTS = {
    "owner without power": lose_power,
    "planned move": hand_over,
    "owner isolated": isolate,
    "daemon shut down": strike_daemon("shut_down"),
    "worker killed": strike_daemon("kill_worker"),
    "daemon killed": strike_daemon("kill_all"),
    "daemon stopped": strike_daemon("stop_all"),
}


def pass_time(lab, seconds):
    end = boottime() + seconds
    lab.wait_for(lambda: boottime() >= end, seconds + 5, "the end")


@contextlib.contextmanager
def asking(client, switch):
    """A prober for one fault alone: two owners give it much to tell."""
    prober = Prober(client, ADDRESS, switch, period_us=PROBE_US)
    try:
        prober.wait_owner(timeout=TAKEOVER_S)
        yield prober
    finally:
        prober.program.stop()


@contextlib.contextmanager
def watching_stalls():
    """Afterwards the list has (start, end) of each time in which a processor stood still."""
    stalls = []
    with subprocess.Popen(
        [paths.tool("stalls")], stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as tool:
        yield stalls
        for stall in map(json.loads, tool.communicate()[0].splitlines()):
            end = stall["t"] - time.time() + boottime()
            stalls.append((end - stall["ms"] / 1000, end))


def meet(nodes, client, fault):
    """(longest silence, how long two answered) in milliseconds, and whether the machine stalled
    during the takeover. Other silences in a stall do not count."""
    nodes.wait_ready()
    with asking(client, nodes.switch) as prober, watching_stalls() as stalls:
        owner = prober.owner
        other = "beta" if owner == "alpha" else "alpha"
        since = boottime()
        end = fault(nodes, owner, other, lambda: prober.wait_owner(other, TAKEOVER_S))
        pass_time(nodes.lab, AFTER_S)
        prober.wait_owner(timeout=TAKEOVER_S)  # a silence is told of when it is over
        outages = prober.outages(since)
        both = len(prober.program.events("dual")) * QUESTION_MS
    end()
    stalled = [o for o in outages if any(o["start"] < to and at < o["end"] for at, to in stalls)]
    takeover = next((o for o in outages if o["before"] != o["after"]), None)
    # One too short to be told of counts as the longest of those.
    silence = max(
        [o["ms"] for o in outages if o is takeover or o not in stalled],
        default=SHORTEST_MS * PROBE_US / 1000,
    )
    return (silence, both), takeover in stalled


def meet_often(nodes, client, fault, runs):
    found, repeated = [], 0
    while len(found) < runs:
        figures, has_stalled = meet(nodes, client, fault)
        if has_stalled and repeated < REPEATS * runs:
            repeated += 1
        else:
            found.append(figures)
    return found, repeated


def measure_peer(name, options):
    title, make = PEERS[name]
    with Lab(is_in_memory=True) as lab:
        nodes = make(lab)
        client = lab.host("client")
        nodes.switch.connect(client, CLIENT_INDEX)
        found = {
            fault: meet_often(nodes, client, begin, options.runs or RUNS)
            for fault, begin in FAULTS.items()
        }
        nodes.verify()
    return [Comparison(f"{title}: {fault}", *runs) for fault, runs in found.items()]


PEER_MEASUREMENTS = {
    name: (lambda options, name=name: measure_peer(name, options)) for name in PEERS
}
