# SPDX-License-Identifier: Apache-2.0
"""The server refuses what would lose commits, even to an account with all rights."""

import concurrent.futures
import subprocess

import pytest
from real.drivers.mariadb_nodes import (  # noqa: F401 (fixtures)
    PORT,
    ask,
    choose_version,
    is_refused_with,
    make_nodes,
    make_pair,
    make_template,
)
from real.drivers.test_mariadb_defaults import has_ended, unseeded, without_library
from real.drivers.test_mariadb_production import is_quiet, login, warns
from real.drivers.verbs import PATIENCE, until

UNLOGGED, UNSAFE = "`param.accept_unlogged_writes = yes`", "`param.accept_nontransactional = yes`"


def tool(node, name, *arguments):
    done = subprocess.run([name, *login(node), *arguments], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr[-1000:]


def has_applied_all(replica, primary):
    return replica.value(f"MASTER_GTID_WAIT('{primary.value('@@gtid_binlog_pos')}', 50)") == 0


# Writes without the binary log.


def test_the_primary_writes_nothing_without_the_binary_log(pair):
    alpha, beta = pair
    alpha.sql("CREATE PROCEDURE hide() SET sql_log_bin = 0")
    for statement in (
        "SET sql_log_bin = 0",
        "SET @a = 1, @@session.SQL_LOG_BIN = 'OFF'",
        "SET STATEMENT sql_log_bin = 0 FOR INSERT INTO words VALUES ('hidden')",
        "EXECUTE IMMEDIATE 'SET sql_log_bin = ?' USING 0",
        "CALL hide()",
    ):
        assert is_refused_with(alpha, UNLOGGED, statement), statement
    alpha.sql("SET sql_log_bin = 1", "SET sql_log_bin = DEFAULT")
    alpha.sql("USE mysql", "SET sql_log_bin = 0", "INSERT INTO app.words VALUES ('logged')")
    ask(early := beta.connect(), "SET sql_log_bin = 0")
    alpha.run("demote", REASON="move")
    alpha.sql("SET sql_log_bin = 0")
    beta.lead()
    assert beta.words() == {"logged"} and is_refused_with(beta, UNLOGGED, "SET sql_log_bin = 0")
    with pytest.raises(Exception, match="Lost connection|gone away"):
        ask(early, "DO 0")
    beta.accept("unlogged_writes")
    assert beta.sql("SET sql_log_bin = 0", "SELECT @@sql_log_bin") == ((0,),)


def test_the_tools_of_mariadb_work_and_keep_the_copies_alike(pair):
    alpha, beta = pair
    flushes = "flush-error-log", "flush-engine-log", "flush-general-log", "flush-slow-log"
    for node in pair:  # as Debian's logrotate
        tool(node, "mariadb-admin", "--local", *flushes)
    tool(alpha, "mariadb-upgrade", "--force", "--write-binlog")
    alpha.write("later")
    assert has_applied_all(beta, alpha), beta.sql("SHOW SLAVE STATUS")
    assert is_quiet(alpha) and is_quiet(beta) and beta.status()["follows"] == "alpha"


# Tables without transactions.


def test_no_table_without_transactions_is_made(pair):
    alpha, beta = pair
    alpha.sql("INSTALL SONAME 'ha_archive'")
    alpha.sql("CREATE TABLE plain (a int NOT NULL)", "INSERT INTO plain VALUES (1)")
    files = set((alpha.data / "app").iterdir())
    for statement in (
        *(
            form.format(engine)
            for engine in ("MyISAM", "Aria", "MEMORY", "CSV", "ARCHIVE")
            for form in (
                "CREATE TABLE odd (a int NOT NULL) ENGINE={}",
                "ALTER TABLE plain ENGINE={}",
            )
        ),
        "CREATE TABLE odd (a int) ENGINE=MERGE",
        "CREATE TABLE odd (a int) ENGINE=MyISAM PARTITION BY KEY (a) PARTITIONS 2",
        "CREATE TABLE odd ENGINE=MyISAM SELECT 1",
        "CREATE TABLE odd LIKE mysql.db",
        "CREATE SEQUENCE odd ENGINE=Aria",
        "SET STATEMENT default_storage_engine = MyISAM FOR CREATE TABLE odd (a int)",
    ):
        assert is_refused_with(alpha, UNSAFE, statement), statement
        assert set((alpha.data / "app").iterdir()) == files, statement
    alpha.sql(
        "CREATE TEMPORARY TABLE scratch (a int) ENGINE=MEMORY",
        "ALTER TABLE scratch ADD b int, ENGINE=MyISAM",
        "CREATE INDEX b ON scratch (b)",
        "ALTER TABLE mysql.servers FORCE",
    )
    assert has_applied_all(beta, alpha) and beta.sql("SELECT * FROM plain") == ((1,),)


def test_a_refused_replacement_leaves_the_copies_alike(pair):
    """MariaDB drops the old table first."""
    alpha, beta = pair
    replace = "CREATE OR REPLACE TABLE words"
    for statement in (
        f"{replace} (a int) ENGINE=MyISAM",
        f"{replace} ENGINE=MEMORY SELECT 1",
        f"{replace} LIKE mysql.db",
        f"EXECUTE IMMEDIATE '{replace} (a int) ENGINE=Aria'",
        f"BEGIN NOT ATOMIC {replace} (a int) ENGINE=Aria; END",
    ):
        assert is_refused_with(alpha, UNSAFE, f"{replace} (a int)", statement), statement
        assert has_applied_all(beta, alpha), statement
        assert beta.sql("SHOW TABLES") == alpha.sql("SHOW TABLES")


# The wait for the replica.


def test_nobody_else_ends_the_wait_for_the_replica(pair):
    alpha, beta = pair
    beta.run("follow")
    waiting = alpha.begin_write("held")
    for change in (
        "rpl_semi_sync_master_enabled = 0",
        "rpl_semi_sync_master_enabled = DEFAULT",
        "rpl_semi_sync_master_timeout = 1",
        "rpl_semi_sync_master_wait_point = AFTER_COMMIT",
        "rpl_semi_sync_master_wait_no_slave = 0",
        "sync_binlog = 0",
        "sync_relay_log = 0",
        "innodb_flush_log_at_trx_commit = 2",
    ):
        for node in pair:
            assert is_refused_with(node, change.split()[0], f"SET GLOBAL {change}"), change
    assert is_refused_with(alpha, "gtid_binlog_state", "SET GLOBAL gtid_binlog_state = ''")
    reset = concurrent.futures.ThreadPoolExecutor(1).submit(alpha.sql, "RESET MASTER")
    assert not has_ended(waiting, reset) and alpha.status()["waits-for"] == "beta"
    alpha.run("wait-for")
    waiting.result(PATIENCE)
    reset.exception(PATIENCE)


def test_a_third_replica_acknowledges_nothing(pair, make, template):
    alpha, beta = pair
    gamma = make("gamma")
    gamma.take_files(template)
    gamma.start_by_hand("--server-id=3", "--rpl-semi-sync-slave-enabled")
    gamma.sql(
        f"SET GLOBAL gtid_slave_pos = '{alpha.value('@@gtid_binlog_pos')}'",
        f"CHANGE MASTER TO master_host = '{alpha.address}', master_port = {PORT}, master_ssl = 0,"
        " master_user = 'admin', master_password = 'admin', master_use_gtid = slave_pos",
    )
    beta.run("follow")
    waiting = alpha.begin_write("held")
    gamma.sql("START SLAVE")
    assert not has_ended(waiting)
    assert is_refused_with(alpha, "rpl_semi_sync_slave_enabled", "SET @rpl_semi_sync_slave= 1")
    gamma.sql("STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE")
    until(gamma.words, "an asynchronous replica is served")
    assert not waiting.done()
    beta.follow(alpha)
    waiting.result(PATIENCE)


# Skipping on the replica.


def test_no_setting_makes_a_replica_skip_a_commit(pair):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD")
    alpha.sql("SET binlog_format = STATEMENT", "INSERT INTO words VALUES ('kept')")
    beta.sql("STOP SLAVE")
    for change in (
        "GLOBAL sql_slave_skip_counter = 1",
        "SESSION sql_slave_skip_counter = 1",
        f"GLOBAL gtid_slave_pos = '{alpha.value('@@gtid_binlog_pos')}'",
        "GLOBAL replicate_ignore_db = app",
        "GLOBAL replicate_wild_do_table = 'other.%'",
        "GLOBAL replicate_events_marked_for_skip = FILTER_ON_SLAVE",
    ):
        assert is_refused_with(beta, change.split()[1], f"SET {change}"), change
    alpha.crash()
    beta.lead()
    assert beta.words() == {"kept"}


@pytest.mark.parametrize("verb", ["follow", "promote"])
def test_a_source_that_was_changed_by_hand_does_not_start(pair, verb):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD")
    alpha.write("kept")
    name, offset, *_ = alpha.sql("SHOW MASTER STATUS")[0]
    beta.sql("STOP SLAVE")
    for change in (
        "ignore_domain_ids = (0)",
        f"ignore_server_ids = ({alpha.value('@@server_id')}), ignore_domain_ids = ()",
        f"master_use_gtid = no, master_log_file = '{name}', master_log_pos = {offset}",
    ):
        beta.sql(f"CHANGE MASTER TO {change}")
        for start in "START SLAVE", "START SLAVE SQL_THREAD", "START ALL SLAVES":
            assert is_refused_with(beta, "CHANGE MASTER", start), (change, start)
    if verb == "follow":
        assert "follows" not in beta.status()
        beta.follow(alpha)
        beta.sql("STOP SLAVE", "START SLAVE")
        alpha.write("later")
    alpha.crash()
    beta.lead()
    assert beta.words() == ({"kept", "later"} if verb == "follow" else {"kept"})


# Servers without the guard.


def test_a_library_that_loads_but_guards_nothing_is_noticed(make, template):
    node = unseeded(make, template)
    without_library(node, "mariadb")
    drivers = node.top / "drivers"
    (drivers / "libfailoverd-mariadb.so").hardlink_to(drivers / "libfailoverd-reach.so")
    node.refuses("create", "add `param.accept_unguarded = yes`")
    node.run("create", PARAM_accept_unguarded="yes")
    node.run("start")
    node.lead()
    assert warns(node, "`param.accept_unguarded = yes`")


def test_the_refusals_begin_when_both_servers_have_restarted_after_the_upgrade(make, template):
    alpha, beta = pair = make("alpha"), make("beta")
    upgraded = alpha.command
    for node in pair:
        node.take_files(template)
        without_library(node, "mariadb")
        node.run("start")
        node.reaches("replica")
        (node.data / ".failoverd/strict").unlink()  # release 0.10.0 has neither

    def upgrade(node, primary):
        node.run("stop")
        node.command = upgraded
        node.run("start")
        node.reaches("replica")
        node.follow(primary)
        assert has_applied_all(node, primary)

    alpha.lead(beta)
    alpha.run("wait-for")
    alpha.sql("CREATE TABLE odd (a int KEY) ENGINE=MyISAM")
    upgrade(beta, alpha)
    facts = beta.status()
    assert UNSAFE in facts["detail"] and UNLOGGED in facts["detail"] and "ready" not in facts
    alpha.run("demote", REASON="move")
    beta.lead()
    beta.sql("CREATE TABLE more (a int) ENGINE=MyISAM", "DROP TABLE more", "SET sql_log_bin = 0")
    upgrade(alpha, beta)
    assert UNLOGGED not in beta.status()["detail"] and alpha.status()["ready"] == "no"
    assert is_refused_with(beta, UNLOGGED, "SET sql_log_bin = 0")
    assert is_refused_with(beta, UNSAFE, "CREATE TABLE more (a int) ENGINE=MyISAM")
    assert "ready" not in alpha.run("status", PARAM_accept_nontransactional="yes")
    beta.sql("INSERT INTO odd VALUES (1)", "TRUNCATE odd", "ALTER TABLE odd ENGINE=InnoDB")
    assert is_quiet(beta) and is_quiet(alpha)
