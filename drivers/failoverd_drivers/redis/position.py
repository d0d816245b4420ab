# SPDX-License-Identifier: Apache-2.0
"""Remembers a copy's replication position, which the server forgets in a restart.

A server that loads an append-only file begins a new history at offset 0, so a backup of any age
would look like the newest data. Therefore the driver records the position beside that file, where a
backup includes it, and reports the server's offset plus a base. Replicas get the base with their
first copy, so positions can be compared and never decrease.
"""

import os
import time

import driver

from .files import OWN, stamp

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .files import Files, Head
    from .resp import Connection, Info

    #: A replication id, and an offset in its stream.
    History = tuple[str, int]

BASE, ANCESTOR = f"{OWN}/base", f"{OWN}/ancestor"
#: The position file is synced to disk, so it is not rewritten more often than this.
NOTE_INTERVAL_S = 1


def read_number(path: str) -> int:
    text = driver.read(path, "")
    return int(text) if text.isdecimal() else 0


def base() -> int:
    """Returns the number to add to the running server's offsets to get positions."""
    return read_number(BASE)


def set_base(number: int) -> None:
    if number != base():
        driver.write(BASE, str(number))


def noted(files: "Files") -> int:
    """Returns a position that the append-only file has reached, or 0 if none is known."""
    return read_number(files.position_note) if files.settings.appends else 0


def base_at_start(files: "Files", head: "Head") -> int:
    """Returns the base for a server that loads the files with this header."""
    return noted(files) if files.log() else max(base(), noted(files) - head.position)


def note(files: "Files", position: int) -> None:
    """Records one less than `position`, so that a copy that has not crashed is preferred. If the
    disk is full, the older record stays valid."""
    path = files.position_note
    try:  # not contextlib.suppress, whose import would slow down every verb
        is_recent = os.path.exists(path) and (
            0 <= time.time() - os.path.getmtime(path) < NOTE_INTERVAL_S
        )
        if position - 1 > noted(files) and not is_recent:
            driver.write(path, str(position - 1))
    except OSError:
        pass


def note_extent(files: "Files", link: "Connection") -> None:
    """Records which part of the stream the append-only file has, unless it is being written to."""
    try:
        before, info = stamp(*files.log()), link.info()
        is_in_stream = info["role"] == "master" or info["master_link_status"] == "up"
        is_written = info.get("aof_buffer_length") == info["aof_rewrite_in_progress"] == "0"
        if before and is_in_stream and is_written and stamp(*files.log()) == before:
            words = info["master_replid"], info["master_repl_offset"], before
            driver.write(files.extent_note, " ".join(words))
    except OSError:
        pass


def extent(files: "Files") -> "History | None":
    """Returns the history that the append-only file has, if it has not changed since note_extent.

    After a crash of all servers, that proves whether one copy has writes that another lacks. The
    name differs from the replication id, because no replica could continue this history.
    """
    words = driver.read(files.extent_note, "").split(" ", 2)
    is_exact = files.log() and words[2:] == [stamp(*files.log())] and not files.is_outdated()
    return ("log-" + words[0], int(words[1])) if is_exact else None


def ancestor(info: "Info") -> "History | None":
    """Returns the history that the server's current one continues, as its id and last offset."""
    if (next_offset := int(info["second_repl_offset"])) > 0:
        return info["master_replid2"], next_offset - 1
    words = driver.read(ANCESTOR, "").split()
    return (words[1], int(words[2])) if words[:1] == [info["master_replid"]] else None


def note_ancestor(info: "Info") -> None:
    """Saves the ancestor history, which a snapshot lacks. Without it, a former primary that was
    shut down before this server would count as diverged."""
    try:
        if found := ancestor(info):
            driver.write(ANCESTOR, f"{info['master_replid']} {found[0]} {found[1]}")
    except OSError:
        pass
