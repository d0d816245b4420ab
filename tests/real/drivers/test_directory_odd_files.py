# SPDX-License-Identifier: Apache-2.0
"""One odd file never ends the replication of a directory."""

import os
import subprocess

import pytest
from real.drivers.loopback import give
from real.drivers.test_directory import NEVER, make, pair  # noqa: F401 (a fixture)
from real.drivers.verbs import as_user

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="the files have to be root's")


def shell(node, script, user=None):
    subprocess.run(["sh", "-ec", script], cwd=node.data, check=True, **as_user(user))


def replicates_the_rest(alpha, beta):
    """A new file and a deletion arrive, and the replica confirms them."""
    shell(alpha, "mkdir -p zone; echo 2 >zone/new; rm first", alpha.user)
    beta.catch_up(alpha)
    assert (beta.data / "zone/new").exists() and not (beta.data / "first").exists()
    shell(alpha, "rm -r zone; echo 1 >first", alpha.user)
    beta.catch_up(alpha)
    assert not (beta.data / "zone").exists()


def test_a_file_of_root_on_a_former_primary_is_named(make):
    beta, alpha = pair(make)
    shell(beta, "umask 22; echo 1 >odd")
    beta.run("demote", REASON="move")
    alpha.run("promote")
    beta.follow(alpha)
    replicates_the_rest(alpha, beta)
    assert beta.status()["detail"].startswith("odd has attributes") and "ready" not in beta.status()


@pytest.mark.parametrize(
    "script, name, has_data",
    [
        ("install -m 600 /etc/passwd odd", "odd", True),
        ("install -m 600 /etc/passwd 'a\n\"b\" '$(printf '\\377')", r"""'a\n"b" \udcff'""", True),
        ("mkdir -m 700 odd; echo 1 >odd/inner", "odd", True),
        ("mkdir -m 744 odd; echo 1 >odd/inner", "odd", True),
        ("mkfifo odd", "odd", False),
        ("mknod odd c 1 3", "odd", False),
        ("python3 -c \"import socket; socket.socket(socket.AF_UNIX).bind('odd')\"", "odd", False),
    ],
    ids=["unreadable", "name", "directory", "unsearchable", "pipe", "device", "socket"],
)
def test_a_file_that_cannot_be_sent_is_named_on_both_nodes(make, script, name, has_data):
    alpha, beta = pair(make)
    shell(alpha, script)
    replicates_the_rest(alpha, beta)
    for node in alpha, beta:
        assert node.status()["detail"].startswith(f"{name} is not replicated")
    assert ("ready" in beta.status()) == has_data and "ready" not in alpha.status()
    beta.join(alpha)
    shell(alpha, "rm -rf odd a*")
    beta.catch_up(alpha)
    assert not {"detail", "ready"} & {*alpha.status(), *beta.status()}


def test_a_directory_that_has_become_unreadable_is_not_emptied_on_the_replica(make):
    alpha, beta = pair(make)
    shell(alpha, "mkdir 'o\"d d'; echo 1 >'o\"d d/inner'", alpha.user)
    beta.catch_up(alpha)
    shell(alpha, "chmod 700 o*; chown root o*")
    replicates_the_rest(alpha, beta)
    assert beta.files() == alpha.files()


def test_a_directory_of_root_on_the_replica_is_named(make):
    alpha, beta = pair(make)
    shell(beta, "mkdir -m 700 a-secret; mkdir -m 755 odd; touch a-secret/x odd/extra")
    replicates_the_rest(alpha, beta)
    assert beta.status()["detail"].startswith("a-secret cannot be deleted")
    shell(alpha, "mkdir odd; echo 1 >odd/inner", alpha.user)
    beta.complains("odd/inner is not replicated")
    assert beta.status()["ready"] == "no"


def test_an_attribute_that_the_replica_cannot_store_is_named(make):
    alpha, beta = make("alpha"), make("beta")
    subprocess.run(["mount", "-t", "ramfs", "-o", "mode=777", "none", beta.data], check=True)
    give(beta.data, beta.user)
    alpha.put(first="1", odd="2")
    shell(alpha, "setfattr -n user.colour -v red odd")
    alpha.seed()
    beta.join(alpha)
    replicates_the_rest(alpha, beta)
    assert beta.files()["odd"] == "2" and beta.status()["detail"].startswith("odd has attributes")


def test_odd_names_and_files_that_vanish_are_no_trouble(make):
    alpha, beta = pair(make)
    shell(alpha, "touch -- -x '#a' '*' ' ' $(printf '\\377') '\\#012' " + "n" * 255, alpha.user)
    churn = "while :; do mkdir t; touch t/a t/b v; rm -r t v; done"
    with subprocess.Popen(["sh", "-c", churn], cwd=alpha.data, **as_user(alpha.user)) as writer:
        try:
            replicates_the_rest(alpha, beta)
        finally:
            writer.kill()
    beta.catch_up(alpha)
    assert beta.files() == alpha.files() and "detail" not in beta.status()


def test_a_file_that_the_last_pass_of_a_move_cannot_send_is_kept_and_reported(make):
    alpha, beta = pair(make, interval=NEVER)
    shell(alpha, "umask 77; echo private >odd")
    position = alpha.run("demote", REASON="move")["position"]
    assert beta.status()["position"] == position
    beta.run("promote")
    alpha.run("follow", PRIMARY="beta")
    alpha.reaches("diverged")
    assert alpha.run("rebuild", PRIMARY="beta", MAY_REWIND="yes")["kept"] == "yes"
    assert alpha.aside() == [{"odd": "private\n"}]


def test_a_start_says_how_many_files_it_has_compared(make):
    alpha = make("alpha")
    alpha.put(**{f"f{number}": "" for number in range(1500)})
    alpha.seed()
    alpha.run("stop")
    assert alpha.run("start")["progress"] == "comparing the files: 1000 of 1500"
