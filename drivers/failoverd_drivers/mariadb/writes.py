# SPDX-License-Identifier: Apache-2.0
"""Ends the writes that would hold up a planned move, without killing the server.

A statement may reach its commit just before the KILL that was meant for it. Only the library of
guard.py keeps such a commit from being acknowledged, so a server without it gets no KILL here.
"""

import time

from driver import Failure
from failoverd_drivers.mariadb import access, client, guard, relay
from failoverd_drivers.mariadb.server import ANSWER, Server
from failoverd_drivers.waiting import Progress

#: In seconds: the age at which a move ends a write, and how long the server may make no progress.
GRACE, STALL = 5, 5
#: InnoDB lists its transactions again only after 0.1 seconds in which nobody has asked.
POLL = 0.15
LOCK_TIMEOUT, UNKNOWN_QUERY = 1205, 1957
#: The states of a session that commits.
COMMITTING = ("Commit", "Waiting for semi-sync ACK from slave")
#: The statements that run in a transaction with changes. A rollback counts the rows down.
WRITES = """
    SELECT query_id, time_ms, state, trx_rows_modified AS changes
    FROM information_schema.innodb_trx JOIN information_schema.processlist
        ON trx_mysql_thread_id = id
    WHERE trx_rows_modified > 0 AND command <> 'Sleep'"""


def end_statement(server: Server, query: str) -> None:
    try:
        server.sql.run(f"KILL QUERY ID {int(query)}")
    except client.Error as error:
        if error.code != UNKNOWN_QUERY:
            raise


def await_long(server: Server) -> None:
    """Waits for the writes that run now, and ends each write that gets too old. A rollback can take
    longer than the write did, and only here do the other clients not have to wait for it."""
    writes = server.sql.rows(WRITES)
    awaited, ended = {each["query_id"] for each in writes}, set[str]()
    may_end = bool(writes) and guard.is_active(server.sql)

    def describe() -> str:
        action = "rolling back" if ended else "waiting for"
        return f"{action} a long write: {sum(int(each['changes']) for each in writes)} rows"

    progress = Progress(lambda: (describe(), relay.work_done(server.sql)), describe)
    while any(each["query_id"] in awaited for each in writes):
        if progress.stalled_for() > GRACE + STALL:
            return
        for each in writes:
            is_old = float(each["time_ms"]) > GRACE * 1000 and each["state"] not in COMMITTING
            if is_old and may_end and each["query_id"] not in ended:
                end_statement(server, each["query_id"])
                ended.add(each["query_id"])
        time.sleep(POLL)
        writes = server.sql.rows(WRITES)


def try_read_only(server: Server) -> bool:
    """The statement waits for a second at most, and blocks new writes meanwhile."""
    try:
        server.sql.run("SET GLOBAL read_only = 1", seconds=ANSWER)
    except client.Error as error:
        if error.code != LOCK_TIMEOUT:
            raise
        return False
    return not server.waiting_commits()


def refuse(server: Server) -> None:
    """Makes the server read-only. Closes the sessions that prevent that, but lets commits finish.
    Raises Failure if commits wait for a replica that is gone, or if nothing advances."""

    def is_read_only() -> bool:
        if try_read_only(server):
            return True
        counters = server.sql.counters("Rpl_semi_sync_master_")
        if counters["wait_sessions"] != "0" and counters["clients"] == "0":
            raise Failure("commits wait for a replica that is not connected")
        if not guard.is_active(server.sql):
            raise Failure("a write still runs, and only a server with the guard can end it safely")
        access.end_clients(server, spared_states=COMMITTING)
        return False

    def work() -> object:
        """The first value grows while a large commit is sent. Clients that read must not hide that
        a commit is stuck, so only a rollback counts beside it."""
        sent = int(server.sql.counters("Bytes_sent")[""]) >> 20
        if server.waiting_commits():
            return sent, [each["changes"] for each in server.sql.rows(WRITES)]
        return sent, server.sql.counters("Innodb_buffer_pool_read_requests")

    if not Progress(work, lambda: "waiting for the last writes to end").until(is_read_only, STALL):
        raise Failure(f"the last writes have made no progress for {STALL} seconds")
