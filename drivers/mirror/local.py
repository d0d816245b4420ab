# SPDX-License-Identifier: Apache-2.0
"""Saves the files that a program has written on a replica, which each pass replaces or deletes.

A pass leaves the files that it removes in a temporary directory. A file there was written locally
unless the replica had it, with this size and time, when it began to receive or from an earlier
pass. So no pass has to read the directories a second time.
"""

import contextlib
import os
import stat

from .mark import IGNORED, WRITTEN_HERE

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator


def fingerprint(top: str, name: str) -> "int | None":
    """Returns a hash of a regular file's name, size and time, or None for anything else."""
    try:
        facts = os.lstat(f"{top}/{name}")
    except OSError:
        return None
    return hash((name, facts.st_size, facts.st_mtime_ns)) if stat.S_ISREG(facts.st_mode) else None


def files_below(top: str) -> "Iterator[str]":
    """Yields the relative names of the files that a pass could copy."""
    for directory, subdirectories, names in os.walk(top):
        subdirectories[:] = [
            name
            for name in subdirectories
            if (directory != top or name not in IGNORED)
            and not os.path.ismount(f"{directory}/{name}")
        ]
        yield from (f"{directory}/{name}"[len(top) + 1 :] for name in names)


class Received:
    """The versions of the files that came from the primary. All methods block."""

    def __init__(self) -> None:
        self.known: "set[int | None]" = set()
        self.add(files_below("."))

    def add(self, names: "Iterable[str]") -> None:
        self.known.update(fingerprint(".", name) for name in names)

    def save_others(self, replaced: str) -> None:
        """Moves the files in `replaced` that did not come from the primary to WRITTEN_HERE."""
        for name in files_below(replaced):
            version = fingerprint(replaced, name)
            if version is None or version in self.known:
                self.known.discard(version)
                continue
            with contextlib.suppress(OSError):  # a full disk must not stop the replication
                os.makedirs(os.path.dirname(target := f"{WRITTEN_HERE}/{name}"), exist_ok=True)
                os.replace(f"{replaced}/{name}", target)
