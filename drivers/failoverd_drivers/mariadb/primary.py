# SPDX-License-Identifier: Apache-2.0
"""The verbs `promote`, `wait-for`, `checkpoint`, `demote` and `stop`."""

import driver
import health
from driver import Failure
from failoverd_drivers.mariadb import layout
from failoverd_drivers.mariadb.server import ANSWER, Server, until

# The other modules are imported where they are needed: a demotion must not wait for imports.

FORCED = "lease-over"
#: Only for these reasons does a demotion wait for long writes. After a fault the clients are not
#: served, and the next primary must not wait.
PLANNED = ("move", "failback", "stop", "shutdown", "restart", "reload", "constraint", "command")
#: Seconds that a demotion after a fault waits for running writes, and any waits for the replica.
LAST_WRITES = 1
#: Seconds for which a move waits for a replica that applies nothing.
APPLY_STALL = 2


def wait_for(server: Server) -> None:
    """The server waits for any one replica, so the file WAITING records which node is meant."""
    if not server.own_pid() or not server.may_be_writable():
        raise Failure("the server is not the primary")
    if len(nodes := driver.wait_for()) > 1:
        raise Failure("MariaDB can wait for one replica only: list two nodes in `nodes`")
    settings = {**layout.SEMI_SYNC, **layout.DURABLE}
    server.sql.run("SET " + layout.assignments(settings))
    counters = server.sql.counters("Rpl_semi_sync_master_")
    if nodes and counters["status"] == "OFF":  # also if it is enabled, but has timed out
        server.sql.run("SET GLOBAL rpl_semi_sync_master_enabled = 0")
    server.sql.run(f"SET GLOBAL rpl_semi_sync_master_enabled = {len(nodes)}")
    driver.write(server.own(layout.WAITING), ",".join(nodes))


def begin_new_history(server: Server) -> None:
    """Resets the binary log, so that no other copy can follow without a rebuild."""
    from failoverd_drivers.mariadb import gtid, relay

    own = int(server.sql.value("@@global.server_id"))
    state = [(domain, own, number + 1) for domain, _, number in relay.Applied(server).latest]
    server.sql.run(
        "RESET MASTER", f"SET GLOBAL gtid_binlog_state = '{gtid.join(state)}'", seconds=60
    )
    driver.remove(server.file(layout.ALTERED))


def finish_replication(server: Server) -> None:
    """An incomplete copy is never promoted, because the daemon may have decided on the promotion
    before the status showed that. With --accept-data-loss, `create` removes the mark first."""
    from failoverd_drivers.mariadb import relay

    relay.recover_xa(server)
    if reason := driver.read(server.file(layout.INCOMPLETE)):
        raise Failure(reason)
    try:
        relay.apply_rest(server, is_promotion=True)
    except relay.Mismatch as failure:
        relay.mark_incomplete(server, str(failure))
        raise


def allow_writes(server: Server) -> None:
    """A session keeps the tx_read_only with which it began, so the replica's clients reconnect.
    The guard takes that setting as the sign of a primary."""
    from failoverd_drivers.mariadb import access

    server.sql.run("SET GLOBAL gtid_strict_mode = 1, GLOBAL tx_read_only = 0")
    if server.sql.value("@@read_only") not in ("0", "OFF") and not server.waiting_commits():
        access.end_clients(server)
    server.sql.run("SET GLOBAL read_only = 0")


def promote(server: Server) -> None:
    from failoverd_drivers.mariadb import access, events

    finish_replication(server)
    if server.has(layout.ALTERED):
        begin_new_history(server)
    access.admit(server)
    driver.remove(server.file(layout.DIVERGED))
    driver.write(server.own(layout.BINLOG_INDEX), server.sql.value("@@log_bin_index"))
    driver.write(server.own(layout.WRITER), server.sql.value("@@global.server_id"))
    driver.write(server.own(layout.PROMOTING), "", is_durable=False)
    driver.write(server.own(layout.PROMOTED), driver.read(server.own(layout.PROCESS), ""))
    wait_for(server)
    allow_writes(server)
    driver.remove(server.own(layout.PROMOTING), is_durable=False)
    events.resume(server)


def checkpoint(server: Server) -> None:
    """Does the slow part of a move while clients can still write: waits for long writes to end, and
    then for the replica to apply its backlog."""
    from failoverd_drivers.mariadb import access, gtid, relay, writes

    writes.await_long(server)
    if not (node := driver.read(server.own(layout.WAITING))):
        return
    written = server.sql.value("@@gtid_binlog_pos")
    try:
        replica = access.peer(server, node, ANSWER)
        # The promotion closes the sessions that block the replica, so a stall ends the wait.
        relay.watch(replica, "the replica applies", gtid.parse(written)).until(
            lambda: replica.value(f"MASTER_GTID_WAIT('{written}', {relay.STEP})") == "0",
            APPLY_STALL,
        )
    except Failure as failure:
        driver.say(failure)


def end_writes(server: Server) -> None:
    """Leaves a server that is read-only and has no clients, or raises Failure.

    Semi-synchronous replication stays on, in case an account writes in spite of read_only.
    """
    from failoverd_drivers.mariadb import access, donor, gtid, relay, status, writes

    donor.end(server)
    was_primary = server.may_be_writable()
    server.sql.run("SET GLOBAL tx_read_only = 1, GLOBAL event_scheduler = OFF", seconds=LAST_WRITES)
    if driver.variable("REASON") in PLANNED:
        writes.refuse(server)
    else:
        server.sql.run("SET GLOBAL read_only = 1", seconds=LAST_WRITES)
        if not until(lambda: not server.waiting_commits(), LAST_WRITES):
            raise Failure("commits still wait for the replica")
    if not was_primary:
        relay.stop_receiving(server)
        return
    access.end_clients(server)

    def is_sent() -> bool:
        confirmed = status.confirmed(server, access.other_node() or "")
        return confirmed is None or confirmed >= gtid.position(
            server.sql.value("@@gtid_binlog_pos")
        )

    if access.has_credentials(server) and server.sql.counters(status.CLIENTS)[""] != "0":
        until(is_sent, LAST_WRITES)
    driver.remove(server.own(layout.WRITER))
    driver.remove(server.own(layout.PROMOTED))


def demote(server: Server) -> None:
    """Keeps the server running if possible, so it can acknowledge the next primary's commits."""
    reason = driver.variable("REASON")
    if not (pid := server.own_pid()):
        server.note_stranger()
        server.stop(0 if reason == FORCED or server.data_id() else float("inf"))
    elif reason == FORCED:
        server.kill()
    else:
        try:
            health.check_awake(pid)
            end_writes(server)
        except (Failure, OSError) as failure:
            driver.say(f"killing the server: {failure}")
            server.kill()
        if reason == "restart":
            server.stop()


def has_waiting_commits(server: Server) -> bool:
    try:
        return server.is_open() and server.waiting_commits() > 0
    except Failure:
        return False


def stop(server: Server) -> None:
    """Demotes first, because a shutdown would complete waiting commits, or wait with them. The
    relay logs are kept."""
    if server.may_be_writable() or not server.own_pid():
        demote(server)
    elif has_waiting_commits(server):  # an administrator has written in spite of the demotion
        server.kill()
    server.stop()
