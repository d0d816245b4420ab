# SPDX-License-Identifier: Apache-2.0
"""Why a server that answers the driver does not serve its clients: see also health.py.

At rest this costs no query. The server is examined only when two statuses in a row show the same
unfinished work.
"""

import time

import driver
import health
from driver import Failure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

#: The oldest transaction that has written and is still open, or NULL.
OLDEST_WRITER = (
    """(SELECT x FROM pg_snapshot_xmin(pg_current_snapshot()) x WHERE age(x::xid) > 0)"""
)
#: When a WAL receiver last heard from the primary, if that is longer ago than between its pings.
SILENT_SINCE = """(SELECT last_msg_receipt_time FROM pg_stat_get_wal_receiver()
                   WHERE last_msg_receipt_time < now() - interval '6s')"""
IS_CROWDED = """count(*) >= current_setting('max_connections')::int
        - current_setting('superuser_reserved_connections')::int
        - coalesce(current_setting('reserved_connections', true)::int, 0)
    FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend'"""
#: The sessions whose statement is some seconds old, and now waits for the WAL, for a replica that
#: is no longer needed, or for a lock on a table.
HELD_UP = """
    SELECT wait_event, pid FROM pg_stat_get_activity(NULL)
    WHERE backend_type = 'client backend' AND query_start < now() - interval '3s' AND (
        wait_event ~ '^(relation|WAL(Write|Insert|BufMapping))$'
        OR wait_event = 'SyncRep' AND current_setting('synchronous_standby_names') = '')"""
CROWDED = "the clients have taken all connections: raise max_connections"
READ_ONLY = "it refuses writes, because default_transaction_read_only is on"


def is_read_only(server: "Server") -> bool:
    """The driver's own session overrides the setting, so the files have to tell."""
    value = server.settings().get("default_transaction_read_only", "").lower()
    return value in ("on", "true", "yes", "1")


def visit(server: "Server") -> "str | None":
    """A driver that is not resident has just connected."""
    is_crowded = server.sql.holds(IS_CROWDED)
    if driver.IS_RESIDENT and not is_crowded:
        server.connect(health.PATIENCE)
    return CROWDED if is_crowded else None


class Serving:
    def __init__(self, server: "Server") -> None:
        self.server = server
        self.admission = health.Admission()
        self.unfinished: set[object] = set()
        self.is_stuck = False
        self.searched_at = health.NEVER
        #: The WAL that was flushed at the last status.
        self.position = ""

    def refusal(self, postmaster: health.Process) -> "str | None":
        server = self.server
        return self.admission.check(postmaster, lambda: visit(server), server.cache.loaded_at)

    def is_stalled(self, *marks: object) -> bool:
        """Each true mark stands for unfinished work, and changes when that advances. Returns
        whether one is as at the last `status`."""
        if driver.current_verb() != "status":
            return False
        before, self.unfinished = self.unfinished, set(filter(None, marks))
        return bool(before & self.unfinished)

    def frozen_process(self) -> "str | None":
        """Names a process that a signal has stopped. A server may have thousands of processes, and
        a transaction may be open for hours, so a vain search is not repeated at once."""
        if time.monotonic() < self.searched_at + health.PERIOD:
            return None
        server = self.server
        children = driver.read("/proc/{0}/task/{0}/children".format(server.postmaster()))
        for pid in children.split() if children else map(str, server.processes()):
            if health.Process(pid).is_stopped():
                title = driver.read(f"/proc/{pid}/cmdline", "").rpartition(": ")[2].strip("\0 ")
                return f"its process {pid} ({title.partition(' ')[0]}) is frozen by a signal"
        self.searched_at = time.monotonic()
        return None

    def hindrance(self, has_advanced: bool) -> "str | None":
        """Returns what holds statements up. Raises Failure if commits wait for a frozen process."""
        sql, frozen = self.server.sql, self.frozen_process()
        waiting = {event: pid for event, pid in sql.query(HELD_UP)}
        is_stuck = not has_advanced and any(event.startswith("WAL") for event in waiting)
        was_stuck, self.is_stuck = self.is_stuck, is_stuck
        if frozen and (is_stuck or "SyncRep" in waiting):
            raise Failure(f"commits hang, because {frozen}")
        if is_stuck and was_stuck:
            return "commits wait for the WAL to be written: is its disk slow?"
        if pid := waiting.get("relation"):
            if holder := sql.value(f"SELECT (pg_blocking_pids({pid}))[1]"):
                return f"statements wait for a lock of the process {holder} on a table"
        return frozen

    def of_primary(self, position: str, writer: "str | None", *lagging: object) -> "str | None":
        has_advanced, self.position = position != self.position, position
        self.is_stuck &= not has_advanced
        cause = self.hindrance(has_advanced) if self.is_stalled(writer, *lagging) else None
        return cause or (READ_ONLY if self.server.cache.get(is_read_only) else None)

    def of_replica(self, *marks: object) -> "str | None":
        return self.frozen_process() if self.is_stalled(*marks) else None
