# SPDX-License-Identifier: Apache-2.0
"""The verbs `start` and `follow`."""

import os
import time

import driver
import unit
from driver import Failure
from failoverd_drivers.postgresql import (
    access,
    layout,
    shim,
    slotfile,
    slots,
    status,
    timelines,
    wal,
)
from failoverd_drivers.postgresql.layout import AS_REPLICA
from failoverd_drivers.postgresql.server import IN_ARCHIVE_RECOVERY, send, signal, until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server
    from failoverd_drivers.postgresql.upstream import Primary

#: The seconds for which a verb waits for replay or a connection, before leaving it to the daemon.
REPLAY, CONNECT = 2, 1


def tablespace_records(server: "Server") -> str:
    """Returns the WAL records that create or drop tablespaces since the last checkpoint."""
    start = max([wal.checkpoint(server)[1], *timelines.ends(server).values()])
    where = ["-p", server.file("pg_wal"), "-t", str(timelines.newest(server)), "-s", wal.lsn(start)]
    return server.run("pg_waldump", "--rmgr=Tablespace", *where)[1]


def make_new_tablespaces(server: "Server") -> None:
    """Creates missing directories for new tablespaces. A replica shuts itself down at a CREATE
    TABLESPACE whose directory it lacks."""
    if server.control()[1] != IN_ARCHIVE_RECOVERY or server.has("postmaster.pid"):
        return
    for line in tablespace_records(server).splitlines():
        if location := line.partition("desc: CREATE ")[2].partition('"')[2].rpartition('"')[0]:
            os.makedirs(location, 0o700, exist_ok=True)


def is_vacant(link: str) -> bool:
    """Returns whether a tablespace lacks its PG_* directory, which even an unused one has."""
    try:
        return not any(os.path.basename(path).startswith("PG_") for path in layout.entries(link))
    except PermissionError:  # the driver's sandbox may hide what the server sees
        return False


def check_tablespaces(server: "Server") -> None:
    """Raises Failure if a tablespace is empty, unless the replay creates or drops it. PostgreSQL
    would start without the files, and a replica would then create new files with only the pages
    that change."""
    for link in filter(os.path.islink, layout.entries(server.file("pg_tblspc"))):
        if not is_vacant(link):
            continue
        lines = tablespace_records(server).splitlines()
        if not any(
            line.partition("desc: ")[2].split()[1:2] == [os.path.basename(link)] for line in lines
        ):
            raise Failure(f"tablespace {os.readlink(link)} is empty: mount its disk, or rebuild")


def prepare(server: "Server") -> None:
    """Prepares a stopped server to start as a replica."""
    check_tablespaces(server)
    make_new_tablespaces(server)
    server.remove_locks()
    server.keep_replica()
    if os.path.exists(mark := server.beside(layout.STOPPED_PRIMARY)):
        os.unlink(mark)  # no fsync is needed, because the start changes pg_control
    timelines.forget_unused(server)
    slotfile.convert_originals(server)
    server.store_password()
    driver.write(server.beside(layout.CONFIGURED), "")
    access.restrict_stopped_replica(server)
    server.configure_replica()


def is_running_replica(server: "Server") -> bool:
    try:
        return server.sql.holds("pg_is_in_recovery()") and not server.is_promoting()
    except Failure:
        return False


def start(server: "Server") -> object:
    if not server.is_whole():
        raise Failure(f"{server.data} has no data, or only part of a copy")
    if server.is_being_restored():
        raise Failure(f"{server.data} has a backup that is being restored")
    if is_running_replica(server) and not shim.is_bypassed(server):
        disconnect(server)
        return None
    unit.reserve()
    # After a move there is nothing to replay, and commits wait for this start.
    is_brief = driver.variable("RESIDENT") == "yes" and server.stopped_primary_position()
    server.stop()
    prepare(server)
    end = time.monotonic() + REPLAY
    server.launch(lambda: server.is_ready() or time.monotonic() > end, will_connect=not is_brief)
    if is_brief:
        return driver.NO_STATUS
    if server.is_ready():
        until(lambda: server.sql.holds(status.HAS_REPLAYED), REPLAY)
    return None


def end_receiver(server: "Server") -> bool:
    """Returns whether the WAL receiver is gone. Terminates a receiver that waits at the end of a
    timeline, which a reload does not stop (seen with version 15)."""
    pid, state = server.sql.row("SELECT pid, status FROM pg_stat_get_wal_receiver()")
    if state == "waiting":
        send(int(pid), signal.SIGTERM)
    return not pid


def disconnect(server: "Server") -> None:
    if server.sql.holds(
        "current_setting('primary_conninfo') <> '' OR current_setting("
        f"'synchronous_standby_names') <> '{layout.NOBODY}'"
    ):
        server.reload(AS_REPLICA)
    if not until(lambda: end_receiver(server), REPLAY):
        raise Failure("the WAL receiver does not stop")


def obstacle(server: "Server", primary: "Primary") -> "str | None":
    if not primary.obstacle(
        int(server.sql.value("SELECT " + status.RECEIVED))
    ) and server.sql.holds(status.HAS_REPLAYED):
        return None
    # Judge by the replayed position: the received WAL may end with part of a record, which does not
    # count.
    if server.sql.holds("pg_is_wal_replay_paused()"):
        driver.say("resuming the paused replay, to compare the copy with its new primary")
        server.sql.query("SELECT pg_wal_replay_resume()")
    if not until(lambda: server.sql.holds(status.IS_IDLE), REPLAY):
        raise Failure("it has yet to replay its WAL")
    return primary.obstacle(int(server.sql.value("SELECT " + status.REPLAYED)))


def wake_startup(server: "Server") -> None:
    """Makes the startup process check for new timelines now, not after a failed connection."""
    pid = server.sql.value(
        "SELECT pid FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup'"
    )
    if pid:
        send(int(pid), signal.SIGHUP)


def stops_for_cut_off_record(server: "Server", primary: "Primary", replayed: int) -> bool:
    """Stops a replica that waits for the rest of a record which the primary's history lacks, and
    returns whether it did. It would ask the new timeline for the segment after the fork, report
    that as received, and never go back for the WAL in between. A server that has started after
    `teach` reads the segment of the new timeline, which has no such record."""
    if not primary.has_cut_off(replayed):
        return False
    mark = server.beside(layout.CUT_OFF)
    slot, _, identity = driver.read(mark, "").partition(" ")
    if slot == primary.slot and identity != server.identity():
        return False
    driver.write(mark, f"{primary.slot} {server.identity()}")
    driver.say(f"restarting, to drop an incomplete WAL record at {wal.lsn(replayed)}")
    server.stop()
    return True


def follow_closed(server: "Server", node: str) -> None:
    """Implements `follow` for a replica that accepts no queries: see status.is_stuck."""
    from failoverd_drivers.postgresql import upstream

    if not status.is_recovering(server) or not status.is_stuck(server):
        raise Failure("it has yet to replay its WAL")
    if server.settings().get("primary_conninfo"):
        server.stop()  # nothing else proves that the receiver has stopped
    elif node:
        primary, position = (
            upstream.Primary(server, node, upstream.LOGIN),
            wal.end_of_replay(server),
        )
        if reason := primary.obstacle(position):
            driver.write(server.file(layout.DIVERGED), reason + "\n")
            return
        server.store_password()
        primary.teach(position)
        if stops_for_cut_off_record(server, primary, position):
            return
        primary.claim_slot()
        server.configure({**AS_REPLICA, **primary.receiver_settings()})
        server.signal(signal.SIGHUP)


def stops_for_slots(server: "Server", primary: "Primary") -> bool:
    """Gives the replica the failover slots that it lacks, and returns whether it had to stop for
    that. The server reads slot files only at its start, which the daemon runs next. A failed
    attempt is not repeated, because a replica without a slot is better than no replica."""
    mark = server.beside(layout.SLOTS_FETCHED)
    if os.path.exists(mark) or not slotfile.lacking(server, primary):
        driver.remove(mark)
        return False
    driver.write(mark, "")
    server.stop()
    slotfile.copy_from(server, primary)
    return True


def follow(server: "Server") -> None:
    from failoverd_drivers.postgresql import archive, consumers, drift, logical, upstream

    node = driver.variable("PRIMARY")
    if not server.is_open():
        follow_closed(server, node)
        return
    is_replica, conninfo, slot, is_streaming = server.sql.row(f"""
        SELECT pg_is_in_recovery(), current_setting('primary_conninfo'),
            current_setting('primary_slot_name'), {layout.IS_STREAMING}""")
    if is_replica != "t" or server.is_promoting():
        raise Failure("the server is a primary")
    if node and server.sql.holds("pg_is_wal_replay_paused()") and server.has_paused_itself():
        # A replica pauses when its primary has a higher max_connections or a similar limit, and
        # would then exit in its promotion. `start` gives it the values that it needs.
        server.stop()
        return
    if not node or status.followed(conninfo, slot) != node:
        disconnect(server)
    if not node:
        return
    server.store_password()
    for name in (layout.PROMOTED, layout.UNARCHIVED):
        driver.remove(server.beside(name))
    primary = upstream.Primary(server, node, upstream.LOGIN)
    if (
        status.followed(conninfo, slot) == node
        and slot == primary.slot
        and is_streaming == "t"
        and primary.slot_state() == "active"
        and not status.unsafe_setting(server)
    ):
        return
    disconnect(server)
    if reason := obstacle(server, primary):
        driver.write(server.file(layout.DIVERGED), reason + "\n")
        return
    if stops_for_slots(server, primary):
        return
    primary.teach(replayed := int(server.sql.value("SELECT " + status.REPLAYED)))
    if stops_for_cut_off_record(server, primary, replayed):
        return
    wake_startup(server)
    primary.claim_slot()
    archive.retain(server)
    logical.drop_originals(server)
    consumers.drop_placeholders(server, drift.known_consumers(server))
    driver.remove(server.file(layout.DIVERGED))
    server.reload({**AS_REPLICA, **primary.receiver_settings()})
    until(lambda: server.sql.holds(layout.IS_STREAMING), CONNECT)
    slots.drop(server.sql)
