# SPDX-License-Identifier: Apache-2.0
"""The driver for MariaDB is not misled by a server whose GTIDs or health are only half true."""

import concurrent.futures

import pymysql
import pytest
from real.drivers.mariadb_nodes import (  # noqa: F401 (fixtures)
    ask,
    choose_version,
    make_nodes,
    make_pair,
    make_template,
)
from real.drivers.verbs import until


def test_a_replica_is_not_trusted_after_the_primary_has_reset_its_gtids(pair):
    """The primary uses the same GTIDs again, so it accepts the position of the replica."""
    alpha, beta = pair
    alpha.write("before")
    until(beta.words)
    last = int(beta.status()["position"])
    beta.sql("STOP SLAVE")
    alpha.run("wait-for")
    until(lambda: end_senders(alpha), "no replica reads the log")
    alpha.sql("RESET MASTER", *(f"INSERT INTO words VALUES ({each})" for each in range(last + 1)))
    beta.sql("START SLAVE")
    until(lambda: beta.words() == {"before", str(last)}, "it skips the others")
    assert "replica.beta" not in alpha.status()
    until(lambda: "follows" not in beta.status(), "it asks for `follow`")
    assert beta.run("follow", PRIMARY="alpha")["state"] == "diverged"
    beta.join(alpha)
    assert beta.words() == alpha.words()


def end_senders(node):
    """Returns whether there was none."""
    found = node.sql("SELECT id FROM information_schema.processlist WHERE command = 'Binlog Dump'")
    for (session,) in found:
        node.as_owner(f"KILL {session}")
    return not found


def test_a_deleted_domain_does_not_count_as_received_commits(pair):
    alpha, _ = pair
    alpha.sql("SET gtid_domain_id = 7, gtid_seq_no = 1000", "INSERT INTO words VALUES ('other')")
    newest = alpha.sql("FLUSH BINARY LOGS", "SHOW BINARY LOGS")[-1][0]
    until(lambda: len(alpha.sql(f"PURGE BINARY LOGS TO '{newest}'", "SHOW BINARY LOGS")) == 1)
    alpha.sql("FLUSH BINARY LOGS DELETE_DOMAIN_ID = (7)")
    assert "replica.beta" not in alpha.status()


def test_a_server_that_once_was_a_replica_can_be_followed(make, template):
    alpha, beta = make("alpha"), make("beta")
    alpha.take_files(template)
    (alpha.data / "failoverd.id").unlink()
    alpha.start_by_hand()
    alpha.sql("SET GLOBAL gtid_slave_pos = '5-1-500'")
    alpha.seed()
    beta.join(alpha)


def test_a_move_waits_while_the_replica_applies_one_long_transaction(pair):
    """The trigger makes each row slow on the replica alone."""
    alpha, beta = pair
    beta.sql(
        "SET sql_log_bin = 0, GLOBAL slave_run_triggers_for_rbr = YES",
        "CREATE TRIGGER slow BEFORE INSERT ON words FOR EACH ROW DO SLEEP(0.1)",
    )
    alpha.sql("INSERT INTO words SELECT seq FROM seq_1_to_50")
    alpha.run("checkpoint")
    assert len(beta.words()) == 50


@pytest.mark.parametrize(
    "commands",
    [["RESET SLAVE ALL"], ["START SLAVE"], ["CHANGE MASTER TO master_connect_retry = 5"]],
)
@pytest.mark.parametrize("is_restarted", [False, True])
def test_a_promotion_applies_relay_logs_that_were_deleted_by_hand(pair, commands, is_restarted):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD")
    alpha.write("first")
    beta.sql("FLUSH LOCAL RELAY LOGS")
    alpha.write("second")
    position = beta.status()["position"]
    alpha.crash()
    beta.sql("STOP SLAVE", *commands)
    if is_restarted:
        beta.crash()
        beta.run("start")
        assert beta.reaches("replica")["position"] == position
    assert beta.lead()["position"] == position
    assert beta.words() == {"first", "second"}


def test_transactions_that_were_received_twice_are_applied_once(pair):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD")
    alpha.write("twice")
    beta.sql("STOP SLAVE", "START SLAVE IO_THREAD")
    alpha.write("once")
    facts = beta.status()
    assert "follows" not in facts and facts["position"] == alpha.status()["position"]
    alpha.crash()
    beta.lead()
    assert beta.words() == {"twice", "once"}


def test_applied_relay_logs_take_no_room(pair):
    alpha, beta = pair
    for word in map(str, range(4)):
        beta.sql("FLUSH LOCAL RELAY LOGS")
        alpha.write(word)
        until(lambda word=word: word in beta.words(), "it is applied")
        assert beta.status()["follows"] == "alpha"
    links = list(beta.data.glob("failoverd.relay.*"))
    assert links and all(link.stat().st_nlink == 2 for link in links)


def test_data_loss_can_be_accepted_on_a_replica_that_cannot_apply_its_relay_log(pair):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD", "SET sql_log_bin = 0", "INSERT INTO words VALUES ('twice')")
    alpha.write("twice")
    alpha.crash()
    beta.refuses("promote", "cannot apply")
    beta.seed()


@pytest.mark.parametrize("verb", ["status", "promote"])
def test_transactions_that_a_replica_does_not_log_are_not_taken_for_skipped(pair, verb):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD")
    alpha.sql(
        "CREATE TABLE mysql.plain (a int) ENGINE = MyISAM",
        *("XA START 'x'", "INSERT INTO mysql.plain VALUES (1)", "XA END 'x'", "XA PREPARE 'x'"),
        "XA COMMIT 'x'",
        "SET gtid_seq_no = 1000",
        "INSERT INTO words VALUES ('jumped')",
        "SET binlog_format = STATEMENT",
        "CREATE TEMPORARY TABLE scratch (a int)",
        "INSERT INTO scratch VALUES (1)",
        "DROP TABLE scratch",
        "INSERT INTO words VALUES ('last')",
        "DELETE FROM words WHERE word = 'absent'",
    )
    beta.sql("START SLAVE SQL_THREAD")
    assert beta.value(f"MASTER_GTID_WAIT('{alpha.value('@@gtid_binlog_pos')}', 30)") == 0
    assert beta.run(verb)["state"] == {"status": "replica", "promote": "primary"}[verb]
    assert beta.words() == {"jumped", "last"}


def test_a_backup_that_pauses_the_replica_costs_no_copy(pair):
    alpha, beta = pair
    alpha.write("before")
    beta.sql("STOP SLAVE SQL_THREAD", "FLUSH LOCAL BINARY LOGS")
    alpha.sql("INSERT INTO words VALUES ('during')", "CREATE TABLE more (a int)")
    assert beta.status()["follows"] == "alpha"
    beta.sql("START SLAVE SQL_THREAD")
    alpha.write("after")
    until(lambda: len(beta.words()) == 3, "it catches up")
    assert beta.status()["follows"] == "alpha"


def test_a_replica_refuses_the_writes_of_an_account_with_all_rights(pair):
    alpha, beta = pair
    early = beta.connect()
    beta.sql("SET GLOBAL read_only = 0")
    for statement in "INSERT INTO words VALUES ('lost')", "CREATE TABLE more (a int)":
        with pytest.raises(pymysql.MySQLError, match="READ ONLY"):
            ask(beta.connect(insists=False), statement)
    beta.sql("SET GLOBAL read_only = 1")
    alpha.run("demote", REASON="move")
    with pytest.raises(pymysql.MySQLError, match="READ ONLY"):
        ask(alpha.connect(insists=False), "INSERT INTO words VALUES ('lost')")
    beta.lead()
    ask(beta.connect(insists=False), "INSERT INTO words VALUES ('kept')")
    with pytest.raises(pymysql.OperationalError, match="Lost connection|gone away"):
        ask(early, "DO 0")  # this session would have stayed read-only


@pytest.mark.parametrize("has_crashed", [False, True])
def test_a_start_by_hand_is_noticed_after_that_server_has_ended(pair, has_crashed):
    _, beta = pair
    beta.crash() if has_crashed else beta.run("stop")
    beta.start_by_hand("--skip-slave-start")
    beta.sql("INSERT INTO words VALUES ('unlogged')", "SHUTDOWN")
    until(lambda: not beta.processes(), "the server has ended")
    beta.run("start")
    facts = beta.run("follow", PRIMARY="alpha")
    assert facts["state"] == "diverged" and "without failoverd" in facts["detail"]


def test_a_primary_whose_commits_hang_on_a_full_disk_gives_a_status_and_is_demoted(make, template):
    alpha, beta = make("alpha"), make("beta")
    for node in alpha, beta:
        node.mount("size=120m")
        node.take_files(template)
        node.run("start")
        node.reaches("replica")
    alpha.lead(beta)
    beta.follow(alpha)
    alpha.fill_disk()
    client = concurrent.futures.ThreadPoolExecutor(1)
    client.submit(alpha.sql, *(f"INSERT INTO words VALUES ({each})" for each in range(100)))
    until(lambda: "free space" in str(alpha.sql("SHOW PROCESSLIST")), "a commit hangs")
    assert alpha.run("status")["state"] == "primary"
    assert alpha.run("demote", REASON="failure")["state"] != "primary"


def test_parallel_replication_applies_on_a_read_only_replica(pair):
    """After a START SLAVE by hand its threads cannot write, and `follow` starts them again."""
    alpha, beta = pair
    beta.sql("STOP SLAVE", "SET GLOBAL slave_parallel_threads = 2", "START SLAVE")
    alpha.write("first")
    until(lambda: "follows" not in beta.status(), "the SQL thread stops")
    beta.follow(alpha)
    alpha.write("second")
    until(lambda: beta.words() == {"first", "second"}, "it applies")


@pytest.mark.parametrize(
    "change", ["DELETE FROM mysql.global_priv", "UPDATE mysql.global_priv SET Priv = '{}'"]
)
def test_the_driver_recreates_its_account_after_a_dump_has_replaced_the_accounts(pair, change):
    _, beta = pair
    with beta.resident() as run:
        run("status")
        beta.sql("SET sql_log_bin = 0", f"{change} WHERE User = 'failoverd'", "FLUSH PRIVILEGES")
        assert beta.attempt("status") != 0
        until(lambda: run("status") and beta.attempt("status") == 0, "a new connection works")


def test_the_position_in_a_dump_from_another_server_does_not_count(pair):
    alpha, beta = pair
    alpha.sql("SET GLOBAL gtid_slave_pos = CONCAT(@@gtid_binlog_pos, ',7-1-5000')")
    assert alpha.status()["position"] == beta.status()["position"]
    alpha.run("demote", REASON="move")
    beta.lead(alpha)
    alpha.follow(beta)
