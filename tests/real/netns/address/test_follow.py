# SPDX-License-Identifier: Apache-2.0
"""A role beside a database that another system moves between subnets, and that recovers slowly."""

import re

import pytest

from lab import Role, boottime

NORTH, SOUTH = "10.77.0.51/24", "10.78.0.51/24"
APP = {"type": "process", "command": "/bin/sleep 2000"}


def following(make, app=APP, **keys):
    return make(roles=[Role("ssis", resources={"beside": {"type": "follow", **keys}, "app": app})])


def change(cluster, node, verb, address):
    cluster.members[node].host.ip(f"address {verb} {address} dev eth0")


def runs_on(cluster):
    return [node for node in ("alpha", "beta") if cluster.status(node).process("app")]


@pytest.mark.parametrize(
    "keys",
    [{"address": f"{NORTH}, {SOUTH}"}, {"address": NORTH, "address.beta": SOUTH}],
    ids=["list", "per-node"],
)
def test_a_role_follows_an_instance_in_two_subnets_and_runs_once_while_both_have_it(make, keys):
    cluster = following(make, **keys)
    change(cluster, "beta", "add", SOUTH)
    cluster.start_all()
    cluster.wait_up("ssis", "beta")
    cluster.settle()

    change(cluster, "alpha", "add", NORTH)
    cluster.wait_for(lambda: cluster.status("beta").is_ready("ssis", "alpha"), "alpha has it too")
    assert cluster.holds_for(cluster.promise, lambda: runs_on(cluster) == ["beta"])
    change(cluster, "beta", "del", SOUTH)
    cluster.wait_up("ssis", "alpha")
    assert runs_on(cluster) == ["alpha"]


def test_a_role_waits_for_the_probe_of_what_it_follows_and_does_not_fail(make, tmp_path):
    ready = tmp_path / "ready"
    cluster = following(
        make,
        address=NORTH,
        probe=f"exec /usr/bin/test -e {ready}",
        probe_user="root",
        probe_interval="200ms",
        start_timeout="1s",
    )
    ready.touch()
    change(cluster, "alpha", "add", NORTH)
    cluster.start_all()
    cluster.wait_up("ssis", "alpha")
    cluster.settle()

    # The probe has succeeded everywhere so far, which says nothing about the database on beta.
    change(cluster, "alpha", "del", NORTH)
    cluster.wait_for(lambda: runs_on(cluster) == [], "it is released")
    ready.unlink()
    change(cluster, "beta", "add", NORTH)
    assert cluster.holds_for(3, lambda: runs_on(cluster) == [])
    assert cluster.status("beta").failures("ssis", "beta") == 0
    assert "beside: probe exec" in cluster.command("w1", "status", "ssis")[1]
    ready.touch()
    cluster.wait_up("ssis", "beta")

    since, pid = boottime(), cluster.status("beta").process("app")
    cluster.must("beta", "reload")
    cluster.wait_log("beta", "continues", since)
    cluster.settle()
    assert cluster.status("beta").process("app") == pid


@pytest.mark.parametrize("scope", ["ssis", "--cluster"])
def test_in_a_maintenance_every_member_says_that_the_system_has_left_the_owner(make, scope):
    cluster = following(make, address=NORTH)
    change(cluster, "alpha", "add", NORTH)
    cluster.start_all()
    cluster.wait_up("ssis", "alpha")
    cluster.settle()
    cluster.must("alpha", "maintenance", scope)
    change(cluster, "alpha", "del", NORTH)
    change(cluster, "beta", "add", NORTH)
    text = "ssis cannot run on alpha after the maintenance: address 10.77.0.51 is not on this host"

    def says(member):
        return text in " ".join(cluster.command(member, "status")[1].split())

    cluster.wait_for(lambda: all(map(says, cluster.members)), "status says so")
    assert runs_on(cluster) == ["alpha"]
    cluster.must("alpha", "maintenance", scope, "--end")
    cluster.wait_up("ssis", "beta")
    assert not says("beta")


def recovering(make, ready, **keys):
    """The start of its program fails until the file exists."""
    app = {
        "type": "script",
        "start": f"/usr/bin/test -e {ready}",
        "stop": "/bin/true",
        "user": "root",
        "accept_overlap": "yes",
    }
    cluster = following(make, app | keys, address=NORTH)
    cluster.start_all()
    cluster.wait_for(lambda: "is not on this host" in cluster.log("alpha"), "it has looked")
    change(cluster, "alpha", "add", NORTH)
    return cluster


def test_an_optional_resource_is_not_given_up_while_the_database_recovers(make, tmp_path):
    cluster = recovering(make, tmp_path / "ready", critical="no", restart="1/15m")

    def state():
        return cluster.status("alpha").resource("app")["state"]

    cluster.wait_for(lambda: state() == "failed", "its restart is used up")
    (tmp_path / "ready").touch()
    cluster.wait_for(lambda: state() == "up", "it is tried again", 30)


def test_the_wait_does_not_grow_while_the_database_recovers(make, tmp_path):
    ready = tmp_path / "ready"
    cluster = recovering(make, ready)
    cluster.wait_for(
        lambda: cluster.log("alpha").count("failed on this node") >= 3, "three attempts", 60
    )
    ready.touch()
    cluster.wait_up("ssis", "alpha", timeout=60)
    assert set(re.findall(r"retried here for (\d+)", cluster.log("alpha"))) == {"5000"}
