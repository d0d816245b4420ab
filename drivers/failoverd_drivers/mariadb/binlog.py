# SPDX-License-Identifier: Apache-2.0
"""Finds the transactions in binary logs and relay logs, which have the same format.

The format is described in the chapter "Replication Protocol" of the MariaDB Knowledge Base.
"""

import os
import struct
import zlib

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from failoverd_drivers.mariadb.gtid import Gtid

#: The header of an event has its type and its length. Its last four bytes are a checksum.
HEADER, MAGIC_BYTES, CHECKSUM_BYTES = struct.Struct("<4xBII6x"), 4, 4
GTID_BODY, LISTED_GTID = struct.Struct("<QIB"), struct.Struct("<IIQ")
#: The lengths of the name of the database and of the variables, which precede a statement.
QUERY_BODY = struct.Struct("<8xB2xH")
# Event types.
QUERY, STOP, XID, TABLE_MAP, XA_PREPARE, GTID, COMPRESSED_QUERY = 2, 3, 16, 19, 38, 162, 165
GTID_LIST = 163
#: Transaction flags: a single statement such as a schema change, and a step of an XA transaction.
STANDALONE, XA = 1, 64 | 128


def writer(path: str) -> bytes:
    """The server_id of the server that has created the log."""
    with open(path, "rb") as file:
        return file.read(MAGIC_BYTES + HEADER.size)[9:13]


def ends_with_shutdown(path: str) -> bool:
    length = HEADER.size + CHECKSUM_BYTES
    last = events(path, max(MAGIC_BYTES, os.path.getsize(path) - length))
    return any(kind == STOP and len(event) == length for _, kind, event in last)


def is_last(kind: int, event: bytes, flags: int) -> bool:
    """Whether the event ends its transaction, and was written in full."""
    content = event[:-CHECKSUM_BYTES]
    ends = kind in (XID, XA_PREPARE) or flags & STANDALONE
    return bool(ends or content.endswith((b"\0COMMIT", b"\0ROLLBACK"))) and (
        zlib.crc32(content) == int.from_bytes(event[-CHECKSUM_BYTES:], "little")
    )


def events(path: str, start: int = MAGIC_BYTES) -> "Iterator[tuple[int, int, bytes]]":
    """The offset, type and bytes of each event that may begin or end a transaction, that
    announces row changes, or that records a shutdown."""
    with open(path, "rb") as file:
        file.seek(start)
        content, offset = file.read(), 0
    while offset + HEADER.size <= len(content):
        kind, _, length = HEADER.unpack_from(content, offset)
        if length < HEADER.size or offset + length > len(content):
            return  # a crash has torn the event, or the server is still writing it
        if kind in (QUERY, STOP, XID, TABLE_MAP, XA_PREPARE, GTID, COMPRESSED_QUERY):
            yield start + offset, kind, content[offset : offset + length]
        offset += length


def begins(kind: int, event: bytes) -> "tuple[Gtid, int] | None":
    """The GTID and the flags of the transaction that this event begins, if it begins one."""
    if kind != GTID or len(event) < HEADER.size + GTID_BODY.size:
        return None
    number, domain, flags = GTID_BODY.unpack_from(event, HEADER.size)
    return (domain, HEADER.unpack_from(event)[1], number), flags


def gtids(path: str, start: int = MAGIC_BYTES) -> "Iterator[Gtid]":
    """The GTIDs of the transactions that begin in this file, complete or not."""
    return (found[0] for _, kind, event in events(path, start) if (found := begins(kind, event)))


def state_at_start(path: str) -> "list[Gtid]":
    """The gtid_binlog_state before a binary log. It follows the description of the format."""
    with open(path, "rb") as file:
        file.seek(MAGIC_BYTES)
        while len(header := file.read(HEADER.size)) == HEADER.size:
            kind, _, length = HEADER.unpack(header)
            body = file.read(max(0, length - HEADER.size))
            if kind == GTID_LIST:
                count = int.from_bytes(body[:4], "little") & 0x0FFFFFFF
                return list(LISTED_GTID.iter_unpack(body[4 : 4 + count * LISTED_GTID.size]))
    raise ValueError(f"{path} has no list of GTIDs")


def statement(event: bytes) -> bytes:
    """The text of a QUERY event."""
    database, variables = QUERY_BODY.unpack_from(event, HEADER.size)
    return event[HEADER.size + QUERY_BODY.size + variables + database + 1 : -CHECKSUM_BYTES]


class Transaction:
    """`first` and `last` are the paths of the files in which the transaction begins and ends."""

    def __init__(self, gtid: "Gtid", flags: int, first: str, offset: int) -> None:
        self.gtid, self.flags, self.offset = gtid, flags, offset
        self.first = self.last = first
        self.has_changes = False
        #: END, COMMIT or ROLLBACK, and the name of the XA transaction. END stands for XA PREPARE.
        self.xa_step = self.xid = ""

    def add(self, kind: int, event: bytes) -> None:
        query = event[:-CHECKSUM_BYTES].rpartition(b"\0")[2] if self.flags & XA else b""
        if kind == QUERY and query.startswith(b"XA "):
            _, self.xa_step, self.xid = query.decode().split()
        elif kind != XA_PREPARE:
            self.has_changes = True


def transactions(paths: "Iterable[str]") -> "Iterator[Transaction]":
    """Each complete transaction in these consecutive files."""
    current = None
    for path in paths:
        for offset, kind, event in events(path):
            if found := begins(kind, event):
                current = Transaction(*found, path, offset)
            elif current:
                current.add(kind, event)
                if kind not in (STOP, TABLE_MAP) and is_last(kind, event, current.flags):
                    current.last = path
                    yield current
                    current = None
