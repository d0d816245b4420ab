# SPDX-License-Identifier: Apache-2.0
"""Detects changes to the files of an idle copy.

A copy is idle while it is not the primary and does not receive from one. No pass undoes a change
then, and `rm -r *` leaves the mark in place. If such a copy were promoted on the strength of its
mark, the other copies would permanently delete the same files. So the files are listed when a copy
becomes idle.
"""

import contextlib
import os
import stat

import driver

from .mark import IGNORED, OWN, has_files

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from .mark import Mark

    #: The number of entries in a copy, and their digest.
    Inventory = tuple[int, str]

FILE = f"{OWN}/inventory"
REPORT_EVERY = 1000
EMPTIED = "all its files were deleted while it was not the primary"
CHANGED = "its files were changed while it was not the primary"


def describe(directory: str, device: int) -> "Iterator[tuple[str, int, int] | tuple[str]]":
    """Yields a tuple for each entry, with only the attributes that `tar` and `cp -a` preserve."""
    with contextlib.suppress(OSError, RecursionError):  # what cannot be read counts as missing
        for name in sorted(os.listdir(directory)):
            if directory == "." and name in IGNORED:
                continue
            facts = os.lstat(path := f"{directory}/{name}")
            is_file = stat.S_ISREG(facts.st_mode)
            yield (path, facts.st_size, facts.st_mtime_ns // 10**9) if is_file else (path,)
            if stat.S_ISDIR(facts.st_mode) and facts.st_dev == device:
                yield from describe(path, device)


def take(report: "Callable[[int], object]" = bool) -> "Inventory":
    """Returns the number of entries and their digest. Blocks while it reads all directories, and
    calls `report` now and then with the number so far."""
    import hashlib

    digest, count = hashlib.sha256(), 0
    for entry in describe(".", os.stat(".").st_dev):
        count += 1
        digest.update(ascii(entry).encode())
        if count % REPORT_EVERY == 0:
            report(count)
    return count, digest.hexdigest()


def store(mark: "Mark", inventory: "Inventory") -> None:
    """Stores the inventory, followed by the mark for which alone it is valid. So a torn write is
    ignored, and a promotion need not remove the file. A full disk is not an error."""
    with contextlib.suppress(OSError), open(FILE, "w", encoding="ascii") as file:
        file.write(f"{inventory[0]} {inventory[1]} {mark.text()}")


def read(mark: "Mark") -> "Inventory | None":
    """Returns the inventory that was stored with this mark, or None."""
    words = driver.read(FILE, "").split(" ", 2)
    return (int(words[0]), words[1]) if words[2:] == [mark.text()] else None


def was_emptied(inventory: "Inventory | None") -> bool:
    return bool(inventory and inventory[0]) and not has_files()
