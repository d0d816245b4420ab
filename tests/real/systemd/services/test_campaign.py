# SPDX-License-Identifier: Apache-2.0
"""Random faults against PostgreSQL and MariaDB under the shipped unit: see lab/campaign.py.

FAILOVERD_CAMPAIGN_FAULTS is their number for each kind of witness, and FAILOVERD_CAMPAIGN_SEED
repeats a plan. A container keeps what it has not synced; tests/real/vm has machines that lose it.
"""

import re
import subprocess

import pytest

from lab import LabError, boottime, paths
from lab.campaign import Campaign, wishes
from lab.mariadb import MariaCampaign
from real.systemd.nodes.database import ADDRESS, ROLE


@pytest.mark.parametrize("witness", ["host", pytest.param("directory", marks=pytest.mark.long)])
def test_no_acknowledged_commit_is_lost_in_random_faults(database, witness):
    """Faults 28, 73 and 74: the plan is random."""
    cluster = database(witness=witness).boot().seed()
    Campaign(cluster, cluster.ledger, ROLE, ADDRESS).run(*wishes(faults=5))


def test_the_oracle_notices_the_loss_of_commits_that_did_not_wait(database):
    """Only the driver's own sessions may commit without the replica."""
    cluster = database().boot().seed()
    ledger = cluster.ledger
    ledger.sql(
        ADDRESS,
        """
        CREATE FUNCTION hurry() RETURNS trigger LANGUAGE plpgsql
            AS $$BEGIN SET LOCAL synchronous_commit = local;
                SET LOCAL application_name = 'failoverd driver'; RETURN NULL; END$$;
        CREATE TRIGGER hurry AFTER INSERT ON entries EXECUTE FUNCTION hurry()""",
    )
    cluster.deafen("beta", "alpha")
    alone = ledger.wait_commit(server="alpha")
    cluster.power_off("alpha")
    ledger.wait_commit(boottime(), "beta")
    assert alone in ledger.lost(ADDRESS)
    assert "acknowledged commits are lost" in ledger.violations(ADDRESS)[0]


def test_the_oracle_notices_two_primaries(database):
    """Before the seed, each node runs the server that the distribution has given it."""
    cluster = database().boot()
    alpha, beta = map(cluster.address, cluster.nodes)
    cluster.ledger.sql(beta, "CREATE TABLE entries (writer int, number int)")
    cluster.ledger.start(alpha, [beta])
    for name in 2 * cluster.nodes:
        cluster.ledger.wait_commit(server=name)
    assert "two primaries acknowledged" in cluster.ledger.violations(alpha)[-1]


@pytest.mark.parametrize(
    "mariadb_layers", ["installed", pytest.param("11.8", marks=pytest.mark.long)], indirect=True
)
def test_mariadb_loses_no_acknowledged_commit_in_random_faults(mariadb):
    cluster = mariadb.boot().seed()
    MariaCampaign(cluster, cluster.ledger, ROLE, ADDRESS, rejoin=5).run(*wishes(faults=5))


def test_the_oracle_notices_what_two_servers_of_mariadb_do_not_share(mariadb):
    """Before the seed, each node runs the server that the distribution has given it."""
    ledger = mariadb.boot().ledger
    alpha, beta = map(mariadb.address, mariadb.nodes)
    ledger.create_tables(beta)
    ledger.start(alpha, [beta])
    for name in 2 * mariadb.nodes:
        ledger.wait_commit(server=name)
    mariadb.wait_for(lambda: len({c.writer for c in ledger.commits()}) == 6, "all have written")
    assert "two primaries acknowledged" in ledger.violations(alpha)[-1]
    for name in mariadb.nodes:
        commits = ledger.commits()
        assert ledger.lost(mariadb.address(name), commits) == [
            commit for commit in commits if commit.server != name
        ]
    ledger.patience = 3
    for compare in (ledger.compare_entries, ledger.compare_tables):
        with pytest.raises(LabError, match="the copies are equal, but"):
            compare([alpha, beta])


@pytest.mark.parametrize("show", ["database", "mariadb"])
def test_the_demo_shows_a_power_cut_that_loses_no_commit(show):
    done = subprocess.run(
        ["timeout", "900", paths.ROOT / "scripts/demo", show],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr
    assert re.search(r"client +[a.]*\.", done.stdout) and done.stdout.count("none is lost") == 2
    assert done.stdout.endswith("Cleaned up: nothing is left on this machine\n")
