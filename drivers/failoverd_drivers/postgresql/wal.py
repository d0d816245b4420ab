# SPDX-License-Identifier: Apache-2.0
"""Reads positions from pg_control and from the WAL, for a server that cannot be asked.

The layouts are those of pg_control.h and xlog_internal.h. The parts that are read here are the same
in all supported versions. A position is a number of bytes.
"""

import os
import sys

from driver import Failure
from failoverd_drivers.postgresql import timelines
from failoverd_drivers.waiting import share

TYPE_CHECKING = False
if TYPE_CHECKING:
    from failoverd_drivers.postgresql.server import Server

# Offsets in pg_control and in the first page of a segment.
CHECKPOINT, REDO, CHECKPOINT_TIMELINE, PAGE_ADDRESS, PAGE_SIZE = 32, 40, 48, 8, 36
# The sizes of WAL page headers, and the alignment of records.
FIRST_HEADER, OTHER_HEADER, ALIGNMENT = 40, 24, 8


def number_at(path: str, offset: int, size: int) -> int:
    with open(path, "rb") as file:
        return int.from_bytes(os.pread(file.fileno(), size, offset), sys.byteorder)


def lsn(position: int) -> str:
    return f"{position >> 32:X}/{position & 0xFFFFFFFF:X}"


def segment_name(timeline: int, position: int, size: int) -> str:
    return f"{timeline:08X}{position >> 32:08X}{(position & 0xFFFFFFFF) // size:08X}"


def segment_start(name: str, size: int) -> int:
    return (int(name[8:16], 16) << 32) + int(name[16:24], 16) * size


def timeline_of(start: int, size: int, ends: dict[int, int]) -> int:
    """Returns the timeline of a segment's last byte, or 0 if that timeline has not ended."""
    return min((n for n, end in ends.items() if end >= start + size), default=0)


def segment_size(server: "Server") -> int:
    """Returns the WAL segment size. The server must be stopped, so that no segment vanishes."""
    names = timelines.segments(server)
    return max((os.path.getsize(server.file("pg_wal/" + name)) for name in names[:2]), default=0)


def checkpoint(server: "Server") -> tuple[int, int]:
    """Returns the timeline and the position of the last checkpoint record."""
    path = server.file("global/pg_control")
    return number_at(path, CHECKPOINT_TIMELINE, 4), number_at(path, CHECKPOINT, 8)


def replay_progress(server: "Server", title: str) -> str:
    """Returns how far a recovery has come since the last checkpoint began, or an empty text. The
    title of the startup process ends with the segment that it reads. A segment that is only kept
    for reuse begins with the address that it had before."""
    current = title.strip("\0 ")[-24:]
    if len(current) < 24 or current.strip("0123456789ABCDEF"):
        return "opening the data" if title else ""
    try:
        size = os.path.getsize(server.file("pg_wal/" + current))
        done = end = segment_start(current, size)
        for name in timelines.segments(server):
            if segment_start(name, size) == end:
                end += size * (number_at(server.file("pg_wal/" + name), PAGE_ADDRESS, 8) == end)
        first = min(done, number_at(server.file("global/pg_control"), REDO, 8) // size * size)
    except (OSError, ZeroDivisionError):  # the segment comes from the archive
        return f"replaying WAL: {current}"
    return f"replaying WAL: {share(done - first, end - first)}"


def record_end(start: int, length: int, page: int, segment: int) -> int:
    """Returns the position at which a record ends. The record must be shorter than a page."""
    end, next_page = start + length + -length % ALIGNMENT, start + page - start % page
    if end <= next_page:
        return end
    return end + (OTHER_HEADER if next_page % segment else FIRST_HEADER)


def leaves_segment(server: "Server", timeline: int, start: int, size: int) -> bool:
    """Returns whether a record begins at `start`, and the copy has WAL up to the last page of that
    segment. If the record is incomplete, a replay then waits for its rest in a later segment."""
    path = server.file("pg_wal/" + segment_name(timeline, start, size))
    try:
        last = size - number_at(path, PAGE_SIZE, 4)
        is_filled = number_at(path, last + PAGE_ADDRESS, 8) == start - start % size + last
        return is_filled and number_at(path, start % size, 4) != 0
    except FileNotFoundError:
        return False


def end_of_shutdown(server: "Server") -> "int | None":
    """Returns the end of the WAL of a cleanly stopped primary, or None if that WAL is gone."""
    (timeline, start), size = checkpoint(server), segment_size(server)
    path = size and server.file("pg_wal/" + segment_name(timeline, start, size))
    if not path or not os.path.exists(path):
        return None
    length, page = number_at(path, start % size, 4), number_at(path, PAGE_SIZE, 4)
    return record_end(start, length, page, size) if 0 < length < page else None


def end_of_records(server: "Server", directory: str, timeline: int, start: int) -> int:
    """Returns the end of the last whole record after `start` in the files of one timeline.
    pg_waldump always fails at the end of the WAL, so only its summary counts."""
    options = ["-p", directory, "-t", str(timeline), "-s", lsn(start)]
    code, text = server.run("pg_waldump", "--stats", *options)
    if code < 0:
        raise Failure("pg_waldump was killed")
    span = text.partition("WAL statistics between ")[2].partition(":")[0].split()
    return timelines.parse_lsn(span[-1]) if span else start


def end_in_latest_files(server: "Server", timeline: int, start: int) -> int:
    """Like `end_of_records`, but reads each segment from its latest timeline, as the server does.
    After `bridge_short_timelines`, only such a file has the end of `timeline`."""
    import tempfile

    names, ancestry = timelines.segments(server), timelines.ancestry(server)
    latest = {name[8:]: name for name in names if int(name[:8], 16) in ancestry}
    with tempfile.TemporaryDirectory(dir=server.beside()) as links:
        for number, name in latest.items():
            os.symlink(server.file("pg_wal/" + name), f"{links}/{timeline:08X}{number}")
        return end_of_records(server, links, timeline, start)


def end_of_replay(server: "Server") -> int:
    """Returns the end of the last whole record of a replica that has replayed all its WAL. The
    search may skip what lies before the minimum recovery point, since PostgreSQL refuses a
    promotion if that WAL is missing."""
    least = timelines.parse_lsn(server.control_data()["Minimum recovery ending location"])
    position, ends = max(least, checkpoint(server)[1]), timelines.ends(server)
    for timeline in timelines.ancestry(server):
        limit = ends.get(timeline, 1 << 64)
        if position >= limit:
            continue
        position = end_of_records(server, server.file("pg_wal"), timeline, position)
        if timeline in ends and position < limit:
            position = end_in_latest_files(server, timeline, position)
        position = min(position, limit)
        if position < limit:
            break
    return position
