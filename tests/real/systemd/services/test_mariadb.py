# SPDX-License-Identifier: Apache-2.0
"""An operator works on a MariaDB replica by hand, and then the primary is lost."""

from real.systemd.nodes.database import ADDRESS


def sql(cluster, name, statements):
    cluster.shell(name, f"mariadb -e '{statements}'")


def lag(cluster, name):
    """Makes the replica acknowledge a commit that it does not apply."""
    sql(cluster, name, "STOP SLAVE SQL_THREAD")
    cluster.ledger.wait_commit()


def test_a_replica_is_promoted_after_a_reset_and_after_an_attempt_to_skip_a_commit(mariadb):
    cluster = mariadb.boot().seed(period=0.2, at_address=2)
    ledger = cluster.ledger

    # Without the witness there is no takeover, so the operator is always first.
    lag(cluster, "beta")
    cluster.power_off("w1")
    cluster.power_off("alpha")
    sql(cluster, "beta", "STOP SLAVE; RESET SLAVE ALL")
    cluster.power_on("w1")
    ledger.wait_commit(server="beta")
    assert not ledger.violations(ADDRESS)
    cluster.power_on("alpha")
    cluster.wait_in_sync()

    lag(cluster, "alpha")
    cluster.power_off("w1")
    cluster.power_off("beta")
    skip = "SET GLOBAL sql_slave_skip_counter = 1"
    cluster.shell("alpha", f"mariadb -e '{skip}' 2>&1 | grep 'failoverd refuses'")
    sql(cluster, "alpha", "START SLAVE SQL_THREAD")
    cluster.power_on("w1")
    ledger.wait_commit(server="alpha")
    assert not ledger.violations(ADDRESS)
