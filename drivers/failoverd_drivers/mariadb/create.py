# SPDX-License-Identifier: Apache-2.0
"""The verb `create`: adopts the server that is there, or initializes one."""

import os

import driver
import trees
from driver import Failure
from failoverd_drivers.mariadb import guard, layout, preflight, relay
from failoverd_drivers.mariadb.server import Server

NEW = "new"  # a directory in DATA/.failoverd


def initialize(server: Server) -> None:
    """Uses a separate directory, so that a killed run leaves no partial database behind."""
    if set(os.listdir(server.data)) - {layout.OWN, "lost+found"}:
        raise Failure("the data directory has files, but no database: empty it")
    trees.delete(new := server.own(NEW))
    server.claim()
    layout.output_of(
        "mariadb-install-db",
        *layout.defaults(),
        *driver.param("options", "").split(),
        *([f"--basedir={driver.param('basedir')}"] if driver.param("basedir") else []),
        f"--datadir={new}",
        "--skip-log-bin",
        "--skip-test-db",
        "--skip-name-resolve",
    )
    trees.sync_tree(new)
    for name in sorted(os.listdir(new), key="mysql".__eq__):  # `mysql` marks the data as complete
        trees.move_entry(f"{new}/{name}", server.file(name))
    os.rmdir(new)


def check_is_no_replica(server: Server) -> None:
    """Adopting a replica would stop its replication, and lose its unapplied transactions."""
    has_source = server.has("master.info") or driver.read(server.file("multi-master.info"))
    if has_source and not server.data_id():
        raise Failure("the server is a replica of another: run STOP SLAVE and RESET SLAVE ALL")


def apply_relay_logs(server: Server) -> None:
    """The operator has chosen this copy, so transactions that cannot be applied are given up."""
    try:
        relay.apply_rest(server, is_promotion=True)
    except relay.Mismatch as failure:
        driver.say(f"discarding the rest of the relay logs: {failure}")
        relay.discard(server)


def create(server: Server) -> None:
    preflight.check(server)
    check_is_no_replica(server)
    if not server.data_id():
        preflight.check_seed(server)
    os.makedirs(server.data, 0o700, exist_ok=True)
    driver.check_writable(server.data)
    server.stop()
    if not server.is_whole():
        initialize(server)
    server.claim()
    relay.note(server)
    server.start_alone()
    if not server.data_id():
        guard.require(guard.is_active(server.sql))
    apply_relay_logs(server)
    # Write a first transaction, because an empty position would match any history.
    server.sql.run("SET sql_log_bin = 1", "FLUSH PRIVILEGES")
    # A former replica's gtid_slave_pos is in no binary log, so no copy could ever reach it.
    server.sql.run("SET sql_log_bin = 0", "SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
    server.stop()
    server.mark()
    for name in (layout.INCOMPLETE, layout.DIVERGED, layout.ALTERED):
        driver.remove(server.file(name))
