# SPDX-License-Identifier: Apache-2.0
"""The driver for MariaDB names what takes time, and a move kills no server for a long write."""

import concurrent.futures
import re
import signal
import subprocess

import pymysql
import pytest
from real.drivers.mariadb_nodes import (  # noqa: F401 (fixtures)
    ask,
    choose_version,
    make_nodes,
    make_pair,
    make_template,
)
from real.drivers.test_mariadb_production import is_quiet, warns
from real.drivers.verbs import PATIENCE, until

#: It changes many rows, which have to be rolled back, and then does not end.
LONG_INSERT = "INSERT INTO words SELECT seq FROM seq_1_to_99999 WHERE seq < 50000 OR sleep(600)"


def begin(node, *statements, state="User sleep"):
    future = concurrent.futures.ThreadPoolExecutor(1).submit(node.sql, *statements, user="app")
    until(lambda: state in str(node.sql("SHOW PROCESSLIST")), state)
    return future


def moves_without_a_restart(old, new, *verbs):
    processes = old.processes()
    for verb in verbs:
        facts = old.run(verb, REASON="move")
    assert facts["state"] == "replica" and old.processes() == processes, old.output
    assert new.lead(old)["position"] == facts["position"]
    old.follow(new)
    new.write("moved")
    until(lambda: old.words() == new.words(), "the copies are equal")


@pytest.mark.parametrize("verbs", [["checkpoint", "demote"], ["demote"]], ids="-".join)
def test_a_move_ends_a_long_write_and_not_the_server(pair, verbs):
    alpha, beta = pair
    write = begin(alpha, LONG_INSERT)
    moves_without_a_restart(alpha, beta, *verbs)
    assert isinstance(write.exception(PATIENCE), pymysql.MySQLError)
    assert beta.words() == {"moved"}


def test_a_long_write_is_rolled_back_while_the_other_clients_still_write(pair):
    alpha, _ = pair
    write = begin(alpha, LONG_INSERT)
    other = alpha.connect("app")
    alpha.run("checkpoint")
    assert "interrupted" in str(write.exception(PATIENCE)) and "long write" in alpha.output
    ask(other, "INSERT INTO words VALUES ('served')")


def test_a_move_ends_a_session_that_has_locked_a_table(pair):
    alpha, beta = pair
    ask(locker := alpha.connect("app"), "LOCK TABLES words WRITE")
    moves_without_a_restart(alpha, beta, "checkpoint", "demote")
    assert locker


def test_a_move_waits_for_a_commit_that_the_replica_is_slow_to_acknowledge(pair):
    alpha, beta = pair
    beta.signal(signal.SIGSTOP)
    commit, write = alpha.begin_write("slow"), begin(alpha, LONG_INSERT)
    with alpha.spawn("demote", subprocess.PIPE, REASON="move") as demotion:
        assert write.exception(PATIENCE) and not commit.done()
        beta.signal(signal.SIGCONT)
        assert b"state=replica" in demotion.communicate(timeout=PATIENCE)[0]
    commit.result(PATIENCE)
    beta.lead()
    assert beta.words() == {"slow"}


def test_a_table_without_a_usable_key_is_named(pair):
    alpha, beta = pair
    alpha.sql(
        "CREATE SEQUENCE numbers",
        "CREATE VIEW seen AS SELECT 1",
        "CREATE TABLE indexed (a int, b text, c int, FULLTEXT (b), KEY (a, c))",
    )
    assert is_quiet(alpha)
    for columns in "a int", "a int, b text, FULLTEXT (b)", "a int, b text, UNIQUE (b)":
        alpha.sql(f"CREATE OR REPLACE TABLE bare ({columns})")
        assert warns(alpha, "app.bare", "key") and warns(beta, "app.bare", "key")
        assert "ready" not in beta.status()
        alpha.sql("ALTER TABLE bare ADD PRIMARY KEY (a)")
        assert is_quiet(alpha) and is_quiet(beta)


def test_the_definitions_of_tables_are_read_only_after_a_change(pair):
    """The file loses its keys in place, which no statement does."""
    alpha, _ = pair
    alpha.sql("CREATE TABLE bare (a int)")
    assert warns(alpha, "app.bare has")
    (alpha.data / "app/words.frm").write_bytes((alpha.data / "app/bare.frm").read_bytes())
    assert warns(alpha, "app.bare has")
    (alpha.data / "app/other").touch()
    assert warns(alpha, "app.bare and 1 more")


def test_a_backlog_is_named_and_a_promotion_says_how_much_of_it_is_done(pair):
    alpha, beta = pair
    beta.sql(
        "SET sql_log_bin = 0, GLOBAL slave_run_triggers_for_rbr = YES",
        "CREATE TRIGGER slow BEFORE INSERT ON words FOR EACH ROW DO SLEEP(0.1)",
    )
    ask(reader := beta.connect("app"), "LOCK TABLES words READ")
    for word in "a", "b":
        alpha.sql(f"INSERT INTO words SELECT concat('{word}', seq) FROM seq_1_to_20")
    assert warns(beta, "2 transactions to apply", "delays a takeover")
    alpha.crash()
    beta.lead()
    marks = re.findall(r"^progress=.* (\d) of 2 transactions, (\d+) rows", beta.output, re.M)
    assert {done for done, _ in marks} == {"0", "1"} and len(set(marks)) > 2, beta.output
    assert len(beta.words()) == 40 and reader


def test_a_crash_recovery_says_how_far_it_has_come(make, template):
    """The server reads its init_file before it answers."""
    node = make("alpha")
    node.take_files(template)
    node.run("start")
    node.reaches("replica")
    node.lead()
    node.sql("INSERT INTO words SELECT seq FROM seq_1_to_5000")
    node.crash()
    (slow := node.top / "slow.sql").write_text("DO sleep(3);\n")
    slow.chmod(0o644)
    node.configure(f"init_file = {slow}")
    node.run("start")
    assert re.search(r"^progress=crash recovery: \d+ of \d+ pages", node.output, re.M), node.output


def test_any_setting_or_plugin_that_differs_is_named_without_its_secrets(pair):
    alpha, beta = pair
    assert is_quiet(beta)
    for name, value, shown in [
        ("div_precision_increment", 7, "set it to '7'"),
        ("innodb_lock_wait_timeout", 9, "set it to '9'"),
        ("init_connect", "SET @password = 1234567", "differs"),
    ]:
        before = alpha.value(f"@@global.{name}")
        alpha.sql(f"SET GLOBAL {name} = {value!r}")
        assert warns(beta, name, shown) and "1234567" not in beta.output
        assert "ready" not in beta.status()
        assert "detail" not in beta.run("status", PARAM_may_differ=f"other,{name}")
        alpha.sql(f"SET GLOBAL {name} = {before!r}")
        assert is_quiet(beta)
    alpha.sql("INSTALL SONAME 'ha_blackhole'")
    assert warns(beta, "lacks the plugin BLACKHOLE")


def test_what_the_server_derives_from_its_host_is_no_difference(pair):
    """The server lowers several limits if it may open few files."""
    alpha, beta = pair
    beta.run("stop")
    beta.command[:0] = ["prlimit", "--nofile=8000", "taskset", "--cpu-list", "0"]
    beta.run("start")
    beta.reaches("replica")
    beta.follow(alpha)
    assert alpha.value("@@open_files_limit") != beta.value("@@open_files_limit")
    assert is_quiet(beta)


def test_a_move_acknowledges_no_commit_that_a_frozen_replica_lacks(pair):
    alpha, beta = pair
    beta.signal(signal.SIGSTOP)
    commit = alpha.begin_write("stuck")
    assert alpha.run("demote", REASON="move")["state"] == "stopped"
    assert isinstance(commit.exception(PATIENCE), pymysql.MySQLError)
