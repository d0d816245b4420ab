# SPDX-License-Identifier: Apache-2.0
"""The system calls of a witness show that its state is on disk before others can rely on it."""

import os
import re
import time
import typing

import pytest

from lab.loopback import DONE, until

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="only root can trace the daemon")

#: Each sync is delayed, so that a vote which does not wait for it arrives well before its end.
SYNC_DELAY_S = 0.15
STORED = ["write", "sync"] * 2
KINDS = {
    "write": r"p?write\w*\(\d+<[^>]*/state/state(\.new)?>.* = \d\d+ ",  # a trial has one byte
    "sync": r"f(data)?sync\(\d+<[^>]*/state/state(\.new)?>\) += 0 ",
    "rename": r'rename\w*\(.*state\.new".* = 0 ',
    "sync directory": r"fsync\(\d+<[^>]*/w1/state>\) += 0 ",
    "send": r"send\w+\(.*AF_INET",
}


class Call(typing.NamedTuple):
    began: float
    ended: float
    kind: str


def start_traced(member):
    # The leak sanitizer does not work in a process that is traced.
    member.start(
        "env",
        f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:detect_leaks=0",
        "strace",
        "-DffyT",
        "-ttt",
        "-o",
        member.path / "trace",
        "-e",
        "trace=/^(p?write|f(data)?sync|rename|send)",
        "-e",
        f"inject=fsync:delay_enter={SYNC_DELAY_S}s",
    )


def calls_of(member):
    calls = []
    for file in member.path.glob("trace.*"):
        for began, text, took in re.findall(r"^(\S+) (.*)<([\d.]+)>$", file.read_text(), re.M):
            calls += [
                Call(float(began), float(began) + float(took), kind)
                for kind, pattern in KINDS.items()
                if re.match(pattern, text)
            ]
    return sorted(calls)


def wait_idle(member):
    """No event says that a member has stored everything, so this waits for a pause."""
    since = time.time()
    until(
        lambda: (
            time.time() - 6 * SYNC_DELAY_S
            > max(since, *(call.ended for call in calls_of(member) if call.kind != "send"))
        ),
        f"{member.name} has ended its writes",
    )


@pytest.mark.ci
def test_a_vote_is_written_and_synced_before_it_counts(cluster):
    """The role is fenced, so votes for it are stored. Without beta, alpha needs the vote of w1."""
    alpha, beta, w1 = cluster.members
    started = cluster.path / "started"
    cluster.config.write_text(
        cluster.config.read_text()
        .replace("[role web]\n", "[role web]\nfence = before-takeover\n")
        .replace("/bin/sleep 1000", f"/bin/sh -c 'date +%s.%N >{started}; exec sleep 1000'")
        + "".join(
            f"[fence {node.name}]\nagent = command\noff = /bin/false\nis_off = /bin/false\n"
            for node in cluster.nodes
        )
    )
    start_traced(w1)
    alpha.start()
    beta.start()
    cluster.owned().settle()
    calls = calls_of(w1)
    sent = next(call.began for call in calls if call.kind == "send")
    before_first_page = [call.kind for call in calls if call.ended <= sent]
    heirs, state = ["sync directory"], ["write", "sync", *STORED, "rename", "sync directory"]
    assert before_first_page[:9] == heirs + state

    wait_idle(w1)
    assert beta.end() == DONE and alpha.end() == DONE
    wait_idle(w1)
    started.write_text("")
    asked = time.time()
    alpha.start()

    elected = float(until(started.read_text, "alpha starts the role"))
    assert [
        call.kind for call in calls_of(w1) if call.kind != "send" and asked <= call.ended <= elected
    ][:4] == STORED
