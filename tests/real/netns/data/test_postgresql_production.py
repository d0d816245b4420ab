# SPDX-License-Identifier: Apache-2.0
"""Real daemons with a PostgreSQL that has backups, a subscriber or PgBouncer."""

import pytest

from lab.campaign import KINDS, PROCESSES, Campaign, wishes
from lab.postgresql import ADDRESS, PATIENCE, RESOURCE, ROLE, PostgresCluster
from lab.production import POOLER, ProductionCluster, start_pooler

POOL_SIZE = 20  # the default


@pytest.mark.long
@pytest.mark.parametrize("version", ["debian", "18"])
def test_no_commit_is_lost_on_the_primary_at_the_subscriber_or_in_the_archive(make, version):
    cluster = make(ProductionCluster, version=version).boot().seed()
    cluster.begin_work()
    kinds = [kind for kind in KINDS if kind not in PROCESSES] + ["reload"]
    Campaign(cluster, cluster.ledger, ROLE, ADDRESS).run(*wishes(60), kinds)
    promised = cluster.ledger.commits()
    assert cluster.lost_at_subscriber(promised) == []
    assert cluster.lost_in_restore(promised) == []


class PooledCluster(PostgresCluster):
    resources = ("db-ip", RESOURCE)


@pytest.fixture(name="cluster")
def make_pooled_cluster(make):
    cluster = make(PooledCluster, keys={"param.pgbouncer": f"{POOLER}:5432/postgres"}).boot()
    start_pooler(cluster.client, cluster.lab.directory)
    return cluster.seed()


@pytest.mark.recipes("failoverd-postgresql.7: PGBOUNCER")
def test_the_pool_serves_again_after_a_takeover_that_found_all_its_connections_busy(cluster):
    psql = ["psql", "-h", POOLER, "-U", "postgres", "-c", "SELECT pg_sleep(1000)"]
    for _ in range(POOL_SIZE):
        cluster.client.start("psql", psql)
    busy = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    cluster.wait_for(lambda: len(cluster.sql(busy)) == POOL_SIZE, "the pool is full", PATIENCE)
    unacknowledged = ["ss", "-Hti", "dst", ADDRESS]
    cluster.wait_for(lambda: "unacked" not in cluster.client.run(unacknowledged)[1], "silence")
    cluster.power_off("alpha")
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    assert cluster.ledger.sql(POOLER, "SELECT 1") == ["1"]


@pytest.mark.recipes("failoverd-postgresql.7: PGBOUNCER")
def test_no_transaction_fails_in_twenty_moves_behind_pgbouncer(cluster):
    pgbench = ["env", "PGDATABASE=postgres", "pgbench", "-h", POOLER, "-U", "postgres"]
    code, text = cluster.client.run([*pgbench, "-iq"])
    assert code == 0, text
    load = cluster.client.start("pgbench", [*pgbench, "-n", "-c4", "-R100", "-T3600"])

    def transactions():
        assert load.is_running() and "error" not in load.text(), load.text()
        return int(cluster.ledger.sql(POOLER, "SELECT count(*) FROM pgbench_history")[0])

    for target in ("beta", "alpha") * 10:
        cluster.must("w1", "move", ROLE, target, "--wait", timeout=PATIENCE)
        assert cluster.wait_in_sync() == target
        before = transactions()
        cluster.wait_for(lambda: transactions() > before + 10, "pgbench continues", PATIENCE)


def test_a_move_does_not_lose_a_slot_that_was_made_a_moment_before(make):
    cluster = make(ProductionCluster, version="18").boot().seed()
    cluster.sql("SELECT pg_create_logical_replication_slot('cdc', 'pgoutput', failover => true)")
    code, _, refusal = cluster.command("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)
    if code != 0:
        # The witness may answer before it has received the reason, and then refers to the node.
        reason = "the slot cdc is not synchronized"
        assert reason in refusal or "see `failoverd status` there" in refusal
        cluster.wait_log("beta", f"running this role is not possible here: pg: {reason}")
    assert cluster.sql("SELECT slot_name FROM pg_replication_slots WHERE failover") == ["cdc"]


def test_a_reload_that_removes_the_pool_does_not_leave_it_paused(cluster):
    del cluster.resource["param.pgbouncer"]
    cluster.write_configuration()
    started = cluster.sql("SELECT pg_postmaster_start_time()")
    for name in cluster.members:
        cluster.must(name, "reload", timeout=PATIENCE)
    cluster.wait_in_sync()
    assert cluster.ledger.sql(POOLER, "SELECT pg_postmaster_start_time()") != started
