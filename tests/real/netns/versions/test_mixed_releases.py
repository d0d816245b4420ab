# SPDX-License-Identifier: Apache-2.0
"""Members of two releases agree on who may own a role, although they do not read each other's
conditions. The status says that it knows less meanwhile."""

import subprocess

import pytest

from lab import Role, paths
from lab.drivers import install_drivers
from lab.earlier import COMMIT, git
from lab.own_files import give_place
from lab.postgresql import ADDRESS, PATIENCE, ROLE, PostgresCluster
from lab.status import named

VIP = "10.77.0.101/24"
MIXED = "releases are mixed"


def barrable(directory, name="job"):
    """A resource that bars a node for as long as the directory has a file with the node's name.
    The commands contain `name`, because scripts with equal commands count as one resource."""
    return {
        "type": "script",
        "start": f"/bin/true {name}",
        "stop": f"/bin/true {name}",
        "standby": f'/bin/sh -c "test ! -e {directory}/$FAILOVERD_NODE"',
        "user": "root",
        "status_interval": "1s",
    }


def wait_reason(cluster, role, node, reason):
    """Waits until the members of both releases give this reason against the node."""

    def seen():
        return {
            name: named(cluster.status(name).role(role)["nodes"], node, "member")["reason"]
            for name in cluster.running()
        }

    cluster.wait_for(lambda: set(seen().values()) == {reason}, seen, PATIENCE)


def wait_mixed(cluster, upgraded):
    """Waits until each upgraded member names exactly the other members, if there are any."""
    others = {name for name in cluster.members if name not in upgraded}

    def said(name):
        status = cluster.status(name)
        if status is None or "releases_mixed" not in status.json:
            return None
        lists = [text.split(" on ")[-1] for text in status.json["warnings"] if MIXED in text]
        return status.json["releases_mixed"], {each for it in lists for each in it.split(", ")}

    cluster.wait_for(
        lambda: all(said(name) == (bool(others), others) for name in upgraded),
        lambda: [said(name) for name in upgraded],
        PATIENCE,
    )
    assert (MIXED in cluster.command(upgraded[-1], "status")[1]) == bool(others)


def move_database(cluster, asked, target):
    cluster.must(asked, "move", ROLE, target, "--wait", timeout=PATIENCE)
    assert cluster.wait_in_sync() == target
    cluster.ledger.wait_commit(server=target)


def start_without(cluster, bars, barred, other):
    """The role goes to the other node when it is started, although it prefers the barred one."""
    role = f"on-{barred}"
    cluster.must(other, "stop", role, "--wait")
    (bars / barred).touch()
    wait_reason(cluster, role, barred, "resource-unfit")
    cluster.must(other, "start", role)
    cluster.wait_up(role, other)
    assert cluster.command(barred, "move", role, barred)[0] == 1
    (bars / barred).unlink()
    wait_reason(cluster, role, barred, None)


def test_a_database_is_upgraded_one_member_at_a_time_under_a_client(make, earlier, tmp_path):
    archive = git("archive", COMMIT, "drivers")
    subprocess.run(["tar", "-xC", tmp_path], check=True, input=archive.stdout)
    more = [
        Role(
            f"on-{first}",
            nodes=[first, second],
            resources={f"job-{first}": barrable(tmp_path, first)},
        )
        for first, second in (("alpha", "beta"), ("beta", "alpha"))
    ]
    cluster = make(PostgresCluster, drivers=tmp_path / "drivers", more_roles=more)
    (package := cluster.lab.directory / "package").mkdir()
    drivers = install_drivers(paths.DRIVERS, package)
    for member in cluster.members.values():
        member.install(earlier)
    cluster.boot().seed()
    cluster.begin_writing()
    upgraded = []

    def upgrade(name):
        epoch = cluster.status("alpha").epoch(ROLE)
        cluster.inside(name, ["mount", "--bind", drivers, cluster.lab.directory / "drivers"])
        cluster.upgrade(name)
        upgraded.append(name)
        wait_mixed(cluster, upgraded)
        assert cluster.wait_in_sync() == "alpha" and cluster.status("alpha").epoch(ROLE) == epoch
        cluster.ledger.wait_commit(server="alpha")

    upgrade("beta")
    start_without(cluster, tmp_path, "alpha", "beta")
    start_without(cluster, tmp_path, "beta", "alpha")
    move_database(cluster, "w1", "beta")
    move_database(cluster, "beta", "alpha")
    upgrade("w1")
    upgrade("alpha")
    move_database(cluster, "w1", "beta")
    assert cluster.ledger.violations(ADDRESS) == []


@pytest.mark.parametrize("reason", ["resource-unfit", "last-resort"])
@pytest.mark.parametrize("upgraded", [["beta"], ["alpha", "gamma"]], ids="+".join)
def test_no_takeover_waits_for_an_unfit_node_of_the_other_release(
    make, earlier, tmp_path, upgraded, reason
):
    """beta is next in line, but it is barred, or it yields because a file differs."""
    (place := tmp_path / "etc").mkdir()
    match = {"role": "web", "file": place / "keys", "on_mismatch": "not_ready"}
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP, resources={"job": barrable(tmp_path)})],
        sections={("match", "keys"): match},
    )
    give_place(cluster, place)
    for name, member in cluster.members.items():
        member.install(paths.FAILOVERD if name in upgraded else earlier)
        differs = (name, reason) == ("beta", "last-resort")
        (member.directory / "etc" / "keys").write_text("old" if differs else "new")
    if reason == "resource-unfit":
        (tmp_path / "beta").touch()
    cluster.start_all()
    cluster.wait_up("web", "alpha")
    wait_reason(cluster, "web", "beta", reason)
    wait_reason(cluster, "web", "gamma", None)
    wait_mixed(cluster, upgraded)
    prober = cluster.probe("web")
    prober.wait_owner("alpha")
    lost = cluster.power_off("alpha")
    prober.wait_owner("gamma", after=lost)
    cluster.assert_taken_over("web", lost, "alpha", "gamma")
