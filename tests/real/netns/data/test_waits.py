# SPDX-License-Identifier: Apache-2.0
"""With real daemons and servers, whatever delays a takeover or a move shows on every member."""

import re
import subprocess

from real.netns.data.test_async_copies import PATIENCE, Directory
from real.netns.data.test_async_copies import ROLE as STORE

from lab.mariadb_cluster import MariaCluster
from lab.postgresql import ROLE


def says(cluster, name, *words):
    return " ".join(cluster.command(name, *words)[1].split())


def wait_said(cluster, name, pattern, *words):
    return cluster.wait_for(
        lambda: re.search(pattern, says(cluster, name, *words)),
        lambda: f"{name} says {pattern}, not: {says(cluster, name, *words)}",
        PATIENCE,
    )


def test_a_takeover_after_an_update_without_a_key_is_announced_and_shows_its_progress(make):
    """The replica reads the table once for each row, for longer than start_timeout."""
    cluster = make(MariaCluster, keys={"start_timeout": "15s"}).boot().seed()
    cluster.sql("CREATE TABLE bare SELECT seq AS a, 0 AS b FROM seq_1_to_30000")
    cluster.wait_for(lambda: cluster.sql("SHOW TABLES LIKE 'bare'", "beta"), "the table", PATIENCE)
    for name, command in ("w1", "status"), ("beta", "check"):
        wait_said(cluster, name, "ledger.bare has no key", command)
    cluster.sql("UPDATE bare SET b = 1")
    cluster.power_off("alpha")
    pattern = r"starting for (\d+) s: applying the relay log: 0 of 1 transactions, (\d+) rows"

    def progress(name):
        return tuple(map(int, wait_said(cluster, name, pattern, "status").groups()))

    first = progress("beta")
    cluster.wait_for(lambda: progress("w1") > (20, 0), "twenty seconds", PATIENCE)
    assert progress("w1")[1] > first[1]
    assert re.search(pattern, cluster.log("beta")) and "did not start" not in cluster.log("beta")


def test_a_move_says_that_it_waits_for_a_long_write_and_restarts_no_server(make):
    cluster = make(MariaCluster).boot().seed()
    cluster.commit(1)
    server = cluster.sql("SELECT @@server_id", "alpha")
    statement = "INSERT INTO items SELECT seq + 9, 0 FROM seq_1_to_999 WHERE seq < 900 OR sleep(99)"
    query = cluster.ledger.query(cluster.address("alpha"), statement)
    cluster.ledger.client.start("long", query).is_expected_to_end = True
    cluster.wait_for(lambda: "User sleep" in str(cluster.sql("SHOW PROCESSLIST")), "the write")
    said = cluster.must("w1", "move", ROLE, "beta", "--wait", timeout=PATIENCE)
    assert cluster.wait_in_sync() == "beta" and cluster.count() == 1
    assert cluster.sql("SELECT @@server_id", "alpha") == server
    assert "waiting for a long write: 899 rows" in said and "long write" in cluster.log("alpha")


def test_a_file_that_cannot_be_copied_stops_no_other_and_is_named(make):
    """Not even root can replace a file that is immutable."""
    store = Directory(make).seed()
    cluster, odd = store.cluster, store.disk("beta") / "item-0"
    subprocess.run(["chattr", "+i", odd], check=True)
    try:
        (store.disk("alpha") / "item-0").write_text("changed")
        wait_said(cluster, "w1", "item-0 is not replicated", "status")
        store.put("alpha", 1)
        store.wait_copied("beta", 1)
        code, *said = cluster.command("w1", "move", STORE, "beta", "--wait", "--timeout", "3s")
        assert code != 0 and "item-0" in str(said)
    finally:
        subprocess.run(["chattr", "-i", odd], check=True)
    assert store.wait_in_sync() == "alpha"
    cluster.wait_for(lambda: odd.read_text() == "changed", "the file is copied")
