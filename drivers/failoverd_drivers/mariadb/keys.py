# SPDX-License-Identifier: Apache-2.0
"""Finds the tables without a usable key, which a replica reads in full for each changed row.

A table's definition is read only when the directory of its database has changed, as it does with
each schema change. The layout of a definition is that of unireg.cc in the server's sources.
"""

import os
import time

import driver
from failoverd_drivers.mariadb import layout, tables

#: One search reads definitions for this many seconds, and the next continues there.
BUDGET = 0.05
#: A driver that is not resident keeps the results in this file.
FILE = "keys"
# Offsets in a definition: of the position of the keys, and of the bits that mark a sequence.
KEYS_AT, SEQUENCE_AT = 6, 39
LIST_BYTES, KEY_BYTES, PART_BYTES = 6, 8, 9
#: These flags and algorithms mark a full-text, spatial, long unique or vector key.
UNUSABLE_FLAGS, UNUSABLE_ALGORITHMS = 128 | 1024, (2, 4, 5, 7)


def number(content: bytes, offset: int, size: int = 1) -> int:
    return int.from_bytes(content[offset : offset + size], "little")


def lacks_key(path: str) -> bool:
    """False for a view, a sequence, and a table that is gone."""
    try:
        with open(path, "rb") as file:
            content = file.read(1 << 17)
    except OSError:
        return False
    if not content.startswith(tables.DEFINITION) or number(content, SEQUENCE_AT) >> 4 & 3 == 2:
        return False
    at = number(content, KEYS_AT, 2)
    count = number(content, at)  # a count above 127 is wrong, but its first keys are enough
    at += LIST_BYTES
    for _ in range(count):
        flags, parts, algorithm = number(content, at, 2), number(content, at + 4), at + 5
        if not flags & UNUSABLE_FLAGS and number(content, algorithm) not in UNUSABLE_ALGORITHMS:
            return False
        at += KEY_BYTES + parts * PART_BYTES
    return True


class Database:
    """`changed_at` is the directory's time when the last search began. `last` is the last file
    that the search has read, or empty if the search is complete."""

    def __init__(self, changed_at: str = "0", last: str = "", *keyless: str) -> None:
        self.changed_at, self.last, self.keyless = int(changed_at), last, set(keyless)

    def search(self, path: str, changed_at: int, end: float) -> None:
        if not self.last:
            self.changed_at = changed_at
        names = {name for name in os.listdir(path) if name.endswith(".frm") and name[0] != "#"}
        self.keyless &= names
        for name in sorted(name for name in names if name > self.last and name.isprintable()):
            self.keyless.discard(name)
            if lacks_key(f"{path}/{name}"):
                self.keyless.add(name)
            if time.monotonic() > end:
                self.last = name
                return
        self.last = ""


class Search:
    def __init__(self, server: layout.Layout) -> None:
        self.path = server.own(FILE)
        lines = (line.split("\t") for line in driver.read(self.path, "").split("\n")[:-1])
        self.known = {
            path: Database(*rest) for path, *rest in lines if rest and rest[0].isdecimal()
        }

    def store(self) -> None:
        lines = (
            "\t".join([path, str(each.changed_at), each.last, *sorted(each.keyless)]) + "\n"
            for path, each in self.known.items()
        )
        try:
            driver.write(self.path, "".join(lines), is_durable=False)
        except OSError:  # the disk is full, which has its own warning
            pass

    def warnings(self, times: dict[str, int]) -> list[str]:
        """`times` has the modification time of each database's directory. The database whose last
        search is the oldest comes first, so a busy one does not hide the others."""
        known = self.known = {path: self.known.get(path) or Database() for path in times}
        due = [path for path, each in known.items() if each.last or each.changed_at != times[path]]
        end = time.monotonic() + BUDGET
        for path in sorted(due, key=lambda path: known[path].changed_at):
            try:
                known[path].search(path, times[path], end)
            except FileNotFoundError:  # it was dropped just now
                continue
            if time.monotonic() > end:
                break
        if due and not driver.IS_RESIDENT:
            self.store()
        found = [(path, each.keyless) for path, each in known.items() if each.keyless]
        if not found:
            return []
        first = f"{os.path.basename(found[0][0])}.{min(found[0][1]).removesuffix('.frm')}"
        more = sum(len(names) for _, names in found) - 1
        subject = f"{first} and {more} more have" if more else f"{first} has"
        return [f"{subject} no key, which can delay a takeover: add a primary key"]
