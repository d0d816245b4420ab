# SPDX-License-Identifier: Apache-2.0
"""The mark: a copy's id, term and position, stored in a subdirectory that is not copied."""

import os

import driver

OWN = ".failoverd"
MARK, CONTROL, PEERS, TEMPORARY = (f"{OWN}/{name}" for name in ("mark", "control", "peers", "tmp"))
#: Holds the files that were written on a replica; see local.py.
WRITTEN_HERE = f"{OWN}/aside/written-here"
#: Exists if the copy was demoted with files that a replica could not receive.
UNSENT = f"{OWN}/unsent"
#: The names at the top of the directory that are not copied.
IGNORED = (OWN, "lost+found")
#: Stands in for the id while a copy is incomplete, and for the term if there is none.
NONE = "-"
LENGTH = 80


class Mark:
    """A copy's state. `term` names one promotion; `is_dirty` means that there may be changes beyond
    `position`."""

    def __init__(
        self, data_id: str, term: str = NONE, position: int = 0, is_dirty: bool = False
    ) -> None:
        self.id, self.term, self.position, self.is_dirty = data_id, term, position, is_dirty

    def text(self) -> str:
        return f"{self.id} {self.term} {self.position} {self.is_dirty:d}".ljust(LENGTH - 1) + "\n"

    def create(self) -> None:
        os.makedirs(OWN, 0o700, exist_ok=True)
        driver.write(MARK, self.text())
        driver.sync(".")

    def overwrite(self) -> None:
        """Rewrites the mark in place, without syncing it. The write stays within one sector, so it
        is atomic and works on a full disk."""
        with open(MARK, "r+", encoding="ascii") as file:
            file.write(self.text())


def read() -> "Mark | None":
    words = driver.read(MARK, "").split()
    if len(words) != 4 or not words[2].isdecimal():
        return None
    return Mark(words[0], words[1], int(words[2]), words[3] != "0")


def has_files() -> bool:
    with os.scandir() as entries:
        return any(entry.name not in IGNORED for entry in entries)


def has_more_than_directories(top: str = ".") -> bool:
    """Returns whether there is more than the empty directories that a package makes."""
    try:
        with os.scandir(top) as entries:
            return any(
                not entry.is_dir(follow_symlinks=False) or has_more_than_directories(entry.path)
                for entry in entries
                if top != "." or entry.name not in IGNORED
            )
    except (OSError, RecursionError):
        return True
