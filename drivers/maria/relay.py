# SPDX-License-Identifier: Apache-2.0
"""What a replica has received, and so acknowledged, but not yet applied.

A replica that uses GTIDs deletes its relay logs when it starts with both of its threads stopped, as
after any restart. So the driver reads those logs itself, and has the server apply them by file and
offset. It needs neither master.info nor relay-log.info for that, which the server does not sync.
"""

import os
import struct
import time
import zlib

import driver
from driver import Failure
from maria import access, gtid, layout
from maria.client import literal

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from maria.client import Connection
    from maria.server import Server

#: The header of an event has its type and its length. Its last four bytes are a checksum.
HEADER, MAGIC_BYTES, CHECKSUM_BYTES = struct.Struct("<4xBII6x"), 4, 4
GTID_BODY = struct.Struct("<QIB")
# Types of events.
QUERY, XID, XA_PREPARE, GTID, COMPRESSED_QUERY = 2, 16, 38, 162, 165
#: The flag of a transaction that is one statement, such as a change of the schema.
STANDALONE = 1
# Seconds.
STEP, BLOCKED, STOPPING = 0.25, 0.5, 30


class Mismatch(Failure):
    """The copy differs from the primary by more than commits that were never acknowledged."""


def is_last(kind: int, event: bytes, flags: int) -> bool:
    """Whether the event ends its transaction, and was written in full."""
    content = event[:-CHECKSUM_BYTES]
    ends = kind in (XID, XA_PREPARE) or flags & STANDALONE
    return bool(ends or content.endswith((b"\0COMMIT", b"\0ROLLBACK"))) and (
        zlib.crc32(content) == int.from_bytes(event[-CHECKSUM_BYTES:], "little")
    )


def events(path: str) -> "Iterator[tuple[int, int, int, bytes]]":
    """The offset, type, server_id and bytes of each event that may begin or end a transaction."""
    with open(path, "rb") as file:
        content, offset = file.read(), MAGIC_BYTES
    while offset + HEADER.size <= len(content):
        kind, origin, length = HEADER.unpack_from(content, offset)
        if length < HEADER.size or offset + length > len(content):
            return  # a crash has torn it
        if kind in (QUERY, XID, XA_PREPARE, GTID, COMPRESSED_QUERY):
            yield offset, kind, origin, content[offset : offset + length]
        offset += length


def transactions(server: "Server") -> "Iterator[tuple[gtid.Gtid, str, int]]":
    """Each whole transaction in the relay logs, with the file and offset of its beginning."""
    begun, flags = None, 0
    for name in driver.read(server.file(layout.RELAY + ".index"), "").split():
        if not os.path.exists(path := os.path.join(server.data, name)):
            continue  # the server was deleting it
        for offset, kind, origin, event in events(path):
            if kind == GTID and len(event) >= HEADER.size + GTID_BODY.size:
                number, domain, flags = GTID_BODY.unpack_from(event, HEADER.size)
                begun = (domain, origin, number), os.path.basename(name), offset
            elif begun and is_last(kind, event, flags):
                yield begun
                begun = None


def noted(server: "Server") -> str:
    return driver.read(server.file(layout.RECEIVED), "")


def note(server: "Server", known: str = "") -> None:
    """Notes the last GTIDs that were received, which a server forgets with its connection."""
    last = {each[0]: each for each, _, _ in transactions(server)}
    if received := gtid.latest(gtid.join(list(last.values())), noted(server), known):
        driver.write(server.file(layout.RECEIVED), gtid.join(received))


class Applied:
    """The transactions that the server has now."""

    def __init__(self, server: "Server") -> None:
        found = server.sql.variables("gtid_slave_pos", "gtid_binlog_state")
        self.replicated, self.state = map(gtid.parse, found.values())
        self.latest = gtid.latest(*found.values())

    def has(self, wanted: gtid.Gtid) -> bool:
        return gtid.contains(self.state, wanted) or any(
            domain == wanted[0] and number >= wanted[2] for domain, _, number in self.replicated
        )

    def has_number_of(self, wanted: gtid.Gtid) -> bool:
        return any(each[0] == wanted[0] and each[2] >= wanted[2] for each in self.latest)


def stop_receiving(server: "Server") -> dict[str, str]:
    """Returns the state of the replication after that."""
    if (state := server.sql.row("SHOW SLAVE STATUS")).get("Slave_IO_Running", "No") == "No":
        return state
    server.sql.run("STOP SLAVE IO_THREAD", seconds=STOPPING)
    return server.sql.row("SHOW SLAVE STATUS")


def stop_waiting(server: "Server") -> None:
    """A replica must not wait for acknowledgements itself. But turning that off tells the clients
    of all waiting commits that they have succeeded."""
    if server.waiting_commits():
        server.kill()
        raise Failure("a commit was waiting on a replica, so the server was killed")
    server.sql.run("SET GLOBAL rpl_semi_sync_master_enabled = 0")


def resume(server: "Server", is_promotion: bool) -> None:
    """Starts the SQL thread at the first transaction that the server lacks."""
    applied = Applied(server)
    first = next((each for each in transactions(server) if not applied.has(each[0])), None)
    if not first:
        raise Mismatch("its relay log has lost transactions that it had acknowledged")
    if applied.has_number_of(first[0]):
        if not is_promotion:
            raise Mismatch(layout.WRITTEN_TO)
        driver.write(server.file(layout.ALTERED), layout.WRITTEN_TO)
    stop_waiting(server)
    server.sql.run(
        f"SET GLOBAL gtid_strict_mode = {int(not server.has(layout.ALTERED))}",
        "CHANGE MASTER TO master_host = 'nobody.invalid', master_use_gtid = no,"
        f" relay_log_file = {literal(first[1])}, relay_log_pos = {first[2]}",
        "START SLAVE SQL_THREAD",
    )


def work_done(sql: "Connection") -> str:
    """It changes while the server applies, also within a large transaction."""
    rows = sql.counters("Handler_")
    changed = sum(int(rows[name]) for name in ("write", "update", "delete"))
    return f"{changed}-{sql.counters('Innodb_data_written')['']}"


def await_applied(server: "Server", target: list[gtid.Gtid], is_promotion: bool) -> None:
    """A promotion does not wait for readers, whose locks may hold the SQL thread up for ever."""
    mark, began_at = "", time.monotonic()
    while True:
        state = server.sql.row("SHOW SLAVE STATUS")
        applied = Applied(server)
        if not (missing := [each for each in target if not applied.has(each)]):
            return
        if state.get("Slave_SQL_Running") != "Yes":
            if state.get("Last_SQL_Errno") in layout.DIFFERENT_DATA:
                raise Mismatch(f"it cannot apply a transaction: {state['Last_SQL_Error']}")
            raise Failure(f"the SQL thread has stopped: {state.get('Last_SQL_Error')}")
        if server.sql.value(f"MASTER_GTID_WAIT('{gtid.join(missing)}', {STEP})") == "0":
            return
        if is_promotion and mark != (mark := work_done(server.sql)):
            driver.progress(mark)
        if is_promotion and time.monotonic() > began_at + BLOCKED:
            access.end_clients(server)


def apply_rest(server: "Server", is_promotion: bool = False) -> None:
    """Ends the replication. The relay logs are deleted only when all in them is applied."""
    state = stop_receiving(server)
    received = state.get("Gtid_IO_Pos", "") if state.get("Using_Gtid") != "No" else ""
    is_applying = state.get("Slave_SQL_Running") == "Yes"
    if state and not is_applying:
        note(server, received)
    target = gtid.latest(received, noted(server))
    if not all(map(Applied(server).has, target)):
        if not is_applying:
            resume(server, is_promotion)
        await_applied(server, target, is_promotion)
    if state or target:
        server.sql.run("STOP SLAVE", "RESET SLAVE ALL", seconds=STOPPING)
    for path in (server.file(layout.RECEIVED), server.own(layout.FOLLOWING)):
        driver.remove(path)
