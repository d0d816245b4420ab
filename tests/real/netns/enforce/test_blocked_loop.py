# SPDX-License-Identifier: Apache-2.0
"""A worker whose loop waits for the starter or for the kernel keeps its leases and its vote."""

import fcntl
import os
import signal

import pytest

from lab import Role, boottime, paths
from lab.daemon import starter_of
from real.netns.configuration.test_edits import scene  # noqa: F401 (a fixture)


def ownership(cluster, role, seen_by="w1"):
    status = cluster.status(seen_by)
    return status.owner(role), status.epoch(role)


def test_a_hung_starter_costs_no_lease(scene):
    cluster = scene.boot(
        Role("web", resources={"app": scene.process("app")}),
        Role("mail", resources={"mta": scene.process("mta")}),
    )
    before, since = ownership(cluster, "web"), boottime()
    os.kill(starter_of(cluster.members["alpha"].daemon.worker), signal.SIGSTOP)
    cluster.members["alpha"].daemon.deaths_caused += 1
    scene.crash("mta")
    cluster.wait_log("alpha", "launches programs, has died or hangs", since)
    cluster.wait_for(lambda: any("mta start" in line for line in scene.events()), "mta restarts")
    scene.stays()
    assert ownership(cluster, "web") == before
    assert not any(" app " in line for line in scene.events())


@pytest.fixture
def locked(scene):
    """The loop of alpha waits to remove the address of role ip until scene.lock is closed."""
    cluster = scene.cluster = scene.make(
        timing="lan",
        roles=[
            Role("ip", "10.77.0.100/24"),
            Role("web", resources={"app": scene.process("app")}),
            Role("mail", resources={"mta": scene.process("mta")}),
            Role("db", nodes=["beta"], resources={"sql": scene.process("sql")}),
        ],
    )
    cluster.members["alpha"].settings = {
        "LD_PRELOAD": paths.tool("libnetlock.so"),
        "NETWORK_LOCK_FILE": str(scene.place / "lock"),
    }
    cluster.boot()
    with open(scene.place / "lock", "w") as scene.lock:
        fcntl.flock(scene.lock, fcntl.LOCK_EX)
        cluster.must("w1", "move", "ip", "beta")
        yield cluster


def test_the_network_lock_costs_no_lease(scene, locked):
    before = ownership(locked, "web")
    locked.must("w1", "move", "mail", "beta")
    scene.stays()
    assert locked.status("w1").owner("ip") != "beta"
    scene.lock.close()
    for role in "ip", "mail":
        locked.wait_up(role, "beta", seen_by="w1")
    assert ownership(locked, "web") == before and before[0] == "alpha"


def test_the_network_lock_costs_no_vote(scene, locked):
    before = ownership(locked, "db", "beta")
    locked.power_off("w1")
    assert locked.holds_for(1.5 * locked.promise, lambda: ownership(locked, "db", "beta") == before)


def test_a_blocked_owner_that_is_cut_off_loses_its_leases(scene, locked):
    locked.isolate("alpha")
    locked.wait_up("web", "beta", seen_by="w1")
    since = boottime()
    scene.lock.close()
    locked.heal()
    locked.settle()
    assert not locked.said_anywhere("the worker was", since)
    assert ownership(locked, "web", "alpha")[0] == "beta"
