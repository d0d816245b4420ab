# SPDX-License-Identifier: Apache-2.0
"""A cluster that runs grows by one command, which pushes the file to its members."""

import re

import pytest

from lab import Role
from lab.remote import UNREACHABLE, Remote

PATIENCE = 90


@pytest.fixture
def cluster(make):
    """gamma is a host with a key, and no member."""
    cluster = make(nodes=3, timing="lan", roles=[Role("web", "10.77.0.100/24")])
    cluster.unlisted.add("gamma")
    cluster.write_configuration()
    file_of(cluster, "gamma").unlink()
    cluster.start("alpha", "beta", "w1")
    cluster.wait_up("web")
    cluster.wait_for(lambda: cluster.status("alpha").heard() >= {"beta", "w1"}, "alpha hears all")
    with Remote(cluster) as cluster.remote:
        yield cluster


def file_of(cluster, name):
    return cluster.members[name].directory / "failoverd.ini"


def invite(cluster):
    """The command on alpha, and the words that it prints for gamma."""
    program = cluster.remote.start("alpha", verb="invite")
    program.is_expected_to_end = True
    cluster.wait_for(
        lambda: "Waiting for the other hosts" in program.text() or not program.is_running(),
        "alpha waits",
        PATIENCE,
    )
    found = re.search(r"failoverd (join \S+ \S+) --start", program.text())
    assert found, program.text()
    return program, found[1].split()


def join(cluster, words):
    gamma = cluster.members["gamma"]
    return gamma.host.run(
        [gamma.binary, *words, "--name", "gamma", *gamma.options("config", "key")]
    )


def test_all_members_hear_an_invited_node_and_its_key_is_retired_with_it(cluster):
    before = file_of(cluster, "alpha").read_text()
    program, words = invite(cluster)
    assert join(cluster, words)[0] == 0
    cluster.start("gamma")

    assert program.wait_end(PATIENCE) == 0 and "scp" not in program.text(), program.text()
    assert len({file_of(cluster, name).read_text() for name in cluster.members}) == 1
    assert "gamma" not in {name for name, _ in cluster.remote.calls}, "it needs no login"
    cluster.settle()

    cluster.end_daemon("gamma")
    file_of(cluster, "gamma").unlink()
    file_of(cluster, "alpha").write_text(before)
    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    code, text = cluster.remote.config("alpha", "rollback", "--without", "gamma")
    assert code == 1 and "of gamma was retired" in text, text
    program, words = invite(cluster)
    code, text = join(cluster, words)
    assert code == 1 and "of gamma was retired" in text, text
    (cluster.members["gamma"].directory / "node.key").unlink()
    code, text = join(cluster, words)
    assert code == 1 and "another host has used this token" in text, text
    program.stop()
    program, words = invite(cluster)
    assert join(cluster, words)[0] == 0
    assert program.wait_end(PATIENCE) == 0, program.text()


def test_no_host_is_invited_while_a_member_cannot_be_reached(cluster):
    before = file_of(cluster, "alpha").read_text()
    cluster.remote.before = lambda name, _: (UNREACHABLE, "", "") if name == "w1" else None

    code, text = cluster.remote.config("alpha", verb="invite")

    assert code == 1 and "w1: not accepted" in text and "failoverd join" not in text, text
    assert file_of(cluster, "alpha").read_text() == before
