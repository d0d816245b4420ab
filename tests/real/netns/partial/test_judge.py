# SPDX-License-Identifier: Apache-2.0
"""The judge of the campaign, on made-up records. Each letter of a story stands for one second."""

import pytest

from lab.served import printed_bound
from lab.visitor import Attempt

from . import judge
from .faults import FAULTS

SERVERS = {"a": "alpha", "b": "beta", ".": None}
SAID = {
    "h": ("healthy", ()),
    "n": ("not-healthy", ("the disk of alpha hangs",)),
    "?": ("not-healthy", ("role db is not up",)),
}
BOUND = 5


def record(client, status="", fault="disk_hung", node="alpha", **others):
    """`client` has the server of each attempt. `status` is what w1 says, and `others` likewise."""
    kind = FAULTS[fault]
    attempts = [Attempt(i, i, i + 0.1, SERVERS[letter]) for i, letter in enumerate(client)]
    views = sorted(
        judge.View(i + 0.5, member, SAID[letter][0], None, SAID[letter][1])
        for member, story in {"w1": status, **others}.items()
        for i, letter in enumerate(story)
    )
    return judge.Record(kind.words, kind.must_escape, node, "alpha", BOUND, 0, attempts, views)


@pytest.mark.parametrize(
    ("client", "status", "fault", "rules"),
    [
        ("aaaaaaaaaa", "hhhhhhhhhh", "disk_hung", []),
        ("a....bbb", "hhhhhhhh", "disk_hung", []),
        ("a......bbb", "hnnnnnnnnn", "disk_hung", ["unserved"]),
        ("a.........", "hhhnnnnnnn", "disk_throttled", []),
        ("a.........", "hhh???????", "disk_throttled", ["unnamed"]),
        ("a.........", "h??????nnn", "disk_throttled", ["unnamed"]),
        ("a.........", "hnnnnnnhnn", "disk_throttled", ["healthy"]),
        ("a.......aaa", "hnnnnnnhhhh", "disk_throttled", []),
        ("a.........", "hhhhhhhhhh", "disk_hung", ["unnamed", "unserved", "healthy"]),
        # Single commits end no outage, and an early success excuses no later one.
        ("a..a..aa..", "??????????", "disk_throttled", ["unnamed"]),
        ("..aaa.......", "nn??????????", "disk_throttled", ["unnamed"]),
        ("....aaa....aaa", "hhhhhhhhhhhhhh", "disk_stalling", []),
    ],
)
def test_outages(client, status, fault, rules):
    found = judge.violations(record(client, status, fault))
    assert [words.partition(":")[0] for words in found] == rules


def test_no_member_may_say_healthy():
    [found] = judge.violations(record("." * 9, "n" * 9, "disk_throttled", beta="h" * 9))
    assert "beta still said healthy" in found


def test_a_fault_of_the_standby_moves_nothing():
    assert judge.violations(record("a..aaa", node="beta")) == []
    assert judge.violations(record("a..bbb", node="beta"))[0].startswith("moved")
    unseen_by_the_client = record("aaaaaa", node="beta")
    unseen_by_the_client.views = [judge.View(1, "w1", "healthy", "beta")]
    assert judge.violations(unseen_by_the_client)[0].startswith("moved")


@pytest.mark.parametrize(
    ("fault", "member", "finding", "fits"),
    [
        ("disk_full", "w1", "alpha: the disk of /srv is full", True),
        ("disk_full", "w1", "beta: the disk of /srv is full", False),
        ("disk_full", "w1", "alpha: the disk of /srv hangs", False),
        ("disk_full", "w1", "beta: /lab/alpha/disk is full", False),
        ("disk_full", "alpha", "a file system of this node is full", True),
        ("disk_full", "beta", "a file system of this node is full", False),
        ("disk_read_only", "w1", "the server of alpha is read-only", False),
        ("memory", "w1", "alpha is unreachable", False),
        ("descriptors", "w1", "alpha: Too many open files", True),
        ("port_dead_in", "w1", "clients cannot reach alpha on eth1", True),
        ("port_dead_in", "w1", "alpha is unreachable", False),
    ],
)
def test_the_words_fit_the_fault_and_the_node(fault, member, finding, fits):
    view = judge.View(1, member, "degraded", None, (finding,))
    assert judge.names_cause(record("", fault=fault), view) == fits


def test_a_fault_ends_when_its_verdict_is_clear():
    quiet = judge.QUIET_S
    assert not judge.is_clear(record("a..bb"))
    assert judge.is_clear(record("a..bbb"))
    assert not judge.is_clear(record("a" * quiet))
    assert judge.is_clear(record("a" * (quiet + 1)))
    assert not judge.is_clear(record("." * (BOUND + judge.OVERTIME_S + 1)))
    assert judge.is_clear(record("." * (BOUND + judge.OVERTIME_S + 2)))
    client, status = "a" * quiet + "..", "n" * (quiet + 2)
    assert judge.is_clear(record(client, status, "disk_throttled"))
    assert not judge.is_clear(record(client, status, "disk_throttled", beta="h"))
    assert not judge.is_clear(record(client, status, "disk_hung"))


@pytest.mark.parametrize(("text", "seconds"), [("96.151 s: 2.751 s for", 96.151), ("1m30s", 90)])
def test_the_bound_is_read_from_check(text, seconds):
    lines = f"role db2 is served again within 1 s\nrole db is served again within {text}\n"
    assert printed_bound(lines, "db") == seconds
    assert printed_bound(lines, "web") is None
