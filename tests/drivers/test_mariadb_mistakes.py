# SPDX-License-Identifier: Apache-2.0
"""The driver for MariaDB is not misled by a server whose GTIDs or health are only half true."""

import pytest
from mariadb_nodes import (  # noqa: F401 (fixtures)
    ask,
    choose_version,
    make_nodes,
    make_pair,
    make_template,
)
from verbs import until

PREPARE = "XA START 'x'", "INSERT INTO words VALUES ('xa')", "XA END 'x'", "XA PREPARE 'x'"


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


@pytest.mark.parametrize("is_committed", [True, False])
def test_a_crashed_primary_with_a_prepared_xa_transaction_gets_a_new_copy(pair, is_committed):
    """A recovery leaves it prepared, even if the binary log has its XA COMMIT."""
    alpha, beta = pair
    ask(client := alpha.connect("app"), *PREPARE)
    if is_committed:
        beta.sql("STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE")
        alpha.begin(lambda: ask(client, "XA COMMIT 'x'"))
        until(beta.words)
    alpha.crash()
    beta.lead()
    alpha.run("start", MAY_REWIND="yes", PRIMARY="beta")
    alpha.reaches("replica")
    assert "XA" in alpha.run("follow", PRIMARY="beta").get("detail", "")
    alpha.join(beta)
    if not is_committed:
        beta.sql("XA COMMIT 'x'")
    until(lambda: alpha.words() == {"xa"}, "both have the row")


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
    "change",
    [
        "CHANGE MASTER TO ignore_domain_ids = (0)",
        "SET GLOBAL replicate_events_marked_for_skip = FILTER_ON_SLAVE",
    ],
)
def test_a_replica_that_filters_by_other_means_than_names_has_diverged(pair, change):
    alpha, beta = pair
    beta.sql("STOP SLAVE", change, "START SLAVE")
    alpha.sql("SET skip_replication = 1", "INSERT INTO words VALUES ('dropped')", user="app")
    assert "may lack commits" in beta.reaches("diverged")["detail"]


def test_a_full_disk_is_named(make, template):
    node = make("alpha")
    node.mount("size=120m")
    node.take_files(template)
    node.run("start")
    node.reaches("replica")
    assert "detail" not in node.lead()
    node.fill_disk()
    assert "full disk" in node.status().get("detail", "")
