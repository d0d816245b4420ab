# SPDX-License-Identifier: Apache-2.0
"""Real daemons with a real PostgreSQL lose no acknowledged commit. tests/systemd has the long
campaigns under the shipped unit."""

import pytest

from lab.campaign import Campaign
from lab.postgresql import ADDRESS, PATIENCE, ROLE, PostgresCluster


@pytest.mark.ci
def test_no_acknowledged_commit_is_lost_in_a_short_campaign(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.commit(100)
    cluster.begin_writing()
    kinds = ("move", "power_primary", "isolate_primary", "replica_then_primary")
    Campaign(cluster, cluster.ledger, ROLE, ADDRESS).run(1, len(kinds), kinds)
    assert [cluster.count(name) for name in cluster.nodes] == [100, 100]


def test_commits_continue_without_the_replica_although_the_settings_have_a_mistake(make):
    cluster = make(PostgresCluster).boot().seed()
    (cluster.config("alpha") / "conf.d/tuning.conf").write_text("shared_bufers = 1GB\n")
    cluster.power_off("beta")
    cluster.commit(100)
    cluster.wait_for(
        lambda: "tuning.conf:1 was disabled" in cluster.command("w1", "status", "--json")[1],
        "the witness reports the line",
    )


def test_a_restart_keeps_unlogged_tables_and_a_move_says_that_it_empties_them(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.sql("CREATE UNLOGGED TABLE cache AS SELECT 7")
    cluster.must("w1", "restart", ROLE, timeout=PATIENCE)
    assert cluster.wait_in_sync() == "alpha" and cluster.sql("TABLE cache") == ["7"]
    cluster.wait_for(
        lambda: "empties unlogged" in cluster.command("w1", "move", ROLE, "beta", "--dry-run")[1],
        "the warning",
    )


def test_a_killed_backend_causes_no_failover(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.begin_writing()
    before = cluster.ledger.wait_commit()
    pid = cluster.sql("SELECT pid FROM pg_stat_activity WHERE query ~ '^INSERT'")[0]
    cluster.inside("alpha", ["sh", "-c", f"kill -KILL {pid}"])
    cluster.wait_for(
        lambda: cluster.ledger.wait_commit().timeline > before.timeline, "the recovery", PATIENCE
    )
    assert cluster.wait_in_sync() == "alpha" and cluster.ledger.violations(ADDRESS) == []
    assert {commit.server for commit in cluster.ledger.commits()} == {"alpha"}
