# SPDX-License-Identifier: Apache-2.0
"""A cluster of 0.9.0, with the PostgreSQL driver and the units of that release, is upgraded while
a Ledger writes: by the steps of the changelog, and by an operator who has not read them."""

import pytest

from real.systemd.conftest import open_lab
from lab import Role, boottime, earlier, paths
from lab.manual import Section
from real.systemd.nodes import UNIT, DatabaseCluster, make_database
from real.systemd.nodes.base import install
from real.systemd.nodes.database import ADDRESS, ROLE

pytestmark = pytest.mark.skipif(
    earlier.why_impossible() is not None, reason=str(earlier.why_impossible())
)

STOPPED = "batch"
#: What the packages do. A file that is in use is replaced, and not overwritten.
INSTALL = """cp -a --remove-destination /mnt/usr/local/. /usr/local
python3 -m compileall -q -f /usr/local/libexec/failoverd/drivers
systemd-sysusers failoverd.conf
systemd-tmpfiles --create failoverd.conf
systemctl daemon-reload"""
OTHER_VERSION = "another major version"


class OldCluster(DatabaseCluster):
    """Its machines have 0.9.0 installed, and the files of this version in /mnt."""

    def __init__(self, lab, layers, files):
        super().__init__(lab, layers, timing="lan")
        self.binds.append(f"{files}:/mnt")
        self.roles.append(Role(STOPPED, "10.77.0.101/24"))
        del self._defaults["accept_overlap"]  # 0.9.0 does not know this key
        self.write_configuration()

    def audited(self):
        """This version cannot audit the recordings of 0.9.0."""
        return []

    def copies(self):
        """Returns a value that changes if a node gets a new copy or keeps its data aside."""
        return [
            self.shell(name, f"stat -c '%n %i %w' {self.data}*/PG_VERSION") for name in self.nodes
        ]


@pytest.fixture(scope="module", name="versions")
def make_versions(tmp_path_factory):
    build = earlier.build(earlier.FIRST_RELEASE, "all").parents[1]
    install(files := tmp_path_factory.mktemp("new"))
    return make_database(tmp_path_factory.mktemp("old"), build=build), files


@pytest.fixture(name="cluster")
def make_cluster(versions):
    with open_lab(is_in_memory=True) as lab:
        cluster = OldCluster(lab, *versions).boot().seed(period=0.1)
        assert "(protocol 1." in cluster.must("alpha", "--version")
        cluster.wait_up(STOPPED)
        cluster.must("w1", "stop", STOPPED)
        cluster.wait_for(lambda: cluster.owner(STOPPED) is None, f"{STOPPED} stops")
        yield cluster


def expect_nothing_lost(cluster, copies):
    cluster.ledger.wait_commit(server=cluster.wait_in_sync())
    assert cluster.ledger.violations(ADDRESS) == []
    assert cluster.copies() == copies
    assert [cluster.status(name).owner(STOPPED) for name in cluster.members] == [None] * 3


def expect_failover_to_work(cluster):
    owner = cluster.wait_in_sync()
    (replica,) = set(cluster.nodes) - {owner}
    cluster.must("w1", "move", ROLE, replica, "--wait")
    assert cluster.wait_in_sync() == replica
    cluster.ledger.wait_commit(server=replica)
    cluster.power_off(replica)
    cluster.ledger.wait_commit(server=owner)
    cluster.power_on(replica)
    cluster.must("w1", "status", "--wait", timeout=2 * cluster.ledger.patience)
    assert cluster.ledger.violations(ADDRESS) == []
    assert cluster.owner(STOPPED) is None
    cluster.must("w1", "start", STOPPED, "--wait")


def test_the_steps_of_the_changelog_lose_nothing(cluster):
    changelog = Section("CHANGELOG.md", (paths.ROOT / "CHANGELOG.md").read_text())
    stop, check, start, wait = changelog.section("Upgrading from 0.9.0").blocks()
    copies = cluster.copies()

    for step in stop, INSTALL, check, start:
        for name in "beta", "alpha", "w1":
            cluster.shell(name, step)
    cluster.shell("w1", wait)

    expect_nothing_lost(cluster, copies)
    expect_failover_to_work(cluster)


def expect_cut_off(cluster, name):
    """This node is alone with its version. It acknowledges nothing, and all members say why."""

    def text(member):
        return " ".join("".join(cluster.command(member, "status")[1:]).split())

    for member in cluster.members:
        cluster.wait_for(
            lambda: cluster.pass_time(0.2) or OTHER_VERSION in text(member),
            lambda: f"'{OTHER_VERSION}' on {member}: {text(member)}",
        )
    since = boottime() + cluster.promise
    assert cluster.holds_for(
        2 * cluster.promise, lambda: all(c.server != name for c in cluster.ledger.commits(since))
    )


@pytest.mark.parametrize("first, last", [("alpha", "beta"), ("beta", "alpha")])
def test_an_upgrade_of_one_host_at_a_time_is_safe_and_reported(cluster, first, last):
    """In both orders, a majority has only the stale copy for a while."""
    copies = cluster.copies()

    for name, alone in (first, first), ("w1", last), (last, None):
        cluster.shell(name, INSTALL)
        code, _, refusal = cluster.command(name, "reload", "--keep-config")
        assert code == 1 and "stop the daemon on all members" in refusal
        cluster.pass_time(2 * cluster.promise)  # the old daemon now runs the new driver
        cluster.systemctl(name, "restart", UNIT)
        if alone:
            expect_cut_off(cluster, alone)

    expect_nothing_lost(cluster, copies)
    cluster.must("w1", "status", "--wait")
