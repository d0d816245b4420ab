# SPDX-License-Identifier: Apache-2.0
"""Remembers a copy's place in the replication, which the server forgets in a restart.

A server that loads an append-only file begins a new history at offset 0, so a backup of any age
would look like the newest data. Therefore the driver notes the position beside that file, where a
backup includes it, and reports the server's offset plus a base. Replicas get the base with their
first copy, so positions can be compared and do not fall.
"""

import os
import time

import driver

from .files import OWN

TYPE_CHECKING = False
if TYPE_CHECKING:
    from .files import Files, Head
    from .resp import Info

    #: A replication id, and an offset in its stream.
    History = tuple[str, int]

BASE, ANCESTOR = f"{OWN}/base", f"{OWN}/ancestor"
#: The note is synced to disk, so it is not renewed more often than this.
NOTE_INTERVAL_S = 1


def read_number(path: str) -> int:
    text = driver.read(path, "")
    return int(text) if text.isdecimal() else 0


def base() -> int:
    """What has to be added to the offsets of the running server."""
    return read_number(BASE)


def set_base(number: int) -> None:
    if number != base():
        driver.write(BASE, str(number))


def noted(files: "Files") -> int:
    """A position that the append-only file has reached; 0 if none is known."""
    return read_number(files.position_note) if files.settings.appends else 0


def base_at_start(files: "Files", head: "Head") -> int:
    """The base for a server that loads the files with this head."""
    return noted(files) if files.log() else max(base(), noted(files) - head.position)


def note(files: "Files", position: int) -> None:
    """Notes one less than `position`, so that a copy that has not crashed goes first. If the disk
    is full, the older note stays true."""
    path = files.position_note
    try:  # importing contextlib would slow down every verb
        is_recent = os.path.exists(path) and (
            0 <= time.time() - os.path.getmtime(path) < NOTE_INTERVAL_S
        )
        if position - 1 > noted(files) and not is_recent:
            driver.write(path, str(position - 1))
    except OSError:
        pass


def ancestor(info: "Info") -> "History | None":
    """The history that the server's present one continues, as its id and its last offset."""
    if (next_offset := int(info["second_repl_offset"])) > 0:
        return info["master_replid2"], next_offset - 1
    words = driver.read(ANCESTOR, "").split()
    return (words[1], int(words[2])) if words[:1] == [info["master_replid"]] else None


def note_ancestor(info: "Info") -> None:
    """A snapshot lacks the ancestor. Without it, a former primary that was shut down before this
    server would count as diverged."""
    try:
        if found := ancestor(info):
            driver.write(ANCESTOR, f"{info['master_replid']} {found[0]} {found[1]}")
    except OSError:
        pass
