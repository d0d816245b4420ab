# SPDX-License-Identifier: Apache-2.0
"""What `check` says of resource agents, with those of the package resource-agents."""

import getpass
import pathlib

import pytest

from daemon.typed import DONE, REFUSED, USER, Host

AGENTS = pathlib.Path("/usr/lib/ocf/resource.d/heartbeat")

pytestmark = pytest.mark.skipif(not AGENTS.exists(), reason="resource-agents is not installed")


@pytest.fixture(name="host")
def make_host(tmp_path):
    return Host(tmp_path)


def check(host, agent, *lines):
    """With an agent in place of the good program, as the user of the test."""
    good = host.good().replace("type = process", "type = ocf").replace(USER, "")
    # No test has the right to reboot, without which an agent would be refused.
    good = good.replace("[cluster]", "[cluster]\naccept_overlap = yes")
    host.write(
        good.replace(
            "command = /bin/sleep 4321",
            "\n".join([f"agent = {agent}", f"user = {getpass.getuser()}", *lines]),
        )
    )
    return host.check()


@pytest.mark.ci
def test_an_agent_with_what_it_needs_is_fine(host):
    result = check(host, "ocf:heartbeat:Dummy", f"param.state = {host.path}/state")
    assert result.code == DONE, result.text
    assert f"ok       app agent: {AGENTS}/Dummy" in result.out
    assert "warning  app agent" not in result.out


def test_an_agent_that_is_missing_is_named_with_its_package(host):
    result = check(host, "ocf:heartbeat:Filesytem")
    assert result.code == REFUSED
    assert "MISSING  app agent: OCF agent ocf:heartbeat:Filesytem is not installed" in result.out
    assert "it is in the package resource-agents" in result.out


@pytest.mark.ci
def test_parameters_that_are_unknown_or_missing_are_named(host):
    result = check(
        host,
        "ocf:heartbeat:Filesystem",
        "param.devise = /dev/null",
        "param.directory = /mnt",
        "param.fstype = ext4",
        "accept_overlap = yes",
    )
    assert result.code == DONE
    assert (
        "app agent: the agent does not know the parameter 'devise'; did you mean 'device'?"
        in result.out
    )
    assert "app agent: the agent requires a parameter 'device'" in result.out
    assert "requires a parameter 'fstype'" not in result.out


def test_longer_time_outs_of_the_agent_are_advised(host):
    result = check(host, "ocf:heartbeat:Filesystem", "start_timeout = 10s")
    assert (
        "app agent: the agent advises start_timeout = 1m; the configured value is 10s" in result.out
    )


def test_what_the_agent_finds_wrong_is_quoted(host):
    result = check(host, "ocf:heartbeat:Route", "param.destination = 10.0.0.0/24")
    assert "app agent: validate-all exited with status 6 (not configured): " in result.out
    assert "ocf-exit-reason" not in result.out


def test_times_that_are_not_set_are_those_of_the_agent(host):
    result = check(host, "ocf:heartbeat:Dummy", "stop_timeout = 45s")
    assert (
        "app agent: the agent's start may take 20s, stop 45s, monitor 20s; monitor runs "
        "every 10s" in result.out
    )


def test_an_agent_that_may_need_to_be_promoted_is_warned_of(host):
    """Only its meta-data tells, as with agents of other providers."""
    result = check(host, "ocf:heartbeat:Stateful", f"param.state = {host.path}/state")
    assert result.code == DONE, result.text
    assert "warning  app agent: the OCF agent has a promote action, which" in result.out


def test_an_agent_that_is_known_to_work_without_promotion_is_not(host):
    result = check(host, "ocf:heartbeat:pgsql")
    assert "app agent: the agent's start may take 2m" in result.out and "promote" not in result.out
