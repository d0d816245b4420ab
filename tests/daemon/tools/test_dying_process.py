# SPDX-License-Identifier: Apache-2.0
"""A command does not report success for a process that exits as soon as it is started."""

import pytest

from daemon.tools.test_edits import Hosts, role, said
from lab.loopback import REFUSED, until


@pytest.fixture(name="hosts")
def make_hosts(cluster):
    """The program fails on each node whose name is that of a file, after the delay in that file."""
    hosts = Hosts(cluster)
    broken = f"{cluster.path}/$FAILOVERD_NODE.broken"
    hosts.script(
        "app",
        f"echo $$ >>{cluster.path}/starts\n"
        f"if [ -e {broken} ]; then sleep $(cat {broken}); exit 7; fi\nexec /bin/sleep 1000",
    )
    return hosts.start()


def break_on(hosts, node, after_s=0):
    (hosts.cluster.path / f"{node}.broken").write_text(str(after_s))


def assert_names_failure(done, node):
    text = said(done, REFUSED)
    assert f" on {node}" in text and "resource app" in text and "status 7" in text, text


def test_a_move(hosts):
    break_on(hosts, "beta")
    assert_names_failure(hosts.alpha.ask("move", "web", "beta", "--wait"), "beta")


def test_a_restart(hosts):
    break_on(hosts, "alpha")
    assert_names_failure(hosts.beta.ask("restart", "web"), "alpha")


def test_a_start(hosts):
    said(hosts.alpha.ask("stop", "web", "--wait"))
    break_on(hosts, "alpha")
    assert_names_failure(hosts.alpha.ask("start", "web", "--wait"), "alpha")


@pytest.mark.parametrize("after_s", [0, 2])
def test_a_drain_is_undone(hosts, after_s):
    break_on(hosts, "beta", after_s)
    assert_names_failure(hosts.alpha.ask("drain", "alpha"), "beta")
    assert not any(member["paused"] for member in hosts.alpha.status()["members"])
    until(lambda: role(hosts.alpha, "web")["owner"] == "alpha", "the role is back")
