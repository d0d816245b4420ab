# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench clients` measures: how long a client that waits on a TCP connection is
without its next answer when the address moves, with failoverd and with keepalived.

The servers run on both nodes all the time. Each time counts from the address's last answer to a
prober, as the outage of the address does.
"""

import glob

from contenders import ADDRESS, Failoverd, Keepalived, must
from measure import Row, median_and_worst
from peers import CLIENT_INDEX, TAKEOVER_S, asking, hand_over, lose_power, pass_time

from lab import Lab, boottime
from lab.clients import TCP_PORT, hold, serve, waiting

RUNS = 10
#: Of keepalived, whose clients are never told.
PEER_RUNS = 2
#: A client that has no answer by then counts with this time.
PATIENCE_S = 10
#: For the standby to learn of the connections.
LEARNING_S = {1: 0.5, 10_000: 3}
CLIENTS = {
    "raw TCP": ("raw", ADDRESS, TCP_PORT),
    "HTTP keep-alive": ("http", ADDRESS, 80),
    "psql": ("psql", ADDRESS, 5432),
    "raw TCP, plain connect": ("raw", ADDRESS, TCP_PORT, "plain"),
}
#: How much later than the address a client may be back, in milliseconds.
FAULTS = {"planned move": (hand_over, 20), "power cut": (lose_power, 50)}
#: Nothing of it outlasts a power cut, not even shared memory.
POSTGRESQL = """
mount -t tmpfs tmpfs /var/tmp; cd /var/tmp
run="unshare --ipc setpriv --reuid nobody --regid nogroup --clear-groups $1"
$run/initdb --no-sync -U postgres -A trust data
echo 'host all all all trust' >>data/pg_hba.conf
echo 'dynamic_shared_memory_type = mmap' >>data/postgresql.conf
$run/pg_ctl -w -D data -l data/log -o "-h '*' -k /var/tmp -c cluster_name=$2" start
psql -XU postgres -h /var/tmp -c 'select 1'     # the first session fills caches
"""


def start_postgresql(host):
    must(host, POSTGRESQL, max(glob.glob("/usr/lib/postgresql/*/bin")), host.name)


def equip(nodes, served):
    """Starts the servers on the nodes that have booted since."""
    for host in map(nodes.host, ("alpha", "beta")):
        if host not in served:
            served.append(host)
            serve(host)
            serve(host, 80)
            start_postgresql(host)


def meet(nodes, client, fault, start, count=1):
    """When the address fell silent, when it answered again, and the clients that `start` gave."""
    nodes.wait_ready()
    with asking(client, nodes.switch) as prober:
        owner = prober.owner
        other = "beta" if owner == "alpha" else "alpha"
        programs = start()
        pass_time(nodes.lab, LEARNING_S[count])
        since = boottime()
        end = fault(nodes, owner, other, lambda: prober.wait_owner(other, TAKEOVER_S))
        nodes.lab.wait_for(
            lambda: (
                boottime() > since + PATIENCE_S
                or all(program.events("answered" if count == 1 else "told") for program in programs)
            ),
            2 * PATIENCE_S,
            "the clients are back",
        )
        outage = next(o for o in prober.outages(since) if o["after"] == other)
    for program in programs:
        program.stop()
    end()
    return outage["start"], outage["end"], programs


def back_ms(program, silent_at):
    answers = program.events("answered")
    return 1000 * (answers[0]["t"] - silent_at if answers else PATIENCE_S)


def measure_waiting(title, make, runs, is_bound):
    rows, served = [], []
    with Lab(is_in_memory=True) as lab:
        nodes, client = make(lab), lab.host("client")
        nodes.switch.connect(client, CLIENT_INDEX)
        start_postgresql(client)
        for name, (fault, margin) in FAULTS.items():
            outages, times = [], {kind: [] for kind in CLIENTS}
            for _ in range(runs):
                equip(nodes, served)
                silent_at, up_at, programs = meet(
                    nodes,
                    client,
                    fault,
                    lambda: [waiting(client, "ask", *words) for words in CLIENTS.values()],
                )
                outages.append(1000 * (up_at - silent_at))
                for kind, program in zip(CLIENTS, programs):
                    times[kind].append(back_ms(program, silent_at))
            rows += median_and_worst(f"{title}, {name}: the address", outages, "ms")
            bounds = [round(row.value + margin, 1) for row in rows[-2:]]
            for kind, values in times.items():
                rows += median_and_worst(
                    f"{title}, {name}: {kind}",
                    values,
                    "ms",
                    *(bounds if is_bound and "plain" not in kind else ()),
                )
        nodes.verify()
    return rows


def measure_crowd(runs):
    """A move tells clients from the beginning of the outage, a takeover from its end."""
    rows, served = [], []
    with Lab(is_in_memory=True) as lab:
        nodes, client = Failoverd(lab, "fast", tickle="yes"), lab.host("client")
        nodes.switch.connect(client, CLIENT_INDEX)
        expired = 0
        for name, (fault, _) in FAULTS.items():
            times = []
            for _ in range(runs):
                equip(nodes, served)
                since = boottime()
                silent_at, up_at, (program,) = meet(
                    nodes, client, fault, lambda: [hold(client, ADDRESS, 10_000)], 10_000
                )
                told = program.events("told")
                times.append(
                    1000
                    * (
                        told[0]["t"] - (silent_at if fault is hand_over else up_at)
                        if told
                        else PATIENCE_S
                    )
                )
                expired += len(nodes.cluster.said_anywhere("lease expired", since))
            rows += median_and_worst(f"10,000 connections, {name}: all told", times, "ms", 200, 200)
        nodes.verify()
    return [*rows, Row("10,000 connections: ended leases", expired, "", 0)]


def measure_clients(options):
    runs = options.runs or RUNS
    return [
        *measure_waiting("failoverd", lambda lab: Failoverd(lab, "fast", tickle="yes"), runs, True),
        *measure_waiting("keepalived", lambda lab: Keepalived(lab, advert_s=0.1), PEER_RUNS, False),
        *measure_crowd((runs + 1) // 2),
    ]
