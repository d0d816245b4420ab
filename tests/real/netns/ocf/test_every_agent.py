# SPDX-License-Identifier: Apache-2.0
"""Every agent of the package resource-agents is known here: an agent that is new has to be tested,
or to have a reason in agents.py why it cannot be."""

import os
import re
import subprocess

import pytest

from real.netns.ocf import agents_kernel
from real.netns.ocf import agents_large
from real.netns.ocf.agents import PROMOTED, UNTESTED
from lab import paths
from real.netns.ocf.test_agents import AGENTS, SERVICES, TABLE
from real.netns.ocf.test_equipped_agents import TABLES

pytestmark = pytest.mark.skipif(not AGENTS.exists(), reason="resource-agents is not installed")

#: The daemon knows 128 resources, 16 in each role.
IN_A_FILE, IN_A_ROLE = 112, 16

TESTED = {
    agent
    for table in (
        TABLE,
        *TABLES.values(),
        *agents_large.TABLES.values(),
        *agents_kernel.TABLES.values(),
    )
    for agent, *_ in table.values()
}
TESTED |= {agent for _, agent, *_ in SERVICES}
#: Always refused: with it in the file, `check` does not go on to the host.
REFUSED = "ocf:linbit:drbd"
#: The parameters without which failoverd refuses an agent.
REQUIRED = {"ocf:heartbeat:tomcat": "param.catalina_pid = /run/tomcat.pid\n"}


def installed():
    return sorted(path.name for path in AGENTS.iterdir() if os.access(path, os.X_OK))


def promotes(agent):
    """Whether its meta-data has the action."""
    done = subprocess.run(
        [AGENTS / agent, "meta-data"],
        capture_output=True,
        text=True,
        stdin=subprocess.DEVNULL,
        check=False,
        env={**os.environ, "OCF_ROOT": str(AGENTS.parents[1])},
    )
    return re.search(r"<action\s[^>]*name=[\"']promote[\"']", done.stdout) is not None


def test_each_agent_is_tested_or_has_a_reason():
    assert set(installed()) - TESTED - set(UNTESTED) == set()
    assert TESTED & set(UNTESTED) == set()


def configuration(directory, agents):
    """With a resource for each."""
    text = "[cluster]\nname = lab\n"
    for number, (kind, name) in enumerate([("node", "alpha"), ("node", "beta"), ("witness", "w1")]):
        done = subprocess.run(
            [paths.FAILOVERD, "keygen", "--out", directory / f"{name}.key"],
            capture_output=True,
            text=True,
            check=True,
        )
        text += f"[{kind} {name}]\naddress = 127.0.0.{number + 1}\nkey = {done.stdout.strip()}\n"
    for first in range(0, len(agents), IN_A_ROLE):
        numbers = range(first, min(first + IN_A_ROLE, len(agents)))
        text += f"[role r{first}]\nnodes = alpha, beta\nresources = "
        text += ", ".join(f"a{number}" for number in numbers) + "\n"
        for number in numbers:
            text += f"[resource a{number}]\ntype = ocf\nagent = {agents[number]}\n"
            text += REQUIRED.get(agents[number], "")
    return text


def test_agents_that_must_be_promoted_are_refused_and_no_others(tmp_path):
    agents = [f"ocf:heartbeat:{agent}" for agent in installed()]
    refused, errors = set(), []
    for first in range(0, len(agents), IN_A_FILE):
        directory = tmp_path / str(first)
        directory.mkdir()
        file = directory / "failoverd.ini"
        file.write_text(configuration(directory, [*agents[first : first + IN_A_FILE], REFUSED]))
        done = subprocess.run(
            [paths.FAILOVERD, "check", "--config", file, "--key", directory / "alpha.key"],
            capture_output=True,
            text=True,
            check=False,
        )
        text = done.stdout + done.stderr
        refused |= set(re.findall(r"the OCF agent (\S+) is for promotable", text))
        errors += [
            line for line in text.splitlines() if "error" in line and "promotable" not in line
        ]
    wanted = [agent for agent in installed() if UNTESTED.get(agent) == PROMOTED]
    assert errors == []
    assert refused == {REFUSED, *(f"ocf:heartbeat:{agent}" for agent in wanted)}
    assert [agent for agent in wanted if not promotes(agent)] == []
