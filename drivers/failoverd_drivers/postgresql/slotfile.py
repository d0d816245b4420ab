# SPDX-License-Identifier: Apache-2.0
"""Gives a stopped copy its failover slots, so that it has them before it joins the in-sync set.

PostgreSQL makes a synchronized slot persistent only after its consumer has advanced, which can take
any time. A takeover before that would lose the slot. So the driver copies the slot's file, as
Patroni does, and marks it as synchronized. PostgreSQL keeps the slot up to date from there, and
invalidates it if the WAL removes a row that it needs.

The layout is ReplicationSlotOnDisk of slot.c. A file with another version is left to PostgreSQL.
"""

import os
import sys

import driver
from failoverd_drivers.postgresql import layout, logical, timelines, wal

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server
    from failoverd_drivers.postgresql.upstream import Primary

KNOWN_VERSION, SIZE = 5, 200
CHECKSUM, VERSION, RESTART_LSN = slice(4, 8), slice(8, 12), slice(96, 104)
CONFIRMED_FLUSH = slice(112, 120)
SYNCED, FAILOVER = 193, 194
DEFAULT_SLOTS = 10


def checksum(state: "bytes | bytearray") -> bytes:
    """Computes the CRC-32C of a slot's state; Python's library lacks that checksum."""
    value = 0xFFFFFFFF
    for byte in state[CHECKSUM.stop :]:
        value ^= byte
        for _ in range(8):
            value = value >> 1 ^ 0x82F63B78 * (value & 1)
    return (value ^ 0xFFFFFFFF).to_bytes(4, sys.byteorder)


def is_failover_slot(state: bytes) -> bool:
    is_known = len(state) == SIZE and int.from_bytes(state[VERSION], sys.byteorder) == KNOWN_VERSION
    return is_known and state[FAILOVER] == 1 and state[CHECKSUM] == checksum(state)


def store_as_synchronized(directory: str, state: bytes) -> None:
    """Writes a slot's state file, marked as synchronized. It is staged in a .tmp directory, which
    the server removes, because a slot directory without a state file prevents the start."""
    changed, temporary = bytearray(state), directory + ".tmp"
    changed[SYNCED] = 1
    changed[CHECKSUM] = checksum(changed)
    os.makedirs(temporary, 0o700, exist_ok=True)
    with open(temporary + "/state", "wb") as file:
        file.write(changed)
    driver.sync(temporary + "/state")
    driver.sync(temporary)
    if os.path.isdir(directory):
        os.rename(temporary + "/state", directory + "/state")
        os.rmdir(temporary)
    else:
        os.rename(temporary, directory)
    driver.sync(directory)
    driver.sync(os.path.dirname(directory))


def convert_originals(server: "Server") -> None:
    """Marks a former primary's own failover slots as synchronized. Otherwise they would stop the
    synchronization."""
    for directory in layout.entries(server.file("pg_replslot")):
        if not directory.endswith(".tmp") and os.path.exists(directory + "/state"):
            with open(directory + "/state", "rb") as file:
                state = file.read()
            if is_failover_slot(state) and not state[SYNCED]:
                store_as_synchronized(directory, state)


def fetch_wal(server: "Server", primary: "Primary", position: int) -> bool:
    """Fetches the WAL from `position` up to the copy's oldest segment. Returns success."""
    size = primary.segment_size
    own = min(wal.segment_start(name, size) for name in timelines.segments(server))
    for start in reversed(range(position - position % size, own, size)):
        timeline = wal.timeline_of(start, size, primary.ends) or primary.timeline
        name = "pg_wal/" + wal.segment_name(timeline, start, size)
        driver.say(f"fetching {name} for a logical slot")
        primary.download(name, server.file(name))
        if not server.has(name):
            return False
    return True


def lacking(server: "Server", primary: "Primary") -> list[str]:
    """Returns the primary's failover slots that this copy lacks, and can be given. A slot also
    counts as lacking if it needs catalog rows that the primary has not kept for this node."""
    if not logical.is_supported(server):
        return []
    if server.settings().get("wal_level", "").lower() != "logical":
        return []
    own: dict[str, str] = {}
    if server.postmaster():
        own = {name: xmin for name, xmin, _ in server.sql.query(logical.FAILOVER_SLOTS)}

    def is_kept(name: str) -> bool:
        return name in own and primary.sql.holds(f"""
            age(catalog_xmin) >= age('{own[name]}'::xid)
            FROM pg_replication_slots WHERE slot_name = '{primary.slot}' """)

    names = [name for name, _, _ in primary.sql.query(logical.FAILOVER_SLOTS)]
    return [name for name in names if not is_kept(name) and read_state(primary, name)]


def read_state(primary: "Primary", name: str) -> "bytes | None":
    """Returns a failover slot's state file, or None if the slot is gone or still being created."""
    state = primary.read(f"pg_replslot/{name}/state")[0].encode(errors="surrogateescape")
    return state if is_failover_slot(state) and any(state[CONFIRMED_FLUSH]) else None


def copy_from(server: "Server", primary: "Primary") -> None:
    """Gives a stopped copy the primary's failover slots. The primary is first made to keep the
    catalog rows that they need, so that no file is outdated when the copy replays."""
    from failoverd_drivers.postgresql.client import AS_SENDER

    if not (names := lacking(server, primary)):
        return
    server.configure(logical.SYNCHRONIZE)  # a receiver without feedback would release the catalog
    primary.claim_slot()
    logical.hold_catalog(primary.connect(primary.sql.seconds, **AS_SENDER), primary.slot)
    limit = int(server.settings().get("max_replication_slots", DEFAULT_SLOTS))
    for name in names:
        directory = server.file("pg_replslot/" + name)
        if len({directory, *layout.entries(server.file("pg_replslot"))}) > limit:
            continue  # with more slots the server would not start
        state = read_state(primary, name)
        if state and fetch_wal(server, primary, int.from_bytes(state[RESTART_LSN], sys.byteorder)):
            store_as_synchronized(directory, state)
