# SPDX-License-Identifier: Apache-2.0
"""A command tells the truth if a process exits as soon as it is started, or the worker dies."""

import fcntl
import os
import signal
import subprocess

import pytest

from daemon.tools.test_edits import Hosts, role, said
from lab.loopback import BINARY, DONE, PATIENCE, REFUSED, USER, until

FOLLOWER = "[role report]\nwith = web\nresources = job\n[resource job]\ntype = process\n"


@pytest.fixture(name="hosts")
def make_hosts(cluster):
    """The role report follows web. A file RESOURCE.NODE makes a program fail on that node, after
    the delay in the file. Each program needs a moment to stop."""
    hosts = Hosts(cluster)
    broken = f"{cluster.path}/$FAILOVERD_RESOURCE.$FAILOVERD_NODE"
    hosts.script(
        "app",
        f"echo $$ >>{cluster.path}/starts\n"
        f"if [ -e {broken} ]; then sleep $(cat {broken}); exit 7; fi\n"
        f"trap 'flock {cluster.path}/stopping true; exit' TERM\n/bin/sleep 1000 & wait",
    )
    follower = f"{FOLLOWER}{USER}command = {hosts.app} job\n[resource app]"
    hosts.start(("[resource app]", follower))
    until(lambda: role(hosts.alpha, "report")["phase"] == "up", "the follower is up")
    return hosts


def break_on(hosts, resource, node, after_s=0):
    (hosts.cluster.path / f"{resource}.{node}").write_text(str(after_s))


def assert_names_failure(done, resource, node):
    text = said(done, REFUSED)
    assert f" on {node}" in text and f"resource {resource}" in text and "status 7" in text, text


@pytest.mark.parametrize("resource", ["app", "job"])
def test_a_move(hosts, resource):
    break_on(hosts, resource, "beta")
    assert_names_failure(hosts.alpha.ask("move", "web", "beta", "--wait"), resource, "beta")


@pytest.mark.parametrize("resource", ["app", "job"])
def test_a_restart(hosts, resource):
    break_on(hosts, resource, "alpha")
    assert_names_failure(hosts.beta.ask("restart", "web"), resource, "alpha")


def test_a_start(hosts):
    said(hosts.alpha.ask("stop", "web", "--wait"))
    break_on(hosts, "app", "alpha")
    assert_names_failure(hosts.alpha.ask("start", "web", "--wait"), "app", "alpha")


def test_the_start_of_a_follower_names_its_stopped_leader(hosts):
    said(hosts.alpha.ask("stop", "web", "--wait"))
    done = hosts.alpha.ask("start", "report", "--wait", "--timeout", "1s")
    assert "must run with a role that is stopped" in said(done, REFUSED)


def test_a_rehearsal(hosts):
    break_on(hosts, "job", "beta", after_s=2)
    assert_names_failure(hosts.alpha.ask("rehearse", "web"), "job", "beta")


@pytest.mark.parametrize("resource, after_s", [("app", 0), ("app", 2), ("job", 0)])
def test_a_drain_is_undone(hosts, resource, after_s):
    break_on(hosts, resource, "beta", after_s)
    assert_names_failure(hosts.alpha.ask("drain", "alpha"), resource, "beta")
    assert not any(member["paused"] for member in hosts.alpha.status()["members"])
    until(lambda: role(hosts.alpha, "web")["owner"] == "alpha", "the role is back")


@pytest.mark.parametrize("words", ["drain alpha", "move web beta --wait"])
def test_a_command_outlasts_the_local_worker(hosts, words):
    w1 = hosts.cluster.w1
    with open(hosts.cluster.path / "stopping", "w", encoding="utf-8") as stopping:
        fcntl.flock(stopping, fcntl.LOCK_EX)
        command = subprocess.Popen(
            [BINARY, *words.split(), "--run-dir", w1.places["run-dir"]],
            stdout=subprocess.PIPE,
            text=True,
        )
        assert any("stopping on alpha" in line for line in command.stdout)
        os.kill(w1.worker, signal.SIGKILL)
    command.communicate(timeout=PATIENCE)
    assert command.returncode == DONE
    assert role(w1, "web")["owner"] == "beta"
