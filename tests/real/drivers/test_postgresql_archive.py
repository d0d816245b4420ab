# SPDX-License-Identifier: Apache-2.0
"""The driver for PostgreSQL with a WAL archive and backups. A restore is the judge."""

import re

import pytest
from real.drivers.postgresql_hosts import DEBIAN, SHARED, nodes
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    both_ends,
    churn,
    diverge,
    every_version,
    make_hosts,
    make_synchronous_replica,
    only_debian,
    pytestmark,
    switch_over,
)
from real.drivers.test_postgresql_server import bring_up, restart
from real.drivers.verbs import until

ARCHIVE, BACKUP = f"{SHARED}/wal", f"{SHARED}/backup"
#: As in PostgreSQL's manual, the command refuses a file that the archive has.
SETTINGS = f"""
archive_mode = on
archive_command = 'test ! -f {ARCHIVE}/%f && cp %p {ARCHIVE}/%f'
restore_command = 'cp {ARCHIVE}/%f %p'
"""
TRIAL = "/var/lib/postgresql/trial"


@pytest.fixture(name="alpha")
def make_archiving_primary(host):
    alpha = host("alpha")
    alpha.as_postgres(f"mkdir {ARCHIVE}")
    alpha.configure(SETTINGS)
    alpha.lead()
    alpha.as_postgres(f"{alpha.bin}/pg_basebackup -h /run/postgresql -c fast -X none -D {BACKUP}")
    return alpha


def archive_all(primary):
    primary.sql("SELECT pg_create_restore_point('end')", "SELECT pg_switch_wal()")

    def is_done():
        primary.status()
        return not list(primary.path("pg_wal/archive_status").glob("*.ready"))

    until(is_done, "the archiver")


def insert_and_crash(primary, *rows):
    """Begins a new timeline after each row, all in the same WAL segment."""
    for row in rows:
        primary.insert(row)
        primary.crash()  # a clean shutdown would begin a new segment
        bring_up(primary)


def start_and_catch_up(replica, primary):
    replica.run("start")
    replica.reaches("replica")
    replica.follow(primary)
    until(lambda: primary.has_reached(replica), "the replica to catch up")


def restored_rows(host, settings="archive_mode = off", work="SELECT"):
    """Restores the backup beside the cluster, up to the end of the archive."""
    host.path("/run/trial.conf").write_text(
        f"{SETTINGS}\n{settings}\nport = 5433\nhot_standby = off\nshared_buffers = 2MB\n"
        "unix_socket_directories = '/run/postgresql'\n"
    )
    host.as_postgres(f"""
        rm -rf {TRIAL}; cp -a {BACKUP} {TRIAL}; cd {TRIAL}
        mv standby.signal recovery.signal; rm postgresql.auto.conf
        cp /run/trial.conf postgresql.conf; echo 'local all all peer' >pg_hba.conf
        {host.bin}/pg_ctl -D . -l /var/log/postgresql/trial-log start""")
    until(lambda: "ready" in host.path(TRIAL + "/postmaster.pid").read_text(), "the restore")
    return host.as_postgres(f"""
        {host.bin}/psql -XAt -h /run/postgresql -p 5433 -c 'SELECT n FROM t ORDER BY n' | xargs
        {host.bin}/psql -Xq -h /run/postgresql -p 5433 -c '{work}' >/dev/null
        {host.bin}/pg_ctl -sD {TRIAL} stop""")


@every_version
def test_a_power_cut_does_not_lead_onto_the_timeline_of_a_trial_restore(alpha):
    """Fault 78: the trial has archived a timeline of its own."""
    archive_all(alpha)
    assert restored_rows(alpha, "") == "1"
    alpha.insert(2)
    alpha.crash()
    bring_up(alpha)
    assert alpha.rows() == "1 2"
    archive_all(alpha)
    assert restored_rows(alpha) == "1 2"


@both_ends
def test_a_replica_that_returns_alone_does_not_open_on_the_timeline_of_a_trial_restore(alpha, beta):
    beta.configure(SETTINGS)
    archive_all(alpha)
    assert restored_rows(alpha, "max_connections = 20") == "1"
    alpha.insert(2)
    for each in alpha, beta:
        each.crash()
    bring_up(beta)
    assert beta.rows() == "1 2"


@both_ends
def test_moves_and_restarts_skip_the_timelines_of_trial_restores(alpha, beta):
    restored_rows(alpha, "")
    switch_over(alpha, beta)
    beta.insert(2)
    archive_all(beta)
    assert restored_rows(beta, "") == "1 2"
    restart(beta, WAIT_FOR="alpha")
    alpha.follow(beta)
    beta.insert(3)
    archive_all(beta)
    assert restored_rows(beta) == "1 2 3"


@both_ends
@pytest.mark.parametrize("before, after", [(False, False), (True, False), (False, True)])
def test_a_replica_follows_after_it_has_missed_two_promotions(alpha, beta, before, after):
    """A promotion renames the last segment of the old timeline to .partial if the server archives.
    The segment may be the replica's current one or a later one, and may be complete or not."""
    alpha.run("wait-for")
    beta.run("stop")
    alpha.insert(2)
    if before:
        archive_all(alpha)
    insert_and_crash(alpha, 3, 4)
    if after:
        archive_all(alpha)
    alpha.insert(5)
    assert not list(alpha.path("pg_wal").glob("00000003" + "?" * 16))
    beta.run("start")
    beta.reaches("replica")
    assert beta.follow(alpha)["state"] == "replica"
    until(lambda: alpha.has_reached(beta), "the replica to catch up")
    alpha.crash()
    beta.run("promote")
    assert beta.rows() == "1 2 3 4 5"


@both_ends
def test_an_interrupted_follow_leaves_no_wal_of_an_unknown_timeline(host, alpha, beta):
    """The archive is down, so the next primary uses the numbers of the lost timelines again."""
    gamma = host("Gamma-3")
    for each in alpha, beta, gamma:
        each.variables["NODES"] = nodes("alpha", "beta", "Gamma-3")
    alpha.run("wait-for")
    gamma.join(alpha)
    alpha.shell(f"chmod a-w {ARCHIVE}")
    for row, replica in (2, beta), (3, gamma):
        alpha.insert(row)
        until(lambda replica=replica: alpha.has_reached(replica), "the replica to catch up")
        replica.run("follow")
    insert_and_crash(alpha, 98, 99)
    alpha.path("pg_wal/00000003.history").chmod(0)  # as if alpha were lost at this step
    assert beta.attempt("follow", PRIMARY="alpha") != 0
    alpha.crash()
    gamma.run("promote")
    insert_and_crash(gamma, 4)
    assert beta.follow(gamma)["state"] == "replica"
    until(lambda: beta.sql("SELECT max(n) > 3 FROM t") == "t", "the replay")
    assert beta.rows() == "1 2 3 4"
    gamma.run("wait-for", WAIT_FOR="beta")
    gamma.insert(5)
    gamma.crash()
    beta.run("promote")
    assert beta.rows() == "1 2 3 4 5"


@both_ends
def test_a_copy_from_a_backup_catches_up_across_two_promotions_in_one_segment(host, alpha):
    """The archive has that segment only as .partial files, which a recovery does not read."""
    insert_and_crash(alpha, 2, 3)
    beta = host("beta")
    beta.run("rebuild", PRIMARY="alpha", PARAM_restore=f"cp -a {BACKUP}/. $PGDATA")
    assert " kB (" not in beta.output
    alpha.crash()
    bring_up(beta)
    assert beta.rows() == "1 2 3"


@both_ends
@pytest.mark.parametrize("change", ["moves", "missed promotions"])
def test_a_former_replica_does_not_archive_the_end_of_an_old_timeline(alpha, beta, change):
    """A restore on a new node would take that segment for the sign of a trial restore."""
    if change == "moves":
        switch_over(alpha, beta)
        switch_over(beta, primary := alpha)
    else:
        alpha.run("wait-for")
        beta.run("stop")
        insert_and_crash(alpha, 2, 3)
        start_and_catch_up(beta, alpha)
        alpha.crash()
        (primary := beta).run("promote")
    primary.variables["NODES"] = nodes(primary.name)  # so that no slot keeps the segment
    primary.run("wait-for")
    primary.insert(4)
    rows = primary.rows()

    def has_only_new_segments():
        primary.sql("CHECKPOINT")
        archive_all(primary)
        return not list(primary.path("pg_wal").glob("00000002" + "?" * 16))

    until(has_only_new_segments, "the removal of the old segments")
    primary.run("stop")
    data = primary.data
    primary.as_postgres(f"rm -r {data} {data}.failoverd; cp -a {BACKUP} {data}")
    primary.run("create")
    bring_up(primary)
    assert primary.rows() == rows


@both_ends
@pytest.mark.parametrize("lags", [False, True])
def test_a_replica_that_cannot_open_has_its_position_after_two_promotions(alpha, beta, lags):
    """A prepared transaction with many subtransactions keeps the replica from opening."""
    for each in alpha, beta:
        each.configure("max_prepared_transactions = 1")
    beta.run("stop")
    restart(alpha)
    beta.run("start")
    beta.reaches("replica")
    beta.follow(alpha)
    alpha.sql("BEGIN", *["SAVEPOINT s; INSERT INTO t VALUES (2)"] * 70, "PREPARE TRANSACTION 'p'")
    alpha.sql("CHECKPOINT")
    until(lambda: alpha.has_reached(beta), "the replica to catch up")
    beta.run("stop")
    if lags:
        alpha.sql("SELECT pg_logical_emit_message(true, 'filler', repeat('x', 1 << 20))")
    insert_and_crash(alpha, 3, 4)
    start_and_catch_up(beta, alpha)
    confirmed = int(alpha.status()["replica.beta"])
    alpha.crash()
    facts = beta.reaches("replica")
    assert "accepts no queries" in facts["detail"] and int(facts["position"]) >= confirmed


@only_debian
def test_a_copy_on_a_foreign_timeline_has_no_position_and_is_not_promoted(alpha):
    archive_all(alpha)
    restored_rows(alpha, "")
    alpha.insert(2)
    alpha.crash()
    alpha.as_postgres(f"""
        cd {alpha.data}; rm postmaster.pid /run/postgresql/.s.*.lock
        sed -i /^restore_command/d postgresql.auto.conf""")
    alpha.start_by_hand()
    assert "position" not in alpha.reaches("diverged")
    assert alpha.attempt("promote") != 0 and "failoverd did not make" in alpha.output


@both_ends
@pytest.mark.parametrize("change", ["move", "loss", "rewind", "new copy"])
def test_the_next_primary_archives_the_backlog(alpha, beta, change):
    """Fault 78: segments wait for a slow archive."""
    alpha.shell(f"chmod a-w {ARCHIVE}")
    for _ in range(2):
        churn(alpha, 3)
        alpha.sql("SET synchronous_commit = remote_apply", "UPDATE t SET n = n")
        beta.sql("CHECKPOINT")
        facts, _ = alpha.status(), beta.status()
    primary = beta
    if change == "move":
        switch_over(alpha, beta)
    elif change == "rewind":
        diverge(alpha, beta)
        alpha.join(beta)
        switch_over(beta, primary := alpha)
    else:
        if change == "new copy":
            beta.shell(f"rm {beta.data}/failoverd.id")
            beta.join(alpha)
        alpha.crash()
        beta.run("promote")
    primary.insert(4)
    alpha.shell(f"chmod u+w {ARCHIVE}")
    archive_all(primary)
    assert restored_rows(primary) == primary.rows()
    assert facts["ready"] == "no" and "archiving fails" in facts["detail"]
    assert facts["archiving-fails"] == "yes" and "archiving-fails" not in primary.status()
    assert "ready" not in primary.status()


@only_debian
def test_a_replica_keeps_only_what_is_not_archived(alpha, beta):
    oldest = min(beta.path("pg_wal").glob("?" * 24))
    churn(alpha)
    archive_all(alpha)

    def is_removed():
        churn(alpha, 1)
        alpha.status(), beta.status(), beta.sql("CHECKPOINT")
        return not oldest.exists()

    until(is_removed)


@only_debian
def test_a_backlog_beyond_the_slot_limit_is_reported_before_and_after_a_takeover(alpha, beta):
    beta.sql("ALTER SYSTEM SET max_slot_wal_keep_size = '1MB'")
    beta.reload()
    alpha.shell(f"chmod a-w {ARCHIVE}")
    churn(alpha)
    until(lambda: beta.sql("CHECKPOINT") and "it lacks" in beta.status().get("detail", ""))
    alpha.crash()
    alpha.shell(f"chmod u+w {ARCHIVE}")
    beta.run("promote")
    archive_all(beta)
    assert "take a new backup" in beta.status()["detail"]
    alpha.shell(f"rm -r {alpha.data}")
    alpha.join(beta)
    switch_over(beta, alpha)
    archive_all(alpha)
    assert "take a new backup" in alpha.status()["detail"]
    alpha.as_postgres(f"{alpha.bin}/pg_basebackup -c fast -D {BACKUP}2")
    assert "ready" not in alpha.status()


@both_ends
def test_an_archive_that_does_not_answer_prevents_no_takeover(alpha, beta):
    beta.configure("restore_command = 'sleep 1000'")
    alpha.crash()
    assert beta.run("promote")["state"] == "primary"
    beta.insert(2)


@both_ends
@pytest.mark.parametrize("signal", ["recovery", "standby"])
def test_a_point_in_time_restore_stops_at_its_target(alpha, beta, signal):
    alpha.sql("INSERT INTO t VALUES (2)", "SELECT pg_create_restore_point('good')", "DROP TABLE t")
    archive_all(alpha)
    alpha.run("stop")
    alpha.as_postgres(
        f"rm -r {alpha.data}; cp -a {BACKUP} {alpha.data}; touch {alpha.data}/{signal}.signal"
    )
    alpha.configure("recovery_target_name = good")
    assert "id" not in alpha.status()
    alpha.variables["DATA_ID"] = beta.variables["DATA_ID"] = "00000002"
    alpha.run("create")
    bring_up(alpha)
    alpha.insert(3)
    beta.join(alpha)
    archive_all(alpha)
    assert beta.rows() == restored_rows(alpha) == "1 2 3"


@both_ends
@pytest.mark.parametrize("way", ["by hand", "parameter", "failing parameter"])
def test_a_copy_is_made_from_a_backup(host, alpha, way):
    alpha.insert(2)
    churn(alpha)
    archive_all(alpha)
    restored_rows(alpha, "")
    alpha.insert(3)
    beta = host("beta")
    if way == "by hand":
        beta.as_postgres(f"cp -a {BACKUP} {beta.data}")
    else:
        beta.variables["PARAM_restore"] = f"cp -a {BACKUP}/. $PGDATA; test '{way}' = parameter"
    assert (" kB (" in beta.join(alpha)) == (way == "failing parameter")
    until(lambda: beta.rows() == "1 2 3")
    assert not beta.kept()


@pytest.mark.parametrize("version", [DEBIAN])
def test_pgbackrest_makes_a_copy_and_restores_across_a_takeover(host):
    alpha, beta = host("alpha"), host("beta")
    tool = f"pgbackrest --config={SHARED}/pgbackrest.conf --stanza=db"
    alpha.path(f"{SHARED}/pgbackrest.conf").write_text(
        f"[global]\nrepo1-path={SHARED}/repo\nlock-path=/run/postgresql\nspool-path={SHARED}\n"
        f"log-level-file=off\ncompress-type=none\nstart-fast=y\n[db]\npg1-path={alpha.data}\n"
    )
    alpha.configure(f"archive_mode = on\narchive_command = '{tool} archive-push %p'")
    alpha.lead()
    alpha.as_postgres(f"{tool} stanza-create; {tool} backup")
    assert " kB (" not in beta.join(alpha, PARAM_restore=f"{tool} restore")
    alpha.run("wait-for", WAIT_FOR="beta")
    alpha.configure("archive_command = false")
    alpha.insert(2)
    churn(alpha)
    alpha.insert(3)
    alpha.crash()
    beta.run("promote")
    beta.sql("INSERT INTO t VALUES (4)", "SELECT pg_create_restore_point('good')", "DROP TABLE t")
    beta.as_postgres(f"{tool} check")
    beta.run("stop")
    beta.as_postgres(f"{tool} restore --delta --type=name --target=good")
    beta.run("create", DATA_ID="00000002")
    bring_up(beta, DATA_ID="00000002")
    assert beta.rows() == "1 2 3 4"


@both_ends
@pytest.mark.parametrize("reason", ["stop", "shutdown"])
def test_a_planned_stop_waits_for_a_slow_archive(alpha, reason):
    archive_all(alpha)
    alpha.configure(f"archive_command = 'sleep 1.5; cp %p {ARCHIVE}/%f'")
    alpha.sql("INSERT INTO t VALUES (2)", "SELECT pg_switch_wal()", "INSERT INTO t VALUES (3)")
    assert "detail" not in alpha.run("demote", REASON=reason)
    assert restored_rows(alpha) == "1 2 3"


@only_debian
def test_a_restore_to_the_end_is_refused_while_the_archive_lacks_the_last_commits(alpha):
    archive_all(alpha)
    alpha.shell(f"chmod a-w {ARCHIVE}")
    alpha.insert(2)
    assert "not archived" in alpha.run("demote", REASON="stop")["detail"]
    alpha.as_postgres(f"mv {alpha.data} {TRIAL}; cp -a {BACKUP} {alpha.data}; chmod u+w {ARCHIVE}")
    assert alpha.attempt("create") != 0
    segment = alpha.output.partition("the archive lacks ")[2][:24]
    alpha.as_postgres(f"cp {TRIAL}/pg_wal/{segment} {ARCHIVE}")
    alpha.run("create")
    bring_up(alpha)
    assert alpha.rows() == "1 2"


@both_ends
def test_a_copy_from_a_backup_has_the_present_settings_and_keeps_its_wal_disk(alpha, beta):
    alpha.sql("ALTER SYSTEM SET work_mem = '7MB'")
    for each in alpha, beta:
        each.configure("temp_buffers = 9MB")
    beta.run("stop")
    beta.as_postgres(
        f"cd /var/log/postgresql; mv {beta.data}/pg_wal .; ln -s $PWD/pg_wal {beta.data}"
    )
    assert " kB (" not in beta.join(
        alpha, REASON="command", PARAM_restore=f"cp -a {BACKUP}/. $PGDATA"
    )
    assert (beta.sql("SHOW work_mem"), beta.sql("SHOW temp_buffers")) == ("7MB", "9MB")
    assert beta.path("pg_wal").is_symlink()


@both_ends
@pytest.mark.parametrize("is_new_node", [False, True])
def test_a_restore_does_not_silently_follow_the_timeline_of_a_trial_restore(alpha, is_new_node):
    archive_all(alpha)
    restored_rows(alpha, "")
    alpha.insert(2)
    archive_all(alpha)
    alpha.run("stop")
    lost = f"{alpha.data} {alpha.data}.failoverd" if is_new_node else alpha.data
    alpha.as_postgres(f"rm -r {lost}; cp -a {BACKUP} {alpha.data}")
    assert alpha.attempt("create") != 0 and "trial restore" in alpha.output
    timeline = re.search(r"(?:last saw|WAL of) timeline (\d+)", alpha.output)[1]
    alpha.configure(f"recovery_target_timeline = {timeline}")
    alpha.run("create")
    bring_up(alpha)
    assert alpha.rows() == "1 2"


def restore_on_new_node(host):
    host.crash()
    host.as_postgres(f"rm -r {host.data} {host.data}.failoverd; cp -a {BACKUP} {host.data}")


@both_ends
@pytest.mark.parametrize("trial", ["by hand", "by another cluster"])
def test_a_new_node_does_not_follow_a_trial_that_began_at_the_end_of_the_archive(alpha, trial):
    """The primary is lost before it archives again, so the trial has bypassed nothing."""
    archive_all(alpha)
    timeline = alpha.sql("SELECT timeline_id FROM pg_control_checkpoint()")
    if trial == "by hand":
        restored_rows(alpha, "", "DELETE FROM t")
    else:
        restore_on_new_node(alpha)
        alpha.run("create", DATA_ID="00000002")
        bring_up(alpha, DATA_ID="00000002")
        alpha.sql("DELETE FROM t")
        archive_all(alpha)
    restore_on_new_node(alpha)
    assert alpha.attempt("create") != 0 and "trial restore" in alpha.output
    alpha.configure(f"recovery_target_timeline = {timeline}")
    alpha.run("create")
    bring_up(alpha)
    assert alpha.rows() == "1"


@both_ends
@pytest.mark.parametrize("is_last_archived", [True, False])
def test_a_restore_on_a_new_node_follows_the_timeline_of_a_promotion(alpha, is_last_archived):
    alpha.crash()
    bring_up(alpha)
    alpha.insert(2)
    archive_all(alpha)
    if not is_last_archived:
        insert_and_crash(alpha, 3)
        history = max(alpha.path("pg_wal").glob("*.history")).name
        until(alpha.path(f"{ARCHIVE}/{history}").exists, "the history file")
    restore_on_new_node(alpha)
    alpha.run("create")
    bring_up(alpha)
    assert alpha.rows() == "1 2"


@only_debian
def test_a_replica_deletes_nothing_from_the_archive(alpha, beta):
    """The setting is left over from a standby, and has no effect on a primary."""
    beta.configure(f"archive_cleanup_command = '{beta.bin}/pg_archivecleanup {ARCHIVE} %r'")
    churn(alpha)
    alpha.sql("SET synchronous_commit = remote_apply", "INSERT INTO t VALUES (2)")
    archive_all(alpha)
    archived = set(alpha.path(ARCHIVE).iterdir())
    beta.sql("CHECKPOINT")
    assert archived <= set(alpha.path(ARCHIVE).iterdir())


@only_debian
def test_a_replica_whose_command_archives_nothing_is_unready(alpha, beta):
    beta.configure("archive_command = '/bin/true'")
    alpha.status()
    facts = beta.status()
    assert facts.get("ready") == "no" and "no archive_command" in facts["detail"]


@only_debian
def test_a_replica_that_archives_too_reports_a_failure_and_skips_duplicates(host):
    alpha, beta = host("alpha"), host("beta")
    alpha.as_postgres(f"mkdir {ARCHIVE}")
    alpha.configure(SETTINGS + "archive_mode = always")
    alpha.lead()
    beta.join(alpha)
    beta.configure("archive_command = false\nrestore_command = false")
    churn(alpha, 2)
    archive_all(alpha)
    until(lambda: "archiving fails" in beta.status().get("detail", ""))
    beta.configure("max_connections = 150")
    until(lambda: "archiving" not in beta.status()["detail"])
    assert beta.status()["archiving-fails"] == "yes", "another problem has hidden it"
    beta.configure(SETTINGS + "archive_mode = always")
    until(lambda: beta.status() and not list(beta.path("pg_wal/archive_status").glob("*.ready")))


@only_debian
def test_an_incomplete_file_in_the_archive_is_named_as_the_cause(alpha):
    name = alpha.sql("INSERT INTO t VALUES (2)", "SELECT pg_walfile_name(pg_current_wal_lsn())")
    alpha.as_postgres(f"head -c 24 {alpha.data}/pg_wal/{name} >{ARCHIVE}/{name}")
    alpha.sql("SELECT pg_switch_wal()")
    assert f"{name}: remove the incomplete" in until(lambda: alpha.status().get("detail"))
