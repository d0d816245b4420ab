# SPDX-License-Identifier: Apache-2.0
"""Members are upgraded from the earlier version one after the other, and taken back to it, while a
client asks every millisecond. What both versions recorded is audited at the end."""

import subprocess

import pytest

from lab import Role, boottime, paths

VIP = "10.77.0.100/24"
ORDER = ["w1", "beta", "alpha"]


@pytest.fixture
def cluster(make, earlier):
    """All members run the earlier version."""
    app = {"type": "process", "command": "/bin/sleep 1000"}
    job = {"type": "script", "start": "/bin/true", "stop": "/bin/true", "status": "/bin/true"}
    cluster = make(roles=[Role("web", VIP, resources={"app": app, "job": job})])
    for member in cluster.members.values():
        member.install(earlier)
    return cluster.boot()


def reinstall(member, program):
    """As a package does: what it installed asks the daemon of the other version."""
    member.install(program)
    done = subprocess.run(
        [member.binary, "reload", *member.options("config", "key", "run-dir")],
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (0, "")


def has_read_state(cluster, name, since):
    """Whether the daemon that runs there since then read what the one before it left."""
    said = cluster.members[name].daemon.said
    earlier_wording = "state: read, incarnation"
    return said("state: loaded the state file", since) or said(earlier_wording, since)


def test_an_upgrade_in_place_and_the_way_back_move_nothing(cluster, earlier):
    """Fault 57: as the package does it."""
    since = boottime()
    app = cluster.status("alpha").process("app")
    for program in paths.FAILOVERD, earlier, paths.FAILOVERD:
        for name in ORDER:
            life = cluster.status(name).json["incarnation"]
            moment = boottime()
            reinstall(cluster.members[name], program)
            cluster.wait_for(
                lambda: cluster.status(name) and cluster.status(name).json["incarnation"] != life,
                f"another daemon of {name}",
            )
            cluster.settle()
            assert has_read_state(cluster, name, moment)
            assert cluster.status("alpha").process("app") == app
    assert cluster.probe("web").changes(since) == []
    assert cluster.said_anywhere("has a different configuration") == []
    cluster.assert_handed_over("web", since)


def test_members_are_restarted_with_the_other_version(cluster, earlier):
    """Fault 57: each reads the state that the other version wrote, and hands its role to it."""
    since = boottime()
    for program in paths.FAILOVERD, earlier, paths.FAILOVERD:
        for name in ORDER:
            moment = boottime()
            cluster.restart_with(name, program)
            cluster.settle()
            assert has_read_state(cluster, name, moment)
            assert cluster.wait_up("web") == ("beta" if name == "alpha" else "alpha")
        cluster.wait_for(lambda: cluster.status("beta").is_ready("web", "alpha"), "alpha is ready")
        cluster.must("w1", "move", "web", "alpha", "--wait")
    cluster.assert_handed_over("web", since)


@pytest.mark.parametrize("upgraded", [["beta"], ["alpha"], ["w1", "beta"], ["w1", "alpha"]])
def test_a_lost_owner_is_followed_across_versions(cluster, upgraded):
    """Fault 57: the owner dies in the middle of an upgrade."""
    for name in upgraded:
        cluster.restart_with(name, paths.FAILOVERD)
        cluster.settle()
    cluster.wait_up_on_best("web", "alpha")
    lost = cluster.power_off("alpha")
    cluster.probe("web").wait_owner("beta", after=lost)
    assert cluster.probe("web").longest_outage(lost) < cluster.promise + cluster.lease / 2
