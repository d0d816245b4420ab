# SPDX-License-Identifier: Apache-2.0
"""A role with a resource that only its stop command ends is degraded until it has a remedy."""

import pytest

from conftest import open_lab
from lab import Role
from nodes import PATIENCE, UnitCluster, make_base
from nodes.base import write

FILE = "/etc/failoverd/failoverd.ini"
UNIT = """[Service]
ExecStartPre=/bin/touch /run/work
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c 'sleep 8; rm /run/work'
TimeoutStopSec=9
"""
RESOURCES = {
    "guest": {"type": "service", "unit": "guest"},
    "disk": {"type": "script", "start": "/bin/true", "stop": "/bin/true", "stop_timeout": "9s"},
}
RISK = (
    "vm may run twice in a partition, as only a stop command ends resource {}: set fence, "
    "watchdog = required, release = 12s, accept_overlap or kill_suffices"
)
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


def named_in(text):
    return {name for name in RESOURCES if RISK.format(name) in " ".join(text.split())}


def wait_named(cluster, names):
    def is_shown(member):
        code, out, _ = cluster.command(member, "status")
        return code == (6 if names else 0) and named_in(out) == names

    cluster.wait_for(lambda: all(map(is_shown, cluster.members)), f"all members name {names}", 30)


def deploy(cluster, text):
    cluster.started_with.add(text)
    for member in cluster.members:
        cluster.containers[member].must("tee", FILE, text=text)
        cluster.must(member, "reload")


def test_every_member_names_the_risk_and_its_remedies(cluster):
    """Fault 44: a stop that takes longer than `release`."""
    wait_named(cluster, {"guest", "disk"})
    cluster.must("alpha", "reload")
    assert named_in(cluster.command("alpha", "status")[1]) == {"guest", "disk"}


@pytest.mark.parametrize(
    "section, lines, names",
    [
        ("[cluster]", "release = 11s", {"guest", "disk"}),
        ("[cluster]", "release = 12s", set()),
        ("[cluster]", "watchdog = auto", {"guest", "disk"}),
        ("[cluster]", "watchdog = required", set()),
        ("[role vm]", "fence = on-proof", {"guest", "disk"}),
        ("[role vm]", "fence = before-takeover", set()),
        ("[resource guest]", "kill_suffices = yes", {"disk"}),
        ("[resource guest]", "everywhere = yes", {"disk"}),
        ("[resource disk]", "accept_overlap = yes", {"guest"}),
    ],
)
def test_check_warns_until_there_is_a_remedy(cluster, section, lines, names):
    text = cluster.configuration.replace(section, f"{section}\n{lines}")
    other = "/etc/failoverd/other.ini"
    cluster.containers["beta"].must("tee", other, text=text + FENCES * ("fence" in lines))
    _, out, err = cluster.command("beta", "check", "--config", other)
    assert "guest service:" in out, err
    assert named_in(out) == names and out.count(" overlap: ") == len(names)


@pytest.mark.keys(cluster="accept_overlap", resource="accept_overlap kill_suffices")
def test_one_key_makes_the_cluster_healthy(cluster):
    text = cluster.configuration
    deploy(cluster, text.replace("accept_overlap = no", "accept_overlap = yes"))
    wait_named(cluster, set())
    text = text.replace("[resource disk]", "[resource disk]\naccept_overlap = yes")
    deploy(cluster, text)
    wait_named(cluster, {"guest"})
    deploy(cluster, text.replace("[resource guest]", "[resource guest]\nkill_suffices = yes"))
    wait_named(cluster, set())
    cluster.systemctl("alpha", "kill", "-s", "KILL", "guest")
    cluster.wait_for(lambda: cluster.status("alpha").restarts("guest") == 1, "a restart in place")
    wait_named(cluster, set())


def test_a_promise_that_covers_the_stop_rules_the_overlap_out(cluster):
    def works(node):
        return cluster.containers[node].run("test", "-e", "/run/work")[0] == 0

    deploy(cluster, cluster.configuration.replace("[cluster]", "[cluster]\nrelease = 12s"))
    wait_named(cluster, set())
    assert works("alpha")
    cluster.isolate("alpha")
    cluster.wait_for(lambda: works("beta"), "beta takes over", PATIENCE)
    assert not works("alpha")
