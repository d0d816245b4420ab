# SPDX-License-Identifier: Apache-2.0
"""Real daemons with a real PostgreSQL lose no acknowledged commit. tests/systemd has the long
campaigns under the shipped unit."""

import pytest

from lab.campaign import Campaign
from lab.postgresql import ADDRESS, PATIENCE, RESOURCE, ROLE, PostgresCluster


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
    """Fault 79: the OOM killer would do the same."""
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


def configure_all(cluster, text):
    for name in cluster.nodes:
        with open(cluster.config(name) / "postgresql.conf", "a") as file:
            print(text, file=file)


def on_all(cluster, statement):
    return [cluster.sql(statement, name)[0] for name in cluster.nodes]


def test_one_command_reloads_all_copies_and_one_raises_or_lowers_a_limit(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.begin_writing()
    configure_all(cluster, "work_mem = 7MB")
    cluster.must("w1", "restart", RESOURCE, "--reload")
    assert on_all(cluster, "SHOW work_mem") == ["7MB", "7MB"]
    for limit in "50", "20":
        configure_all(cluster, f"max_connections = {limit}")
        cluster.must("w1", "restart", ROLE, "--all-copies", timeout=PATIENCE)
        assert on_all(cluster, "SHOW max_connections") == [limit, limit]
    assert cluster.wait_in_sync() == "alpha" and cluster.ledger.violations(ADDRESS) == []


def test_no_copy_is_restarted_with_files_that_would_keep_one_from_starting(make):
    """Fault 80: only the primary has the mistake."""
    cluster = make(PostgresCluster).boot().seed()
    started = on_all(cluster, "SELECT pg_postmaster_start_time()")
    for name, line, cause in (
        ("postgresql.conf", "shared_buffers = 1G", 'parameter "shared_buffers"'),
        ("pg_hba.conf", "host all all 10.0.0.0/8 scram", "invalid authentication method"),
    ):
        file = cluster.config("alpha") / name
        file.write_text(f"{(original := file.read_text())}{line}\n")
        code, _, text = cluster.command("w1", "restart", ROLE, "--all-copies")
        assert code == 1 and cause in text, text
        file.write_text(original)
    assert on_all(cluster, "SELECT pg_postmaster_start_time()") == started


def test_a_rebuild_on_request_replaces_a_table_that_the_replica_has_lost(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.commit(100)
    cluster.sql("CHECKPOINT")
    cluster.begin_writing()
    cluster.must("w1", "restart", ROLE, "--copy", "beta", timeout=PATIENCE)
    (cluster.data("beta") / cluster.sql("SELECT pg_relation_filepath('items')")[0]).unlink()
    cluster.must("w1", "rebuild", ROLE, "beta", timeout=PATIENCE)
    cluster.power_off("alpha")
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    assert cluster.count("beta") == 100 and cluster.ledger.violations(ADDRESS) == []
    assert len(cluster.kept("beta")) == 1  # what it had before the seed
