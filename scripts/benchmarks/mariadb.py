# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench mariadb` measures: the longest time without a commit and the cost at rest,
beside the PostgreSQL driver and as in database.py; and the commits a second, beside
semi-synchronous replication that is set up by hand. The cost at rest includes the server.
"""

import contextlib
import re
import statistics

from database import FAULTS, RUNS, WRITERS, Failoverd, cost_at_rest, silence_ms
from measure import Row, median_and_worst
from real.systemd.nodes import UNIT, make_database, make_mariadb, why_impossible
from real.systemd.nodes.base import write
from real.systemd.nodes.database import ROLE, DatabaseMachines

from lab import Lab, LabError

#: Times the figure of the PostgreSQL driver.
BOUND = 1.5
COMPARED = ("switchover", "power cut")
CLIENTS, COMMITS = 6, 6000
#: Its replica acknowledges without a sync, which is the default.
PLAIN = """[mariadbd]
server_id = {number}
log_bin = binlog
binlog_format = ROW
log_slave_updates
sync_binlog = 1
rpl_semi_sync_slave_enabled
rpl_semi_sync_master_wait_point = AFTER_SYNC
"""


def commits_a_second(cluster, primary, runs):
    """The clients run on the third machine, and each commit inserts one row."""
    address = cluster.address(primary)
    cluster.ledger.sql(address, "CREATE TABLE pace (id serial)")
    load = (
        f"mariadb-slap -h {address} -uledger -pledger --create-schema=ledger --no-drop "
        f"-c {CLIENTS} --number-of-queries={COMMITS} -q 'INSERT INTO pace VALUES ()'"
    )
    return statistics.median(
        COMMITS / float(re.search(r"queries: ([\d.]+)", cluster.shell("w1", load))[1])
        for _ in range(runs)
    )


def measure_plain(layers, runs):
    with Lab() as lab, contextlib.closing(DatabaseMachines(lab, layers)) as cluster:
        for number, name in enumerate(cluster.members, 1):
            cluster.mask(name, UNIT)
            write(cluster.upper(name), "etc/mysql/conf.d/plain.cnf", PLAIN.format(number=number))
        cluster.start(*cluster.members)

        def as_root(name, statement):
            return cluster.containers[name].must("mariadb", "-BNe", statement)

        def shows(name, value):
            return as_root("alpha", f"SHOW STATUS LIKE 'Rpl_semi_sync_master_{name}'").endswith(
                f"\t{value}\n"
            )

        as_root("alpha", "GRANT REPLICATION SLAVE ON *.* TO ledger")
        as_root("alpha", "SET GLOBAL rpl_semi_sync_master_enabled = ON")
        as_root(
            "beta",
            f"CHANGE MASTER TO master_host = '{cluster.address('alpha')}', master_user = 'ledger', "
            "master_password = 'ledger'; START SLAVE",
        )
        cluster.wait_for(lambda: shows("clients", 1), "the replica is connected", 60)
        pace = commits_a_second(cluster, "alpha", runs)
        if not shows("no_tx", 0):
            raise LabError("some commits did not wait for the replica")
        return pace


def measure_driver(layers, runs, has_pace=False):
    """For each fault its silences, the processor time at rest, and the commits a second."""
    with Lab() as lab, contextlib.closing(Failoverd(lab, layers, timing="lan")) as cluster:
        cluster.boot().must("alpha", "seed", ROLE, "alpha")
        primary = cluster.wait_in_sync()
        cost, _ = cost_at_rest(cluster)
        pace = commits_a_second(cluster, primary, runs) if has_pace else None
        addresses = map(cluster.address, cluster.nodes)
        cluster.ledger.start(cluster.address(primary), addresses, **WRITERS)
        times = {
            name: [silence_ms(cluster, FAULTS[name]) for _ in range(runs)] for name in COMPARED
        }
        if found := cluster.ledger.violations(cluster.address(cluster.wait_in_sync())):
            raise LabError(f"what must never happen: {found}")
    return times, cost, pace


def measure_mariadb(options):
    if reason := why_impossible():
        raise LabError(reason)
    runs = options.runs or RUNS
    with Lab() as place:
        peer, peer_cost, _ = measure_driver(make_database(place.directory), runs)
    with Lab() as place:
        layers = make_mariadb(place.directory)
        own, cost, pace = measure_driver(layers, runs, has_pace=True)
        plain_pace = measure_plain(layers, runs)
    rows = []
    for name in COMPARED:
        most = round(BOUND * statistics.median(peer[name]))
        rows += median_and_worst(f"PostgreSQL, {name}", peer[name], "ms")
        rows += median_and_worst(f"MariaDB, {name}", own[name], "ms", most)
    return rows + [
        Row("PostgreSQL, processor time at rest", peer_cost, "ms/min", None),
        Row("MariaDB, processor time at rest", cost, "ms/min", round(BOUND * peer_cost)),
        Row("MariaDB, plain semi-synchronous", plain_pace, "commits/s", None),
        Row("MariaDB, with failoverd", pace, "commits/s", None),
    ]
