# SPDX-License-Identifier: Apache-2.0
"""The verb `watch` of the control socket: a status document for each change, and now and then."""

import contextlib
import json
import os
import select
import signal
import socket

import pytest

from lab.loopback import LEASE_MS, USER, until

WATCH = b'{"verb":"watch"}\n'
#: Half of the lease of the cluster.
REPEATED = LEASE_MS / 2000


def watching(member):
    """The status documents, as they come."""
    client = member.connect()
    client.sendall(WATCH)
    with contextlib.closing(client), client.makefile("rb") as lines:
        for line in lines:
            yield json.loads(line)


def test_a_change_is_told_at_once_and_silence_is_broken(cluster):
    cluster.start().owned("alpha")
    documents = watching(cluster.beta)
    first = next(documents)
    assert first["self"] == "beta" and first["roles"][0]["owner"] == "alpha"
    before = next(documents)
    assert 0 < before["clock_ms"] - first["clock_ms"] < 10 * REPEATED * 1000
    assert cluster.beta.ask("move", "web", "beta").returncode == 0
    owned = next(d for d in documents if d["roles"][0]["owner"] == "beta")
    assert owned["clock_ms"] >= before["clock_ms"]
    gaps = [next(documents)["clock_ms"] for _ in range(4)]
    # A tenth of a second between two, whatever happens; less is what the clock rounds.
    assert all(b - a >= 99 for a, b in zip(gaps, gaps[1:])), gaps


def test_a_client_that_does_not_read_is_dropped_and_delays_nobody(cluster):
    alpha = cluster.alpha.start().ready()
    deaf = alpha.connect()
    deaf.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
    for _ in range(200):  # more than the system keeps for it
        deaf.sendall(WATCH)
    poll = select.poll()
    poll.register(deaf, 0)  # tells only that the other end is closed
    documents = watching(alpha)
    assert next(documents) and not poll.poll(0)
    clocks = [
        document["clock_ms"]
        for document, _ in zip(documents, iter(lambda: bool(poll.poll(0)), True))
    ]
    assert len(clocks) > 3 and max(b - a for a, b in zip(clocks, clocks[1:])) < 3000 * REPEATED


@pytest.mark.ci
def test_watchers_leave_room_for_commands(cluster):
    alpha = cluster.alpha.start().ready()
    several = [watching(alpha) for _ in range(9)]
    answers = [next(documents) for documents in several]
    assert [answer.get("ok") for answer in answers] == [None] * 8 + [False]
    assert answers[8]["error"] == "too many clients are watching the status; try again later"
    assert alpha.status()["self"] == "alpha"
    several[0].close()
    until(lambda: "self" in next(watching(alpha)), "there is room again")


def test_a_change_of_a_resource_does_not_wait_for_the_repetition(cluster):
    """On the witness nothing but the report of that resource changes. The times are the daemon's
    own, and without a change it repeats the document once a second."""
    cluster.config.write_text(
        cluster.configuration.replace("resources = app", "resources = app, extra")
        + "[resource extra]\ntype = process\ncommand = /bin/sleep 1000\ncritical = no\n"
        + f"restart = none\n{USER}"
    )
    cluster.start().owned("alpha")

    def extra(document):
        return document["roles"][0]["resources"][1]

    documents = watching(cluster.w1)
    before = next(documents)
    for document in documents:  # until one is a repetition
        is_repeated, before = document["clock_ms"] - before["clock_ms"] > 900, document
        if is_repeated and extra(document)["state"] == "up":
            break
    os.kill(cluster.alpha.status()["resources"][1]["pid"], signal.SIGKILL)
    changed = next(d for d in documents if extra(d)["state"] != "up")
    assert changed["clock_ms"] - before["clock_ms"] < 900
