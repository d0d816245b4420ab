# SPDX-License-Identifier: Apache-2.0
"""The driver for MariaDB names what administrators and their tools do against its promise."""

import concurrent.futures
import socket
import subprocess

import pytest
from real.drivers.mariadb_nodes import (  # noqa: F401 (fixtures)
    ask,
    choose_version,
    make_nodes,
    make_pair,
    make_template,
)
from real.drivers.verbs import PATIENCE, until

SHOWN_BYTES = 79


def warns(node, *words):
    """Other members have to see the words."""

    def is_shown():
        return all(word in node.status().get("detail", "")[:SHOWN_BYTES] for word in words)

    return until(is_shown, f"a warning with {words}")


def is_quiet(node):
    return until(lambda: (facts := node.status()) and "detail" not in facts, "no warning")


def login(node):
    return "--no-defaults", f"--socket={node.top}/socket", "-uadmin", "-padmin"


def test_tables_without_transactions_are_named(pair):
    alpha, _ = pair
    alpha.accept("nontransactional")
    alpha.sql("CREATE VIEW seen AS SELECT 1", "CREATE TABLE parts (a int KEY) PARTITION BY KEY (a)")
    assert is_quiet(alpha)
    for engine in "MyISAM", "Aria", "MEMORY", "CSV":
        alpha.sql(f"CREATE OR REPLACE TABLE odd (a int NOT NULL) ENGINE={engine}")
        assert warns(alpha, f"app.odd is {engine}", "ENGINE=InnoDB")
    alpha.sql("ALTER TABLE odd ENGINE=InnoDB, ADD KEY (a)")
    assert is_quiet(alpha)


def test_a_resident_driver_notices_a_new_table_but_not_in_a_verb(pair):
    alpha, _ = pair
    alpha.accept("nontransactional")
    alpha.sql("CREATE TABLE odd (a int) ENGINE=MyISAM")
    with alpha.resident() as run:
        assert "detail" not in run("checkpoint") and "app.odd" in run("status")["detail"]
        alpha.sql("DROP TABLE odd")
        until(lambda: "detail" not in run("status"), "the warning ends")


def test_changed_settings_are_named_with_their_remedy(pair):
    alpha, beta = pair
    for node, name, value, remedy in [
        (alpha, "binlog_format", "STATEMENT", "binlog_format = ROW"),
        (beta, "gtid_strict_mode", "OFF", "gtid_strict_mode = ON"),
        (beta, "event_scheduler", "ON", "event_scheduler = OFF"),
        (beta, "sql_mode", "ANSI", "sql_mode differs from the primary"),
        (beta, "time_zone", "+01:00", "set it to 'SYSTEM'"),
    ]:
        before = node.value(f"@@global.{name}")
        node.sql(f"SET GLOBAL {name} = '{value}'")
        assert warns(node, remedy)
        node.sql(f"SET GLOBAL {name} = {before!r}")
        assert is_quiet(node)
    alpha.sql("CHANGE MASTER 'feed' TO master_host = '127.0.0.9'")
    assert warns(alpha, "RESET SLAVE 'feed' ALL")


def test_another_reader_of_the_binary_log_is_named_and_acknowledges_nothing(pair):
    alpha, beta = pair
    first = alpha.sql("SHOW BINARY LOGS")[0][0]
    options = "--read-from-remote-server", "--stop-never", first
    command = ["mariadb-binlog", *login(alpha), *options]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as reader:
        try:
            assert warns(alpha, "reader of the binary log", "admin")
            beta.run("follow")
            waiting = alpha.begin_write("held")
            assert alpha.status()["waits-for"] == "beta" and not waiting.done()
        finally:
            reader.kill()
    beta.follow(alpha)
    waiting.result(PATIENCE)


def test_a_replica_whose_binary_logs_are_gone_gets_a_new_copy(pair):
    alpha, beta = pair
    beta.run("follow")
    alpha.run("wait-for")
    alpha.write("purged")
    alpha.sql("FLUSH BINARY LOGS")
    *old, newest = (row[0] for row in alpha.sql("SHOW BINARY LOGS"))
    (alpha.data / old[-1]).unlink()
    assert warns(alpha, "PURGE BINARY LOGS")
    until(lambda: len(alpha.sql(f"PURGE BINARY LOGS TO '{newest}'", "SHOW BINARY LOGS")) == 1)
    facts = beta.run("follow", PRIMARY="alpha")
    assert facts["state"] == "diverged" and "binary logs" in facts["detail"]
    beta.join(alpha)
    assert beta.words() == {"purged"} and is_quiet(alpha)


def test_a_port_for_copies_that_is_taken_is_named(pair):
    alpha, _ = pair
    with socket.create_server((alpha.address, 4445)):
        alpha.variables["PARAM_copy_port"] = 4445
        assert warns(alpha, "param.copy_port")
    assert is_quiet(alpha)


def test_the_backups_of_the_administrator_disturb_neither_node(pair):
    alpha, beta = pair
    for node in pair:
        backup = "--backup", "--stream=xbstream", f"--target-dir={node.top}/backup"
        dump = "--all-databases", "--single-transaction", "--master-data=2"
        for name, *options in ("mariadb-backup", *backup), ("mariadb-dump", *dump):
            done = subprocess.run([name, *login(node), *options], capture_output=True, check=False)
            assert done.returncode == 0, done.stderr[-500:]
        alpha.write(node.name)
        beta.catch_up(alpha)
        assert is_quiet(beta) and beta.status()["follows"] == "alpha"


@pytest.mark.parametrize(
    "lock",
    [("FLUSH TABLES WITH READ LOCK",), ("BACKUP STAGE START", "BACKUP STAGE BLOCK_COMMIT")],
    ids=["mariadb-dump", "mariadb-backup"],
)
def test_the_lock_of_a_backup_is_named_and_stops_no_move(pair, lock):
    alpha, beta = pair
    ask(on_replica := beta.connect(), *lock)
    alpha.write("received")
    assert warns(beta, "a lock blocks the SQL thread")
    ask(on_primary := alpha.connect(), *lock)
    held = concurrent.futures.ThreadPoolExecutor(1).submit(alpha.write, "held")
    assert warns(alpha, "a backup's lock")
    alpha.run("checkpoint")
    assert alpha.run("demote", REASON="move")["state"] in ("replica", "stopped")
    beta.lead()
    beta.write("moved")
    assert beta.words() == {"received", "moved"} | (set() if held.exception(PATIENCE) else {"held"})
    assert on_replica and on_primary
