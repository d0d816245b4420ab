# SPDX-License-Identifier: Apache-2.0
"""Notices when the files of an idle copy are changed.

A copy is idle while it neither is the primary nor receives from one. No pass undoes a change then,
and `rm -r *` leaves the mark in place. If such a copy were promoted on the word of its mark, the
other copies would delete the same files for good. So the files are listed when a copy becomes idle.
"""

import contextlib
import os
import stat

import driver

from .mark import IGNORED, OWN, has_files

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from .mark import Mark

    #: The number of entries in a copy, and their digest.
    Inventory = tuple[int, str]

FILE = f"{OWN}/inventory"
EMPTIED = "all its files were deleted while it was not the primary"
CHANGED = "its files were changed while it was not the primary"


def describe(directory: str, device: int) -> "Iterator[tuple[str, int, int] | tuple[str]]":
    """One tuple for each entry, with only the facts that `tar` and `cp -a` preserve."""
    with contextlib.suppress(OSError):  # what cannot be read counts as missing
        for name in sorted(os.listdir(directory)):
            if directory == "." and name in IGNORED:
                continue
            facts = os.lstat(path := f"{directory}/{name}")
            is_file = stat.S_ISREG(facts.st_mode)
            yield (path, facts.st_size, facts.st_mtime_ns // 10**9) if is_file else (path,)
            if stat.S_ISDIR(facts.st_mode) and facts.st_dev == device:
                yield from describe(path, device)


def take() -> "Inventory":
    """The number of entries and their digest. It blocks while it reads all directories."""
    import hashlib

    digest, count = hashlib.sha256(), 0
    for entry in describe(".", os.stat(".").st_dev):
        count += 1
        digest.update(ascii(entry).encode())
    return count, digest.hexdigest()


def store(mark: "Mark", inventory: "Inventory") -> None:
    """The file is valid only with this mark, which ends it. So a torn write is ignored, and a
    promotion need not remove it. A full disk is no error."""
    with contextlib.suppress(OSError), open(FILE, "w", encoding="ascii") as file:
        file.write(f"{inventory[0]} {inventory[1]} {mark.text()}")


def read(mark: "Mark") -> "Inventory | None":
    """The inventory that was stored with this mark, or None."""
    words = driver.read(FILE, "").split(" ", 2)
    return (int(words[0]), words[1]) if words[2:] == [mark.text()] else None


def was_emptied(inventory: "Inventory | None") -> bool:
    return bool(inventory and inventory[0]) and not has_files()
