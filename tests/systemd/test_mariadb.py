# SPDX-License-Identifier: Apache-2.0
"""An operator works on a MariaDB replica by hand, and then the primary is lost."""

from nodes.database import ADDRESS, ROLE

REBUILT = "has been rebuilt"


def sql(cluster, name, statements):
    cluster.shell(name, f"mariadb -e '{statements}'")


def lag(cluster, name):
    """Makes the replica acknowledge a commit that it does not apply."""
    sql(cluster, name, "STOP SLAVE SQL_THREAD")
    cluster.ledger.wait_commit()


def test_a_replica_is_promoted_after_a_reset_but_not_after_it_has_skipped_a_commit(mariadb):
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

    skip = "SET GLOBAL sql_slave_skip_counter = 1; START SLAVE SQL_THREAD"
    lag(cluster, "alpha")
    rebuilds = cluster.log("alpha").count(REBUILT)
    sql(cluster, "alpha", skip)
    cluster.wait_for(lambda: cluster.log("alpha").count(REBUILT) > rebuilds, "a new copy", 60)
    cluster.wait_in_sync()
    ledger.compare_entries([cluster.address(name) for name in cluster.nodes])

    lag(cluster, "alpha")
    cluster.power_off("w1")
    cluster.power_off("beta")
    sql(cluster, "alpha", skip)
    cluster.power_on("w1")

    def has_explained():
        text = cluster.command("w1", "status")[1]
        return all(part in text for part in ("waits for beta", "skipped", "--accept-data-loss"))

    cluster.wait_for(has_explained, "the status explains why the role is down", 60)
    cluster.settle("alpha", "w1")
    cluster.must("alpha", "move", ROLE, "alpha", "--accept-data-loss", "--wait")
    ledger.wait_commit(server="alpha")
    assert len(ledger.lost(ADDRESS)) <= 1
