# SPDX-License-Identifier: Apache-2.0
"""No crash loses or undoes an acknowledged step of an XA transaction."""

import pytest
from real.drivers.mariadb_nodes import (  # noqa: F401 (fixtures)
    ask,
    choose_version,
    make_nodes,
    make_pair,
    make_template,
)
from real.drivers.test_mariadb import restart
from real.drivers.test_mariadb_defaults import waiter
from real.drivers.verbs import until

#: XA RECOVER has a form for each of these.
NAMES = {"COMMIT": "'x'", "ROLLBACK": "X'00ff27', 'branch', 7"}


def work(xid="'x'", word="xa"):
    return f"XA START {xid}", f"INSERT INTO words VALUES ('{word}')", f"XA END {xid}"


def stall(replica):
    """The replica's next transaction waits between its binary log and InnoDB."""
    replica.as_driver("SET GLOBAL rpl_semi_sync_master_enabled = 1")


def test_a_takeover_keeps_the_acknowledged_steps(pair):
    alpha, beta = pair
    beta.sql("STOP SLAVE SQL_THREAD")
    alpha.sql(*work("'done'", "done"), "XA PREPARE 'done'", "XA COMMIT 'done'")
    alpha.sql(*work("'open'", "open"), "XA PREPARE 'open'")
    alpha.crash()
    restart(beta)
    beta.lead()
    assert beta.words() == {"done"}
    restart(beta)
    beta.lead()
    beta.sql("XA COMMIT 'open'")
    assert beta.words() == {"done", "open"}


@pytest.mark.parametrize("outcome", NAMES)
def test_a_replica_completes_the_step_in_which_it_has_crashed(pair, outcome):
    alpha, beta = pair
    xid = NAMES[outcome]
    ask(client := alpha.connect("app"), *work(xid), f"XA PREPARE {xid}")
    until(lambda: beta.sql("XA RECOVER"))
    stall(beta)
    ask(client, f"XA {outcome} {xid}")
    waiter(beta)
    alpha.crash()
    for _ in range(2):
        restart(beta)
    beta.lead()
    assert not beta.sql("XA RECOVER") and beta.words() == ({"xa"} if outcome == "COMMIT" else set())


def test_a_replica_that_has_lost_a_prepared_transaction_is_not_promoted(pair):
    alpha, beta = pair
    stall(beta)
    alpha.sql(*work(), "XA PREPARE 'x'")
    waiter(beta)
    alpha.write("later")
    restart(beta)
    for _ in range(2):
        beta.refuses("promote", "lost the prepared XA transaction")
    assert beta.status()["position"] == "0"
    beta.seed()  # as with --accept-data-loss
    assert beta.words() == {"later"}


def test_a_replica_that_has_lost_a_prepared_transaction_gets_a_new_copy(pair):
    alpha, beta = pair
    stall(beta)
    alpha.sql(*work(), "XA PREPARE 'x'")
    waiter(beta)
    restart(beta)
    assert beta.run("follow", PRIMARY="alpha")["state"] == "diverged"
    beta.join(alpha)
    alpha.sql("XA COMMIT 'x'")
    until(lambda: beta.words() == {"xa"}, "both have the row")


@pytest.mark.parametrize("step", ["PREPARE", "COMMIT"])
def test_a_primary_that_crashes_in_a_step_and_stays_agrees_with_its_replica(pair, step):
    alpha, beta = pair
    ask(client := alpha.connect("app"), *work(), *["XA PREPARE 'x'"] * (step == "COMMIT"))
    beta.sql("STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE")
    alpha.begin(lambda: ask(client, f"XA {step} 'x'"))
    until(beta.words if step == "COMMIT" else lambda: beta.sql("XA RECOVER"))
    restart(alpha)
    alpha.lead()
    if step == "PREPARE":
        beta.run("follow")
        assert beta.run("follow", PRIMARY="alpha")["state"] == "diverged"
        beta.join(alpha)
    assert alpha.words() == beta.words() and alpha.sql("XA RECOVER") == beta.sql("XA RECOVER") == ()


@pytest.mark.parametrize("is_committed", [True, False])
def test_an_old_primary_gets_a_new_copy_only_for_an_open_transaction(pair, is_committed):
    alpha, beta = pair
    ask(client := alpha.connect("app"), *work(), "XA PREPARE 'x'")
    if is_committed:
        beta.sql("STOP SLAVE", "SET GLOBAL rpl_semi_sync_slave_enabled = 0", "START SLAVE")
        alpha.begin(lambda: ask(client, "XA COMMIT 'x'"))
        until(beta.words)
    alpha.crash()
    beta.lead()
    restart(alpha, MAY_REWIND="yes", PRIMARY="beta")
    if is_committed:
        alpha.follow(beta)
    else:
        assert "XA" in alpha.run("follow", PRIMARY="beta").get("detail", "")
        alpha.join(beta)
        beta.sql("XA COMMIT 'x'")
    until(lambda: alpha.words() == {"xa"}, "both have the row")
