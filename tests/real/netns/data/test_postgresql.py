# SPDX-License-Identifier: Apache-2.0
"""Real daemons with a real PostgreSQL lose no acknowledged commit. tests/real/systemd has the long
campaigns under the shipped unit."""

import shutil
import subprocess

import pytest

from lab import paths
from lab.campaign import Campaign
from lab.earlier import git
from lab.host import LabError
from lab.postgresql import ADDRESS, PATIENCE, RESOURCE, ROLE, PostgresCluster

#: Version 0.10.0, whose servers have no shim.
WITHOUT_SHIM = "72327c01"


class PrivateCluster(PostgresCluster):
    listen_addresses = "localhost"


@pytest.mark.ci
def test_no_acknowledged_commit_is_lost_in_a_short_campaign(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.commit(100)
    cluster.begin_writing()
    kinds = ("move", "power_primary", "isolate_primary", "replica_then_primary")
    Campaign(cluster, cluster.ledger, ROLE, ADDRESS).run(1, len(kinds), kinds)
    assert [cluster.count(name) for name in cluster.nodes] == [100, 100]


def test_a_client_with_a_query_timeout_loses_no_commit_in_a_partition(make):
    """The primary is cut off from the other members, but not from its clients."""
    cluster = make(PostgresCluster).boot().seed()
    cluster.begin_writing()
    Campaign(cluster, cluster.ledger, ROLE, ADDRESS).run(1, 1, ("isolate_primary",))
    assert "cancelled" in cluster.ledger.program.text()


def test_a_seed_opens_the_server_only_at_the_address_of_the_role(make):
    cluster = make(PrivateCluster).boot().seed()
    for node in "beta", "alpha":
        cluster.commit(100)
        for name in cluster.nodes:
            with pytest.raises(LabError, match="connection to server .* failed"):
                cluster.sql("SELECT 1", name)
        cluster.must("w1", "move", ROLE, node, "--wait", timeout=PATIENCE)
        assert cluster.wait_in_sync() == node
    assert cluster.count() == 200


def test_an_upgrade_keeps_the_servers_and_their_clients_and_says_what_is_left_to_do(make, tmp_path):
    archive = git("archive", WITHOUT_SHIM, "drivers")
    if archive.returncode != 0:
        pytest.skip("the history is not available")
    subprocess.run(["tar", "-xC", tmp_path], check=True, input=archive.stdout)
    cluster = make(PrivateCluster, drivers=tmp_path / "drivers").boot()
    cluster.seed("alpha", "--accept-data-loss")  # that driver cannot tell whether it has user data
    cluster.begin_writing()
    started = on_all(cluster, "SELECT pg_postmaster_start_time()")
    shutil.copytree(paths.DRIVERS, cluster.lab.directory / "drivers", dirs_exist_ok=True)
    for name in cluster.nodes:
        cluster.must(name, "reload")

    def details():
        return [cluster.status(name).copy(ROLE, name)["detail"] or "" for name in cluster.nodes]

    def check(name):
        return " ".join(cluster.command(name, "check")[1].split())

    remedy = "failoverd restart db --all-copies"
    cluster.wait_for(lambda: all(remedy in each for each in details()), details, PATIENCE)
    assert cluster.wait_in_sync() == "alpha"
    assert on_all(cluster, "SELECT pg_postmaster_start_time()") == started
    for name in cluster.nodes:
        assert f"a cancelled commit can be lost: run {remedy}" in check(name)
        assert "`param.accept_unlogged_loss = yes`" in check(name)
    cluster.sql(brief := "BEGIN; CREATE UNLOGGED TABLE cache (); ROLLBACK")
    cluster.must("w1", *remedy.split()[1:], timeout=PATIENCE)
    cluster.wait_for(
        lambda: all(each.startswith("it listens on all addresses") for each in details()),
        details,
        PATIENCE,
    )
    cluster.wait_for(lambda: all(remedy not in each for each in details()), details, PATIENCE)
    assert "`param.listen = *`" in check("beta") and remedy not in check("beta")
    with pytest.raises(LabError, match="param.accept_unlogged_loss = yes"):
        cluster.sql(brief)
    assert on_all(cluster, "SELECT 1") == ["1", "1"] and cluster.ledger.violations(ADDRESS) == []


def test_commits_continue_without_the_replica_although_the_settings_have_a_mistake(make):
    cluster = make(PostgresCluster).boot().seed()
    (cluster.config("alpha") / "conf.d/tuning.conf").write_text("shared_bufers = 1GB\n")
    cluster.power_off("beta")
    cluster.commit(100)
    cluster.wait_for(
        lambda: "tuning.conf:1 was disabled" in cluster.command("w1", "status", "--json")[1],
        "the witness reports the line",
    )


def test_no_planned_step_empties_unlogged_tables_until_a_parameter_accepts_that(make):
    cluster = make(PostgresCluster).boot().seed()
    create = "CREATE UNLOGGED TABLE cache AS SELECT 7"
    with pytest.raises(LabError, match="param.accept_unlogged_loss = yes"):
        cluster.sql(create)
    (cluster.data("alpha") / "failoverd.refuses-unlogged").unlink()  # as in data of 0.10.0
    cluster.sql(create)
    assert cluster.command("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)[0] != 0
    for words in ("move", ROLE, "beta"), ("status", ROLE):
        wait_told(cluster, "param.accept_unlogged_loss = yes", *words)
    assert cluster.command("w1", "drain", "alpha")[0] != 0
    cluster.must("w1", "restart", ROLE, timeout=PATIENCE)
    assert cluster.sql("TABLE cache", "alpha") == ["7"]
    cluster.resource["param.accept_unlogged_loss"] = "yes"
    cluster.write_configuration()
    for name in cluster.members:
        cluster.must(name, "reload", timeout=PATIENCE)
    assert cluster.wait_in_sync() == "alpha" and cluster.sql("TABLE cache") == ["7"]
    cluster.sql("CREATE UNLOGGED TABLE another ()")
    wait_told(cluster, "empties unlogged", "move", ROLE, "beta", "--dry-run")
    cluster.must("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)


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


def test_clients_that_use_every_connection_cause_no_failover(make):
    """Fault 79: the clients are superusers, and take each connection that becomes free."""
    cluster = make(PostgresCluster, keys={"status_interval": "250ms"}).boot().seed()
    epoch = cluster.status("w1").epoch(ROLE)
    client = f"until psql -h {ADDRESS} -U postgres -c 'SELECT pg_sleep(1000)'; do :; done"
    pool = cluster.client.start("pool", ["sh", "-c", f"({client}) & " * 31 + "wait"])
    pool.wait_line("too many clients", PATIENCE)
    assert cluster.holds_for(5, lambda: cluster.owner(ROLE, "w1") == "alpha")
    assert cluster.status("w1").epoch(ROLE) == epoch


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
    cluster.must("alpha", "rebuild", ROLE, "beta", timeout=PATIENCE)
    cluster.power_off("alpha")
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    assert cluster.count("beta") == 100 and cluster.ledger.violations(ADDRESS) == []
    assert len(cluster.kept("beta")) == 1  # what it had before the seed


def wait_told(cluster, words, *command):
    def told():
        return " ".join(" ".join(cluster.command("w1", *command)[1:]).split())

    cluster.wait_for(lambda: words in told(), lambda: f"'{words}' in: {told()}", PATIENCE)


def test_failing_archiving_degrades_the_cluster(make):
    cluster = make(PostgresCluster).boot()
    configure_all(cluster, "archive_mode = on\narchive_command = 'test ! -e /run/archive-is-full'")
    cluster.seed().inside("alpha", ["touch", "/run/archive-is-full"])
    cluster.commit(100)
    cluster.sql("SELECT pg_switch_wal()")
    cluster.wait_for(
        lambda: "archiving fails" in " ".join(cluster.status("w1").json["risks"]),
        "the witness reports it",
        PATIENCE,
    )
    copies = [cluster.status(name).copy(ROLE, "alpha") for name in ("alpha", "w1")]
    assert [copy["archiving_fails"] for copy in copies] == [True, None]


def test_status_and_move_name_a_logical_slot_that_would_be_lost(make):
    cluster = make(PostgresCluster).boot()
    configure_all(cluster, "wal_level = logical")
    cluster.seed().sql("SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')")
    wait_told(cluster, "loses the slot cdc", "status", ROLE)
    wait_told(cluster, "loses the slot cdc", "move", ROLE, "beta", "--dry-run")


def stop_replay(cluster):
    """Returns the id of the process on beta that has to be continued."""
    (pid,) = cluster.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'", "beta")
    cluster.inside("beta", ["sh", "-c", f"kill -STOP {pid}"])
    return pid


def test_a_move_does_not_stop_the_primary_while_its_target_has_much_to_replay(make):
    cluster = make(PostgresCluster).boot().seed()
    started = on_all(cluster, "SELECT pg_postmaster_start_time()")
    pid = stop_replay(cluster)
    cluster.sql("SELECT pg_logical_emit_message(true, 'a', repeat('b', 184 << 20))")
    wait_told(cluster, "MB of WAL to replay", "status", ROLE)
    code, _, refusal = cluster.command("w1", "move", ROLE, "beta")
    assert code != 0 and "MB of WAL to replay" in refusal
    cluster.commit(100)
    assert on_all(cluster, "SELECT pg_postmaster_start_time()") == started
    cluster.inside("beta", ["sh", "-c", f"kill -CONT {pid}"])
    assert cluster.wait_in_sync() == "alpha"


def test_a_promotion_outlasts_the_start_timeout_while_its_replay_advances(make):
    cluster = make(PostgresCluster, keys={"start_timeout": "5s"}).boot().seed()
    started = cluster.sql("SELECT pg_postmaster_start_time()", "beta")
    pid = stop_replay(cluster)
    cluster.commit(1_000_000)
    cluster.power_off("alpha")
    cluster.wait_for((cluster.data("beta") / "promote").exists, "the promotion", PATIENCE)
    step = f"""io=$(cat /proc/{pid}/io); kill -CONT {pid}
        while test "$(cat /proc/{pid}/io)" = "$io"; do :; done; kill -STOP {pid}"""
    for _ in range(8):
        cluster.inside("beta", ["sh", "-ec", step])
        assert cluster.holds_for(1, lambda: "db fails on this node" not in cluster.log("beta"))
    cluster.inside("beta", ["sh", "-c", f"kill -CONT {pid}"])
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    assert cluster.sql("SELECT pg_postmaster_start_time()") == started
    assert cluster.count() == 1_000_000


def resident_driver(cluster, name):
    """The id of its process, or an empty text."""
    return cluster.members[name].host.run(["pgrep", "-f", "/postgresql serve$"])[1].strip()


def test_a_node_at_rest_starts_no_process(make):
    cluster = make(PostgresCluster, keys={"status_interval": "250ms"}).boot()
    configure_all(cluster, "autovacuum = off")
    cluster.seed()

    def newest_pids():
        return [int(cluster.inside(name, ["sh", "-c", "echo $$"])) for name in cluster.nodes]

    def is_at_rest():
        """Each look at the ids uses one itself."""
        before = newest_pids()
        cluster.pass_time(5)
        return newest_pids() == [pid + 1 for pid in before]

    cluster.wait_for(is_at_rest, "five seconds without a new process", PATIENCE)


@pytest.mark.parametrize("signal", ["KILL", "STOP"])
def test_the_resident_driver_of_the_primary_is_replaced_without_a_failover(make, signal):
    cluster = make(PostgresCluster).boot().seed()
    started = on_all(cluster, "SELECT pg_postmaster_start_time()")
    old = cluster.wait_for(lambda: resident_driver(cluster, "alpha"), "the resident driver")
    cluster.inside("alpha", ["sh", "-c", f"kill -{signal} {old}"])
    cluster.wait_for(
        lambda: (new := resident_driver(cluster, "alpha")) and old not in new.split(),
        "it is replaced",
        PATIENCE,
    )
    assert cluster.wait_in_sync() == "alpha"
    assert on_all(cluster, "SELECT pg_postmaster_start_time()") == started
    cluster.must("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)
