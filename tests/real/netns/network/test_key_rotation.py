# SPDX-License-Identifier: Apache-2.0
"""The key of an owner is replaced while its cluster runs, and a retired key stays out."""

import re

import pytest

from lab import Role
from lab.remote import UNREACHABLE, Remote

VIP = "10.77.0.100/24"


def keys(cluster, name):
    """The public keys of alpha that this member has in its file."""
    text = (cluster.members[name].directory / "failoverd.ini").read_text()
    section = text[text.index("[node alpha]") :]
    return re.search(r"^key *= *(.*)$", section, re.M).group(1).split(", ")


def copy_and_reload(cluster, *names):
    text = (cluster.members["alpha"].directory / "failoverd.ini").read_text()
    for name in names:
        (cluster.members[name].directory / "failoverd.ini").write_text(text)
        cluster.must(name, "reload")


def rotate(cluster):
    code, out, err = cluster.command("alpha", "key", "rotate")
    return code, out + err


def test_a_key_is_replaced_in_three_steps_and_no_role_moves(make, calm):
    cluster = make(nodes=2, timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.wait_up("web", "alpha")
    cluster.settle()
    cluster.probe("web").wait_owner("alpha")
    (old,) = keys(cluster, "alpha")
    with calm(cluster, seconds=3):
        code, text = rotate(cluster)
        assert code == 0 and "Step 1 of 3" in text
        assert "failoverd config push -- " in text and "scp" not in text
        assert keys(cluster, "alpha")[0] == old
        new = keys(cluster, "alpha")[1]

        copy_and_reload(cluster, "alpha", "beta")
        code, text = rotate(cluster)
        assert code == 1 and "w1 does not know the new key" in text and "beta" not in text
        copy_and_reload(cluster, "w1")
        code, text = rotate(cluster)
        assert code == 0 and "Step 2 of 3" in text, text
        assert keys(cluster, "alpha") == [new]

        copy_and_reload(cluster, "alpha", "w1")
        code, text = rotate(cluster)
        assert code == 1 and "beta still lists the old key" in text and "w1" not in text
        copy_and_reload(cluster, "beta")
        code, text = rotate(cluster)
        assert code == 0 and "Step 3 of 3" in text, text
        cluster.settle()
    assert not list(cluster.members["alpha"].directory.glob("*.key.*"))


@pytest.fixture
def cluster(make):
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web", VIP, resources={"app": {"type": "process", "command": "/usr/bin/sleep 1111"}}
            )
        ],
    ).boot()
    with Remote(cluster) as cluster.remote:
        yield cluster


def file_of(cluster, name):
    return cluster.members[name].directory / "failoverd.ini"


def files(cluster):
    return {file_of(cluster, name).read_text() for name in cluster.members}


def rotate_everywhere(cluster, *words):
    return cluster.remote.config("alpha", "rotate", *words, verb="key")


def secrets(cluster):
    return {
        path.name: path.read_text() for path in cluster.members["alpha"].directory.glob("node.key*")
    }


def fail_once(cluster, member, act, number):
    """The connection to the member breaks at this one of its acts, counted from 1."""

    def before(name, words):
        if (name, words[2]) == (member, act) and cluster.remote.calls.count((name, act)) == number:
            return UNREACHABLE, "", "Connection reset\n"
        return None

    cluster.remote.calls.clear()
    cluster.remote.before = before


def test_one_command_replaces_a_key_and_continues_after_each_interruption(cluster, calm):
    (old,), before, secret = keys(cluster, "alpha"), files(cluster), secrets(cluster)
    epoch = cluster.status("alpha").epoch("web")

    fail_once(cluster, "w1", "receive", 1)
    code, text = rotate_everywhere(cluster)
    assert code == 1 and "w1: not accepted" in text, text
    assert files(cluster) == before and secrets(cluster) == secret

    # In the first push; then, once that is repeated, in the second.
    for switch, step in ((1, "Step 1 of 3"), (2, "Step 2 of 3")):
        fail_once(cluster, "w1", "switch", switch)
        code, text = rotate_everywhere(cluster)
        assert code == 1 and step in text and "Repeat this command" in text, text
        assert len(files(cluster)) == 2
        with calm(cluster, seconds=2):
            cluster.settle()

    code, text = rotate_everywhere(cluster)
    assert code == 0 and "Step 3 of 3" in text, text
    assert len(files(cluster)) == 1 and old not in files(cluster).pop()
    assert list(secrets(cluster)) == ["node.key"] and secrets(cluster) != secret
    cluster.settle()
    assert cluster.status("beta").epoch("web") == epoch


def test_a_rotation_takes_no_edit_along_and_leaves_no_member_behind(cluster):
    before, secret = file_of(cluster, "alpha").read_text(), secrets(cluster)
    file_of(cluster, "alpha").write_text(before.replace("1111", "2222"))
    code, text = rotate_everywhere(cluster)
    assert code == 1 and "has changes that are not in use" in text, text
    assert secrets(cluster) == secret

    file_of(cluster, "alpha").write_text(before)
    code, text = rotate_everywhere(cluster, "--without", "w1")
    assert code == 1 and "w1 does not know the new key" in text, text
    assert secrets(cluster)["node.key"] == secret["node.key"]


def add_second_key(cluster):
    """For w1, in the file of alpha. The texts without it and with it."""
    one, key = file_of(cluster, "alpha").read_text(), cluster.keys["w1"][0]
    two = one.replace(key, f"{key}, {cluster.make_key('w1', 'second.key')}")
    file_of(cluster, "alpha").write_text(two)
    return one, two


def must_config(cluster, name, *words):
    code, text = cluster.remote.config(name, *words)
    assert code == 0, text


def test_neither_a_rollback_nor_a_push_brings_a_retired_key_back(cluster):
    one, two = add_second_key(cluster)
    must_config(cluster, "alpha", "push")
    file_of(cluster, "alpha").write_text(one)
    must_config(cluster, "alpha", "push")

    code, text = cluster.remote.config("beta", "rollback")
    assert code == 1 and "of w1 was retired" in text, text
    beta = cluster.members["beta"]
    code, text = beta.host.run(
        [beta.binary, "config", "rollback", *beta.options("config", "key", "state-dir", "run-dir")]
    )
    assert code == 1 and "of w1 was retired" in text, text
    assert files(cluster) == {one}

    # Taking the refused edit back does not make the members forget the key.
    for _ in range(2):
        file_of(cluster, "beta").write_text(two)
        code, text = cluster.remote.config("beta", "push")
        assert code == 1 and text.count("of w1 was retired") == 3, text
        must_config(cluster, "beta", "rollback")
        assert files(cluster) == {one}

    must_config(cluster, "beta", "rollback", "--force")
    assert files(cluster) == {two}


def test_a_key_that_was_removed_by_hand_is_retired_too(cluster):
    one, two = add_second_key(cluster)
    for text in (two, one):
        file_of(cluster, "alpha").write_text(text)
        copy_and_reload(cluster, *cluster.members)
    file_of(cluster, "alpha").write_text(two)

    code, text = cluster.remote.config("alpha", "push")

    assert code == 1 and "of w1 was retired" in text, text


def test_a_change_that_is_undone_retires_no_key(cluster):
    def push_broken(text):
        file_of(cluster, "alpha").write_text(text.replace("sleep 1111", "sleep never"))
        code, told = cluster.remote.config("alpha", "push")
        assert code == 1 and "the roles are up again" in told, told

    one, two = add_second_key(cluster)
    push_broken(two)
    file_of(cluster, "alpha").write_text(two)
    must_config(cluster, "alpha", "push")
    for now in (one, two):
        must_config(cluster, "alpha", "rollback")
        assert files(cluster) == {now}
    push_broken(one)
    assert files(cluster) == {two}
