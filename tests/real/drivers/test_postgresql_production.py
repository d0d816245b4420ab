# SPDX-License-Identifier: Apache-2.0
"""The driver for PostgreSQL with settings, logical slots, tablespaces and mount points."""

import os
import signal
import threading

import pytest
from real.drivers.postgresql_hosts import ADDRESSES, DEBIAN, nodes
from real.drivers.test_postgresql import (  # noqa: F401 (fixtures and marks)
    REWOUND,
    V17,
    both_ends,
    churn,
    diverge,
    every_version_after_ci,
    make_hosts,
    make_primary,
    make_synchronous_replica,
    only_debian,
    pytestmark,
    switch_over,
    wrap,
)
from real.drivers.test_postgresql_server import bring_up, restart
from real.drivers.verbs import until

RULE = "host postgres postgres samenet trust"


def problem(primary, replica):
    """Why the replica is not ready, after both have exchanged their news."""
    primary.status()
    facts = replica.status()
    return facts["detail"] if facts.get("ready") == "no" else ""


def restart_replica(replica, primary):
    replica.run("stop")
    replica.run("start")
    replica.reaches("replica")
    replica.follow(primary)
    until(lambda: primary.has_reached(replica))


@pytest.mark.ci
@only_debian
def test_only_the_first_copy_brings_the_settings_and_the_rules_along(host):
    alpha, beta = host("alpha"), host("beta")
    alpha.as_postgres(
        f"cd {alpha.config}; echo {RULE} >>pg_hba.conf; echo work_mem = 7MB >conf.d/a.conf\n"
        "mkdir empty; echo include_dir empty >>postgresql.conf"
    )
    beta.configure("cluster_name = second")
    alpha.lead()
    beta.join(alpha)
    assert alpha.as_postgres(f"psql -XAth {ADDRESSES['beta']} -c 'SHOW work_mem'") == "7MB"
    assert beta.sql("SHOW cluster_name") == "second" and not problem(alpha, beta)
    beta.configure("work_mem = 9MB")
    beta.shell(f"rm {beta.data}/failoverd.id")
    beta.join(alpha)
    assert beta.sql("SHOW work_mem") == "9MB"


@both_ends
def test_later_differences_make_a_replica_unready_until_they_are_mended(alpha, beta):
    """Fault 80: an administrator changes one node at a time."""
    alpha.as_postgres(f"echo {RULE} >>{alpha.config}/pg_hba.conf")
    assert "pg_hba.conf lacks" in problem(alpha, beta)
    beta.as_postgres(f"echo {RULE} >>{beta.config}/pg_hba.conf")
    assert not problem(alpha, beta)
    beta.configure("wal_level = logical")
    assert "wal_level waits for a restart" in problem(alpha, beta)
    restart_replica(beta, alpha)
    assert "wal_level is 'logical'" in problem(alpha, beta)
    alpha.configure("wal_level = logical")
    assert not problem(alpha, beta)
    assert "waits for a restart" in alpha.status()["detail"] and "ready" not in alpha.status()


@both_ends
def test_the_primary_names_what_a_move_would_lose(alpha):
    assert "detail" not in alpha.status()
    alpha.configure("wal_level = logical")
    alpha.variables["PARAM_accept_unlogged_loss"] = "yes"
    restart(alpha)
    alpha.sql(
        "CREATE UNLOGGED TABLE u ()", "SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')"
    )
    cost = "a move empties unlogged tables and loses the slot cdc"
    assert alpha.run("status", PARAM_accept_slot_loss="yes")["detail"] == cost
    assert alpha.status()["detail"].startswith(cost) and "accept_slot_loss = yes" in alpha.output


@pytest.mark.parametrize("version", [V17, "18"])
def test_a_subscriber_gets_every_commit_once_and_none_that_is_undone(host):
    alpha, beta, subscriber = host("alpha"), host("beta"), host("Gamma-3")
    alpha.configure("wal_level = logical\nlisten_addresses = '*'")
    alpha.as_postgres(f"echo {RULE} >>{alpha.config}/pg_hba.conf")
    alpha.lead()
    alpha.sql("CREATE PUBLICATION p FOR TABLE t")
    beta.join(alpha)
    alpha.run("wait-for", WAIT_FOR="beta")
    subscriber.install()
    subscriber.configure("wal_retrieve_retry_interval = 200ms\nwal_receiver_status_interval = 1s")
    subscriber.start_by_hand()
    subscriber.sql(
        "CREATE TABLE t (n int)",
        f"CREATE SUBSCRIPTION s CONNECTION 'host={ADDRESSES['alpha']},{ADDRESSES['beta']} "
        "target_session_attrs=primary' PUBLICATION p WITH (failover)",
    )
    until(lambda: subscriber.rows() == "1")

    def wait_ready(primary, replica):
        advance = "SELECT pg_current_xact_id()", "SELECT pg_log_standby_snapshot()"
        until(lambda: primary.sql(*advance) and not problem(primary, replica), "the slot")

    wait_ready(alpha, beta)
    for number, (old, new) in enumerate([(alpha, beta), (beta, alpha)], 4):
        switch_over(old, new)
        new.insert(number)
        until(lambda: subscriber.rows() == new.rows(), "the subscriber")
    diverge(alpha, beta)
    until(lambda: subscriber.rows() == "1 3 4 5", "the subscriber")

    # PostgreSQL alone would not make the slot of an absent consumer last on a rebuilt copy.
    subscriber.sql("ALTER SUBSCRIPTION s DISABLE")
    beta.sql("INSERT INTO t VALUES (6)", "SELECT pg_switch_wal()", "CHECKPOINT")
    alpha.join(beta, MAY_REWIND="no")
    beta.crash()
    alpha.run("promote")
    subscriber.sql("ALTER SUBSCRIPTION s ENABLE")
    until(lambda: subscriber.rows() == "1 3 4 5 6", "the subscriber")


def create_slot(primary, name):
    primary.sql(
        f"SELECT pg_create_logical_replication_slot('{name}', 'pgoutput', failover => true)"
    )


def lead_with_slots(primary, *names):
    primary.configure("wal_level = logical")
    primary.lead()
    primary.sql("CREATE PUBLICATION p FOR TABLE t")
    for name in names:
        create_slot(primary, name)
    primary.status()


def slots_of(copy, columns="slot_name, confirmed_flush_lsn"):
    return copy.sql(
        f"SELECT string_agg(concat_ws(':', {columns}), ' ' ORDER BY slot_name) "
        "FROM pg_replication_slots WHERE failover AND NOT temporary"
    )


def inserts_in_slot(primary):
    """Consumes the slot `cdc`."""
    return primary.sql(
        "SELECT count(*) FROM pg_logical_slot_get_binary_changes('cdc', NULL, NULL, "
        "'proto_version', '1', 'publication_names', 'p') WHERE get_byte(data, 0) = ascii('I')"
    )


def bring_back(absent, primary):
    """As the daemon does, which starts a copy again that `follow` has stopped."""

    def follows():
        if absent.status()["state"].startswith("stopped"):
            absent.run("start")
        absent.reaches("replica")
        return absent.follow(primary).get("follows")

    until(follows, "the copy to follow")


def expect_slot_after_return(absent, primary):
    bring_back(absent, primary)
    primary.insert(2)
    until(lambda: absent.rows() == "1 2")
    assert "invalidating obsolete" not in absent.logs()  # an idle server may make the slot anew
    primary.crash()
    absent.run("promote")
    assert inserts_in_slot(absent) == "1"


def prune_catalog(primary):
    """The consumer of the slot `cdc` advances, and VACUUM removes the rows that it needed."""
    dropped = primary.sql("SELECT pg_current_xact_id()")
    until(
        lambda: (
            primary.sql(
                "SELECT pg_log_standby_snapshot()",
                "CHECKPOINT",
                "SELECT count(*) FROM pg_logical_slot_get_binary_changes('cdc', NULL, NULL, "
                "'proto_version', '1', 'publication_names', 'p')",
                f"SELECT age(catalog_xmin) <= age('{dropped}'::xid) FROM pg_replication_slots "
                "WHERE slot_name = 'cdc'",
            )
            == "t"
        ),
        "the slot to advance",
    )
    primary.sql("VACUUM pg_class", "VACUUM pg_attribute")


@pytest.mark.parametrize("version", [V17, "18"])
@pytest.mark.parametrize("absence", ["takeover", "rebuild", "restart", "creation"])
def test_a_copy_that_was_away_can_take_the_slot_over_as_soon_as_it_has_caught_up(host, absence):
    """`absence` is what has happened while it was away. `creation` is that of the slot."""
    alpha, beta = host("alpha"), host("beta")
    lead_with_slots(alpha)
    if absence == "creation":
        beta.join(alpha)
        beta.run("stop")
    create_slot(alpha, "cdc")
    alpha.sql("CREATE TABLE brief (n int)", "DROP TABLE brief")
    alpha.status()
    primary, absent = alpha, beta
    if absence == "rebuild":
        beta.run("rebuild", PRIMARY="alpha")
    elif absence == "restart":
        beta.join(alpha)
        held = "SELECT catalog_xmin FROM pg_replication_slots WHERE slot_type = 'physical'"
        until(lambda: alpha.sql(held), "the feedback")
        beta.run("stop")
        restart(alpha)
    elif absence == "takeover":
        beta.join(alpha)
        alpha.run("demote", REASON="shutdown")
        beta.run("promote")
        primary, absent = beta, alpha
    prune_catalog(primary)
    expect_slot_after_return(absent, primary)


@pytest.mark.parametrize("version", ["18"])
def test_a_third_copy_that_has_missed_a_move_gets_the_slot_anew(host):
    alpha, beta, gamma = hosts = host("alpha"), host("beta"), host("Gamma-3")
    for each in hosts:
        each.variables["NODES"] = nodes("alpha", "beta", "Gamma-3")
    lead_with_slots(alpha, "cdc")
    beta.join(alpha)
    gamma.join(alpha)
    gamma.run("stop")
    alpha.sql("CREATE TABLE brief (n int)", "DROP TABLE brief")
    prune_catalog(alpha)
    until(lambda: beta.status() and slots_of(beta) == slots_of(alpha), "the synchronization")
    switch_over(alpha, beta)
    prune_catalog(beta)
    expect_slot_after_return(gamma, beta)


@pytest.mark.parametrize("version", ["18"])
def test_a_copy_that_returns_gets_as_many_slots_as_it_has_room_for(host):
    alpha, beta = host("alpha"), host("beta")
    lead_with_slots(alpha, *"abcde")
    beta.join(alpha)
    beta.run("stop")
    create_slot(alpha, "f")
    alpha.insert(2)
    bring_back(beta, alpha)
    assert slots_of(beta, "slot_name") == "a b c d e f"


@pytest.mark.parametrize("version", [V17, "18"])
def test_a_move_brings_back_no_slot_that_was_dropped(host):
    alpha, beta = host("alpha"), host("beta")
    lead_with_slots(alpha, "gone", "again")
    beta.join(alpha)
    alpha.insert(2)
    worker = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'slotsync worker'"
    is_asleep = worker + " AND wait_event = 'ReplicationSlotsyncMain'"
    pid = int(until(lambda: beta.status() and beta.sql(is_asleep), "the worker"))
    os.kill(pid, signal.SIGSTOP)  # it stands for a sleep of 30 seconds
    alpha.sql("SELECT pg_drop_replication_slot('gone'), pg_drop_replication_slot('again')")
    create_slot(alpha, "again")
    alpha.path("../data.failoverd/new-slot").unlink()  # as if the first slots were old
    expected, waking = slots_of(alpha), threading.Timer(2, os.kill, (pid, signal.SIGCONT))
    waking.start()
    alpha.run("checkpoint")
    assert not waking.is_alive()
    alpha.run("demote", REASON="move")
    beta.run("promote")
    assert slots_of(beta) == expected


@pytest.mark.parametrize("version", [V17, "18"])
def test_a_new_primary_learns_what_an_idle_consumer_has_confirmed_to_the_former(host):
    alpha, beta = host("alpha"), host("beta")
    lead_with_slots(alpha, "cdc")
    beta.join(alpha)
    beta.sql("ALTER SYSTEM SET sync_replication_slots = off", "SELECT pg_reload_conf()")
    alpha.insert(2)
    assert inserts_in_slot(alpha) == "1"
    alpha.run("demote", REASON="shutdown")
    beta.run("promote")
    behind = slots_of(beta)
    bring_back(alpha, beta)
    assert slots_of(alpha) != behind
    until(lambda: not problem(beta, alpha) and slots_of(beta) == slots_of(alpha), "equal slots")
    assert inserts_in_slot(beta) == "0"


@only_debian
def test_the_checkpoint_that_backups_need_follows_a_promotion_at_once(alpha, beta):
    beta.configure("archive_command = 'cp %p /mnt/shared/%f'\ncheckpoint_timeout = 1h")
    alpha.sql("CHECKPOINT", "CREATE TABLE dirty AS SELECT generate_series(1, 20000)")
    alpha.crash()
    beta.run("promote")
    timeline = beta.sql("SELECT ltrim(left(pg_walfile_name(pg_current_wal_lsn()), 8), '0')")
    in_control = "SELECT timeline_id FROM pg_control_checkpoint()"
    until(lambda: beta.status() and beta.sql(in_control) == timeline, "the checkpoint")
    # A small checkpoint ends by itself within the patience of this test.
    until(lambda: "immediate" in beta.logs().rpartition("selected new timeline")[2], "the request")


def mount(host, path):
    """A new file system, with the directory that mkfs leaves there."""
    host.shell(f"""
        mkdir -p {path}; mount -t tmpfs -o mode=755,uid=$(id -u postgres) none {path}
        mkdir -m 700 {path}/lost+found""")


@both_ends
@pytest.mark.parametrize("space", ["/var/log/postgresql/space", "/mnt/space"])
def test_a_tablespace_is_replicated_rewound_kept_aside_and_copied(alpha, beta, space):
    for each in (alpha, beta) if space.startswith("/mnt") else ():
        mount(each, space)
    alpha.as_postgres(f"mkdir -p {space}")
    alpha.run("wait-for")
    alpha.sql(f"CREATE TABLESPACE space LOCATION '{space}'", "ALTER TABLE t SET TABLESPACE space")
    if not space.startswith("/mnt"):
        beta.reaches("stopped")
    restart_replica(beta, alpha)
    alpha.run("wait-for", WAIT_FOR="beta")
    diverge(alpha, beta)
    alpha.join(beta, MAY_REWIND="no")
    beta.run("wait-for", WAIT_FOR="alpha")
    diverge(beta, alpha)
    assert REWOUND in beta.join(alpha)
    until(lambda: beta.rows() == "1 3 3")
    alpha.run("stop")
    alpha.shell(f"rm -r {alpha.data} {space}/*; mv {alpha.data}.kept-*Z {alpha.data}")
    alpha.run("start")
    alpha.reaches("diverged")
    assert alpha.rows() == "1 2"


@only_debian
def test_the_data_directory_can_be_a_mount_point_under_a_directory_of_root(host):
    alpha, beta = host("alpha"), host("beta")
    for each in alpha, beta:
        each.data = each.variables["PARAM_data"] = "/mnt/disks/data"
        each.variables["PARAM_initdb"] = "--no-sync --wal-segsize=1"
        mount(each, each.data)
    alpha.lead()
    beta.join(alpha)
    alpha.run("wait-for", WAIT_FOR="beta")
    diverge(alpha, beta)
    kept = alpha.join(beta, MAY_REWIND="no").partition("is kept in ")[2].split()[0]
    until(lambda: alpha.rows() == "1 3")
    alpha.run("stop")
    alpha.variables["PARAM_data"] = kept
    alpha.run("create")
    bring_up(alpha)
    assert alpha.rows() == "1 2"


@only_debian
def test_a_file_that_the_primary_cannot_read_costs_only_one_copy(host, alpha):
    beta = host("beta")
    alpha.shell(f"install -m 600 /dev/null {alpha.data}/notes")
    for has_copied in True, False:
        assert beta.attempt("rebuild", PRIMARY="alpha") != 0
        assert "notes" in beta.output.splitlines()[-1]
        assert ("checkpoint" in beta.output) == has_copied
    alpha.shell(f"rm {alpha.data}/notes")
    beta.join(alpha)


@only_debian
@pytest.mark.parametrize("is_put_back", [False, True])
def test_a_copy_in_place_that_is_killed_is_discarded_but_kept_data_is_not(alpha, beta, is_put_back):
    space = "/var/log/postgresql/space"
    for each in alpha, beta:
        each.as_postgres(f"mkdir {space}")
    alpha.sql(f"CREATE TABLESPACE space LOCATION '{space}'", "ALTER TABLE t SET TABLESPACE space")
    diverge(alpha, beta)
    killer = wrap(alpha, "pg_basebackup", f'$real "$@"; rm -r {alpha.data}/*; kill -KILL $PPID')
    assert alpha.attempt("rebuild", PRIMARY="beta", MAY_REWIND="no", **killer) < 0
    until(lambda: not alpha.processes())
    if is_put_back:
        alpha.shell(f"rm -r {alpha.data} {space}/*; mv {alpha.data}.kept-* {alpha.data}")
    alpha.join(beta)
    assert len(alpha.kept()) == len(alpha.shell(f"ls -d {space}.kept-*").split()) == 1


@only_debian
def test_a_replica_with_an_older_minor_version_is_unready(alpha, beta):
    """No source has two minor versions side by side, so the primary's description is edited."""
    assert not problem(alpha, beta)
    version, file = alpha.sql("SHOW server_version_num"), alpha.path("failoverd.primary")
    file.write_text(file.read_text().replace(version, str(int(version) + 1)))
    facts = beta.status()
    assert facts["ready"] == "no" and "but the primary runs" in facts["detail"]


@only_debian
def test_a_replica_is_unready_while_it_has_much_to_replay(alpha, beta):
    startup = int(beta.sql("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'"))
    os.kill(startup, signal.SIGSTOP)
    alpha.sql("SELECT pg_logical_emit_message(true, 'a', repeat('b', 184 << 20))")
    assert "184 MB of WAL to replay" in problem(alpha, beta)
    os.kill(startup, signal.SIGCONT)
    until(lambda: not problem(alpha, beta))


@both_ends
def test_a_file_that_would_prevent_the_next_start_is_reported(alpha):
    for name, line, cause in (
        ("postgresql.conf", "work_mem = 7M", "work_mem"),
        ("postgresql.conf", "shared_preload_libraries = pg_stat_statement", "pg_stat_statement"),
        ("postgresql.conf", "ssl_ca_file = '/etc/none.pem'", "ssl_ca_file"),
        ("pg_hba.conf", "host all all 10.0.0.0/8 scram", "pg_hba.conf:"),
    ):
        file = alpha.path(f"{alpha.config}/{name}")
        file.write_text(f"{(original := file.read_text())}{line}\n")
        assert alpha.attempt("reload") != 0 and cause in alpha.output
        assert alpha.status()["ready"] == "no" and cause in alpha.status()["detail"]
        file.write_text(original)
        alpha.run("reload")
        assert "ready" not in alpha.status()


@only_debian
def test_a_reload_refuses_a_limit_below_the_prepared_transactions(alpha):
    alpha.configure("max_prepared_transactions = 1")
    restart(alpha)
    alpha.sql("BEGIN; PREPARE TRANSACTION 'a'")
    alpha.configure("shared_preload_libraries = 'auto_explain, \"$libdir/pg_stat_statements\"'")
    alpha.run("reload")
    alpha.configure("max_prepared_transactions = 0")
    assert alpha.attempt("reload") != 0 and "max_prepared_transactions" in alpha.output


@only_debian
def test_a_limit_that_a_replica_has_only_taken_from_its_primary_is_a_difference(alpha, beta):
    alpha.configure("max_connections = 40")
    restart(alpha)
    beta.join(alpha, REASON="command")
    assert beta.sql("SHOW max_connections") == "40"
    assert "max_connections is '20', but '40'" in problem(alpha, beta)


@only_debian
def test_a_copy_is_not_deleted_for_a_rebuild_that_is_sure_to_fail(alpha, beta):
    for each in alpha, beta:
        mount(each, "/mnt/space")
    alpha.sql("CREATE TABLESPACE space LOCATION '/mnt/space'")
    alpha.shell(f"install -m 600 /etc/passwd {alpha.data}/notes")
    assert beta.attempt("rebuild", PRIMARY="alpha", REASON="command") != 0
    assert "notes" in beta.output and beta.status()["state"] == "stopped"


@both_ends
def test_a_copy_does_not_start_without_the_disk_of_a_tablespace(alpha, beta):
    for each in alpha, beta:
        each.shell("install -d -o postgres /mnt/space")
    alpha.sql(
        "SET synchronous_commit = remote_apply",
        "CREATE TABLESPACE space LOCATION '/mnt/space'",
        "ALTER TABLE t SET TABLESPACE space",
    )
    beta.crash()
    beta.shell("rm -r /mnt/space/*")  # a power cut may do that before the next checkpoint
    restart_replica(beta, alpha)
    position = alpha.run("demote")["position"]
    # Only from this checkpoint on does a start of beta no longer replay the creation.
    until(lambda: int(beta.status()["durable"]) >= int(position), "the replay")
    beta.run("stop")
    for each, verb in (alpha, "promote"), (beta, "start"):
        mount(each, "/mnt/space")
        assert each.attempt(verb, POSITION=position) != 0 and "mount its disk" in each.output
        each.shell("umount /mnt/space")
        each.run(verb, POSITION=position)
        assert each.rows() == "1"


@only_debian
@pytest.mark.parametrize("is_link", [False, True])
def test_a_new_copy_does_not_leave_the_disk_of_the_wal(alpha, beta, is_link):
    beta.run("stop")
    place = "/var/lib/postgresql/wal" if is_link else f"{beta.data}/pg_wal"
    beta.shell(f"mv {beta.data}/pg_wal /mnt/wal")
    mount(beta, place)
    beta.shell(
        f"mv /mnt/wal/* {place}; test -e {beta.data}/pg_wal || ln -s {place} {beta.data}/pg_wal"
    )
    assert beta.attempt("rebuild", PRIMARY="alpha", REASON="command") != 0
    assert "is a mount point" in beta.output and beta.status()["state"] == "stopped"


def subscribe(host, alpha):
    """Returns a publisher, to whose table t alpha has subscribed."""
    publisher = host("Gamma-3", DEBIAN)
    publisher.shell(f"mv /var/lib/postgresql/fresh {publisher.data}")
    publisher.configure("wal_level = logical\nlisten_addresses = '*'\nwal_sender_timeout = 5s")
    publisher.as_postgres(f"echo {RULE} >>{publisher.config}/pg_hba.conf")
    publisher.start_by_hand()
    publisher.sql("CREATE TABLE t (n int)", "CREATE PUBLICATION p FOR TABLE t")
    alpha.sql(
        f"CREATE SUBSCRIPTION s CONNECTION 'host={ADDRESSES['Gamma-3']}' PUBLICATION p "
        "WITH (copy_data = false)"
    )
    return publisher


def waiting_process(primary):
    return primary.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'")


@only_debian
def test_a_takeover_loses_no_row_of_a_subscription_that_has_the_default_settings(host, alpha, beta):
    publisher = subscribe(host, alpha)
    assert "detail" not in alpha.status()
    beta.run("follow")
    publisher.insert(2)
    until(lambda: waiting_process(alpha))
    alpha.crash()
    beta.run("promote")
    until(lambda: beta.rows() == "1 2")


@every_version_after_ci
@pytest.mark.parametrize("restarted", ["worker", "server"])
def test_a_restarted_subscription_confirms_no_row_that_the_replica_lacks(
    host, alpha, beta, restarted
):
    publisher = subscribe(host, alpha)

    def has_confirmed(position):
        query = f"SELECT confirmed_flush_lsn >= '{position}' FROM pg_replication_slots"
        return publisher.sql(query) == "t"

    def insert(row):
        return publisher.sql(f"INSERT INTO t VALUES ({row})", "SELECT pg_current_wal_flush_lsn()")

    before = insert(2)
    until(lambda: has_confirmed(before), "the confirmation of a row that the replica has")
    beta.run("follow")
    end = insert(3)
    applied = f"SELECT remote_lsn > '{before}' FROM pg_replication_origin_status"
    until(lambda: alpha.sql(applied) == "t", "the local commit")
    worker = until(lambda: waiting_process(alpha))
    if restarted == "worker":
        alpha.sql(f"SELECT pg_terminate_backend({worker})")
    else:
        restart(alpha, WAIT_FOR="beta")
    until(lambda: has_confirmed(end) or waiting_process(alpha) not in ("", worker), "a new worker")
    alpha.crash()
    beta.run("promote")
    publisher.insert(4)
    until(lambda: beta.rows().endswith("4"), "the subscription")
    assert beta.rows() == "1 2 3 4"


@only_debian
@pytest.mark.parametrize("obstacle", [None, "its own level", "pg_hba.conf"])
def test_a_subscription_in_another_database_is_changed_or_reported(alpha, obstacle):
    alpha.variables["PARAM_accept_async_commit"] = "yes"
    level = ", synchronous_commit = local" if obstacle == "its own level" else ""
    alpha.sql("CREATE DATABASE shop")
    alpha.sql(
        r"\connect shop",
        f"CREATE SUBSCRIPTION s CONNECTION '' PUBLICATION p WITH (connect = false{level})",
    )
    rules = alpha.path(f"{alpha.config}/pg_hba.conf")
    if obstacle == "pg_hba.conf":
        rules.write_text("local shop all reject\n" + rules.read_text())
        alpha.reload()
    is_reported = "can lose rows of the subscription s" in alpha.status().get("detail", "")
    is_changed = alpha.sql("SELECT subsynccommit FROM pg_subscription") == "on"
    assert (is_changed, is_reported) == (not obstacle, bool(obstacle))
    assert "cannot work without this rule" not in rules.read_text()


@pytest.mark.parametrize("version", ["18"])
def test_the_setting_that_holds_consumers_back_is_restored(alpha, beta):
    assert alpha.status()["waits-for"] == "beta"
    alpha.as_postgres(f"sed -i /^synchronized_standby_slots/d {alpha.data}/postgresql.auto.conf")
    alpha.reload()
    assert alpha.status()["waits-for"] != "beta"
    assert alpha.run("wait-for", WAIT_FOR="beta")["waits-for"] == "beta"
    assert "beta" in alpha.sql("SHOW synchronized_standby_slots")


@only_debian
def test_the_commit_level_of_a_database_is_no_pending_restart(alpha, beta):
    alpha.sql(
        "SET synchronous_commit = remote_apply",
        "ALTER DATABASE postgres SET synchronous_commit = local",
    )
    facts = alpha.status()
    assert not problem(alpha, beta) and "ready" not in facts and "detail" not in facts


@both_ends
def test_a_reload_refuses_settings_that_do_not_suit_the_slots_or_a_key_that_is_open(alpha):
    alpha.configure("wal_level = logical")
    restart(alpha)
    alpha.sql("SELECT pg_create_logical_replication_slot('cdc', 'pgoutput')")
    alpha.as_postgres("install -m 644 /dev/null /var/lib/postgresql/key")
    file = alpha.path(f"{alpha.config}/postgresql.conf")
    for lines, cause in (
        ("wal_level = replica", "slot cdc needs"),
        ("wal_level = minimal", "minimal"),
        ("max_replication_slots = 1", "max_replication_slots"),
        ("ssl = on\nssl_key_file = '/var/lib/postgresql/key'", "mode of ssl_key_file"),
    ):
        file.write_text(f"{(original := file.read_text())}{lines}\n")
        assert alpha.attempt("reload") != 0 and cause in alpha.output
        assert alpha.status()["ready"] == "no"
        file.write_text(original)
    alpha.run("reload")


@only_debian
def test_a_replica_without_the_locale_of_a_database_is_unready(alpha, beta):
    alpha.shell("""
        mkdir /mnt/locale; cp -a /usr/lib/locale/C.utf8 /mnt/locale/en_XX.utf8
        mount --bind /mnt/locale /usr/lib/locale""")
    alpha.sql(
        "SET synchronous_commit = remote_apply",
        "CREATE DATABASE app TEMPLATE template0 ENCODING 'UTF8' LOCALE 'en_XX.utf8'",
    )
    assert "lacks the locale en_XX.utf8" in problem(alpha, beta)


@both_ends
def test_a_replica_without_a_mapping_of_users_is_unready(alpha, beta):
    alpha.as_postgres(f"echo web www-data app >>{alpha.config}/pg_ident.conf")
    assert "pg_ident.conf lacks" in problem(alpha, beta)
    beta.as_postgres(f"echo web www-data app >>{beta.config}/pg_ident.conf")
    assert not problem(alpha, beta)


@both_ends
def test_a_slot_that_has_exceeded_the_limit_is_reported(alpha):
    alpha.run("wait-for", PARAM_slot_limit="2MB")
    alpha.sql("SELECT pg_create_physical_replication_slot('barman', true)")
    churn(alpha)
    assert "the slot barman is lost" in alpha.status().get("detail", "")


@only_debian
def test_a_database_or_user_whose_commits_do_not_wait_is_reported(alpha):
    alpha.variables["PARAM_accept_async_commit"] = "yes"
    alpha.sql("CREATE USER app", "ALTER DATABASE postgres SET synchronous_commit = remote_apply")
    assert "detail" not in alpha.status()
    for subject, named in (
        ("DATABASE postgres", "database postgres"),
        ("USER app", "user app"),
        ("USER app IN DATABASE postgres", "user app in database postgres"),
        ("USER ALL", "all users"),
    ):
        alpha.sql(f"ALTER {subject} SET synchronous_commit = 'OFF'")
        facts = alpha.status()
        assert f"commits of {named}:" in facts["detail"] and "ready" not in facts
        alpha.sql(f"ALTER {subject} RESET synchronous_commit")


@only_debian
def test_a_server_is_still_controlled_after_its_data_directory_setting_has_changed(alpha, beta):
    for each in alpha, beta:
        each.as_postgres(f"""
            cp -a {each.data} /var/lib/postgresql/new || true  # files may vanish meanwhile
            echo "data_directory = '/var/lib/postgresql/new'" >>{each.config}/postgresql.conf""")
    for each, state in (alpha, "primary"), (beta, "replica"):
        facts = each.status()
        assert (facts["state"], facts.get("ready")) == (state, "no")
        assert "data_directory has changed" in facts["detail"]
    assert alpha.attempt("reload") != 0 and beta.attempt("reload") == 0
    alpha.run("demote", REASON="lease-over")
    until(lambda: not alpha.processes(), "the end of the server")
