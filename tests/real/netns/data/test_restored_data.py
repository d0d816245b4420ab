# SPDX-License-Identifier: Apache-2.0
"""Whatever an operator restores or reinstalls, no commit that is still on a disk is destroyed."""

import shutil
import subprocess

import pytest

from lab.postgresql import PATIENCE, ROLE, PostgresCluster
from lab.shares import Directory, add_witness

KEPT = "db may lack acknowledged writes that are kept aside on"


@pytest.fixture(name="cluster")
def make_cluster(make):
    cluster = make(PostgresCluster).boot().seed()
    cluster.sql("CHECKPOINT")  # PostgreSQL 15 cannot rewind before the first one
    return cluster


def state_of(cluster, name):
    return cluster.members[name].directory / "state"


def back_up_state(cluster, name):
    return {file: file.read_bytes() for file in state_of(cluster, name).glob("state*")}


def restore_state(backup):
    """Writes into the same files, which shows as little as a rollback of the disk."""
    assert backup
    for file, content in backup.items():
        file.write_bytes(content)
        for serial in list(file.parent.glob("serial.*")):
            serial.rename(serial.with_name("serial.1"))


def lose_state(cluster, name):
    shutil.rmtree(state_of(cluster, name))
    state_of(cluster, name).mkdir(0o700)


def problems(cluster, name):
    status = cluster.status(name)
    return "\n".join(status.json["problems"]) if status else ""


def wait_problem(cluster, words, *names):
    for name in names:
        cluster.wait_for(
            lambda: words in problems(cluster, name),
            lambda: f"'{words}' on {name}: {problems(cluster, name)}",
            PATIENCE,
        )


def wait_healthy(cluster):
    for name in cluster.members:
        cluster.wait_for(
            lambda: cluster.command(name, "status")[0] == 0,
            lambda: cluster.command(name, "status")[1],
            PATIENCE,
        )


def rebuild_as_advised(cluster, name):
    advice = f"`failoverd rebuild {ROLE} {name}` to replace its user data; it is a restored backup"
    cluster.wait_for(
        lambda: advice in cluster.command(name, "status", ROLE)[1],
        lambda: cluster.command(name, "status", ROLE)[1],
        PATIENCE,
    )
    cluster.must(name, "rebuild", ROLE, name, timeout=PATIENCE)


def has_kept_rows(cluster, name, rows):
    """Starts a server on the newest data that the node has kept aside."""
    assert cluster.kept(name), f"{name} has kept nothing aside"
    data = f"/var/lib/postgresql/{cluster.version}/{cluster.kept(name)[-1].name}"
    return (
        f'count = "{rows}"'
        in cluster.members[name].host.run(
            [
                "sh",
                "-ec",
                f"""
        rm -f {data}/standby.signal; touch {data}/postgresql.conf
        cd /usr/lib/postgresql/{cluster.version}/bin
        echo 'SELECT count(*) FROM items' | runuser -u postgres -- ./postgres --single -D {data}
        """,
            ]
        )[1]
    )


def commit_alone_and_lose_power(cluster):
    """Leaves all members off, and w1 with a backup from before alpha's 100 rows."""
    backup = back_up_state(cluster, "w1")
    cluster.power_off("beta")
    cluster.commit(100)
    cluster.power_off("alpha")
    cluster.power_off("w1")
    restore_state(backup)


@pytest.mark.parametrize(
    "own_state", [pytest.param("intact", marks=pytest.mark.ci), "restored", "lost"]
)
def test_a_primary_is_kept_aside_after_a_restore_that_nothing_recognizes(cluster, own_state):
    """Fault 76: the witness forgets that beta is stale."""
    backup = back_up_state(cluster, "alpha")
    commit_alone_and_lose_power(cluster)
    if own_state == "restored":
        restore_state(backup)
    elif own_state == "lost":
        lose_state(cluster, "alpha")
    cluster.power_on("w1")
    cluster.power_on("beta")
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    cluster.power_on("alpha")
    assert cluster.wait_in_sync() == "beta" and cluster.count() == 0
    assert has_kept_rows(cluster, "alpha", 100)
    cluster.power_off("alpha")
    cluster.power_on("alpha")
    wait_problem(cluster, f"{KEPT} alpha", *cluster.members)
    cluster.wait_in_sync()
    cluster.must("beta", "clear", ROLE)
    wait_healthy(cluster)
    assert has_kept_rows(cluster, "alpha", 100)


def test_a_witness_that_is_restored_with_join_promotes_no_stale_copy(cluster):
    commit_alone_and_lose_power(cluster)
    cluster.power_on("w1", start=False)
    cluster.start("w1", words=["--join"])
    cluster.power_on("beta")
    cluster.wait_for(
        lambda: (
            (status := cluster.status("beta"))
            and status.copy(ROLE, "beta")["driver_state"] == "replica"
        ),
        "beta runs",
        PATIENCE,
    )
    assert cluster.holds_for(3 * cluster.promise, lambda: cluster.owner(ROLE, "beta") is None)
    cluster.power_on("alpha")
    assert cluster.wait_in_sync() == "alpha" and cluster.count() == 100


@pytest.mark.parametrize("is_late", [True, False])
def test_a_replica_outlasts_the_restore_of_its_primary(cluster, is_late):
    """All machines are reverted: the states are as old as the data, and no seal shows it."""
    backups = [back_up_state(cluster, name) for name in cluster.members]
    cluster.inside(
        "alpha",
        [
            "runuser",
            "-u",
            "postgres",
            "--",
            "pg_basebackup",
            "-c",
            "fast",
            "-D",
            "/var/lib/postgresql/backup",
        ],
    )
    cluster.commit(100)
    for name in ("w1", *cluster.nodes):
        cluster.power_off(name)
    for backup in backups:
        restore_state(backup)
    shutil.rmtree(cluster.data("alpha"))
    (cluster.disk("alpha") / "lib/backup").rename(cluster.data("alpha"))
    (cluster.data("alpha") / "failoverd.seal").unlink()
    for name in ("alpha", "w1") if is_late else cluster.members:
        cluster.power_on(name)
    if not is_late:
        assert cluster.wait_in_sync() == "beta" and cluster.count() == 100
        return
    cluster.wait_up(ROLE, "alpha", seen_by="alpha", timeout=PATIENCE)
    cluster.power_on("beta")
    assert cluster.wait_in_sync() == "alpha" and has_kept_rows(cluster, "beta", 100)
    wait_problem(cluster, f"{KEPT} beta", *cluster.members)


def test_a_primary_that_is_restored_in_a_maintenance_gives_way_to_its_replica(cluster):
    """Otherwise new writes would take it past its old position, and hide the restore."""
    cluster.inside(
        "alpha",
        [
            "runuser",
            "-u",
            "postgres",
            "--",
            "pg_basebackup",
            "-c",
            "fast",
            "-D",
            "/var/lib/postgresql/backup",
        ],
    )
    cluster.sql("CREATE TABLE filler AS SELECT generate_series(1, 10000)")
    cluster.commit(100)
    position = int(cluster.sql("SELECT pg_current_wal_flush_lsn() - '0/0'")[0])
    cluster.wait_for(
        lambda: cluster.status("alpha").copy(ROLE, "alpha")["position"] >= position,
        "the daemon has seen these writes",
    )
    cluster.must("alpha", "maintenance", ROLE)
    control = f"pg_ctlcluster --skip-systemctl-redirect {cluster.version} main"
    cluster.inside(
        "alpha",
        [
            "sh",
            "-ec",
            f"""
        {control} stop -m fast
        cd /var/lib/postgresql/{cluster.version}
        rm -r main; mv ../backup main; rm main/standby.signal
        {control} start >/dev/null 2>&1 &""",
        ],
    )

    cluster.wait_up(ROLE, "beta", timeout=PATIENCE)
    rebuild_as_advised(cluster, "alpha")
    assert cluster.wait_in_sync() == "beta" and cluster.count() == 100
    wait_problem(cluster, f"{KEPT} alpha", *cluster.members)


def test_a_young_backup_is_neither_promoted_nor_brought_up_to_date(cluster):
    """The backup is made after the last commit, so no position can show it."""
    cluster.commit(100)
    for name in ("w1", *cluster.nodes):
        cluster.power_off(name)
    data, backup = cluster.data("alpha"), cluster.disk("alpha") / "backup"
    subprocess.run(["cp", "-a", data, backup], check=True)
    shutil.rmtree(data)
    backup.rename(data)
    for name in "alpha", "w1":
        cluster.power_on(name)
    wait_problem(cluster, "waits for beta", "alpha")
    assert cluster.holds_for(3 * cluster.promise, lambda: cluster.owner(ROLE, "alpha") is None)
    cluster.power_on("beta")
    cluster.wait_up(ROLE, "beta", timeout=PATIENCE)
    rebuild_as_advised(cluster, "alpha")
    assert cluster.wait_in_sync() == "beta" and has_kept_rows(cluster, "alpha", 100)


def test_an_ordinary_takeover_rewinds_the_old_primary_even_after_a_reload(cluster):
    cluster.begin_writing()
    cluster.ledger.wait_commit(server="alpha")
    cluster.isolate("alpha")
    cluster.ledger.wait_commit(server="beta")
    cluster.power_off("alpha")
    cluster.heal()
    cluster.must("beta", "reload")
    cluster.power_on("alpha")
    cluster.wait_log("alpha", "pg_rewind: Done!", timeout=PATIENCE)
    wait_healthy(cluster)
    assert not cluster.kept("alpha")


def test_a_replica_that_was_cut_off_during_the_failure_rewinds_the_old_primary(cluster):
    cluster.begin_writing()
    cluster.ledger.wait_commit(server="alpha")
    # alpha loses the witness first, so it cannot drop beta from the set.
    cluster.isolate("w1")
    cluster.isolate("beta")
    cluster.wait_for(lambda: cluster.status("beta").heard() == {"beta"}, "beta hears nobody")
    cluster.power_off("alpha")
    cluster.heal()
    cluster.ledger.wait_commit(server="beta")
    cluster.power_on("alpha")
    assert cluster.wait_in_sync() == "beta" and not cluster.kept("alpha")
    cluster.wait_log("alpha", "pg_rewind: Done!")
    wait_healthy(cluster)


def test_a_witness_that_is_restored_while_the_replica_is_cut_off_proves_nothing(cluster):
    backups = [back_up_state(cluster, name) for name in ("alpha", "w1")]
    cluster.isolate("beta")
    cluster.commit(100)
    for name in "alpha", "w1":
        cluster.power_off(name)
    for backup in backups:
        restore_state(backup)
    cluster.power_on("w1")
    cluster.heal()
    cluster.wait_up(ROLE, "beta", seen_by="beta", timeout=PATIENCE)
    cluster.power_on("alpha")
    assert cluster.wait_in_sync() == "beta" and has_kept_rows(cluster, "alpha", 100)
    wait_problem(cluster, f"{KEPT} alpha", *cluster.members)


def reinstall(cluster, *names):
    for name in names:
        cluster.power_off(name)
    for name in names:
        lose_state(cluster, name)
        shutil.rmtree(cluster.disk(name), ignore_errors=True)


def test_the_setup_script_on_reinstalled_hosts_starts_no_empty_database(cluster):
    """beta has the data, and is not heard."""
    cluster.commit(100)
    reinstall(cluster, "w1", "alpha")
    cluster.isolate("beta")
    for name in ("alpha", "w1"):
        cluster.power_on(name)
    cluster.wait_for(lambda: cluster.status("alpha"), "alpha answers")
    assert cluster.holds_for(
        3 * cluster.promise,
        lambda: (
            "not seeded" not in problems(cluster, "alpha")
            and cluster.command("alpha", "seed", ROLE, "alpha")[0] != 0
        ),
    )
    assert not (cluster.data("alpha") / "failoverd.id").exists()


@pytest.mark.parametrize("data", ["intact", "lost"])
def test_a_stale_survivor_is_not_promoted_when_most_voters_have_lost_their_state(cluster, data):
    """Only beta's state is left, and it still lists beta as in sync."""
    cluster.power_off("beta")
    cluster.commit(100)
    cluster.power_off("alpha")
    reinstall(cluster, "w1")
    lose_state(cluster, "alpha")
    if data == "lost":
        shutil.rmtree(cluster.disk("alpha"))
    for name in cluster.members:
        cluster.power_on(name)
    cluster.force_all("beta")
    cluster.settle()

    assert cluster.holds_for(3 * cluster.promise, lambda: cluster.owner(ROLE, "beta") is None)
    wait_problem(cluster, "because quorum was forced", *cluster.members)
    wait_problem(cluster, "the data on beta is at replication position", "alpha")
    assert "move db NODE --accept-data-loss" in cluster.must("alpha", "seed", ROLE, "alpha")
    best, rows = ("alpha", 100) if data == "intact" else ("beta", 0)
    cluster.must("beta", "move", ROLE, best, "--accept-data-loss")
    assert cluster.wait_in_sync() == best and cluster.count() == rows


def test_a_seed_does_not_put_a_new_installation_over_a_database(make):
    cluster = make(PostgresCluster)
    server = ["pg_ctlcluster", cluster.version, "main"]
    cluster.inside("alpha", [*server, "start"])
    rows = "CREATE TABLE precious AS SELECT generate_series(1, 50000)"
    cluster.inside("alpha", ["runuser", "-u", "postgres", "--", "psql", "-c", rows])
    cluster.inside("alpha", [*server, "stop"])
    cluster.boot()
    code, _, err = cluster.command("beta", "seed", ROLE, "beta", timeout=PATIENCE)
    assert code == 1 and "alpha may have user data" in err
    cluster.seed("alpha")
    assert "50000" in str(cluster.sql("SELECT count(*) FROM precious"))


def test_an_accepted_loss_does_not_take_a_new_installation(cluster):
    for node in "beta", "alpha":
        cluster.power_off(node)
        shutil.rmtree(cluster.disk(node))
    for node in cluster.nodes:
        cluster.power_on(node)
    wait_problem(cluster, "db has no current copy", "alpha")
    command = "alpha", "move", ROLE, "alpha", "--accept-data-loss"
    code, _, err = cluster.command(*command, timeout=PATIENCE)
    assert code == 1 and "alpha has only a new installation" in err
    cluster.must(*command, "--force", timeout=PATIENCE)
    assert cluster.wait_in_sync() == "alpha"


def test_a_role_continues_from_its_data_when_all_states_are_lost(cluster):
    cluster.commit(100)
    cluster.power_off("beta")
    lose_state(cluster, "beta")
    reinstall(cluster, "w1", "alpha")
    for name in cluster.members:
        cluster.power_on(name)
    cluster.settle()
    code, out, err = cluster.command("alpha", "seed", ROLE, "alpha")
    assert code != 0 and "beta has data of db" in out + err
    wait_problem(
        cluster, "run `failoverd seed db beta` to continue from that data", *cluster.members
    )
    assert cluster.seed("beta").count() == 100
    assert "already seeded" in cluster.must("alpha", "seed", ROLE, "alpha", "--accept-data-loss")
    wait_healthy(cluster)


def test_a_stopped_role_that_could_not_start_after_a_recovery_is_a_risk(cluster):
    cluster.commit(100)
    cluster.must("beta", "stop", ROLE)
    reinstall(cluster, "alpha", "w1")
    for name in ("alpha", "w1"):
        cluster.power_on(name)
    cluster.wait_for(lambda: len(cluster.status("beta").heard()) == 3, "beta hears all")
    cluster.must("beta", "force-quorum", "--voters", "alpha,beta,w1", "--reason", "reinstalled")
    cluster.settle()

    cluster.wait_for(
        lambda: (
            "db is stopped, and has no copy of its data that is known to be current"
            in str(cluster.status("beta").json["risks"])
        ),
        lambda: cluster.command("beta", "status")[1],
    )
    cluster.must("beta", "start", ROLE)
    cluster.must("beta", "move", ROLE, "beta", "--accept-data-loss")
    assert cluster.wait_in_sync() == "beta" and cluster.count() == 100


def test_one_reinstalled_node_needs_no_operator_although_the_store_is_late(make, tmp_path):
    cluster = make(PostgresCluster, witnesses=0)
    store = Directory(cluster, tmp_path / "share")
    add_witness(cluster, store.section)
    cluster.boot().seed().commit(100)
    store.take_away()
    reinstall(cluster, "beta")
    cluster.power_on("beta")
    for name in cluster.nodes:
        cluster.wait_for(
            lambda: (
                (status := cluster.status(name))
                and "waiting for share; if" in str(status.json["warnings"])
            ),
            lambda: cluster.command(name, "status")[1],
        )

    store.bring_back()

    cluster.settle()
    assert "too many voters" not in problems(cluster, "alpha")
    assert cluster.wait_in_sync() == "alpha" and cluster.count() == 100
