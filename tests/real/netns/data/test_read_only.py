# SPDX-License-Identifier: Apache-2.0
"""A read-only address stays with a current replica of a real PostgreSQL."""

import pytest

from lab import Role, claims, paths
from lab.clients import Session
from lab.manual import Manual
from lab.postgresql import PATIENCE, ROLE, PostgresCluster

READER, ADDRESS = "db-read", "10.77.0.101"
BARRED = "only on a node with a current copy of the data of db"


@pytest.fixture
def cluster(make):
    keys = {"max_lag": "2s", "status_interval": "250ms"}
    reader = Role(READER, f"{ADDRESS}/24", with_replica=ROLE)
    made = make(PostgresCluster, keys=keys, more_roles=[reader]).boot().seed()
    made.begin_writing()
    assert is_served_by_a_replica(made, "beta")
    return made


def is_served_by_a_replica(cluster, node):
    """Waits until the address is on this node, and asks the server there."""
    cluster.wait_up(READER, node, seen_by="w1", timeout=PATIENCE)
    return cluster.ledger.sql(ADDRESS, "SELECT pg_is_in_recovery()") == ["t"]


def said(cluster, *words):
    return " ".join(" ".join(cluster.command("w1", *words)[1:]).split())


@pytest.mark.keys(role="with_replica")
def test_the_address_changes_sides_and_leaves_a_replica_that_does_not_replay(cluster):
    assert "db-read will then move to a node with a current replica" in said(
        cluster, "move", ROLE, "--dry-run"
    )
    cluster.must("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)
    assert is_served_by_a_replica(cluster, "alpha")
    assert "a current replica of db is preferred" in said(cluster, "why", READER)

    (pid,) = cluster.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'", "alpha")
    cluster.inside("alpha", ["sh", "-c", f"kill -STOP {pid}"])
    assert not is_served_by_a_replica(cluster, "beta")
    assert "alpha in sync" in said(cluster, "status")
    assert "db-read runs on the primary of db" in said(cluster, "status")
    assert BARRED in said(cluster, "status", READER)
    assert BARRED in said(cluster, "why", READER)
    assert BARRED in said(cluster, "move", READER, "alpha", "--dry-run")
    assert BARRED in said(cluster, "move", READER, "alpha")

    cluster.inside("alpha", ["sh", "-c", f"kill -CONT {pid}"])
    assert is_served_by_a_replica(cluster, "alpha")


@pytest.mark.recipes("failoverd-replication.7: A read-only address")
def test_a_waiting_reader_opens_a_new_session(make):
    text = Manual("failoverd-replication.7").block("[role db-read]").replace("10.0.0.", "10.77.0.")
    *_, (_, name, pairs) = claims.sections(text)
    reader = Role(READER, resources={name: dict(pairs)}, with_replica=ROLE)
    cluster = make(PostgresCluster, more_roles=[reader]).boot().seed()
    assert is_served_by_a_replica(cluster, "beta")
    session = Session(cluster, cluster.client, ADDRESS, 5432, "postgres")
    with session.is_renewed():
        cluster.must("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)
        assert is_served_by_a_replica(cluster, "alpha")
    with session.is_renewed():
        cluster.power_off("alpha")
        assert not is_served_by_a_replica(cluster, "beta")


def test_each_node_can_be_drained_in_turn(cluster):
    cluster.must("w1", "drain", "beta", timeout=PATIENCE)
    assert not is_served_by_a_replica(cluster, "alpha")
    cluster.must("w1", "resume", "beta")
    cluster.must("w1", "move", READER, "beta", "--wait")
    cluster.must("w1", "move", READER, "alpha", "--wait")
    cluster.must("w1", "drain", "alpha", timeout=PATIENCE)
    assert not is_served_by_a_replica(cluster, "beta")
    cluster.must("w1", "resume", "alpha", "--failback", timeout=PATIENCE)
    assert cluster.wait_in_sync() == "alpha" and is_served_by_a_replica(cluster, "beta")


def test_a_roll_passes_both_nodes(cluster):
    witness = cluster.members["w1"]
    words = ["roll", *witness.options("state-dir", "run-dir"), "--", "/bin/true"]
    code, output = witness.host.run([str(paths.FAILOVERD), *words])
    assert code == 0, output
    (replica,) = set(cluster.nodes) - {cluster.wait_in_sync()}
    assert is_served_by_a_replica(cluster, replica)
