# SPDX-License-Identifier: Apache-2.0
"""Real daemons on the loopback interface: how they start and end, and what they remember."""

import os
import pathlib
import re
import signal
import socket
import subprocess
import sys

import pytest

from lab.daemon import starter_of
from lab.loopback import BINARY, DONE, REFUSED, runs, until
from lab.state_file import damage_slots


def test_a_second_daemon_on_the_same_run_directory_is_refused(cluster):
    alpha = cluster.alpha.start().ready()
    result = alpha.command("run", *alpha.options())
    assert result.returncode == REFUSED
    assert f"failoverd is already running: process {alpha.process.pid} " in result.stderr
    assert alpha.status()["self"] == "alpha"


def test_a_port_that_is_taken_is_refused(cluster):
    port = int(re.search(r"port = (\d+)", cluster.config.read_text())[1])
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as taken:
        taken.bind(("127.0.0.1", port))
        result = cluster.alpha.command("run", *cluster.alpha.options())
    assert result.returncode == REFUSED and "in use by another process" in result.stderr


THIEF = """import os, socket, sys
if os.geteuid() == 0:
    os.setuid(65534)
thief = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
thief.setsockopt(socket.SOL_SOCKET, int(sys.argv[1]), 1)
thief.bind(("127.0.0.1", int(sys.argv[2])))
"""


@pytest.mark.parametrize(
    "option",
    [
        socket.SO_REUSEADDR,
        pytest.param(
            socket.SO_REUSEPORT,
            marks=pytest.mark.skipif(
                os.geteuid() != 0, reason="only root can try it as another user"
            ),
        ),
    ],
)
def test_no_other_user_can_bind_the_port_beside_the_daemon(cluster, option):
    cluster.alpha.start().ready()
    port = re.search(r"port = (\d+)", cluster.config.read_text())[1]
    done = subprocess.run(
        [sys.executable, "-c", THIEF, str(option), port],
        check=False,
        capture_output=True,
        text=True,
        timeout=60,
    )
    assert "Address already in use" in done.stderr, done.stderr


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGINT])
def test_a_signal_hands_the_role_over_and_ends_with_0(cluster, number):
    cluster.start().owned("alpha")
    pid = cluster.alpha.status()["resources"][0]["pid"]
    assert cluster.alpha.end(number) == DONE
    assert not runs(pid)
    assert not (cluster.alpha.path / "run" / "control.sock").exists()
    cluster.owned("beta")


def test_a_second_signal_releases_by_force_what_does_not_want_to_stop(cluster):
    cluster.config.write_text(
        cluster.config.read_text().replace(
            "command = /bin/sleep 1000",
            "command = /bin/sh -c 'trap : TERM INT; while true; do sleep 1000; done'\n"
            "stop_timeout = 1h",
        )
    )
    alpha = cluster.start().owned("alpha").alpha
    pid = alpha.status()["resources"][0]["pid"]
    alpha.process.send_signal(signal.SIGTERM)
    until(lambda: "shutting down:" in alpha.log, "alpha begins to leave")
    assert runs(pid) and alpha.process.poll() is None
    assert alpha.end(signal.SIGTERM) == DONE
    assert "web: forcing release" in alpha.log and not runs(pid)
    cluster.owned("beta")
    cluster.beta.process.send_signal(signal.SIGTERM)  # it does not want to stop there either
    until(lambda: "shutting down:" in cluster.beta.log, "beta begins to leave")


@pytest.mark.ci
def test_a_daemon_without_memory_ends_its_leftovers_and_gets_the_role_back_or_another(cluster):
    cluster.start().owned("alpha")
    pid = cluster.alpha.status()["resources"][0]["pid"]
    cluster.alpha.kill()
    assert runs(pid)
    (cluster.alpha.path / "run" / "memory").unlink()
    cluster.alpha.start().ready()
    assert not runs(pid)
    cluster.owned()


def test_each_start_is_a_new_incarnation(cluster):
    incarnations = []
    for _ in range(3):
        cluster.alpha.start().ready()
        incarnations.append(cluster.alpha.status()["incarnation"])
        cluster.alpha.end()
    assert incarnations == [1, 2, 3]


def damage_cut(path):
    path.write_bytes(path.read_bytes()[:50])


def damage_flip(path):
    damage_slots(path, 0, 1)


def damage_empty(path):
    path.write_bytes(b"")


def damage_remove(path):
    path.unlink()


@pytest.mark.parametrize("damage", [damage_cut, damage_flip, damage_empty, damage_remove])
def test_damaged_state_is_told_and_learned_again(cluster, damage):
    """Fault 24: the state is damaged."""
    cluster.start().owned("alpha")
    cluster.alpha.end()
    damage(cluster.alpha.state)
    cluster.alpha.start().ready()
    assert "the state file cannot be used" in cluster.alpha.log
    until(lambda: not cluster.alpha.status()["relearning"], "alpha has learned again")
    assert (cluster.alpha.state.parent / "state.damaged").exists() == (damage != damage_remove)
    until(lambda: cluster.beta.status()["members"][0]["state"] == "up", "alpha is no replay")


@pytest.mark.parametrize("slot", [0, 1])
def test_one_damaged_slot_costs_no_vote(cluster, slot):
    cluster.start().owned("alpha")
    cluster.alpha.end()
    damage_slots(cluster.alpha.state, slot)
    cluster.alpha.start().ready()
    assert not cluster.alpha.status()["relearning"]
    until(
        lambda: "one of the state file's two slots is damaged" in cluster.alpha.log, "it is logged"
    )


def test_the_state_of_another_member_is_refused(cluster):
    cluster.beta.start().ready()
    cluster.beta.end()
    cluster.alpha.state.parent.mkdir()
    cluster.alpha.state.write_bytes(cluster.beta.state.read_bytes())
    result = cluster.alpha.command("run", *cluster.alpha.options())
    assert result.returncode == REFUSED and "the state of another member" in result.stderr


@pytest.mark.skipif(
    b"__asan_init" in pathlib.Path(BINARY).read_bytes(),
    reason="the address sanitizer needs memory of its own",
)
def test_the_daemon_needs_little_memory(cluster):
    cluster.start().owned("alpha")
    total = 0
    for pid in (cluster.alpha.process.pid, cluster.alpha.worker, starter_of(cluster.alpha.worker)):
        # What they share counts once.
        text = pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text()
        total += int(re.search(r"^Pss:\s+(\d+) kB", text, re.M)[1])
    assert total < 8 * 1024
