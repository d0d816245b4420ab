# SPDX-License-Identifier: Apache-2.0
"""Under the packaged unit and default settings, a unit that only its stop command ends never runs
twice. A reboot in a container ends that container, and nothing else."""

import json

import pytest

from conftest import open_lab
from lab import Role
from nodes import PATIENCE, UnitCluster, make_base
from nodes.base import write

UNIT = """[Service]
ExecStartPre=/bin/touch /run/work
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c 'test -e /run/stuck && exit 1; sleep 6; rm /run/work'
TimeoutStopSec=9
"""
RESOURCES = {
    "guest": {"type": "service", "unit": "guest"},
    "disk": {
        "type": "script",
        "start": "/bin/true",
        "stop": "/bin/true",
        "status": "/bin/true",
        "stop_timeout": "2s",
    },
}
FENCES = "[fence alpha]\nagent = /bin/true\n[fence beta]\nagent = /bin/true\n"


@pytest.fixture(scope="module")
def cluster(product):
    with open_lab() as lab:
        cluster = UnitCluster(
            lab,
            make_base(),
            product,
            settings={"accept_overlap": "no"},
            roles=[Role("vm", resources=RESOURCES)],
        )
        for member in cluster.members.values():
            write(member.directory, "container/upper/etc/systemd/system/guest.service", UNIT)
        yield cluster.boot()


def works(cluster, node):
    return cluster.containers[node].run("test", "-e", "/run/work")[0] == 0


@pytest.mark.keys(cluster="accept_overlap", role="release", resource="accept_overlap kill_suffices")
@pytest.mark.parametrize(
    "section, lines, release_ms",
    [
        ("[cluster]", "", 12000),
        ("[cluster]", "watchdog = required", 500),
        ("[role vm]", "release = 20s", 20000),
        ("[role vm]", "fence = on-proof", 12000),
        ("[role vm]", "fence = before-takeover", 500),
        ("[resource guest]", "stop_timeout = 4s", 7000),
        ("[resource guest]", "kill_suffices = yes", 5000),
        ("[resource guest]", "accept_overlap = yes", 5000),
    ],
)
def test_check_tells_the_release_of_the_role(cluster, section, lines, release_ms):
    text = cluster.configuration.replace(section, f"{section}\n{lines}")
    other = "/etc/failoverd/other.ini"
    cluster.containers["beta"].must("tee", other, text=text + FENCES * ("fence" in lines))
    _, out, err = cluster.command("beta", "check", "--json", "--config", other)
    assert json.loads(out)["roles"][0]["release_ms"] == release_ms, err


def test_the_cluster_is_healthy_without_a_key(cluster):
    cluster.must("alpha", "status", "--wait")
    assert "this host is reset by a reboot" in cluster.command("beta", "check")[1]


def test_the_takeover_waits_for_the_stop_command_of_a_unit(cluster):
    """Fault 44: a stop that takes longer than the cluster's `release`."""
    assert works(cluster, "alpha")
    cluster.isolate("alpha")
    cluster.wait_for(lambda: works(cluster, "beta"), "beta takes over", PATIENCE)
    assert not works(cluster, "alpha")
    cluster.heal()
    cluster.settle()


def test_a_host_whose_unit_fails_to_stop_resets_itself(cluster):
    owner = cluster.wait_up("vm")
    (other,) = set(cluster.nodes) - {owner}
    cluster.containers[owner].must("touch", "/run/stuck")
    cluster.containers[owner].program.is_expected_to_end = True
    cluster.isolate(owner)
    cluster.wait_for(lambda: works(cluster, other), "the other node takes over", PATIENCE)
    assert not cluster.containers[owner].program.is_running()
    cluster.power_off(owner)
