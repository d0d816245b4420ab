# SPDX-License-Identifier: Apache-2.0
"""The verb `create`: adopts the server that is there, or initializes one."""

import os

import driver
import trees
from driver import Failure
from maria import layout, preflight, relay
from maria.server import Server

NEW = "new"  # a directory of the node


def initialize(server: Server) -> None:
    """In a directory of its own, so that a run that is killed leaves no half of a database."""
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
    for name in sorted(os.listdir(new), key="mysql".__eq__):  # that one makes the data whole
        trees.move_entry(f"{new}/{name}", server.file(name))
    os.rmdir(new)


def check_is_no_replica(server: Server) -> None:
    """The driver would end that replication, and lose what it has not applied."""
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
    os.makedirs(server.data, 0o700, exist_ok=True)
    driver.check_writable(server.data)
    server.stop()
    if not server.is_whole():
        initialize(server)
    server.claim()
    relay.note(server)
    server.start_alone()
    apply_relay_logs(server)
    # With a first transaction, no copy has the empty position, which fits any history.
    server.sql.run("SET sql_log_bin = 1", "FLUSH PRIVILEGES")
    # What a former replica has left there is in no binary log, so no copy could ever reach it.
    server.sql.run("SET sql_log_bin = 0", "SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos")
    server.stop()
    server.mark()
    for name in (layout.INCOMPLETE, layout.DIVERGED, layout.ALTERED):
        driver.remove(server.file(name))
