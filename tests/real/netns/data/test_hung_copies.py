# SPDX-License-Identifier: Apache-2.0
"""A primary whose processes outlast SIGKILL on a hung disk gives its role up, and a replica whose
disk keeps stalling stays out of the in-sync set."""

import pytest

from lab import boottime
from lab.disks import give_disks
from lab.mariadb_cluster import MariaCluster
from lab.postgresql import ADDRESS, PATIENCE, ROLE, PostgresCluster
from real.netns.data import test_async_copies as stores

#: The aim is 15 seconds. Any wait for `stop_timeout` takes longer than this.
OUTAGE_S = 30
STUCK = "its killed server hangs"


def wait_text(cluster, role, node, words):
    for name in cluster.members:
        cluster.wait_for(
            lambda name=name: words in cluster.status(name).copy(role, node)["text"],
            lambda name=name: f"{name} says '{words}': {cluster.command(name, 'status')[1]}",
            PATIENCE,
        )


@pytest.mark.parametrize("fault", ["hang", "stop_device"])
@pytest.mark.parametrize("kind", [PostgresCluster, MariaCluster])
def test_a_database_on_a_hung_disk_is_replaced_and_returns_by_itself(make, kind, fault):
    """Fault 75: the disk of a primary hangs."""
    cluster = make(kind)
    disks = cluster.give_data_disks()
    cluster.boot().seed().begin_writing()
    with getattr(disks["alpha"], fault)():
        began = boottime()
        outage = cluster.ledger.wait_commit(began, "beta").acknowledged - began
        print(f"served again after {outage:.1f} s")
        assert outage < OUTAGE_S
        wait_text(cluster, ROLE, "alpha", STUCK)
        if fault == "hang":
            cluster.must("alpha", "reload", timeout=PATIENCE)
            wait_text(cluster, ROLE, "alpha", STUCK)
    assert cluster.wait_in_sync() == "beta"
    assert cluster.ledger.violations(ADDRESS) == []
    cluster.must("w1", "move", ROLE, "alpha", "--wait", timeout=PATIENCE)
    cluster.ledger.wait_commit(server="alpha")
    assert cluster.ledger.violations(ADDRESS) == []


@pytest.mark.parametrize("kind", [stores.Redis, stores.Directory])
def test_an_asynchronous_primary_on_a_hung_disk_is_replaced_and_returns_by_itself(make, kind):
    """Fault 75: the disk of a primary hangs."""
    store = kind(make)
    cluster = store.cluster
    disks = give_disks(cluster, store.data)
    store.seed()
    with disks["alpha"].hang():
        began = boottime()
        if kind is stores.Redis:
            assert not store.put("alpha", 1)  # the server now waits for its append-only file
        cluster.wait_up(stores.ROLE, "beta", seen_by="beta", timeout=PATIENCE)
        print(f"served again after {boottime() - began:.1f} s")
        assert boottime() - began < OUTAGE_S
        assert store.put("beta", 2)
        if kind is stores.Redis:
            wait_text(cluster, stores.ROLE, "alpha", STUCK)
    assert store.wait_in_sync() == "beta"
    store.wait_copied("alpha", 2)
    assert store.items("alpha") == store.items("beta") == {0, 2}


def test_a_replica_whose_disk_keeps_stalling_stops_holding_up_commits(make):
    """Fault 75: the disk of a replica stalls for 8 seconds in every 10."""
    cluster = make(PostgresCluster)
    disks = cluster.give_data_disks()
    cluster.boot().seed().begin_writing()
    with disks["beta"].stall(8, every=10):
        began = boottime()
        settled = cluster.ledger.wait_commit(began + 20).acknowledged
        cluster.wait_for(
            lambda: boottime() > began + 42 or cluster.status("alpha").is_in_sync(ROLE, "beta"),
            "two more stalls have passed",
            PATIENCE,
        )
        assert boottime() > began + 42, "the replica is back in the set"
        assert cluster.ledger.longest_silence(settled) < 3
        wait_text(cluster, ROLE, "beta", "rejoins the in-sync set if it keeps up for another")
        assert cluster.status("w1").copy(ROLE, "beta")["probation_ms"] > 0
    assert cluster.wait_in_sync() == "alpha"
    assert cluster.ledger.violations(ADDRESS) == []
